#include "simulator/entities/entity_schedules.hpp"

#include <cassert>
#include <chrono>
#include <cstddef>
#include <numeric>
#include <set>
#include <vector>

#include "simulator/entities/entity_hosts.hpp"
#include "simulator/random_time.hpp"
#include "simulator/seeded_nodes.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

void come_or_go(simulator& nodes, entity_hosts& all) {
  if (all.staying() < 4 || nodes.random().below(2) == 0)
    all.join();
  else
    all.leave(all.any());
}

void change_orderly(simulator& nodes, entity_hosts& all) {
  for (int i = 0; i < 3; ++i)
    all.join();
  all.run(all.up_to(100ms));
  all.leave(0);
  all.leave(1);
  for (auto left = nodes.random().below(6); left > 0; --left) {
    all.run(all.up_to(100ms));
    come_or_go(nodes, all);
  }
}

void kill_singly(simulator& nodes, entity_hosts& all) {
  for (int i = 0; i < 4; ++i) {
    come_or_go(nodes, all);
    come_or_go(nodes, all);
    all.run(all.up_to(40ms));
    all.kill(all.any());
    all.run(200ms);
    all.settle_down();
    all.run(100ms);
  }
}

/// Node 0 stays, so that somebody can know what was lost.
void kill_at_random(simulator& nodes, entity_hosts& all) {
  nodes.network.loss = nodes.random().fraction() * 0.1;
  for (auto left = 4 + nodes.random().below(10); left > 0; --left) {
    const auto what = nodes.random().below(5);
    const auto who = all.any();
    if (what < 2 || who == 0)
      all.join();
    else if (what == 2)
      all.leave(who);
    else if (what == 3)
      all.kill(who);
    all.run(all.up_to(30ms));
    all.break_connection(who, all.any());
    all.run(all.up_to(200ms));
  }
  nodes.network.loss = 0;
}

void break_network(simulator& nodes, entity_hosts& all) {
  for (auto left = 3 + nodes.random().below(6); left > 0; --left) {
    const auto who = all.any();
    switch (nodes.random().below(6)) {
      case 0:
        all.join();
        break;
      case 1:
        all.pause(who, all.up_to(20s));
        break;
      case 2:
        nodes.network.cut(who, all.any());
        break;
      case 3:
        nodes.network.set_group(all.any(), 1);
        [[fallthrough]];
      case 4:
        nodes.network.set_group(who, 1);
        break;
      default:
        nodes.network.heal();
    }
    all.run(all.up_to(8s), 10ms);
  }
  nodes.network.heal();
  all.run(20s, 20ms);
}

void change_without_one(simulator& nodes, entity_hosts& all) {
  const auto away = all.any();
  nodes.network.set_group(away, 1);
  all.run(20s, 50ms);
  for (auto left = 1 + nodes.random().below(5); left > 0; --left) {
    const auto who = all.any();
    if (who == away || all.staying() < 4)
      all.join();
    else if (all.staying() > 4 && nodes.random().below(2) == 0)
      all.kill(who);
    else
      all.leave(who);
    all.run(11s, 50ms);
  }
  nodes.network.heal();
  all.run(20s, 50ms);
}

/// No member dies, so all count all the time.
void shift_partitions(simulator& nodes, entity_hosts& all) {
  all.run(1s, 20ms); // until all have a seat
  nodes.network.set_group(all.any(), 1);
  for (auto left = 3 + nodes.random().below(5); left > 0; --left) {
    if (nodes.random().below(6) == 0)
      nodes.network.heal();
    else
      nodes.network.set_group(all.any(), static_cast<unsigned>(nodes.random().below(2)));
    all.run(all.up_to(nodes.random().below(2) == 0 ? 6s : 20s), 20ms);
  }
  nodes.network.heal();
  all.run(20s, 50ms);
}

void restart_together(simulator& nodes, entity_hosts& all, const std::set<host>& victims) {
  for (const auto victim : victims) {
    if (const auto fault = nodes.random().below(4); fault == 0)
      all.leave(victim);
    else if (fault == 1)
      all.lose_host(victim);
    else
      all.kill(victim);
  }
  for (const auto victim : victims) {
    all.run(all.up_to(nodes.random().below(2) == 0 ? 100ms : 4s), 25ms);
    all.restart(victim);
  }
}

