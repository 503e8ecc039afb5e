// Durable requests to services and transactions, through the public test kit.
#include "caf_gossip/service.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <cstdint>
#include <cstdlib>
#include <functional>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <tuple>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/admin/entity_findings.hpp"
#include "actors/entities/node/open_request.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "caf_gossip/test_kit.hpp"
#include "caf_gossip/transactional_store.hpp"
#include "seam/sending.hpp"
#include "test_seam/standard_types.hpp"
#include "tests/actors/test_kit/failure_text.hpp"
#include "tests/support/temporary_folder.hpp"

using namespace caf_gossip;
using namespace std::chrono_literals;
using test::check_contains;

namespace {

using order_actor = caf::stateful_actor<std::string>;
using card_handle = service_handle<int, int>;
using account = participant<int, double>;

/// An order's state is the log of its responses.
struct store_front {
  void host(cluster& node, const std::shared_ptr<entity_store>& store) {
    options.store = bank_store ? bank_store : store;
    const auto run = [this](const std::string& key, int cents) {
      ++attempts[key];
      return charge(cents);
    };
    if (add_service)
      add_service(node);
    else
      BOOST_REQUIRE(service<card_handle>(node, "card", run, options));
    options.store = nullptr;
    const auto make_account = [](caf::stateful_actor<int>* self, double) {
      return caf::behavior{[self](bool) { return compat::state_of(self); }};
    };
    const auto accounts =
        node.entities<double>("account", make_account, {.store = bank_store ? bank_store : store})
            .value();
    const auto credit = [this](const std::vector<account>& payees, int cents) -> expected<int> {
      if (is_bank_closed)
        throw std::runtime_error{"closed"};
      for (const auto& payee : payees)
        *payee += cents;
      return cents < 0 ? fail(errc::application_error, "negative") : expected<int>{*payees.front()};
    };
    BOOST_REQUIRE(transaction(node, "credit", credit, accounts));
    BOOST_REQUIRE(
        node.entities<int>("order", make_order, {.store = store, .inbox_max = inbox_max}));
  }

  static caf::behavior make_order(order_actor* self, int) {
    const auto node = cluster::of(self->system());
    auto& log = compat::state_of(self);
    return {[=](int cents) {
              (void)request_durable(self, service<card_handle>(node, "card").value(),
                                    std::tuple{true}, cents);
            },
            [=](int count, int cents) {
              const std::vector<double> payees(static_cast<std::size_t>(count), 1);
              (void)request_durable(self, transaction(node, "credit").value(), std::tuple{true},
                                    payees, cents);
            },
            [=](const std::string& name) {
              (void)request_durable(self, service(node, name).value(), std::tuple{0.5});
            },
            [=](double /*rush*/, int count) {
              for (; count > 0; --count)
                (void)request_durable(self, service<card_handle>(node, "card").value(),
                                      std::tuple{true}, 0);
            },
            [&log](double) { log += "done;"; },
            [&log](bool, int result) { log += std::to_string(result) + ";"; },
            [&log](bool, const refused& refusal) { log += refusal.text + ";"; },
            [&log](bool) { return log; }};
  }

  host_setup setup() {
    return [this](cluster& node, const host_setup::store_ptr& store) { host(node, store); };
  }

