/// Reminders, remembered entities, and what a migration does with an entity's work.
#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/allowed_unsafe_message_type.hpp>

#include "actors/entities/serialization/reminder_codec.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/reminders.hpp"
#include "seam/sending.hpp"
#include "test_seam/inspection.hpp"
#include "test_seam/types.hpp"
#include "tests/actors/started_nodes.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/table_store.hpp"

namespace alarms {

/// It has no name with CAF 0.17, and cannot be written with CAF 1.x.
struct unregistered {
  int value = 0;
};

CAF_GOSSIP_TEST_FIELDS(unregistered, x.value)
CAF_GOSSIP_TEST_TYPE("alarms::unregistered", unregistered)

} // namespace alarms

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(alarms::unregistered)

namespace caf_gossip::test {

namespace {

struct device {
  /// Each message appends a digit.
  std::string log;
};

CAF_GOSSIP_TEST_FIELDS(device, x.log)

/// What the entities have done outside their states.
struct observations {
  std::map<std::string, int> activations;
  /// The digit 9 throws this many times.
  int failures_left = 0;
  std::function<void(caf::event_based_actor*)> in_factory;
};

using std::chrono::milliseconds;

caf::behavior device_behavior(caf::stateful_actor<device>* self, observations& seen) {
  auto& log = compat::state_of(self).log;
  return {
      [&](int digit) {
        log += std::to_string(digit);
        if (digit == 9 && seen.failures_left-- > 0)
          throw std::runtime_error{"broken"};
        return log;
      },
      [&log](int digit, const std::string&) { return log += std::to_string(digit); },
      [&log](caf::get_atom) { return log; },
      [self](caf::put_atom, const std::string& name, int delay, int digit) {
        set_reminder(self, name, milliseconds{delay}, digit);
        return std::string{"set"};
      },
      [self](caf::put_atom, int period) {
        set_periodic_reminder(self, "periodic", milliseconds{period}, 1);
        return std::string{"set"};
      },
      [self, &log](caf::put_atom, const std::string& kind) {
        log += "x";
        if (kind == "handle")
          set_reminder(self, "r", 1s, caf::actor{self});
        else if (kind == "type")
          set_reminder(self, "r", 1s, alarms::unregistered{});
        else if (kind == "context")
          set_reminder(self, "r", 1s, 1, caf::make_error(caf::sec::runtime_error, "cause"));
        else if (kind == "unhandled")
          set_reminder(self, "r", 1s, 0.5);
        else
          set_reminder(self, "r", std::chrono::system_clock::time_point{}, 7);
        return log;
      },
      [self](caf::delete_atom, const std::string& name) {
        const bool is_known = reminder_due(self, name).has_value();
        return std::to_string(static_cast<int>(is_known)
                              + static_cast<int>(cancel_reminder(self, name)));
      },
      [self](caf::delete_atom) { self->quit(); },
      [self](caf::tick_atom, int interval, int left) {
        if (left > 0)
          compat::send_after(self, self, milliseconds{interval}, caf::tick_atom{}, interval,
                             left - 1);
      },
      // Handles nothing else until the service has responded.
      [self, &log](const caf::actor& service) {
        auto promise = self->make_response_promise<std::string>();
        compat::request(self, service, caf::infinite, caf::get_atom{})
            .await([&log, promise](int digit) mutable {
              promise.deliver(log += std::to_string(digit));
            });
        return promise;
      },
  };
}

struct blind_store final : entity_store {
  expected<std::string> load(const std::string&, const std::string&) override { return ""; }
  expected<void> save(const std::string&, const std::string&, const std::string&) override {
    return {};
  }
  expected<void> remove(const std::string&, const std::string&) override { return {}; }
};

struct device_nodes : reaching_nodes {
  void host(std::size_t node, const entity_options& options = {}) {
    const auto make = [seen = seen](caf::stateful_actor<device>* self, const std::string& id) {
      ++seen->activations[id];
      if (seen->in_factory)
        seen->in_factory(self);
      return device_behavior(self, *seen);
    };
    devices[node] = facade(node).entities<std::string>("device", make, options).value();
    world.advance(1s);
  }

