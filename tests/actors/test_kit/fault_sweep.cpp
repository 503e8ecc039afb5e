// `crash_after_each_step` finds the faults of multi-step work, and passes correct programs.
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/durable_requests.hpp"
#include "caf_gossip/reminders.hpp"
#include "caf_gossip/service.hpp"
#include "caf_gossip/test_kit.hpp"
#include "seam/sending.hpp"
#include "tests/actors/test_kit/failure_text.hpp"

using namespace caf_gossip;
using namespace std::chrono_literals;
using test::check_contains;
using test::check_throws;
using test::failure_text;

namespace {

using trip_actor = caf::stateful_actor<int>;

/// Take a seat, charge the card, and mark the trip as booked.
enum class style { continuations, durable_requests, charge_in_reminder };
constexpr int booking = 1;
constexpr int booked = 2;

struct agency {
  void host(caf::actor_system& sys, const std::shared_ptr<entity_store>& store) {
    auto node = cluster::of(sys);
    const auto charge = [this](const std::string& key, int cents) {
      charges.insert(key);
      return cents;
    };
    const auto make_client = [charge](caf::event_based_actor*, int) {
      return caf::behavior{charge};
    };
    const auto card = form == style::durable_requests
                          ? service(node, "card", charge, {.store = store}).value()
                          : sys.spawn(make_client, 0);
    const auto make = [this, card](trip_actor* self, int) { return behavior_of(self, card); };
    BOOST_REQUIRE(node.entities<int>("trip", make, {.store = store}));
  }

  /// Entity 0 counts the seats.
  caf::behavior behavior_of(trip_actor* self, const caf::actor& card) {
    auto& state = compat::state_of(self);
    return {[&state](int amount) { return state += amount; },
            [this, self, card, &state](const std::string& /*hotel*/) {
              state = booking;
              book(self, card);
            },
            [self, card, &state](bool is_paid, int /*response*/) {
              if (is_paid)
                state = booked;
              else
                request_durable(self, card, std::tuple{true}, 100);
            },
            [this, self, &state](double /*reminder*/) {
              charges.insert(std::to_string(charges.size()));
              send_durable(self, entities_handle_of(self), 0, 1);
              state = booked;
            }};
  }

  void book(trip_actor* self, const caf::actor& card) const {
    const auto trips = entities_handle_of(self);
    if (form == style::durable_requests)
      request_durable(self, trips, std::tuple{false}, 0, 1);
    else if (form == style::charge_in_reminder)
      set_reminder(self, "charge", 2s, 0.0);
    else
      compat::request(self, once(trips), 40s, 0, 1)
          .then([self, card, key = idempotency_key(self).value()](int) {
            compat::request(self, card, 40s, key, 100).then([self](int) {
              compat::state_of(self) = booked;
            });
          });
  }

  sweep_result sweep(const test_options& options, const sweep_options& selection = {}) {
    const auto test = [this](test_cluster& nodes) {
      charges.clear();
      const auto trips = nodes.entities<int>("trip");
      nodes.call(once(trips), 1, "inn");
      nodes.advance(form == style::charge_in_reminder ? 2s : 0s);
      nodes.end_faults(2s);
      require_equal("the trip", nodes.call<int>(trips, 1, 0), booked);
      require_equal("the number of seats", nodes.call<int>(trips, 0, 0), 1);
      require_equal("the number of charges", charges.size(), 1);
    };
    return crash_after_each_step(setup, test, options, selection);
  }

