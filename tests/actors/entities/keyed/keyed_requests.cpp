// A keyed request takes effect once, and a repetition gets its response.
#include "tests/support/table_store.hpp"
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/keyed/call_retrier.hpp"
#include "caf_gossip/durable_requests.hpp"
#include "caf_gossip/entity_context.hpp"
#include "tests/actors/entities/keyed/bank_nodes.hpp"

namespace caf_gossip::test {

BOOST_FIXTURE_TEST_SUITE(keyed_requests, bank_nodes)

BOOST_AUTO_TEST_CASE(a_repetition_gets_the_stored_response) {
  const auto local = add_host();
  BOOST_TEST(call(once(accounts, "first"), 1, 5).value() == 5);
  BOOST_TEST(call(once(accounts), 1, 5).value() == 10);
  BOOST_TEST(call(once(accounts), 1, 5).value() == 15);
  BOOST_TEST(await(nodes[1]->ask<int>(once(local, "first"), 1, 5)).value() == 5);
  for (int round = 0; round < 2; ++round) {
    BOOST_TEST(call<void>(once(accounts, "void"), 1, caf::put_atom{}, 1).code() == errc::none);
    restart(1);
  }
  BOOST_TEST(call(once(accounts, "first"), 1, 5).value() == 5);
  CAF_GOSSIP_FAILS_WITH(call(once(accounts, "first"), 1, 6), "different request");
  BOOST_TEST(balance(1) == 16);
}

BOOST_AUTO_TEST_CASE(a_lost_response_is_retried_without_a_second_effect) {
  add_host();
  int runs = 0;
  on_command = [&](ledger_actor* self, const std::string&, int amount) {
    ++runs;
    world.wires->cut(nodes[0]->sys().node(), nodes[1]->sys().node());
    return balance_of(self) += amount;
  };
  BOOST_TEST(call(accounts, 1, "add", 1).code() != errc::none);
  BOOST_TEST(call(once(accounts), 1, "add", 5).value() == 6);
  BOOST_TEST(runs == 2);
}

BOOST_AUTO_TEST_CASE(a_request_waits_for_a_host_until_its_deadline) {
  const auto patient = nodes[0]->ask<int>(once(accounts), 1, 5);
  BOOST_TEST(call(once(accounts, {.retry_for = 5010ms}), 2, 5).code() == errc::timeout);
  add_host();
  BOOST_TEST(await(patient).value() == 5);
  BOOST_TEST(balance(2) == 0);
}

BOOST_AUTO_TEST_CASE(a_refusal_is_stored_and_an_exception_is_not) {
  add_host();
  std::set<std::string> keys;
  on_command = [&](ledger_actor* self, const std::string& command, int amount) -> caf::result<int> {
    keys.insert(idempotency_key(self).value_or("none"));
    if (balance_of(self) >= amount)
      return balance_of(self) -= amount;
    if (command == "throw")
      throw std::runtime_error{"overdrawn"};
    return to_caf({errc::timeout, "declined"});
  };
  BOOST_TEST(call(once(accounts, "a"), 1, "decline", 5).text() == "declined");
  BOOST_TEST(call(once(accounts, "b"), 1, "throw", 5).code() == errc::timeout);
  BOOST_TEST(as_conditional(options.store)->list_keys("account", {}, 9).value().empty());
  call(accounts, 1, 20);
  BOOST_TEST(call(once(accounts, "a"), 1, "decline", 5).code() == errc::timeout);
  BOOST_TEST(call(once(accounts, "b"), 1, "throw", 5).value() == 15);
  BOOST_TEST(keys.size() == 2U);
  call(accounts, 1, "decline", 1);
  BOOST_TEST(keys.contains("none"));
}

BOOST_AUTO_TEST_CASE(a_failed_turn_yields_to_a_receipt_that_was_committed_after_the_lookup) {
  add_host();
  int id = 0;
  for (const std::string ending :
       {"throw", "abort", "promise and throw", "promise and abort", "defer and throw"}) {
    on_command = [](ledger_actor*, const std::string&, int amount) { return amount; };
    BOOST_TEST(call(once(accounts, "key"), ++id, ending, 5).value() == 5);
    BOOST_TEST(sql("CREATE TABLE late AS SELECT * FROM caf_gossip_receipts").empty());
    BOOST_TEST(sql("DELETE FROM caf_gossip_receipts").empty());
    bool has_other_owner = false;
    on_command = [&](ledger_actor* self, const std::string&, int) {
      if (has_other_owner)
        BOOST_TEST(sql("INSERT INTO caf_gossip_receipts SELECT * FROM late").empty());
      if (ending.starts_with("promise"))
        (void)self->make_response_promise<int>();
      if (ending.starts_with("defer"))
        (void)reply_token<int>{}.defer(self);
      if (ending.ends_with("throw"))
        throw std::runtime_error{"already booked"};
      context_of(self).abort("already booked");
      return 0;
    };
    CAF_GOSSIP_FAILS_WITH(call(once(accounts, "key"), id, ending, 5), "already booked");
    has_other_owner = true;
    const auto response = call(once(accounts, "key"), id, ending, 5);
    BOOST_TEST((response.code() == errc::none && response.value() == 5), ending);
    BOOST_TEST(sql("DROP TABLE late").empty());
  }
}

BOOST_AUTO_TEST_CASE(a_failed_turn_is_not_reported_as_a_rollback_while_receipts_are_unreadable) {
  add_host();
  on_command = [&](ledger_actor*, const std::string&, int) -> int {
    BOOST_TEST(sql("ALTER TABLE caf_gossip_receipts RENAME TO unreadable").empty());
    throw std::runtime_error{"already booked"};
  };
  CAF_GOSSIP_FAILS_WITH(call(once(accounts, "key", {.retry_for = 1s}), 1, "book", 5),
                        "no such table");
}

BOOST_AUTO_TEST_CASE(a_receipt_outlives_its_entity_until_it_expires) {
  add_host();
  on_command = [](ledger_actor* self, const std::string&, int) {
    self->quit();
    return balance_of(self);
  };
  for (int round = 0; round < 2; ++round) {
    call(accounts, 1, 7 + round);
    BOOST_TEST(call(once(accounts, "close"), 1, "close", 0).value() == 7);
  }
  BOOST_TEST(balance(1) == 8);
  BOOST_TEST(sql("UPDATE caf_gossip_receipts SET expires_at = 1").empty());
  world.advance(9s);
  BOOST_TEST(rows("receipts") == 0);
}

BOOST_AUTO_TEST_CASE(a_duplicate_waits_for_a_promise_and_never_runs) {
  add_host();
  std::vector<caf::typed_response_promise<int>> promises;
  on_command = [&](ledger_actor* self, const std::string&, int amount) {
    balance_of(self) += amount;
    return promises.emplace_back(self->make_response_promise<int>());
  };
  const auto first = nodes[0]->ask<int>(once(accounts, "kept"), 1, "later", 5);
  const auto duplicate = nodes[0]->ask<int>(once(accounts, "kept"), 1, "later", 5);
  const auto dropped = nodes[0]->ask<int>(once(accounts, "dropped"), 1, "later", 1);
  world.advance(1s);
  BOOST_REQUIRE(promises.size() == 2U);
  promises[0].deliver(42);
  promises.clear();
  BOOST_TEST(await(first).value() == 42);
  BOOST_TEST(await(duplicate).value() == 42);
  CAF_GOSSIP_FAILS_WITH(await(dropped), "outcome is unknown");
  CAF_GOSSIP_FAILS_WITH(call(once(accounts, "dropped"), 1, "later", 1), "outcome is unknown");
  BOOST_TEST(balance(1) == 6);
}

BOOST_AUTO_TEST_CASE(a_failed_continuation_is_not_reported_as_a_rollback) {
  add_host();
  on_command = [](ledger_actor* self, const std::string&, int amount) {
    balance_of(self) += amount;
    auto promise = self->make_response_promise<int>();
    when_durable(self).then([promise]() mutable {
      promise.deliver(0);
      throw std::runtime_error{"broken"};
    });
    return promise;
  };
  CAF_GOSSIP_FAILS_WITH(call(once(accounts), 1, "later", 5), "outcome is unknown");
  BOOST_TEST(balance(1) == 5);
}

BOOST_AUTO_TEST_CASE(a_refusal_after_an_unknown_commit_leaves_the_outcome_open) {
  add_host();
  BOOST_TEST(call(once(accounts), 1, 1).value() == 1);
  sqlite_client blocker{path};
  BOOST_TEST(blocker.run("BEGIN IMMEDIATE").empty());
  const auto doubtful = nodes[0]->ask<int>(once(accounts), 1, 5);
  world.advance(1ms);
  BOOST_TEST(blocker
                 .run("CREATE TRIGGER refuse BEFORE INSERT ON caf_gossip_receipts BEGIN SELECT "
                      "RAISE(ABORT, 'refused'); END")
                 .empty());
  BOOST_TEST(blocker.run("COMMIT").empty());
  CAF_GOSSIP_FAILS_WITH(await(doubtful), "outcome is unknown");
  BOOST_TEST(call(once(accounts), 1, 5).code() == errc::invalid_argument);
}

BOOST_AUTO_TEST_CASE(the_requests_in_flight_are_limited) {
  const std::string content(call_retrier::bytes_max / 128, 'x');
  const auto unhosted = transaction(facade(0), "unhosted").value();
  for (int count = 1; count < 128; ++count)
    BOOST_TEST(!nodes[0]->ask<int>(unhosted, content, count).arrived());
  CAF_GOSSIP_FAILS_WITH(call(unhosted, content, 0), "bytes in flight");
}

BOOST_AUTO_TEST_CASE(a_wrong_use_fails_at_once) {
  add_host();
  const auto call_new_type = [&](const std::string& type, const entity_options& settings) {
    options = settings;
    return nodes[1]->ask<int>(once(host(*nodes[1], type)), 1, 5);
  };
  CAF_GOSSIP_FAILS_WITH(call(once(accounts, ""), 1, 5), "1 to 1024 bytes");
  CAF_GOSSIP_FAILS_WITH(call(once(accounts, std::string(1025, 'k')), 1, 5), "1 to 1024 bytes");
  CAF_GOSSIP_FAILS_WITH(call(once(accounts, {.key_lifetime = 1s}), 1, 5), "key_lifetime");
  CAF_GOSSIP_FAILS_WITH(call(once(accounts), "id", 5), "entity id");
  CAF_GOSSIP_FAILS_WITH(call(once(accounts), 1, accounts), "actor handle");
  CAF_GOSSIP_FAILS_WITH(call(once(accounts, "free"), 1, 0.5), "no handler");
  BOOST_TEST(call(once(accounts, "free"), 1, 5).value() == 5);
  CAF_GOSSIP_FAILS_WITH(call(once(facade(0).directory()), 1, 5), "needs a handle from");
  CAF_GOSSIP_FAILS_WITH(call_new_type("behind", {.store = options.store, .save_after = 1s}),
                        "needs write-through");
  CAF_GOSSIP_FAILS_WITH(call_new_type("memory", {}), "transactional_store");
  CAF_GOSSIP_FAILS_WITH(call_new_type("custom", {.store = std::make_shared<table_store>()}),
                        "transactional_store");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