  template <class... Values>
  answer<std::string> ask(std::size_t node, const std::string& id, Values... values) {
    return nodes[node]->ask<std::string>(devices[node], id, values...);
  }
  std::string log_of(std::size_t node, const std::string& id) {
    return ask(node, id, caf::get_atom{}).value();
  }
  void remind(const std::string& id, const std::string& name, int delay, int digit) {
    BOOST_TEST(ask(0, id, caf::put_atom{}, name, delay, digit).value() == "set");
  }
  /// Returns how many of 30 entities have this log.
  int count_logs(std::size_t node, const std::string& log) {
    int count = 0;
    for (int id = 0; id < 30; ++id)
      count += log_of(node, std::to_string(id)) == log ? 1 : 0;
    return count;
  }
  [[nodiscard]] int activations() const {
    int count = 0;
    for (const auto& [id, times] : seen->activations)
      count += times;
    return count;
  }
  /// Responds with 5 after `delay`.
  caf::actor slow_service(milliseconds delay) {
    return spawn_role(nodes[0]->sys(), [delay](caf::event_based_actor* self) {
      const auto promises = std::make_shared<std::vector<caf::response_promise>>();
      return caf::behavior{[=](caf::get_atom) {
                             compat::send_after(self, self, delay, 5);
                             return promises->emplace_back(self->make_response_promise());
                           },
                           [=](int digit) {
                             for (auto& promise : std::exchange(*promises, {}))
                               promise.deliver(digit);
                           }};
    });
  }
  static bool has_logged(const recorder& events, const std::string& part) {
    return std::ranges::any_of(events.told<gossip_input_refused>(),
                               [&](const auto& event) { return mentions(event.reason, part); });
  }

