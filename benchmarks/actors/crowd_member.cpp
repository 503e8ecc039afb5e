/// One of several processes whose actors send each other what they can. benchmarks/actors/crowd
/// starts them.
///
/// usage: crowd_member NAME SEED MEMBERS SECONDS [idle]       SEED = "" for the first one
///
/// Prints its address, waits for all members, sends for so long unless it is to be idle, and
/// changes a value each second. Then it prints what it has seen, as JSON.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <map>
#include <string>
#include <thread>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>

#include "caf_gossip/cluster.hpp"
#include "caf_gossip/leaving.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
#include "test_seam/types.hpp"

using namespace caf_gossip;
using std::chrono::steady_clock;
using namespace std::chrono_literals;

namespace caf_gossip {
CAF_GOSSIP_TEST_TYPE("state_changed<int64_t>", state_changed<std::int64_t>)
}

namespace {

std::atomic<std::uint64_t> received{0};
std::atomic<std::uint64_t> suspicions{0};

/// Sends to everybody in turn, a hundred messages each time.
caf::behavior sender(caf::event_based_actor* self, const std::vector<caf::actor>& others,
                     steady_clock::time_point end) {
  const std::string text(100, 'x');
  compat::send(self, self, caf::ok_atom{});
  return {[=](caf::ok_atom) {
    for (const auto& whom : others)
      for (int i = 0; i < 100; ++i)
        compat::send(self, whom, text);
    if (steady_clock::now() < end)
      compat::send(self, self, caf::ok_atom{});
  }};
}

std::int64_t now_us() {
  return std::chrono::duration_cast<std::chrono::microseconds>(
             steady_clock::now().time_since_epoch())
      .count();
}

} // namespace

int main(int argc, char** argv) {
  if (argc < 5)
    return 2;
  const std::string name = argv[1];
  const auto members = std::stoul(argv[3]);
  caf::actor_system_config cfg;
  compat::set_policy(cfg, "sharing");
  cfg.set(compat::option_name("scheduler.max-threads"), 2);
  load(cfg);
  cfg.set("gossip.actors-dispatch", "inline");
  cfg.set("gossip.node-id", name);
  if (*argv[2] != 0)
    cfg.set("gossip.seeds", std::vector<std::string>{argv[2]});
  caf::actor_system sys{cfg};
  const leave_on_return leaving{sys};
  auto node = cluster::of(sys);
  if (!node.start())
    return 1;
  std::printf("%s\n", to_string(node.self().address).c_str());
  std::fflush(stdout);

  const auto counter = sys.spawn([](caf::event_based_actor*) {
    return caf::behavior{[](const std::string&) { ++received; }};
  });
  const auto watcher = sys.spawn([](caf::event_based_actor*) {
    return caf::behavior{[](const member_status_changed& what) {
      suspicions += what.to == member_status::suspect || what.to == member_status::dead ? 1 : 0;
    }};
  });
  // When each change of another member has arrived: the value says when it was made.
  std::vector<double> delays;
  const auto follower = sys.spawn([&](caf::event_based_actor*) {
    return caf::behavior{[&](const state_changed<std::int64_t>& what) {
      if (what.value)
        delays.push_back(static_cast<double>(now_us() - *what.value) / 1000);
    }};
  });
  node.subscribe<member_status_changed>(watcher);
  if (!node.publish("counter " + name, counter))
    return 1;
  std::vector<caf::actor> others;
  for (std::size_t i = 0; i < members; ++i)
    if (const auto other = "n" + std::to_string(i); other != name)
      others.push_back(node.await("counter " + other, 30s).value());
  (void)node.subscribe_state<std::int64_t>(follower, "time");

  const auto end = steady_clock::now() + std::chrono::seconds{std::stoi(argv[4])};
  if (argc == 5)
    sys.spawn(sender, others, end);
  while (steady_clock::now() < end) {
    (void)node.set("time", now_us());
    std::this_thread::sleep_for(1s);
  }
  std::this_thread::sleep_for(2s); // until everything has arrived
  std::sort(delays.begin(), delays.end());
  std::printf(
      "{\"received\": %llu, \"suspicions\": %llu, \"median_ms\": %.1f, \"worst_ms\": %.1f}\n",
      static_cast<unsigned long long>(received), static_cast<unsigned long long>(suspicions),
      delays.empty() ? 0 : delays[delays.size() / 2], delays.empty() ? 0 : delays.back());
  std::fflush(stdout);
  std::this_thread::sleep_for(3s); // the others still need it
  std::_Exit(0);
}
