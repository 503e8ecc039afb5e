// A singleton with a lease in a SQLite file, with threads and real time.
#include <atomic>
#include <chrono>
#include <memory>
#include <string>

#include <boost/test/unit_test.hpp>
#include <caf/event_based_actor.hpp>
#include <sqlite3.h>

#include "caf_gossip/sqlite_store.hpp"
#include "tests/integration/host.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

namespace {

struct lease_holders {
  std::atomic<int> running = 0;
  std::atomic<bool> have_overlapped = false;
  std::atomic<fencing_token> token = 0;
};

caf::behavior idle_holder(caf::event_based_actor*, int) {
  return {[](int) {}};
}

/// Each candidate is a cluster of its own, as in a partition, so only the lease keeps them apart.
struct lease_candidate : host {
  lease_candidate(const std::string& file, const std::shared_ptr<lease_holders>& holders)
      : host({{"seeds", list({})}, {"leave-timeout", span(patience)}}, true) {
    const auto make = [holders](caf::actor_system& system, fencing_token token) {
      if (++holders->running > 1)
        holders->have_overlapped = true;
      auto actor = system.spawn(idle_holder, 0);
      actor->attach_functor([holders](const caf::error&) { --holders->running; });
      holders->token = token;
      return actor;
    };
    BOOST_REQUIRE(facade().start().has_value());
    const singleton_options options{.store = sqlite_store::open(file).value(),
                                    .lease_duration = std::chrono::seconds{3}};
    BOOST_REQUIRE(facade().singleton("leader", make, options).has_value());
  }
};

} // namespace

BOOST_AUTO_TEST_SUITE(sqlite_singleton)

BOOST_AUTO_TEST_CASE(has_one_holder_and_stops_while_the_database_is_locked) {
  const temporary_folder folder;
  const auto file = folder.file("leases.db");
  const auto holders = std::make_shared<lease_holders>();
  const lease_candidate first{file, holders};
  BOOST_REQUIRE(eventually([&] { return holders->token != 0; }));
  const fencing_token first_token = holders->token;

  sqlite3* locker = nullptr;
  BOOST_REQUIRE(sqlite3_open(file.c_str(), &locker) == SQLITE_OK);
  sqlite3_busy_timeout(locker, static_cast<int>(patience / 1ms));
  const lease_candidate second{file, holders};
  BOOST_TEST(sqlite3_exec(locker, "BEGIN IMMEDIATE", nullptr, nullptr, nullptr) == SQLITE_OK);
  BOOST_TEST(eventually([&] { return holders->running == 0; }));
  sqlite3_close(locker);
  BOOST_TEST(eventually([&] { return holders->running == 1; }));

  BOOST_TEST(first.facade().stop().has_value());
  BOOST_TEST(eventually([&] { return holders->running == 1 && holders->token > first_token; }));
  BOOST_TEST(second.facade().stop().has_value());
  BOOST_TEST(!holders->have_overlapped);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
