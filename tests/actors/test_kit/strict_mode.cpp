// Strict mode, the virtual time of day, and reminders that an entity cannot handle.
#include <chrono>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entity_context.hpp"
#include "caf_gossip/reminders.hpp"
#include "caf_gossip/test_kit.hpp"
#include "seam/sending.hpp"
#include "tests/actors/test_kit/failure_text.hpp"

using namespace caf_gossip;
using namespace std::chrono_literals;
using test::check_throws;

namespace {

using counter_actor = caf::stateful_actor<int>;
using script_type = std::function<void(counter_actor*)>;

struct strict_host {
  explicit strict_host(entity_options entity = {}, bool has_store = true)
      : nodes(
          [this, entity = std::move(entity), has_store](cluster& node, const auto& store) mutable {
            entity.store = has_store ? store : nullptr;
            const auto make = [this](counter_actor* self, int id) { return behavior_of(self, id); };
            return node.entities<int>("counter", make, entity);
          },
          {.hosts = 1, .strict = true}) {}

  caf::behavior behavior_of(counter_actor* self, int id) {
    if (id == 1 && in_factory)
      in_factory(self);
    return {[this, self, turns = 0](int amount) mutable {
              reused += turns++ > 0 ? 1 : 0;
              return compat::state_of(self) += amount;
            },
            [this, self](bool) { script(self); },
            [](double) -> int { throw std::runtime_error{"planned"}; }};
  }

  void run_in(int id, script_type code) {
    script = std::move(code);
    nodes.call<void>(counters, id, true);
  }
  template <class Value>
  void send_to(int receiver, Value value) {
    run_in(9, [=](auto* self) { send_durable(self, entities_handle_of(self), receiver, value); });
  }
  int read(int id) { return nodes.call<int>(counters, id, 0); }

  /// Additions that were not the first of their activation.
  int reused = 0;
  script_type script;
  script_type in_factory;
  test_cluster nodes;
  caf::actor counters = nodes.entities<int>("counter");
};

using alarm_handle = caf::typed_actor<compat::signature<bool>, compat::signature<caf::get_atom>,
                                      compat::signature_for<void, int, std::string>>;

struct typed_host {
  explicit typed_host(bool is_strict)
      : nodes([this](cluster& node, const auto&) { host(node); },
              {.hosts = 1, .strict = is_strict}) {}

  void host(cluster& node) {
    const auto make = [this](alarm_handle::stateful_pointer<int> self, int) {
      return alarm_handle::behavior_type{[this, self](bool) { script(self); },
                                         [this](caf::get_atom) { ++fired; },
                                         [this](int, const std::string&) { ++fired; }};
    };
    BOOST_REQUIRE(node.entities<int>("alarm", make));
  }
  template <class... Values>
  void remind(Values... values) {
    script = [=](auto* self) { set_reminder(self, "ring", 1s, values...); };
    nodes.call(nodes.entities<int, alarm_handle>("alarm"), 1, true);
  }

  int fired = 0;
  std::function<void(caf::scheduled_actor*)> script;
  test_cluster nodes;
};

} // namespace

BOOST_AUTO_TEST_SUITE(strict_mode)

BOOST_AUTO_TEST_CASE(queued_requests_each_get_a_new_activation_in_their_order) {
  for (const bool has_store : {true, false}) {
    strict_host site{{}, has_store};
    std::vector<test_response<int>> responses;
    while (responses.size() < 50)
      responses.push_back(site.nodes.request<int>(site.counters, 1, 1));
    for (int sum = 0; const auto& response : responses)
      BOOST_TEST(response.value() == ++sum);
    BOOST_TEST(site.reused == 0);
    BOOST_TEST(!site.nodes.is_active(site.counters, 1));
  }
}

BOOST_FIXTURE_TEST_CASE(so_do_durable_messages_and_reminders_without_delay, strict_host) {
  const auto start = nodes.now();
  run_in(1, [](auto* self) {
    for (int index = 0; index < 5; ++index) {
      send_durable(self, entities_handle_of(self), 2, 1);
      set_reminder(self, std::to_string(index), 1s, 1);
    }
  });
  BOOST_TEST(read(2) == 5);
  BOOST_CHECK(nodes.now() == start);
  nodes.advance(1s);
  BOOST_TEST(read(1) == 5);
  BOOST_TEST(reused == 0);
}

BOOST_FIXTURE_TEST_CASE(continuations_and_messages_to_itself_finish_first, strict_host) {
  const auto ask = [](counter_actor* self) {
    compat::request(self, entities_handle_of(self), 5s, 2, 0).await([self](int) {
      compat::send(self, self, true);
    });
  };
  in_factory = ask;
  int rounds = 0;
  run_in(1, [&](auto* self) {
    if (++rounds < 3)
      ask(self);
  });
  BOOST_TEST(rounds == 4);
  BOOST_TEST(!nodes.is_active(counters, 1));
}

