/// Which member occupies each seat of a voter set, and whether these members make a majority.
///
/// Only a *witness* counts: the member that still has the memory with which it took the seat. A
/// process that has restarted without its state directory may have agreed to a newer set, and
/// would let an outdated side run (Liskov and Cowling 2012, "Viewstamped Replication Revisited",
/// section 4.3).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "caf_gossip/membership/members/saved_voters.hpp"
#include "caf_gossip/membership/members/seat_claim.hpp"
#include "caf_gossip/membership/members/vote.hpp"

namespace caf_gossip::detail {

/// Do these addresses have the same host, or both a loopback host?
[[nodiscard]] bool is_same_machine(const authority& lhs, const authority& rhs);

struct voting_member {
  node_id id;
  /// Nothing for this node, and for a member that has published no vote.
  std::optional<vote> published{};
  std::uint64_t incarnation = 0;
  std::optional<seat_claim> claim{};

  [[nodiscard]] bool runs_old_release() const { return published && !claim; }
  [[nodiscard]] bool is_departing() const { return claim && claim->is_departing; }
  [[nodiscard]] bool remembers(const voter_seat& seat) const;
};

/// The active members, including this node.
using voting_view = std::map<authority, voting_member>;

/// Refers to the set and to the members, which must outlive it.
class attendance {
public:
  struct place {
    const authority* address = nullptr;
    const voter_seat* seat = nullptr;
    const voting_view::value_type* occupant = nullptr;

    [[nodiscard]] bool has_witness() const {
      return occupant != nullptr && occupant->second.remembers(*seat);
    }
    [[nodiscard]] bool is_counted() const {
      return seat->marks.state == seat_state::voting || seat->marks.state == seat_state::crashed;
    }
    [[nodiscard]] bool is_absent() const { return is_counted() && occupant == nullptr; }
  };

  /// A member takes the seat with its id, else the seat at its address, else a refused seat on its
  /// machine. A seat without a `memory` follows its id only if `is_restored`.
  attendance(const voter_configuration& set, const voting_view& members, bool is_restored = false);

  [[nodiscard]] const std::vector<place>& places() const { return places_; }

  /// May these members run? They may also without enough witnesses if they occupy every seat.
  [[nodiscard]] bool has_majority() const { return reaches_all() || counts_majority(false, {}); }
  [[nodiscard]] bool reaches_all() const;
  /// Can no other side have run without one of these witnesses? With a `filter`, only the witnesses
  /// that pass it count.
  using member_filter = std::function<bool(const voting_member&)>;
  [[nodiscard]] bool has_witness_majority(const member_filter& filter = {}) const {
    return counts_majority(true, filter);
  }

private:
  [[nodiscard]] bool counts_majority(bool counts_doubted, const member_filter& filter) const;

  const voter_configuration& set_;
  std::vector<place> places_;
};

} // namespace caf_gossip::detail
