/// Everything at once for a while, then calm: all agree again, and no invariant was ever broken.
#include <optional>
#include <string>

#include "simulator/client_world.hpp"
#include "tools/gossip_sim/scenarios/scenarios.hpp"

namespace caf_gossip::tools {

namespace {

using namespace std::chrono_literals;

constexpr std::chrono::minutes convergence_limit{3};

/// One random fault. Faults of the network stay until the end, pauses and slowness pass.
class troublemaker {
public:
  troublemaker(test::simulator& world, std::uint32_t nodes) : world_(world), nodes_(nodes) {
    if (!world_.with_state)
      return;
    clients_.emplace(world_);
    for (int i = 0; i < 2; ++i)
      clients_->add(world_.living());
  }

  void strike() {
    const auto victim = any();
    switch (world_.random().below(16)) {
      case 0:
        return world_.kill(victim);
      case 1:
        return world_.lose_host(victim);
      case 2:
      case 3:
        return restart(victim, world_.random().below(4) == 0);
      case 4:
        return world_.pause(victim, between(100ms, 30s, world_));
      case 5:
        return slow(victim);
      case 6:
        return world_.network.cut(victim, any());
      case 7: { // Compilers evaluate arguments in different orders.
        const auto down = between(100ms, 5s, world_);
        const auto period = between(1s, 10s, world_);
        return world_.network.flap(victim, any(), world_.now(), period, down);
      }
      case 8: {
        const auto outgoing = world_.random().fraction() * 0.9;
        return world_.network.set_host_loss(victim, world_.random().fraction() * 0.9, outgoing);
      }
      case 9:
        return divide();
      case 10:
        return world_.network.heal();
      case 11:
        return stop(victim);
      case 12:
        return disturb_client(victim);
      case 13:
      case 14:
        return relabel(victim);
      default:
        return write(victim);
    }
  }

  /// Everything works again, and whoever is gone comes back.
  void end() {
    world_.network.heal();
    for (std::uint32_t number = 0; number < nodes_; ++number) {
      world_.slow_down(number, {}, {});
      if (!world_.node(number).is_alive())
        restart(number, false);
    }
  }

  /// Returns why the nodes do not agree yet; empty when they do.
  [[nodiscard]] std::string divergence() const {
    if (!world_.converged())
      return "members differ: " + world_.divergence().substr(0, 500);
    for (const auto observer : world_.living())
      for (const auto number : world_.living())
        if (!knows_labels(observer, number))
          return world_.node(observer).self.id + " has wrong labels of "
                 + world_.node(number).self.id;
    return clients_ ? clients_->divergence() : "";
  }

private:
  std::uint32_t any() { return static_cast<std::uint32_t>(world_.random().below(nodes_)); }

  std::uint32_t other_than(std::uint32_t number) {
    return (number + 1 + static_cast<std::uint32_t>(world_.random().below(nodes_ - 1))) % nodes_;
  }

  /// The node gets three random seeds. Some may be its own old address. A node that has moved gets
  /// at least one other node.
  void restart(std::uint32_t number, bool elsewhere) {
    world_.kill(number);
    labels_.erase(number);
    if (elsewhere)
      world_.move(number);
    world_.start(number, {any(), any(), elsewhere ? other_than(number) : any()});
  }

  void slow(std::uint32_t number) {
    world_.slow_down(number, 50ms, 500ms);
    world_.at(world_.now() + between(1s, 20s, world_),
              [this, number] { world_.slow_down(number, {}, {}); });
  }

  /// Shorter than it takes to declare each other dead: how halves find each other again after that
  /// is the scenario `partition`.
  void divide() {
    for (std::uint32_t number = 0; number < nodes_; ++number)
      world_.network.set_group(number, static_cast<std::uint32_t>(world_.random().below(3) / 2));
    world_.at(world_.now() + between(200ms, 2s, world_), [this] { world_.network.heal(); });
  }

  void stop(std::uint32_t number) {
    if (world_.node(number).process == test::process_state::running && world_.with_state)
      (void)world_.stop(number);
  }

  void disturb_client(std::uint32_t member) {
    if (!clients_)
      return;
    const auto client = nodes_ + static_cast<std::uint32_t>(world_.random().below(2));
    const auto how = world_.random().below(3);
    if (how == 0)
      world_.pause(client, between(100ms, 30s, world_));
    else if (how == 1)
      world_.network.cut(client, member);
    else
      clients_->break_connection(client, member);
  }

  void write(std::uint32_t number) {
    if (world_.node(number).process == test::process_state::running && world_.with_state)
      (void)world_.set(number, "key", std::to_string(world_.random().below(1000)));
  }

  /// Sets or removes one of three labels, which together can fill the limit.
  void relabel(std::uint32_t number) {
    const auto key = "label-" + std::to_string(world_.random().below(3));
    const std::string value(world_.random().below(labels_bytes_max / 3 - key.size() - 1), 'x');
    if (world_.node(number).process != test::process_state::running)
      return;
    if (value.size() % 4 == 0 && world_.set_labels(number, {}, {key}))
      labels_[number].erase(key);
    else if (world_.set_labels(number, {{key, value}}))
      labels_[number][key] = value;
  }

  [[nodiscard]] bool knows_labels(std::uint32_t observer, std::uint32_t number) const {
    const auto* known = world_.node(observer).membership->table().find(world_.node(number).self.id);
    const auto expected = labels_.find(number);
    return known != nullptr
           && labels_of(*known->rec)
                  == (expected == labels_.end() ? label_map{} : expected->second);
  }

  test::simulator& world_;
  std::uint32_t nodes_;
  std::optional<test::client_world> clients_;
  /// What the present process of each node has set.
  std::map<std::uint32_t, label_map> labels_;
};

} // namespace

void run_chaos(test::simulator& world, const options& how, outcome& result) {
  world.thorough = true;
  world.clock_spread = 1h;
  if (!start_cluster(world, how, result))
    return;
  world.network.loss = std::max(how.loss, world.random().fraction() * 0.2);
  world.network.duplication = world.random().fraction() * 0.1;
  world.network.reordering = world.random().fraction() * 0.1;
  world.network.tail_share = world.random().fraction() * 0.05;
  troublemaker trouble{world, how.nodes};
  const auto end = world.now() + minutes_of(how.minutes);
  while (world.now() < end) {
    trouble.strike();
    world.run_for(between(100ms, 5s, world));
  }
  trouble.end();
  world.network.loss = how.loss;
  world.network.duplication = world.network.reordering = world.network.tail_share = 0;
  // The longest pause, and the slowness that was still to end.
  world.run_for(30s);
  const auto calm = world.now();
  if (!world.run_until([&] { return trouble.divergence().empty(); }, convergence_limit, 100ms))
    result.violations.push_back("no agreement after the calm: " + trouble.divergence());
  result.add("agreement after the calm", milliseconds_of(world.now() - calm), "ms (beyond 30 s)");
  result.add("events", static_cast<double>(world.counted().events), "");
  add_deaths(world, result);
}

} // namespace caf_gossip::tools
