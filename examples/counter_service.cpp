/// A service to deploy: it hosts durable counters in PostgreSQL, counts its own start, and leaves
/// the cluster on SIGTERM. DATABASE_URL holds the connection string. Docs: deployment.md.
#include <chrono>
#include <cstdlib>
#include <iostream>
#include <string>

#include <caf/all.hpp>

#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/leaving.hpp"
#include "caf_gossip/postgres_store.hpp"
#include "example_seam/portable.hpp"

namespace examples = caf_gossip::examples;
using namespace std::chrono_literals;

struct counter {
  int value = 0;
};

template <class Inspector>
auto inspect(Inspector& f, counter& x) {
  return examples::fields(f, x.value);
}

caf::behavior make_counter(caf::stateful_actor<counter>* self, const std::string& /*name*/) {
  return {[self](int amount) { return caf_gossip::compat::state_of(self).value += amount; }};
}

/// An actor, so that `main` waits for signals even while this node has not joined.
void count_start(caf::event_based_actor* self, const caf::actor& counters) {
  examples::mail(self, std::string{"starts"}, 1)
      .request(counters, 60s)
      .then([](int starts) { std::cout << "start number " << starts << '\n'
                                       << std::flush; },
            [](const caf::error& reason) {
              std::cerr << "cannot count this start: " << caf_gossip::from_caf(reason).text << '\n';
            });
}

int report(const caf_gossip::error& reason) {
  std::cerr << "counter_service: " << reason.text << '\n';
  return 1;
}

// NOLINTNEXTLINE(bugprone-exception-escape): an unforeseen exception should leave a core dump
int main(int argc, char** argv) {
  caf::actor_system_config cfg;
  examples::use_work_sharing(cfg);
  caf_gossip::load(cfg);
  if (const auto parsed = caf_gossip::parse(cfg, argc, argv); !parsed)
    return report(parsed.error());
  if (examples::helptext_printed(cfg))
    return 0;
  const char* const url = std::getenv("DATABASE_URL");
  if (url == nullptr)
    return report(
        {caf_gossip::errc::invalid_config, "set DATABASE_URL to a libpq connection string"});
  const auto store = caf_gossip::postgres_store::open(url);
  if (!store)
    return report(store.error());

  caf::actor_system sys{cfg};
  const caf_gossip::leave_on_return leaving{sys};
  auto node = caf_gossip::cluster::of(sys);
  const auto counters = node.entities<std::string>(
      "counter", make_counter, {.wait = 60s, .store = *store, .request_age_max = 55s});
  if (!counters)
    return report(counters.error());
  if (const auto started = node.start(); !started)
    return report(started.error());
  sys.spawn(count_start, *counters);
  caf_gossip::wait_for_signal();
  return 0;
}
