// A host whose SQLite file is locked by another connection, with threads and real time.
#include <string>

#include <boost/test/unit_test.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/stateful_actor.hpp>

#include "caf_gossip/entities.hpp"
#include "seam/sending.hpp"
#include "tests/integration/host.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/sqlite_write_stall.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

namespace {

struct stallable_host {
  explicit stallable_host(const std::string& file) {
    const auto factory = [](caf::stateful_actor<int>* self, int) -> caf::behavior {
      return {[self](int amount) { return compat::state_of(self) += amount; }};
    };
    const entity_options settings{.wait = patience, .store = sqlite_write_stall::open(file)};
    counters = node.facade().entities<int>("counter", factory, settings).value();
    BOOST_REQUIRE(node.facade().start().has_value());
    BOOST_REQUIRE(node.facade().await_joined(patience).has_value());
  }

  /// Returns the sum, or -1.
  int add(int id, int amount) {
    caf::scoped_actor self{node.sys()};
    int sum = -1;
    compat::request(self, counters, caf::infinite, id, amount)
        .receive([&](int value) { sum = value; }, [](const caf::error&) {});
    return sum;
  }

  host node{{{"leave-timeout", span(patience)}}, true};
  caf::actor counters;
};

} // namespace

BOOST_AUTO_TEST_SUITE(sqlite_write_lock)

BOOST_AUTO_TEST_CASE(entities_are_loaded_while_a_write_waits) {
  const temporary_folder folder;
  const auto file = folder.file("states.db");
  {
    stallable_host first{file};
    for (int id = 1; id <= 10; ++id)
      BOOST_TEST(first.add(id, id) == id);
  }
  stallable_host second{file};
  BOOST_TEST(second.add(0, 1) == 1);
  {
    const sqlite_write_stall stall{file};
    compat::tell(second.counters, 0, 1);
    BOOST_REQUIRE(eventually(sqlite_write_stall::has_waiting_write));
    for (int id = 1; id <= 10; ++id)
      BOOST_TEST(second.add(id, 0) == id);
    BOOST_TEST(sqlite_write_stall::has_waiting_write());
  }
  BOOST_TEST(second.add(0, 0) == 2);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