  std::shared_ptr<observations> seen = std::make_shared<observations>();
  std::shared_ptr<table_store> store = std::make_shared<table_store>();
  std::vector<caf::actor> devices{3};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(long_lived_entities, device_nodes)

BOOST_AUTO_TEST_CASE(are_activated_by_reminders_after_passivation_and_migration) {
  host(0, {.idle = 1s});
  for (int id = 0; id < 30; ++id)
    remind(std::to_string(id), "r", 10'000, 1);
  host(1, {.idle = 1s});
  world.advance(8900ms);
  BOOST_TEST(activations() == 30);
  world.advance(200ms);
  BOOST_TEST(activations() == 60);
  world.advance(1min);
  BOOST_TEST(count_logs(1, "1") == 30);
}

BOOST_AUTO_TEST_CASE(keep_reminders_through_a_crash_with_a_replica) {
  for (std::size_t node = 0; node < 3; ++node)
    host(node, {.copies = 1});
  for (int id = 0; id < 30; ++id)
    remind(std::to_string(id), "r", 2000, 1);
  cut_off(2);
  world.wires->unreachable = world.wires->silent = {nodes[2]->sys().node()};
  world.advance(1min);
  const auto before = activations();
  BOOST_TEST(count_logs(0, "1") == 30);
  BOOST_TEST(activations() == before, "no message was needed");
}

BOOST_AUTO_TEST_CASE(fire_missed_periods_once_after_a_restart_from_the_store) {
  host(0, {.store = store});
  BOOST_TEST(ask(0, "anna", caf::put_atom{}, 10'000).value() == "set");
  world.advance(25s);
  BOOST_TEST(log_of(0, "anna") == "11");
  const auto stopped = nodes[0]->stop();
  world.advance(96s);
  BOOST_TEST(stopped.code() == errc::none);
  host(1, {.store = store});
  BOOST_TEST(seen->activations["anna"] == 2);
  BOOST_TEST(log_of(1, "anna") == "111");
  world.advance(10s);
  BOOST_TEST(log_of(1, "anna") == "1111");
}

BOOST_AUTO_TEST_CASE(replace_and_cancel_reminders_and_lose_them_by_quitting) {
  host(0, {.store = store});
  remind("anna", "replaced", 1000, 1);
  remind("anna", "replaced", 3000, 2);
  remind("anna", "cancelled", 2000, 3);
  remind("anna", "same time", 3000, 4);
  BOOST_TEST(ask(0, "anna", caf::delete_atom{}, "cancelled").value() == "2");
  BOOST_TEST(ask(0, "anna", caf::delete_atom{}, "cancelled").value() == "0");
  remind("bert", "r", 1000, 1);
  compat::tell(devices[0], "bert", caf::delete_atom{});
  world.advance(3100ms);
  BOOST_TEST(seen->activations["bert"] == 1);
  BOOST_TEST(log_of(0, "anna") == "24");
  BOOST_TEST(ask(0, "anna", caf::put_atom{}, "in the past").value() == "24x");
  world.advance(10ms);
  BOOST_TEST(log_of(0, "anna") == "24x7");
}

BOOST_AUTO_TEST_CASE(repeat_a_reminder_whose_handler_throws_and_change_the_state_once) {
  host(0);
  seen->failures_left = 3;
  remind("anna", "fails", 100, 9);
  remind("anna", "works", 200, 1);
  world.advance(2s);
  BOOST_TEST(log_of(0, "anna") == "1");
  world.advance(1min);
  BOOST_TEST(log_of(0, "anna") == "19");
}

BOOST_AUTO_TEST_CASE(keep_and_report_a_reminder_without_a_handler) {
  host(0);
  const auto events = nodes[0]->subscribed();
  BOOST_TEST(ask(0, "anna", caf::put_atom{}, "unhandled").value() == "x");
  world.advance(20s);
  BOOST_TEST(has_logged(events, "the reminder 'r' stays due, because no handler"));
  BOOST_TEST(ask(0, "anna", caf::delete_atom{}, "r").value() == "2");
}

BOOST_AUTO_TEST_CASE(fire_on_time_beside_a_reminder_that_stays_due) {
  host(0);
  seen->failures_left = 1000;
  remind("anna", "fails", 100, 9);
  world.advance(2min);
  BOOST_TEST(ask(0, "anna", caf::put_atom{}, 2000).value() == "set");
  world.advance(21s);
  BOOST_TEST(log_of(0, "anna") == std::string(10, '1'));
}

BOOST_AUTO_TEST_CASE(fire_a_reminder_that_their_factory_sets_at_each_activation) {
  seen->in_factory = [](caf::event_based_actor* self) { set_periodic_reminder(self, "r", 10s, 1); };
  host(0, {.idle = 1s});
  BOOST_TEST(log_of(0, "anna").empty());
  world.advance(35s);
  BOOST_TEST(log_of(0, "anna") == "111");
}

BOOST_AUTO_TEST_CASE(take_their_messages_along_if_they_migrate_before_the_first_one) {
  auto service = slow_service(3s);
  seen->in_factory = [&](caf::event_based_actor* self) {
    if (&self->system() == &nodes[0]->sys())
      compat::request(self, service, caf::infinite, caf::get_atom{}).await([](int) {});
  };
  host(0);
  for (int id = 0; id < 30; ++id)
    compat::tell(devices[0], std::to_string(id), 1);
  host(1);
  world.advance(5s);
  BOOST_TEST(count_logs(0, "1") == 30);
  kill(world, service);
}

BOOST_AUTO_TEST_CASE(fail_and_roll_back_a_message_whose_reminder_cannot_be_set) {
  host(0);
  BOOST_TEST(mentions(ask(0, "anna", caf::put_atom{}, "handle").text(), "actor handle"));
  BOOST_TEST(mentions(ask(0, "anna", caf::put_atom{}, "type").text(), unsafe_reminder_text));
  BOOST_TEST(mentions(ask(0, "anna", caf::put_atom{}, "context").text(), "with a context"));
  BOOST_TEST(mentions(ask(0, "anna", caf::put_atom{}, 0).text(), "period must be 1ms"));
  BOOST_TEST(log_of(0, "anna").empty());
}

BOOST_AUTO_TEST_CASE(store_the_message_of_a_reminder_in_a_fixed_format) {
  using namespace std::string_literals;
  const auto no_fingerprint = std::string(8, '\0');
  const auto stored =
      "\2\4@i32"s + no_fingerprint + "\4\0\0\0\7\4@str"s + no_fingerprint + "\3\2ok";
  auto& sys = nodes[0]->sys();
  BOOST_TEST(encode_reminder_message(sys, caf::make_message(7, "ok")).value() == stored);
  BOOST_TEST(to_string(decode_reminder_message(sys, stored).value())
             == to_string(caf::make_message(7, "ok")));
}

BOOST_AUTO_TEST_CASE(get_no_reminders_from_a_store_that_cannot_find_them) {
  const auto blind = std::make_shared<blind_store>();
  const auto make = [](caf::stateful_actor<device>*, const std::string&) {
    return caf::behavior{};
  };
  BOOST_TEST(mentions(error_text(facade(0).entities<std::string>(
                          "other", make, {.store = blind, .save_after = 1s, .remember = true})),
                      "conditional_store"));
  host(0, {.store = blind, .save_after = 1s});
  BOOST_TEST(mentions(ask(0, "anna", caf::put_atom{}, 1000).text(), "conditional_store"));
}

BOOST_AUTO_TEST_CASE(are_reactivated_if_they_are_remembered_and_were_not_idle) {
  const entity_options options{.idle = 1min, .store = store, .remember = true};
  host(0, options);
  BOOST_TEST(log_of(0, "idle").empty());
  world.advance(61s);
  BOOST_TEST(store->rows.at(store->rows.begin()->first).state.empty(), "a read leaves no state");
  BOOST_TEST(count_logs(0, "") == 30);
  host(1, options);
  const auto stopped = nodes[0]->stop();
  world.advance(3s);
  BOOST_TEST(stopped.code() == errc::none);
  BOOST_TEST(activations() == 61);
  BOOST_TEST(seen->activations["idle"] == 1);
}

BOOST_AUTO_TEST_CASE(stay_active_while_timers_fire_or_responses_are_due) {
  auto service = slow_service(10s);
  host(0, {.idle = 1s});
  compat::tell(devices[0], "ticker", caf::tick_atom{}, 900, 11);
  const auto call = ask(0, "caller", service);
  world.advance(10'500ms);
  BOOST_TEST(call.value() == "5");
  BOOST_TEST(facade(0).entities_of("device").value().at(0).running > 0U);
  BOOST_TEST(log_of(0, "ticker").empty());
  BOOST_TEST(seen->activations["ticker"] == 1);
  world.advance(3s);
  BOOST_TEST(facade(0).entities_of("device").value().at(0).running == 0U);
  kill(world, service);
}

BOOST_AUTO_TEST_CASE(log_a_timer_that_outlives_its_activation) {
  host(0, {.idle = 1s});
  const auto events = nodes[0]->subscribed();
  compat::tell(devices[0], "anna", caf::tick_atom{}, 5000, 1);
  world.advance(4s);
  BOOST_TEST(!has_logged(events, "a timer"));
  world.advance(2s);
  BOOST_TEST(has_logged(events, "entity device \"anna\": a timer or direct message"));
  world.advance(2s);
  BOOST_TEST(facade(0).entities_of("device").value().at(0).dropped == 1U);
}

BOOST_AUTO_TEST_CASE(log_a_continuation_that_they_drop_by_quitting) {
  host(0);
  const auto events = nodes[0]->subscribed();
  compat::tell(devices[0], "anna", caf::delete_atom{});
  world.advance(2s);
  BOOST_TEST(!has_logged(events, "when_durable"));
  seen->in_factory = [](caf::event_based_actor* self) { when_durable(self).then([] {}); };
  compat::tell(devices[0], "anna", caf::delete_atom{});
  world.advance(1s);
  BOOST_TEST(has_logged(events, "quit() has dropped a continuation of when_durable"));
}

BOOST_AUTO_TEST_CASE(survive_the_unwanted_result_of_a_one_way_message) {
  host(0);
  auto sender = spawn_role(nodes[0]->sys(), [this](caf::event_based_actor* self) {
    compat::set_default_handler(*self, [](caf::scheduled_actor*, auto&) {
      return caf::error{caf::sec::unexpected_message};
    });
    compat::send(self, devices[0], "anna", 1);
    return caf::behavior{[](int) {}};
  });
  world.advance(1s);
  BOOST_TEST(log_of(0, "anna") == "1");
  BOOST_TEST(seen->activations["anna"] == 1);
  kill(world, sender);
}

BOOST_AUTO_TEST_CASE(finish_their_calls_in_a_rebalance_and_take_unread_messages_along) {
  auto service = slow_service(20s);
  host(0);
  devices[2] = facade(2).entities<std::string>("device").value();
  world.advance(1s);
  std::vector<answer<std::string>> calls;
  std::vector<answer<std::string>> unread;
  for (int id = 0; id < 30; ++id) {
    calls.push_back(ask(0, std::to_string(id), service));
    compat::tell(devices[2], std::to_string(id), 1);
    unread.push_back(ask(2, std::to_string(id), 2));
  }
  host(1);
  for (int id = 0; id < 30; ++id)
    compat::tell(devices[2], std::to_string(id), 3);
  world.advance(20s);
  BOOST_TEST(activations() > 35, "some have migrated");
  for (std::size_t id = 0; id < 30; ++id) {
    BOOST_TEST(calls[id].value() == "5");
    BOOST_TEST(unread[id].value() == "512");
  }
  BOOST_TEST(count_logs(1, "5123") == 30);
  kill(world, service);
}

BOOST_AUTO_TEST_CASE(migrate_only_after_their_long_unread_messages) {
  auto service = slow_service(2s);
  host(0);
  for (int id = 0; id < 30; ++id) {
    compat::tell(devices[0], std::to_string(id), service);
    nodes[0]->ask<std::string>(devices[0], std::to_string(id), 1, std::string(100'000, 'x'));
  }
  host(1);
  world.wires->holds_long = true;
  world.advance(2s);
  world.wires->go_on();
  world.advance(1s);
  BOOST_TEST(count_logs(0, "51") == 30);
  kill(world, service);
}

BOOST_AUTO_TEST_CASE(log_a_call_that_outlasts_the_handoff_timeout) {
  auto service = slow_service(30s);
  host(0, {.handoff_timeout = 10s});
  const auto events = nodes[0]->subscribed();
  for (int id = 0; id < 30; ++id) {
    compat::tell(devices[0], std::to_string(id), service);
    compat::tell(devices[0], std::to_string(id), 1);
  }
  host(1);
  world.advance(15s);
  BOOST_TEST(has_logged(events, "while it was waiting for a response"));
  for (int id = 0; id < 30; ++id)
    if (facade(0).owner("device", std::to_string(id)) == facade(1).self().id)
      BOOST_TEST(log_of(0, std::to_string(id)) == "1");
  world.advance(20s); // The others get their responses.
  kill(world, service);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