  style form = style::continuations;
  std::set<std::string> charges;
  host_setup setup{[this](caf::actor_system& sys, const std::shared_ptr<entity_store>& store) {
    host(sys, store);
  }};
};

/// Returns the first failed run of a report.
std::string first_run(const std::string& report) {
  const auto begin = report.find("with ");
  return report.substr(begin, report.find("\n  with ", begin) - begin);
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(fault_sweep, agency)

BOOST_AUTO_TEST_CASE(a_saga_of_continuations_fails_and_the_failure_can_be_replayed) {
  const auto report = failure_text([&] { sweep({.hosts = 1, .strict = false}); });
  check_contains(report, "a crash of host-1 after step 2 (host-1: a commit, before its "
                         "acknowledgment); replay with CAF_GOSSIP_REPLAY=2:crash:host-1\n"
                         "    the trip is 1; expected 2");
  ::setenv("CAF_GOSSIP_REPLAY", "2:crash:host-1", 1);
  const auto replayed = failure_text([&] { sweep({.hosts = 1, .strict = false}, {.stride = 7}); });
  ::unsetenv("CAF_GOSSIP_REPLAY");
  BOOST_TEST(replayed == "1 of 1 runs have failed:\n  " + first_run(report));
}

BOOST_AUTO_TEST_CASE(other_options_leave_strict_mode_on) {
  check_throws("strict mode: entity trip 1: interrupted work",
               [&] { sweep({.hosts = 1}, {.replay = "2:crash:host-1"}); });
}

BOOST_AUTO_TEST_CASE(a_repeated_side_effect_is_found_while_the_clock_advances) {
  form = style::charge_in_reminder;
  const auto report = failure_text([&] { sweep({.hosts = 1, .strict = true}); });
  BOOST_TEST(report.starts_with("1 of "), report);
  check_contains(report, "(host-1: a turn of entity trip 1)");
  check_contains(report, "the number of charges is 2; expected 1");
}

BOOST_AUTO_TEST_CASE(a_saga_of_durable_requests_passes) {
  form = style::durable_requests;
  const auto result = sweep({.hosts = 1, .strict = true});
  BOOST_TEST(result.steps >= 15U); // Five handlers, each with a commit and its acknowledgment.
  BOOST_TEST(result.runs == result.steps);
  if (std::getenv("CAF_GOSSIP_ALL_ROUNDS") != nullptr)
    BOOST_TEST(sweep({.strict = true},
                     {.faults = {host_fault::crash, host_fault::crash_all, host_fault::stop}})
                   .runs
               > 3 * result.steps);
}

BOOST_AUTO_TEST_CASE(a_crash_can_come_between_a_commit_and_its_acknowledgment) {
  std::vector<std::string> outcomes;
  const auto test = [&](test_cluster& nodes) {
    const auto trips = nodes.entities<int>("trip");
    nodes.call(trips, 2, 10);
    nodes.begin_faults();
    const auto added = nodes.request(trips, 2, 1);
    nodes.end_faults(0s);
    const std::string response = added.error() ? "failed " : "ok ";
    outcomes.push_back(response + std::to_string(nodes.call<int>(trips, 2, 0)));
  };
  crash_after_each_step(setup, test, {.hosts = 1}, {.steps_max = 3});
  const std::vector<std::string> wanted{"ok 11", "failed 10", "failed 11", "ok 11"};
  BOOST_CHECK_EQUAL_COLLECTIONS(outcomes.begin(), outcomes.end(), wanted.begin(), wanted.end());
  check_throws("has 3 steps; expected at most",
               [&] { crash_after_each_step(setup, test, {.hosts = 1}, {.steps_max = 2}); });
}

BOOST_AUTO_TEST_CASE(each_fault_restarts_its_hosts) {
  std::string starts;
  const auto note_start = [&](caf::actor_system& sys, const auto&) {
    starts += get_or(sys.config(), "gossip.node-id", "?").back();
  };
  const auto test = [&](test_cluster& nodes) {
    nodes.system().spawn([](caf::event_based_actor*, int) {}, 0);
    nodes.end_faults(0s);
    starts += ' ';
  };
  crash_after_each_step(note_start, test, {},
                        {.faults = {host_fault::crash, host_fault::crash_all, host_fault::stop}});
  BOOST_TEST(starts == "12 121 122 1212 121 122 ");
}

BOOST_AUTO_TEST_CASE(a_seed_repeats_the_timing_of_a_failover) {
  const auto timers_with = [&](std::uint64_t seed) {
    test_cluster nodes{setup, {.seed = seed}};
    const auto start = nodes.now();
    const auto trips = nodes.entities<int>("trip");
    const auto added = nodes.request(once(trips), 1, 1);
    nodes.partition({nodes.owner(trips, 1)});
    std::vector<caf::timespan> times;
    BOOST_TEST(nodes.advance_until([&] {
      times.emplace_back(nodes.now() - start);
      return added.is_ready();
    }));
    return times;
  };
  const auto first = timers_with(7);
  BOOST_CHECK(timers_with(7) == first);
  BOOST_CHECK(timers_with(8) != first);
}

BOOST_AUTO_TEST_CASE(wrong_uses_are_named) {
  const auto run = [&](const std::function<void(test_cluster&)>& test) {
    crash_after_each_step(setup, test, {.hosts = 1}, {.stride = 9});
  };
  check_throws("stride is 0", [&] { sweep({}, {.stride = 0}); });
  check_throws("faults is empty", [&] { sweep({}, {.faults = {}}); });
  check_throws("expected 1:crash:host-1 to ", [&] { sweep({.hosts = 1}, {.replay = "x"}); });
  check_throws("no step", [&] { run([](test_cluster&) {}); });
  check_throws("with no fault", [&] { run([](test_cluster&) { require_equal("one", 1, 2); }); });
  check_throws("reset its mocks", [&] {
    run([](test_cluster& nodes) {
      if (nodes.fault_text() == "no fault")
        nodes.send(nodes.entities<int>("trip"), 1, 1);
    });
  });
  struct aborted_by_framework {};
  // NOLINTNEXTLINE(bugprone-std-exception-baseclass): as Boost.Test and Catch2 do
  BOOST_CHECK_THROW(run([](test_cluster&) { throw aborted_by_framework{}; }), aborted_by_framework);
}

BOOST_AUTO_TEST_SUITE_END()
