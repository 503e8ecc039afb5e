/// The joins, leaves, crashes and partitions that simulated entities go through.
#pragma once

#include <cstdint>

#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/membership/partition_rule.hpp"
#include "simulator/simulator.hpp"

namespace caf_gossip::test {

class entity_hosts;
class seeded_nodes;

enum class entity_schedule : std::uint8_t {
  /// Three join at once and two leave at once, then others. No request may fail.
  orderly,
  /// One at a time is killed while others come and go. With a copy nothing may be lost.
  single_deaths,
  /// Members come, leave and are killed at any time, and packets and connections get lost.
  deaths,
  /// Members freeze, links work in one direction, and the network splits. All sides go on.
  partitions,
  /// The same with a copy, and only the majority goes on.
  majority,
  /// One member is cut off while others come, leave and die. The majority goes on, or the oldest.
  absence,
  /// Members change sides in a chain of partitions. With two replicas the majority loses nothing.
  shifting,
  /// Seeds and other minorities restart, also inside a partition, with a state directory, with
  /// `bootstrap-expect` or with neither. With two replicas the majority loses nothing.
  restarts,
  /// The defaults: one replica, no store, and the majority goes on. Up to all hosts but one crash
  /// at once, between partitions and rolling restarts. The hosts find each other through
  /// `entity_hosts::arranged_seeds`. Only an operator's acceptance loses a change.
  outages,
};

/// Seeds take the schedules before `outages` in turn, because these suit every configuration.
inline constexpr std::uint8_t entity_schedule_count = 8;
/// A minority of two hosts must leave a majority.
inline constexpr std::uint32_t schedule_hosts_min = 5;

[[nodiscard]] partition_policy policy_for(entity_schedule which, const entity_config& cfg,
                                          random_source& random);

/// Returns whether the cluster has converged. The schedules up to `deaths` add hosts at once, and
/// start with one host fewer. Only `outages` has `seeds`, which start its hosts.
[[nodiscard]] bool start_cluster(simulator& nodes, entity_schedule which, partition_policy policy,
                                 std::uint32_t hosts, seeded_nodes* seeds = nullptr);

void run_schedule(simulator& nodes, entity_hosts& all, entity_schedule which);

/// Lets few hosts use the rules for large clusters in some seeds.
void vary_placement(entity_config& config, random_source& random);

} // namespace caf_gossip::test
