/// May this node trust what it sees of others? (Lifeguard: local health.)
///
/// Three signs say that the fault is its own: its local health score, members that others reach but
/// this node does not hear (receive_health.hpp), and silence of everybody it watches. It then waits
/// longer for answers, declares nobody dead, and falls silent when it cannot receive at all.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "caf_gossip/membership/dissemination/dissemination.hpp"
#include "caf_gossip/membership/node/node_context.hpp"
#include "caf_gossip/membership/self_check/receive_health.hpp"

namespace caf_gossip {

/// How far this node may trust its own judgement of others (Lifeguard 4.1: local health
/// multiplier).
class local_health {
public:
  /// Lifeguard 5: S = 8.
  static constexpr std::uint32_t worst = 8;
  /// From here on it is more likely this node that is at fault than those it finds failed.
  static constexpr std::uint32_t unsound = 4;

  /// Something went wrong that is probably this node's own fault: an answer that should have come
  /// did not, a timer came late, it had to refute, it could not send, or not read fast enough.
  void worse() { score_ = std::min(score_ + 1, worst); }

  /// A probe went well, or a heartbeat came.
  void better() { score_ -= score_ > 0 ? 1 : 0; }

  /// 0 = healthy.
  [[nodiscard]] std::uint32_t score() const { return score_; }

  /// May this node suspect others?
  [[nodiscard]] bool is_sound() const { return score_ < unsound; }

  /// Waits longer for others, the worse this node is off itself.
  [[nodiscard]] duration patient(duration time) const { return time * (score_ + 1); }

private:
  std::uint32_t score_ = 0;
};

class self_check final : public protocol {
public:
  self_check(node_context& node, const dissemination& updates) : node_(node), updates_(updates) {}

  void start() override;
  void clear() override;
  /// The results of the checks do not hold for another incarnation.
  void reset_checks() { receiving_.clear(); }

  // -- inputs ---------------------------------------------------------------------------------

  void changed(const member_change& what) override;

  /// A message came from this member.
  void received_from(const node_id& who);

  /// A node that is no member has reached this node over a stream. So this node is not cut off,
  /// even if all its members are gone.
  void reached_by_stranger();

  /// A probe or a heartbeat went as it should.
  void went_well() { health_.better(); }
  /// Something went wrong that is probably this node's own fault.
  void went_wrong() { health_.worse(); }
  /// This node could not send, or not read fast enough. One cause shows in many messages, so it
  /// counts once per `detector-poll-interval`.
  void network_failed();

  /// Something was due so long ago. If that is more than `pause_min`, this process did not run.
  void woke_up_late(duration by);
  [[nodiscard]] duration pause_min() const { return 5 * node_.cfg.detector_poll_interval; }

  /// Begins to look at all failure detectors. Returns for how long this process was paused before.
  /// Its own silence says nothing about others then (Lifeguard 3).
  std::optional<duration> begin_poll();
  /// At the end of a tick: they are looked at again after `detector-poll-interval`, or when the
  /// first of them fails its member if nothing is wrong up to then.
  void plan_poll(time_point first_failure, bool has_suspects);

  /// Others have reached a member that did not answer this node.
  void reached_by_others_only(const node_id& who);

  /// A gossip round asks this member for an answer, which serves as a check.
  void asked_in_round(const node_id& who);

  /// Draws the conclusions, once per poll. `watched_are_silent`: this node hears none of the
  /// members that it watches.
  void assess(bool watched_are_silent);

  /// Returns the members to probe now in order to check whether this node receives.
  std::vector<node_id> tick();

  // -- queries --------------------------------------------------------------------------------

  /// Lifeguard 4.1: the worse the local health, the longer this node waits for others.
  [[nodiscard]] duration patient(duration time) const { return health_.patient(time); }

  /// Must this node not suspect others? This ends after `isolation-timeout`, or the last members of
  /// a cluster would never remove those that are gone.
  [[nodiscard]] bool distrusts_itself() const;

  /// Must this node not declare anybody dead? This ends as above.
  [[nodiscard]] bool holds_declarations() const;

  /// Has an isolation just ended? The suspects have then had no time to reach this node.
  [[nodiscard]] bool is_reconnecting() const {
    return !hears_nobody() && node_.now < reconnecting_until_;
  }

  /// Have the polls of this node been late in a large cluster? Its peers may then lack CPU time
  /// too, and each false death would add work.
  [[nodiscard]] bool is_starved() const { return node_.now < starved_until_; }
  /// The polls of this node can be on time again while busier peers still stall.
  [[nodiscard]] bool was_starved_recently() const;

  /// Have all that this node watches been silent?
  [[nodiscard]] bool hears_nobody() const { return silent_since_ != never; }

  /// Has this node no contact to its cluster? That stays so when it has given up all other members,
  /// until it hears one. Those that have left, or whose processes have ended, do not count as lost.
  [[nodiscard]] bool is_cut_off() const { return contact_.has_lost_all || contact_.is_broken; }

  [[nodiscard]] std::uint32_t score() const { return health_.score(); }
  void add_to(membership_metrics& result) const override;
  [[nodiscard]] time_point next_deadline() const override;
  [[nodiscard]] time_point next_poll() const { return next_poll_; }

private:
  struct contact {
    /// The last other member was declared dead because it was silent.
    bool has_lost_all = false;
    /// Has been isolated, and has heard no member since.
    bool is_broken = false;
    /// A member was heard since the last poll.
    bool has_heard = false;
  };

  [[nodiscard]] bool receives_nothing() const;
  [[nodiscard]] bool is_running() const { return next_check_ != never; }
  [[nodiscard]] bool finds_nothing_wrong() const;
  [[nodiscard]] time_point silent_for_turns_at() const;
  /// Does every other member's host say that its process has ended?
  [[nodiscard]] bool have_others_ended() const;

  node_context& node_;
  const dissemination& updates_;
  local_health health_;
  receive_health receiving_;
  /// Since when all watched members have been silent.
  time_point silent_since_ = never;
  contact contact_;
  /// Since when the local health has been too bad to suspect others.
  time_point unsound_since_ = never;
  /// The next network failure counts from then on.
  time_point next_failure_{};
  time_point last_received_{};
  /// `never` while this node does not run.
  time_point next_poll_ = never;
  time_point last_poll_{};
  time_point starved_until_{};
  time_point reconnecting_until_{};
  std::optional<duration> pause_;
  time_point next_check_ = never;
  /// A gossip round has begun the check that is under way.
  bool round_checks_ = false;
};

} // namespace caf_gossip
