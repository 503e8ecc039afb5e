/// A state that a constructor or an upgrade has filled is saved, and a constant default is not.
#include "actors/entities/serialization/initial_states.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entity_context.hpp"
#include "seam/runtime.hpp"
#include "test_seam/inspection.hpp"
#include "tests/actors/entities/activation/stored_entity_nodes.hpp"
#include "tests/actors/entities/keyed/bank_nodes.hpp"

namespace caf_gossip::test {

namespace {

int today = 0;
int draws = 0;

struct dated {
  int value = today;
};
CAF_GOSSIP_TEST_FIELDS(dated, x.value)

struct dated_by_actor {
  explicit dated_by_actor(caf::event_based_actor*) {}
  int value = today;
};
CAF_GOSSIP_TEST_FIELDS(dated_by_actor, x.value)

struct mostly_zero {
  int value = ++draws % 16 == 0 ? 1 : 0;
};
CAF_GOSSIP_TEST_FIELDS(mostly_zero, x.value)

struct constant {
  int value = 100;
};
CAF_GOSSIP_TEST_FIELDS(constant, x.value)

struct empty_containers {
  int value = 0;
  std::map<int, std::string> names;
};
CAF_GOSSIP_TEST_FIELDS(empty_containers, x.value, x.names)

struct allowance {
  allowance() = default;
  explicit allowance(caf::event_based_actor*) : value(100) {}
  int value = 0;
};
CAF_GOSSIP_TEST_FIELDS(allowance, x.value)

struct flagged {
  std::uint8_t value = 0;
  std::uint8_t flag = 0;
};

template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, flagged& x) {
  return inspect_with_added(f, x.value, added_in<1>("flag", x.flag, 1));
}

struct read_entities : stored_entity_nodes {
  read_entities() {
    today = 20'000;
    draws = 0;
    options.idle = 200ms;
  }

  /// Reads three entities, and again on the next day. Returns the number of rows.
  template <class State>
  std::size_t rows_after_reads(const std::string& type) {
    host(
        [](caf::stateful_actor<State>* self, int) {
          return caf::behavior{[self](caf::get_atom) { return compat::state_of(self).value; }};
        },
        type);
    const auto read = [this](int id) { return ask(id, caf::get_atom{}).value(); };
    const std::vector first{read(1), read(2), read(3)};
    world.advance(1s);
    ++today;
    BOOST_TEST((first == std::vector{read(1), read(2), read(3)}));
    return stored_states();
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(initial_states, read_entities)

BOOST_AUTO_TEST_CASE(a_date_is_saved_and_so_is_the_token_of_an_upgrade) {
  BOOST_TEST(rows_after_reads<dated>("dated") == 3U);
  options.state_version = 1;
  options.upgrades = {upgrade(0, 1, [](const dated&) { return constant{++draws}; })};
  BOOST_TEST(rows_after_reads<constant>("upgraded") == 3U);
}

BOOST_AUTO_TEST_CASE(a_state_without_a_default_constructor_is_saved) {
  BOOST_TEST(rows_after_reads<dated_by_actor>("dated") == 3U);
}

BOOST_AUTO_TEST_CASE(a_drawn_zero_is_saved) {
  BOOST_TEST(rows_after_reads<mostly_zero>("drawn") == 3U);
}

BOOST_AUTO_TEST_CASE(constants_and_empty_containers_need_no_row) {
  BOOST_TEST(rows_after_reads<constant>("constant") == 0U);
  BOOST_TEST(rows_after_reads<empty_containers>("empty") == 0U);
}

BOOST_AUTO_TEST_CASE(zeros_are_no_default_in_another_version_or_without_a_constructor) {
  const auto is_default = [](const state_class& type, std::uint32_t version, std::size_t zeros) {
    return caf_gossip::initial_states{}.is_default(caf_gossip::state_schema::make(type, {}).value(),
                                                   {{version}, std::string(zeros, '\0')});
  };
  BOOST_TEST(is_default(class_of_state<flagged>, 1, 2));
  BOOST_TEST(!is_default(class_of_state<flagged>, 0, 2));
  BOOST_TEST(!is_default(class_of_state<dated_by_actor>, 0, 4));
}

BOOST_FIXTURE_TEST_CASE(a_forgotten_entity_keeps_a_value_that_has_fallen_to_zero, bank_nodes) {
  options.remember = true;
  BOOST_REQUIRE(options.store->save("account", {0, 0, 0, 1}, {0, 0, 0, 5}));
  const auto make = [](caf::stateful_actor<allowance>* self, int) -> caf::behavior {
    return {[self](int amount) {
      BOOST_CHECK(passivate(self));
      return compat::state_of(self).value += amount;
    }};
  };
  BOOST_REQUIRE(add_node().facade().entities<int>("account", make, options));
  world.advance(1s);
  BOOST_TEST(call(accounts, 1, -5).value() == 0);
  world.advance(1s);
  BOOST_TEST(balance(1) == 0);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
