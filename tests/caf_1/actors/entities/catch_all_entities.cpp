// A catch-all handler also matches `entity_ends`, which must not change the entity. Nor may a
// flow that runs after its handler.
#include <functional>
#include <stdexcept>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/scheduled_actor/flow.hpp>

#include "caf_gossip/entity_context.hpp"
#include "tests/actors/entities/activation/stored_entity_nodes.hpp"

namespace caf_gossip::test {

BOOST_FIXTURE_TEST_SUITE(catch_all_entities, stored_entity_nodes)

BOOST_AUTO_TEST_CASE(only_a_handler_for_entity_ends_changes_the_state_at_a_passivation) {
  using counter = caf::stateful_actor<int>;
  using result = caf::result<caf::message>;
  const std::vector<std::function<result(counter*, const caf::message&)>> reactions{
      [](counter* self, const caf::message&) -> result {
        return context_of(self).abort("unknown"), caf::message{};
      },
      [](counter* self, const caf::message&) -> result {
        if (++self->state() == 6)
          self->quit();
        return caf::message{};
      },
      [](counter*, const caf::message&) -> result {
        return caf::make_error(caf::sec::unexpected_message);
      },
      [](counter*, const caf::message& unknown) -> result { return unknown; },
      [](counter*, const caf::message& unknown) -> result {
        return caf::make_message(to_string(unknown));
      },
      [](counter* self, const caf::message&) -> result {
        return caf::make_message(--self->state());
      },
      [](counter* self, const caf::message&) -> result { return self->quit(), caf::message{}; },
      [](counter*, const caf::message&) -> result { throw std::runtime_error{"unknown"}; }};
  const auto factory = [reactions](counter* self, int id) -> caf::behavior {
    const auto add = [self](int amount) { return self->state() += amount; };
    const auto catch_all = [=](caf::message unknown) {
      return reactions[static_cast<std::size_t>(id / 2)](self, unknown);
    };
    if (id % 2 == 0)
      return {add, catch_all};
    return {add, [self](entity_ends) { self->state() += 2; }, catch_all};
  };
  options.idle = 200ms;
  for (const auto* type : {"stored", "volatile"}) {
    host(factory, type);
    for (int id = 0; id < 16; ++id)
      BOOST_TEST(ask(id, 5).value() == 5);
    world.advance(1s);
    for (int id = 0; id < 16; ++id)
      BOOST_TEST(ask(id, 0).value() == 5 + 2 * (id % 2), type << " " << id);
    options.store = nullptr;
  }
}

BOOST_AUTO_TEST_CASE(a_flow_changes_nothing_outside_a_committed_turn) {
  options.idle = 200ms;
  options.restart_on_exception = false;
  host([](caf::stateful_actor<int>* self, int) -> caf::behavior {
    return {[self](int amount) { return self->state() += amount; },
            [self](caf::put_atom) -> int {
              self->make_observable().iota(1).take(3).for_each([self](int) { ++self->state(); });
              throw std::runtime_error{"broken"};
            },
            [self](caf::open_atom) {
              auto promise = self->make_response_promise();
              self->make_observable()
                  .interval(1h)
                  .do_finally([self, promise]() mutable { promise.deliver(self->state() += 100); })
                  .for_each([](auto) {});
              return promise;
            }};
  });
  BOOST_TEST(ask(1, 5).value() == 5);
  BOOST_TEST(ask(1, caf::put_atom_v).code() == errc::entity_failed);
  const auto cancelled = ask(1, caf::open_atom_v);
  world.advance(1s);
  BOOST_TEST(cause(cancelled) == errc::entity_failed);
  BOOST_TEST(ask(1, 0).value() == 5);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