/// The shards change owners more often than their histories remember.
void restart_without_one(simulator& nodes, entity_hosts& all) {
  const auto away = all.any();
  const auto restarted = away == 4 ? 3U : 4U;
  nodes.network.set_group(away, 1);
  all.kept_deleted.emplace();
  all.run(10s, 50ms);
  for (auto left = 3 + nodes.random().below(3); left > 0; --left) {
    all.leave(restarted);
    all.restart(restarted);
    all.run(2s, 25ms);
  }
}

/// Without a state directory or `bootstrap-expect`, a partition must not hide the survivors from
/// all seeds.
bool may_hide_survivors(const simulator& nodes) {
  return nodes.with_state_dir || nodes.cfg.bootstrap_expect > 1;
}

void restart_minorities(simulator& nodes, entity_hosts& all) {
  const bool is_protected = may_hide_survivors(nodes);
  for (int round = 0; round < 2; ++round) {
    all.run(1s, 20ms); // until all have a seat
    const std::set<host> seeds{0, 1};
    const auto minority = nodes.random().below(2) == 0 ? seeds : std::set{all.any(), all.any()};
    if (const auto fault = nodes.random().below(4); fault == 0) {
      restart_without_one(nodes, all);
    } else if (fault == 1 || (!is_protected && minority == seeds)) {
      restart_together(nodes, all, minority);
    } else {
      for (const auto number : minority)
        nodes.network.set_group(number, 1);
      all.run(all.up_to(10s), 50ms);
      restart_together(nodes, all,
                       nodes.random().below(3) == 0 ? std::set{*minority.begin()} : minority);
    }
    all.run(all.up_to(12s), 50ms);
    nodes.network.heal();
    all.run(3s, 50ms);
    all.settle_down();
    all.kept_deleted.reset();
  }
}

std::vector<host> all_nodes(const simulator& nodes) {
  std::vector<host> numbers(nodes.size());
  std::iota(numbers.begin(), numbers.end(), host{0});
  return numbers;
}

/// Returns `count` hosts. In half of the calls, the configured seeds come first.
std::set<host> choose_hosts(simulator& nodes, entity_hosts& all, std::size_t count) {
  std::set<host> chosen;
  if (nodes.random().below(2) == 0)
    for (const auto seed : all.arranged_seeds->seeds())
      if (chosen.size() < count)
        chosen.insert(seed);
  while (chosen.size() < count)
    chosen.insert(all.any());
  return chosen;
}

/// Restarts at least one host, and leaves out at least one.
void restart_several(simulator& nodes, entity_hosts& all) {
  const auto count = 1 + nodes.random().below(all.staying() - 1);
  restart_together(nodes, all, choose_hosts(nodes, all, count));
}

/// Hosts of a minority restart while it is cut off. If two of them cannot know of their cluster,
/// they found a second cluster.
void restart_cut_off(simulator& nodes, entity_hosts& all) {
  const auto minority = choose_hosts(nodes, all, 1 + nodes.random().below(2));
  for (const auto number : minority)
    nodes.network.set_group(number, 1);
  all.run(all.up_to(10s), 50ms);
  const auto victims = nodes.random().below(3) == 0 ? std::set{*minority.begin()} : minority;
  if (victims == minority && victims.size() > 1 && all.arranged_seeds->has_all_seeds(minority)
      && !may_hide_survivors(nodes))
    all.begin_second_cluster(victims);
  restart_together(nodes, all, victims);
  all.run(all.up_to(12s), 25ms);
  nodes.network.heal();
}

/// The minority can have the owner and the replica of a shard. Its hosts may crash there.
void cut_off_two(simulator& nodes, entity_hosts& all) {
  const std::set minority{all.any(), all.any()};
  for (const auto number : minority)
    nodes.network.set_group(number, 1);
  all.run(all.up_to(20s), 20ms);
  std::set<host> victims;
  for (const auto number : minority)
    if (nodes.random().below(3) == 0) {
      all.kill(number);
      victims.insert(number);
    }
  nodes.network.heal();
  for (const auto number : victims)
    all.restart(number);
}

