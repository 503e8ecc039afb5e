/// What an `entity_inspector` and the admin endpoint request from the `caf.gate` of a host, and the
/// responses.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "caf_gossip/detail/fields.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entity_inspection.hpp"
#include "caf_gossip/host_status.hpp"

namespace caf_gossip {

/// Where a listing continues. It reads the hosts' memory by (shard, key), and then the store.
struct listing_position {
  bool is_in_store = false;
  /// Only in memory.
  shard_id shard = 0;
  /// Nothing = from the first key of the shard or store.
  std::optional<std::string> after{};

  friend bool operator==(const listing_position&, const listing_position&) = default;
};

struct key_batch_request {
  std::string type;
  /// As in `list_entities`.
  std::string key_type;
  listing_position position;
  std::uint32_t limit = 0;
};

struct key_batch {
  /// The limits of one batch. With the ids' texts it stays below 512 KiB, unless one key is longer.
  static constexpr std::uint32_t keys_max = 1000;
  static constexpr std::size_t key_bytes_max = std::size_t{64} << 10U;

  /// A batch from memory leaves out the ids that the store has.
  std::vector<listed_entity> entities;
  /// The last key that the host has read, if more may follow.
  std::optional<std::string> last{};
  /// Only from memory: the shards that the host had when it read the keys.
  std::vector<shard_id> shards{};
  bool has_store = false;
};

// -- reports and commands of hosts ----------------------------------------------------------------

/// Asks for a `host_report`.
struct report_request {
  static constexpr std::uint32_t ranked_max = 100;
  static constexpr std::uint32_t parked_max = 1000;

  /// Empty = all types.
  std::string type;
  /// How many entities of each type to name in each ranking, and as parked.
  std::uint32_t ranked = 0;
  std::uint32_t parked = 0;
};

struct reported_entity {
  /// As in `listed_entity`. Only the label is set for a very long id.
  std::string id;
  std::string label;
  std::uint64_t value = 0;
  /// The message type of a slow turn, or why the entity is parked.
  std::string detail;
};

/// The recent measurements of an `entity_monitor`.
struct type_report {
  std::string type;
  /// The time that the requests, failures and buckets cover.
  std::uint64_t counter_ms = 0;
  std::uint64_t requests = 0;
  /// By the name of the cause, without zeros.
  std::map<std::string, std::uint64_t> failures;
  /// By `request_counters::time_bounds`.
  std::vector<std::uint64_t> mailbox_buckets;
  std::vector<std::uint64_t> handler_buckets;
  std::vector<std::uint64_t> commit_buckets;
  std::uint64_t stuck_count = 0;
  std::uint64_t parked_count = 0;
  /// The time that `busiest` covers. The values are turns, nanoseconds and bytes.
  std::uint64_t ranking_ms = 0;
  std::vector<reported_entity> busiest;
  std::vector<reported_entity> slowest;
  std::vector<reported_entity> largest;
  std::vector<reported_entity> parked;
};

struct host_report {
  std::vector<type_report> types;
};

/// Resumes parked entities. Its response is a `change_count`.
struct resume_request {
  std::string type;
  /// As text. Nothing = all.
  std::optional<std::string> id;
};

/// Starts the lost shards of a host. Its response is a `change_count`.
struct accept_loss_request {
  std::string type;
};

/// Pauses or resumes the wakeups of all types of a host. Its response is a `change_count`.
struct pause_request {
  bool is_paused = false;
};

/// Changes the fields that are set. Its response is a `host_status`. Needs `compact_messages`.
struct share_request {
  std::optional<std::uint32_t> weight{};
  std::optional<bool> is_draining{};
};

struct change_count {
  std::uint64_t count = 0;
};

// -- only for gates of `compact_messages` ---------------------------------------------------------

/// Asks for a `stats_response`.
struct stats_request {};

/// The values that a host would gossip under `caf.census` and `caf.health`.
struct encoded_stats {
  std::vector<std::uint8_t> census;
  std::vector<std::uint8_t> health;
};

struct stats_response {
  std::vector<encoded_stats> types;
};

CAF_GOSSIP_FIELDS(stats_request)
CAF_GOSSIP_FIELDS(encoded_stats, census, health)
CAF_GOSSIP_FIELDS(stats_response, types)
CAF_GOSSIP_FIELDS(report_request, type, ranked, parked)
CAF_GOSSIP_FIELDS(reported_entity, id, label, value, detail)
CAF_GOSSIP_FIELDS(type_report, type, counter_ms, requests, failures, mailbox_buckets,
                  handler_buckets, commit_buckets, stuck_count, parked_count, ranking_ms, busiest,
                  slowest, largest, parked)
CAF_GOSSIP_FIELDS(host_report, types)
CAF_GOSSIP_FIELDS(resume_request, type, id)
CAF_GOSSIP_FIELDS(accept_loss_request, type)
CAF_GOSSIP_FIELDS(pause_request, is_paused)
CAF_GOSSIP_FIELDS(share_request, weight, is_draining)
CAF_GOSSIP_FIELDS(change_count, count)
CAF_GOSSIP_FIELDS(listing_position, is_in_store, shard, after)
CAF_GOSSIP_FIELDS(key_batch_request, type, key_type, position, limit)
CAF_GOSSIP_FIELDS(key_batch, entities, last, shards, has_store)

} // namespace caf_gossip
