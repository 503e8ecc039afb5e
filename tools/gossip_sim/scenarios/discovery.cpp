/// Nodes that can reach each other end as one cluster, however their seeds are arranged.
#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/seeded_nodes.hpp"
#include "tools/gossip_sim/scenarios/scenarios.hpp"

namespace caf_gossip::tools {

namespace {

using namespace std::chrono_literals;

constexpr int fault_rounds = 4;

/// From the end of all faults. It allows for two lookups of a member, and a quarantine of 30 s.
constexpr std::chrono::minutes merge_limit{2};
/// The members are stable after this time, so that quarantines do not grow from round to round.
constexpr std::chrono::seconds calm_between_rounds{70};

/// Rounds of faults. After each round all faults end, and the nodes must form one cluster.
class discovery_schedule {
public:
  discovery_schedule(test::simulator& world, std::uint32_t count, std::string_view arrangement)
      : world_(world), nodes_(world, count, arrangement) {}

  void cold_start() {
    disturb_network();
    start_missing();
  }

  void strike() {
    disturb_network();
    const auto& seeds = nodes_.seeds();
    const auto count = 1 + world_.random().below(world_.size() - 1);
    const bool hits_seeds = !seeds.empty() && world_.random().below(2) == 0;
    const auto victims = hits_seeds ? seeds : nodes_.shuffled(count);
    switch (world_.random().below(4)) {
      case 0:
        return pause(victims.front());
      case 1:
        for (const auto victim : victims)
          restart({victim});
        return;
      case 2:
        return restart(victims);
      default:
        return partition();
    }
  }

  /// The seeds leave for good, so that only the members can find each other again.
  void strike_without_seeds() {
    for (const auto seed : nodes_.seeds())
      if (world_.living().size() > 2)
        stop(seed);
    world_.run_for(30s);
    const auto members = world_.living();
    if (world_.random().below(3) == 0)
      pause(members[world_.random().below(members.size())]);
    else
      partition();
  }

  /// Ends all faults. Returns the time until all nodes are one cluster, if they become and stay
  /// one.
  std::optional<duration> recover() {
    world_.run_for(between(0s, 20s, world_));
    world_.network.heal();
    nodes_.end_dns_outage();
    const auto healed_at = world_.now();
    if (!world_.run_until([&] { return world_.converged(); }, merge_limit))
      return std::nullopt;
    const auto took = world_.now() - healed_at;
    world_.run_for(calm_between_rounds);
    const bool stays = world_.run_until([&] { return world_.converged(); }, 5s);
    return stays ? std::optional{took} : std::nullopt;
  }

private:
  void disturb_network() {
    if (world_.random().below(2) == 0)
      nodes_.fail_dns_for(between(1s, 60s, world_));
    if (world_.random().below(3) == 0)
      divide();
  }

  /// Into two or three sides.
  void divide() {
    const auto sides = 2 + world_.random().below(2);
    for (std::uint32_t number = 0; number < world_.size(); ++number)
      world_.network.set_group(number, static_cast<std::uint32_t>(world_.random().below(sides)));
  }

  void partition() {
    divide();
    world_.run_for(between(1s, 60s, world_));
  }

  void pause(std::uint32_t number) {
    const auto span = between(1s, 40s, world_);
    world_.pause(number, span);
    world_.run_for(span);
  }

  void stop(std::uint32_t number) {
    (void)world_.stop(number);
    if (!world_.run_until([&] { return !world_.node(number).is_alive(); }, 1min))
      world_.report(world_.node(number), "does not stop");
  }

  void restart(const std::vector<std::uint32_t>& victims) {
    for (const auto victim : victims) {
      const auto how = world_.random().below(4);
      if (how == 0)
        world_.kill(victim);
      else if (how == 1)
        world_.lose_host(victim);
      else
        stop(victim);
    }
    world_.run_for(between(0s, world_.random().below(2) == 0 ? 1s : 30s, world_));
    start_missing();
  }

  void start_missing() {
    const auto slowest = world_.random().below(2) == 0 ? 200ms : 5000ms;
    for (const auto number : nodes_.shuffled(world_.size())) {
      if (world_.node(number).is_alive())
        continue;
      nodes_.start(number);
      world_.run_for(between(0ms, slowest, world_));
    }
  }

  test::simulator& world_;
  test::seeded_nodes nodes_;
};

} // namespace

void run_discovery(test::simulator& world, const options& how, outcome& result) {
  const std::string arrangement{arrangement_of(how, result.seed)};
  world.thorough = true;
  world.network.loss = how.loss;
  // Under `auto` the hosts of entities vote, which decides who joins whom.
  if (world.random().below(2) == 0 && world.cfg.in_partition == config{}.in_partition)
    world.cfg.in_partition = "majority";
  discovery_schedule schedule{world, how.nodes, arrangement};
  duration slowest{};
  const auto recovers_from = [&](const std::string& fault) {
    const auto took = schedule.recover();
    if (!took)
      result.violations.push_back(arrangement + ": not one cluster after " + fault + ": "
                                  + world.divergence().substr(0, 500));
    slowest = std::max(slowest, took.value_or(merge_limit));
    return took.has_value();
  };
  schedule.cold_start();
  bool is_whole = recovers_from("the cold start");
  for (int round = 1; is_whole && round <= fault_rounds; ++round) {
    schedule.strike();
    is_whole = recovers_from("round " + std::to_string(round));
  }
  if (is_whole) {
    schedule.strike_without_seeds();
    recovers_from("the round without seeds");
  }
  result.add("one cluster after", milliseconds_of(slowest), "ms");
}

} // namespace caf_gossip::tools
