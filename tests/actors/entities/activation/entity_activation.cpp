/// Rollback, deletion, passivation on request, the identity of senders, and the causes of errors.
#include <functional>
#include <memory>
#include <set>
#include <stdexcept>
#include <string>
#include <unordered_map>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entity_context.hpp"
#include "caf_gossip/entity_inspection.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
#include "tests/actors/entities/activation/stored_entity_nodes.hpp"

namespace caf_gossip::test {

namespace {

struct basket {
  int total = 0;
  std::unordered_map<int, int> items;
  std::vector<caf::actor> handles;
};
CAF_GOSSIP_TEST_FIELDS(basket, x.total, x.items, x.handles)

using basket_actor = caf::stateful_actor<basket>;

/// The entity adds numbers to its total, and runs `script` for an `update_atom`.
struct scripted_entity : stored_entity_nodes {
  ~scripted_entity() { compat::send_exit(silent, caf::exit_reason::kill); }

  void start() {
    host([this](basket_actor* self, int) -> caf::behavior {
      ++activations;
      if (factory && !factory(self))
        return {};
      return {[self](int amount) {
                auto& state = compat::state_of(self);
                ++state.items[amount];
                return state.total += amount;
              },
              [self](caf::tick_atom) { compat::state_of(self).total += 10; },
              [this, self](caf::update_atom) { return script(self); }};
    });
    BOOST_REQUIRE(ask(1, 2).value() == 2);
    BOOST_REQUIRE(ask(1, 3).value() == 5);
  }

  /// The turn adds 100 before `action`.
  answer<int> change_and(const std::function<void(basket_actor*)>& action) {
    script = [action](basket_actor* self) {
      compat::state_of(self).total += 100;
      compat::state_of(self).items[100] = 1;
      action(self);
      return 0;
    };
    return ask(1, caf::update_atom{});
  }

  /// Calls `continuation` after a second, when a request has timed out.
  void after_timeout(basket_actor* self, const std::function<void()>& continuation) const {
    compat::request(self, silent, 1s, std::string{})
        .then([](int) {}, [continuation](const caf::error&) { continuation(); });
  }

  int total() { return ask(1, 0).value(); }

