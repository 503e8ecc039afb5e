/// Full mailboxes, old requests, unhandled messages and paused wakeups.
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/entity_types.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "caf_gossip/entity_context.hpp"
#include "seam/mailbox.hpp"
#include "seam/sending.hpp"
#include "tests/actors/entities/activation/stored_entity_nodes.hpp"

namespace caf_gossip::test {

namespace {

/// An entity adds numbers and the lengths of strings. An `update_atom` blocks it for ten seconds.
struct blocking_entity : stored_entity_nodes {
  ~blocking_entity() { compat::send_exit(silent, caf::exit_reason::kill); }

  void start() { host(factory()); }

  [[nodiscard]] std::function<caf::behavior(caf::stateful_actor<int>*, int)> factory() {
    return [this](caf::stateful_actor<int>* self, int) -> caf::behavior {
      ++activations;
      return {[self](int amount) { return compat::state_of(self) += amount; },
              [self](const std::string& text) {
                return compat::state_of(self) += static_cast<int>(text.size());
              },
              [self](caf::tick_atom) { context_of(self).set_reminder("add", 1s, 100); },
              [this, self](caf::update_atom) {
                compat::request(self, silent, 10s, std::string{})
                    .await([](int) {}, [](const caf::error&) {});
              }};
    };
  }

  void block(int id) {
    compat::tell(subjects, id, caf::update_atom{});
    world.settle();
  }

  /// Returns a place for the error of a request from the caller's node.
  template <class Value>
  std::shared_ptr<caf::error> failure_of(Value value, caf::timespan timeout = 1h) {
    const auto failure = std::make_shared<caf::error>();
    spawn_role(caller().sys(), [=, this](caf::event_based_actor* self) {
      compat::request(self, subjects, timeout, 1, value)
          .then([](int) {}, [failure](const caf::error& reason) { *failure = reason; });
    });
    world.settle();
    return failure;
  }

  std::uint64_t count_of(request_failure kind) {
    auto& monitor = owner().owner().entities().find("subject")->monitor();
    return monitor.measure(world.now()).total.failures[static_cast<std::size_t>(kind)];
  }