  /// Of the service and the accounts, if they have a database of their own.
  std::shared_ptr<entity_store> bank_store;
  service_options options;
  std::size_t inbox_max = 1000;
  std::function<void(cluster&)> add_service;
  std::function<service_result<int>(int)> charge = [](int cents) { return cents + 1; };
  std::map<std::string, int> attempts;
  bool is_bank_closed = false;
};

template <class... Values>
void order(test_cluster& nodes, int id, Values... values) {
  nodes.call<void>(once(nodes.entities<int>("order")), id, values...);
}

std::string log_of(test_cluster& nodes, int id) {
  return nodes.call<std::string>(nodes.entities<int>("order"), id, true);
}

int balance(test_cluster& nodes) {
  return nodes.call<int>(nodes.entities<double>("account"), 1.0, true);
}

std::vector<listed_message> open_calls(test_cluster& nodes, const char* type = "service:card") {
  return nodes.node().list_messages({.type = type, .selects_waiting = true}).value().messages;
}

/// One line for each finding.
std::string doctor(test_cluster& nodes) {
  doctor_window<std::vector<entity_census>> window;
  std::vector<finding> findings;
  diagnose_entities(nodes.system(), window, false, findings);
  std::string text;
  for (const auto& found : findings)
    text += found.what + " -> " + found.advice + '\n';
  return text;
}

node_id service_host(test_cluster& nodes) {
  return nodes.node().describe_entity({{"service:card", "", "hex:calls:"}}).value().owner;
}

void move_service_to_new_host(test_cluster& nodes) {
  for (const auto previous = service_host(nodes); service_host(nodes) == previous;)
    nodes.add_host();
}

/// The ways in which a service gets another owner, or a second one.
enum class disruption : std::uint8_t { scale_out, crash, rolling_restart, restart_all, partition };

constexpr std::array disruptions{disruption::scale_out, disruption::crash,
                                 disruption::rolling_restart, disruption::restart_all,
                                 disruption::partition};

void disrupt(test_cluster& nodes, disruption kind) {
  const auto owner = service_host(nodes);
  switch (kind) {
    case disruption::scale_out:
      return move_service_to_new_host(nodes);
    case disruption::crash:
      return nodes.crash(owner);
    case disruption::rolling_restart:
      for (const auto& host : nodes.hosts()) {
        nodes.stop(host);
        nodes.restart(host);
      }
      return;
    case disruption::restart_all:
      return nodes.restart_all();
    case disruption::partition:
      return nodes.partition({owner});
  }
}

/// Its actors need 10 s for a call, but no time for the amount 1000.
struct slow_provider {
  void add(cluster& node, const service_options& options) {
    const auto make = [this](caf::event_based_actor* self, int) -> caf::behavior {
      // A promise would keep this actor alive after a crash.
      const auto requests = std::make_shared<std::multimap<int, open_request>>();
      return {[=, this](const std::string&, int cents) {
                peak = std::max(peak, ++started - finished);
                compat::send_after(self, self, cents == 1000 ? 0s : 10s, cents);
                requests->emplace(cents, *self->current_mailbox_element());
                return caf::delegated<int>{};
              },
              [=, this](int cents) {
                ++finished;
                auto request = requests->extract(requests->lower_bound(cents));
                if (cents < 0)
                  request.mapped().respond(caf::make_message(to_caf(refused{"declined"})));
                else
                  request.mapped().respond(caf::make_message(cents));
              }};
    };
    const auto spawn = [make](caf::actor_system& sys) { return sys.spawn(make, 0); };
    BOOST_REQUIRE(service<card_handle>(node, "card", spawn, options));
  }

