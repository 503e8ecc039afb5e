/// The life of the connection to one peer: when to connect, and what becomes of each remote
/// message. Docs: internals/architecture.md.
#pragma once

#include <algorithm>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <iterator>
#include <optional>
#include <utility>

namespace caf_gossip {

enum class peer_phase : std::uint8_t {
  /// No connection, and no attempt.
  idle,
  connecting,
  connected,
  /// One of the two nodes is leaving. A connection may exist, but none is opened.
  draining,
  /// The peer is gone. This phase is final.
  closed,
};

/// What the decision about an outgoing message depends on.
struct outgoing_message {
  bool is_request = false;
  /// The request with which a leaving node starts the drain.
  bool is_drain_request = false;
  /// A router can send it to another actor instead.
  bool is_routed = false;
  /// Its sender is an actor of the peer.
  bool returns_to_peer = false;
  bool has_target_exited = false;
};

enum class send_decision : std::uint8_t {
  transmit,
  buffer,
  /// Return it to its router, or fail it as not delivered.
  requeue,
  reject_blocked,
  reject_exited,
};

enum class connection_role : std::uint8_t {
  /// Close it.
  refused,
  /// Keep it. There is nothing else to do.
  additional,
  /// Flush the buffer to it, with `take_batch` and `finish_batch`.
  first,
};

/// A pure state machine with the send buffer. It has no threads; its driver holds one lock around
/// each call, and acts on the result after releasing that lock.
///
/// Invariants:
/// * Phase `connected` has a connection; `idle`, `connecting` and `closed` have none.
/// * A flush has a connection. While it lasts, later messages are buffered, so they keep their
/// order.
/// * A buffered entry is never stranded: a connection attempt or a flush is under way.
/// * Each entry leaves the buffer exactly once, as a part of some result.
template <class Entry>
class peer_lifecycle {
public:
  using entries = std::deque<Entry>;

  [[nodiscard]] peer_phase phase() const { return phase_; }
  [[nodiscard]] bool has_connection() const { return has_connection_; }
  [[nodiscard]] bool is_flushing() const { return is_flushing_; }
  [[nodiscard]] bool is_blocked() const { return is_blocked_; }
  [[nodiscard]] bool has_buffered() const { return !buffer_.empty(); }

  [[nodiscard]] send_decision decide(const outgoing_message& message) const {
    // A request that the peer has delegated here and that returns to it is part of the drain.
    const bool starts_new_work =
        !message.is_drain_request
        && (message.is_routed || (message.is_request && !message.returns_to_peer));
    if (is_blocked_)
      return send_decision::reject_blocked;
    if (phase_ == peer_phase::closed || (phase_ == peer_phase::draining && starts_new_work))
      return send_decision::requeue;
    if (message.has_target_exited)
      return send_decision::reject_exited;
    return is_waiting_for_connection() || is_flushing_ ? send_decision::buffer
                                                       : send_decision::transmit;
  }

  /// After the decision `buffer`, or during a flush. Returns whether the driver must connect.
  [[nodiscard]] bool buffer(Entry entry) {
    assert(is_flushing_ || (is_waiting_for_connection() && !is_blocked_));
    buffer_.push_back(std::move(entry));
    return demand_connection();
  }

  /// Returns whether the driver must connect.
  [[nodiscard]] bool demand_connection() {
    const bool connects = phase_ == peer_phase::idle && !is_blocked_;
    if (connects)
      phase_ = peer_phase::connecting;
    check_invariants();
    return connects;
  }

  /// Either node may have opened the connection.
  [[nodiscard]] connection_role on_connected() {
    if (phase_ == peer_phase::closed || is_blocked_)
      return connection_role::refused;
    if (std::exchange(has_connection_, true) || phase_ == peer_phase::draining)
      return connection_role::additional;
    phase_ = peer_phase::connected;
    is_flushing_ = true;
    check_invariants();
    return connection_role::first;
  }

  /// Buffers all later messages, as a flush does that has not begun. The driver ends the pause by
  /// flushing, or with `on_connection_lost`. Returns false if the connection is busy.
  [[nodiscard]] bool pause() {
    return phase_ == peer_phase::connected && !std::exchange(is_flushing_, true);
  }

  [[nodiscard]] entries take_batch(std::size_t size_max) {
    assert(is_flushing_);
    const auto end =
        buffer_.begin() + static_cast<std::ptrdiff_t>(std::min(size_max, buffer_.size()));
    entries batch{std::make_move_iterator(buffer_.begin()), std::make_move_iterator(end)};
    buffer_.erase(buffer_.begin(), end);
    return batch;
  }

  /// After the driver has sent the batch. Returns whether another one follows.
  [[nodiscard]] bool finish_batch() {
    assert(is_flushing_);
    is_flushing_ = !buffer_.empty();
    check_invariants();
    return is_flushing_;
  }

  struct connection_loss {
    entries to_requeue;
    bool must_connect = false;
  };

  /// All connections have ended. The buffer waits for the next one, unless the peer is draining.
  [[nodiscard]] connection_loss on_connection_lost() {
    assert(has_connection_);
    has_connection_ = false;
    is_flushing_ = false;
    if (phase_ == peer_phase::connected)
      phase_ = peer_phase::idle;
    if (phase_ == peer_phase::draining || is_blocked_)
      return {take_all()};
    return {{}, !buffer_.empty() && demand_connection()};
  }

  /// Returns the entries to reject, or nothing if the attempt no longer matters.
  [[nodiscard]] std::optional<entries> on_connect_failed() {
    if (phase_ != peer_phase::connecting)
      return std::nullopt;
    phase_ = peer_phase::idle;
    return take_all();
  }

  /// Returns the entries to requeue. A flush continues, because the peer may be waiting for it.
  [[nodiscard]] entries start_drain() {
    if (phase_ != peer_phase::closed)
      phase_ = peer_phase::draining;
    return is_flushing_ ? entries{} : take_all();
  }

  /// No message may pass to or from the peer. Returns the entries to reject.
  [[nodiscard]] entries block() {
    is_blocked_ = true;
    return take_all();
  }

  /// Returns the entries to requeue.
  [[nodiscard]] entries close() {
    phase_ = peer_phase::closed;
    has_connection_ = false;
    is_flushing_ = false;
    return take_all();
  }

  template <class Predicate>
  [[nodiscard]] entries take_if(const Predicate& is_selected) {
    entries selected;
    for (auto& entry : std::exchange(buffer_, {}))
      (is_selected(entry) ? selected : buffer_).push_back(std::move(entry));
    return selected;
  }

private:
  [[nodiscard]] bool is_waiting_for_connection() const {
    return phase_ == peer_phase::idle || phase_ == peer_phase::connecting;
  }

  entries take_all() {
    auto all = std::exchange(buffer_, {});
    check_invariants();
    return all;
  }

  void check_invariants() const {
    assert(phase_ == peer_phase::draining || has_connection_ == (phase_ == peer_phase::connected));
    assert(!is_flushing_ || has_connection_);
    assert(buffer_.empty() || is_flushing_ || phase_ == peer_phase::connecting);
  }

  peer_phase phase_ = peer_phase::idle;
  bool has_connection_ = false;
  bool is_flushing_ = false;
  bool is_blocked_ = false;
  entries buffer_;
};

} // namespace caf_gossip
