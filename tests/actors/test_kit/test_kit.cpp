// The installed test kit, through its public header.
#include "caf_gossip/test_kit.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/reminders.hpp"
#include "seam/sending.hpp"
#include "tests/actors/test_kit/failure_text.hpp"

using namespace caf_gossip;
using namespace std::chrono_literals;
using test::check_throws;

namespace {

using store_ptr = std::shared_ptr<entity_store>;
using account_actor = caf::stateful_actor<int>;
using counter_handle =
    caf::typed_actor<compat::signature<int, int>, compat::signature<std::string>>;
using transfer_handle = transaction_handle<int, int, int, int>;

expected<int> move_money(const participant<int, int>& from, const participant<int, int>& to,
                         int amount) {
  if (*from < amount)
    return fail(errc::application_error, "insufficient funds");
  *to += amount;
  return *from -= amount;
}

struct bank {
  explicit bank(entity_options entity = {}, bool with_store = true, test_options kit = {})
      : options(std::move(entity)),
        has_store(with_store),
        nodes([this](cluster& node, const store_ptr& store) { host(node, store); },
              std::move(kit)) {}

  void host(cluster& node, const store_ptr& store) {
    auto own = options;
    own.store = has_store ? store : nullptr;
    const auto make = [this](account_actor* self, int) { return behavior_of(self); };
    const auto hosted = node.entities<int>("account", make, own).value();
    if (has_store && own.save_after == entity_options::write_through)
      BOOST_REQUIRE(transaction<transfer_handle>(node, "transfer", move_money, hosted, hosted));
  }

  caf::behavior behavior_of(account_actor* self) {
    ++activations;
    return {[self](int amount) { return compat::state_of(self) += amount; },
            [self](int payee, int amount) {
              (void)send_durable(self, entities_handle_of(self), payee, amount);
              return compat::state_of(self) -= amount;
            },
            [](double) { return caf::make_message(1, std::string{"two"}); },
            [this, self](bool) { script(self); },
            [this](const std::string&) { fired.push_back((nodes.now() - start) / 1ms); }};
  }

  void run_in(int id, std::function<void(account_actor*)> code) {
    script = std::move(code);
    nodes.call<void>(accounts, id, true);
  }
  int add(int id, int amount = 0) { return nodes.call<int>(accounts, id, amount); }

  /// Returns how often the clock stops on its way.
  int stops_within(caf::timespan span) {
    int stops = 0;
    (void)nodes.advance_until([&] { return ++stops < 0; }, span);
    return stops;
  }

  entity_options options;
  bool has_store;
  int activations = 0;
  std::function<void(account_actor*)> script;
  /// Milliseconds since `start`.
  std::vector<long> fired;
  test_cluster nodes;
  caf::actor accounts = nodes.entities<int>("account");
  std::chrono::system_clock::time_point start = nodes.now();
};

/// Starts faster, because no shard migrates.
struct small_bank : bank {
  small_bank() : bank({}, true, {.hosts = 1}) {}
};

} // namespace

BOOST_AUTO_TEST_SUITE(test_kit)

BOOST_FIXTURE_TEST_CASE(a_reminder_survives_a_crash, bank) {
  run_in(1, [](auto* self) { set_reminder(self, "expiry", 30min, "fire"); });
  nodes.crash(nodes.owner(accounts, 1));
  BOOST_TEST((nodes.now() - start) / 1ms < 1000);
  BOOST_TEST(nodes.hosts().size() == 1U);
  nodes.advance(start + 30min - 1ms - nodes.now());
  BOOST_TEST(fired.empty());
  nodes.advance(1ms);
  BOOST_TEST(fired.size() == 1U);
}

