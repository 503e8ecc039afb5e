/// Chooses the coordinator for each attempt of one transaction.
#pragma once

#include <cstddef>
#include <set>
#include <tuple>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/entities/failure_cause.hpp"

namespace caf_gossip::detail {

/// All callers prefer the same member, so that its commits conflict with no others.
class coordinator_choice {
public:
  /// The member with the lowest rank is the best. The result refers to `member`.
  [[nodiscard]] auto rank(const node_id& member, bool is_leaving) const {
    return std::tuple<bool, std::size_t, const node_id&>{is_leaving, failures_.count(member),
                                                         member};
  }

  void choose(const node_id& member) { chosen_ = member; }
  void note_unreachable() { failures_.insert(chosen_); }
  /// Another member may reach the store.
  void note_error(const error& reason) {
    if (decode_failure(reason).cause == failure_cause::store)
      note_unreachable();
  }

private:
  node_id chosen_;
  std::multiset<node_id> failures_;
};

} // namespace caf_gossip::detail
