/// A service to deploy: it hosts durable counters in PostgreSQL, counts its own start, and leaves
/// the cluster on SIGTERM. DATABASE_URL holds the connection string. Docs: operate/deployment.md.
#include <chrono>
#include <cstdlib>
#include <iostream>
#include <stdexcept>
#include <string>

#include <caf_gossip/entities.hpp>
#include <caf_gossip/main.hpp>
#include <caf_gossip/postgres_store.hpp>

namespace compat = caf_gossip::compat;
using namespace std::chrono_literals;
using caf_gossip::or_throw;

struct counter {
  int value = 0;
};

template <class Inspector>
auto inspect(Inspector& f, counter& x) {
  return compat::fields(f, x, "value", x.value);
}

caf::behavior make_counter(caf::stateful_actor<counter>* self, const std::string& /*name*/) {
  return {[self](int amount) { return compat::state_of(self).value += amount; }};
}

/// An actor, so that `main` waits for signals even while this node has not joined.
void count_start(caf::event_based_actor* self, const caf::actor& counters) {
  compat::mail(self, std::string{"starts"}, 1)
      .request(counters, 60s)
      .then([](int starts) { std::cout << "start number " << starts << '\n'
                                       << std::flush; },
            [](const caf::error& reason) {
              std::cerr << "cannot count this start: " << caf_gossip::from_caf(reason).text << '\n';
            });
}

struct config : caf::actor_system_config {
  config() { compat::use_work_sharing(*this); }
};

int caf_main(caf::actor_system& sys, const config&) {
  const char* const url = std::getenv("DATABASE_URL");
  if (url == nullptr)
    throw std::runtime_error{"set DATABASE_URL to a libpq connection string"};
  const auto store = or_throw(caf_gossip::postgres_store::open(url));
  auto node = caf_gossip::cluster::of(sys);
  const auto counters = or_throw(node.entities<std::string>(
      "counter", make_counter, {.wait = 60s, .store = store, .request_age_max = 55s}));
  or_throw(node.start());
  sys.spawn(count_start, counters);
  caf_gossip::wait_for_signal();
  return 0;
}

CAF_GOSSIP_MAIN()
