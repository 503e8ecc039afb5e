#include "actors/remoting/links/peer_connection.hpp"

#include <algorithm>
#include <cassert>
#include <string>
#include <typeinfo>
#include <utility>

#include <caf/actor_config.hpp>
#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/exit_reason.hpp>
#include <caf/make_actor.hpp>
#include <caf/sec.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/memory/scratch_buffer.hpp"
#include "actors/cluster/messages/messages.hpp"
#include "actors/cluster/threads/ending.hpp"
#include "actors/remoting/delivery/flush_soon.hpp"
#include "actors/remoting/delivery/passed_message.hpp"
#include "actors/remoting/links/relay_router.hpp"
#include "actors/remoting/links/relayed_stream.hpp"
#include "actors/remoting/links/remote_proxy.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "actors/remoting/messages/type_ids.hpp"
#include "actors/remoting/relay/relay_frame.hpp"
#include "seam/mailbox.hpp"
#include "seam/messages.hpp"
#include "seam/runtime.hpp"
#include "seam/type_tests.hpp"

namespace caf_gossip {

namespace {

/// A thread that has sent a longer message gives its memory back.
constexpr std::size_t kept_bytes_max = std::size_t{4} << 20U;

caf::error connection_ended() {
  return caf::make_error(
      caf::sec::request_receiver_down,
      "the connection closed before the response arrived; the actor may have received the request");
}

bool is_drain_request(std::uint64_t target, const caf::mailbox_element& message) {
  return target == remoting::gate_number && message.content().match_elements<farewell>();
}

outgoing_message describe(const remote_proxy& target, const caf::mailbox_element& message,
                          const caf::actor_control_block* router) {
  return {.is_request = message.mid.is_request(),
          .is_drain_request = is_drain_request(target.id(), message),
          .is_routed = router != nullptr,
          .returns_to_peer = message.sender && message.sender->node() == target.node(),
          .has_target_exited = has_ended(target)};
}

/// Other nodes reach local actors, and those behind CAF's middleman, only through this node.
bool is_served_here(const caf::strong_actor_ptr& actor, const caf::actor_system& sys) {
  return actor->node() == sys.node() || dynamic_cast<remote_proxy*>(actor->get()) == nullptr;
}

bool is_direct(const net::letter_stream& stream) {
  return dynamic_cast<const relayed_stream*>(&stream) == nullptr;
}

/// A full connection still has room for a signal.
void send_signal(net::letter_stream& stream, wire::letter signal, std::vector<char> content = {}) {
  signal.is_notice = true;
  if (stream.send(signal, content).value_or(false))
    stream.flush();
}

caf::message error_for_peer(const caf::error& failure) {
  return caf::make_message(with_explicit_fields(failure));
}

/// A message that is too long with its trace context travels without it. `counters` is null if the
/// message is only measured.
caf::error encode_to_fit(const remoting& wire, const caf::mailbox_element& message,
                         std::vector<char>& bytes, std::uint64_t& fingerprint,
                         link_counters* counters) {
  const auto& codec = wire.codec();
  auto failure = codec.encode_checked(message.content(), bytes, fingerprint);
  if (failure && from_caf(failure).code == errc::limit_reached)
    if (const auto untraced = wire.rules().without_trace_context(message); !untraced.empty()) {
      failure = codec.encode_checked(untraced, bytes, fingerprint);
      if (!failure && counters != nullptr)
        ++counters->contexts_dropped;
    }
  return failure;
}

} // namespace

peer_connection::peer_connection(std::shared_ptr<remoting> wire, caf::node_id node)
    : wire_(std::move(wire)),
      node_(std::move(node)),
      buffered_bytes_(std::make_shared<byte_count>(wire_->unsent())) {}

node_id peer_connection::peer_id() const {
  const std::lock_guard guard{mutex_};
  return relay_identity_ ? relay_identity_->id : peer_id_;
}

void peer_connection::peer_id(const node_id& id) {
  const std::lock_guard guard{mutex_};
  peer_id_ = id;
}

// -- sending --------------------------------------------------------------------------------------

void peer_connection::send(const remote_proxy& target, caf::mailbox_element_ptr message,
                           detail::execution_unit* ctx, caf::actor_control_block* router) {
  if (compat::is_stream_message(*message) && wire_->streams().intercept(target.ctrl(), message))
    return;
  const auto outgoing = describe(target, *message, router);
  std::unique_lock guard{mutex_};
  has_sent_ = true;
  if (const auto decision = lifecycle_.decide(outgoing); decision != send_decision::buffer)
    return carry_out(guard, decision, target.id(), std::move(message), ctx, router);
  guard.unlock();
  buffer_or_send(target, std::move(message), ctx, router);
}

/// The buffer is limited in bytes, and the phase may change while the message is measured.
void peer_connection::buffer_or_send(const remote_proxy& target, caf::mailbox_element_ptr message,
                                     detail::execution_unit* ctx,
                                     caf::actor_control_block* router) {
  std::vector<char> content;
  std::uint64_t fingerprint = 0;
  if (const auto failure = encode_to_fit(*wire_, *message, content, fingerprint, nullptr))
    return reject(target.id(), *message, failure);
  const auto outgoing = describe(target, *message, router);
  std::unique_lock guard{mutex_};
  if (const auto decision = lifecycle_.decide(outgoing); decision != send_decision::buffer)
    return carry_out(guard, decision, target.id(), std::move(message), ctx, router);
  if (!outgoing.is_drain_request
      && !buffered_bytes_->has_room(wire_->waiting_bytes_max(), content.size())) {
    guard.unlock();
    return reject(target.id(), *message,
                  to_caf({errc::limit_reached,
                          "the buffer for the pending connection to this member is full: "
                              + std::to_string(buffered_bytes_->bytes())}));
  }
  const bool must_connect = lifecycle_.buffer(
      {target.id(), std::move(message), router, {buffered_bytes_, content.size()}});
  guard.unlock();
  if (must_connect)
    wire_->connect(shared_from_this());
}

void peer_connection::carry_out(std::unique_lock<std::mutex>& guard, send_decision decision,
                                std::uint64_t target, caf::mailbox_element_ptr message,
                                detail::execution_unit* ctx, caf::actor_control_block* router) {
  assert(guard.owns_lock() && decision != send_decision::buffer);
  if (decision == send_decision::transmit) {
    const auto stream = streams_.empty() ? nullptr : streams_.front();
    ++transmissions_begun_;
    guard.unlock();
    transmit(target, *message, ctx, stream);
    on_use();
    ++transmissions_ended_;
    return;
  }
  if (decision == send_decision::requeue) {
    guard.unlock();
    return requeue(target, std::move(message), router);
  }
  const auto reason = decision == send_decision::reject_blocked
                          ? block_reason_
                          : caf::error{caf::sec::request_receiver_down};
  guard.unlock();
  // A response to a terminated requester is no loss, but the peer may still track the request.
  if (decision == send_decision::reject_exited && message->mid.is_response())
    return write_failure(target, message->mid, reason);
  reject(target, *message, reason);
}

void peer_connection::transmit(std::uint64_t target, const caf::mailbox_element& message,
                               detail::execution_unit* ctx,
                               const std::shared_ptr<net::letter_stream>& stream) {
  auto& sys = wire_->system();
  const bool is_own_unit = ctx != nullptr && compat::belongs_to(*ctx, sys);
  scratch_buffer<kept_bytes_max> scratch;
  auto& content = scratch.bytes();
  wire::letter envelope{wire::letter_kind::message, target};
  if (const auto failure =
          compat::holds_only<caf::error>(message.content())
              ? wire_->codec().encode_checked(
                  error_for_peer(message.content().get_as<caf::error>(0)), content,
                  envelope.category)
              : encode_to_fit(*wire_, message, content, envelope.category, &wire_->counters()))
    return reject(target, message, failure);
  const auto number = track_request(target, message);
  if (!number)
    return give_up(target, message, to_caf(number.error()));
  envelope.message_id = number->integer_value();
  envelope.is_notice = is_drain_request(target, message);
  envelope.is_last = envelope.is_notice || compat::is_trailing(message);
  // Only the library sends to the node service, and its requests need not wait for large states.
  envelope.is_anonymous = !message.sender && target != remoting::gate_number;
  const bool is_tracked = *number != message.mid;
  const auto& sender = compat::requester_of(message.sender);
  node_bytes sender_node{};
  if (sender && is_served_here(sender, sys)) {
    envelope.sender = wire_->exposed().give_sender(sender);
  } else if (is_tracked) {
    envelope.sender = remoting::gate_number; // The response comes to this node first.
  } else if (sender) {
    sender_node = bytes_of(sender->node());
    envelope.sender = sender->id();
    envelope.sender_node = sender_node;
  }
  const auto content_bytes = content.size();
  const auto sent =
      stream ? stream->send(envelope, content)
             : tl::unexpected<error>{error{errc::send_failed, "the connection is closed"}};
  if (sent)
    count_sent(content_bytes);
  if (sent && message.mid.is_response())
    ++wire_->counters().responses_sent;
  if (sent && *sent)
    flush_soon(stream, sys, is_own_unit ? ctx : nullptr);
  // The end of the connection may have failed the request before.
  const auto request = !sent && is_tracked ? wire_->requests().take(*number) : std::nullopt;
  if (request)
    on_request_completed(*request);
  if (!sent && (request || !is_tracked))
    reject(target, message, to_caf(sent.error()));
}

void peer_connection::count_sent(std::size_t content_bytes) {
  ++wire_->counters().messages_sent;
  ++counters_.messages_sent;
  counters_.bytes_sent += content_bytes;
}

/// The response to a delegated request of another member goes there directly, unless a local stage
/// has to see it first. For such a stage, a one-way message travels as a request too.
expected<caf::message_id> peer_connection::track_request(std::uint64_t target,
                                                         const caf::mailbox_element& message) {
  if (!message.sender || (!message.mid.is_request() && compat::stages_of(message).empty())
      || (!compat::has_stages(message) && !is_served_here(message.sender, wire_->system())))
    return message.mid;
  const bool delays_drain = !is_drain_request(target, message);
  const auto now = wire_->system().clock().now();
  const auto add = [&] {
    return wire_->requests().add({message.sender, message.mid, compat::stages_of(message),
                                  shared_from_this(), target, may_be_seen(message), delays_drain,
                                  now});
  };
  in_flight_ += delays_drain ? 1 : 0;
  auto number = add();
  if (!number) {
    fail(
        wire_->requests().take_stale(now),
        to_caf({errc::limit_reached, "no response for a minute, and the table of in-flight "
                                     "requests is full; the actor may have received the request"}));
    number = add();
  }
  if (number)
    return *number;
  in_flight_ -= delays_drain ? 1 : 0;
  release_if_drained();
  return tl::unexpected<error>{
      error{errc::limit_reached, std::to_string(inflight_requests::size_max)
                                     + " requests to other nodes are already in flight"}};
}

/// Later messages are buffered meanwhile, and may come as fast as these leave.
void peer_connection::flush_buffer(const std::shared_ptr<net::letter_stream>& stream) {
  std::unique_lock guard{mutex_};
  const auto is_current = [&] { return lifecycle_.is_flushing() && streams_.front() == stream; };
  if (!is_current())
    return;
  auto batch = lifecycle_.take_batch(sent_at_once);
  guard.unlock();
  compat::scheduler_unit unit{&wire_->system()}; // so that they are written together
  for (const auto& entry : std::exchange(batch, {})) {
    if (entry.message)
      transmit(entry.target, *entry.message, &unit, stream);
    else
      entry.deferred();
    on_use();
  }
  guard.lock();
  const bool continues = is_current() && lifecycle_.finish_batch();
  guard.unlock();
  if (continues)
    stream->later([self = shared_from_this(), stream] { self->flush_buffer(stream); });
}

bool peer_connection::defer(std::function<void()> action) {
  if (!lifecycle_.is_flushing() || !buffered_bytes_->has_room(2 * wire_->waiting_bytes_max()))
    return false;
  (void)lifecycle_.buffer({0, nullptr, nullptr, {buffered_bytes_, 0}, std::move(action)});
  return true;
}

// -- signals --------------------------------------------------------------------------------------

void peer_connection::write(wire::letter signal, std::vector<char> content) {
  const auto stream = first_stream();
  if (!stream)
    return;
  on_use();
  if (signal.kind == wire::letter_kind::ended) {
    send_link_updates(*stream);
    const std::lock_guard guard{mutex_};
    if (defer([this, signal, content] {
          if (const auto current = first_stream()) // An idle close may have replaced `stream`.
            send_signal(*current, signal, content);
        }))
      return;
  }
  send_signal(*stream, signal, std::move(content));
}

void peer_connection::write_failure(std::uint64_t requester, caf::message_id response,
                                    const caf::error& reason) {
  std::vector<char> content;
  (void)wire_->encode(error_for_peer(reason), content);
  wire::letter envelope{wire::letter_kind::message, requester};
  envelope.message_id = response.integer_value();
  std::unique_lock guard{mutex_};
  // A delegated request has arrived from another peer, so there may be no connection yet.
  if (lifecycle_.decide({}) != send_decision::buffer
      || !buffered_bytes_->has_room(2 * wire_->waiting_bytes_max(), content.size())) {
    guard.unlock();
    return write(envelope, std::move(content));
  }
  const bool must_connect = lifecycle_.buffer(
      {0, nullptr, nullptr, {buffered_bytes_, content.size()}, [this, envelope, content] {
         write(envelope, content);
       }});
  guard.unlock();
  if (must_connect)
    wire_->connect(shared_from_this());
}

/// Nothing waits for this report, so a full connection goes on without it.
void peer_connection::write_losses(std::uint64_t count, const caf::error& reason) {
  std::vector<char> content;
  (void)wire_->encode(caf::make_message(count, from_caf(reason).text), content);
  if (const auto stream = first_stream())
    if (stream->send(wire::letter{wire::letter_kind::message, remoting::losses_number}, content)
            .value_or(false))
      stream->flush();
}

void peer_connection::write_note(std::span<const std::uint8_t> note) {
  const auto stream = first_stream();
  if (!stream)
    return;
  std::vector<char> content(note.begin(), note.end());
  const auto sent =
      stream->send(wire::letter{wire::letter_kind::message, remoting::note_number}, content);
  if (!sent)
    on_connection_lost(stream.get());
  else if (*sent)
    stream->flush();
}

void peer_connection::update_link(std::uint64_t remote, caf::strong_actor_ptr local,
                                  bool is_linked) {
  const auto exposed = wire_->exposed().reserve_linked(local);
  if (!link_updates_.add(remote, exposed.number, is_linked))
    ++wire_->counters().messages_failed;
  const auto finish = [](caf::event_based_actor*, const std::shared_ptr<peer_connection>& peer,
                         const caf::strong_actor_ptr& newly_exposed) {
    if (newly_exposed)
      peer->wire_->exposed().observe_exit(newly_exposed);
    peer->demand_connection();
    if (const auto stream = peer->first_stream())
      peer->send_link_updates(*stream);
  };
  wire_->system().spawn<caf::hidden>(finish, shared_from_this(),
                                     exposed.is_new ? std::move(local) : nullptr);
}

void peer_connection::send_link_updates(net::letter_stream& stream) {
  link_updates_.send_all([&](const wire::letter& update) { send_signal(stream, update); });
}

// -- messages that are not sent -------------------------------------------------------------------

void peer_connection::give_up(std::uint64_t target, const caf::mailbox_element& message,
                              const caf::error& reason) {
  ++counters_.messages_failed;
  // The library's protocols cope with an unreachable member, so the program has lost nothing.
  if (target == remoting::gate_number && !message.mid.is_request()
      && from_caf(reason).code != errc::limit_reached)
    ++wire_->counters().messages_failed;
  else
    wire_->give_up(message, reason);
}

void peer_connection::reject(std::uint64_t target, const caf::mailbox_element& message,
                             const caf::error& reason) {
  give_up(target, message, reason);
  if (!message.mid.is_response())
    return;
  auto cause = from_caf(reason);
  cause.text = "the actor's response cannot be sent: " + cause.text;
  write_failure(target, message.mid, to_caf(cause));
}

void peer_connection::reject(const lifecycle::entries& messages, const caf::error& reason) {
  for (const auto& entry : messages)
    if (entry.message)
      give_up(entry.target, *entry.message, reason);
}

void peer_connection::requeue(std::uint64_t target, caf::mailbox_element_ptr message,
                              const caf::strong_actor_ptr& router) {
  if (router)
    router->enqueue(std::move(message), nullptr);
  else
    give_up(target, *message, caf::sec::request_receiver_down);
}

void peer_connection::requeue(lifecycle::entries messages) {
  for (auto& entry : messages)
    if (entry.message)
      requeue(entry.target, std::move(entry.message), entry.router);
}

void peer_connection::withdrawn(std::uint64_t target) {
  std::unique_lock guard{mutex_};
  auto routed = lifecycle_.take_if(
      [&](const buffered_message& entry) { return entry.target == target && entry.router; });
  guard.unlock();
  requeue(std::move(routed));
}

// -- requests in flight ---------------------------------------------------------------------------

void peer_connection::on_request_completed(const inflight_requests::request& request) {
  if (request.holds_up && --in_flight_ == 0)
    release_if_drained();
}

void peer_connection::abandon(const caf::actor_control_block* requester, std::uint64_t target) {
  for (const auto& request : wire_->requests().take_all(this, target, requester))
    on_request_completed(request);
}

void peer_connection::fail(const std::vector<inflight_requests::request>& requests,
                           const caf::error& reason) {
  wire_->counters().requests_failed += requests.size();
  for (const auto& request : requests) {
    ++request.over->counters_.requests_failed;
    fail_request(request.asker, request.id, reason);
    request.over->on_request_completed(request);
  }
}

void peer_connection::hold_until_drained(std::shared_ptr<void> token) {
  for (const auto& request : wire_->requests().take_of_ended(this))
    on_request_completed(request);
  std::unique_lock guard{mutex_};
  if (drain_tokens_.size() >= drain_tokens_max)
    ++wire_->counters().messages_refused;
  else if (in_flight_ > 0)
    drain_tokens_.push_back(std::move(token));
  guard.unlock();
  release_if_drained();
}

void peer_connection::release_if_drained() {
  std::vector<std::shared_ptr<void>> tokens; // released without the lock
  const std::lock_guard guard{mutex_};
  if (in_flight_ == 0)
    tokens.swap(drain_tokens_);
}

// -- the lifecycle --------------------------------------------------------------------------------

void peer_connection::demand_connection() {
  on_use();
  std::unique_lock guard{mutex_};
  const bool must_connect = lifecycle_.demand_connection();
  guard.unlock();
  if (must_connect)
    wire_->connect(shared_from_this());
}

void peer_connection::on_connected(const std::shared_ptr<net::letter_stream>& stream) {
  std::unique_lock guard{mutex_};
  if (usage_.current_stage() == idle_stage::close_accepted) { // It has overtaken the old one's end.
    close_idle(guard);
    guard.lock();
  }
  on_use();
  assert(streams_.empty() != lifecycle_.has_connection());
  const auto role = lifecycle_.on_connected();
  if (role != connection_role::refused)
    streams_.push_back(stream);
  if (streams_.size() > 1)
    usage_.on_additional_stream();
  if (usage_.current_stage() == idle_stage::close_requested)
    late_streams_.insert(stream.get());
  if (is_direct(*stream))
    silent_ticks_ = 0;
  guard.unlock();
  if (role == connection_role::refused)
    stream->close("the member is gone or refused");
  if (role == connection_role::first)
    start_sending(stream);
}

void peer_connection::start_sending(const std::shared_ptr<net::letter_stream>& stream) {
  ++wire_->counters().opened;
  flush_buffer(stream);
  wire_->changed();
  for (const auto& proxy : wire_->proxies().all_of(node_)) {
    write(wire::letter{wire::letter_kind::watch, proxy->id()});
    remote_proxy::of(proxy).renew_links();
  }
  send_link_updates(*stream);
}

void peer_connection::on_connection_lost(const net::letter_stream* broken) {
  std::unique_lock guard{mutex_};
  if (std::ranges::none_of(streams_, [&](const auto& stream) {
        return broken == nullptr || stream.get() == broken;
      }))
    return;
  if (broken == nullptr || late_streams_.contains(broken))
    late_streams_.clear();
  if (usage_.current_stage() == idle_stage::close_accepted)
    return close_idle(guard);
  usage_ = {};
  stuck_ = {};
  const auto streams = std::exchange(streams_, {});
  auto loss = lifecycle_.on_connection_lost();
  backoff_.on_connection_lost(wire_->system().clock().now());
  guard.unlock();
  for (const auto& stream : streams)
    stream->close("the connection to this member has closed");
  requeue(std::move(loss.to_requeue));
  if (wire_->is_client(*this))
    return close();
  ++wire_->counters().lost;
  ++counters_.connections_lost;
  wire_->changed();
  fail(wire_->requests().take_all(this), connection_ended());
  const bool has_proxies = release_unused_proxies();
  if (loss.must_connect)
    wire_->connect(shared_from_this());
  else if (has_proxies)
    demand_connection();
}

void peer_connection::on_connect_failed(const caf::error& reason) {
  std::unique_lock guard{mutex_};
  const auto messages = lifecycle_.on_connect_failed();
  guard.unlock();
  if (!messages)
    return;
  wire_->changed();
  reject(*messages, reason);
}

void peer_connection::drain(std::shared_ptr<void> token) {
  std::unique_lock guard{mutex_};
  if (lifecycle_.phase() == peer_phase::closed)
    return;
  auto messages = lifecycle_.start_drain();
  // The buffer that is being flushed may hold requests.
  const bool is_deferred = defer([this, token] { hold_until_drained(token); });
  guard.unlock();
  wire_->relays().on_relay_leaving(*this, token);
  wire_->changed();
  if (!is_deferred)
    hold_until_drained(std::move(token));
  requeue(std::move(messages));
}

void peer_connection::block(const caf::error& reason) {
  std::unique_lock guard{mutex_};
  block_reason_ = reason;
  const auto messages = lifecycle_.block();
  guard.unlock();
  reject(messages, reason);
  for (const auto& stream : streams())
    stream->close("the member is refused");
}

void peer_connection::close() {
  std::unique_lock guard{mutex_};
  if (lifecycle_.phase() == peer_phase::closed)
    return;
  auto messages = lifecycle_.close();
  usage_ = {};
  stuck_ = {};
  const auto streams = std::exchange(streams_, {});
  guard.unlock();
  wire_->exposed().unwatch(node_);
  wire_->forget(*this);
  wire_->changed();
  for (const auto& stream : streams)
    stream->close("the member is gone");
  requeue(std::move(messages));
  fail(wire_->requests().take_all(this), connection_ended());
  for (const auto& proxy : wire_->proxies().all_of(node_))
    remote_proxy::of(proxy).kill_proxy(nullptr, caf::exit_reason::remote_link_unreachable);
  wire_->proxies().erase(node_);
}

// -- connections ----------------------------------------------------------------------------------

std::shared_ptr<net::letter_stream> peer_connection::first_stream() const {
  const std::lock_guard guard{mutex_};
  return streams_.empty() ? nullptr : streams_.front();
}

std::vector<std::shared_ptr<net::letter_stream>> peer_connection::streams() const {
  const std::lock_guard guard{mutex_};
  return streams_;
}

std::shared_ptr<net::letter_stream>
peer_connection::direct_stream(const net::letter_stream* wanted) const {
  const std::lock_guard guard{mutex_};
  for (const auto& stream : streams_)
    if ((wanted == nullptr || stream.get() == wanted) && is_direct(*stream))
      return stream;
  return nullptr;
}

bool peer_connection::retire(const net::letter_stream& stream,
                             const net::letter_stream& successor) {
  const std::lock_guard guard{mutex_};
  const auto position = [this](const net::letter_stream& wanted) {
    return std::ranges::find_if(streams_, [&](const auto& each) { return each.get() == &wanted; });
  };
  auto retired = position(stream);
  if (retired == streams_.end())
    return true;
  if (retired == streams_.begin()) {
    // `flush_buffer` continues only while its stream is the first one.
    const auto next = position(successor);
    if (lifecycle_.is_flushing() || next == streams_.end())
      return false;
    std::iter_swap(retired, next);
    retired = next;
  }
  streams_.erase(retired);
  assert(!streams_.empty());
  return true;
}

void peer_connection::drop_untrusted() {
  for (const auto& stream : streams())
    if (!stream->is_trusted())
      on_connection_lost(stream.get());
}

void peer_connection::enable_relaying(const member_ref& member) {
  std::unique_lock guard{mutex_};
  relay_identity_ = member;
  may_idle_ = true;
  const bool is_used = lifecycle_.phase() != peer_phase::idle;
  guard.unlock();
  if (is_used)
    wire_->changed();
}

std::optional<member_ref> peer_connection::relay_identity() const {
  const std::lock_guard guard{mutex_};
  return relay_identity_;
}

bool peer_connection::is_in_use() const {
  const std::lock_guard guard{mutex_};
  return lifecycle_.has_connection() || lifecycle_.has_buffered();
}

bool peer_connection::has_sent() const {
  const std::lock_guard guard{mutex_};
  return has_sent_;
}

time_point peer_connection::paused_until() const {
  const std::lock_guard guard{mutex_};
  return backoff_.paused_until();
}

bool peer_connection::is_connecting() const {
  const std::lock_guard guard{mutex_};
  return lifecycle_.phase() == peer_phase::connecting;
}

bool peer_connection::is_draining() const {
  const std::lock_guard guard{mutex_};
  return lifecycle_.phase() == peer_phase::draining;
}

bool peer_connection::is_blocked() const {
  const std::lock_guard guard{mutex_};
  return lifecycle_.is_blocked();
}

caf::error peer_connection::block_reason() const {
  const std::lock_guard guard{mutex_};
  return block_reason_;
}

bool peer_connection::is_connected() const {
  const std::lock_guard guard{mutex_};
  return lifecycle_.has_connection();
}

// -- proxies --------------------------------------------------------------------------------------

caf::strong_actor_ptr peer_connection::proxy_of(std::uint64_t number,
                                                const actor_interface& interface) {
  std::unique_lock guard{mutex_};
  const bool is_gone = lifecycle_.phase() == peer_phase::closed;
  guard.unlock();
  // For a peer that is gone, the table would return an actor of its successor.
  auto proxy = is_gone || number == 0 ? nullptr : wire_->proxies().find_or_create(node_, number);
  if (!proxy) {
    caf::actor_config cfg;
    proxy = caf::make_actor<remote_proxy, caf::strong_actor_ptr>(number, node_, &wire_->system(),
                                                                 cfg, shared_from_this());
    remote_proxy::of(proxy).kill_proxy(nullptr, caf::exit_reason::remote_link_unreachable);
  }
  if (!interface.empty())
    remote_proxy::of(proxy).set_interface(interface);
  return proxy;
}

/// Proxies that a third node has brought go only when a connection reports their exits.
void peer_connection::add_proxy() {
  if (++proxies_ % unconnected_proxies_max == 0)
    demand_connection();
}

bool peer_connection::is_monitored() const {
  return !link_updates_.empty()
         || std::ranges::any_of(wire_->proxies().all_of(node_), [](const auto& proxy) {
              return remote_proxy::of(proxy).is_monitored();
            });
}

/// An actor that has exited normally may have delegated a request, so that stays in flight.
void peer_connection::on_exit(std::uint64_t number, const caf::error& reason) {
  const auto proxy = wire_->proxies().find(node_, number);
  // A late response in its name brings a new proxy, for which the peer no longer knows the reason.
  const bool is_echo =
      reason == caf::exit_reason::unknown && proxy && !remote_proxy::of(proxy).was_used();
  if (reason && !is_echo && in_flight_ > 0)
    fail(wire_->requests().take_all(this, number),
         to_caf(caf::sec::request_receiver_down,
                {errc::not_started,
                 "the actor terminated before it responded; it may have received the request",
                 failure_cause::receiver_exit}));
  if (!proxy)
    return;
  remote_proxy::of(proxy).kill_proxy(nullptr, reason);
  wire_->proxies().erase(node_, number);
}

void peer_connection::on_exit_via_gossip(std::uint64_t number, const caf::error& reason) {
  if (const auto proxy = wire_->proxies().find(node_, number))
    remote_proxy::of(proxy).set_gossiped_exit(reason);
  if (!is_connected())
    on_exit(number, reason);
}

bool peer_connection::release_unused_proxies() {
  constexpr std::size_t references_when_unused = 2; // the table and this loop
  bool has_proxies = false;
  for (const auto& handle : wire_->proxies().all_of(node_)) {
    auto& proxy = remote_proxy::of(handle);
    proxy.on_connection_lost();
    if (const auto reason = proxy.gossiped_exit())
      on_exit(proxy.id(), *reason);
    else if (handle->strong_refs == references_when_unused && !proxy.is_monitored())
      wire_->proxies().erase(node_, proxy.id());
    else
      has_proxies = true;
  }
  return has_proxies;
}

} // namespace caf_gossip