/// One host of the running side survives. The absent host returns with outdated knowledge.
void crash_without_one(simulator& nodes, entity_hosts& all) {
  const auto away = all.any();
  nodes.network.set_group(away, 1);
  all.run(12s, 20ms);
  auto victims = all_nodes(nodes);
  std::erase(victims, away);
  std::erase(victims, victims[nodes.random().below(victims.size())]);
  for (const auto number : victims)
    all.kill(number);
  nodes.network.heal();
  for (const auto number : victims)
    all.restart(number);
}

/// Afterwards no process is left that has seen an earlier crash.
void restart_in_turn(simulator& nodes, entity_hosts& all) {
  const bool is_graceful = nodes.random().below(2) == 0;
  for (const auto number : all_nodes(nodes)) {
    is_graceful ? all.leave(number) : all.kill(number);
    all.restart(number);
    all.run(500ms, 25ms);
    all.settle_down();
  }
}

void suffer_outages(simulator& nodes, entity_hosts& all) {
  for (int round = 0; round < 4; ++round) {
    all.run(1s, 20ms); // until all have a seat
    if (nodes.random().below(2) == 0)
      all.arranged_seeds->fail_dns_for(between(1s, 30s, nodes));
    if (const auto fault = nodes.random().below(8); fault < 2)
      restart_several(nodes, all);
    else if (fault < 4)
      cut_off_two(nodes, all);
    else if (fault == 4)
      crash_without_one(nodes, all);
    else if (fault == 5)
      restart_in_turn(nodes, all);
    else
      restart_cut_off(nodes, all);
    all.run(3s, 50ms);
    all.settle_down();
    all.end_second_cluster();
    if (nodes.random().below(3) == 0)
      all.accept_losses();
  }
}

} // namespace

bool start_cluster(simulator& nodes, entity_schedule which, partition_policy policy,
                   std::uint32_t hosts, seeded_nodes* seeds) {
  using enum entity_schedule;
  assert((which == outages) == (seeds != nullptr));
  nodes.cfg.in_partition = partition_names.at(static_cast<std::size_t>(policy));
  if (which == restarts || which == outages) {
    const auto protection = nodes.random().below(3);
    nodes.with_state_dir = protection == 0;
    nodes.cfg.bootstrap_expect = protection == 1 ? hosts / 2 + 1 : 0;
    while (nodes.size() < hosts)
      nodes.add();
    for (host number = 0; number < nodes.size(); ++number)
      seeds != nullptr ? seeds->start(number) : nodes.start(number, {0, 1});
  } else if (!nodes.start_converged(which <= deaths ? hosts - 1 : hosts)) {
    return false;
  }
  const auto has_started = [&] {
    return nodes.converged()
           && !partition_rule{policy}.awaits_bootstrap(nodes.node(0).membership->snapshot());
  };
  return nodes.run_until(has_started, 1min, 500ms);
}

partition_policy policy_for(entity_schedule which, const entity_config& cfg,
                            random_source& random) {
  using enum entity_schedule;
  if (cfg.is_write_through() && (which == partitions || which == shifting))
    return static_cast<partition_policy>(random.below(3));
  if (which == absence)
    return random.below(2) == 0 ? partition_policy::majority : partition_policy::oldest;
  return which == majority || which == shifting || which == restarts || which == outages
             ? partition_policy::majority
             : partition_policy::everybody;
}

void run_schedule(simulator& nodes, entity_hosts& all, entity_schedule which) {
  using enum entity_schedule;
  all.run(200ms);
  if (which == partitions || which == majority)
    break_network(nodes, all);
  else if (which == shifting)
    shift_partitions(nodes, all);
  else if (which == restarts)
    restart_minorities(nodes, all);
  else if (which == outages)
    suffer_outages(nodes, all);
  else if (which == absence)
    change_without_one(nodes, all);
  else if (which == deaths)
    kill_at_random(nodes, all);
  else if (which == single_deaths)
    kill_singly(nodes, all);
  else
    change_orderly(nodes, all);
  all.run(300ms);
}

void vary_placement(entity_config& config, random_source& random) {
  if (random.below(2) == 0)
    config.witnesses = config.is_write_through() ? 0 : 2;
  if (random.below(2) == 0)
    config.small_cluster = 2;
}

} // namespace caf_gossip::test
