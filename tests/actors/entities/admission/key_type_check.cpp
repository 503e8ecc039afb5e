// Hosts whose key type differs from that of the rows in their store.
#include "actors/entities/admission/key_type_check.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities.hpp"
#include "seam/messages/inspection.hpp"
#include "test_seam/types.hpp"
#include "tests/actors/started_nodes.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/table_store.hpp"

namespace caf_gossip::test {

namespace {

struct tally {
  int total = 0;
};

CAF_GOSSIP_TEST_FIELDS(tally, x.total)

template <class Key>
caf::behavior make_tally(caf::stateful_actor<tally>* self, const Key&) {
  return {[self](int amount) { return compat::state_of(self).total += amount; }};
}

struct tally_nodes : reaching_nodes {
  template <class Key>
  caf::actor host(std::size_t node, bool with_store = true) {
    auto tallies = facade(node).entities<Key>("tally", make_tally<Key>,
                                              {.store = with_store ? store : nullptr});
    world.advance(1s);
    return tallies.value();
  }

  /// Writes a row with an int32 key, and stops its only host.
  void run_earlier_cluster() {
    BOOST_TEST(nodes[2]->ask<int>(host<int>(2), 7, 5).value() == 5);
    const auto stopped = nodes[2]->stop();
    world.advance(10s);
    BOOST_TEST(stopped.code() == errc::none);
  }

  entity_census stats_of(std::size_t node) { return facade(0).entities_of().value().at(node); }