  int activations = 0;
  counting_actor service;
  caf::actor silent = service.in(owner());
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(activation_mailbox, blocking_entity)

BOOST_AUTO_TEST_CASE(a_full_mailbox_fails_only_its_own_callers_local_ones_too) {
  options.mailbox_max = 3;
  start();
  block(1);
  const std::vector accepted{ask(1, 1), ask(1, 1), owner().ask<int>(local, 1, 1)};
  const auto failure = failure_of(1);
  BOOST_TEST((not_delivered(*failure) && *failure == errc::limit_reached));
  BOOST_TEST(mentions(owner().ask<int>(local, 1, 1).text(), "mailbox_max is 3"));
  BOOST_TEST(ask(2, 5).value() == 5);
  BOOST_TEST(count_of(request_failure::mailbox_full) == 2U);
  world.advance(11s);
  BOOST_TEST(accepted.back().value() == 3);
  BOOST_TEST(ask(1, 1).value() == 4);
}

BOOST_AUTO_TEST_CASE(the_bytes_for_stuck_entities_leave_room_for_the_others) {
  start();
  const std::string upload(std::size_t{1} << 20U, 'x');
  for (const int id : {1, 2}) {
    block(id);
    for (int count = 0; count < 90; ++count)
      id == 1 ? ask(id, upload) : owner().ask<int>(local, id, upload);
    BOOST_TEST(ask(id, upload).code() == errc::limit_reached);
  }
  BOOST_TEST(ask(3, upload).value() == 1 << 20);
  world.advance(11s);
  BOOST_TEST(owner().owner().entities().find("subject")->mailbox_memory() == 0U);
}

BOOST_AUTO_TEST_CASE(an_old_request_is_not_delivered_and_an_old_one_way_message_is) {
  options.request_age_max = 2s;
  start();
  block(1);
  const auto failure = failure_of(1);
  compat::tell(subjects, 1, 10);
  world.advance(9s);
  const auto recent = ask(1, 100);
  world.advance(2s);
  BOOST_TEST((not_delivered(*failure) && *failure == errc::timeout));
  BOOST_TEST(recent.value() == 110);
  BOOST_TEST(count_of(request_failure::expired) == 1U);
}

BOOST_AUTO_TEST_CASE(requests_do_not_pile_up_while_an_entity_waits_for_a_worker) {
  options.request_age_max = 100ms;
  start();
  BOOST_TEST(ask(1, 1).value() == 1);
  const auto request_without_a_worker = [&] {
    compat::enqueue(caf::actor_cast<caf::strong_actor_ptr>(local),
                    caf::actor_cast<caf::strong_actor_ptr>(silent),
                    caf::make_message_id(std::uint64_t{1}), caf::make_message(1, 10), nullptr);
  };
  request_without_a_worker();
  request_without_a_worker();
  BOOST_TEST(count_of(request_failure::expired) == 0U);
  owner().scheduler().clock().current_time += 200ms;
  request_without_a_worker();
  compat::tell(local, 1, 100);
  BOOST_TEST(count_of(request_failure::expired) == 1U);
  world.advance(1s);
  BOOST_TEST(ask(1, 1).value() == 102);
}

BOOST_AUTO_TEST_CASE(without_an_age_limit_only_the_requests_of_terminated_callers_are_shed) {
  start();
  block(1);
  (void)failure_of(1, 1s);
  const auto patient = ask(1, 100);
  world.advance(11s);
  BOOST_TEST(patient.value() == 100);
}

BOOST_AUTO_TEST_CASE(a_message_without_a_handler_is_not_delivered_counted_and_logged) {
  start();
  const auto failure = failure_of(1.5);
  BOOST_TEST((not_delivered(*failure) && *failure == caf::sec::unexpected_message));
  compat::tell(subjects, 1, 1.5);
  BOOST_TEST(ask(1, 1).value() == 1);
  BOOST_TEST(count_of(request_failure::unhandled) == 2U);
  BOOST_TEST(has_logged("subject 1: no handler matches"));
  BOOST_TEST(activations == 1);
}

BOOST_AUTO_TEST_CASE(a_host_can_start_with_its_wakeups_paused) {
  auto& paused = world.add("paused", {{"actors-enabled", caf::config_value{true}},
                                      {"wakeups-paused", caf::config_value{true}}});
  paused.start();
  const auto handle = paused.facade().entities<int>("alone", factory()).value();
  world.advance(5s);
  compat::tell(handle, 1, caf::tick_atom{});
  world.advance(10s);
  BOOST_TEST(paused.ask<int>(handle, 1, 0).value() == 0);
  paused.owner().entities().find("alone")->set_wakeups_paused(false, nullptr);
  world.advance(1s);
  BOOST_TEST(paused.ask<int>(handle, 1, 0).value() == 100);
}

BOOST_AUTO_TEST_CASE(a_host_that_alone_cannot_use_the_store_gives_up_its_shards_and_returns) {
  const auto other_store = std::make_shared<table_store>();
  auto& other = caller();
  BOOST_REQUIRE(other.facade().entities<int>("shared", factory(), {.store = other_store}));
  BOOST_REQUIRE(owner().facade().entities<int>("shared", factory(), options));
  world.advance(5s);
  const auto shards = [&] { return owner().owner().entities().find("shared")->stats().slots; };
  const auto before = shards();
  store->is_down = other_store->is_down = true;
  world.advance(30s);
  BOOST_TEST((shards() == before && before > 0 && owner().facade().is_ready()));
  other_store->is_down = false;
  world.advance(15s);
  BOOST_TEST((shards() == 0U && !owner().facade().is_ready() && other.facade().is_ready()));
  store->is_down = false;
  world.advance(10s);
  BOOST_TEST((shards() == before && owner().facade().is_ready()));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
