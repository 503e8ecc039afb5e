#include "simulator/seeded_nodes.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <numeric>
#include <string>
#include <utility>

#include "simulator/random_time.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

/// As the seed lookup of a real node: while it is alone, and afterwards.
constexpr std::chrono::seconds lookup_interval{2};
constexpr unsigned lookup_intervals_with_others = 15;

/// An MTU of 1 280, less the headers of IP and UDP and the encryption.
constexpr std::size_t small_mtu_frame_bytes = 1184;

seed_answers without_address(missing_seed::kind kind) {
  return {{}, {{kind, {"nodes.example", 7000}, errc::network_error, "no address"}}};
}

} // namespace

seeded_nodes::seeded_nodes(simulator& world, std::uint32_t count, std::string_view arrangement)
    : world_(world), kind_(arrange(world, arrangement)), lookups_(count) {
  while (world_.size() < count)
    world_.add();
  if (kind_ == seed_kind::sole || kind_ == seed_kind::list)
    seeds_ = shuffled(kind_ == seed_kind::sole ? 1 : 2 + world_.random().below(2));
  if (kind_ == seed_kind::balancer)
    world_.balancer = [this](host sender) { return choose_backend(sender); };
}

/// Sets up the network of an arrangement, and returns its kind of seeds.
seeded_nodes::seed_kind seeded_nodes::arrange(simulator& world, std::string_view arrangement) {
  if (arrangement == "sole")
    return seed_kind::sole;
  if (arrangement == "list")
    return seed_kind::list;
  if (arrangement == "balancer")
    return seed_kind::balancer;
  if (arrangement == "dns")
    return seed_kind::dns;
  const bool is_small_mtu = arrangement == "small-mtu";
  assert(is_small_mtu || arrangement == "tcp-only");
  world.network.passing_datagram_bytes_max = is_small_mtu ? small_mtu_frame_bytes : 0;
  if (is_small_mtu) { // One record exceeds the MTU, but not `datagram-bytes-max`.
    world.cfg.labels.clear();
    for (int label = 0; label < 10; ++label)
      world.cfg.labels.push_back("k" + std::to_string(label) + "=" + std::string(95, 'x'));
  }
  constexpr std::array kinds{seed_kind::sole, seed_kind::list, seed_kind::dns};
  return kinds.at(world.random().below(kinds.size()));
}

/// The name lists the nodes of all sides, but the load balancer hides those that it cannot reach.
bool seeded_nodes::has_all_seeds(const std::set<host>& side) const {
  return kind_ != seed_kind::dns
         && std::ranges::all_of(seeds_, [&](host seed) { return side.contains(seed); });
}

std::vector<host> seeded_nodes::shuffled(std::size_t count) {
  std::vector<host> result(world_.size());
  std::iota(result.begin(), result.end(), 0);
  world_.random().sample(result, count);
  return result;
}

void seeded_nodes::start(host number) {
  if (kind_ == seed_kind::balancer)
    return world_.start_with(number, {simulator::balancer_address()});
  if (kind_ != seed_kind::dns)
    return world_.start(number, seeds_);
  lookups_[number] = {without_address(missing_seed::kind::awaited)};
  world_.start_with(number, {}, lookups_[number].answers);
  schedule_lookup(number, between(1ms, 50ms, world_));
}

void seeded_nodes::fail_dns_for(duration span) {
  dns_back_at_ = std::max(dns_back_at_, world_.now() + span);
}

/// Prefers running nodes that the sender reaches, whether they have joined or not.
host seeded_nodes::choose_backend(host sender) {
  auto backends = world_.living();
  std::erase_if(backends,
                [&](host number) { return world_.network.is_cut(sender, number, world_.now()); });
  return backends.empty() ? sender : backends[world_.random().below(backends.size())];
}

void seeded_nodes::schedule_lookup(host number, duration delay) {
  world_.at(world_.now() + delay, [this, number, run = world_.node(number).run] {
    const auto& node = world_.node(number);
    if (node.run != run || !node.is_alive())
      return;
    const bool has_others = node.membership->is_joined() && node.membership->summary().peers > 0;
    const bool is_due = lookups_[number].turn++ % lookup_intervals_with_others == 0;
    if (node.process == process_state::running && (is_due || !has_others))
      look_up(number);
    schedule_lookup(number, lookup_interval);
  });
}

/// The name lists the running nodes, but the first response may be an outdated negative one. A
/// failure does not replace addresses.
void seeded_nodes::look_up(host number) {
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
    (void)world_.call(number, [&](sim_node& node, time_point now) {
      return node.membership->looked_up(answers, now);
    });
}

} // namespace caf_gossip::test
