/// Chooses the coordinator for each attempt of one transaction.
#pragma once

#include <cstddef>
#include <set>
#include <tuple>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/failure_cause.hpp"
#include "caf_gossip/base/member_ref.hpp"

namespace caf_gossip::detail {

/// All callers prefer the same member, so that its commits conflict with no others. That member has
/// the lowest *generation* of the program's formats, so every host can read what it writes. A
/// member that cannot read the call is *unable*; the search then continues from the other end.
class coordinator_choice {
public:
  /// The member with the lowest rank is the best. The result refers to `member`.
  [[nodiscard]] auto rank(const node_id& member, bool is_leaving, int generation = 0) const {
    return std::tuple{unable_.contains(member), is_leaving, failures_.count(member),
                      unable_.empty() ? generation : -generation,
                      ordered_id{&member, !unable_.empty()}};
  }

  void choose(const node_id& member) { chosen_ = member; }
  [[nodiscard]] bool is_able() const { return !unable_.contains(chosen_); }
  void note_unreachable() { failures_.insert(chosen_); }
  /// Returns true if the chosen member has turned out to be unable. A member of 0.5.0 does not name
  /// that cause.
  bool note_error(const error& reason, bool names_cause = true) {
    const auto cause = decode_failure(reason).cause;
    if (cause == failure_cause::store) // Another member may reach the store.
      note_unreachable();
    const bool may_be_unreadable =
        names_cause ? cause == failure_cause::unreadable
                    : reason.code == errc::invalid_argument || reason.code == errc::entity_failed;
    if (may_be_unreadable)
      unable_.insert(chosen_);
    return may_be_unreadable;
  }

private:
  /// Rollouts go by the order of the ids, so the other end has the other release.
  struct ordered_id {
    const node_id* id;
    bool is_reversed;
    bool operator<(const ordered_id& other) const {
      return is_reversed ? *other.id < *id : *id < *other.id;
    }
  };

  node_id chosen_;
  std::multiset<node_id> failures_;
  std::set<node_id> unable_;
};

} // namespace caf_gossip::detail
