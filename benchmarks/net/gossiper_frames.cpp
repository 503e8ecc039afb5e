/// How many updates per second a gossiper actor takes from its transport and merges into the store.
/// The network is a queue in memory.
#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <benchmark/benchmark.h>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/settings.hpp>

#include "actors/cluster/module/module.hpp"
#include "caf_gossip/cluster.hpp"
#include "seam/runtime.hpp"

namespace caf_gossip::benchmarks {

namespace {

const member_ref peer{"peer", 1, {"127.0.0.1", 1}};

/// Brings what the benchmark puts in.
class queue_in_memory final : public net::transport {
public:
  expected<authority> start(const authority& where) override { return authority{where.host, 4711}; }
  expected<void> send(net::outbound) override { return {}; }

  std::vector<net::inbound> poll(net::inbox whose) override {
    if (whose != net::inbox::state)
      return {};
    const std::lock_guard guard{mutex_};
    return std::exchange(queue_, {});
  }

  void stop() override {}
  [[nodiscard]] net::transport_stats stats() const override { return {}; }
  void on_arrival(net::inbox whose, std::function<void()> wake) override {
    if (whose == net::inbox::state)
      wake_ = std::move(wake);
  }

  void bring(std::vector<net::inbound> frames) {
    {
      const std::lock_guard guard{mutex_};
      queue_ = std::move(frames);
    }
    wake_();
  }

private:
  std::function<void()> wake_;
  std::mutex mutex_;
  std::vector<net::inbound> queue_;
};

/// A whole node on that network, which takes `peer` for a member.
struct node {
  std::shared_ptr<queue_in_memory> network = std::make_shared<queue_in_memory>();
  caf::actor_system_config cfg;
  std::unique_ptr<caf::actor_system> sys;
  std::uint64_t written = 0;

  node() {
    compat::set_policy(cfg, "sharing");
    load_module(cfg, {[this](const config&) { return network; }});
    put(cfg.content, "gossip.interval", caf::timespan{std::chrono::hours{1}});
    put(cfg.content, "gossip.heartbeat-expiration", "disabled");
    sys = std::make_unique<caf::actor_system>(cfg);
    auto facade = cluster::of(*sys);
    (void)facade.start();
    // The node's own topology comes first and is the only one.
    while (facade.members().empty() || facade.status()->self.id != facade.self().id)
      std::this_thread::sleep_for(std::chrono::milliseconds{10});
    std::this_thread::sleep_for(std::chrono::milliseconds{100});
    const std::vector members{facade.self(), peer};
    cluster_module::of(*sys)->state()->with(
        [&](gossiper& core, time_point now) { core.set_topology(members, now); });
    while (facade.state_holders().peers == 0)
      std::this_thread::sleep_for(std::chrono::milliseconds{1});
  }

  /// Updates of the peer, each with `entries` new values of 32 bytes. It may send as many as it
  /// likes, other than requests.
  std::vector<net::inbound> updates(std::size_t count, std::size_t entries) {
    std::vector<net::inbound> result;
    for (std::size_t i = 0; i < count; ++i) {
      gossip_request request{peer.id, {}};
      auto& state = request.state.members[peer.id];
      state.incarnation = peer.incarnation;
      for (std::size_t k = 0; k < entries; ++k)
        state.entries["key-" + std::to_string(k)] = {byte_buffer(32, 1), ++written, 0};
      wire::frame frame;
      frame.head.cluster = "caf-gossip";
      frame.head.sender = peer;
      frame.body = state_payload{std::move(request)};
      result.emplace_back(std::move(frame));
    }
    return result;
  }
};

void updates_through_the_actors(benchmark::State& state) {
  constexpr std::size_t batch = 1000;
  node one;
  const auto facade = cluster::of(*one.sys);
  const auto entries = static_cast<std::size_t>(state.range(0));
  auto expected = facade.state_metrics().entries_accepted;
  for (auto _ : state) {
    state.PauseTiming();
    auto frames = one.updates(batch, entries);
    expected += batch * entries;
    state.ResumeTiming();
    one.network->bring(std::move(frames));
    while (facade.state_metrics().entries_accepted < expected)
      std::this_thread::sleep_for(std::chrono::microseconds{50});
  }
  state.SetItemsProcessed(state.iterations() * static_cast<std::int64_t>(batch));
}

BENCHMARK(updates_through_the_actors)
    ->ArgName("entries")
    ->Arg(1)
    ->Arg(10)
    ->UseRealTime()
    ->Unit(benchmark::kMillisecond);

} // namespace

} // namespace caf_gossip::benchmarks

BENCHMARK_MAIN();