  int activations = 0;
  std::function<bool(basket_actor*)> factory;
  std::function<caf::result<int>(basket_actor*)> script;
  counting_actor service;
  caf::actor silent = service.in(owner());
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(entity_activation, scripted_entity)

BOOST_AUTO_TEST_CASE(a_rollback_keeps_earlier_timers_and_continuations_and_drops_its_own) {
  options.restart_on_exception = false;
  start();
  script = [this](basket_actor* self) {
    compat::send_after(self, caf::actor{self}, 500ms, caf::tick_atom{});
    after_timeout(self, [self, promise = self->make_response_promise()]() mutable {
      promise.deliver(compat::state_of(self).total);
    });
    return caf::delegated<int>{};
  };
  const auto earlier = ask(1, caf::update_atom{});
  const std::vector<std::function<void(basket_actor*)>> failures{
      [](basket_actor* self) { context_of(self).abort("sold out"); },
      [](basket_actor* self) { BOOST_TEST(!context_of(self).set_reminder("", 1s, 1)); },
      [](basket_actor* self) { compat::state_of(self).handles.emplace_back(self); },
      [](basket_actor*) { throw std::runtime_error{"no price list"}; }};
  for (const auto& fail : failures) {
    const auto failed = change_and([&](basket_actor* self) {
      context_of(self).set_reminder("add", 1s, 1000);
      after_timeout(self, [self] { compat::state_of(self).total -= 100; });
      fail(self);
    });
    BOOST_TEST(failed.code() == errc::entity_failed);
    BOOST_TEST(total() == 5);
  }
  world.advance(3s);
  BOOST_TEST(earlier.value() == 15);
  BOOST_TEST(total() == 15);
  BOOST_TEST(activations == 1);
  BOOST_TEST(has_logged("subject 1: its handler has thrown: no price list"));
}

BOOST_AUTO_TEST_CASE(an_exception_or_a_changed_behavior_restarts_the_activation) {
  start();
  BOOST_TEST(mentions(
      change_and([](basket_actor*) { throw std::runtime_error{"no price"}; }).text(), "no price"));
  BOOST_TEST(total() == 5);
  change_and([](basket_actor* self) {
    self->become([](int) { return -1; });
    context_of(self).abort("sold out");
  });
  BOOST_TEST(total() == 5);
  BOOST_TEST(activations == 3);
}

BOOST_AUTO_TEST_CASE(a_failed_continuation_fails_the_request_that_a_later_turn_answers) {
  start();
  script = [this](basket_actor* self) {
    after_timeout(self, [self] { context_of(self).abort("sold out"); });
    after_timeout(self,
                  [promise = self->make_response_promise()]() mutable { promise.deliver(1); });
    return caf::delegated<int>{};
  };
  const auto response = ask(1, caf::update_atom{});
  world.advance(2s);
  BOOST_TEST(response.code() == errc::entity_failed);
}

BOOST_AUTO_TEST_CASE(rollbacks_beyond_the_limit_of_the_log_are_counted) {
  start();
  const auto abort = [](basket_actor* self) { context_of(self).abort("sold out"); };
  for (int count = 0; count < 30; ++count)
    change_and(abort);
  BOOST_TEST(events.told<gossip_input_refused>().size() == 5U);
  world.advance(10s);
  change_and(abort);
  BOOST_TEST(has_logged("25 similar lines suppressed"));
}

BOOST_AUTO_TEST_CASE(a_factory_that_gives_no_behavior_keeps_the_state) {
  options.idle = 3s;
  start();
  const std::vector<std::function<bool(basket_actor*)>> factories{
      [](basket_actor*) { return false; }, [](basket_actor* self) { return self->quit(), true; },
      [](basket_actor*) -> bool { throw std::runtime_error{"no settings"}; },
      [this](basket_actor* self) {
        compat::request(self, silent, 1s, std::string{})
            .await([](int) {}, [](const caf::error&) {});
        return false;
      }};
  for (const auto& failing : factories) {
    world.advance(7s);
    factory = failing;
    const auto refused = ask(1, 1);
    world.advance(2s);
    BOOST_TEST(cause(refused) == errc::entity_failed);
    factory = nullptr;
    BOOST_TEST(total() == 5);
  }
  BOOST_TEST(has_logged("keeps its state"));
}

BOOST_AUTO_TEST_CASE(an_empty_error_and_a_failed_quit_do_not_delete) {
  start();
  compat::tell(local, 1, caf::error{});
  world.settle();
  BOOST_TEST(total() == 5);
  change_and([](basket_actor* self) {
    self->set_exception_handler(
        [](caf::scheduled_actor*, std::exception_ptr&) { return caf::error{}; });
    self->quit();
    throw std::runtime_error{"too late"};
  });
  BOOST_TEST(total() == 5);
}

BOOST_AUTO_TEST_CASE(a_deleted_entity_that_stays_busy_gives_way_to_a_new_one) {
  start();
  change_and([this](basket_actor* self) {
    self->quit();
    self->become([](int) { return -1; });
    compat::request(self, silent, caf::infinite, std::string{}).then([](int) {});
  });
  BOOST_TEST(stored_states() == 0U);
  const auto next = ask(1, 1);
  world.advance(3s);
  BOOST_TEST(next.value() == 1);
}

BOOST_AUTO_TEST_CASE(passivate_keeps_the_state_and_waits_for_responses) {
  options.store = nullptr;
  options.remember = true;
  start();
  change_and([this](basket_actor* self) {
    after_timeout(self, [self] { ++compat::state_of(self).total; });
    BOOST_TEST(passivate(self).has_value());
  });
  world.advance(5s);
  BOOST_TEST(facade(1).entities_of("subject").value().at(0).running == 0U);
  factory = [](basket_actor* self) { return passivate(self).has_value(); };
  BOOST_TEST(total() == 106);
  BOOST_TEST(total() == 106);
  BOOST_TEST(activations == 3);
}

BOOST_AUTO_TEST_CASE(a_deletion_does_not_overtake_a_message_that_waits) {
  start();
  change_and([this](basket_actor* self) {
    compat::request(self, silent, 1s, std::string{}).await([](int) {}, [](const caf::error&) {});
  });
  const auto write = ask(1, 1);
  const auto deletion = caller().ask<void>(facade(0).entity_inspector(),
                                           delete_entity{select_entity<int>("subject", 1)});
  world.advance(2s);
  BOOST_TEST(write.value() == 106);
  BOOST_TEST(deletion.code() == errc::none);
  BOOST_TEST(stored_states() == 0U);
}

BOOST_AUTO_TEST_CASE(an_exception_fails_an_earlier_request_that_its_turn_has_delegated) {
  start();
  caf::response_promise promise;
  script = [&](basket_actor* self) {
    promise = self->make_response_promise();
    return caf::delegated<int>{};
  };
  const auto earlier = ask(1, caf::update_atom{});
  change_and([&](basket_actor*) {
    promise.delegate(silent, 1);
    throw std::runtime_error{"broken"};
  });
  BOOST_TEST(earlier.code() == errc::entity_failed);
}

BOOST_AUTO_TEST_CASE(a_message_that_is_skipped_for_a_passivation_goes_to_the_successor) {
  start();
  change_and([](basket_actor* self) {
    self->become([](double) {});
    compat::set_default_handler(*self, [](caf::scheduled_actor* actor, auto&) {
      passivate(actor);
      return caf::skip_t{};
    });
  });
  BOOST_TEST(total() == 105);
}

BOOST_AUTO_TEST_CASE(the_context_refuses_an_actor_that_is_no_entity) {
  std::set<errc> codes;
  const auto topic = facade(1).topic("news").value();
  spawn_role(owner().sys(), [&](caf::event_based_actor* self) {
    const auto context = context_of(self);
    for (const auto& result :
         {context.abort(""), context.passivate(), context.set_reminder("a", 1s, 1),
          context.set_periodic_reminder("a", 1s, 1), context.cancel_reminder("a").map([](bool) {}),
          context.reminder_due("a").map([](auto) {}), context.subscribe(topic),
          context.unsubscribe(topic)})
      codes.insert(result ? errc::none : result.error().code);
    context.when_durable().then(
        [&] { codes.insert(errc::none); },
        [&](const caf::error& failure) { codes.insert(cause_of(failure)); });
  });
  world.settle();
  BOOST_TEST((codes == std::set{errc::invalid_state}));
}

BOOST_AUTO_TEST_CASE(each_failure_has_its_cause_and_keeps_its_code) {
  start();
  script = [](basket_actor*) { return caf::make_error(caf::sec::runtime_error, "declined"); };
  BOOST_TEST(ask(1, caf::update_atom{}).code() == errc::application_error);
  store->rows.begin()->second.tag += 1000;
  const auto conflict = ask(1, 1);
  BOOST_TEST(conflict.code() == errc::invalid_state);
  BOOST_TEST(cause(conflict) == errc::write_conflict);
  BOOST_TEST(total() == 5);
  store->is_down = true;
  const std::vector unavailable{ask(1, 1), ask(2, 1)};
  world.advance(6s);
  for (const auto& response : unavailable) {
    BOOST_TEST(response.code() == errc::timeout);
    BOOST_TEST(cause(response) == errc::store_unavailable);
  }
  store->is_down = false;
}

BOOST_AUTO_TEST_CASE(a_sender_is_the_same_for_requests_and_one_way_messages) {
  start();
  std::set<caf::strong_actor_ptr> senders;
  std::vector<int> results;
  script = [&, count = 0](basket_actor* self) mutable {
    senders.insert(self->current_sender());
    return ++count;
  };
  for (auto* node : nodes) {
    auto client = spawn_role(node->sys(), [&](caf::event_based_actor* self) {
      const auto on_result = [&](int count) { results.push_back(count); };
      const auto& handle = node == &owner() ? local : subjects;
      for (int round = 0; round < 2; ++round) {
        compat::send(self, handle, 1, caf::update_atom{});
        compat::request(self, handle, caf::infinite, 1, caf::update_atom{}).then(on_result);
      }
      return caf::behavior{on_result};
    });
    world.settle();
    kill(world, client);
  }
  BOOST_TEST(senders.size() == 2U);
  BOOST_TEST((results == std::vector{1, 2, 3, 4, 5, 6, 7, 8}));
}

BOOST_AUTO_TEST_CASE(links_to_a_sender_work_in_both_directions_until_they_are_removed) {
  start();
  int exits = 0;
  const auto count_exits = [&](caf::scheduled_actor*, caf::exit_msg&) { ++exits; };
  const auto linked_client = [&](int requests) {
    script = [&, is_linked = false](basket_actor* self) mutable {
      compat::set_exit_handler(*self, count_exits);
      const auto sender = caf::actor_cast<caf::actor>(self->current_sender());
      std::exchange(is_linked, true) ? self->unlink_from(sender) : self->link_to(sender);
      return 0;
    };
    auto client = spawn_role(owner().sys(), [&](caf::event_based_actor* self) {
      compat::set_exit_handler(*self, count_exits);
      for (int count = 0; count < requests; ++count)
        compat::request(self, local, caf::infinite, 1, caf::update_atom{}).then([](int) {});
      return caf::behavior{[self](int) { self->quit(caf::sec::runtime_error); }};
    });
    world.advance(3s);
    return client;
  };
  compat::tell(linked_client(2), 0);
  world.settle();
  BOOST_TEST(exits == 0);
  compat::tell(linked_client(1), 0);
  world.settle();
  BOOST_TEST(exits == 1);
  auto survivor = linked_client(1);
  change_and([](basket_actor* self) { self->quit(caf::sec::runtime_error); });
  BOOST_TEST(exits == 2);
  kill(world, survivor);
}

BOOST_AUTO_TEST_CASE(reports_no_rollback_for_a_forwarded_failure_of_another_entity) {
  host([this](caf::stateful_actor<int>* self, int) -> caf::behavior {
    return {[self](int amount) { return compat::state_of(self) += amount; },
            [](caf::put_atom) -> int { throw std::runtime_error{"broken"}; },
            [this, self](caf::open_atom) {
              auto promise = self->make_response_promise();
              compat::request(self, local, 5s, 2, caf::put_atom_v)
                  .then([](int) {},
                        [self, promise](const caf::error& failure) mutable {
                          compat::state_of(self) = cause_of(failure) == errc::entity_failed ? 7 : 1;
                          promise.deliver(failure);
                        });
              return promise;
            }};
  });
  const auto response = ask(1, caf::open_atom_v);
  BOOST_TEST(cause(response) == errc::application_error);
  BOOST_TEST(mentions(response.text(), "broken"));
  BOOST_TEST(ask(1, 0).value() == 7);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
