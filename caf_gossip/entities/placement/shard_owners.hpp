/// Chooses the owner and the replicas of each shard from a membership view.
///
/// Weighted rendezvous hashing (Thaler, Ravishankar 1998; Schindelhauer, Schomaker 2005): a host
/// that joins, leaves or changes its weight moves only shards that it gains or loses. A capped host
/// passes its excess on (bounded loads; Mirrokni, Thorup, Zadimoghaddam 2018), which moves more.
///
/// Invariants:
/// * The owners depend only on the last view, not on its order or on earlier views. All arithmetic
///   is on integers, so every platform computes the same owners.
/// * The hashing never changes, because members of two releases must agree on the owners.
/// * Every shard has an owner if there is a host. Drained hosts own shards only if all are drained.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/entities/placement/placement_member.hpp"
#include "caf_gossip/entities/placement/replica_choice.hpp"
#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip::detail {

class shard_owners {
public:
  /// Larger weights count as this one.
  static constexpr std::uint32_t weight_max = 10'000;

  explicit shard_owners(std::size_t shards) : shards_(shards) {}

  /// Returns the shards whose previous owner is no host any more. Computes about one hash per shard
  /// for each host that has changed.
  shard_set set_members(const std::vector<placement_member>& members);

  /// Returns nullptr without hosts. The pointer is valid until `set_members`.
  [[nodiscard]] const member_ref* owner(shard_id shard) const {
    return hosts_.empty() ? nullptr : &hosts_[owners_[shard]].member;
  }
  /// Returns the host that would own the shard without its owner, caps aside; nullptr if none.
  [[nodiscard]] const member_ref* runner_up(shard_id shard) const;
  [[nodiscard]] shard_set owned_by(const member_ref& member) const;
  /// Returns up to `count` hosts other than `primary`; drained hosts only for lack of others.
  [[nodiscard]] std::vector<member_ref> replicas(shard_id shard, const member_ref& primary,
                                                 failure_domains primary_domains,
                                                 std::size_t count) const;
  /// Includes drained hosts.
  [[nodiscard]] std::size_t host_count() const { return hosts_.size(); }

private:
  using host_index = std::uint32_t;
  static constexpr host_index no_host = ~host_index{0};

  struct host {
    /// Of the id alone, so that a restarted host gets its shards back.
    std::uint64_t hash = 0;
    /// Proportional to 1 / weight; 0 if it is drained, or if all other weights are equal or 0.
    std::uint32_t inverse_weight = 0;
    host_share share;
    member_ref member;
    std::string zone;
    std::string machine;

    /// The host with the highest score is a shard's first choice.
    [[nodiscard]] std::uint64_t score(std::size_t shard) const;
  };

  struct choice {
    std::uint64_t score = 0;
    host_index index = no_host;
  };

  [[nodiscard]] static std::vector<host> hosts_among(const std::vector<placement_member>& members);
  [[nodiscard]] host_index find(std::uint64_t hash, const member_ref& member) const;
  /// Returns the best of `best` and the candidates.
  [[nodiscard]] choice choose(std::size_t shard, const std::vector<host_index>& candidates,
                              choice best) const;
  /// `unchanged` maps each previous index to the present one, if that host has the same scores.
  void update_first_choices(const std::vector<host_index>& unchanged);
  [[nodiscard]] std::vector<std::size_t> capacities() const;
  void apply_caps();

  std::size_t shards_;
  /// Sorted by hash and member.
  std::vector<host> hosts_;
  /// By shard. Both are empty without hosts, and they differ only through caps.
  std::vector<host_index> first_choices_;
  std::vector<host_index> owners_;
};

} // namespace caf_gossip::detail