  int started = 0;
  int finished = 0;
  int peak = 0;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(services, store_front)

BOOST_AUTO_TEST_CASE(only_refused_is_final) {
  int failures = 0;
  charge = [&](int cents) -> service_result<int> {
    if (cents < 0)
      return refused{"declined"};
    if (++failures == 1)
      throw std::runtime_error{"reset"};
    if (failures == 2)
      return fail(errc::application_error, "refused: try later");
    return cents;
  };
  test_cluster nodes{setup(), {.hosts = 1, .strict = true}};
  order(nodes, 1, 5);
  order(nodes, 1, -1);
  nodes.run();
  const auto call = open_calls(nodes).at(0);
  BOOST_TEST(call.last_error == "its function has thrown: reset");
  nodes.advance(5s);
  BOOST_TEST(log_of(nodes, 1) == "declined;5;");
  BOOST_TEST((attempts.size() == 2U && attempts[call.idempotency_key] == 3));
}

BOOST_AUTO_TEST_CASE(an_outage_of_days_ends_with_one_response_for_each_call) {
  options.retry_max = 6h;
  charge = [](int) { return fail(errc::unreachable, "down"); };
  test_cluster nodes{setup(), {.hosts = 1, .strict = true}};
  for (int id = 0; id < 10; ++id)
    order(nodes, id, id);
  nodes.advance(36h);
  nodes.restart_all();
  nodes.advance(36h);
  charge = [](int cents) { return cents; };
  nodes.advance(7h);
  for (int id = 0; id < 10; ++id)
    BOOST_TEST(log_of(nodes, id) == std::to_string(id) + ";");
  BOOST_TEST(attempts.size() == 10U);
}

BOOST_AUTO_TEST_CASE(the_concurrency_holds_while_hosts_join) {
  slow_provider provider;
  options.concurrency = 3;
  add_service = [&](cluster& node) { provider.add(node, options); };
  test_cluster nodes{setup(), {.hosts = 1}};
  for (int id = -1; id < 20; ++id)
    order(nodes, id, id);
  move_service_to_new_host(nodes);
  BOOST_TEST(provider.finished < 18);
  nodes.advance(80s);
  BOOST_TEST((provider.peak == 3 && provider.started == 21));
  BOOST_TEST(log_of(nodes, -1) + log_of(nodes, 19) == "declined;19;");
}

BOOST_AUTO_TEST_CASE(a_running_attempt_delays_no_other_when_the_service_moves) {
  for (const bool is_stop : {false, true}) {
    slow_provider provider;
    add_service = [&](cluster& node) { provider.add(node, options); };
    const auto patient = [](caf::actor_system_config& cfg) {
      caf::put(cfg.content, "gossip.leave-timeout", caf::timespan{1min});
    };
    test_cluster nodes{setup(), {.hosts = is_stop ? 2U : 1U, .configure = patient, .strict = true}};
    order(nodes, 1, 5);
    nodes.advance(100ms);
    const auto start = nodes.now();
    if (is_stop) {
      nodes.stop(service_host(nodes));
      BOOST_TEST(provider.finished == 1);
    } else {
      move_service_to_new_host(nodes);
      order(nodes, 2, 1000);
      BOOST_REQUIRE(nodes.advance_until([&] { return provider.finished > 0; }));
      BOOST_TEST((nodes.now() - start < 5s), (nodes.now() - start) / 1ms << " ms");
    }
    nodes.advance(1min);
    BOOST_TEST((log_of(nodes, 1) == "5;" && provider.started == (is_stop ? 1 : 2)));
  }
}

BOOST_AUTO_TEST_CASE(a_stop_that_cannot_wait_ends_its_leases) {
  slow_provider provider;
  add_service = [&](cluster& node) { provider.add(node, options); };
  const auto hasty = [](caf::actor_system_config& cfg) {
    caf::put(cfg.content, "gossip.leave-timeout", caf::timespan{4s});
  };
  test_cluster nodes{setup(), {.hosts = 2, .configure = hasty}};
  order(nodes, 1, 5);
  nodes.advance(100ms);
  nodes.stop(service_host(nodes));
  nodes.advance(12s);
  BOOST_TEST((log_of(nodes, 1) == "5;" && provider.started == 2));
}

BOOST_AUTO_TEST_CASE(a_thousand_calls_use_a_quota_of_20_a_second) {
  enum class remedy : std::uint8_t { none, pause, limit };
  inbox_max = 2000;
  for (const auto chosen : {remedy::none, remedy::pause, remedy::limit}) {
    options.calls_per_second = chosen == remedy::limit ? 20 : 0;
    test_cluster nodes{setup(), {.hosts = 1, .strict = true, .seed = 1}};
    std::map<std::int64_t, int> by_second;
    int admitted = 0;
    int rejected = 0;
    charge = [&](int) -> service_result<int> {
      if (++by_second[nodes.now().time_since_epoch() / 1s] <= 20)
        return ++admitted;
      ++rejected;
      if (chosen == remedy::pause)
        return retry_after{2s, "HTTP 429"};
      return fail(errc::limit_reached, "HTTP 429");
    };
    const auto start = nodes.now();
    order(nodes, 1, 0.0, 1000);
    while (admitted < 1000 && nodes.now() < start + 3min)
      nodes.advance(1s);
    const auto seconds = (nodes.now() - start) / 1s;
    BOOST_TEST((chosen == remedy::none ? seconds <= 120 : seconds <= 60 && rejected < 100),
               seconds << " s, " << rejected << " rejections");
    BOOST_TEST(std::ranges::count(log_of(nodes, 1), ';') == 1000);
  }
}

BOOST_AUTO_TEST_CASE(the_rate_limit_holds_through_each_disruption) {
  options.calls_per_second = 1.0 / 30;
  for (const auto kind : disruptions) {
    test_cluster nodes{setup(), {.hosts = 3, .seed = 1}};
    std::vector<std::chrono::system_clock::time_point> starts;
    charge = [&](int cents) {
      starts.push_back(nodes.now());
      return cents;
    };
    order(nodes, 1, 0.0, 10);
    nodes.advance(1s);
    disrupt(nodes, kind);
    BOOST_REQUIRE(nodes.advance_until([&] { return starts.size() >= 3; }, 80s));
    BOOST_TEST((starts[1] - starts[0] >= 30s && starts[2] - starts[1] >= 30s),
               static_cast<int>(kind));
  }
}

BOOST_AUTO_TEST_CASE(both_sides_of_a_partition_share_the_rate_limit) {
  options.calls_per_second = 2;
  test_cluster nodes{setup(), {.hosts = 3, .seed = 1}};
  order(nodes, 1, 0.0, 200);
  disrupt(nodes, disruption::partition);
  nodes.advance(20s);
  int starts = 0;
  charge = [&](int) { return ++starts; };
  nodes.advance(20s);
  BOOST_TEST((starts >= 36 && starts <= 40), starts);
}

BOOST_AUTO_TEST_CASE(a_pause_holds_through_each_disruption_although_its_call_is_refused) {
  for (const auto kind : disruptions) {
    test_cluster nodes{setup(), {.hosts = 3, .seed = 1}};
    std::vector<std::chrono::system_clock::time_point> starts;
    charge = [&](int cents) -> service_result<int> {
      starts.push_back(nodes.now());
      if (starts.size() == 1)
        return retry_after{1min, "HTTP 429"};
      return cents;
    };
    order(nodes, 1, 5);
    nodes.advance(1s);
    const message_query query{.type = "service:card", .selects_waiting = true, .reason = "late"};
    BOOST_TEST(nodes.node().discard_messages(query).value().refused_requests == 1U);
    order(nodes, 2, 6);
    disrupt(nodes, kind);
    BOOST_REQUIRE(nodes.advance_until([&] { return starts.size() >= 2; }, 80s));
    BOOST_TEST((starts[1] - starts[0] >= 1min), static_cast<int>(kind));
  }
}

BOOST_AUTO_TEST_CASE(only_a_retry_ends_a_pause_whose_call_is_refused) {
  test_cluster nodes{setup(), {.hosts = 2, .seed = 1}};
  int starts = 0;
  charge = [&](int cents) -> service_result<int> {
    if (++starts == 1)
      return retry_after{1h, "HTTP 429"};
    return cents;
  };
  const message_query calls{.type = "service:card", .selects_waiting = true};
  for (const int id : {1, 2}) {
    order(nodes, id, 5);
    nodes.advance(1s);
    BOOST_TEST(nodes.node().discard_messages(calls).value().refused_requests == 1U);
    nodes.advance(1min);
  }
  order(nodes, 3, 5);
  nodes.advance(1min);
  BOOST_TEST(starts == 1);
  BOOST_REQUIRE(nodes.node().retry_messages(calls));
  nodes.restart_all();
  nodes.advance(1min);
  BOOST_TEST(starts == 2);
}

BOOST_AUTO_TEST_CASE(each_form_of_provider_can_pause_its_service) {
  int calls = 0;
  const retry_after pause{1min, "HTTP 429"};
  const auto untyped = [&](caf::event_based_actor* self, int) -> caf::behavior {
    return {[&, self](const std::string&, int cents) {
      auto promise = self->make_response_promise();
      if (++calls == 1)
        promise.deliver(pause);
      else
        promise.deliver(cents);
      return promise;
    }};
  };
  const auto typed = [&](caf::event_based_actor*, int) -> caf::behavior {
    return {[&](const std::string&, int cents) {
      return ++calls == 1 ? caf::result<int>{to_caf(pause)} : caf::result<int>{cents};
    }};
  };
  const auto spawning = [&](const auto& make) {
    return [&](cluster& node) {
      const auto spawn = [&](caf::actor_system& sys) { return sys.spawn(make, 0); };
      BOOST_REQUIRE(service<card_handle>(node, "card", spawn, options));
    };
  };
  charge = [&](int cents) {
    return ++calls == 1 ? service_result<int>{pause} : service_result<int>{cents};
  };
  for (const auto& form : {decltype(add_service){}, {spawning(untyped)}, {spawning(typed)}}) {
    add_service = form;
    calls = 0;
    test_cluster nodes{setup(), {.hosts = 1, .strict = true}};
    const auto start = nodes.now();
    order(nodes, 1, 5);
    nodes.advance(100ms);
    order(nodes, 2, 6);
    form ? move_service_to_new_host(nodes) : nodes.restart_all();
    nodes.advance(start + 59s - nodes.now());
    BOOST_TEST((calls == 1 && open_calls(nodes).at(0).last_error == "HTTP 429"));
    nodes.advance(3s);
    BOOST_TEST(log_of(nodes, 1) + log_of(nodes, 2) == "5;6;");
  }
}

BOOST_AUTO_TEST_CASE(a_response_that_is_too_large_refuses_its_call) {
  int calls = 0;
  add_service = [&](cluster& node) {
    const auto download = [&](const std::string&, int) {
      ++calls;
      return std::string(std::size_t{4} << 20U, 'x');
    };
    BOOST_REQUIRE(service(node, "card", download, options));
  };
  test_cluster nodes{[this](cluster& node, const host_setup::store_ptr& store) {
                       host(node, store);
                       const auto make = [](order_actor* self, int) -> caf::behavior {
                         auto& log = compat::state_of(self);
                         return {[self](int size) {
                                   (void)request_durable(
                                       self, service(cluster::of(self->system()), "card").value(),
                                       std::tuple{true}, size);
                                 },
                                 [&log](bool, const refused& refusal) {
                                   log = refusal.code == errc::outcome_unknown ? refusal.text
                                                                               : "another code";
                                 },
                                 [&log](bool) { return log; }};
                       };
                       return node.entities<int>("reader", make, {.store = store});
                     },
                     {.hosts = 1}};
  nodes.call<void>(nodes.entities<int>("reader"), 1, 0);
  nodes.advance(1min);
  check_contains(nodes.call<std::string>(nodes.entities<int>("reader"), 1, true),
                 "the call has taken effect, but the response cannot be stored");
  BOOST_TEST((calls == 1 && open_calls(nodes).empty()));
}

BOOST_AUTO_TEST_CASE(a_timeout_is_no_refusal) {
  slow_provider provider;
  options.timeout = 3s; // So the third attempt begins before the first responds, and no fourth.
  add_service = [&](cluster& node) { provider.add(node, options); };
  test_cluster nodes{setup(), {.hosts = 1, .strict = true}};
  order(nodes, 1, 5);
  nodes.advance(1min);
  BOOST_TEST((log_of(nodes, 1) == "5;" && provider.started == 3));
}

BOOST_AUTO_TEST_CASE(a_spawned_actor_that_throws_fails_only_its_attempt) {
  const auto make = [this](caf::event_based_actor*, int) -> caf::behavior {
    return {[this](const std::string& key, int cents) {
      if (++attempts[key] == 1 || cents < 0)
        throw std::runtime_error{"reset"};
      return cents;
    }};
  };
  int spawns = 0;
  const auto spawn = [&](caf::actor_system& sys) {
    if (++spawns == 1)
      throw std::runtime_error{"no socket"};
    return spawns == 2 ? caf::actor{} : sys.spawn(make, 0);
  };
  add_service = [&](cluster& node) {
    BOOST_REQUIRE(service<card_handle>(node, "card", spawn, options));
  };
  test_cluster nodes{setup(), {.hosts = 2, .strict = true}};
  order(nodes, 1, -1);
  nodes.advance(100ms);
  BOOST_TEST(open_calls(nodes).at(0).last_error == "its actor cannot be spawned: no socket");
  for (const int cents : {5, 6}) {
    order(nodes, 1, cents);
    nodes.advance(20s);
  }
  BOOST_TEST(log_of(nodes, 1) == "5;6;");
  BOOST_TEST((attempts.size() == 3U && open_calls(nodes).size() == 1U));
}

BOOST_AUTO_TEST_CASE(a_request_to_another_database_takes_no_effect) {
  const test::temporary_folder folder;
  bank_store = sqlite_store::open(folder.file("bank")).value();
  test_cluster nodes{setup(), {.hosts = 1, .configure = test::add_number_lists}};
  test::check_throws("must use the sender's database", [&] { order(nodes, 1, 5); });
  order(nodes, 1, 1, 5);
  nodes.advance(10s);
  BOOST_TEST(log_of(nodes, 1)
             == "transaction 'credit': its participants must use the database of its caller;");
  BOOST_TEST((attempts.empty() && balance(nodes) == 0 && open_calls(nodes, "order").empty()));
}

BOOST_AUTO_TEST_CASE(an_operator_refuses_only_calls_that_do_not_run) {
  slow_provider provider;
  options.concurrency = 2;
  add_service = [&](cluster& node) { provider.add(node, options); };
  test_cluster nodes{setup(), {.hosts = 1}};
  for (const int cents : {1, 2, 3})
    order(nodes, 1, cents);
  message_query query{.type = "service:card", .selects_waiting = true, .reason = "cancelled"};
  check_contains(nodes.node().discard_messages(query).error().text, "discarded 0 and kept 3");
  nodes.advance(10s);
  BOOST_TEST(nodes.node().discard_messages(query).value().refused_requests == 1U);
  nodes.advance(2min);
  BOOST_TEST((log_of(nodes, 1) == "1;2;cancelled;" && provider.started == 2));
}

BOOST_AUTO_TEST_CASE(a_cached_call_starts_unmarked_unless_an_operator_refuses_it) {
  for (const bool is_refused : {false, true}) {
    slow_provider provider;
    options.concurrency = 1;
    add_service = [&](cluster& node) { provider.add(node, options); };
    test_cluster nodes{setup(), {.hosts = 2}};
    order(nodes, 1, 1);
    while (provider.started == 0)
      nodes.advance(10ms);
    nodes.advance(9500ms);
    order(nodes, 1, 2);
    nodes.advance(100ms);
    message_query query{.type = "service:card", .selects_waiting = true, .reason = "cancelled"};
    const auto second = open_calls(nodes).at(1);
    query.id = second.id;
    query.position = second.position;
    if (is_refused)
      BOOST_TEST(nodes.node().discard_messages(query).value().refused_requests == 1U);
    BOOST_TEST(provider.finished == 0);
    nodes.advance(1s);
    BOOST_TEST(provider.started == (is_refused ? 1 : 2));
    if (!is_refused)
      BOOST_TEST(open_calls(nodes).at(0).attempts == 0U);
  }
}

BOOST_AUTO_TEST_CASE(doctor_reports_calls_that_keep_waiting_for_a_slot) {
  slow_provider provider;
  add_service = [&](cluster& node) { provider.add(node, options); };
  test_cluster nodes{setup(), {.hosts = 2}};
  order(nodes, 1, 0.5, 32);
  nodes.advance(9s);
  BOOST_TEST(doctor(nodes) == "");
  nodes.advance(15s);
  const auto text = doctor(nodes);
  check_contains(text, "calls to service 'card' keep waiting for a free slot, for 16 s or more");
  check_contains(text, "-> raise the service's `concurrency`");
  nodes.advance(25s);
  BOOST_TEST(doctor(nodes) == "");
}

BOOST_AUTO_TEST_CASE(doctor_does_not_blame_the_slots_for_the_rate_limit) {
  options.calls_per_second = 1;
  test_cluster nodes{setup(), {.hosts = 2}};
  order(nodes, 1, 0.5, 60);
  nodes.advance(30s);
  const auto text = doctor(nodes);
  check_contains(text, "calls to service 'card' have waited for 15 s or more");
  check_contains(text, "`calls_per_second`");
  BOOST_TEST(text.find("concurrency") == std::string::npos, text);
}

BOOST_AUTO_TEST_CASE(doctor_reports_a_pause_until_an_operator_ends_it) {
  charge = [](int) { return retry_after{1h, "HTTP 429"}; };
  test_cluster nodes{setup(), {.hosts = 2}};
  order(nodes, 1, 0.5, 60);
  nodes.advance(30s);
  const auto text = doctor(nodes);
  check_contains(text, "calls to service 'card' are paused by the provider's `retry_after`");
  check_contains(text, "its last error: HTTP 429");
  check_contains(text, "-> wait, or end the pause with `gossipctl calls retry card --all`");
  BOOST_TEST(std::ranges::count(text, '\n') == 1, text);
  charge = [](int cents) { return cents; };
  BOOST_REQUIRE(nodes.node().retry_messages({.type = "service:card", .selects_waiting = true}));
  nodes.advance(15s);
  BOOST_TEST(doctor(nodes) == "");
}

BOOST_AUTO_TEST_CASE(a_call_waits_for_a_release_that_takes_its_values) {
  add_service = [&](cluster& node) {
    BOOST_REQUIRE(service(
        node, "mail", [](const std::string&, int) {}, options));
  };
  test_cluster nodes{setup(), {.hosts = 1}};
  order(nodes, 1, "mail");
  nodes.advance(1h);
  check_contains(open_calls(nodes, "service:mail").at(0).last_error, "match no handler");
  add_service = [&](cluster& node) {
    BOOST_REQUIRE(service(
        node, "mail", [](const std::string&) {}, options));
  };
  nodes.restart_all();
  nodes.advance(5s);
  BOOST_TEST(log_of(nodes, 1) == "done;");
}

BOOST_AUTO_TEST_CASE(wrong_uses_and_a_full_queue_are_named) {
  inbox_max = 3;
  charge = [](int) { return fail(errc::unreachable, "down"); };
  test_cluster nodes{setup(), {.hosts = 1}};
  const auto problem = [&](const char* name, const service_options& chosen) {
    const auto added = service(
        nodes.node("host-1"), name, [](const std::string&) {}, chosen);
    return added ? "" : added.error().text;
  };
  check_contains(problem("a", {}), "service 'a': `store` must be");
  check_contains(problem("", {nodes.store()}), "the name of a service");
  check_contains(problem("card", {nodes.store()}), "already hosts the service");
  check_contains(problem("a", {nodes.store(), 0}), "`concurrency` must be 1 to 1024");
  check_contains(problem("a", {nodes.store(), 1025}), "`concurrency` must be 1 to 1024");
  check_contains(problem("a", {nodes.store(), 1, 0s}), "`timeout`");
  const std::function<caf::actor(caf::actor_system&)> no_spawner;
  check_contains(service(nodes.node(), "a", no_spawner).error().text, "its function is null");
  for (const double rate : {-1.0, 0.00009, 1'000'001.0, std::nan("")})
    check_contains(problem("a", {.store = nodes.store(), .calls_per_second = rate}),
                   "`calls_per_second` must be 0.0001 to 1000000, or 0");
  using other_handle = service_handle<int, double>;
  BOOST_TEST(service<other_handle>(nodes.node(), "card").error().code == errc::wrong_interface);
  const auto card = service<card_handle>(nodes.node(), "card").value();
  for (const auto& handle : {card, once(card)})
    check_contains(nodes.request(handle, 1).error_text(), "call it with request_durable");
  test::check_throws("no member hosts", [&] { order(nodes, 1, "crad"); });
  for (int count = 0; count < 3; ++count, nodes.advance(1s))
    order(nodes, 1, 5);
  test::check_throws("inbox_max is 3", [&] { order(nodes, 1, 5); });
}

BOOST_AUTO_TEST_CASE(a_transaction_responds_refuses_or_is_retried) {
  test_cluster nodes{setup(), {.hosts = 2, .configure = test::add_number_lists}};
  order(nodes, 1, 1, -5);
  order(nodes, 2, 0, 5);
  nodes.advance(1s);
  BOOST_TEST(log_of(nodes, 1) == "negative;");
  check_contains(log_of(nodes, 2), "names 0 participants");
  is_bank_closed = true;
  order(nodes, 3, 1, 5);
  nodes.advance(5min);
  check_contains(open_calls(nodes, "order").at(0).last_error, "has thrown: closed");
  is_bank_closed = false;
  nodes.advance(31s);
  BOOST_TEST((log_of(nodes, 3) == "5;" && balance(nodes) == 5));
  BOOST_TEST(nodes.node().list_entities<int>("order").value().foreign_keys.empty());
}

BOOST_AUTO_TEST_CASE(a_transaction_commits_once_although_its_receipt_expires) {
  test_cluster nodes{setup(), {.hosts = 1, .configure = test::add_number_lists}};
  const auto has_receipt = [&] {
    return !nodes.query("SELECT 1 FROM caf_gossip_receipts WHERE type = CAST('account' AS BLOB)")
                .empty();
  };
  is_bank_closed = true;
  order(nodes, 1, 1, 5);
  nodes.run();
  is_bank_closed = false;
  nodes.fail_store(store_fault::lost_acknowledgments);
  BOOST_REQUIRE(nodes.advance_until(has_receipt));
  nodes.crash_all();
  nodes.advance(24h * 400);
  (void)dynamic_cast<transactional_store&>(*nodes.store()).delete_expired_receipts(100);
  BOOST_TEST(!has_receipt());
  nodes.heal_store();
  nodes.restart_all();
  nodes.advance(1min);
  BOOST_TEST((log_of(nodes, 1) == "5;" && balance(nodes) == 5));
}

BOOST_AUTO_TEST_CASE(both_survive_a_fault_after_each_step) {
  const bool is_full = std::getenv("CAF_GOSSIP_ALL_ROUNDS") != nullptr;
  const auto scenario = [&](test_cluster& nodes) {
    attempts.clear();
    order(nodes, 1, 5);
    order(nodes, 2, 1, 7);
    nodes.advance(100ms);
    nodes.end_faults();
    require_equal("the responses", log_of(nodes, 1) + log_of(nodes, 2), "6;7;");
    require_equal("the keys", attempts.size(), 1);
    require_equal("the balance", balance(nodes), 7);
  };
  const auto result = crash_after_each_step(
      setup(), scenario,
      {.hosts = is_full ? 2U : 1U, .configure = test::add_number_lists, .strict = true},
      is_full ? sweep_options{{host_fault::crash, host_fault::stop}} : sweep_options{.stride = 3});
  BOOST_TEST(result.runs >= 4U);
}

BOOST_AUTO_TEST_SUITE_END()
