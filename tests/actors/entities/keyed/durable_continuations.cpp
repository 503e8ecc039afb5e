// The handler of a durable message may ask other actors before it changes the state or refuses.
#include <cstddef>
#include <functional>
#include <stdexcept>
#include <string>
#include <unordered_map>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/inbox/message_history.hpp"
#include "caf_gossip/reminders.hpp"
#include "tests/actors/entities/keyed/bank_nodes.hpp"

namespace caf_gossip::test {

namespace {

/// Account 1 pays account 9, which runs `on_payment`. Account 5 responds through `approvals`.
struct approving_bank : bank_nodes {
  using promise = caf::typed_response_promise<int>;

  approving_bank() {
    options.restart_on_exception = false;
    on_activation = [](ledger_actor* self) { balance_of(self) += balance_of(self) == 0 ? 100 : 0; };
    on_command = [this](ledger_actor* self, const std::string& command,
                        int amount) -> caf::result<int> {
      if (command == "approve")
        return approvals.emplace_back(self->make_response_promise<int>());
      if (command == "grant")
        approvals.at(static_cast<std::size_t>(amount)).deliver(0);
      if (command == "deny")
        refuse(approvals.back());
      if (command == "payment") {
        auto result = self->make_response_promise<int>();
        on_payment(self, amount, result);
        return result;
      }
      if (command == "pay")
        send_durable(self, entities_handle_of(self), 9, std::string{"payment"}, amount);
      return balance_of(self) += command == "pay" ? -amount : amount;
    };
    add_host();
  }

  static void after_approval(ledger_actor* self, const std::function<void()>& next) {
    compat::request(self, entities_handle_of(self), 60s, 5, "approve", 0).then([next](int) {
      next();
    });
  }
  void approve(std::size_t index) {
    call(accounts, 5, "grant", static_cast<int>(index));
    world.advance(2s);
  }
  /// Makes a keyed call to account 3.
  void credit(ledger_actor* self, int amount) {
    compat::request(self, once(entities_handle_of(self)), 60s, 3, amount)
        .then([](int) {},
              [this](const caf::error& failure) { failures += from_caf(failure).text; });
  }
  static void refuse(promise result) {
    result.deliver(to_caf({errc::application_error, "closed"}));
  }

