// Callers that withdraw their calls to a service, through the public test kit.
#include "caf_gossip/withdrawal.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/node/open_request.hpp"
#include "caf_gossip/entities/call_queue_key.hpp"
#include "caf_gossip/entity_context.hpp"
#include "caf_gossip/service.hpp"
#include "caf_gossip/test_kit.hpp"
#include "caf_gossip/transactional_store.hpp"
#include "seam/sending.hpp"
#include "tests/actors/test_kit/failure_text.hpp"

using namespace caf_gossip;
using namespace std::chrono_literals;
using test::check_contains, test::check_throws;

namespace {

struct purchase {
  /// The outcomes, such as "5=ok;" for the amount 5.
  std::string log;
  /// By amount.
  std::map<int, service_call> calls;
};

auto inspect(auto& f, purchase& x) {
  return compat::fields(f, x, "log", x.log, "calls", x.calls);
}

/// Returns the code of the withdrawal, if any.
std::string run_command(caf::stateful_actor<purchase>* self, const std::string& command,
                        int cents) {
  auto node = cluster::of(self->system());
  auto& call = compat::state_of(self).calls[cents];
  if (command.starts_with("charge"))
    (void)request_durable(self, service(node, "card").value(), std::tuple{0.5, cents}, cents);
  if (command == "ask an entity")
    (void)request_durable(self, node.entities<int>("order").value(), std::tuple{0.5, 0}, 9, true);
  if (command.starts_with("charge") || command.starts_with("ask"))
    call = last_service_call(self);
  auto copy = call;
  if (command.find("withdraw") == std::string::npos)
    return "";
  const auto result = withdraw(self, command.ends_with("a copy") ? copy : call);
  if (command.ends_with("and abort"))
    context_of(self).abort("aborted");
  return std::string{to_string(result ? errc::none : result.error().code)};
}

caf::behavior make_purchase(caf::stateful_actor<purchase>* self, int) {
  auto& log = compat::state_of(self).log;
  return {
      [self](const std::string& command, int cents) { return run_command(self, command, cents); },
      [&log](double, int cents, int) { log += std::to_string(cents) + "=ok;"; },
      [&log](double, int cents, const refused& refusal) {
        log += std::to_string(cents).append("=").append(to_string(refusal.code)).append(";");
      },
      [&log](bool) { return log; }};
}

struct withdrawing_shop {
  /// An attempt takes 10 s.
  caf::behavior make_attempt(caf::event_based_actor* self) {
    // A promise would keep this actor alive after a crash.
    const auto request = std::make_shared<std::optional<open_request>>();
    return {[=, this](const std::string&, int cents) {
              ++attempts[cents];
              compat::send_after(self, self, 10s, cents);
              request->emplace(*self->current_mailbox_element());
              return caf::delegated<int>{};
            },
            [=, this](int cents) {
              if (*request)
                (*request)->respond(is_down ? caf::make_message(to_caf({errc::unreachable, "down"}))
                                            : caf::make_message(cents));
            }};
  }

  host_setup setup() {
    return [this](cluster& node, const host_setup::store_ptr& store) {
      const auto spawn = [this](caf::actor_system& sys) {
        return sys.spawn([this](caf::event_based_actor* self, int) { return make_attempt(self); },
                         0);
      };
      BOOST_REQUIRE(service(node, "card", spawn, {store, 1, timeout}));
      BOOST_REQUIRE(
          node.entities<int>("order", make_purchase, {.store = store, .inbox_max = inbox_max}));
    };
  }

  static std::string command(test_cluster& nodes, const std::string& text, int cents, int id = 1) {
    return nodes.call<std::string>(once(nodes.entities<int>("order")), id, text, cents);
  }
  static std::string outcomes(test_cluster& nodes, int id = 1) {
    nodes.run();
    return nodes.call<std::string>(nodes.entities<int>("order"), id, true);
  }
  static message_query all_calls() { return {.type = "service:card", .selects_waiting = true}; }
  static std::vector<listed_message> queue(test_cluster& nodes) {
    return nodes.node().list_messages(all_calls()).value().messages;
  }

