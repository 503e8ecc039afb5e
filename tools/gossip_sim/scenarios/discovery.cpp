/// Nodes that can reach each other end as one cluster, however their seeds are arranged.
#include <algorithm>
#include <array>
#include <numeric>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tools/gossip_sim/scenarios/scenarios.hpp"

namespace caf_gossip::tools {

namespace {

using namespace std::chrono_literals;

constexpr int fault_rounds = 4;

/// From the end of all faults. It allows for two lookups of a member, and a quarantine of 30 s.
constexpr std::chrono::minutes merge_limit{2};
/// The members are stable after this time, so that quarantines do not grow from round to round.
constexpr std::chrono::seconds calm_between_rounds{70};

/// As the seed lookup of a real node: while it is alone, and afterwards.
constexpr std::chrono::seconds lookup_interval{2};
constexpr unsigned lookup_intervals_with_others = 15;

/// An MTU of 1 280, less the headers of IP and UDP and the encryption.
constexpr std::size_t small_mtu_frame_bytes = 1184;

enum class seed_kind : std::uint8_t { sole, list, balancer, dns };

/// The nodes with their seeds, and the load balancer or name server that the seeds need.
class seeded_nodes {
public:
  seeded_nodes(test::simulator& world, std::uint32_t count, seed_kind kind)
      : world_(world), kind_(kind), lookups_(count) {
    while (world_.size() < count)
      world_.add();
    if (kind_ == seed_kind::sole || kind_ == seed_kind::list)
      seeds_ = shuffled(kind_ == seed_kind::sole ? 1 : 2 + world_.random().below(2));
    if (kind_ == seed_kind::balancer)
      world_.balancer = [this](std::uint32_t sender) { return choose_backend(sender); };
  }

  /// Returns the nodes whose addresses are configured as seeds.
  [[nodiscard]] const std::vector<std::uint32_t>& seeds() const { return seeds_; }

  /// Returns `count` different nodes in random order.
  std::vector<std::uint32_t> shuffled(std::size_t count) {
    std::vector<std::uint32_t> result(world_.size());
    std::iota(result.begin(), result.end(), 0);
    world_.random().sample(result, count);
    return result;
  }

  void start(std::uint32_t number) {
    if (kind_ == seed_kind::balancer)
      return world_.start_with(number, {test::simulator::balancer_address()});
    if (kind_ != seed_kind::dns)
      return world_.start(number, seeds_);
    lookups_[number] = {without_address(missing_seed::kind::awaited)};
    world_.start_with(number, {}, lookups_[number].answers);
    schedule_lookup(number, between(1ms, 50ms, world_));
  }

  void fail_dns_for(duration span) { dns_back_at_ = std::max(dns_back_at_, world_.now() + span); }
  void end_dns_outage() { dns_back_at_ = {}; }

private:
  struct lookup {
    seed_answers answers;
    bool has_had_response = false;
    unsigned turn = 0;
  };

  static seed_answers without_address(missing_seed::kind kind) {
    return {{}, {{kind, {"nodes.example", 7000}, errc::network_error, "no address"}}};
  }

  /// Prefers running nodes that the sender reaches, whether they have joined or not.
  std::uint32_t choose_backend(std::uint32_t sender) {
    auto backends = world_.living();
    std::erase_if(backends, [&](std::uint32_t number) {
      return world_.network.is_cut(sender, number, world_.now());
    });
    return backends.empty() ? sender : backends[world_.random().below(backends.size())];
  }

  void schedule_lookup(std::uint32_t number, duration delay) {
    world_.at(world_.now() + delay, [this, number, run = world_.node(number).run] {
      const auto& node = world_.node(number);
      if (node.run != run || !node.is_alive())
        return;
      const bool has_others = node.membership->is_joined() && node.membership->summary().peers > 0;
      const bool is_due = lookups_[number].turn++ % lookup_intervals_with_others == 0;
      if (node.process == test::process_state::running && (is_due || !has_others))
        look_up(number);
      schedule_lookup(number, lookup_interval);
    });
  }

  /// The name lists the running nodes, but the first response may be an outdated negative one. A
  /// failure does not replace addresses.
  void look_up(std::uint32_t number) {
    auto& known = lookups_[number];
    if (!known.has_had_response && world_.node(number).membership->has_formed())
      world_.report(world_.node(number), "has formed a cluster before DNS responded");
    const bool is_outage = world_.now() < dns_back_at_;
    if (is_outage && !known.answers.found.empty())
      return;
    seed_answers answers;
    if (is_outage)
      answers = without_address(missing_seed::kind::unknown);
    else if (!std::exchange(known.has_had_response, true) && world_.random().below(4) == 0)
      answers = without_address(missing_seed::kind::nobody);
    else
      for (const auto listed : world_.living())
        answers.found.push_back(world_.node(listed).self.address);
    if (std::exchange(known.answers, answers) != answers)
      (void)world_.call(number, [&](test::sim_node& node, time_point now) {
        return node.membership->looked_up(answers, now);
      });
  }

  test::simulator& world_;
  seed_kind kind_;
  std::vector<std::uint32_t> seeds_;
  std::vector<lookup> lookups_;
  time_point dns_back_at_{};
};

/// Rounds of faults. After each round all faults end, and the nodes must form one cluster.
class discovery_schedule {
public:
  discovery_schedule(test::simulator& world, std::uint32_t count, seed_kind kind)
      : world_(world), nodes_(world, count, kind) {}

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
  seeded_nodes nodes_;
};

/// Sets up the network of an arrangement, and returns its kind of seeds.
seed_kind arrange(test::simulator& world, std::string_view arrangement) {
  if (arrangement == "sole")
    return seed_kind::sole;
  if (arrangement == "list")
    return seed_kind::list;
  if (arrangement == "balancer")
    return seed_kind::balancer;
  if (arrangement == "dns")
    return seed_kind::dns;
  const bool is_small_mtu = arrangement == "small-mtu";
  world.network.passing_datagram_bytes_max = is_small_mtu ? small_mtu_frame_bytes : 0;
  if (is_small_mtu) { // One record exceeds the MTU, but not `datagram-bytes-max`.
    world.cfg.labels.clear();
    for (int label = 0; label < 10; ++label)
      world.cfg.labels.push_back("k" + std::to_string(label) + "=" + std::string(95, 'x'));
  }
  constexpr std::array kinds{seed_kind::sole, seed_kind::list, seed_kind::dns};
  return kinds.at(world.random().below(kinds.size()));
}

} // namespace

void run_discovery(test::simulator& world, const options& how, outcome& result) {
  const std::string arrangement{how.arrangement.empty()
                                    ? seed_arrangements.at(result.seed % seed_arrangements.size())
                                    : how.arrangement};
  world.thorough = true;
  world.network.loss = how.loss;
  // Under `auto` the hosts of entities vote, which decides who joins whom.
  if (world.random().below(2) == 0 && world.cfg.in_partition == config{}.in_partition)
    world.cfg.in_partition = "majority";
  discovery_schedule schedule{world, how.nodes, arrange(world, arrangement)};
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
