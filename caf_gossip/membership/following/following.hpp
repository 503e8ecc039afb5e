/// How a client knows the members: it takes the list of one of them, its upstream.
///
/// Between members a death is final. A client must be able to take one back, because its upstream
/// may have been on the side of a partition that gave way. So it keeps the last list, and makes its
/// table equal to it. Where a new upstream may only be late, it waits for `upstream_lag_max` first.
#pragma once

#include <map>
#include <vector>

#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/membership/members/record.hpp"
#include "caf_gossip/membership/node/node_context.hpp"
#include "caf_gossip/membership/suspicion/suspicion.hpp"

namespace caf_gossip {

class following final : public protocol {
public:
  following(node_context& node, suspicion& deaths) : node_(node), deaths_(deaths) {}

  /// The upstream has these members, and no others.
  void follow(const node_id& upstream, const std::vector<record>& members);
  void lose_upstream();
  /// Does what had to wait.
  void round();
  /// A question for the roster did not get there.
  void unreachable(const authority& where);

  [[nodiscard]] bool has_upstream() const { return !upstream_.empty(); }
  /// Does this client know the members? It still does while it changes its upstream.
  [[nodiscard]] bool is_informed() const;

  void clear() override;

private:
  /// Returns false for a record that its member has not signed.
  bool take(const shared_record& said);
  void believe(const shared_record& said);
  /// Returns the deaths of the members that the upstream does not list.
  [[nodiscard]] shared_records unlisted() const;
  [[nodiscard]] cause why() const { return {cause_kind::roster, upstream_}; }

  node_context& node_;
  suspicion& deaths_;
  node_id upstream_;
  std::map<node_id, shared_record> listed_;
  time_point upstream_since_{};
  time_point informed_until_{};
};

} // namespace caf_gossip
