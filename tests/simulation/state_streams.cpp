/// Members that keep writing, while others join and rejoin.
#include <cstdint>
#include <string>
#include <variant>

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

// A member of 0.8.0 can admit a member of 0.7.0. Each side must learn what the other side hosts.
BOOST_AUTO_TEST_CASE(a_member_without_summaries_still_exchanges_all_entries) {
  for_state_seeds("no summaries", 4, [](trial& run, state_cluster& nodes) {
    start_with_large_states(nodes);
    nodes.on_send = [outdated = nodes.at(1).self](sim_message& message) {
      auto* state = std::get_if<state_payload>(&message.body);
      if (state != nullptr
          && (message.head.sender == outdated || message.target == outdated.address))
        std::visit([](auto& payload) { payload.summary.reset(); }, *state);
    };
    random_source random{run.seed()};
    restart(nodes, 2);
    write_for(nodes, random, 2s);
    for (const auto owner : nodes.living())
      require_true_holders(run, nodes, owner);
    run.require(nodes.converges_within(60s), "all have the same");
  });
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