BOOST_FIXTURE_TEST_CASE(a_promise_may_be_delegated_but_not_kept, strict_host) {
  script = [](auto* self) {
    ++compat::state_of(self);
    self->make_response_promise().delegate(entities_handle_of(self), 2, 5);
  };
  BOOST_TEST(nodes.call<int>(once(counters), 1, true) == 5);
  caf::response_promise kept;
  script = [&](auto* self) {
    ++compat::state_of(self);
    kept = self->make_response_promise();
  };
  check_throws("interrupted work", [&] { nodes.call(once(counters), 1, true); });
}

BOOST_AUTO_TEST_CASE(a_remembered_entity_stays_active) {
  strict_host site{{.remember = true}};
  site.read(1);
  site.read(1);
  BOOST_TEST(site.reused == 1);
}

BOOST_FIXTURE_TEST_CASE(each_failing_message_fails_the_test_once, strict_host) {
  check_throws("entity counter 2: a durable message from type counter is failing: its handler has "
               "thrown: planned",
               [&] { send_to(2, 0.0); });
  check_throws("no handler matches", [&] { send_to(3, std::string{"unknown"}); });
  in_factory = [](auto*) { throw std::runtime_error{"cannot start"}; };
  check_throws("entity counter 1: a durable message", [&] { send_to(1, 1); });
  BOOST_CHECK_NO_THROW(nodes.advance(5s));
  check_throws("and 2 more", [&] {
    run_in(9, [](auto* self) {
      for (int id = 10; id < 17; ++id)
        send_durable(self, entities_handle_of(self), id, 0.0);
    });
  });
}

BOOST_AUTO_TEST_CASE(a_parked_message_fails_the_test) {
  strict_host site{{.message_attempts = 1}};
  check_throws("entity counter 2: a durable message is parked", [&] { site.send_to(2, 0.0); });
}

BOOST_FIXTURE_TEST_CASE(an_outage_of_the_store_is_no_defect, strict_host) {
  for (const auto fault : {store_fault::unavailable, store_fault::lost_acknowledgments}) {
    bool has_failed = false;
    in_factory = [&](auto*) {
      if (!std::exchange(has_failed, true))
        nodes.fail_store(fault);
    };
    send_to(1, 1);
    nodes.advance(20s);
    in_factory = nullptr;
    nodes.heal_store();
    nodes.advance(20s);
  }
  BOOST_TEST(read(1) == 2);
}

BOOST_FIXTURE_TEST_CASE(entities_read_the_virtual_time_of_day, strict_host) {
  const auto due = nodes.now() + 72h;
  run_in(1, [](auto* self) { set_reminder(self, "later", time_of_day(self) + 72h, true); });
  std::chrono::system_clock::time_point fired;
  script = [&](auto* self) { fired = context_of(self).time_of_day(); };
  nodes.advance(100h);
  BOOST_CHECK(fired == due);
  BOOST_CHECK(time_of_day(nodes.system()) == nodes.now());
  caf::actor_system_config cfg;
  caf::actor_system real{cfg};
  BOOST_CHECK(std::chrono::abs(time_of_day(real) - std::chrono::system_clock::now()) < 1h);
}

BOOST_FIXTURE_TEST_CASE(an_untyped_entity_fails_when_an_unhandled_reminder_fires, strict_host) {
  run_in(1, [](auto* self) { set_reminder(self, "ring", 1s, "unknown"); });
  check_throws("no handler matches", [&] { nodes.advance(1s); });
}

BOOST_AUTO_TEST_CASE(a_typed_entity_fails_when_it_sets_such_a_reminder) {
  typed_host site{true};
  site.remind(caf::get_atom{});
  site.nodes.advance(1s);
  site.remind(1, "text");
  site.nodes.advance(1s);
  BOOST_TEST(site.fired == 2);
  check_throws("typed interface", [&] { site.remind(caf::put_atom{}); });
  check_throws("typed interface", [&] { site.remind(1); });
  check_throws("typed interface", [&] { site.remind(1, 2); });
  check_throws("typed interface", [&] { site.remind(1, "text", 3); });
}

BOOST_AUTO_TEST_CASE(outside_strict_mode_that_reminder_is_set_and_reported) {
  typed_host site{false};
  std::string warnings;
  const auto listen = [&](caf::event_based_actor*, int) {
    return caf::behavior{[&](const gossip_input_refused& event) { warnings += event.reason; }};
  };
  const auto listener = site.nodes.system("host-1").spawn(listen, 0);
  site.nodes.node("host-1").subscribe<gossip_input_refused>(listener);
  site.remind(1);
  test::check_contains(warnings, "entity alarm 1: the reminder 'ring' cannot fire");
  BOOST_TEST(site.nodes.node().describe_entity<int>("alarm", 1).value().reminders.size() == 1U);
}

BOOST_AUTO_TEST_SUITE_END()
