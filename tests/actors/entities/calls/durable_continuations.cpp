// The handler of a durable message may ask other actors before it changes the state or refuses.
#include <cstddef>
#include <functional>
#include <stdexcept>
#include <string>
#include <unordered_map>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "tests/actors/entities/calls/bank_nodes.hpp"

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
  static void refuse(promise result) {
    result.deliver(to_caf({errc::application_error, "closed"}));
  }

  std::function<void(ledger_actor*, int, const promise&)> on_payment =
      [](ledger_actor* self, int amount, const promise&) {
        after_approval(self, [=] { balance_of(self) += amount; });
      };
  std::vector<promise> approvals;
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

BOOST_AUTO_TEST_CASE(continuations_repeat_their_keys_in_any_order) {
  on_payment = [](ledger_actor* self, int, const promise&) {
    for (const int amount : {1, 10})
      after_approval(self, [=] {
        compat::request(self, once(entities_handle_of(self)), 60s, 3, amount).then([](int) {});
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
