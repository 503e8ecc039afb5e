/// Decides when a direct connection is stuck: open and silent, although its peer is responsive.
///
/// Silence alone closes nothing, because the peer may be frozen. The evidence comes in two steps:
/// 1. Probes show that the peer's process responds on new TCP connections. A dial would be no safe
///    test: a frozen peer would accept it after its timeout, and then close all connections.
/// 2. A member dials a spare connection. One thread of the peer reads both, so pongs on only the
///    spare prove that the peer is not just busy. Closing the spare also makes the peer, of any
///    release, close its end of the stuck connection.
///
/// A client omits step 2, because its second connection would replace the first.
#pragma once

#include <algorithm>
#include <cassert>
#include <cstdint>
#include <map>
#include <utility>

namespace caf_gossip::detail {

/// A pure state machine for the direct connections to one peer. It counts ticks of 500 ms, so a
/// pause of this process is not taken for silence. Its owner resets it when connections close.
///
/// Invariant: all evidence is from the current silence.
class stuck_detector {
public:
  using connection_id = const void*;
  enum class action : std::uint8_t { none, probe, dial, close };

  /// Probes start after 5 s. By then a relay has usually taken over, if there is one.
  static constexpr unsigned suspect_ticks = 10;
  /// 10 s, as for a peer that reads nothing.
  static constexpr unsigned stuck_ticks = 20;
  /// Responses are a second apart, so a peer that wakes up has time to use the old connection.
  static constexpr unsigned responses_to_dial = 2;
  static constexpr unsigned responses_to_close = 3;

  /// Before a ping or heartbeat is sent. The peer then owes bytes on this connection.
  void on_ping(connection_id connection) { silent_ticks_.try_emplace(connection, 0); }

  /// The send queue was full.
  void on_ping_refused(connection_id connection) {
    if (const auto found = silent_ticks_.find(connection);
        found != silent_ticks_.end() && found->second == 0)
      silent_ticks_.erase(found);
  }

  void on_bytes(connection_id connection) {
    if (silent_ticks_.erase(connection) == 0)
      return;
    if (silence() < suspect_ticks)
      evidence_ = {};
    else if (!silent_ticks_.empty())
      evidence_ = {.pongs = evidence_.pongs + 1, .pause = retry_ticks};
  }

  /// The peer has received nothing for so long; 0 after a pong. Only clients get such reports.
  void on_reported_silence(std::uint64_t ticks) {
    reported_ticks_ = static_cast<unsigned>(std::min<std::uint64_t>(ticks, stuck_ticks));
  }

  /// `action::probe` repeats until this call.
  void on_probe_started() {
    evidence_.is_probing = true;
    evidence_.pause = probe_timeout_ticks;
  }

  void on_probe_result(bool has_responded) {
    if (!std::exchange(evidence_.is_probing, false))
      return;
    evidence_.probes = has_responded ? evidence_.probes + 1 : 0;
    evidence_.pause = has_responded ? 1 : retry_ticks;
  }

  /// If so, pings must continue on all connections.
  [[nodiscard]] bool awaits_bytes() const { return !silent_ticks_.empty(); }

  [[nodiscard]] action tick(bool may_dial) {
    for (auto& [connection, ticks] : silent_ticks_)
      ticks = std::min(ticks + 1, stuck_ticks);
    if (silence() < suspect_ticks) {
      evidence_ = {};
      return action::none;
    }
    if (std::max(evidence_.pongs, evidence_.probes) >= responses_to_close)
      return silence() == stuck_ticks ? action::close : action::none;
    if (may_dial && evidence_.probes >= responses_to_dial) {
      evidence_ = {.pause = retry_ticks};
      return action::dial;
    }
    if (evidence_.pause == 0)
      return action::probe;
    --evidence_.pause;
    return action::none;
  }

private:
  /// 3 s without a probe follow a failed probe, a dial, and a pong on another connection.
  static constexpr unsigned retry_ticks = 6;
  /// A backstop; the transport ends a probe after `request-timeout`.
  static constexpr unsigned probe_timeout_ticks = 60;

  struct evidence {
    /// On other connections than the silent one.
    unsigned pongs = 0;
    /// Successful probes in a row.
    unsigned probes = 0;
    /// The ticks until the next probe.
    unsigned pause = 0;
    bool is_probing = false;
  };

  [[nodiscard]] unsigned silence() const {
    auto longest = reported_ticks_;
    for (const auto& [connection, ticks] : silent_ticks_)
      longest = std::max(longest, ticks);
    assert(longest <= stuck_ticks);
    return longest;
  }

  /// The open connections on which nothing has arrived since a ping.
  std::map<connection_id, unsigned> silent_ticks_;
  unsigned reported_ticks_ = 0;
  evidence evidence_;
};

} // namespace caf_gossip::detail
