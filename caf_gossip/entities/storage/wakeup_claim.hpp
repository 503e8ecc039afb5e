/// Decides whether a cluster fires the reminders of an entity type that another cluster stores in
/// the same database.
#pragma once

#include <string>
#include <utility>

namespace caf_gossip::detail {

/// Invariant: after the store has named another holder, only the store can revoke that.
class wakeup_claim {
public:
  /// A store without claims serves one cluster.
  wakeup_claim(std::string cluster, bool has_claims)
      : cluster_(std::move(cluster)), may_wake_(!has_claims) {}

  /// `holder` has the claim, and `rival` was refused. Either may be empty.
  void update(const std::string& holder, const std::string& rival) {
    may_wake_ = holder.empty() || holder == cluster_;
    rival_ = may_wake_ ? rival : holder;
  }
  /// A store that refuses claims, for example to this role, must not stop the reminders.
  void note_failure() { may_wake_ = may_wake_ || rival_.empty(); }

  [[nodiscard]] bool may_wake() const { return may_wake_; }
  /// The other cluster; empty without one.
  [[nodiscard]] const std::string& rival() const { return rival_; }

private:
  std::string cluster_;
  std::string rival_;
  bool may_wake_;
};

} // namespace caf_gossip::detail
