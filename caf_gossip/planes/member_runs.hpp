/// Which run of each other node counts for the actors of this one.
///
/// Both planes tell of a run, in any order: the membership that it is a member, and the key/value
/// plane what it publishes. Actors are reached in the newest run that one of them has told of.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/membership/members/member_status.hpp"

namespace caf_gossip {

class member_runs {
public:
  struct verdict {
    /// False = a newer run is known, and nothing follows from what was told.
    bool counts = true;
    /// The run whose actors were reached so far is over.
    bool ends_reached = false;

    friend bool operator==(const verdict&, const verdict&) = default;
  };

  /// The membership has told this. If it counts, `follow` comes after what the verdict says, so
  /// that the next run cannot call while the one before is reached.
  [[nodiscard]] verdict judge(const member_ref& who, member_status now) const;
  void follow(const member_ref& who, member_status now);
  /// The actors of this run are to be reached, because it publishes something or is to be called.
  [[nodiscard]] verdict judge(const node_id& who, std::uint64_t incarnation) const;
  void reach(const node_id& who, std::uint64_t incarnation) { reached_[who] = incarnation; }
  /// No run of this node is reached any more.
  void give_up(const node_id& who) { reached_.erase(who); }

  /// May this node use actors here? Errors: authority_conflict for a client with the id of a
  /// member, stale_incarnation while an earlier run of the caller counts as the member.
  [[nodiscard]] expected<void> may_call(const member_ref& who, bool is_client) const;

  [[nodiscard]] std::optional<member_ref> member(const node_id& who) const;
  [[nodiscard]] std::vector<member_ref> members() const;

private:
  [[nodiscard]] bool has_successor(const node_id& who, std::uint64_t incarnation) const;

  std::map<node_id, member_ref> members_;
  std::map<node_id, std::uint64_t> reached_;
};

} // namespace caf_gossip
