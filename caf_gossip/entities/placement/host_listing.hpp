/// Keeps a host from serving states that a host elsewhere has changed since.
///
/// Claims tell all living members of each owner, so a host that has never been away knows which
/// shards it lacks. A host that starts or resumes knows nothing of the kind. So the voter set lists
/// the hosts that have missed nothing, and a side takes an absent host off that list before it goes
/// on without that host. A host that finds no listed host on its side has found a *gap*. Docs:
/// internals/protocol/entities.md.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "caf_gossip/base/seat_view.hpp"
#include "caf_gossip/entities/placement/placement_member.hpp"

namespace caf_gossip::detail {

/// What the voter set lets a member do with shards.
struct listing_gate {
  /// The claims of this member reach a host that has missed nothing.
  bool may_own = true;
  /// No listed host is absent, so an owner may change what such a host has known of its shard.
  bool may_confirm = true;

  friend bool operator==(const listing_gate&, const listing_gate&) = default;
};

class host_listing {
public:
  /// This member has not joined yet, has a new incarnation, or is on a stopped side.
  void pause();
  /// Since its last pause, this member has heard from an owner of each shard.
  void note_all_owners_known() { is_informed_ |= gate_.may_own && !is_paused_; }
  /// An operator gives up the states of the hosts that are gone.
  void accept_gap() { is_forced_ = has_gap_; }

  /// Must this member stay paused until it knows whether its states belong to the present data?
  [[nodiscard]] bool awaits_record(const seat_view* seats, const member_ref& self) const;
  /// For a member on a running side. `seats` is null if it does not vote. Returns whether the type
  /// has started over during the pause, so that the member must forget its states.
  [[nodiscard]] bool update(const seat_view* seats, const std::string& type, const member_ref& self,
                            const std::vector<placement_member>& living);

  [[nodiscard]] listing_gate gate() const { return gate_; }
  [[nodiscard]] bool has_gap() const { return has_gap_; }
  [[nodiscard]] const std::optional<type_wish>& wish() const { return wish_; }
  /// This member hosts no longer, and the hosts that stay are not listed yet.
  [[nodiscard]] bool awaits_successor() const { return awaits_successor_; }
  /// The next change of the voter set will end a wait.
  [[nodiscard]] bool expects_change() const { return expects_change_; }

private:
  listing_gate gate_;
  bool is_paused_ = true;
  /// This member knows the newest owner of each shard.
  bool is_informed_ = false;
  bool has_gap_ = false;
  bool is_forced_ = false;
  bool awaits_successor_ = false;
  bool expects_change_ = false;
  std::optional<type_wish> wish_;
  /// Of the data that this member has last taken part in; 0 = none.
  std::uint64_t origin_ = 0;
  std::uint64_t lineage_ = 0;
};

} // namespace caf_gossip::detail
