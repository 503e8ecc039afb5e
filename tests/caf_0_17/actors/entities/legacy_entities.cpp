// Entities that use what only CAF 0.17 has: `serialize` functions and groups.
#include <string>

#include <boost/test/unit_test.hpp>
#include <caf/group.hpp>
#include <caf/group_manager.hpp>

#include "caf_gossip/entities.hpp"
#include "caf_gossip/topic.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

namespace {

struct legacy {
  int total = 0;
};

template <class Processor>
void serialize(Processor& processor, legacy& x, unsigned) {
  processor& x.total;
}

caf::behavior make_total(caf::stateful_actor<legacy>* self, const std::string&) {
  return {[self](int amount) { self->state.total += amount; },
          [self](caf::get_atom) { return self->state.total; },
          [self](caf::join_atom) {
            self->join(self->system().groups().get("cluster", "news").value());
          }};
}

struct legacy_nodes : reaching_nodes {
  legacy_nodes() : reaching_nodes(2) { world.advance(1s); }

  template <class Result = void, class Value>
  answer<Result> ask(Value value) {
    return nodes[1]->ask<Result>(totals, std::string{"anna"}, value);
  }

  void await_passivation() {
    world.advance(5s);
    BOOST_TEST(facade(1).entities_of("total").value().at(0).running == 0U);
  }

  caf::actor totals = facade(1).entities<std::string>("total", make_total, {.idle = 2s}).value();
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(legacy_entities, legacy_nodes)

BOOST_AUTO_TEST_CASE(keep_a_state_that_has_a_serialize_function) {
  BOOST_TEST(ask(5).code() == errc::none);
  await_passivation();
  BOOST_TEST(ask<int>(caf::get_atom::value).value() == 5);
}

BOOST_AUTO_TEST_CASE(are_members_of_a_group_only_until_they_are_passivated) {
  BOOST_TEST(ask(caf::join_atom::value).code() == errc::none);
  world.advance(1s);
  facade(0).topic("news")->publish(1);
  await_passivation();
  facade(0).topic("news")->publish(2);
  world.advance(1s);
  BOOST_TEST(ask<int>(caf::get_atom::value).value() == 1);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
