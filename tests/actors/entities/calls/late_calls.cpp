/// A handler runs twice, and the receiver throws for one of its two calls. The other call may then
/// take effect after the continuation has recorded a refusal.
#include <chrono>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entity_context.hpp"
#include "tests/actors/entities/calls/scripted_payers.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

/// Each payer calls the type "stock" or the transaction "reserve", which no host has at first.
struct late_receivers : scripted_payers {
  static constexpr int orders = 20;
  static constexpr int declined = -1;

  late_receivers() {
    script = [this](payer_actor* self, int id, const std::string& command) -> caf::result<int> {
      if (command == "throw")
        throw std::runtime_error{"unrelated"};
      if (command == "send")
        return send_durable(self, entities_handle_of(self), id, std::string{"book"}) ? 0 : -1;
      auto node = cluster::of(self->system());
      const auto receiver = uses_transaction ? transaction(node, "reserve").value()
                                             : node.entities<int>("stock").value();
      auto promise = self->make_response_promise<int>();
      compat::request(self, once(receiver, patient), 3600s, id, id)
          .then([=](int) mutable { promise.deliver(compat::state_of(self) = confirmed); },
                [=](const caf::error& failure) mutable {
                  if (from_caf(failure).code == errc::entity_failed)
                    promise.deliver(compat::state_of(self) = declined);
                  else
                    promise.deliver(failure);
                });
      return promise;
    };
  }

  int reserve(int& stock, int id) {
    if (warm.insert(id).second)
      throw std::runtime_error{"the prices are not loaded yet"};
    return ++stock;
  }

  void add_receiver() {
    auto node = nodes.node("host-1");
    const auto make = [this](payer_actor* self, int) -> caf::behavior {
      return {[this, self](int id) {
        return id == 0 ? compat::state_of(self) : reserve(compat::state_of(self), id);
      }};
    };
    const auto stocks = node.entities<int>("stock", make, {.store = nodes.store()}).value();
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
  void book_with_key() {
    for_each_order([this](int id) {
      responses.push_back(
          nodes.request<int>(once(payers, "checkout", patient), id, std::string{"book"}));
    });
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

  struct totals {
    int false_refusals = 0;
    /// The stock is reserved, and the order is not confirmed.
    int late_calls = 0;
  };
  /// Each late call needs a report.
  totals check_orders() {
    std::set<std::string> reported;
    for (const auto& report : reports(nodes)) {
      BOOST_TEST(report.last_error.find("use request_durable") != std::string::npos);
      BOOST_TEST(reported.insert(report.id).second);
    }
    totals found;
    for_each_order([&](int id) {
      const auto order = nodes.call<int>(payers, id, 0);
      const auto stock = nodes.call<int>(nodes.entities<int>("stock"), id, 0);
      BOOST_TEST((stock == 1 || (stock == 0 && order != confirmed)), "order " << id);
      if (stock == 0 || order == confirmed)
        return;
      ++found.late_calls;
      found.false_refusals += order == declined ? 1 : 0;
      BOOST_TEST(reported.contains(std::to_string(id)), "order " << id << " has no report");
    });
    return found;
  }

  const once_options patient{.retry_for = 5min};
  bool uses_transaction = false;
  std::set<int> warm;
  test_cluster nodes{setup(), {.hosts = 1, .seed = 1}};
  caf::actor payers = nodes.entities<int>("payer");
  std::vector<test_response<int>> responses;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(late_calls, late_receivers)

BOOST_AUTO_TEST_CASE(a_chosen_key_that_its_host_remembers_commits_no_refusal) {
  book_with_key();
  nodes.advance(3500ms);
  restart_orders();
  // The first call has timed out once, and waits behind the second.
  nodes.advance(2s);
  add_receiver();
  const auto found = check_orders();
  BOOST_TEST(found.late_calls > 0);
  BOOST_TEST(found.false_refusals == 0);
}

BOOST_AUTO_TEST_CASE(a_chosen_key_that_has_run_at_another_host_is_reported) {
  uses_transaction = true;
  book_with_key();
  nodes.advance(1s);
  migrate_orders();
  add_receiver();
  BOOST_TEST(check_orders().false_refusals > 0);
}

BOOST_AUTO_TEST_CASE(a_durable_message_that_has_run_at_another_host_is_reported) {
  uses_transaction = true;
  for_each_order([this](int id) { nodes.call<int>(payers, id, std::string{"send"}); });
  nodes.advance(1s);
  migrate_orders();
  add_receiver();
  BOOST_TEST(check_orders().false_refusals > 0);
}

BOOST_AUTO_TEST_CASE(a_first_run_still_commits_its_refusal) {
  add_receiver();
  BOOST_TEST(nodes.call<int>(once(payers), 1, std::string{"book"}) == declined);
  BOOST_TEST(reports(nodes).empty());
  BOOST_TEST(nodes.call<int>(once(payers, "checkout"), 2, std::string{"book"}) == declined);
  nodes.advance(1min);
  BOOST_TEST(reports(nodes).size() == 1U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
