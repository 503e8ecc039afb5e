// The timers that only CAF 1.x has, when a transaction restarts their entity.
#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/test_kit.hpp"
#include "caf_gossip/transaction.hpp"
#include "test_seam/types.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

struct restarted_entity {
  using entity = caf::stateful_actor<int>;

  host_setup setup() {
    return [this](cluster& node, const std::shared_ptr<entity_store>& store) {
      const auto make = [this](entity* self, int) -> caf::behavior {
        in_factory(self);
        return {[this](int amount) { fired += amount; },
                [=, this](caf::put_atom) { in_handler(self); }};
      };
      const auto change = [](const participant<int, int>& target) { ++*target; };
      return transaction(node, "change", change,
                         node.entities<int>("timed", make, {.store = store}).value());
    };
  }
  void restart() {
    nodes.call(nodes.transaction("change"), 1);
    nodes.call(type, 1, 0);
  }

  int fired = 0;
  std::string warnings;
  std::function<void(entity*)> in_factory = [](entity*) {};
  std::function<void(entity*)> in_handler;
  test_cluster nodes{setup(), {.hosts = 1}};
  caf::actor type = nodes.entities<int>("timed");
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(restarted_timers, restarted_entity)

BOOST_AUTO_TEST_CASE(each_form_of_a_delayed_message_keeps_its_deadline) {
  in_factory = [](entity* self) {
    auto& clock = self->clock();
    const auto due = clock.now() + 5s;
    const auto id = caf::make_message_id();
    self->mail(1).delay(5s).send(self);
    self->mail(2).urgent().delay(5s).send(self, caf::weak_ref);
    self->mail(4).delay(5s).send(self, caf::strong_ref, caf::weak_self_ref);
    self->mail(8).delay(5s).send(self, caf::weak_ref, caf::weak_self_ref);
    const auto send_anonymously = [&](const auto& receiver, int amount) {
      clock.schedule_message(nullptr, receiver, due, id, caf::make_message(amount));
      clock.schedule_message(due, receiver, caf::make_mailbox_element(nullptr, id, 2 * amount));
    };
    send_anonymously(caf::strong_actor_ptr{self->ctrl()}, 16);
    send_anonymously(caf::weak_actor_ptr{self->ctrl()}, 64);
  };
  nodes.call(type, 1, 0);
  for (int count = 0; count < 4; ++count, nodes.advance(1s))
    restart();
  BOOST_TEST(fired == 0);
  for (const auto wait : {2s, 10s}) {
    nodes.advance(wait);
    BOOST_TEST(fired == 255);
  }
}

BOOST_AUTO_TEST_CASE(only_the_newest_disposable_cancels_a_continued_timer) {
  caf::disposable timer;
  in_factory = [&](entity* self) {
    std::exchange(timer, self->mail(1).delay(5s).send(self)).dispose();
  };
  restart();
  restart();
  timer.dispose();
  nodes.advance(6s);
  BOOST_TEST(fired == 0);
  restart();
  restart();
  nodes.advance(4s);
  BOOST_TEST(fired == 0);
  nodes.advance(2s);
  BOOST_TEST(fired == 1);
}

BOOST_AUTO_TEST_CASE(a_handlers_callback_ends_with_a_warning) {
  const auto listener = nodes.system("host-1").spawn([this]() -> caf::behavior {
    return {[this](const gossip_input_refused& event) { warnings += event.reason; }};
  });
  nodes.node("host-1").subscribe<gossip_input_refused>(listener);
  const std::vector<std::pair<std::string, std::function<void(entity*)>>> callbacks{
      {"a timer", [&](entity* self) { self->run_delayed(2s, [this] { ++fired; }); }},
      {"run_delayed_weak", [&](entity* self) { self->run_delayed_weak(2s, [this] { ++fired; }); }},
      {"monitor", [&](entity* self) { self->monitor(listener, [](const caf::error&) {}); }}};
  for (const auto& [expected, start] : callbacks) {
    in_handler = start;
    nodes.call(type, 1, caf::put_atom{});
    restart();
    nodes.advance(4s);
    BOOST_TEST(std::exchange(warnings, {}).find(expected) != std::string::npos);
  }
  BOOST_TEST(fired == 0);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
