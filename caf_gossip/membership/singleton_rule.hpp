/// Which member runs the one actor of a name: of those that offer it, the one that was admitted
/// first.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/membership/partition_rule.hpp"
#include "caf_gossip/membership/restart_backoff.hpp"
#include "caf_gossip/membership/snapshot.hpp"
#include "caf_gossip/membership/state_quorum.hpp"

namespace caf_gossip {

/// What a member has to do with the actor.
enum class singleton_part : std::uint8_t { offers, runs };

class singleton_rule {
public:
  /// Nobody starts the actor until nothing has changed for `settle`.
  singleton_rule(duration settle, partition_policy policy) : settle_(settle), side_(policy) {}

  void came(singleton_part what, const member_ref& who, time_point now);
  /// `is_lost`: the member is gone, and nobody knows whether its actor has ended.
  void went(singleton_part what, const node_id& who, bool is_lost, time_point now);
  /// The actor of this node has ended without an error, or on this node's order.
  void ended(time_point now) { changed_at_ = now; }
  /// It has ended with an error of its own, or could not be started.
  void failed(time_point now) {
    ended(now);
    restarts_.failed(now);
  }
  [[nodiscard]] const detail::restart_backoff& restarts() const { return restarts_; }
  /// This node has the names of all members as this incarnation; 0 = not yet.
  void joined_as(std::uint64_t incarnation, time_point now);
  /// This incarnation of the node leaves, and does not run the actor any more.
  void leave(std::uint64_t incarnation) { leaving_ = incarnation; }
  /// Another member has announced its leave.
  void left(const node_id& who) { side_.left(who); }

  /// May this node run the actor? Call it now and then, because it follows the members.
  bool may_run(const membership_snapshot& now, time_point at);
  [[nodiscard]] bool needs_majority() const { return side_.policy() == partition_policy::majority; }
  /// If it `needs_majority` and has no lease, call this after each `may_run`.
  void set_state_gaps(const membership_snapshot& membership, const detail::state_gaps& gaps,
                      time_point now);
  /// If it `needs_majority` and has no store, after `may_run`: the actor may only run while this
  /// holds. The membership checks that while the node wants its lease, which it does while it
  /// `may_run`.
  [[nodiscard]] bool holds_majority(const membership_snapshot& membership);
  /// If it may, should it start the actor now?
  [[nodiscard]] bool should_start(const node_id& self, time_point now) const;
  /// Replaces `may_run` and `should_start` for a singleton with a lease. A node that runs the actor
  /// keeps it. The oldest candidate asks first. The others ask too when the actor has run nowhere
  /// for `patience`, because the oldest one may not reach the database.
  bool wants_lease(const membership_snapshot& roster, bool is_running, duration patience,
                   time_point now);
  /// As the last `may_run` has found it.
  [[nodiscard]] bool is_on_right_side() const { return is_on_right_side_; }

private:
  [[nodiscard]] bool runs_elsewhere(const node_id& self) const;

  const duration settle_;
  /// This node included.
  std::map<node_id, member_ref> offering_;
  std::set<node_id> running_;
  partition_rule side_;
  detail::state_quorum state_quorum_;
  detail::restart_backoff restarts_;
  bool is_on_right_side_ = true;
  /// As of the last `may_run`: the cluster bootstraps, states are missing, or the votes do not
  /// reflect a loss yet.
  bool must_wait_ = false;
  /// As of the last `may_run`: only the age of this node could keep it from running the actor.
  bool is_candidate_ = false;
  /// Since then this node could have started the actor.
  time_point vacant_since_ = never;
  std::uint64_t leaving_ = 0;
  std::optional<std::uint64_t> joined_as_;
  time_point changed_at_{};
};

} // namespace caf_gossip
