/// A durable message gets the mark that can park it only when its entity can run it.
#include <algorithm>
#include <cstdint>
#include <string>
#include <variant>

#include <boost/test/unit_test.hpp>

#include "tests/support/entities/transactional_host.hpp"

namespace caf_gossip::test {

namespace {

struct host_with_suspect : transactional_host {
  void receive(const detail::entity_notice& notice) {
    core('a').receive(member_named('a'), notice, now);
    run();
  }

  /// The suspect waits 2 s for its previous owner.
  void find_suspect() {
    stored_message.mark = message_mark::suspected;
    receive({.hinted = {"anna"}});
  }

  void renew_loan(std::uint64_t number, duration span) {
    for (const auto end = now + span; now < end; pass(100ms))
      receive({.borrowed = {{"anna", number}}});
  }

  [[nodiscard]] bool is_isolated() const { return stored_message.mark == message_mark::isolated; }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(suspected_messages, host_with_suspect)

BOOST_AUTO_TEST_CASE(wait_for_the_loan_of_an_activation) {
  send('a', "anna", "x");
  find_suspect();
  renew_loan(1, 100ms);
  BOOST_REQUIRE(core('a').suspended("anna", now));
  renew_loan(1, 3s);
  BOOST_TEST(!is_isolated());
  pass(2s);
  BOOST_TEST(is_isolated());
}

BOOST_AUTO_TEST_CASE(overtake_a_suspension_that_is_only_requested) {
  send('a', "anna", "x");
  find_suspect();
  pass(1900ms);
  renew_loan(1, 300ms);
  BOOST_TEST(is_isolated());
  BOOST_TEST(!core('a').suspended("anna", now));
}

BOOST_AUTO_TEST_CASE(run_between_consecutive_loans_of_an_inactive_entity) {
  find_suspect();
  renew_loan(1, 3s);
  renew_loan(2, 100ms);
  BOOST_TEST(!is_isolated());
  receive({.released = {{"anna", 1}}});
  pass(100ms);
  BOOST_TEST(is_isolated());
  BOOST_TEST(running['a'].contains("anna"));
}

BOOST_AUTO_TEST_CASE(wait_for_a_passivation) {
  send('a', "anna", "x");
  ignores_passivation = true;
  pass(cfg.idle - 1s);
  find_suspect();
  pass(3s);
  BOOST_TEST(!is_isolated());
  core('a').terminated("anna");
  run();
  BOOST_TEST(is_isolated());
}

BOOST_AUTO_TEST_CASE(get_no_second_mark_while_their_shard_migrates) {
  send('a', "anna", "x");
  ignores_passivation = true;
  find_suspect();
  pass(1900ms);
  show("ab", "ab", "b");
  pass(500ms);
  BOOST_TEST(!is_isolated());
}

BOOST_AUTO_TEST_CASE(get_no_second_mark_while_a_neighbor_delays_the_migration) {
  std::string neighbor = "b";
  while (shard_of(neighbor, cfg.shards) != shard_of("anna", cfg.shards))
    neighbor += 'b';
  send('a', neighbor, "x");
  ignores_passivation = true;
  find_suspect();
  pass(1900ms);
  show("ab", "ab", "b");
  pass(500ms);
  BOOST_TEST(!is_isolated());
}

BOOST_AUTO_TEST_CASE(delay_a_loan_for_at_most_half_a_second) {
  const auto suspends_after = [this](duration span) {
    now += span;
    core('a').tick(now);
    return std::ranges::any_of(core('a').take_actions(), [](const auto& action) {
      return std::holds_alternative<entity_action::suspend>(action);
    });
  };
  find_suspect();
  pass(3s);
  BOOST_REQUIRE(is_isolated());
  receive({.borrowed = {{"anna", 1}}});
  BOOST_TEST(!suspends_after(499ms));
  BOOST_TEST((core('a').next_deadline() <= now + 1ms));
  BOOST_TEST(suspends_after(1ms));
  BOOST_TEST(core('a').suspended("anna", now));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