  std::function<void(ledger_actor*, int, const promise&)> on_payment =
      [](ledger_actor* self, int amount, const promise&) {
        after_approval(self, [=] { balance_of(self) += amount; });
      };
  std::vector<promise> approvals;
  std::string failures;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(durable_continuations, approving_bank)

BOOST_AUTO_TEST_CASE(a_message_stays_until_its_change_and_requests_pass_it) {
  call(accounts, 1, "pay", 7);
  call(accounts, 1, "pay", 20);
  BOOST_TEST(call(accounts, 9, 1).value() == 101);
  BOOST_TEST(approvals.size() == 1U);
  BOOST_TEST(rows("inbox") == 2);
  approve(0);
  BOOST_TEST(balance(9) == 108);
  await(nodes[1]->stop());
  add_host();
  world.advance(2s);
  approve(2);
  BOOST_TEST(balance(9) == 128);
  BOOST_TEST(rows("inbox") == 0);
}

BOOST_AUTO_TEST_CASE(an_unhandled_error_of_a_request_retries_the_message) {
  call(accounts, 1, "pay", 7);
  call(accounts, 5, "deny", 0);
  world.advance(2s);
  approve(1);
  BOOST_TEST(balance(9) == 107);
}

BOOST_AUTO_TEST_CASE(timeouts_never_park_a_message_but_error_responses_do) {
  options.message_attempts = 1;
  await(nodes[1]->stop());
  add_host();
  on_payment = [](ledger_actor* self, int, const promise&) {
    compat::request(self, entities_handle_of(self), 2s, 5, "approve", 0)
        .then([](int) {}, [](const caf::error&) { throw std::runtime_error{"timed out"}; });
  };
  call(accounts, 1, "pay", 7);
  BOOST_REQUIRE(world.advance_until([&] { return approvals.size() == 3; }));
  BOOST_TEST(rows("inbox WHERE mark = 0 AND attempts = 2") == 1);
  call(accounts, 5, "deny", 0);
  BOOST_TEST(rows("inbox WHERE mark = 3") == 1);
}

BOOST_AUTO_TEST_CASE(a_suspect_has_the_mark_that_parks_only_during_its_turns) {
  std::string marks;
  const auto note_mark = [&] { marks += std::to_string(rows("inbox WHERE mark = 2")); };
  call(accounts, 1, "pay", 7);
  await(nodes[1]->stop());
  const detail::message_history history{.level = detail::suspicion::in_turn};
  (void)sql("UPDATE caf_gossip_inbox SET mark = 1, evidence = " + std::to_string(history.packed()));
  on_payment = [&](ledger_actor* self, int amount, const promise&) {
    note_mark();
    after_approval(self, [&, self, amount] {
      note_mark();
      balance_of(self) += amount;
    });
    compat::request(self, entities_handle_of(self), 60s, 5, "approve", 0).await([&](int) {
      note_mark();
    });
  };
  add_host();
  world.advance(3s);
  for (const auto index : {1U, 2U}) {
    note_mark();
    approve(index);
  }
  BOOST_TEST(marks == "10011");
  BOOST_TEST(balance(9) == 107);
}

BOOST_AUTO_TEST_CASE(a_failed_attempt_leaves_no_continuation) {
  on_payment = [this](ledger_actor* self, int amount, const promise&) {
    if (approvals.empty())
      after_approval(self, [] { throw std::runtime_error{"broken"}; });
    after_approval(self, [=] { balance_of(self) += amount; });
  };
  call(accounts, 1, "pay", 7);
  for (const auto index : {0U, 1U, 2U})
    approve(index);
  BOOST_TEST(balance(9) == 107);
}

BOOST_AUTO_TEST_CASE(a_continuation_returns_the_message_before_or_after_a_change) {
  for (const int change : {0, 1}) {
    on_payment = [change](ledger_actor* self, int, const promise& result) {
      balance_of(self) += change;
      after_approval(self, [result] { refuse(result); });
    };
    call(accounts, 1, "pay", 7);
    BOOST_TEST(rows("inbox") == 1 - change);
    approve(approvals.size() - 1);
    BOOST_TEST(balance(1) == 100);
    BOOST_TEST(rows("inbox") == 0);
  }
}

BOOST_AUTO_TEST_CASE(another_actor_returns_only_the_attempt_that_has_committed) {
  on_payment = [this](ledger_actor*, int, const promise& result) {
    if (approvals.push_back(result); approvals.size() == 1)
      throw std::runtime_error{"broken"};
  };
  call(accounts, 1, "pay", 7);
  world.advance(2s);
  refuse(approvals.at(0));
  refuse(approvals.at(1));
  world.advance(1s);
  BOOST_TEST(balance(1) == 100);
}

BOOST_AUTO_TEST_CASE(a_repeated_handler_repeats_its_keys) {
  int runs = 0;
  on_payment = [&](ledger_actor* self, int amount, promise result) {
    for (int count = 0; count < 2; ++count)
      compat::request(self, once(entities_handle_of(self)), 60s, 3, amount).then([](int) {});
    if (++runs % 2 == 1)
      throw std::runtime_error{"broken"};
    result.deliver(0);
  };
  call(accounts, 1, "pay", 7);
  world.advance(2s);
  BOOST_TEST(balance(3) == 114);
  for (int count = 0; count < 2; ++count)
    call(once(accounts, "key"), 9, "payment", 1);
  BOOST_TEST(runs == 4);
  BOOST_TEST(balance(3) == 116);
}

BOOST_AUTO_TEST_CASE(a_repeated_continuation_with_other_values_fails) {
  int runs = 0;
  on_payment = [&](ledger_actor* self, int, const promise&) {
    after_approval(self, [&, self] {
      credit(self, ++runs);
      after_approval(self, [] { throw std::runtime_error{"broken"}; });
    });
  };
  call(accounts, 1, "pay", 7);
  approve(0);
  approve(1);
  approve(2);
  BOOST_TEST(balance(3) == 101);
  BOOST_TEST(failures == "");
  const auto last_error = sql("SELECT last_error FROM caf_gossip_inbox");
  BOOST_TEST(mentions(last_error, "different request"), last_error);
}

BOOST_AUTO_TEST_CASE(a_join_repeats_its_keys_whichever_response_is_last) {
  int responses = 0;
  on_payment = [&](ledger_actor* self, int, const promise&) {
    credit(self, 1);
    for (int count = 0; count < 2; ++count)
      after_approval(self, [&, self] {
        if (++responses % 2 == 0)
          credit(self, 10);
        if (responses == 2)
          throw std::runtime_error{"broken"};
        if (responses == 4)
          after_approval(self, [this, self] { credit(self, 100); });
      });
  };
  call(accounts, 1, "pay", 7);
  for (const auto index : {0U, 1U, 3U, 2U, 4U})
    approve(index);
  BOOST_TEST(balance(3) == 211);
  BOOST_TEST(failures == "");
}

BOOST_AUTO_TEST_CASE(concurrent_continuations_need_keys_for_one_receiver) {
  on_payment = [this](ledger_actor* self, int, const promise&) {
    for (const int amount : {1, 10})
      after_approval(self, [this, self, amount] { credit(self, amount); });
  };
  call(accounts, 1, "pay", 7);
  approve(0);
  approve(1);
  BOOST_TEST(balance(3) == 101);
  BOOST_TEST(mentions(failures, "each needs a key"), failures);
}

BOOST_AUTO_TEST_CASE(a_call_with_a_generated_key_leaves_only_after_its_commit) {
  on_payment = [this](ledger_actor* self, int amount, promise result) {
    result.deliver(0);
    after_approval(self, [this, self, amount] {
      balance_of(self) += amount;
      credit(self, amount);
    });
  };
  call(once(accounts), 9, "payment", 7);
  approve(0);
  BOOST_TEST(balance(3) == 107);
  call(once(accounts), 9, "payment", 20);
  BOOST_TEST(sql("CREATE TRIGGER refuse BEFORE UPDATE ON caf_gossip_entities WHEN hex(NEW.key) "
                 "LIKE '%09%' BEGIN SELECT RAISE(ABORT, 'refused'); END")
             == "");
  approve(1);
  // The next activation has to store the report of the lost continuation.
  BOOST_TEST(sql("DROP TRIGGER refuse") == "");
  world.advance(60s);
  BOOST_TEST(balance(9) == 107);
  BOOST_TEST(balance(3) == 107);
  BOOST_TEST(mentions(sql("SELECT last_error FROM caf_gossip_inbox"), "interrupted work"));
}

BOOST_AUTO_TEST_CASE(a_generated_key_in_a_message_a_timer_or_a_reminder_waits_for_the_commit) {
  bool fails = true;
  on_command = [&](ledger_actor* self, const std::string& command, int amount) {
    if (command == "message")
      compat::send(self, caf::actor_cast<caf::actor>(self), std::string{"credit"}, amount);
    if (command == "timer")
      compat::send_after(self, caf::actor_cast<caf::actor>(self), 1s, std::string{"credit"},
                         amount);
    if (command == "reminder")
      set_reminder(self, "due", 1s, std::string{"credit"}, amount);
    if (command != "credit")
      return 0;
    credit(self, amount);
    if (fails)
      throw std::runtime_error{"broken"};
    return 0;
  };
  for (const auto* const command : {"message", "timer", "reminder"}) {
    call(accounts, 9, command, 7);
    world.advance(2s);
    BOOST_TEST(balance(3) == 100, command);
  }
  fails = false;
  world.advance(40s);
  BOOST_TEST(balance(3) == 107);
}

BOOST_AUTO_TEST_CASE(a_generated_key_leaves_after_a_deletion_and_after_entity_ends) {
  const auto make = [target = once(accounts)](ledger_actor* self, int) -> caf::behavior {
    return {[self, target](int amount) {
              if (amount > 0) {
                compat::send(self, target, 3, amount);
                self->quit();
              }
              return ++balance_of(self);
            },
            [self, target](entity_ends) { compat::send(self, target, 4, 1); }};
  };
  options.idle = 2s;
  const auto closing = facade(0).entities<int>("closing", make, options).value();
  call(closing, 1, 7);
  call(closing, 2, 0);
  world.advance(10s);
  BOOST_TEST(balance(3) == 107);
  BOOST_TEST(balance(4) == 101);
}

BOOST_AUTO_TEST_CASE(when_durable_continues_after_the_consumption) {
  int waiting = -1;
  on_payment = [&](ledger_actor* self, int, const promise&) {
    when_durable(self).then([&] { waiting = rows("inbox"); });
  };
  call(accounts, 1, "pay", 7);
  BOOST_TEST(waiting == 0);
}

BOOST_AUTO_TEST_CASE(a_rollback_also_undoes_a_late_refusal) {
  on_payment = [](ledger_actor* self, int amount, const promise& result) {
    balance_of(self) += amount;
    after_approval(self, [=] {
      balance_of(self) -= amount;
      refuse(result);
      throw std::runtime_error{"broken"};
    });
  };
  call(accounts, 1, "pay", 7);
  approve(0);
  BOOST_TEST(balance(1) == 93);
  BOOST_TEST(balance(9) == 107);
}

BOOST_AUTO_TEST_CASE(a_promise_can_be_delivered_outside_the_entity) {
  options = {};
  const auto approver = host(*nodes[1], "approver");
  on_payment = [&](ledger_actor* self, int, promise result) {
    compat::request(self, approver, 60s, 5, "approve", 0).then([result](int value) mutable {
      result.deliver(value);
    });
  };
  const auto response = nodes[0]->ask<int>(accounts, 9, "payment", 0);
  world.advance(1s);
  approvals.at(0).deliver(4);
  BOOST_TEST(await(response).value() == 4);
}

BOOST_AUTO_TEST_CASE(continuations_with_chosen_keys_repeat_in_any_order) {
  on_payment = [](ledger_actor* self, int, const promise&) {
    for (const int amount : {1, 10})
      after_approval(self, [=] {
        const auto key = idempotency_key(self).value() + std::to_string(amount);
        compat::request(self, once(entities_handle_of(self), key), 60s, 3, amount).then([](int) {});
      });
  };
  call(accounts, 1, "pay", 7);
  approve(0);
  call(accounts, 5, "deny", 0);
  world.advance(2s);
  approve(3);
  approve(2);
  BOOST_TEST(balance(3) == 111);
  BOOST_TEST(rows("inbox") == 0);
}

BOOST_AUTO_TEST_CASE(a_reloaded_hash_table_is_no_change) {
  using table = std::unordered_map<int, int>;
  const auto make = [this](caf::stateful_actor<table>* self, int) -> caf::behavior {
    compat::state_of(self) = {{1, 1}, {2, 2}, {3, 3}};
    return {[self](int) {
              send_durable(self, entities_handle_of(self), 1, true);
              return 0;
            },
            [this, self, runs = 0](bool) mutable {
              if (++runs == 1)
                throw std::runtime_error{"broken"};
              compat::request(self, accounts, 60s, 5, "approve", 0).then([](int) {});
            }};
  };
  call(facade(0).entities<int>("table", make, options).value(), 1, 0);
  world.advance(2s);
  BOOST_TEST(rows("inbox") == 1);
  approve(0);
  BOOST_TEST(rows("inbox") == 0);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
