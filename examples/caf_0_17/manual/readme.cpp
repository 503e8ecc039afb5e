/// A program of README.md, for CAF 0.17.6.
#include <chrono>
#include <iostream>
#include <string>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <caf_gossip/cluster.hpp>
#include <caf_gossip/leaving.hpp>

using namespace std::chrono_literals;

caf::behavior greeter(caf::event_based_actor*, const std::string& node) {
  return {[node](const std::string& name) { return "hello " + name + ", this is " + node; }};
}

int main(int argc, char** argv) {
  caf::actor_system_config cfg;
  cfg.set("scheduler.policy", caf::atom("sharing")); // much lower latency than the default here
  caf_gossip::load(cfg);                             // first: adds the options "gossip.*"
  if (const auto read = caf_gossip::parse(cfg, argc, argv); !read)
    return std::cerr << read.error().text << '\n', 2;
  if (cfg.cli_helptext_printed)
    return 0;
  caf::actor_system sys{cfg};
  const caf_gossip::leave_on_return leaving{sys}; // lets the program end, wherever main returns

  auto cluster = caf_gossip::cluster::of(sys); // may be used from any thread
  const auto joined = cluster.start().and_then([&] { return cluster.await_joined(10s); });
  if (!joined)
    return std::cerr << to_string(joined.error()) << '\n', 1;

  // Every node finds this actor by its name, until it ends.
  const auto published = cluster.publish("greeter", sys.spawn(greeter, cluster.self().id));
  if (!published)
    return std::cerr << to_string(published.error()) << '\n', 1;

  // Forwards to the greeters of all nodes in turn. If one is gone, its requests fail at once.
  const auto greeters = cluster.router("greeter");
  caf::scoped_actor self{sys};
  for (int i = 0; i < 4; ++i)
    self->request(*greeters, 5s, "world")
        .receive([](const std::string& answer) { std::cout << answer << std::endl; },
                 [&](const caf::error& why) { std::cout << sys.render(why) << std::endl; });
  return 0; // a service calls caf_gossip::wait_for_signal() before, and so leaves on SIGTERM
}
