/// Finds the durable messages to entity types that no member hosts.
///
/// One region for each database polls it, and gossips the result under `caf.unhosted`: a
/// `stats_response`. Nothing is published while there are no such messages.
#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

#include <caf/fwd.hpp>

#include "actors/entities/inspection/inspection_jobs.hpp"
#include "caf_gossip/entities/census.hpp"

namespace caf_gossip {
class actor_directory;
class state_access;
} // namespace caf_gossip

namespace caf_gossip::detail {

/// A part of the `region_manager` of a host. Only that actor's handlers call it.
class unhosted_watch {
public:
  static constexpr std::chrono::seconds interval{10};
  /// Younger messages may belong to a host that is starting, or to another cluster.
  static constexpr std::chrono::milliseconds age_min{3000};
  /// What one poll examines.
  static constexpr std::size_t types_max = 32;
  static constexpr std::size_t messages_max = 10'000;

  /// The references must outlive this object.
  unhosted_watch(caf::event_based_actor& manager, shard_region& region, inspection_jobs& jobs)
      : manager_(manager), region_(region), jobs_(jobs) {}

  /// Starts the polls. The store must offer an `inbox_admin`.
  void schedule();

private:
  /// The first host of the first type in this database is responsible.
  [[nodiscard]] bool is_responsible(actor_directory& directory) const;
  void poll();
  void publish(const std::vector<entity_stats>& types);

  caf::event_based_actor& manager_;
  shard_region& region_;
  inspection_jobs& jobs_;
};

/// Returns the backlog of each type without a host. `member` is the host that has measured it.
[[nodiscard]] std::vector<entity_stats> published_unhosted_types(const state_access& node);

} // namespace caf_gossip::detail