  std::shared_ptr<table_store> store = std::make_shared<table_store>();
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(key_type_check, tally_nodes)

BOOST_AUTO_TEST_CASE(refuses_another_key_type_until_the_operator_changes_the_record) {
  run_earlier_cluster();
  BOOST_CHECK(store->key_type == "int32");
  const auto events = nodes[0]->subscribed();
  const auto tallies = host<std::string>(0);
  const auto refused = nodes[0]->ask<int>(tallies, std::string{"7"}, 1);
  world.advance(10s);
  BOOST_TEST((refused.arrived() && refused.code() != errc::none));
  const std::string reason = "its key type is string, but table 1 has the key type int32; restart";
  BOOST_TEST(mentions(stats_of(0).problem, reason), stats_of(0).problem);
  BOOST_TEST(
      std::ranges::count_if(events.told<gossip_input_refused>(),
                            [&](const auto& event) { return mentions(event.reason, reason); })
      == 1);
  BOOST_TEST(store->rows.size() == 1U);
  store->key_type = "string";
  world.advance(2s);
  BOOST_TEST(nodes[0]->ask<int>(tallies, std::string{"7"}, 1).value() == 1);
  BOOST_TEST(stats_of(0).problem == "");
}

BOOST_AUTO_TEST_CASE(parses_the_stored_keys_if_no_key_type_is_recorded) {
  run_earlier_cluster();
  store->key_type.reset();
  (void)host<std::string>(0);
  BOOST_TEST(mentions(stats_of(0).problem, "keys of another type (1 of 1"), stats_of(0).problem);
  BOOST_TEST(!store->key_type);
  BOOST_TEST(nodes[1]->ask<int>(host<int>(1), 7, 1).value() == 6);
  BOOST_CHECK(store->key_type == "int32");
}

// A `char` in a key is the first on x86-64, and the second on ARM.
BOOST_AUTO_TEST_CASE(treats_signed_and_unsigned_bytes_alike) {
  store->key_type = "uint8";
  const auto first = host<std::int8_t>(0);
  BOOST_TEST(nodes[0]->ask<int>(first, std::int8_t{7}, 5).value() == 5);
  const auto second = host<std::uint8_t>(1);
  world.advance(5s);
  BOOST_TEST((stats_of(0).slots > 0 && stats_of(1).slots > 0));
  BOOST_TEST(nodes[1]->ask<int>(second, std::uint8_t{7}, 1).value() == 6);
  BOOST_TEST(facade(2).entities<std::uint8_t>("tally").has_value());
}

BOOST_AUTO_TEST_CASE(settles_on_one_sign_when_hosts_start_together) {
  BOOST_REQUIRE(facade(0).entities<std::int8_t>("tally", make_tally<std::int8_t>));
  (void)host<std::uint8_t>(1, false);
  world.advance(10s);
  BOOST_TEST((stats_of(0).slots > 0 && stats_of(1).slots > 0));
  BOOST_TEST(stats_of(0).slots + stats_of(1).slots == 4096U);
}

BOOST_AUTO_TEST_CASE(tells_containers_apart_by_their_elements) {
  BOOST_TEST(key_type_of<std::vector<std::int32_t>>() == "list (list+int32)");
  BOOST_TEST(key_type_of<std::vector<std::int64_t>>() == "list (list+int64)");
}

BOOST_AUTO_TEST_CASE(does_not_depend_on_the_variables_that_a_key_is_read_into) {
  const auto describe = [](bool is_flag_set, char marker) {
    std::vector<std::int32_t> parts;
    return describe_key_type([&](caf::serializer& sink) { return detail::apply(sink, parts); },
                             [&](caf::deserializer& source) {
                               (void)detail::apply(source, is_flag_set);
                               (void)compat::apply_raw(source, &marker, 1);
                               return is_flag_set || marker != 0 ? detail::apply(source, parts)
                                                                 : caf::error{};
                             });
  };
  BOOST_TEST(describe(true, 0) == describe(false, 0));
  BOOST_TEST(describe(false, 1) == describe(false, 0));
}

BOOST_AUTO_TEST_CASE(parses_a_limited_number_of_keys) {
  const host_key_type numbers{"tally", "digits", [](const std::string& key) { return key != "x"; }};
  store->rows["x"] = {"state", 1};
  for (std::size_t key = 1; key < parsed_keys_max; ++key)
    store->rows[std::to_string(key)] = {"state", 1};
  BOOST_TEST(mentions(error_text(verify_key_type(*store, numbers)), "1 of 4096 checked"));
  store->rows["0"] = {"state", 1};
  BOOST_TEST(verify_key_type(*store, numbers).has_value());
}

BOOST_AUTO_TEST_CASE(lets_a_host_start_when_the_database_returns) {
  store->is_down = true;
  const auto tallies = host<int>(0);
  world.advance(10s);
  BOOST_TEST(mentions(stats_of(0).problem, "the key type from table 1: no route"));
  const auto waiting = nodes[0]->ask<int>(tallies, 7, 5);
  store->is_down = false;
  world.advance(2s);
  BOOST_TEST(waiting.value() == 5);
}

BOOST_AUTO_TEST_CASE(needs_no_database_beside_a_host_that_agrees) {
  (void)host<int>(0);
  store->is_down = true;
  (void)host<int>(1);
  BOOST_TEST(stats_of(1).slots > 0U);
}

BOOST_AUTO_TEST_CASE(records_nothing_for_a_host_that_the_others_exclude) {
  (void)host<int>(0, false);
  (void)host<std::string>(1);
  world.advance(5s);
  BOOST_TEST(!store->key_type);
  BOOST_TEST((facade(0).is_ready() && !facade(1).is_ready()));
}

BOOST_AUTO_TEST_CASE(keeps_a_host_without_the_store_ready_only_if_it_came_first) {
  (void)host<int>(0, false);
  (void)host<int>(1);
  (void)host<int>(2, false);
  world.advance(5s);
  BOOST_TEST((facade(0).is_ready() && facade(1).is_ready()));
  BOOST_TEST(!facade(2).is_ready());
}

BOOST_AUTO_TEST_CASE(
    delays_the_readiness_of_a_host_that_adds_a_store_and_the_leave_of_the_last_host) {
  BOOST_TEST(nodes[1]->ask<int>(host<int>(1, false), 7, 5).value() == 5);
  store->is_down = true;
  const auto tallies = host<int>(0);
  BOOST_TEST((!facade(0).is_ready() && facade(1).is_ready()));
  world.advance(500ms);
  const auto stopped = nodes[1]->stop();
  world.advance(300ms);
  store->is_down = false;
  world.advance(10s);
  BOOST_TEST(stopped.code() == errc::none);
  BOOST_TEST(facade(0).is_ready());
  BOOST_TEST(nodes[0]->ask<int>(tallies, 7, 0).value() == 5);
  BOOST_TEST(store->rows.size() == 1U);
}

BOOST_AUTO_TEST_CASE(fails_the_leave_of_the_last_host_if_it_never_ends) {
  BOOST_TEST(nodes[1]->ask<int>(host<int>(1, false), 7, 5).value() == 5);
  store->is_down = true;
  (void)host<int>(0);
  const auto stopped = nodes[1]->stop();
  world.advance(30s);
  BOOST_TEST(mentions(stopped.text(), "neither handed over nor saved"));
}

BOOST_AUTO_TEST_CASE(does_not_delay_the_leave_of_a_host_without_states) {
  (void)host<int>(1, false);
  store->is_down = true;
  (void)host<int>(0);
  const auto stopped = nodes[1]->stop();
  world.advance(500ms);
  BOOST_TEST(stopped.arrived());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
