/// Finds a *namesake*: a second cluster with the same name that uses an entity type in the same
/// database.
///
/// The hosts of a cluster claim the type in the name of their oldest member. A claim of an unknown
/// member may be left from before a restart, so it counts only while it is being renewed.
///
/// Invariants:
/// * A claim that is not renewed stops no wakeup, whatever the database's clock says.
/// * A member that this host has seen is no namesake, so a partition stops no wakeup.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <tuple>
#include <utility>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/base/member_ref.hpp"

namespace caf_gossip::detail {

class namesake_claim {
public:
  /// Beyond this many former members, all of them are forgotten.
  static constexpr std::size_t former_members_max = 4096;
  /// Hosts claim at equal intervals, so one interval can pass without a renewal.
  static constexpr int missed_renewals_max = 2;
  /// A refusal that is not renewed expires within so many claims of this host.
  static constexpr int claims_per_term = 7;

  void set_members(std::span<const member_ref> members) {
    if (known_.size() > members.size() + former_members_max)
      known_.clear();
    for (const auto& member : members)
      known_.insert(hash_of(name_of(member)));
    const auto oldest = std::ranges::min_element(
        members, {}, [](const auto& member) { return std::tie(member.incarnation, member.id); });
    claimant_ = oldest == members.end() ? "" : name_of(*oldest);
  }
  /// The name in which this host claims; empty without members.
  [[nodiscard]] const std::string& claimant() const { return claimant_; }

  /// `holder` has the claim, and `rival` was refused. `expiry` changes with each renewal. All are
  /// empty if this host has not claimed.
  void update(std::string holder, std::string expiry, std::string rival) {
    if (holder != holder_)
      missed_renewals_ = missed_renewals_max;
    else
      missed_renewals_ =
          expiry != expiry_ ? 0 : std::min(missed_renewals_ + 1, missed_renewals_max);
    if (claims_ == 0)
      first_rival_ = rival;
    claims_ = std::min(claims_ + (holder.empty() ? 0 : 1), claims_per_term + 1);
    holder_ = std::move(holder);
    expiry_ = std::move(expiry);
    rival_ = std::move(rival);
  }

  [[nodiscard]] bool may_wake() const {
    return missed_renewals_ == missed_renewals_max || !is_foreign(holder_);
  }
  /// The oldest member of the namesake; empty without one.
  [[nodiscard]] std::string rival() const {
    if (!may_wake())
      return holder_;
    const bool may_precede_restart = rival_ == first_rival_ && claims_ <= claims_per_term;
    return is_foreign(rival_) && !may_precede_restart ? rival_ : "";
  }

private:
  static std::string name_of(const member_ref& member) {
    return member.id + "#" + std::to_string(member.incarnation);
  }
  static std::uint64_t hash_of(const std::string& name) {
    return hash_bytes(name.data(), name.size());
  }
  [[nodiscard]] bool is_foreign(const std::string& name) const {
    return !name.empty() && !known_.contains(hash_of(name));
  }

  std::set<std::uint64_t> known_;
  std::string claimant_;
  std::string holder_;
  std::string expiry_;
  std::string rival_;
  std::string first_rival_;
  int claims_ = 0;
  int missed_renewals_ = missed_renewals_max;
};

} // namespace caf_gossip::detail