BOOST_AUTO_TEST_CASE(idle_time_is_skipped_and_everything_fires_at_its_time) {
  for (const bool has_store : {true, false}) {
    bank site{{}, has_store, {.hosts = 1}};
    site.run_in(1, [](auto* self) { set_periodic_reminder(self, "daily", 24h, "fire"); });
    site.run_in(2, [&](auto* self) { set_reminder(self, "dated", site.start + 30h, "fire"); });
    site.run_in(3, [](auto* self) { compat::send_after(self, self, 77s, std::string{"fire"}); });
    BOOST_TEST(site.stops_within(50h) < 2000);
    const std::vector<long> times{77s / 1ms, 24h / 1ms, 30h / 1ms, 48h / 1ms};
    BOOST_TEST(site.fired == times);
    BOOST_TEST(!site.nodes.is_active(site.accounts, 1));
  }
}

BOOST_AUTO_TEST_CASE(skipping_disturbs_neither_members_nor_activations) {
  const auto majority = [](auto& cfg) { cfg.set("gossip.in-partition", "majority"); };
  bank site{{.idle = 24h}, true, {.hosts = 3, .configure = majority}};
  site.run_in(1, [](auto* self) { set_periodic_reminder(self, "hourly", 1h, "fire"); });
  const auto members = site.nodes.node().members();
  site.nodes.advance(20h);
  BOOST_TEST(site.fired.size() == 20U);
  BOOST_TEST(site.activations == 1);
  BOOST_CHECK(site.nodes.node().members() == members);
  site.nodes.crash(site.nodes.owner(site.accounts, 1));
  BOOST_TEST(site.add(1, 1) == 1);
}

BOOST_AUTO_TEST_CASE(gossip_spreads_before_time_is_skipped) {
  test_cluster nodes{[](auto&, auto&) {}};
  for (int round = 0; round < 10; ++round) {
    nodes.advance(round == 0 ? 1h : 300ms * round);
    const auto start = nodes.now();
    for (const int value : {-1, round}) { // The second write waits for its batch.
      BOOST_REQUIRE(nodes.node().set("round", value));
      nodes.run();
    }
    const auto has_spread = [&] {
      return nodes.node("host-1").get<int>("round", "caller").value_or(-1) == round;
    };
    BOOST_TEST(nodes.advance_until(has_spread, 1h));
    BOOST_TEST((nodes.now() - start) / 1ms < 1000);
  }
}

BOOST_FIXTURE_TEST_CASE(passivation_keeps_the_state, small_bank) {
  nodes.passivate(accounts, 1);
  nodes.send(accounts, 1, 5);
  BOOST_TEST(nodes.is_active(accounts, 1));
  nodes.passivate(accounts, 1);
  BOOST_TEST(!nodes.is_active(accounts, 1));
  BOOST_TEST(add(1) == 5);
  BOOST_TEST(activations == 2);
  BOOST_CHECK(nodes.now() == start);
}

BOOST_AUTO_TEST_CASE(a_crash_saves_nothing_and_a_stop_everything) {
  bank site{{.save_after = 1h}, true, {.hosts = 1}};
  site.add(1, 5);
  site.nodes.restart("host-1");
  BOOST_TEST(site.add(1, 7) == 7);
  site.nodes.stop("host-1");
  BOOST_TEST(site.nodes.add_host() == "host-2");
  BOOST_TEST(site.add(1) == 7);
}

BOOST_FIXTURE_TEST_CASE(effects_happen_once_whenever_the_host_crashes, small_bank) {
  int payments = 0;
  for (bool is_interrupted = true; is_interrupted; ++payments) {
    const auto response = nodes.request<int>(once(accounts), 1, 2, 1);
    for (int steps = 0; steps < 6 * payments; ++steps)
      is_interrupted = nodes.step();
    nodes.restart(nodes.owner(accounts, 1));
    BOOST_TEST(response.value() == -payments - 1);
  }
  BOOST_TEST(payments > 2);
  nodes.advance(1min);
  BOOST_TEST(add(2) == payments);
}

BOOST_FIXTURE_TEST_CASE(transactions_and_their_keys_follow_the_clock, small_bank) {
  const auto transfer = nodes.transaction<transfer_handle>("transfer");
  BOOST_TEST(nodes.request(transfer, 1, 2, 3).error_text() == "insufficient funds");
  add(1, 10);
  const auto keyed = once(transfer, "key", {.key_lifetime = 24h});
  BOOST_TEST(nodes.call(keyed, 1, 2, 3) == 7);
  nodes.restart_all();
  nodes.advance(23h);
  BOOST_TEST(nodes.call(keyed, 1, 2, 3) == 7);
  nodes.advance(2h);
  BOOST_TEST(nodes.call(keyed, 1, 2, 3) == 4);
}

