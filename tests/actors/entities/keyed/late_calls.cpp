/// A key is sent twice, and the receiver throws for one of the two calls. The other call can still
/// take effect, so no caller may get a definite failure.
#include <chrono>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entity_context.hpp"
#include "tests/actors/entities/keyed/scripted_payers.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

/// Each payer calls the type "stock" or the transaction "reserve", which no host has at first.
struct late_receivers : scripted_payers {
  static constexpr int orders = 20;
  static constexpr int declined = -1;
  static constexpr int claimed = 1;

  late_receivers() {
    script = [this](payer_actor* self, int id, const std::string& command) -> caf::result<int> {
      if (command == "throw")
        throw std::runtime_error{"unrelated"};
      if (command == "send")
        return send_durable(self, entities_handle_of(self), id, std::string{"book"}) ? 0 : -1;
      if (command == "claim")
        return compat::state_of(self) = claimed;
      if (command == "reset")
        return compat::state_of(self) = 0;
      if (command == "claim and book")
        compat::state_of(self) = claimed;
      auto node = cluster::of(self->system());
      const auto receiver = uses_transaction ? transaction(node, "reserve").value()
                                             : node.entities<int>("stock").value();
      auto promise = self->make_response_promise<int>();
      const auto request =
          has_wrong_id_type ? caf::make_message(0.5, id) : caf::make_message(id, id);
      compat::request(self, once(receiver, patient), 3600s, request)
          .then([=](int) mutable { promise.deliver(compat::state_of(self) = confirmed); },
                [=](const caf::error& failure) mutable {
                  if (cause_of(failure) == errc::entity_failed || not_delivered(failure))
                    promise.deliver(compat::state_of(self) = declined);
                  else
                    promise.deliver(failure);
                });
      return promise;
    };
  }

  int reserve(int& stock, int id) {
    if (warm.insert(id).second || is_broken)
      throw std::runtime_error{"the prices are not loaded yet"};
    return ++stock;
  }

  void add_receiver() {
    auto node = nodes.node("host-1");
    const auto make = [this](payer_actor* self, int) -> caf::behavior {
      return {[this, self](int id) {
                return id == 0 ? compat::state_of(self) : reserve(compat::state_of(self), id);
              },
              [self](bool /*block*/) {
                ask(
                    self, slow_actor(self, 4s), 0, [] {}, true);
              }};
    };
    const auto stocks =
        node.entities<int>("stock", make, {.store = nodes.store(), .request_age_max = age_max})
            .value();
    const auto run = [this](const participant<int, int>& stock, int id) {
      return reserve(*stock, id);
    };
    BOOST_REQUIRE(transaction(node, "reserve", run, stocks));
    nodes.advance(2min);
  }

  template <class Action>
  static void for_each_order(const Action& action) {
    for (int id = 1; id <= orders; ++id)
      action(id);
  }
  void book_with_key(const std::string& command = "book") {
    for_each_order([&](int id) {
      responses.push_back(nodes.request<int>(once(payers, "checkout", patient), id, command));
    });
  }
  void send_to_orders(const std::string& command) {
    for_each_order([&](int id) { nodes.call<int>(payers, id, command); });
  }
  void restart_orders() {
    for_each_order([this](int id) {
      BOOST_TEST(nodes.request(payers, id, std::string{"throw"}).error_code()
                 == errc::entity_failed);
    });
  }

  /// The handoff times out, and the former owner keeps repeating its calls.
  void migrate_orders() {
    nodes.add_host();
    nodes.advance(2min);
  }

  int order(int id) { return nodes.call<int>(payers, id, 0); }
  int stock(int id) { return nodes.call<int>(nodes.entities<int>("stock"), id, 0); }
  void check_all_booked() {
    for_each_order([this](int id) {
      BOOST_TEST(order(id) == confirmed, "order " << id << " is " << order(id));
      BOOST_TEST(stock(id) == 1);
    });
    BOOST_TEST(reports(nodes).empty());
  }

