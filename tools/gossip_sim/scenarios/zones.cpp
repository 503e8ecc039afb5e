/// Clusters that span zones: the traffic between the zones compared with nodes that know no zones,
/// suspicions under packet loss, and the loss of a whole zone.
#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "simulator/entities/entity_world.hpp"
#include "tools/gossip_sim/scenarios/scenarios.hpp"

namespace caf_gossip::tools {

namespace {

constexpr std::array<std::size_t, 2> value_sizes{100, 10'000};
constexpr std::uint32_t updates_per_size = 3;
/// All that an update causes within this many rounds counts for it.
constexpr int rounds_per_update = 40;
/// With zones, the largest update may cost this share of the cross-zone bytes that it costs
/// without.
constexpr double update_share_max = 0.25;
/// Unless --loss names another.
constexpr double default_loss = 0.01;

struct zone_costs {
  double idle_bytes_per_second = 0;
  /// Means, for each of `value_sizes`.
  std::array<double, value_sizes.size()> update_bytes{};
  /// Means over all updates. An update that not all peers confirm counts with its whole window.
  double arrival_ms = 0;
  double confirmation_ms = 0;
};

/// Runs for `span`, and returns the bytes that have crossed a zone boundary since `before`.
double crossing_bytes_after(test::simulator& world, duration span, std::uint64_t before) {
  world.run_for(span);
  return static_cast<double>(world.counted().across_zones.bytes - before);
}

std::optional<zone_costs> measure_costs(test::simulator& world, const options& how,
                                        outcome& result) {
  if (!world.start_converged(how.nodes)) {
    result.violations.push_back("the cluster does not converge: " + world.divergence());
    return std::nullopt;
  }
  const duration window = rounds_per_update * how.cfg.gossip_interval;
  world.run_for(window);
  const auto idle = crossing_bytes_after(world, 3 * window, world.counted().across_zones.bytes) / 3;
  zone_costs costs{idle / std::chrono::duration<double>(window).count()};
  constexpr double updates = value_sizes.size() * updates_per_size;
  for (std::uint32_t update = 0; update < value_sizes.size() * updates_per_size; ++update) {
    const auto size = update / updates_per_size;
    const auto writer = update % world.size();
    const auto key = "key-" + std::to_string(update);
    const auto before = world.counted().across_zones.bytes;
    const auto begin = world.now();
    if (!world.set(writer, key, std::string(value_sizes.at(size), 'x')))
      result.violations.emplace_back("a key could not be set");
    const auto wait_for = [&](const auto& condition) {
      (void)world.run_until(condition, begin + window - world.now(), std::chrono::milliseconds{5});
      return milliseconds_of(world.now() - begin) / updates;
    };
    const auto have_all = [&] {
      return std::ranges::all_of(world.living(), [&](std::uint32_t reader) {
        return world.node(reader).state->get_state(test::simulator::id_of(writer), key).has_value();
      });
    };
    costs.arrival_ms += wait_for(have_all);
    costs.confirmation_ms += wait_for([&] {
      const auto confirmed = world.node(writer).state->holders();
      return confirmed.holders == confirmed.peers;
    });
    costs.update_bytes.at(size) +=
        (crossing_bytes_after(world, begin + window - world.now(), before) - idle)
        / updates_per_size;
    if (!have_all())
      result.violations.push_back("not all nodes have " + key);
    world.run_for(between({}, how.cfg.gossip_interval, world));
  }
  return costs;
}

void compare_costs(const zone_costs& zoned, const zone_costs& control, outcome& result) {
  const auto add_both = [&](const std::string& name, double with, double without,
                            const char* unit) {
    result.add(name, with, unit);
    result.add(name + " without zones", without, unit);
    result.add(name + " ratio", with / without, "");
  };
  add_both("idle cross-zone bytes", zoned.idle_bytes_per_second, control.idle_bytes_per_second,
           "B/s");
  for (std::size_t size = 0; size < value_sizes.size(); ++size) {
    const auto name = "cross-zone bytes of " + std::to_string(value_sizes.at(size)) + " B";
    add_both(name, zoned.update_bytes.at(size), control.update_bytes.at(size), "B");
  }
  if (zoned.update_bytes.back() > update_share_max * control.update_bytes.back())
    result.violations.emplace_back(
        "an update sends more than a quarter of the cross-zone bytes that it sends without zones");
  add_both("time to all nodes", zoned.arrival_ms, control.arrival_ms, "ms");
  add_both("time to all confirmations", zoned.confirmation_ms, control.confirmation_ms, "ms");
}

void lose_first_zone(test::simulator& world, outcome& result) {
  auto victims = world.living();
  std::erase_if(victims, [&](std::uint32_t node) { return world.network.crosses_zones(0, node); });
  time_point lost_at{};
  world.on_turn = [&](const test::sim_node&) {
    if (world.node(0).is_alive())
      lost_at = world.now();
  };
  const auto totals = test::run_entities_and_lose(world, victims);
  world.on_turn = nullptr;
  auto last_seen = lost_at;
  for (const auto& [incarnation, death] : world.counted().deaths)
    for (const auto& [observer, seen_at] : death.seen)
      last_seen = std::max(last_seen, seen_at);
  result.add("zone seen dead after", milliseconds_of(last_seen - lost_at), "ms");
  result.add("answered requests", static_cast<double>(totals.answered), "", true);
  result.add("entities that lost changes", static_cast<double>(totals.losses), "");
}

void run_layout(test::simulator& world, const options& how, std::uint32_t zones,
                duration round_trip, outcome& result) {
  if (how.without_state || how.nodes < 3 * zones) {
    result.violations.emplace_back(
        "this scenario needs shared state, and three nodes in each zone");
    return;
  }
  world.use_zones(zones);
  world.network.zone_latency = round_trip / 2;
  std::optional<zone_costs> control_costs;
  {
    test::simulator control{result.seed, how.cfg};
    control.sizer = world.sizer;
    control.network = world.network;
    control_costs = measure_costs(control, how, result);
  }
  const auto costs = measure_costs(world, how, result);
  if (!costs || !control_costs)
    return;
  compare_costs(*costs, *control_costs, result);
  world.network.loss = how.is_loss_given ? how.loss : default_loss;
  world.run_for(minutes_of(how.minutes));
  add_deaths(world, result);
  if (!world.counted().suspected.empty())
    result.violations.emplace_back("a running member was suspected");
  lose_first_zone(world, result);
}

} // namespace

void run_zones(test::simulator& world, const options& how, outcome& result) {
  run_layout(world, how, how.zones > 0 ? how.zones : 3, std::chrono::milliseconds{2}, result);
}

void run_regions(test::simulator& world, const options& how, outcome& result) {
  run_layout(world, how, how.zones > 0 ? how.zones : 2, std::chrono::milliseconds{150}, result);
}

} // namespace caf_gossip::tools
