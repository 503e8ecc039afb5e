// A catch-all handler also matches `entity_ends`, which must not change the entity.
#include <functional>
#include <stdexcept>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "tests/actors/entities/activation/stored_entity_nodes.hpp"

namespace caf_gossip::test {

BOOST_FIXTURE_TEST_SUITE(catch_all_entities, stored_entity_nodes)

BOOST_AUTO_TEST_CASE(only_a_handler_for_entity_ends_changes_the_state_at_a_passivation) {
  using counter = caf::stateful_actor<int>;
  using result = caf::result<caf::message>;
  const std::vector<std::function<result(counter*, const caf::message&)>> reactions{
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
    return {add, [self](entity_ends) { ++self->state(); }, catch_all};
  };
  options.idle = 200ms;
  for (const auto* type : {"stored", "volatile"}) {
    host(factory, type);
    for (int id = 0; id < 12; ++id)
      BOOST_TEST(ask(id, 5).value() == 5);
    world.advance(1s);
    for (int id = 0; id < 12; ++id)
      BOOST_TEST(ask(id, 0).value() == 5 + id % 2, type << " " << id);
    options.store = nullptr;
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
