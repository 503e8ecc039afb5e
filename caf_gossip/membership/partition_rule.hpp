/// May this node go on to run singletons and entities, or is it on the wrong side of a partition?
///
/// `majority` follows the votes in the members' records (vote.hpp). Until the first vote appears,
/// it counts all members that it has seen and that have not left.
///
/// `oldest` compares the members with the last roster that was the whole cluster. So a side that
/// has stopped does not take itself for the cluster after a while, and members that leave do not
/// count as lost (dynamic voting: Jajodia, Mutchler 1990).
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/membership/event.hpp"
#include "caf_gossip/membership/snapshot.hpp"

namespace caf_gossip {

/// Who goes on. In the order of `partition_names`.
enum class partition_policy : std::uint8_t {
  everybody,
  /// Of two equal halves the one with the lowest id.
  majority,
  /// The side with the member that was admitted first. If that one is alone and the others are
  /// several, they go on instead, because it may have died.
  oldest,
};

/// Returns the policy of one singleton or entity type. `tolerates_split`: two running sides lose
/// nothing, because a database fences them or they have no state. `auto` then stops no side, and
/// otherwise keeps the majority.
[[nodiscard]] partition_policy policy_of(const config& cfg, bool needs_majority,
                                         bool tolerates_split = false);

/// Returns what is wrong with a node that has to stop, and what ends that.
[[nodiscard]] std::string why_stopped(partition_policy policy,
                                      const membership_snapshot& membership);

/// Returns one command for each of these voters.
[[nodiscard]] std::string remove_voter_commands(const std::vector<member_ref>& lost);

/// What a new cluster waits for before its first vote.
enum class bootstrap_wait : std::uint8_t {
  none,
  /// It gives the survivors of an earlier cluster time to reach it.
  timed,
  /// It waits for nodes that may never come.
  open_ended,
};

[[nodiscard]] bootstrap_wait bootstrap_wait_of(const membership_snapshot& membership);

/// Returns which nodes an `open_ended` wait is for, and what ends it; empty without such a wait.
[[nodiscard]] std::string why_bootstrap_waits(const membership_snapshot& membership);

/// Returns why this side starts nothing that needs the majority; empty if there is no such reason.
[[nodiscard]] std::string why_nothing_starts(const membership_snapshot& membership);

class partition_rule {
public:
  /// The losses of one partition show within this time. Only `oldest` forgets them then.
  static constexpr std::chrono::seconds agreed_after{10};

  explicit partition_rule(partition_policy policy) : policy_(policy) {}

  /// Call it whenever the members have changed. `do_others_go_on`: another member
  /// runs what this rule is about; call it often then.
  bool may_go_on(const membership_snapshot& roster, time_point now, bool do_others_go_on = false);
  /// Members were lost, and the votes that let this side go on do not reflect that yet. Until they
  /// do, nothing may be taken over from the lost members.
  [[nodiscard]] bool awaits_recount(const membership_snapshot& membership) const;
  /// This member's cluster is new, and waits for members or for the survivors of an earlier
  /// cluster. Nothing may start yet; what already runs goes on.
  [[nodiscard]] bool awaits_bootstrap(const membership_snapshot& membership) const;
  /// A member has announced its leave.
  void left(const node_id& who);
  /// Call it with each change of a member's status.
  void observe(const member_status_changed& change) {
    if (change.to == member_status::leaving)
      left(change.member.id);
  }
  [[nodiscard]] partition_policy policy() const { return policy_; }

private:
  bool follow_roster(const membership_snapshot& roster, time_point now, bool do_others_go_on);
  /// Returns how many of the agreed members are here.
  [[nodiscard]] std::size_t here() const;
  [[nodiscard]] bool is_right_side() const;

  const partition_policy policy_;
  /// With their incarnations.
  std::map<node_id, std::uint64_t> agreed_;
  std::map<node_id, std::uint64_t> members_;
  /// Since then no member was lost, and this node or others beside it have gone on.
  time_point calm_since_{};
  std::uint64_t joined_as_ = 0;
  /// It has joined again, or others have come, and it has not gone on since.
  bool has_merged_ = false;
  /// Moreover others went on at the last look.
  bool is_vouched_ = false;
};

} // namespace caf_gossip
