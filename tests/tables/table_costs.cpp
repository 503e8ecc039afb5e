/// The bytes that replicated tables send and hold. `--log_level=message` prints the figures.
#include <chrono>
#include <cstddef>
#include <string>
#include <utility>
#include <variant>

#include <boost/test/unit_test.hpp>
#include <malloc.h>

#include "tests/support/tables/tables.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;
using data::table_kind;

constexpr std::size_t token_count = 50'000;

void write(table_world& world, std::size_t node, std::size_t number) {
  auto& table = world[node];
  const auto at = world.at(node);
  const auto lifetime = 1h + std::chrono::milliseconds{world.random.below(3'600'000)};
  const auto written = table.options().kind == table_kind::map
                           ? table.put(at, token_key(number), "8 bytes.")
                           : table.insert(at, token_key(number), at.wall + lifetime);
  if (!written)
    BOOST_FAIL(written.error().text);
}

/// The first `writers` nodes take turns, at 10 000 rows a second in all.
void load(table_world& world, std::size_t writers) {
  for (std::size_t number = 0; number < token_count; ++number) {
    write(world, number % writers, number);
    if (number % 10 == 9)
      world.run(1ms);
  }
  world.run(10ms);
}

/// Returns the bytes of all but pushes from and to node 4 in its first five seconds. Meanwhile the
/// others write 1 000 rows a second, which in a map overwrite random rows.
std::size_t join_beside_writes(table_world& world) {
  std::size_t bytes = 0;
  world.drops = [&](auto from, auto to, data::message msg) {
    if ((from == 4 || to == 4) && !std::holds_alternative<data::push>(msg.body))
      bytes += real_formats().transmit(msg);
    return false;
  };
  world.start(4);
  world.update_members();
  for (std::size_t step = 0; step < 5000; ++step) {
    write(world, step % 4, world.random.below(token_count));
    world.run(1ms);
  }
  world.run(10ms);
  world.drops = nullptr;
  BOOST_TEST(world[4].state().digest() == world[0].state().digest());
  return bytes;
}

void check_joins(table_kind kind) {
  table_world world{1, 5, options_of(kind), real_formats()};
  world.start_all();
  world.crash(4);
  world.nodes[4].disk.clear();
  world.update_members();
  load(world, 4);
  // One copy is only the keys, the values and a time of 8 bytes.
  const double copy = token_count * (kind == table_kind::map ? 38.0 : 30.0);
  const auto join = static_cast<double>(join_beside_writes(world)) / copy;
  world.crash(4);
  const auto rejoin = static_cast<double>(join_beside_writes(world)) / copy;
  BOOST_TEST_MESSAGE(to_string(kind) << ": copies in a join " << join << ", rejoin " << rejoin);
  BOOST_TEST(join <= 1.3);
  BOOST_TEST(rejoin <= 0.05);
}

void restart_node(table_world& world, std::size_t node) {
  world.crash(node);
  world.start(node);
  world.update_members();
  world.run(20ms);
}

} // namespace

BOOST_AUTO_TEST_SUITE(table_costs)

BOOST_AUTO_TEST_CASE(five_nodes_load_50000_revocations_with_12_megabytes) {
  table_world world{1, 5, options_of(table_kind::expiring_set), real_formats()};
  world.start_all();
  load(world, 5);
  const auto received = world[0].statistics().rows_received;
  BOOST_TEST_MESSAGE("bytes " << world.bytes_sent << ", rows at one receiver " << received);
  BOOST_TEST(world[0].statistics().rows == token_count);
  BOOST_TEST(world.bytes_sent <= 12'000'000U);
  BOOST_TEST(received <= token_count * 4 / 5 * 101 / 100);
}

BOOST_AUTO_TEST_CASE(a_join_sends_one_copy_of_a_set) {
  check_joins(table_kind::expiring_set);
}

BOOST_AUTO_TEST_CASE(a_join_sends_one_copy_of_a_map) {
  check_joins(table_kind::map);
}

