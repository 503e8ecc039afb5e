/// Decides when the connection to a member needs pings, and when it closes for being idle.
/// Docs: internals/wire-format.md.
///
/// After each use, a node sends numbered pings until the peer has acknowledged one. So a broken
/// connection is noticed by the node that has written to it, and an unused one carries nothing.
///
/// Closing takes a handshake. Each node buffers its later messages before it sends its frame, and
/// that frame overtakes no message. So `close_accept` proves that both directions are empty.
#pragma once

#include <cstdint>

namespace caf_gossip::detail {

/// A pure state machine for one connection. It counts ticks of 500 ms.
class connection_usage {
public:
  /// A node without entities closes after 20 s. Two hosts wait for 10 min, because each migration
  /// needs all their connections at once; so does a node whose request was refused.
  static constexpr unsigned short_idle_ticks = 40;
  static constexpr unsigned long_idle_ticks = 1200;

  /// A close covers the streams that a node had before the handshake. So that both nodes mean the
  /// same streams, none may be younger than 10 s. A handshake that is delayed for so long fails
  /// over.
  static constexpr unsigned stream_age_ticks_min = 20;

  enum class stage : std::uint8_t { open, close_requested, close_accepted };

  [[nodiscard]] stage current_stage() const { return stage_; }
  /// Only then does this node send pings, and does the peer's silence mean anything.
  [[nodiscard]] bool awaits_peer() const { return is_unconfirmed() || stage_ != stage::open; }
  /// The next ping would be the only one in transit, so the peer owes nothing yet.
  [[nodiscard]] bool needs_first_ping() const {
    return is_unconfirmed() && last_pong_ == last_ping_ && stage_ == stage::open;
  }
  /// Was the connection wanted during the handshake?
  [[nodiscard]] bool must_reopen() const { return was_used_; }

  void on_use() {
    confirming_ping_ = last_ping_ + 1;
    idle_ticks_ = 0;
    was_used_ = true;
    was_refused_ = false;
  }

  void on_additional_stream() { ticks_until_closable_ = stream_age_ticks_min; }

  [[nodiscard]] std::uint64_t next_ping() { return ++last_ping_; }

  void on_pong(std::uint64_t number) {
    if (number > last_pong_ && number <= last_ping_)
      last_pong_ = number;
  }

  /// Returns whether to try closing now.
  [[nodiscard]] bool tick(bool is_host) {
    ticks_until_closable_ -= ticks_until_closable_ > 0 ? 1 : 0;
    if (awaits_peer()
        || ++idle_ticks_ < (is_host || was_refused_ ? long_idle_ticks : short_idle_ticks))
      return false;
    idle_ticks_ = 0;
    return true;
  }

  /// `pause` stops the transmission of messages, or returns false because the connection is needed.
  /// Returns whether to send `close_request`.
  template <class Pause>
  [[nodiscard]] bool request_close(const Pause& pause) {
    if (awaits_peer() || ticks_until_closable_ > 0 || !pause())
      return false;
    stage_ = stage::close_requested;
    was_used_ = false;
    return true;
  }

  /// Returns whether to send `close_accept` rather than `close_refuse`.
  template <class Pause>
  [[nodiscard]] bool on_close_request(const Pause& pause) {
    if (stage_ == stage::open && !request_close(pause))
      return false;
    stage_ = stage::close_accepted;
    return true;
  }

  /// Returns whether to resume the transmission.
  [[nodiscard]] bool on_close_refused() {
    if (stage_ != stage::close_requested)
      return false;
    stage_ = stage::open;
    was_refused_ = !was_used_;
    return true;
  }

private:
  [[nodiscard]] bool is_unconfirmed() const { return last_pong_ < confirming_ping_; }

  stage stage_ = stage::open;
  std::uint64_t last_ping_ = 0;
  std::uint64_t last_pong_ = 0;
  /// The first ping after the last use.
  std::uint64_t confirming_ping_ = 0;
  unsigned idle_ticks_ = 0;
  unsigned ticks_until_closable_ = 0;
  bool was_used_ = false;
  bool was_refused_ = false;
};

} // namespace caf_gossip::detail
