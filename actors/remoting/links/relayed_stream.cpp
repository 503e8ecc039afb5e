#include "actors/remoting/links/relayed_stream.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <utility>

#include "actors/remoting/links/peer_connection.hpp"

namespace caf_gossip {

namespace {

/// The header as the associated data of the encryption: type, circuit and value, little-endian.
std::array<std::uint8_t, 17> authenticated_header(const relay_frame& frame) {
  std::array<std::uint8_t, 17> result{static_cast<std::uint8_t>(frame.type)};
  for (std::size_t i = 0; i < 8; ++i) {
    result[1 + i] = static_cast<std::uint8_t>(frame.circuit >> (8 * i));
    result[9 + i] = static_cast<std::uint8_t>(frame.value >> (8 * i));
  }
  return result;
}

} // namespace

relayed_stream::relayed_stream(setup cfg, std::unique_ptr<net::end_to_end_session> session)
    : cfg_(std::move(cfg)),
      session_(std::move(session)),
      queued_bytes_(std::make_shared<byte_count>(cfg_.all_queued)),
      state_(state::opening),
      decoder_(cfg_.message_bytes_max),
      payload_bytes_(cfg_.payload_bytes) {}

// -- opening --------------------------------------------------------------------------------------

void relayed_stream::start_handshake() {
  assert(cfg_.is_origin);
  const std::lock_guard guard{mutex_};
  continue_handshake({});
}

relayed_stream::outcome relayed_stream::continue_handshake(std::span<const std::uint8_t> received) {
  if (is_finished())
    return outcome::handled;
  const auto output = session_->handshake(received);
  if (!output) {
    finish(state::closed);
    return outcome::rejected;
  }
  for (std::span rest{*output}; !rest.empty();) {
    const auto part = rest.first(std::min(rest.size(), relay_payload_bytes_min));
    send_frame(*cfg_.hop, {relay_frame_type::handshake, cfg_.circuit}, {part.begin(), part.end()});
    rest = rest.subspan(part.size());
  }
  return session_->is_established() && !cfg_.is_origin ? outcome::needs_admission
                                                       : outcome::handled;
}

void relayed_stream::accept() {
  const std::lock_guard guard{mutex_};
  if (state_ != state::opening)
    return;
  state_ = state::standby;
  silent_ticks_ = 0;
  send_control({relay_frame_type::accept, cfg_.circuit, payload_bytes_});
}

void relayed_stream::refuse(errc reason) {
  const std::lock_guard guard{mutex_};
  if (state_ == state::opening)
    send_control({relay_frame_type::close, cfg_.circuit, static_cast<std::uint64_t>(reason)});
  finish(state::closed);
}

// -- sending --------------------------------------------------------------------------------------

expected<bool> relayed_stream::send(wire::letter envelope, std::vector<char>& content) {
  const auto size = content.size();
  if (size > cfg_.message_bytes_max)
    return fail(errc::limit_reached, "a message has " + std::to_string(size)
                                         + " bytes; gossip.actors-message-bytes-max is "
                                         + std::to_string(cfg_.message_bytes_max));
  const std::lock_guard guard{mutex_};
  if (state_ != state::active && state_ != state::retired)
    return fail(errc::send_failed, "the connection is closed");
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
  // The stream may close right after a frame of the close handshake.
  return pump(is_relay_frame(envelope) && envelope.is_notice);
}

void relayed_stream::flush() {
  cfg_.hop->flush();
  if (const auto next = successor())
    next->flush();
}

bool relayed_stream::pump(bool is_urgent) {
  bool needs_flush = false;
  while (state_ == state::active) {
    if (payload_.empty())
      fill_payload();
    if (payload_.empty())
      break;
    const auto sent = send_payload(is_urgent);
    if (!sent && sent.error().code != errc::limit_reached)
      finish(state::closed);
    if (!sent)
      return needs_flush;
    needs_flush = needs_flush || *sent;
  }
  if (state_ == state::active && handover_ == handover::requested
      && (queue_.empty() || !queue_.front().msg.is_started())) {
    handover_ = handover::draining;
    send_control({relay_frame_type::drain, cfg_.circuit});
  }
  return needs_flush;
}

/// During a handover only the message that is started continues.
void relayed_stream::fill_payload() {
  const auto room = std::min(payload_bytes_, window_bytes() - unacknowledged_bytes_);
  const auto limit = room - std::min(room, relay_tag_bytes);
  while (payload_.size() < limit && !queue_.empty()
         && (handover_ == handover::none || queue_.front().msg.is_started())) {
    queue_.front().msg.write_to(payload_, limit);
    if (queue_.front().msg.is_written())
      queue_.pop_front();
  }
  if (!payload_.empty()
      && !session_->encrypt(authenticated_header({relay_frame_type::data, cfg_.circuit}), payload_))
    finish(state::closed); // which discards the payload
}

expected<bool> relayed_stream::send_payload(bool is_urgent) {
  const auto size = payload_.size();
  auto sent = queue_frame(*cfg_.hop, {relay_frame_type::data, cfg_.circuit}, payload_, is_urgent);
  if (sent) {
    unacknowledged_bytes_ += size;
    payload_.clear();
  }
  assert(unacknowledged_bytes_ <= window_bytes());
  return sent;
}

/// A payload that a full hop has refused is encrypted already, so it must go first.
bool relayed_stream::send_control(const relay_frame& frame) {
  const auto needs_flush = payload_.empty() ? expected<bool>{false} : send_payload(true);
  if (!needs_flush)
    return false; // The hop closes.
  std::vector<char> tag;
  const bool has_tag = session_->encrypt(authenticated_header(frame), tag);
  const bool is_sent = has_tag && send_frame(*cfg_.hop, frame, std::move(tag));
  if (*needs_flush)
    cfg_.hop->flush();
  if (!has_tag)
    finish(state::closed);
  return is_sent;
}

void relayed_stream::send_heartbeat() {
  const std::lock_guard guard{mutex_};
  if (state_ != state::active)
    return;
  send_credit();
  send_control({relay_frame_type::heartbeat, cfg_.circuit});
  if (pump())
    cfg_.hop->flush();
}

void relayed_stream::send_credit() {
  if (consumed_bytes_ > 0)
    send_control({relay_frame_type::credit, cfg_.circuit, std::exchange(consumed_bytes_, 0)});
}

// -- receiving ------------------------------------------------------------------------------------

relayed_stream::outcome relayed_stream::receive(const relay_frame& frame,
                                                std::span<const std::uint8_t> payload,
                                                const relay_decoder::receiver& deliver) {
  if (frame.type == relay_frame_type::handshake) {
    const std::lock_guard guard{mutex_};
    return continue_handshake(payload);
  }
  if (is_finished())
    return outcome::handled;
  // A relay may close the circuit, so close needs no tag. Its value counts only with a tag.
  const bool is_plain_close = frame.type == relay_frame_type::close && payload.empty();
  if (is_plain_close || !session_->decrypt(authenticated_header(frame), payload, plaintext_)) {
    close("the circuit has closed, or a frame is not authentic");
    return is_plain_close ? outcome::handled : outcome::rejected;
  }
  silent_ticks_.store(0, std::memory_order_relaxed);
  if (frame.type == relay_frame_type::commit || frame.type == relay_frame_type::fail_over)
    return outcome::committed;
  if (frame.type == relay_frame_type::data)
    receive_data(deliver);
  else
    receive_control(frame);
  return outcome::handled;
}

void relayed_stream::receive_control(const relay_frame& frame) {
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

void relayed_stream::receive_data(const relay_decoder::receiver& deliver) {
  const bool is_valid = state_ == state::active && decoder_.read(plaintext_, deliver);
  const std::lock_guard guard{mutex_};
  if (!is_valid || has_peer_drained_)
    return finish(state::closed);
  consumed_bytes_ += plaintext_.size() + relay_tag_bytes;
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
      backlog_progress_ += queue_.empty() ? 0 : 1;
      return true;
    case relay_frame_type::drain:
      has_peer_drained_ = true;
      return state_ == state::active && decoder_.is_between_messages()
             && send_control({relay_frame_type::drained, cfg_.circuit});
    case relay_frame_type::drained:
      if (handover_ != handover::draining)
        return false;
      move_queue_to_successor();
      return handover_ == handover::done;
    case relay_frame_type::close:
      if (state_ == state::opening && frame.value < detail::protocol_errc_count)
        refusal_ = static_cast<errc>(frame.value);
      return false;
    case relay_frame_type::open:
    case relay_frame_type::offer:
    case relay_frame_type::commit:
    case relay_frame_type::fail_over:
    case relay_frame_type::data:
    case relay_frame_type::handshake:
    case relay_frame_type::ping:
    case relay_frame_type::pong:
    case relay_frame_type::close_request:
    case relay_frame_type::close_accept:
    case relay_frame_type::close_refuse:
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
    send_control(*commit);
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
  if (state_ == state::active && leave_tokens_.size() < peer_connection::drain_tokens_max)
    leave_tokens_.push_back(std::move(token));
}

void relayed_stream::release_relay() {
  std::vector<std::shared_ptr<void>> tokens;
  const std::lock_guard guard{mutex_};
  tokens.swap(leave_tokens_);
}

} // namespace caf_gossip
