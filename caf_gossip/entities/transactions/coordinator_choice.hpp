/// Chooses the coordinator for each attempt of one transaction.
#pragma once

#include <algorithm>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"

namespace caf_gossip::detail {

/// A member that has registered the transaction.
struct coordinator_candidate {
  const node_id* member = nullptr;
  bool is_leaving = false;
  /// Of the program's formats.
  int generation = 0;
  /// A member numbers its databases from 1, in the order of their first transactions.
  std::uint64_t database_number = 0;
  /// The position in the caller's own list.
  std::size_t index = 0;
};

/// All callers prefer the same member for one database, so that its commits conflict with no
/// others. That member has the lowest generation, so every host can read what it writes. A member
/// that cannot read the call is *unable*; the search then continues from the other end.
///
/// The databases go round-robin over equally fit members; a hash could put all on one member.
class coordinator_choice {
public:
  /// Returns the fitness and the id; lower is better. The result refers to `member`.
  [[nodiscard]] auto rank(const node_id& member, bool is_leaving, int generation = 0) const {
    return std::pair{std::tuple{unable_.contains(member), is_leaving, failures_.count(member),
                                unable_.empty() ? generation : -generation},
                     ordered_id{&member, !unable_.empty()}};
  }

  [[nodiscard]] auto rank_of(const coordinator_candidate& candidate) const {
    return rank(*candidate.member, candidate.is_leaving, candidate.generation);
  }

  /// Returns the candidate with the best rank.
  [[nodiscard]] coordinator_candidate
  first(const std::vector<coordinator_candidate>& candidates) const {
    assert(!candidates.empty());
    return *std::ranges::min_element(candidates, [this](const auto& left, const auto& right) {
      return rank_of(left) < rank_of(right);
    });
  }

  /// Removes the best candidate, and returns it. The order of `candidates` does not matter.
  [[nodiscard]] coordinator_candidate
  take_best(std::vector<coordinator_candidate>& candidates) const {
    // Members may number the databases differently, so the first one decides.
    const auto numbering = first(candidates);
    std::uint64_t turn = 0;
    if (unable_.empty() && numbering.database_number > 1) {
      const auto equals = std::ranges::count(candidates, rank_of(numbering).first,
                                             [&](auto& other) { return rank_of(other).first; });
      turn = (numbering.database_number - 1) % static_cast<std::uint64_t>(equals);
    }
    const auto best = candidates.begin() + static_cast<std::ptrdiff_t>(turn);
    std::ranges::nth_element(candidates, best, [this](const auto& left, const auto& right) {
      return rank_of(left) < rank_of(right);
    });
    const auto taken = *best;
    candidates.erase(best);
    return taken;
  }

  void choose(const node_id& member) { chosen_ = member; }
  [[nodiscard]] bool is_able() const { return !unable_.contains(chosen_); }
  void note_unreachable() { failures_.insert(chosen_); }
  /// Returns true if the chosen member has turned out to be unable.
  bool note_error(const error& reason) {
    if (reason.cause == failure_cause::store) // Another member may reach the store.
      note_unreachable();
    const bool is_unable =
        reason.cause == failure_cause::unreadable || reason.cause == failure_cause::unknown_message;
    if (is_unable)
      unable_.insert(chosen_);
    return is_unable;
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