BOOST_FIXTURE_TEST_CASE(the_store_fails_and_heals, bank) {
  run_in(3, [](auto* self) { set_reminder(self, "expiry", 30min, "fire"); });
  nodes.fail_store();
  BOOST_TEST(nodes.request(accounts, 1, 5).error_code() == errc::store_unavailable);
  BOOST_TEST(stops_within(5h) < 2000);
  BOOST_TEST(fired.empty());
  nodes.heal_store();
  BOOST_TEST(nodes.advance_until([&] { return !fired.empty(); }));
  BOOST_TEST(add(1) == 0);
  const auto owner = nodes.owner(accounts, 1);
  nodes.fail_store(owner, store_fault::lost_acknowledgments);
  BOOST_TEST(nodes.request(accounts, 1, 5).error_code() == errc::store_unavailable);
  nodes.crash(owner);
  BOOST_TEST(add(1) == 5);
}

BOOST_FIXTURE_TEST_CASE(a_partition_moves_entities_until_it_heals, bank) {
  add(1, 5);
  const auto owner = nodes.owner(accounts, 1);
  nodes.partition({owner});
  BOOST_TEST(nodes.call<int>(once(accounts), 1, 1) == 6);
  BOOST_TEST(nodes.owner(accounts, 1) != owner);
  nodes.advance(1h);
  nodes.heal_network();
  BOOST_TEST(nodes.node().members().size() == 3U);
  BOOST_TEST(add(1) == 6);
}

BOOST_FIXTURE_TEST_CASE(a_host_restarts_with_other_code, small_bank) {
  nodes.restart("host-1", [](caf::actor_system& sys, const store_ptr&) {
    const auto make = [](counter_handle::stateful_pointer<int>, const std::string&) {
      return counter_handle::behavior_type{[](int value) { return value + 1; },
                                           [](const std::string&) {}};
    };
    auto node = cluster::of(sys);
    return node.entities<std::string>("counter", make).and_then([&](auto&&) {
      return node.start();
    });
  });
  const auto counters = nodes.entities<std::string, counter_handle>("counter");
  BOOST_TEST(nodes.call(counters, "anna", 1) == 2);
  nodes.call(counters, "anna", "no result");
  BOOST_TEST(nodes.owner(counters, "anna") == "host-1");
}

BOOST_AUTO_TEST_CASE(each_host_stores_json_with_its_own_code) {
  using rows = std::vector<std::vector<std::string>>;
  // CAF 0.17 writes an array.
  const std::string select = "SELECT id, trim(state, '[]') FROM caf_gossip_json;";
  bank site{{.store_json = true}, true, {.hosts = 1}};
  site.add(1, 5);
  BOOST_CHECK((site.nodes.query(select) == rows{{"1", "5"}}));
  for (const bool keeps_json : {false, true}) {
    site.options.store_json = keeps_json;
    site.nodes.restart_all();
    site.add(1, 1);
    BOOST_TEST(site.nodes.query(select).at(0).at(1) == (keeps_json ? "7" : ""));
  }
}

BOOST_FIXTURE_TEST_CASE(blocking_calls_of_the_facade_run_the_cluster, small_bank) {
  add(1, 5);
  BOOST_TEST(nodes.node().describe_entity<int>("account", 1).value().is_active);
  BOOST_CHECK(nodes.node().delete_entity<int>("account", 1));
  BOOST_TEST(add(1) == 0);
}

