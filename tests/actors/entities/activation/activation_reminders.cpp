// A reactivation keeps its crash mark in the store while the work of its factory runs.
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entity_context.hpp"
#include "seam/sending.hpp"
#include "tests/actors/entities/activation/stored_entity_nodes.hpp"

namespace caf_gossip::test {

namespace {

using entity = caf::stateful_actor<int>;

struct remembered_entity : stored_entity_nodes {
  ~remembered_entity() { compat::send_exit(silent, caf::exit_reason::kill); }

  /// Restarts the host of one remembered entity, and returns when its factory has called `work`.
  void reactivate(std::function<void(entity*)> work) {
    options.remember = true;
    host([this, work = std::move(work)](entity* self, int) -> caf::behavior {
      if (++activations == 2)
        work(self);
      return {[self](int amount) { return compat::state_of(self) += amount; },
              [this, self](caf::update_atom) { await_timeout(self, 200ms); }};
    });
    BOOST_REQUIRE(ask(1, 1).value() == 1);
    const auto stopped = owner().stop();
    world.advance(5s);
    BOOST_REQUIRE(stopped.code() == errc::none);
    owner().start();
    for (int step = 0; step < 1000 && activations < 2; ++step)
      world.advance(10ms);
    BOOST_REQUIRE(activations == 2);
  }

  /// The continuation records what a crash at its time would leave.
  void await_timeout(entity* self, caf::timespan timeout) {
    compat::request(self, silent, timeout, std::string{})
        .then([](int) {}, [this](const caf::error&) { marks.push_back(stored_marks()); });
  }

  [[nodiscard]] int stored_marks() const {
    return detail::crash_mark_of(store->rows.begin()->second.state).attempts;
  }

  int activations = 0;
  std::vector<int> marks;
  counting_actor service;
  caf::actor silent = service.in(owner());
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(activation_reminders, remembered_entity)

BOOST_AUTO_TEST_CASE(the_mark_outlasts_a_continuation_of_the_factory) {
  reactivate([this](entity* self) { await_timeout(self, 200ms); });
  world.advance(300ms);
  BOOST_TEST(marks == std::vector{1});
  BOOST_TEST(stored_marks() == 0);
}

BOOST_AUTO_TEST_CASE(the_mark_outlasts_the_work_of_a_self_message) {
  reactivate([](entity* self) { compat::send(self, self, caf::update_atom{}); });
  world.advance(300ms);
  BOOST_TEST(marks == std::vector{1});
  BOOST_TEST(stored_marks() == 0);
}

BOOST_AUTO_TEST_CASE(the_owner_asks_other_members_about_a_mark_that_parks) {
  reactivate([](entity*) {});
  const auto stopped = owner().stop();
  world.advance(5s);
  BOOST_REQUIRE(stopped.code() == errc::none);
  auto& [key, row] = *store->rows.begin();
  detail::set_crash_mark(row.state, {2, true});
  const auto survivor = entity_services::of(caller().sys())->entities().find("subject");
  survivor->receive(member_ref{}, detail::entity_notice{.survived = {key}}, nullptr);
  owner().start();
  world.advance(10s);
  BOOST_TEST(activations == 3);
  BOOST_TEST(stored_marks() == 0);
}

BOOST_AUTO_TEST_CASE(an_entity_that_keeps_waiting_is_served_and_loses_its_mark) {
  reactivate([this](entity* self) { await_timeout(self, 2s); });
  BOOST_TEST(owner().ask<int>(local, 1, 1).value() == 2);
  BOOST_TEST(stored_marks() == 1);
  world.advance(3s);
  BOOST_TEST(marks == std::vector{0});
}

BOOST_AUTO_TEST_CASE(a_reminder_does_not_wait_for_the_work_of_the_factory) {
  reactivate([this](entity* self) {
    await_timeout(self, 2s);
    context_of(self).set_reminder("add", 100ms, 10);
  });
  world.advance(200ms);
  BOOST_TEST(owner().ask<int>(local, 1, 0).value() == 11);
  world.advance(3s);
  BOOST_TEST(marks == std::vector{0});
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
