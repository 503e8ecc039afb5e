#include "tools/gossip_sim/scenarios/scenarios.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <ctime>
#include <exception>
#include <map>
#include <memory>
#include <string>
#include <unordered_map>
#include <utility>

#include <sys/resource.h>

#include "caf_gossip/wire/codec.hpp"
#include "simulator/entities/entity_schedules.hpp"
#include "simulator/entities/sagas/saga_scenario.hpp"

namespace caf_gossip::tools {

namespace {

constexpr honored_options without_loss{.loss = false};
constexpr honored_options of_discovery{.nodes_min = 3, .without_state = false, .arrangement = true};
constexpr honored_options of_zones{.host_settings = true, .zone = false};
constexpr honored_options of_entities{.loss = false,
                                      .entity_scale = true,
                                      .nodes_min = test::schedule_hosts_min,
                                      .partition_settings = false,
                                      .host_settings = true,
                                      .without_state = false};
constexpr honored_options of_outages = [] {
  auto honored = of_entities;
  honored.arrangement = true;
  return honored;
}();
constexpr honored_options of_seats{.loss = false,
                                   .nodes_min = 4,
                                   .partition_settings = false,
                                   .without_state = false,
                                   .arrangement = true};
constexpr honored_options of_effects{.loss = false,
                                     .nodes_min = test::schedule_hosts_min,
                                     .partition_settings = false,
                                     .host_settings = true,
                                     .without_state = false};
constexpr honored_options of_sagas{.loss = false,
                                   .nodes_min = test::saga_hosts_min,
                                   .partition_settings = false,
                                   .host_settings = true,
                                   .without_state = false};
constexpr honored_options of_placement{.loss = false,
                                       .entity_scale = true,
                                       .write_through = true,
                                       .partition_settings = false,
                                       .host_settings = true,
                                       .without_state = false};

constexpr std::array<scenario, 28> scenarios{{
    {"update", "one node sets a key ten times: dissemination latency", 100, 0, true, run_update},
    {"kill", "a process is killed: failure detection time", 100, 0, true, run_kill},
    {"host-loss", "a host disappears: failure detection time", 100, 0, true, run_host_loss},
    {"idle", "a stable cluster: background traffic", 100, 1, true, run_idle},
    {"join", "all nodes join through one seed at once", 100, 0, true, run_join},
    {"endurance", "5 % of the nodes are slow or pause up to 3 s: false positives", 100, 10, true,
     run_endurance},
    {"unstable", "1 % of the nodes lose 80 % of packets, or have one-way connectivity", 100, 5,
     false, run_unstable},
    {"links", "one link in 50 flaps or fails in one direction: no member may die", 50, 5, true,
     run_links},
    {"flapping", "the network between two halves flaps for a minute, then recovers", 20, 1, false,
     run_flapping},
    {"partition", "a partition into two unequal sides, which then heals", 50, 1, false,
     run_partition},
    {"restart", "processes crash and restart: time to rejoin", 16, 0, false, run_restart},
    {"pause", "a process is paused until it is declared dead: time to rejoin", 16, 0, false,
     run_pause},
    {"unheard", "a node's outbound traffic is lost for up to 5 minutes: time to rejoin", 16, 0,
     false, run_unheard},
    {"reused-address", "a node of another cluster reuses a dead member's address: no merge", 16, 0,
     false, run_reused_address},
    {"form", "nodes with random seeds start in random order: time to form a cluster", 5, 0, false,
     run_form, without_loss},
    {"discovery", "arrangements of seeds under restarts and partitions: always one cluster", 5, 0,
     false, run_discovery, of_discovery},
    {"survivors", "nearly all processes crash and restart: time to form one cluster again", 5, 0,
     false, run_survivors},
    {"clocks", "nodes with skewed clocks join and leave: agreement on the oldest member", 5, 5,
     true, run_clocks, without_loss},
    {"entities", "entities under load during joins, leaves, crashes and partitions", 5, 0, false,
     run_entity_schedule, of_entities},
    {"outages", "entities with default options while all hosts but one crash", 5, 0, false,
     run_outages, of_outages},
    {"seats", "entities, a singleton and tables through crashes, lost disks and partitions", 6, 0,
     false, run_seats, of_seats},
    {"effects", "keyed requests, durable messages and transactions under the same faults", 5, 0,
     false, run_effect_schedule, of_effects},
    {"backlog", "hosts start with many waiting durable messages: delivery time of new messages", 5,
     0, false, run_backlog, of_effects},
    {"sagas", "durable requests, services and continuations under faults of hosts and a provider",
     3, 0, false, run_sagas, of_sagas},
    {"placement", "entity hosts start, join, crash and leave: messages and bytes", 10, 0, true,
     run_placement, of_placement},
    {"zones", "three zones, 2 ms apart: cross-zone traffic, suspicions, loss of a zone", 9, 10,
     true, run_zones, of_zones},
    {"regions", "the same with two zones, 150 ms apart", 6, 10, true, run_regions, of_zones},
    {"chaos", "mixed faults, then none: convergence and invariants", 20, 1, false, run_chaos},
}};

// -- the sizes of frames, as the codec writes them

/// Above the limit of a transport, so that what is too large is seen.
constexpr std::size_t frame_bytes_max = std::size_t{16} << 20U;

std::size_t encoded_bytes(test::sim_message& what) {
  wire::frame frame{std::move(what.head), {}};
  std::visit([&](auto& body) { frame.body = std::move(body); }, what.body);
  const auto encoded = wire::encode(frame, frame_bytes_max);
  what.head = std::move(frame.head);
  if (auto* mine = std::get_if<membership_payload>(&frame.body))
    what.body = std::move(*mine);
  else
    what.body = std::move(std::get<state_payload>(frame.body));
  return encoded ? encoded->size() : test::estimated_frame_bytes(what);
}

/// Nothing of variable length but what the envelope has.
bool is_plain(const test::any_payload& what) {
  const auto* mine = std::get_if<membership_payload>(&what);
  return mine != nullptr
         && std::visit(
             [](const auto& payload) {
               if constexpr (requires { payload.host_time; })
                 return payload.updates.empty() && payload.host_time == 0;
               else if constexpr (requires { payload.updates; })
                 return payload.updates.empty();
               else
                 return std::is_same_v<std::decay_t<decltype(payload)>, ack>;
             },
             *mine);
}

/// What the size of a plain frame depends on: texts, and which numbers are 0 and so left out.
std::uint64_t shape_of(const test::sim_message& what) {
  const auto& head = what.head;
  std::uint64_t result = test::kind_of(what.body);
  for (const auto length :
       {head.cluster.size(), head.sender.id.size(), head.sender.address.host.size()})
    result = result << 8U | length;
  for (const auto number :
       {head.receiver_incarnation, head.correlation, head.roster_hash, head.state_hash})
    result = result << 1U | (number == 0 ? 0U : 1U);
  return result;
}

/// Returns a sizer that encodes messages. Of those without lists it encodes the first of each shape
/// only, because the size depends on little else.
test::message_sizer exact_sizes() {
  auto known = std::make_shared<std::unordered_map<std::uint64_t, std::size_t>>();
  return [known](test::sim_message& what) {
    if (!is_plain(what.body))
      return encoded_bytes(what);
    const auto [found, is_new] = known->try_emplace(shape_of(what));
    if (is_new)
      found->second = encoded_bytes(what);
    return found->second;
  };
}

double peak_mebibytes() {
  rusage used{};
  getrusage(RUSAGE_SELF, &used);
  return static_cast<double>(used.ru_maxrss) / 1024;
}

} // namespace

std::span<const scenario> all_scenarios() {
  return scenarios;
}

const scenario* find_scenario(std::string_view name) {
  const auto* found = std::find_if(scenarios.begin(), scenarios.end(),
                                   [&](const auto& each) { return each.name == name; });
  return found == scenarios.end() ? nullptr : found;
}

outcome run_scenario(const options& how, std::uint64_t seed) {
  outcome result;
  result.seed = seed;
  test::simulator world{seed, how.cfg};
  world.sizer = exact_sizes();
  if (how.zones > 0)
    world.use_zones(how.zones);
  const auto& chosen = *find_scenario(how.scenario);
  world.with_state = !(how.without_state && chosen.honors.without_state);
  world.promises_no_false_death = chosen.spares_the_living;
  const auto virtual_start = world.now();
  const auto start = cpu_time();
  try {
    chosen.run(world, how, result);
  } catch (const std::exception& problem) {
    result.violations.emplace_back(problem.what());
  }
  const auto took = cpu_time() - start;
  const std::chrono::duration<double> simulated = world.now() - virtual_start;
  result.violations.insert(result.violations.end(), world.violations().begin(),
                           world.violations().end());
  result.add("simulated time", simulated.count(), "s");
  result.add("speed", simulated.count() / took.count(), "simulated s per CPU s", true);
  result.add("steps per second", static_cast<double>(world.steps()) / took.count(), "1/CPU s",
             true);
  result.add("peak memory", peak_mebibytes(), "MiB");
  check_expectations(how.expectations, result);
  result.add("violations", static_cast<double>(result.violations.size()), "");
  return result;
}

std::chrono::duration<double> cpu_time() {
  return std::chrono::duration<double>(static_cast<double>(std::clock()) / CLOCKS_PER_SEC);
}

bool start_cluster(test::simulator& world, const options& how, outcome& result) {
  const auto start = cpu_time();
  if (!world.start_converged(how.nodes)) {
    result.violations.push_back("the cluster does not converge at the start: "
                                + world.divergence());
    return false;
  }
  // What the joins have left behind settles.
  world.run_for(std::chrono::seconds{5});
  const auto took = cpu_time() - start;
  result.add("start took", took.count(), "s (CPU)");
  world.network.loss = how.loss;
  world.reset_counts();
  return true;
}

std::vector<std::uint32_t> some_nodes(std::size_t count, test::simulator& world) {
  std::vector<std::uint32_t> result;
  for (std::uint32_t number = 1; number < world.size(); ++number)
    result.push_back(number);
  world.random().sample(result, count);
  return result;
}

void add_traffic(const test::simulator& world, duration span, outcome& result) {
  const auto& counted = world.counted();
  const auto seconds = std::chrono::duration<double>(span).count();
  const auto living = static_cast<double>(world.living().size());
  const auto rate = [&](std::uint64_t number) {
    return static_cast<double>(number) / seconds / living;
  };
  const auto total = counted.total();
  result.add("messages per node", rate(total.messages), "1/s");
  result.add("packets per node", rate(total.packets), "1/s");
  result.add("bytes per node", rate(total.bytes), "B/s");
  std::uint64_t most = 0;
  for (const auto& each : counted.sent_by)
    most = std::max(most, each.bytes);
  result.add("bytes of the busiest node", static_cast<double>(most) / seconds, "B/s");
  for (std::size_t kind = 0; kind < test::sim_message_kinds; ++kind)
    if (const auto& each = counted.by_kind[kind]; each.messages > 0) {
      const std::string name{test::kind_name(kind)};
      result.add("  " + name, rate(each.messages), "1/s");
      result.add("  " + name + " bytes", rate(each.bytes), "B/s");
    }
}

void add_deaths(const test::simulator& world, outcome& result) {
  const auto& counted = world.counted();
  result.add("suspicions by detectors", static_cast<double>(counted.suspicions), "");
  result.add("members suspected", static_cast<double>(counted.suspected.size()), "");
  result.add("false deaths", static_cast<double>(counted.false_deaths()), "");
}

std::string describe_death(const test::incarnation_key& who, const test::death& what,
                           time_point begun) {
  return test::simulator::id_of(who.first) + " was declared dead by "
         + test::simulator::id_of(what.by) + " after "
         + std::to_string(milliseconds_of(what.first - begun))
         + " ms: " + std::string{to_string(what.why)};
}

void add_view_changes(const test::simulator& world, double minutes, outcome& result) {
  const auto changes = static_cast<double>(world.counted().view_changes);
  result.add("topology updates per node", changes / minutes / world.size(), "1/min");
}

void plot_deaths(const test::simulator& world, time_point begun, outcome& result) {
  curve deaths{"declared dead", {{0, 0}}};
  std::multimap<time_point, const test::death*> by_time;
  for (const auto& [key, what] : world.counted().deaths)
    by_time.emplace(what.first, &what);
  for (const auto& [when, what] : by_time)
    deaths.points.emplace_back(milliseconds_of(when - begun) / 1000,
                               static_cast<double>(deaths.points.size()));
  result.x_label = "s";
  result.y_label = "incarnations declared dead";
  result.curves.push_back(std::move(deaths));
}

} // namespace caf_gossip::tools
