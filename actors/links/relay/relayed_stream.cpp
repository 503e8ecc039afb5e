#include "actors/links/relay/relayed_stream.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

#include "actors/links/member_link.hpp"

namespace caf_gossip {

relayed_stream::relayed_stream(setup cfg)
    : cfg_(std::move(cfg)),
      queued_bytes_(std::make_shared<byte_count>(cfg_.all_queued)),
      state_(cfg_.is_origin ? state::opening : state::standby),
      decoder_(cfg_.message_bytes_max),
      payload_bytes_(cfg_.payload_bytes) {}

// -- sending --------------------------------------------------------------------------------------

expected<bool> relayed_stream::send(wire::letter envelope, std::vector<char>& content) {
  const auto size = content.size();
  if (size > cfg_.message_bytes_max)
    return fail(errc::limit_reached, "a message has " + std::to_string(size)
                                         + " bytes; gossip.actors-message-bytes-max is "
                                         + std::to_string(cfg_.message_bytes_max));
  const std::lock_guard guard{mutex_};
  if (state_ != state::active && state_ != state::retired)
    return fail(errc::send_failed, "the connection has ended");
  if (handover_ == handover::done)
    return successor_->send(envelope, content);
  const auto limit = envelope.is_notice ? 2 * std::max(cfg_.queue_bytes_max, cfg_.message_bytes_max)
                                        : cfg_.queue_bytes_max;
  if (!queued_bytes_->has_room(limit, size)) {
    const auto queued = queued_bytes_->bytes();
    if (envelope.is_notice)
      finish(state::closed);
    return fail(errc::limit_reached, "the send queue of the relayed connection is full: "
                                         + std::to_string(queued) + " bytes");
  }
  queue_.push_back({relay_message{envelope, content}, counted_bytes{queued_bytes_, size}});
  return pump();
}

void relayed_stream::flush() {
  cfg_.hop->flush();
  if (const auto next = successor())
    next->flush();
}

bool relayed_stream::pump() {
  bool needs_flush = false;
  while (state_ == state::active) {
    fill_payload();
    const auto size = payload_.size();
    if (size == 0)
      break;
    const auto sent = queue_frame(*cfg_.hop, {relay_frame_type::data, cfg_.circuit}, payload_);
    if (!sent && sent.error().code != errc::limit_reached)
      finish(state::closed);
    if (!sent)
      return needs_flush;
    needs_flush = needs_flush || *sent;
    unacknowledged_bytes_ += size;
    payload_.clear();
    assert(unacknowledged_bytes_ <= window_bytes());
  }
  if (state_ == state::active && handover_ == handover::requested
      && (queue_.empty() || !queue_.front().msg.is_started())) {
    handover_ = handover::draining;
    send_frame(*cfg_.hop, {relay_frame_type::drain, cfg_.circuit});
  }
  return needs_flush;
}

/// During a handover only the message that is started continues.
void relayed_stream::fill_payload() {
  const auto limit = std::min(payload_bytes_, window_bytes() - unacknowledged_bytes_);
  while (payload_.size() < limit && !queue_.empty()
         && (handover_ == handover::none || queue_.front().msg.is_started())) {
    queue_.front().msg.write_to(payload_, limit);
    if (queue_.front().msg.is_written())
      queue_.pop_front();
  }
}

void relayed_stream::send_heartbeat() {
  const std::lock_guard guard{mutex_};
  if (state_ != state::active)
    return;
  send_credit();
  send_frame(*cfg_.hop, {relay_frame_type::heartbeat, cfg_.circuit});
  if (pump())
    cfg_.hop->flush();
}

void relayed_stream::send_credit() {
  if (consumed_bytes_ > 0)
    send_frame(*cfg_.hop,
               {relay_frame_type::credit, cfg_.circuit, std::exchange(consumed_bytes_, 0)});
}

// -- receiving ------------------------------------------------------------------------------------

void relayed_stream::receive(const relay_frame& frame, std::span<const std::uint8_t> payload,
                             const relay_decoder::receiver& deliver) {
  silent_ticks_.store(0, std::memory_order_relaxed);
  if (frame.type == relay_frame_type::data)
    return receive_data(payload, deliver);
  const std::lock_guard guard{mutex_};
  if (is_finished())
    return;
  if (!apply(frame))
    finish(state::closed);
  else if (handover_ == handover::done && has_peer_drained_)
    finish(state::retired);
  else if (pump())
    cfg_.hop->flush();
}

void relayed_stream::receive_data(std::span<const std::uint8_t> payload,
                                  const relay_decoder::receiver& deliver) {
  const bool is_valid = state_ == state::active && decoder_.read(payload, deliver);
  const std::lock_guard guard{mutex_};
  if (!is_valid || has_peer_drained_)
    return finish(state::closed);
  consumed_bytes_ += payload.size();
  if (consumed_bytes_ >= window_bytes() / 4)
    send_credit();
}

bool relayed_stream::apply(const relay_frame& frame) {
  switch (frame.type) {
    case relay_frame_type::heartbeat:
      return true;
    case relay_frame_type::accept:
      if (state_ != state::opening || frame.value < relay_payload_bytes_min
          || frame.value > payload_bytes_)
        return false;
      payload_bytes_ = frame.value;
      state_ = state::standby;
      cfg_.on_change();
      return true;
    case relay_frame_type::credit:
      if (frame.value > unacknowledged_bytes_)
        return false;
      unacknowledged_bytes_ -= frame.value;
      return true;
    case relay_frame_type::drain:
      has_peer_drained_ = true;
      return state_ == state::active && decoder_.is_between_messages()
             && send_frame(*cfg_.hop, {relay_frame_type::drained, cfg_.circuit});
    case relay_frame_type::drained:
      if (handover_ != handover::draining)
        return false;
      move_queue_to_successor();
      return handover_ == handover::done;
    case relay_frame_type::close:
      if (state_ == state::opening && frame.value < errc_count)
        refusal_ = static_cast<errc>(frame.value);
      return false;
    case relay_frame_type::open:
    case relay_frame_type::offer:
    case relay_frame_type::commit:
    case relay_frame_type::fail_over:
    case relay_frame_type::data:
      break;
  }
  return false;
}

// -- changes of state -----------------------------------------------------------------------------

bool relayed_stream::activate(const relay_frame* commit) {
  const std::lock_guard guard{mutex_};
  if (state_ != state::standby)
    return false;
  state_ = state::active;
  silent_ticks_ = 0;
  if (commit != nullptr)
    send_frame(*cfg_.hop, *commit);
  return true;
}

void relayed_stream::hand_over(std::shared_ptr<net::letter_stream> successor) {
  assert(successor && successor.get() != this);
  const std::lock_guard guard{mutex_};
  if (state_ != state::active || handover_ != handover::none)
    return;
  successor_ = std::move(successor);
  handover_ = handover::requested;
  if (pump())
    cfg_.hop->flush();
}

/// The messages were accepted already, so they may use the reserve that the successor has for
/// system messages. If that is not enough, the connection closes.
void relayed_stream::move_queue_to_successor() {
  assert(payload_.empty());
  while (!queue_.empty()) {
    auto msg = std::move(queue_.front().msg);
    queue_.pop_front();
    auto envelope = msg.envelope();
    envelope.is_notice = true;
    if (!successor_->send(envelope, msg.content()))
      return;
  }
  successor_->flush();
  handover_ = handover::done;
}

std::shared_ptr<net::letter_stream> relayed_stream::successor() const {
  const std::lock_guard guard{mutex_};
  return successor_;
}

void relayed_stream::close(const std::string&) {
  const std::lock_guard guard{mutex_};
  finish(state::closed);
}

void relayed_stream::finish(state last) {
  assert(last == state::closed || (last == state::retired && queue_.empty()));
  if (is_finished())
    return;
  state_ = last;
  queue_.clear();
  payload_ = {};
  send_frame(*cfg_.hop, {relay_frame_type::close, cfg_.circuit});
  cfg_.on_change();
}

/// Releasing a token may run any code, so only `release_relay` does that, without the lock.
void relayed_stream::delay_leave_of_relay(std::shared_ptr<void> token) {
  const std::lock_guard guard{mutex_};
  if (state_ == state::active && leave_tokens_.size() < member_link::farewells_max)
    leave_tokens_.push_back(std::move(token));
}

void relayed_stream::release_relay() {
  std::vector<std::shared_ptr<void>> tokens;
  const std::lock_guard guard{mutex_};
  tokens.swap(leave_tokens_);
}

} // namespace caf_gossip
