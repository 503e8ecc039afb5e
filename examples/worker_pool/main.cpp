/// A client spreads its requests over workers by key. When a worker is killed, its keys move to the
/// other workers, and no request hangs.
///
///     worker_pool --gossip.port=4711                       sends requests for each line of input
///     worker_pool --worker --gossip.seeds=127.0.0.1:4711   a worker; start three
#include <iostream>
#include <map>
#include <string>

#include <caf/event_based_actor.hpp>
#include <caf_gossip/main.hpp>

namespace compat = caf_gossip::compat;
using namespace std::chrono_literals;
using caf_gossip::or_throw;

struct config : caf::actor_system_config {
  bool is_worker = false;

  config() { opt_group{custom_options_, "global"}.add(is_worker, "worker", "run as a worker"); }
};

/// Responds with its name, so that the client sees which worker has handled the request.
caf::behavior worker(caf::event_based_actor*, const std::string& name) {
  return {[name](const std::string& /*customer*/, int /*order*/) { return name; }};
}

int run_client(caf::actor_system& sys, const caf_gossip::cluster& node) {
  const caf::scoped_actor self{sys};
  std::cout << "Start three workers. Then Enter sends 100 requests, and Ctrl-D exits." << std::endl;
  or_throw(node.await_actors("worker", 3, 10min));
  const auto workers = or_throw(node.router(
      "worker", caf_gossip::route::by_key_of<std::string>([](const auto& key) { return key; })));
  std::map<std::string, int> handled;
  int retries = 0;
  int rounds = 0;
  for (std::string line; std::getline(std::cin, line);) {
    for (int order = 0; order < 100; ++order) {
      const auto customer = "customer " + std::to_string(order);
      auto name = compat::call<std::string>(self, workers, 20s, customer, order);
      for (; !name && retries < 300; ++retries)
        name = compat::call<std::string>(self, workers, 20s, customer, order);
      ++handled[or_throw(name)];
    }
    std::cout << "round " << ++rounds << " done" << std::endl;
  }
  for (const auto& [name, count] : handled)
    std::cout << name << " handled " << count << " requests\n";
  std::cout << retries << " requests failed fast and were retried\n";
  return 0;
}

int caf_main(caf::actor_system& sys, const config& cfg) {
  auto node = caf_gossip::cluster::of(sys);
  or_throw(node.start());
  or_throw(node.await_joined(60s));
  std::cout << "ready at " << to_string(node.self().address) << std::endl;
  if (!cfg.is_worker)
    return run_client(sys, node);
  const auto published = sys.spawn(worker, node.self().id);
  or_throw(node.publish("worker", published));
  caf_gossip::wait_for_signal();
  return 0;
}

CAF_GOSSIP_MAIN()
