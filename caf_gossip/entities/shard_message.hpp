/// The control messages by which members place and replicate shards.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entities/state_lineage.hpp"

namespace caf_gossip {

struct claimed_shard {
  shard_id shard = 0;
  /// Returned in the grant.
  std::uint32_t claim = 0;
  /// From a claimant: the version that it has. From an owner: the first version that only its
  /// present replicas have.
  shard_version version;
  /// Not 0: the sender owns the shard through this earlier claim, and its replicas are complete.
  std::uint32_t won_by = 0;
  /// From an owner: the version that it started from.
  shard_version base;
  /// From an owner: the receiver is a replica. Otherwise the receiver drops its copy.
  bool is_replica = false;
  /// From an owner: its crash would lose no acknowledged change of this shard.
  bool is_unused = false;
  /// From an owner: `shard_content::history`, and then the `gap_epoch` as the changes of epoch 0.
  std::vector<shard_version> history{};
  /// From an owner: the shard is unused, but the receiver will not learn of its first use.
  bool is_use_unknown = false;
  /// From an owner: the receiver may claim the shard without asking all members.
  bool is_deputy = false;
  /// From a claimant that refuses the shard: the version of which no member has a copy.
  shard_version lost{};

  friend bool operator==(const claimed_shard&, const claimed_shard&) = default;
};

/// The sender wants to own these shards, or announces that it does. Without shards, the
/// sender leaves, and asks the receiver to claim without delay.
struct shard_claim {
  std::vector<claimed_shard> shards;
  /// Sorted hashes of the members that the sender knows, including itself.
  std::vector<std::uint64_t> members;
  /// Stands for `members` if that is empty.
  std::uint64_t view_digest = 0;

  friend bool operator==(const shard_claim&, const shard_claim&) = default;
};

struct granted_shard {
  shard_id shard = 0;
  std::uint32_t claim = 0;
  /// The newest version that the sender had heard of before the claim.
  shard_version newest;
  /// The sender has orphaned states, which a new claim fetches.
  bool has_orphans = false;
  /// The owner of `newest` has only announced the shard as unused.
  bool is_unused = false;
  /// The sender is no witness of that owner.
  bool is_use_unknown = false;
  /// That owner has passed on unread messages, which any member may hold.
  bool has_inherited = false;

  friend bool operator==(const granted_shard&, const granted_shard&) = default;
};

/// The sender does not run these shards, and will claim them before it does.
struct shard_grant {
  std::vector<granted_shard> shards;
  /// The sender's copies, where they are newer than the claimant's.
  std::vector<shard_content> contents;
  /// States that a later owner did not start from, for example after a split brain.
  std::map<shard_id, entity_states> orphans;

  friend bool operator==(const shard_grant&, const shard_grant&) = default;
};

/// Whole shards, from their owner to a replica.
struct shard_snapshots {
  std::uint32_t number = 0;
  std::vector<shard_content> shards;

  friend bool operator==(const shard_snapshots&, const shard_snapshots&) = default;
};

/// The next change of a shard, from its owner to a replica.
struct shard_change {
  shard_id shard = 0;
  shard_version version;
  std::string key;
  /// Nothing removes the state.
  std::optional<std::string> state;
  state_lineage lineage{};
  /// `state` is the difference from the previous state (control/state_delta.hpp).
  bool is_delta = false;

  friend bool operator==(const shard_change&, const shard_change&) = default;
};

struct replicated_shard {
  shard_id shard = 0;
  shard_version version;

  friend bool operator==(const replicated_shard&, const replicated_shard&) = default;
};

/// The versions that a replica has after snapshots or a change.
struct replica_ack {
  /// The number of the snapshots; 0 for a change.
  std::uint32_t number = 0;
  std::vector<replicated_shard> shards;

  friend bool operator==(const replica_ack&, const replica_ack&) = default;
};

/// Is answered at once. Messages keep their order, so the response proves that no earlier message
/// is still in transit. Only then are messages retransmitted: a slow member gets no extra work.
struct shard_echo {
  std::uint32_t number = 0;
  bool is_response = false;

  friend bool operator==(const shard_echo&, const shard_echo&) = default;
};

/// The index of the alternative is on the wire.
using shard_message =
    std::variant<shard_claim, shard_grant, shard_snapshots, shard_change, replica_ack, shard_echo>;

} // namespace caf_gossip
