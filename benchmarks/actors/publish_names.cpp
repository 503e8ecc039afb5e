/// What many names of actors cost one node: the time to publish them, and until a watcher hears
/// that one of the actors has ended.
///
/// usage: publish_names [NAMES...]
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <future>
#include <string>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/send.hpp>

#include "caf_gossip/cluster.hpp"
#include "caf_gossip/leaving.hpp"
#include "seam/runtime.hpp"

using namespace caf_gossip;
using std::chrono::steady_clock;

namespace {

double milliseconds_since(steady_clock::time_point begun) {
  return std::chrono::duration<double, std::milli>(steady_clock::now() - begun).count();
}

void measure(std::size_t names) {
  caf::actor_system_config cfg;
  compat::set_policy(cfg, "sharing");
  load(cfg);
  cfg.set("gossip.state-keys-max", 1'000'000);
  caf::actor_system sys{cfg};
  const leave_on_return leaving{sys};
  auto node = cluster::of(sys);
  if (!node.start())
    std::exit(1);
  std::vector<caf::actor> all;
  for (std::size_t i = 0; i < names; ++i)
    all.push_back(sys.spawn([](caf::event_based_actor*) { return caf::behavior{[](int) {}}; }));
  const auto begun = steady_clock::now();
  for (std::size_t i = 0; i < names; ++i)
    if (!node.publish("name " + std::to_string(i), all[i]))
      std::exit(1);
  const auto published = milliseconds_since(begun);
  std::vector<double> heard;
  for (std::size_t i = 0; i < 20; ++i) {
    std::promise<void> told;
    const auto watcher = sys.spawn([&](caf::event_based_actor*) {
      return caf::behavior{[](const actor_up&) {}, [&](const actor_down&) { told.set_value(); }};
    });
    if (!node.watch("name " + std::to_string(i), watcher))
      std::exit(1);
    const auto ended = steady_clock::now();
    caf::anon_send_exit(all[i], caf::exit_reason::user_shutdown);
    told.get_future().get();
    heard.push_back(milliseconds_since(ended));
    caf::anon_send_exit(watcher, caf::exit_reason::user_shutdown);
  }
  std::sort(heard.begin(), heard.end());
  std::printf("%7zu names: %8.1f ms to publish, %6.2f us each; an end is heard after %5.2f ms\n",
              names, published, published * 1000 / static_cast<double>(names),
              heard[heard.size() / 2]);
}

} // namespace

int main(int argc, char** argv) {
  std::vector<std::size_t> sizes{100, 1000, 10'000};
  if (argc > 1)
    sizes.clear();
  for (int i = 1; i < argc; ++i)
    sizes.push_back(std::stoul(argv[i]));
  for (const auto names : sizes)
    measure(names);
}
