// A durable message commits with its sender, and changes its receiver once.
#include <stdexcept>
#include <string>

#include <boost/test/unit_test.hpp>

#include "tests/actors/entities/keyed/bank_nodes.hpp"
#include "tests/support/captured_stderr.hpp"

namespace caf_gossip::test {

namespace {

/// "send X" debits the sender, and sends the command X to account 9, which appends a digit.
struct messaging_bank : bank_nodes {
  messaging_bank() {
    on_command = [this](ledger_actor* self, const std::string& command,
                        int digit) -> caf::result<int> {
      if (command.starts_with("send ")) {
        balance_of(self) -= digit;
        send_durable(self, receivers ? receivers : entities_handle_of(self), 9, command.substr(5),
                     digit);
      }
      if (is_broken && (command == "poison" || command == "send and throw"))
        throw std::runtime_error{"broken"};
      if (command == "refuse" || (command == "returned by 9" && digit == 0 && is_broken))
        return to_caf({errc::application_error, "closed"});
      if (command == "send and quit")
        self->quit();
      else if (command == "returned by 9")
        balance_of(self) += 100 * digit;
      else if (!command.starts_with("send "))
        balance_of(self) = 10 * balance_of(self) + digit;
      return 0;
    };
  }

  bool is_broken = true;
  caf::actor receivers;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(durable_messages, messaging_bank)

BOOST_AUTO_TEST_CASE(arrive_in_order_and_only_from_committed_turns) {
  add_host();
  add_host();
  int sender = 1;
  while (facade(0).owner("account", sender) == facade(0).owner("account", 9))
    ++sender;
  const auto start = world.now();
  for (int digit = 1; digit <= 4; ++digit)
    compat::tell(accounts, sender, "send digit", digit);
  BOOST_TEST(call(accounts, sender, "send and throw", 5).code() == errc::entity_failed);
  call(accounts, sender, "send and quit", 6);
  BOOST_TEST(balance(9) == 12346);
  BOOST_TEST((world.now() == start), "only a hint is this fast");
  BOOST_TEST(rows("inbox") == 0);
}

BOOST_AUTO_TEST_CASE(a_refused_message_returns_once) {
  add_host();
  call(accounts, 1, "send refuse", 5);
  BOOST_TEST(balance(1) == 495);
  call(accounts, 1, "send refuse", 0);
  world.advance(5s);
  BOOST_TEST(rows("inbox") == 1);
  BOOST_TEST(balance(9) == 0);
  is_broken = false;
  world.advance(5s);
  BOOST_TEST(rows("inbox") == 0);
}

BOOST_AUTO_TEST_CASE(wait_for_the_host_of_another_type) {
  add_host();
  receivers = facade(1).entities<int>("audit").value();
  CAF_GOSSIP_FAILS_WITH(call(accounts, 1, "send digit", 1), "no member hosts");
  host(add_node(), "audit");
  call(accounts, 1, "send refuse", 1);
  await(nodes[2]->stop());
  world.advance(2s);
  BOOST_TEST(call(accounts, 1, "send digit", 2).code() == errc::none);
  host(add_node(), "audit");
  world.advance(8s);
  BOOST_TEST(await(nodes[1]->ask<int>(receivers, 9, 0)).value() == 2);
  BOOST_TEST(balance(1) == 97);
}

BOOST_AUTO_TEST_CASE(poison_delays_only_its_sender_and_is_parked) {
  options.on_poison = poison_policy::overtake;
  add_host();
  call(accounts, 1, "send poison", 1);
  call(accounts, 1, "send digit", 2);
  call(accounts, 2, "send digit", 3);
  world.advance(2s);
  BOOST_TEST(balance(9) == 3);
  BOOST_TEST(facade(0).entities_of("account").value().at(0).inbox_messages == 2U);
  world.advance(160s);
  BOOST_TEST(balance(9) == 32);
  is_broken = false;
  restart(1);
  BOOST_TEST(region(1).stats().parked_messages == 1U);
  BOOST_TEST(region(1).parked().size() == 1U);
  BOOST_TEST(region(1).resume_parked(std::nullopt, nullptr) == 1U);
  world.advance(1s);
  BOOST_TEST(balance(9) == 321);
}

BOOST_AUTO_TEST_CASE(a_parked_message_is_printed_once_without_a_log) {
  const captured_stderr output;
  add_host();
  call(accounts, 1, "send poison", 1);
  world.advance(10min);
  const auto text = output.text();
  BOOST_TEST(mentions(text, "`gossipctl messages list account --state parked`"), text);
  BOOST_TEST(text.find("parked 1 more") == text.rfind("parked 1 more"), text);
}

BOOST_AUTO_TEST_CASE(a_type_chooses_its_attempts_and_keeps_the_order_behind_poison) {
  options.message_attempts = 2;
  add_host();
  call(accounts, 1, "send poison", 1);
  call(accounts, 1, "send digit", 2);
  world.advance(2s);
  BOOST_TEST(rows("inbox WHERE mark = 3 AND attempts = 2") == 1);
  BOOST_TEST(mentions(sql("SELECT last_error FROM caf_gossip_inbox WHERE mark = 3"), "broken"));
  is_broken = false;
  restart(1);
  call(accounts, 2, "send digit", 3);
  BOOST_TEST(balance(9) == 3);
  BOOST_TEST(region(1).resume_parked(std::nullopt, nullptr) == 1U);
  world.advance(1s);
  BOOST_TEST(balance(9) == 312);
  options.message_attempts = 0;
  const auto make = [](ledger_actor*, int) -> caf::behavior { return {[](int) {}}; };
  BOOST_TEST(mentions(error_text(facade(1).entities<int>("other", make, options)),
                      "`message_attempts` must be 1 or more"));
}

BOOST_AUTO_TEST_CASE(a_message_without_a_handler_or_activation_stays) {
  options.message_attempts = 1;
  add_host();
  on_command = [](ledger_actor* self, const std::string&, int) {
    send_durable(self, entities_handle_of(self), 1, 0.5);
    send_durable(self, entities_handle_of(self), 9, 7);
    return 0;
  };
  balance(1);
  int failures = 0;
  on_activation = [&](ledger_actor*) { throw std::runtime_error{std::to_string(++failures)}; };
  call(accounts, 1, "send", 0);
  world.advance(2s);
  BOOST_TEST(failures == 2);
  on_activation = nullptr;
  world.advance(2s);
  BOOST_TEST(balance(9) == 7);
  BOOST_TEST(rows("inbox WHERE position = 1 AND mark = 0 AND attempts = 3") == 1);
}

BOOST_AUTO_TEST_CASE(an_unhandled_message_fails_no_open_request) {
  add_host();
  caf::typed_response_promise<int> promise;
  on_command = [&](ledger_actor* self, const std::string&, int) {
    send_durable(self, entities_handle_of(self), 1, 0.5);
    return promise = self->make_response_promise<int>();
  };
  const auto open = nodes[0]->ask<int>(accounts, 1, "send", 0);
  world.advance(2s);
  promise.deliver(7);
  BOOST_TEST(await(open).value() == 7);
}

BOOST_AUTO_TEST_CASE(a_full_inbox_fails_the_turn_of_its_sender) {
  options.inbox_max = 3;
  add_host();
  for (int digit = 1; digit <= 3; ++digit)
    call(accounts, 1, "send poison", digit);
  CAF_GOSSIP_FAILS_WITH(call(accounts, 1, "send digit", 4), "inbox_max is 3");
  BOOST_TEST(balance(1) == -6);
  world.advance(2s);
  const auto findings = facade(1).get_map_state(entity_faults_key, "account").value().value();
  BOOST_TEST(mentions({findings.begin(), findings.end()}, "entity 9 has a backlog"));
  is_broken = false;
  world.advance(2s);
  call(accounts, 1, "send digit", 5);
  BOOST_TEST(balance(9) == 1235);
}

BOOST_AUTO_TEST_CASE(a_retried_message_may_send_to_a_full_inbox) {
  options.inbox_max = 3;
  add_host();
  for (int digit = 1; digit <= 2; ++digit)
    call(accounts, 1, "send poison", digit);
  call(accounts, 2, "send send digit", 1);
  world.advance(2s);
  BOOST_TEST(balance(9) == -9);
}

BOOST_AUTO_TEST_CASE(a_deleted_sender_gets_an_error) {
  std::string refusal;
  on_command = [&](ledger_actor* self, const std::string&, int) {
    self->quit();
    compat::request(self, entities_handle_of(self), 9s, 2, 0).then([&, self](int) {
      refusal = error_text(send_durable(self, entities_handle_of(self), 9, 1));
    });
    return 0;
  };
  add_host();
  call(accounts, 1, "close", 0);
  BOOST_TEST(mentions(refusal, "before entity_ends and the deletion"), refusal);
  BOOST_TEST(balance(9) == 0);
}

BOOST_AUTO_TEST_CASE(a_message_that_could_not_arrive_fails_its_turn) {
  add_host();
  const auto send_to = [&](const std::string& type, const entity_options& settings) {
    options = settings;
    host(*nodes[0], type);
    receivers = facade(1).entities<int>(type).value();
    return call(accounts, 1, "send digit", 1);
  };
  CAF_GOSSIP_FAILS_WITH(call(accounts, 1, "send " + std::string(4 << 20, 'x'), 1), "the limit is");
  CAF_GOSSIP_FAILS_WITH(send_to("behind", {.store = options.store, .save_after = 1s}),
                        "needs write-through");
  CAF_GOSSIP_FAILS_WITH(send_to("memory", {}), "the sender's database");
  CAF_GOSSIP_FAILS_WITH(send_to("apart", {.store = sqlite_store::open(":memory:").value()}),
                        "the sender's database");
  BOOST_TEST(balance(1) == 0);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
