// What `doctor` says about a restart of the database.
#include <algorithm>
#include <list>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/admin/entity_findings.hpp"
#include "caf_gossip/durable_messages.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/postgres_store.hpp"
#include "caf_gossip/service.hpp"
#include "seam/sending.hpp"
#include "tests/integration/host.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/postgres/servers.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

caf::behavior make_counting(caf::stateful_actor<int>* self, int id) {
  return {[self, id](int) { (void)send_durable(self, entities_handle_of(self), id + 1, true); },
          [self](bool) { ++compat::state_of(self); }};
}

/// Two hosts with two types and a service.
struct hosts_of_one_database {
  hosts_of_one_database() {
    for (const auto* id : {"a", "b"}) {
      options settings{{"node-id", caf::config_value{id}}};
      if (!hosts.empty())
        settings.emplace_back("seeds", list({hosts.front().address()}));
      auto node = hosts.emplace_back(settings, true).facade();
      const auto store = value_or_throw(postgres_store::open(server.connection_string()));
      BOOST_REQUIRE(service(node, "card", [](const std::string&) { return 0; }, {.store = store}));
      for (const auto* type : {"cart", "order"})
        BOOST_REQUIRE(node.entities<int>(type, make_counting, {.wait = patience, .store = store}));
      BOOST_REQUIRE(node.start());
      BOOST_REQUIRE(node.await_joined(patience));
    }
  }

  /// Sends messages, and returns the findings.
  std::vector<finding> check() {
    if (++checks % 10 == 0)
      for (const auto* type : {"cart", "order"})
        compat::tell(hosts.front().facade().entities<int>(type).value(), checks % 70, 1);
    std::vector<finding> findings;
    diagnose_entities(hosts.front().sys(), window, false, findings);
    return findings;
  }

  bool has_one_finding(const std::string& part) {
    const auto findings = check();
    return findings.size() == 1 && findings[0].types.size() == 3 && findings[0].hosts.size() == 2
           && mentions(findings[0].what, part);
  }

  /// A shorter outage leaves no finding behind.
  bool have_all_probes_failed() {
    const auto reports = hosts.front().facade().entities_of().value();
    return std::ranges::count(reports, 1U, &entity_census::store_failing) == 6;
  }

  postgres_server server;
  std::list<host> hosts;
  doctor_window<std::vector<entity_census>> window;
  int checks = 0;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(postgres_doctor, hosts_of_one_database)

BOOST_AUTO_TEST_CASE(a_restart_is_one_finding_that_ends_by_itself) {
  const auto is_healthy = [&] { return check().empty(); };
  BOOST_REQUIRE(eventually(is_healthy, patience));
  server.stop();
  BOOST_TEST(eventually([&] { return has_one_finding("has failed"); }, patience));
  BOOST_TEST(eventually([&] { return have_all_probes_failed(); }, patience));
  server.start();
  BOOST_TEST(eventually([&] { return has_one_finding("works again"); }, patience));
  BOOST_TEST(eventually(is_healthy, patience));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
