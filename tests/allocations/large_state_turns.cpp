// A turn serializes its state once, into a buffer that the thread keeps.
#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/serialization/state_codec.hpp"
#include "actors/entities/serialization/state_schema.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/portable.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "tests/actors/started_nodes.hpp"
#include "tests/support/allocation_count.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

namespace {

constexpr std::size_t megabyte = 1'000'000;

struct samples {
  static inline bool throws = false;
  static inline bool saves_another_state = false;

  std::vector<int> values;
  std::vector<double> added;

  void resize(std::size_t size) { values.resize(size); }
  int& back() { return values.back(); }
};

template <class Inspector>
auto inspect(Inspector& f, samples& x) {
  auto result = compat::fields(f, x, "values", x.values, added_in<1>("added", x.added, {}));
  if (std::string other(100, 'x'); samples::saves_another_state)
    BOOST_REQUIRE(save_state([&](caf::serializer& sink) { return detail::apply(sink, other); }));
  if (std::exchange(samples::throws, false))
    throw std::runtime_error{"broken"};
  return result;
}

/// A buffer that is filled element by element grows many times.
template <class State>
std::size_t growths_of_new_buffer(State state) {
  std::vector<char> buffer;
  const value_writer write = [&](caf::serializer& sink) {
    return class_of_state<State>.write(sink, &state);
  };
  return allocations_of([&] { BOOST_REQUIRE(save_state(write, buffer)); }, 4096);
}

struct stored_states : started_nodes {
  stored_states() : started_nodes(1, {{"actors-enabled", caf::config_value{true}}}) {}

  /// A request adds an amount to the last element, and returns that element.
  template <class State>
  void host(const std::string& type, std::size_t elements) {
    const auto make = [elements](caf::stateful_actor<State>* self, int) -> caf::behavior {
      auto& state = compat::state_of(self);
      state.resize(elements);
      return {[&state](int amount) {
        auto& last = state.back();
        last = static_cast<std::remove_reference_t<decltype(last)>>(last + amount);
        return int{last};
      }};
    };
    entities = facade(0).entities<int>(type, make, options).value();
    world.advance(1s);
    BOOST_TEST(add(1).value() == 1);
  }

  answer<int> add(int amount, int id = 1) {
    auto response = nodes[0]->ask<int>(entities, id, amount);
    BOOST_REQUIRE(world.advance_until([&] { return response.arrived(); }));
    return response;
  }

  std::size_t large_blocks_of_read() {
    return allocations_of([&] { (void)add(0).value(); }, megabyte / 4);
  }

  int value_after_restart() {
    const auto stopped = nodes[0]->stop();
    BOOST_REQUIRE(world.advance_until([&] { return stopped.arrived(); }));
    nodes[0]->start();
    world.advance(2s);
    return add(0).value();
  }

  temporary_folder folder;
  entity_options options{.store = sqlite_store::open(folder.file("states.db")).value()};
  caf::actor entities;
};

} // namespace

BOOST_AUTO_TEST_SUITE(large_state_turns)

BOOST_AUTO_TEST_CASE(a_vector_of_numbers_is_written_in_one_piece) {
  BOOST_TEST(growths_of_new_buffer(std::vector<int>(250'000)) == 1U);
  BOOST_TEST(growths_of_new_buffer(std::vector<std::uint64_t>(250'000)) == 1U);
  BOOST_TEST(growths_of_new_buffer(std::vector<std::uint8_t>(250'000)) == 1U);
  BOOST_TEST(growths_of_new_buffer(samples{std::vector<int>(250'000), {}}) <= 2U);
  BOOST_TEST(growths_of_new_buffer(samples{{}, std::vector<double>(250'000)}) == 1U);
  BOOST_TEST(growths_of_new_buffer(std::vector<long double>(250'000)) > 5U, "one by one");
}

BOOST_FIXTURE_TEST_CASE(the_search_for_messages_skips_a_vector_of_numbers, stored_states) {
  const std::vector<int> numbers(100);
  int declined = 0;
  BOOST_TEST(!holds_message(nodes[0]->sys(), [&](caf::serializer& sink) {
    declined += detail::write_whole_list(sink, numbers) ? 0 : 1;
    return caf::error{};
  }));
  BOOST_TEST(declined == 0);
}

BOOST_AUTO_TEST_CASE(preparing_an_unchanged_state_allocates_nothing) {
  std::string state(megabyte, 'x');
  const auto schema = state_schema::make(class_of_state<std::string>, {}).value();
  const entity_config config{.store = store_kind::conditional};
  entity_turn turn{config, ""};
  const auto prepare = [&] {
    state_buffer buffer;
    turn.prepare(turn_end::normal, [&]() -> buffered_state {
      return schema.save(&state, empty_bytes::are_a_deletion, buffer.bytes()).value();
    });
  };
  prepare();
  (void)turn.finish();
  turn.begin(false);
  BOOST_TEST(allocations_of(prepare) == 0U);
  BOOST_TEST(turn.changes_nothing());
  state.back() = 'y';
  BOOST_TEST(allocations_of(prepare) == 1U, "the new record");
  BOOST_TEST(!turn.changes_nothing());
}

BOOST_FIXTURE_TEST_CASE(a_read_allocates_no_large_block, stored_states) {
  host<std::string>("text", megabyte);
  BOOST_TEST(large_blocks_of_read() == 0U);
  host<std::vector<int>>("numbers", megabyte / sizeof(int));
  BOOST_TEST(large_blocks_of_read() == 0U);
  host<samples>("samples", megabyte / sizeof(int));
  BOOST_TEST(large_blocks_of_read() == 0U);
  BOOST_TEST(add(1).value() == 2);
  BOOST_TEST(value_after_restart() == 2);
}

BOOST_FIXTURE_TEST_CASE(a_thread_keeps_no_buffer_above_its_limit, stored_states) {
  host<std::string>("text", 5 * megabyte);
  BOOST_TEST(large_blocks_of_read() == 1U);
}

BOOST_FIXTURE_TEST_CASE(a_change_is_saved_if_another_entity_has_left_equal_bytes, stored_states) {
  host<std::vector<int>>("numbers", 1000);
  BOOST_TEST(add(2, 2).value() == 2);
  BOOST_TEST(add(1).value() == 2);
  BOOST_TEST(value_after_restart() == 2);
}

BOOST_FIXTURE_TEST_CASE(a_change_is_saved_if_inspect_serializes_another_state, stored_states) {
  samples::saves_another_state = true;
  host<samples>("samples", 1000);
  BOOST_TEST(add(1).value() == 2);
  BOOST_TEST(add(1).value() == 3);
  samples::saves_another_state = false;
  BOOST_TEST(value_after_restart() == 3);
}

BOOST_FIXTURE_TEST_CASE(a_change_is_saved_after_inspect_has_thrown_for_it, stored_states) {
  host<samples>("samples", megabyte / sizeof(int));
  samples::throws = true;
  BOOST_TEST(add(1).code() != errc::none);
  BOOST_TEST(add(0).value() == 1);
  BOOST_TEST(large_blocks_of_read() == 0U);
  BOOST_TEST(add(1).value() == 2);
  BOOST_TEST(value_after_restart() == 2);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