  const once_options patient{.retry_for = 5min};
  bool uses_transaction = false;
  bool is_broken = false;
  bool has_wrong_id_type = false;
  std::chrono::milliseconds age_max{0};
  std::set<int> warm;
  test_cluster nodes{setup(), {.hosts = 1, .seed = 1}};
  caf::actor payers = nodes.entities<int>("payer");
  std::vector<test_response<int>> responses;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(late_calls, late_receivers)

BOOST_AUTO_TEST_CASE(a_durable_message_whose_first_host_returns_is_not_refused) {
  nodes.add_host();
  const auto absent = nodes.add_host();
  nodes.advance(10s);
  send_to_orders("send");
  nodes.advance(1s);
  nodes.partition({absent});
  nodes.advance(1min);
  add_receiver();
  nodes.heal_network();
  nodes.advance(2min);
  check_all_booked();
}

BOOST_AUTO_TEST_CASE(a_keyed_request_that_runs_again_at_its_host_is_not_refused) {
  book_with_key();
  nodes.advance(3500ms);
  restart_orders();
  // The first call has timed out once, and waits behind the second.
  nodes.advance(2s);
  add_receiver();
  check_all_booked();
}

BOOST_AUTO_TEST_CASE(a_keyed_request_that_runs_again_at_another_host_is_not_refused) {
  uses_transaction = true;
  book_with_key();
  nodes.advance(1s);
  migrate_orders();
  add_receiver();
  check_all_booked();
}

BOOST_AUTO_TEST_CASE(a_durable_message_that_runs_again_at_another_host_is_not_refused) {
  uses_transaction = true;
  send_to_orders("send");
  nodes.advance(1s);
  migrate_orders();
  add_receiver();
  check_all_booked();
}

BOOST_AUTO_TEST_CASE(work_that_commits_only_in_its_second_run_is_not_refused) {
  send_to_orders("claim");
  book_with_key("claim and book");
  nodes.advance(3500ms);
  send_to_orders("reset");
  restart_orders();
  nodes.advance(2s);
  add_receiver();
  for_each_order([this](int id) {
    BOOST_TEST(order(id) != declined);
    BOOST_TEST(stock(id) == 1);
  });
}

BOOST_AUTO_TEST_CASE(only_a_generated_key_gets_a_definite_failure) {
  is_broken = true;
  age_max = 1s;
  add_receiver();
  const auto stocks = nodes.entities<int>("stock");
  for (const auto& receiver : {stocks, nodes.transaction("reserve")}) {
    BOOST_TEST(nodes.request(once(receiver), 1, 1).error_code() == errc::entity_failed);
    const auto failure = nodes.request(once(receiver, "key"), 1, 1).error();
    BOOST_TEST(cause_of(failure) == errc::timeout);
    BOOST_TEST(from_caf(failure).text.find("prices are not loaded") != std::string::npos);
  }
  BOOST_TEST(nodes.call<int>(payers, 1, std::string{"book"}) == declined);

  nodes.call<void>(stocks, 1, true);
  const auto generated = nodes.request(once(stocks), 1, 1);
  const auto chosen = nodes.request(once(stocks, "key"), 1, 1);
  BOOST_TEST(not_delivered(generated.error()));
  BOOST_TEST(!not_delivered(chosen.error()));
  BOOST_CHECK(from_caf(chosen.error()).outcome == call_outcome::unknown);
  BOOST_TEST(chosen.error_code() == generated.error_code());
}

BOOST_AUTO_TEST_CASE(committed_work_outlasts_the_overload_of_its_receiver) {
  warm = {1};
  age_max = 1s;
  add_receiver();
  nodes.call<void>(nodes.entities<int>("stock"), 1, true);
  BOOST_TEST(nodes.call<int>(once(payers), 1, std::string{"claim and book"}) == confirmed);
  BOOST_TEST(reports(nodes).empty());
}

BOOST_AUTO_TEST_CASE(work_whose_receiver_always_throws_ends_and_can_finish_after_a_fix) {
  is_broken = true;
  add_receiver();
  nodes.call<int>(payers, 1, std::string{"send"});
  const auto failure = nodes.request(once(payers, "checkout"), 2, std::string{"book"}).error();
  BOOST_TEST(cause_of(failure) == errc::timeout);
  BOOST_TEST(from_caf(failure).text.find("prices are not loaded") != std::string::npos);
  nodes.advance(10min);
  const auto parked =
      nodes.node().list_messages({.type = "payer", .selects_waiting = false}).value().messages;
  BOOST_TEST_REQUIRE(parked.size() == 1U);
  BOOST_TEST(parked.front().last_error.find("prices are not loaded") != std::string::npos);

  is_broken = false;
  BOOST_TEST(nodes.node().retry_messages({"payer"}).value().retried == 1U);
  BOOST_TEST(nodes.call<int>(once(payers, "checkout"), 2, std::string{"book"}) == confirmed);
  nodes.advance(1min);
  BOOST_TEST(order(1) == confirmed);
}

BOOST_AUTO_TEST_CASE(a_release_that_cannot_make_the_call_does_not_decide_its_key) {
  add_receiver();
  has_wrong_id_type = true;
  nodes.call<int>(payers, 1, std::string{"send"});
  nodes.advance(5s);
  BOOST_TEST(order(1) == 0);
  const auto failure = nodes.request(once(nodes.entities<int>("stock"), "chosen"), 0.5, 1).error();
  BOOST_TEST(!not_delivered(failure));
  BOOST_CHECK(from_caf(failure).outcome == call_outcome::unknown);

  has_wrong_id_type = false;
  nodes.advance(10min);
  BOOST_TEST(order(1) == confirmed);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
