// The part of `peer_connection` that carries out the decisions of `connection_usage`, and pings.
#include <algorithm>
#include <cassert>
#include <utility>

#include "actors/remoting/links/peer_connection.hpp"
#include "actors/remoting/links/relayed_stream.hpp"
#include "actors/remoting/links/remote_proxy.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "actors/remoting/relay/relay_frame.hpp"

namespace caf_gossip {

namespace {

bool is_relayed(const std::shared_ptr<net::letter_stream>& stream) {
  return dynamic_cast<const relayed_stream*>(stream.get()) != nullptr;
}

} // namespace

detail::connection_usage& peer_connection::usage() {
  if (is_used_.exchange(false, std::memory_order_relaxed) || in_flight_ > 0)
    usage_.on_use();
  return usage_;
}

bool peer_connection::pause_if_unused() {
  const bool is_handing_over =
      std::ranges::any_of(streams_, is_relayed) && !std::ranges::all_of(streams_, is_relayed);
  late_streams_.clear();
  // A transmission registers its request before it ends.
  return transmissions_ended_ == transmissions_begun_ && in_flight_ == 0
         && proxies_ < unconnected_proxies_max && !is_handing_over && lifecycle_.pause();
}

void peer_connection::on_bytes_received(const net::letter_stream* stream) {
  silent_ticks_.store(0, std::memory_order_relaxed);
  if (!awaits_bytes_)
    return;
  const std::lock_guard guard{mutex_};
  stuck_.on_bytes(stream);
  awaits_bytes_ = stuck_.awaits_bytes();
}

bool peer_connection::understands_pings() const {
  const std::lock_guard guard{mutex_};
  return may_idle_;
}

void peer_connection::count_silence() {
  const std::lock_guard guard{mutex_};
  if (may_idle_ && !usage().awaits_peer())
    silent_ticks_ = 0;
  else
    ++silent_ticks_;
}

void peer_connection::tick(bool is_host) {
  count_silence();
  std::unique_lock guard{mutex_};
  if (!may_idle_ || streams_.empty() || !usage().tick(is_host))
    return;
  guard.unlock();
  if (is_monitored())
    return;
  guard.lock();
  if (!usage().request_close([this] { return pause_if_unused(); }))
    return;
  const auto stream = streams_.front();
  guard.unlock();
  send_frame(*stream, {relay_frame_type::close_request});
}

bool peer_connection::needs_first_ping() {
  const std::lock_guard guard{mutex_};
  return may_idle_ && !streams_.empty() && usage().needs_first_ping() && !stuck_.awaits_bytes();
}

void peer_connection::send_heartbeats() {
  std::optional<relay_frame> frame;
  std::unique_lock guard{mutex_};
  if (usage().awaits_peer() || stuck_.awaits_bytes())
    frame = {relay_frame_type::ping, 0, usage_.next_ping()};
  const auto streams = streams_;
  // A pong through the relay would hide the silence of a direct connection.
  const bool pings_through_relay = std::ranges::all_of(streams, is_relayed);
  for (const auto& stream : streams)
    if (frame && !is_relayed(stream))
      stuck_.on_ping(stream.get());
  awaits_bytes_ = stuck_.awaits_bytes();
  guard.unlock();
  for (const auto& stream : streams) {
    auto* relayed = dynamic_cast<relayed_stream*>(stream.get());
    if (relayed != nullptr)
      relayed->send_heartbeat();
    if (frame && (relayed == nullptr || pings_through_relay) && !send_frame(*stream, *frame))
      with_stuck_detector([&](auto& stuck) { stuck.on_ping_refused(stream.get()); });
  }
}

void peer_connection::on_connection_frame(const relay_frame& frame, net::letter_stream& from) {
  using enum relay_frame_type;
  const bool is_needed = frame.type == close_request && (is_monitored() || wire_->is_client(*this));
  std::unique_lock guard{mutex_};
  const auto is_source = [&](const auto& stream) { return stream.get() == &from; };
  // A handover can move a refusal to a stream that this node is about to attach.
  if (streams_.empty() || (frame.type != close_refuse && std::ranges::none_of(streams_, is_source)))
    return;
  const auto first = streams_.front();
  if (frame.type == heartbeat) {
    stuck_.on_reported_silence(frame.value);
    on_use(); // Only a pong revokes the report.
  } else if (frame.type == ping) {
    const bool is_first_of_client = !may_idle_ && wire_->is_client(*this);
    may_idle_ = may_idle_ || is_first_of_client;
    guard.unlock();
    if (is_first_of_client)
      wire_->changed();
    send_frame(from, {pong, 0, frame.value});
  } else if (frame.type == pong) {
    usage().on_pong(frame.value);
    stuck_.on_reported_silence(0);
  } else if (frame.type == close_request) {
    const bool accepts = usage().on_close_request([&] { return !is_needed && pause_if_unused(); });
    guard.unlock();
    send_frame(*first, {accepts ? close_accept : close_refuse});
  } else if (frame.type == close_accept && usage_.current_stage() != idle_stage::open) {
    close_idle(guard);
  } else if (frame.type == close_refuse && usage().on_close_refused()) {
    guard.unlock();
    flush_buffer(first);
  }
}

void peer_connection::close_idle(std::unique_lock<std::mutex>& guard) {
  assert(guard.owns_lock() && lifecycle_.is_flushing());
  std::vector<std::shared_ptr<net::letter_stream>> idle_streams;
  for (auto& stream : std::exchange(streams_, {}))
    (late_streams_.contains(stream.get()) ? streams_ : idle_streams).push_back(std::move(stream));
  const bool has_accepted = usage_.current_stage() == idle_stage::close_accepted;
  const bool must_reopen = std::exchange(usage(), {}).must_reopen();
  stuck_ = {};
  const auto successor = streams_.empty() ? nullptr : streams_.front();
  auto closed = successor ? lifecycle::connection_loss{} : lifecycle_.on_connection_lost();
  guard.unlock();
  for (const auto& stream : idle_streams) {
    // The thread that has accepted may not have sent its frame yet.
    if (has_accepted && is_relayed(stream))
      send_frame(*stream, {relay_frame_type::close_accept});
    stream->close("the connection is idle");
  }
  if (successor)
    return start_sending(successor);
  requeue(std::move(closed.to_requeue));
  wire_->changed();
  // Unused proxies stay: erasing one terminates it, and another thread may just have found it.
  for (const auto& proxy : wire_->proxies().all_of(node_))
    if (const auto reason = remote_proxy::of(proxy).gossiped_exit())
      on_exit(proxy->id(), *reason);
  if (closed.must_connect)
    wire_->connect(shared_from_this());
  else if (must_reopen || is_monitored())
    demand_connection();
}

} // namespace caf_gossip
