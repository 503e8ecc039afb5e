/// Members that keep writing, while others join, rejoin and change their release.
#include <cstdint>
#include <string>

#include <boost/test/unit_test.hpp>

#include "tests/support/state/state_cluster.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

constexpr int member_count = 5;

/// Each member has more entries than a message holds, and than a rejoin sends again.
void start_with_large_states(state_cluster& nodes) {
  nodes.thorough = false;
  nodes.frames = 2;
  nodes.cfg.state_value_bytes_max = 64;
  nodes.cfg.state_message_bytes_max = 8192;
  nodes.start_all(member_count);
  for (int number = 1; number <= member_count; ++number)
    for (int key = 0; key < 200; ++key)
      (void)nodes.set_map(number, "m", std::to_string(key));
}

void write_for(state_cluster& nodes, random_source& random, duration span) {
  for (const auto end = nodes.now() + span; nodes.now() < end; nodes.run_for(10ms)) {
    const auto number = 1 + static_cast<int>(random.below(member_count));
    const auto key = std::to_string(random.below(250));
    if (random.below(4) > 0)
      (void)nodes.set_map(number, "m", key);
    else
      (void)nodes.call(number, [&](gossiper& core, time_point now) {
        return core.remove_map_state("m", key, now);
      });
  }
}

/// Waits until all peers of a member are holders, and checks that they have its entries.
void require_true_holders(trial& run, state_cluster& nodes, int owner) {
  const auto& core = *nodes.at(owner).core;
  const auto is_confirmed = [&] { return core.holders().holders == member_count - 1; };
  run.require(nodes.run_until(is_confirmed, 120s, 1ms), "all peers acknowledge");
  const auto map_on = [&](int reader) {
    const auto found = nodes.at(reader).core->get_state(state_cluster::id_of(owner), "m");
    return found ? found->value : byte_buffer{};
  };
  for (const auto reader : nodes.living())
    run.require(map_on(reader) == map_on(owner), "a holder has all entries");
}

void restart(state_cluster& nodes, int number) {
  nodes.kill(number);
  nodes.start(number);
  nodes.announce();
}

} // namespace

BOOST_AUTO_TEST_SUITE(state_streams)

BOOST_AUTO_TEST_CASE(a_holder_has_all_entries_after_joins_and_rejoins) {
  for_state_seeds("streams", 20, [](trial& run, state_cluster& nodes) {
    random_source random{run.seed()};
    start_with_large_states(nodes);
    for (int step = 0; step < 12; ++step) {
      write_for(nodes, random, milliseconds{random.below(1500)});
      const auto number = 1 + static_cast<int>(random.below(member_count));
      if (step % 4 == 3) {
        restart(nodes, number);
      } else {
        nodes.renew(number);
        nodes.announce();
      }
      write_for(nodes, random, milliseconds{10 + random.below(500)});
      require_true_holders(run, nodes, 1 + static_cast<int>(random.below(member_count)));
    }
    run.require(nodes.converges_within(60s), "all have the same");
    for (const auto number : nodes.living())
      run.require(run.lossy() || nodes.at(number).core->metrics().repairs == 0,
                  "no node claims writes that it lacks");
  });
}

BOOST_AUTO_TEST_CASE(a_rolling_upgrade_and_its_rollback_lose_nothing) {
  for_state_seeds("upgrade", 6, [](trial& run, state_cluster& nodes) {
    random_source random{run.seed()};
    nodes.older_nodes = {1, 2, 3, 4, 5};
    start_with_large_states(nodes);
    for (int step = 0; step < 2 * member_count; ++step) {
      const auto number = 1 + step % member_count;
      if (nodes.older_nodes.erase(number) == 0)
        nodes.older_nodes.insert(number);
      restart(nodes, number);
      write_for(nodes, random, 2s);
      for (const auto owner : nodes.living())
        require_true_holders(run, nodes, owner);
    }
    run.require(nodes.converges_within(60s), "all have the same");
  });
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
