/// The scenarios: what is done to a cluster, and what is measured.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/random_time.hpp"
#include "simulator/seeded_nodes.hpp"
#include "simulator/simulator.hpp"
#include "tools/gossip_sim/options.hpp"
#include "tools/gossip_sim/output/outcome.hpp"

namespace caf_gossip::tools {

/// The options that not every scenario honors. A scenario honors --minutes if it has a default.
struct honored_options {
  bool loss = true;
  /// --types and --shards.
  bool entity_scale = false;
  bool write_through = false;
  std::uint32_t nodes_min = 0;
  /// The settings `in-partition` and `bootstrap-expect`.
  bool partition_settings = true;
  /// The settings `host-weight` and `host-share-capped`.
  bool host_settings = false;
  /// The setting `zone`.
  bool zone = true;
  bool without_state = true;
  bool arrangement = false;
};

struct scenario {
  std::string_view name;
  std::string_view meaning;
  /// Defaults.
  std::uint32_t nodes = 0;
  double minutes = 0;
  /// Nobody may be declared dead while its process runs and is not paused.
  bool spares_the_living = false;
  void (*run)(test::simulator& world, const options& how, outcome& result) = nullptr;
  honored_options honors{};
};

[[nodiscard]] std::span<const scenario> all_scenarios();
[[nodiscard]] const scenario* find_scenario(std::string_view name);

/// Runs the chosen scenario with one seed, and measures how fast that went.
[[nodiscard]] outcome run_scenario(const options& how, std::uint64_t seed);

// -- one function per scenario --------------------------------------------------------------------

void run_update(test::simulator& world, const options& how, outcome& result);
void run_kill(test::simulator& world, const options& how, outcome& result);
void run_host_loss(test::simulator& world, const options& how, outcome& result);
void run_idle(test::simulator& world, const options& how, outcome& result);
void run_join(test::simulator& world, const options& how, outcome& result);
void run_endurance(test::simulator& world, const options& how, outcome& result);
void run_unstable(test::simulator& world, const options& how, outcome& result);
void run_flapping(test::simulator& world, const options& how, outcome& result);
void run_links(test::simulator& world, const options& how, outcome& result);
void run_partition(test::simulator& world, const options& how, outcome& result);
void run_restart(test::simulator& world, const options& how, outcome& result);
void run_pause(test::simulator& world, const options& how, outcome& result);
void run_unheard(test::simulator& world, const options& how, outcome& result);
void run_reused_address(test::simulator& world, const options& how, outcome& result);
void run_form(test::simulator& world, const options& how, outcome& result);
void run_discovery(test::simulator& world, const options& how, outcome& result);
void run_survivors(test::simulator& world, const options& how, outcome& result);
void run_clocks(test::simulator& world, const options& how, outcome& result);
void run_entity_schedule(test::simulator& world, const options& how, outcome& result);
void run_outages(test::simulator& world, const options& how, outcome& result);
void run_seats(test::simulator& world, const options& how, outcome& result);
void run_sagas(test::simulator& world, const options& how, outcome& result);
void run_backlog(test::simulator& world, const options& how, outcome& result);
void run_effect_schedule(test::simulator& world, const options& how, outcome& result);
void run_placement(test::simulator& world, const options& how, outcome& result);
void run_zones(test::simulator& world, const options& how, outcome& result);
void run_regions(test::simulator& world, const options& how, outcome& result);
void run_chaos(test::simulator& world, const options& how, outcome& result);

// -- what they share ------------------------------------------------------------------------------

/// Starts the nodes on a network without loss and lets them converge; then the loss begins and the
/// counts start from zero. What does not converge is a violation.
bool start_cluster(test::simulator& world, const options& how, outcome& result);

/// Adds messages, packets and bytes per node and second since the counts began.
void add_traffic(const test::simulator& world, duration span, outcome& result);

/// Adds what was suspected and declared dead.
void add_deaths(const test::simulator& world, outcome& result);

/// Who was declared dead, when, by whom and why, as a sentence.
[[nodiscard]] std::string describe_death(const test::incarnation_key& who, const test::death& what,
                                         time_point begun);

/// Adds how often the views of the nodes have changed.
void add_view_changes(const test::simulator& world, double minutes, outcome& result);

/// Adds a curve of the declarations over time.
void plot_deaths(const test::simulator& world, time_point begun, outcome& result);

[[nodiscard]] inline duration minutes_of(double minutes) {
  return std::chrono::duration_cast<duration>(std::chrono::duration<double>(minutes * 60));
}

using test::between;

/// Returns the value of --arrangement, or else the arrangement of this random seed.
[[nodiscard]] inline std::string_view arrangement_of(const options& how, std::uint64_t seed) {
  return how.arrangement.empty() ? test::arrangement_for(seed) : how.arrangement;
}

/// Returns `count` different numbers of nodes, none of them the first one.
[[nodiscard]] std::vector<std::uint32_t> some_nodes(std::size_t count, test::simulator& world);

/// Time that this process has computed: other processes do not disturb it.
[[nodiscard]] std::chrono::duration<double> cpu_time();

[[nodiscard]] inline double milliseconds_of(duration span) {
  return std::chrono::duration<double, std::milli>(span).count();
}

} // namespace caf_gossip::tools
