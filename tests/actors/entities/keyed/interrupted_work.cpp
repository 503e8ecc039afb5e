/// How work that was lost with its activation is reported and dismissed.
#include <chrono>
#include <cstddef>
#include <stdexcept>
#include <string>
#include <tuple>

#include <boost/test/unit_test.hpp>

#include "actors/entities/hosts/published_stats.hpp"
#include "caf_gossip/transactional_store.hpp"
#include "tests/actors/entities/keyed/scripted_payers.hpp"
#include "tests/support/conditional_stores.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

/// "charge" adds 1, and `confirmed` after `delay`.
struct charging_payers : scripted_payers {
  charging_payers() {
    script = [this](payer_actor* self, int id, const std::string& command) {
      if (command == "place")
        (void)send_durable(self, entities_handle_of(self), id, "charge");
      else if (command == "order")
        (void)request_durable(self, payees_of(self), std::tuple{true}, id, std::string{"ship"});
      else if (command == "ship" && is_broken)
        throw std::runtime_error{"broken"};
      else if (command == "quit")
        self->quit();
      else if (command == "charge")
        ask(self, slow_actor(self, delay), 0, [self] { compat::state_of(self) += confirmed; });
      return compat::state_of(self) += command == "charge" ? 1 : 0;
    };
  }

  void command(int id, const std::string& text) {
    nodes.call<int>(payers, id, text);
    nodes.advance(100ms);
  }
  void restart() {
    nodes.restart("host-1");
    nodes.advance(20s);
  }
  std::string findings() {
    std::string text;
    for (const auto& found : published_entity_findings(nodes.node()))
      text += found.what + '\n';
    return text;
  }
  /// Checks that no payer remains, and returns the number of discarded messages.
  std::size_t purge() {
    auto& store = dynamic_cast<transactional_store&>(*nodes.store());
    BOOST_REQUIRE(store.enable_erasure("payer"));
    std::size_t discarded = 0;
    for (int run = 0; run < 3; ++run)
      discarded += store.purge_tombstones("payer", {}).value().discarded_messages;
    for (const std::string table : {"inbox", "receipts"})
      BOOST_TEST(nodes.query("SELECT 1 FROM caf_gossip_" + table).empty(), table);
    BOOST_TEST(store.list_keys("payer", {}, 1).value().empty());
    return discarded;
  }

  bool is_broken = true;
  std::chrono::milliseconds delay = 10min;
  test_cluster nodes{setup(), {.hosts = 1}};
  caf::actor payers = nodes.entities<int>("payer");
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(interrupted_work, charging_payers)

BOOST_AUTO_TEST_CASE(is_reported_once_after_a_crash_until_it_is_dismissed) {
  command(1, "place");
  nodes.call<int>(once(payers, "order-7"), 2, std::string{"charge"});
  nodes.advance(1min);
  BOOST_TEST(reports(nodes).empty());
  restart();
  restart();
  const auto listed = reports(nodes);
  BOOST_REQUIRE_EQUAL(listed.size(), 2U);
  BOOST_TEST(mentions(listed[0].last_error, "durable message 1 from type 'payer'"));
  BOOST_TEST(mentions(listed[1].last_error, "'order-7'"));
  for (const auto& report : listed)
    BOOST_TEST(mentions(report.content, "charge"), report.content);
  BOOST_TEST((mentions(findings(), "interrupted work") && !mentions(findings(), "parked")),
             findings());
  BOOST_TEST(nodes.node().retry_messages({"payer"}).value().retried == 0U);
  delay = 1ms;
  command(1, "place");
  BOOST_TEST(nodes.call<int>(payers, 1, 0) == 2 + confirmed); // Despite `block_sender`.
  BOOST_TEST(nodes.node().discard_messages({"payer"}).value().discarded == 2U);
  nodes.advance(20s);
  BOOST_TEST(findings() == "");
}

BOOST_AUTO_TEST_CASE(makes_a_graceful_stop_wait_or_fail) {
  delay = 1s;
  command(1, "place");
  nodes.stop("host-1");
  restart();
  BOOST_TEST(nodes.call<int>(payers, 1, 0) == 1 + confirmed);
  delay = 10min;
  for (const int id : {1, 2, 3})
    command(id, "place");
  BOOST_CHECK_EXCEPTION(nodes.stop("host-1"), test_failure, [](const test_failure& failure) {
    return mentions(failure.what(), "response: 3 of type 'payer'");
  });
  restart();
  BOOST_TEST(reports(nodes).size() == 3U);
  nodes.stop("host-1");
}

BOOST_AUTO_TEST_CASE(outlives_quit_but_not_an_operators_deletion) {
  command(1, "place");
  command(2, "place");
  command(1, "quit");
  BOOST_CHECK(nodes.node().delete_entity<int>("payer", 2));
  restart();
  BOOST_REQUIRE_EQUAL(reports(nodes).size(), 1U);
  BOOST_TEST(reports(nodes).front().id == "1");
  for (const int id : {1, 2})
    BOOST_TEST(!nodes.node().describe_entity<int>("payer", id).value().exists);
  BOOST_CHECK(nodes.node().delete_entity<int>("payer", 1));
  BOOST_TEST(nodes.query("SELECT 1 FROM caf_gossip_inbox").empty());
}

BOOST_AUTO_TEST_CASE(is_counted_by_the_deletion_that_discards_or_causes_it) {
  const auto erase = [this](int id, inbox_disposal inbox) {
    return nodes.node()
        .delete_with_inbox({select_entity<int>("payer", id)}, inbox)
        .value()
        .discarded_reports;
  };
  command(1, "place");
  restart();
  command(1, "place");
  BOOST_TEST(erase(1, inbox_disposal::return_to_senders) == 2U);
  command(2, "place");
  nodes.restart("host-1");
  BOOST_TEST(erase(2, inbox_disposal::discard) == 1U);
  nodes.advance(20min);
  BOOST_TEST(purge() == 0U);
}

BOOST_AUTO_TEST_CASE(is_purged_if_a_response_has_followed_the_deletion) {
  command(1, "order");
  BOOST_CHECK(nodes.node().delete_entity<int>("payer", 1));
  is_broken = false;
  nodes.advance(1min);
  BOOST_TEST(reports(nodes).size() == 1U);
  BOOST_TEST(purge() == 1U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