// Under a sanitizer the figure is 0, because glibc does not allocate.
BOOST_AUTO_TEST_CASE(a_revocation_takes_at_most_150_bytes_of_heap) {
  const auto heap = [] { return ::mallinfo2().uordblks + ::mallinfo2().hblkhd; };
  auto options = options_of(table_kind::expiring_set);
  options.is_durable = false;
  table_world world{1, 1, options};
  world.start_all();
  const auto before = heap();
  // The worst case: the buckets have just doubled.
  constexpr std::size_t rows = (std::size_t{1} << 16U) + 1;
  for (std::size_t number = 0; number < rows; ++number)
    write(world, 0, number);
  world.run(10ms);
  const auto bytes = (heap() - before) / rows;
  BOOST_TEST_MESSAGE("heap for a revocation " << bytes);
  BOOST_TEST(bytes <= 150U);
}

BOOST_AUTO_TEST_CASE(counters_stay_small_and_cheap_after_1000_restarts) {
  table_world world{1, 3, options_of(table_kind::counters)};
  world.start_all();
  for (std::size_t restart = 0; restart < 1000; ++restart) {
    const auto node = restart % 3;
    restart_node(world, node);
    BOOST_REQUIRE(world[node].add(world.at(node), "k", 1).has_value());
    BOOST_REQUIRE(world[node].await_stored(world.at(node), 3, 1s).has_value());
    world.run(20ms);
    if (restart % 20 == 19) {
      world.skip(24h);
      world.run(70s);
      BOOST_REQUIRE(world[0].statistics().rows <= 21U);
    }
  }
  BOOST_TEST(world[0].total(world.at(0), "k").value() == 1000U);
  BOOST_TEST(world[0].statistics().writers <= 24U);

  std::size_t bytes = 0;
  world.drops = [&](auto, auto, data::message msg) {
    bytes += std::holds_alternative<data::push>(msg.body) ? 0 : real_formats().transmit(msg);
    return false;
  };
  world.run(100s);
  const auto idle = std::exchange(bytes, 0) / 300;
  for (std::size_t step = 0; step < 1000; ++step) {
    BOOST_REQUIRE(world[step % 3].add(world.at(step % 3), "k", 1).has_value());
    world.run(100ms);
  }
  BOOST_TEST_MESSAGE("bytes a second and node: idle " << idle << ", repair " << bytes / 300);
  BOOST_TEST(idle <= 160U);
  BOOST_TEST(bytes / 300 <= 1500U);
}

BOOST_AUTO_TEST_CASE(a_crash_loop_keeps_counters_small_and_exact) {
  for (const std::size_t size : {1U, 3U}) {
    table_world world{1, size, options_of(table_kind::counters)};
    world.start_all();
    const auto month_end = world.at(0).wall + 720h;
    for (std::size_t restart = 0; restart < 1000; ++restart) {
      restart_node(world, 0);
      for (std::size_t node = 0; node < size; ++node) {
        BOOST_REQUIRE(world[node].add(world.at(node), "total", 1).has_value());
        BOOST_REQUIRE(world[node].add(world.at(node), "quota", 1, month_end).has_value());
      }
      BOOST_REQUIRE(world[0].await_stored(world.at(0), 1, 1s).has_value());
      world.run(20ms);
      const auto period_cells = size + world[0].options().limits.spare_cells;
      BOOST_REQUIRE_LE(world[0].statistics().rows, 2 * (2 * period_cells + 1));
      BOOST_REQUIRE(world[0].statistics().writers <= 2 * period_cells + 4);
    }
    world.run(2s);
    for (const auto* key : {"total", "quota"})
      BOOST_TEST(world[0].total(world.at(0), key).value() == 1000 * size);
  }
}

BOOST_AUTO_TEST_CASE(a_set_forgets_the_writers_of_expired_elements) {
  table_world world{1, 3, options_of(table_kind::expiring_set)};
  world.start_all();
  for (std::size_t restart = 0; restart < 100; ++restart) {
    restart_node(world, restart % 3);
    write(world, restart % 3, restart);
    world.run(20ms);
  }
  BOOST_TEST(world[0].statistics().writers == 100U);
  world.skip(3h);
  world.run(140s);
  for (std::size_t node = 0; node < 3; ++node)
    BOOST_TEST(world[node].statistics().writers == 3U);
  // A running writer keeps its entry, so its next push needs no pull.
  write(world, 0, 0);
  world.run(2ms);
  BOOST_TEST(world[1].statistics().rows == 1U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