BOOST_AUTO_TEST_CASE(a_lease_follows_the_clock_and_periodic_timers_end_with_the_test) {
  std::vector<node_id> starts;
  const auto ticker = [](caf::event_based_actor* self, int value) -> caf::behavior {
    compat::send(self, self, value);
    return {[self](int tick) { compat::send_after(self, self, 1min, tick); }};
  };
  test_cluster nodes{[&](cluster& node, const store_ptr& store) {
    const auto make = [&](caf::actor_system& sys) {
      starts.push_back(cluster::of(sys).self().id);
      return sys.spawn(ticker, 0);
    };
    return node.singleton("leader", make, {.store = store});
  }};
  nodes.advance(90s);
  BOOST_REQUIRE(starts.size() == 1U);
  nodes.crash(node_id{starts[0]});
  BOOST_TEST(nodes.advance_until([&] { return starts.size() == 2; }));
  nodes.system().spawn(ticker, 0);
}

BOOST_AUTO_TEST_CASE(mistakes_are_named) {
  bank site{{}, true, {.hosts = 1, .request_timeout = 2s}};
  auto& nodes = site.nodes;
  const auto& accounts = site.accounts;
  BOOST_TEST(std::get<1>(nodes.call<std::tuple<int, std::string>>(accounts, 1, 0.0)) == "two");
  check_throws("another type", [&] { nodes.call<std::string>(accounts, 1, 0); });
  check_throws("must start with the entity id", [&] { nodes.call(accounts, "anna", 0); });
  check_throws("different type", [&] { nodes.passivate(accounts, "anna"); });
  check_throws("handle of an entity type", [&] { nodes.passivate(once(accounts), 1); });
  check_throws("empty handle", [&] { nodes.send(caf::actor{}, 1); });
  check_throws("expected one of: host-1", [&] { nodes.crash("caller"); });
  check_throws("0 to 100 years", [&] { nodes.advance(-1s); });
  check_throws("at least one host", [&] { nodes.partition({}); });
  for (const auto* sql : {"", "SELECT absent", "SELECT 1; SELECT 2", "DROP TABLE caf_gossip_tags"})
    check_throws("one valid SELECT", [&] { (void)nodes.query(sql); });
  nodes.fail_store();
  check_throws("request_timeout of 2s", [&] { site.add(2); });
  check_throws("cannot passivate", [&] { nodes.passivate(accounts, 2); });
  nodes.crash_all();
  check_throws("not running", [&] { nodes.stop("host-1"); });
  check_throws("no member hosts", [&] { (void)nodes.owner(accounts, 1); });
  const auto broken = [](auto&, auto&) -> expected<void> { return fail(errc::disabled, "broken"); };
  check_throws("broken", [&] { const test_cluster failing{broken}; });
  const auto throwing = [](auto&, auto&) { expected<int>{fail(errc::disabled, "thrown")}.value(); };
  check_throws("host-1 cannot start: thrown", [&] { nodes.restart("host-1", throwing); });
  const auto invalid = [](auto& cfg) { cfg.set("gossip.in-partition", "some"); };
  check_throws("in-partition", [&] { const test_cluster failing{broken, {.configure = invalid}}; });
}

BOOST_AUTO_TEST_CASE(the_clock_starts_at_the_chosen_date) {
  using namespace std::chrono;
  for (const sys_days date : {2020y / 1 / 2, 2031y / 1 / 31, 2099y / 12 / 31}) {
    bank dated{{}, true, {.seed = 1, .start = date}};
    BOOST_TEST((dated.nodes.now() - date) / 1min == 0);
    dated.run_in(1, [date](account_actor* self) {
      BOOST_TEST((time_of_day(self) - date) / 1min == 0);
      set_reminder(self, "renewal", date + days{30}, std::string{"renew"});
    });
    dated.nodes.restart_all();
    BOOST_TEST(dated.nodes.advance_until([&] { return !dated.fired.empty(); }, days{31}));
    BOOST_TEST((dated.nodes.now() - date) / 1h == 30 * 24);
  }
  for (const sys_days date : {2020y / 1 / 1, 2100y / 1 / 1})
    check_throws("2020-01-02 to 2099-12-31",
                 [date] { const test_cluster nodes{test_options{.start = date}}; });
}

BOOST_AUTO_TEST_SUITE_END()
