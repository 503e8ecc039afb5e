// What a migrating shard does with the work of its entities.
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/entity_core.hpp"
#include "tests/support/entities/core_cluster.hpp"

namespace caf_gossip::test {

namespace {

/// Member a runs the entity "anna", whose state is "0". Member c only sends.
struct busy_entity : core_cluster {
  busy_entity() {
    cfg.shards = 1;
    show("abc", "abc", "a");
    send('c', "anna", "0");
    blocked = {'a'};
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(shard_handoff, busy_entity)

BOOST_AUTO_TEST_CASE(takes_unread_messages_along_ahead_of_later_ones) {
  slowest_passivation = passivation_mode::finish;
  for (const auto* text : {"1", "2"})
    send('c', "anna", text);
  show("abc", "abc", "b");
  send('c', "anna", "3");
  pass(cfg.wait / 10 - 25ms);
  BOOST_TEST(response.empty());
  pass(25ms);
  BOOST_TEST(response == "0123");
  BOOST_TEST(rejected.empty());
}

BOOST_AUTO_TEST_CASE(passes_unread_messages_on_if_another_member_becomes_the_owner) {
  slowest_passivation = passivation_mode::finish;
  send('c', "anna", "1");
  show("abc", "abc", "b");
  show("b", "abc", "a"); // Member b withdraws its claim, and still gets the message.
  pass(cfg.wait / 10);
  BOOST_TEST(core('b').stats().waiting == 1U);
  show("abc", "abc", "c");
  BOOST_TEST(response == "01");
  BOOST_TEST(rejected.empty());
}

BOOST_AUTO_TEST_CASE(keeps_unread_messages_if_the_next_owner_is_replaced_before_it_runs) {
  slowest_passivation = passivation_mode::finish;
  send('c', "anna", "1");
  intercept = [](char from, char to, shard_message& message) {
    const auto* claim = std::get_if<shard_claim>(&message);
    return from != 'b' || to != 'c' || claim == nullptr || claim->shards.at(0).won_by == 0;
  };
  show("abc", "abc", "b");
  pass(cfg.wait / 10);
  BOOST_TEST(core('b').stats().waiting == 1U);
  show("abc", "abc", "c");
  intercept = nullptr;
  pass(1s);
  BOOST_TEST(response == "01");
  BOOST_TEST(rejected.empty());
}

BOOST_AUTO_TEST_CASE(keeps_unread_messages_if_the_owner_wants_the_shard_back_before_it_grants) {
  slowest_passivation = passivation_mode::finish;
  send('c', "anna", "1");
  intercept = [](char from, char to, shard_message& message) {
    const auto* claim = std::get_if<shard_claim>(&message);
    return from != 'b' || to != 'c' || claim == nullptr || claim->shards.at(0).won_by == 0;
  };
  show("abc", "abc", "b");
  show("a", "abc", "a");
  pass(cfg.wait / 10);
  BOOST_TEST(core('b').stats().waiting == 1U);
  blocked.clear();
  show("abc", "abc", "a");
  intercept = nullptr;
  pass(1s);
  BOOST_TEST(response == "01");
  BOOST_TEST(rejected.empty());
}

BOOST_AUTO_TEST_CASE(waits_for_a_busy_entity_and_keeps_one_way_messages_meanwhile) {
  slowest_passivation = passivation_mode::at_once;
  send('c', "anna", "1");
  show("abc", "abc", "b");
  send('c', "anna", "-2");
  send('c', "anna", "3");
  pass(cfg.handoff_timeout);
  BOOST_TEST((rejected == std::vector{errc::timeout}), "only the new request");
  BOOST_TEST(core('a').stats().stalled_shards == 1U);
  BOOST_TEST(core('b').stats().stalled_shards == 1U);
  pass(cfg.wait / 10);
  BOOST_TEST(response == "01-2");
  BOOST_TEST(core('b').stats().stalled_shards == 0U);
}

BOOST_AUTO_TEST_CASE(does_not_wait_for_a_busy_entity_beyond_half_of_a_leave) {
  slowest_passivation = passivation_mode::at_once;
  send('c', "anna", "1");
  core('a').begin_leave(4s, now);
  show("abc", "abc", "b");
  pass(2s - 25ms);
  BOOST_TEST(response.empty());
  pass(25ms);
  BOOST_TEST(response == "01");
}

BOOST_AUTO_TEST_CASE(rejects_an_inherited_message_that_could_overtake_nothing_any_more) {
  const auto inherit = [&](std::uint64_t epoch) {
    core('b').receive({{"anna", 0, epoch}, std::make_unique<text_payload>("x")}, now);
  };
  inherit(1); // of another epoch
  show("abc", "abc", "b");
  inherit(1); // too late
  send('c', "anna", "1");
  BOOST_TEST(response == "01");
  BOOST_TEST(rejected.size() == 2U);
}

BOOST_AUTO_TEST_CASE(refuses_a_state_with_which_the_shard_could_not_migrate) {
  cores.clear();
  blocked.clear();
  cfg.shard_bytes_max = 10'000;
  show("a");
  send('a', "anna", std::string(6000, 'x'));
  BOOST_TEST(core('a').fits_into_shard("anna", 9000));
  BOOST_TEST(core('a').fits_into_shard("bert", 3000));
  BOOST_TEST(!core('a').fits_into_shard("bert", 5000));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
