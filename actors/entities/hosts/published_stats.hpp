/// How hosts gossip their `entity_census`.
///
/// A node rejects a value of `caf.census` with more fields than it knows. So all further fields
/// travel under `caf.health`, as a map from names to numbers without the zeros. Readers skip names
/// that they do not know, and a host without such numbers publishes nothing there.
///
/// A host's findings travel under `caf.faults`, as a list of maps with the texts "what", "advice",
/// "topic" and "entities" (one id on each line), and optionally "delivery_cause", "cause" and
/// "symptom". A healthy host publishes nothing there.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "actors/cluster/extension/finding.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/state/message.hpp"

namespace caf_gossip {

class state_access;
struct encoded_stats;

inline constexpr std::string_view entity_health_key = "caf.health";
inline constexpr std::string_view entity_faults_key = "caf.faults";

/// Values of `finding::cause` that `doctor` knows.
inline constexpr const char* store_outage_cause = "store_outage";
inline constexpr const char* store_timeout_cause = "store_unavailable";
inline constexpr const char* refused_write_cause = "refused_write";
/// The same for `finding::delivery_cause`.
inline constexpr const char* scan_cause = "scan";

struct health_field {
  /// Travels, and is the name in `GET /v1/entities`.
  std::string_view name;
  std::uint64_t entity_census::*value;
};

inline constexpr std::array<health_field, 17> health_fields{{
    {"unsaved", &entity_census::unsaved},
    {"unreadable", &entity_census::unreadable},
    {"overdue_reminders", &entity_census::overdue_reminders},
    {"stalled_shards", &entity_census::stalled_shards},
    {"dropped", &entity_census::dropped},
    {"store_conflicts", &entity_census::store_conflicts},
    {"store_failures", &entity_census::store_failures},
    {"store_delay_ms", &entity_census::store_delay_ms},
    {"store_failing", &entity_census::store_failing},
    {"inbox_messages", &entity_census::inbox_messages},
    {"parked_messages", &entity_census::parked_messages},
    {"inbox_age_seconds", &entity_census::inbox_age_seconds},
    {"delayed_messages", &entity_census::delayed_messages},
    {"suspected_messages", &entity_census::suspected_messages},
    {"delivered_per_minute", &entity_census::delivered_per_minute},
    {"scan_failing", &entity_census::scan_failing},
    {"lost_shards", &entity_census::lost_shards},
}};

/// Writes or removes a type's entry. Returns false if the node refuses the value.
bool publish_if_changed(state_access& node, std::string_view key, const std::string& type,
                        std::optional<byte_buffer> value);

[[nodiscard]] encoded_stats encode_stats(const entity_census& stats);
/// Errors: invalid_argument.
[[nodiscard]] expected<entity_census> decode_stats(const encoded_stats& encoded);

enum class problem_source : std::uint8_t { none, store, other };
[[nodiscard]] problem_source problem_source_of(const entity_census& host);

/// Returns what this node has gossiped for a type. Errors: invalid_argument if there is nothing.
[[nodiscard]] expected<entity_census> own_published_stats(const state_access& node,
                                                          const std::string& type);

/// Writes only the values that have changed.
void publish_entity_stats(state_access& node, const entity_census& stats);

/// Returns the gossiped statistics of `type`, or of all types if it is empty. In a large cluster
/// they are old or missing; `cluster::entities_of` has the current ones. Sorted by type and
/// member. Errors: not_started.
[[nodiscard]] expected<std::vector<entity_census>> published_entity_stats(const state_access& node,
                                                                          std::string_view type);

/// The same, with zeros for each host that has gossiped only its profile or candidacy.
[[nodiscard]] expected<std::vector<entity_census>> published_entity_hosts(const state_access& node,
                                                                          std::string_view type);

/// Writes only if they have changed. Omits the last findings if the value would be too large.
void publish_entity_findings(state_access& node, const std::string& type,
                             const std::vector<finding>& findings);

/// Returns the findings of all hosts, each with its one type and host.
[[nodiscard]] std::vector<finding> published_entity_findings(const state_access& node);

/// Reads a value of `caf.faults`. Errors: invalid_argument.
[[nodiscard]] expected<std::vector<finding>> findings_in(const byte_buffer& value);

/// Returns the string and integer ids that follow the word "entity". Only for texts that travel
/// without `finding::entities`: the findings of 0.8.0, and the problem in `caf.census`.
[[nodiscard]] std::set<std::string> entities_in_text(const std::string& text);

/// Returns a value of `caf.health` as "name=number, ...". Errors: invalid_argument.
[[nodiscard]] expected<std::string> health_text(const byte_buffer& value);

} // namespace caf_gossip
