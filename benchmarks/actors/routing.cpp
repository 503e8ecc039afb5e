/// What finding an actor costs, and what a handle and a router add to a message to another node.
///
/// Two actor systems of this process are connected by CAF's middleman. All figures are from one
/// run, so their ratios hold on any machine.
#include <memory>
#include <string>

#include <benchmark/benchmark.h>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/io/middleman.hpp>
#include <caf/scoped_actor.hpp>

#include "caf_gossip/cluster.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
#include "test_seam/middleman.hpp"

using namespace caf_gossip;

namespace {

constexpr int names = 10'000;
constexpr int window = 256;

caf::behavior echo(caf::event_based_actor*, int more) {
  return {[more](int number) { return number + more; }};
}

struct system_config : caf::actor_system_config {
  explicit system_config(const std::string& seed) {
    compat::set_policy(*this, "sharing");
    set(compat::option_name("scheduler.max-threads"), 1);
    test::load_middleman(*this);
    caf_gossip::load(*this);
    put(content, "gossip.state-keys-max", std::int64_t{2 * names});
    if (!seed.empty())
      put(content, "gossip.seeds", std::vector<std::string>{seed});
  }
};

struct pair_of_systems {
  system_config server_cfg{""};
  caf::actor_system server{server_cfg};
  std::unique_ptr<system_config> client_cfg;
  std::unique_ptr<caf::actor_system> client;
  caf::actor direct;

  pair_of_systems() {
    auto node = cluster::of(server);
    (void)node.start();
    client_cfg = std::make_unique<system_config>(to_string(node.self().address));
    client = std::make_unique<caf::actor_system>(*client_cfg);
    (void)cluster::of(*client).start();
    const auto worker = server.spawn<caf::hidden>(echo, 1);
    for (int i = 0; i < names; ++i)
      (void)node.publish("echo " + std::to_string(i), worker);
    (void)cluster::of(*client).await("echo " + std::to_string(names - 1), std::chrono::seconds{30});
    const auto port = server.middleman().publish(worker, 0);
    direct = client->middleman().remote_actor("127.0.0.1", *port).value();
  }
};

/// They have to end before `main` does.
std::unique_ptr<pair_of_systems> both;

pair_of_systems& systems() {
  return *both;
}

/// Sends requests with so many open at a time.
void ask(benchmark::State& state, const caf::actor& whom) {
  caf::scoped_actor self{*systems().client, true};
  for (auto _ : state) {
    for (int i = 0; i < window; ++i)
      compat::send(self, whom, i);
    for (int i = 0; i < window; ++i)
      self->receive([](int) {});
  }
  state.SetItemsProcessed(state.iterations() * window);
}

void direct_handle(benchmark::State& state) {
  ask(state, systems().direct);
}

void found_handle(benchmark::State& state) {
  ask(state, cluster::of(*systems().client).find("echo 7").value());
}

void router(benchmark::State& state) {
  ask(state, cluster::of(*systems().client).router("echo 7").value());
}

void find(benchmark::State& state) {
  const auto node = cluster::of(*systems().client);
  for (auto _ : state)
    benchmark::DoNotOptimize(node.find("echo 7"));
}

BENCHMARK(find);
BENCHMARK(direct_handle)->UseRealTime()->MinTime(2);
BENCHMARK(found_handle)->UseRealTime()->MinTime(2);
BENCHMARK(router)->UseRealTime()->MinTime(2);

} // namespace

int main(int argc, char** argv) {
  benchmark::Initialize(&argc, argv);
  both = std::make_unique<pair_of_systems>();
  benchmark::RunSpecifiedBenchmarks();
  both.reset();
}
