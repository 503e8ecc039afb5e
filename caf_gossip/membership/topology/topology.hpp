/// Who is in: the plain value that membership hands to everything else.
#pragma once

#include <cstdint>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"

namespace caf_gossip {

/// One change of the topology and the topology after it. All lists are sorted.
struct topology {
  /// Members now that were not members in the last update.
  std::vector<member_ref> joined;
  /// Members of the last update that left or were replaced.
  std::vector<member_ref> left;
  /// Members of the last update that were declared dead.
  std::vector<member_ref> dead;
  /// All members: joining, up and suspect ones, self included.
  std::vector<member_ref> members;
  /// Ids that are kept out: quarantined or blocked.
  std::vector<node_id> blocked;
  /// Equal on every node that has the same members; see `topology_hash`.
  std::uint64_t hash = 0;

  friend bool operator==(const topology&, const topology&) = default;
};

/// Returns a content hash over the length-prefixed, sorted (id, incarnation, authority).
/// `members` must be sorted.
[[nodiscard]] std::uint64_t topology_hash(const std::vector<member_ref>& members);

/// Checks an update for contradictions: no list holds a duplicate, joined, left and dead do not
/// overlap, members holds no left or dead entry, every joined entry is a member. Errors:
/// invalid_topology naming the rule and the entry.
[[nodiscard]] expected<void> validate(const topology& update);

/// The topology as it was last applied: what queries are answered from.
class cluster_view {
public:
  /// Accepts updates from now on.
  void start() { started_ = true; }

  /// Forgets everything and accepts no updates.
  void stop();

  /// Applies an update. Returns whether it changed anything: an update equal in content to the last
  /// one is accepted without effect. Errors: invalid_topology (contradiction, or not started); the
  /// view is unchanged.
  expected<bool> apply(const topology& update, unix_time observed_at);

  [[nodiscard]] bool started() const { return started_; }
  [[nodiscard]] const topology& current() const { return current_; }
  [[nodiscard]] const std::vector<member_ref>& members() const { return current_.members; }
  [[nodiscard]] std::uint64_t hash() const { return current_.hash; }
  [[nodiscard]] unix_time observed_at() const { return observed_at_; }
  /// Updates that changed something since the start.
  [[nodiscard]] std::uint64_t applied() const { return applied_; }

private:
  bool started_ = false;
  topology current_;
  unix_time observed_at_{};
  std::uint64_t applied_ = 0;
};

} // namespace caf_gossip