  std::chrono::milliseconds timeout = 30s;
  std::size_t inbox_max = 1000;
  bool is_down = false;
  /// By amount.
  std::map<int, int> attempts;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(withdrawals, withdrawing_shop)

BOOST_AUTO_TEST_CASE(a_waiting_call_is_never_made_and_a_running_call_wins) {
  test_cluster nodes{setup(), {.hosts = 2, .strict = true}};
  for (const int cents : {1, 2, 3})
    command(nodes, "charge", cents);
  command(nodes, "charge and withdraw", 4);
  for (const int cents : {1, 2})
    BOOST_TEST(command(nodes, "withdraw", cents) == "none");
  BOOST_TEST(outcomes(nodes) == "4=withdrawn;2=withdrawn;");
  const auto rows = queue(nodes);
  BOOST_TEST(
      (rows.size() == 3U && rows.back().kind == "withdrawal" && rows.back().content == "[]"));
  nodes.advance(1min);
  BOOST_TEST(outcomes(nodes) == "4=withdrawn;2=withdrawn;1=ok;3=ok;");
  BOOST_TEST((attempts == std::map<int, int>{{1, 1}, {3, 1}} && queue(nodes).empty()));
}

BOOST_AUTO_TEST_CASE(a_failed_attempt_leaves_the_outcome_unknown) {
  is_down = true;
  test_cluster nodes{setup(), {.hosts = 1, .strict = true}};
  command(nodes, "charge", 1);
  nodes.advance(1h);
  command(nodes, "withdraw", 1);
  const auto made = attempts[1];
  nodes.advance(10s);
  BOOST_TEST(outcomes(nodes) == "1=outcome_unknown;");
  is_down = false;
  nodes.advance(1h);
  BOOST_TEST((attempts[1] == made && queue(nodes).empty()));
}

BOOST_AUTO_TEST_CASE(a_response_after_the_timeout_is_no_second_outcome) {
  timeout = 2s;
  test_cluster nodes{setup(), {.hosts = 1, .strict = true}};
  command(nodes, "charge", 1);
  nodes.run();
  command(nodes, "withdraw", 1);
  BOOST_TEST(outcomes(nodes) == "");
  nodes.advance(1min);
  BOOST_TEST((outcomes(nodes) == "1=outcome_unknown;" && attempts[1] == 1));
}

BOOST_AUTO_TEST_CASE(an_interrupted_attempt_is_remembered) {
  for (const std::string fault : {"crash", "stop", "crash after a retry"}) {
    attempts.clear();
    is_down = true;
    test_cluster nodes{setup(), {.hosts = 1}};
    for (const int cents : {1, 2})
      command(nodes, "charge", cents);
    command(nodes, "withdraw", 1);
    nodes.run();
    if (fault.ends_with("retry"))
      BOOST_TEST(nodes.node().retry_messages(all_calls()).value().retried == 3U);
    command(nodes, "withdraw", 2);
    nodes.run();
    if (fault == "stop")
      nodes.stop("host-1");
    nodes.restart("host-1");
    nodes.advance(1min);
    BOOST_TEST(outcomes(nodes) == "2=withdrawn;1=outcome_unknown;",
               fault << ": " << outcomes(nodes));
    BOOST_TEST((attempts == std::map<int, int>{{1, 1}} && queue(nodes).empty()), fault);
  }
}

BOOST_AUTO_TEST_CASE(a_repeated_or_late_withdrawal_changes_nothing) {
  test_cluster nodes{setup(), {.hosts = 1, .strict = true}};
  BOOST_TEST(command(nodes, "withdraw", 1) == "invalid_state");
  for (const int cents : {1, 2})
    command(nodes, "charge", cents);
  for (const auto* text : {"withdraw a copy", "withdraw a copy", "withdraw"})
    BOOST_TEST(command(nodes, text, 1) == "none");
  BOOST_TEST(command(nodes, "withdraw", 1) == "invalid_state");
  command(nodes, "charge", 3);
  nodes.advance(25s);
  BOOST_TEST(command(nodes, "withdraw", 2) == "invalid_state");
  nodes.advance(1min);
  BOOST_TEST((outcomes(nodes) == "1=ok;2=ok;3=ok;" && queue(nodes).empty()));
}

BOOST_AUTO_TEST_CASE(a_withdrawal_without_its_call_is_removed) {
  test_cluster nodes{setup(), {.hosts = 1, .strict = true}};
  for (int cents = 1; cents <= 20; ++cents) // The record does not list so many requests.
    command(nodes, "charge", cents);
  nodes.advance(15s);
  for (const int cents : {1, 20})
    BOOST_TEST(command(nodes, "withdraw", cents) == "none");
  BOOST_TEST((outcomes(nodes) == "1=ok;20=withdrawn;" && queue(nodes).size() == 18U));
}

BOOST_AUTO_TEST_CASE(a_parked_or_held_call_is_refused) {
  test_cluster nodes{setup(), {.hosts = 1}};
  for (const int cents : {1, 2, 3, 4})
    command(nodes, "charge", cents);
  nodes.crash_all();
  auto& store = dynamic_cast<transactional_store&>(*nodes.store());
  const row_id inbox{"service:card", detail::call_queue_key()};
  const auto rows = store.load_inboxes(std::vector{inbox_query{inbox}}, {}).value().at(0);
  for (const auto& row : {rows.at(0), rows.at(1)})
    BOOST_REQUIRE(store.mark_messages(std::vector{
        mark_change{inbox, row.id, message_mark::parked, message_failure{4, "crash"}}}));
  nodes.restart_all();
  BOOST_REQUIRE(nodes.advance_until([&] { return attempts.contains(3); }));
  command(nodes, "withdraw", 2);
  BOOST_TEST(outcomes(nodes) == "2=outcome_unknown;");
  auto waiting = all_calls();
  waiting.selects_parked = false;
  waiting.timeout = 3s;
  check_contains(nodes.node().discard_messages(waiting).error().text, "discarded 0 and kept 2");
  command(nodes, "withdraw", 4);
  BOOST_TEST(outcomes(nodes) == "2=outcome_unknown;4=withdrawn;");
  nodes.advance(5min);
  BOOST_TEST((queue(nodes).size() == 1U && queue(nodes).at(0).is_parked));
  BOOST_TEST((!attempts.contains(2) && !attempts.contains(4)));
}

BOOST_AUTO_TEST_CASE(a_full_queue_takes_withdrawals) {
  inbox_max = 3;
  test_cluster nodes{setup(), {.hosts = 1}};
  for (int cents = 1; cents <= 3; ++cents, nodes.advance(1s))
    command(nodes, "charge", cents);
  check_throws("inbox_max is 3", [&] { command(nodes, "charge", 4); });
  command(nodes, "withdraw", 3);
  BOOST_TEST(outcomes(nodes) == "3=withdrawn;");
}

BOOST_AUTO_TEST_CASE(a_failed_turn_withdraws_nothing) {
  test_cluster nodes{setup(), {.hosts = 1}};
  for (const int cents : {1, 2})
    command(nodes, "charge", cents);
  check_throws("aborted", [&] { command(nodes, "withdraw and abort", 2); });
  check_throws("only a call to a service", [&] { command(nodes, "ask an entity", 3); });
  check_throws("call request_durable first", [&] { command(nodes, "ask nobody", 3); });
  nodes.advance(1min);
  BOOST_TEST(outcomes(nodes) == "1=ok;2=ok;");
}

BOOST_AUTO_TEST_CASE(the_outcome_is_true_after_a_fault_after_each_step) {
  const auto scenario = [&](test_cluster& nodes) {
    attempts.clear();
    for (const int cents : {1, 2})
      command(nodes, "charge", cents, cents);
    for (const int cents : {2, 1})
      command(nodes, "withdraw", cents, cents);
    nodes.end_faults(2min);
    for (const int cents : {1, 2}) {
      const auto outcome = outcomes(nodes, cents).substr(2);
      require_equal("a known outcome",
                    outcome == "ok;" || outcome == "withdrawn;" || outcome == "outcome_unknown;",
                    true);
      if (outcome != "outcome_unknown;")
        require_equal("an attempt", attempts.contains(cents), outcome == "ok;");
    }
    require_equal("the rows", queue(nodes).size(), 0);
  };
  const auto result = crash_after_each_step(setup(), scenario, {.hosts = 1},
                                            {{host_fault::crash, host_fault::stop}, 2});
  BOOST_TEST(result.runs >= 10U);
}

BOOST_AUTO_TEST_SUITE_END()
