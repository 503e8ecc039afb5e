/// The bytes of the shared state beside continuous writes, for whole nodes and encoded frames.
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <variant>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/wire/codec.hpp"
#include "simulator/simulator.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

std::size_t frame_size(sim_message& message) {
  auto* state = std::get_if<state_payload>(&message.body);
  if (state == nullptr)
    return estimated_frame_bytes(message);
  wire::frame frame{message.head, std::move(*state)};
  const auto size = wire::encode(frame, std::size_t{1} << 20U).value().size();
  *state = std::move(std::get<state_payload>(frame.body));
  return size;
}

struct writing_cluster {
  explicit writing_cluster(std::uint32_t members) {
    world.cfg.state_keys_max = 100'000;
    world.sizer = frame_size;
    BOOST_REQUIRE(world.start_converged(members));
  }
  ~writing_cluster() {
    for (const auto& violation : world.violations())
      BOOST_ERROR(violation);
  }

  /// With a key of 22 bytes.
  void write(std::uint32_t member, std::uint64_t user, std::size_t value_bytes) {
    const auto key = "user-" + std::to_string(10'000'000'000'000'000U + user);
    BOOST_REQUIRE(world.call(member, [&](sim_node& node, time_point now) {
      return node.state->set_map_state("presence", key, byte_buffer(value_bytes), now).has_value();
    }));
  }

  /// Calls `step` after each `pause`. Returns the bytes of the state plane, with those of TCP and
  /// IP.
  double bytes_during(duration span, duration pause, const std::function<void()>& step) {
    world.reset_counts();
    for (const auto end = world.now() + span; world.now() < end; world.run_for(pause))
      step();
    const auto& by_kind = world.counted().by_kind;
    return static_cast<double>(by_kind[membership_kinds].bytes
                               + by_kind[membership_kinds + 1].bytes);
  }

  void require_convergence() {
    BOOST_REQUIRE(world.run_until([this] { return world.converged(); }, 5s));
  }

  simulator world{1};
  std::uint64_t users = 0;
};

/// Five members with 10 000 entries each. Four of them rewrite 20 entries a second.
struct large_state : writing_cluster {
  static constexpr std::uint32_t members = 5;
  static constexpr std::uint64_t entries = 10'000;
  /// Of one copy in frames.
  static constexpr double state_bytes = members * entries * 84.0;

  large_state() : writing_cluster(members) {
    for (std::uint32_t member = 0; member < members; ++member)
      for (std::uint64_t user = 0; user < entries; ++user)
        write(member, user, 8);
    require_convergence();
    (void)bytes_beside_writes(5s);
  }

  double bytes_beside_writes(duration span) {
    return bytes_during(span, 50ms, [this] {
      ++users;
      for (std::uint32_t member = 0; member + 1 < members; ++member)
        write(member, users * 37 % entries, 8);
    });
  }

  /// Returns the copies of the state that are sent in 8 s, beyond the usual traffic.
  double copies_after(const std::function<void()>& event) {
    const auto usual = bytes_beside_writes(8s);
    const auto per_receiver = usual / (members - 1);
    event();
    const auto sent = bytes_beside_writes(8s) - per_receiver * (world.size() - 1);
    for (const auto number : world.living())
      BOOST_TEST(world.node(number).state->entries() >= members * entries);
    require_convergence();
    return sent / state_bytes;
  }
};

} // namespace

BOOST_AUTO_TEST_SUITE(state_cost)

BOOST_AUTO_TEST_CASE(a_member_gets_at_most_two_copies_of_a_steady_writer) {
  for (const std::uint32_t members : {5U, 30U, 60U}) {
    writing_cluster cluster{members};
    auto bytes = cluster.bytes_during(3s, 10ms, [&] {
      for (int i = 0; i < 3; ++i)
        cluster.write(0, ++cluster.users, 1000);
    });
    bytes += cluster.bytes_during(1s, 1s, [] {});
    BOOST_TEST(cluster.world.converged());
    const auto copies = bytes / (1000.0 * static_cast<double>(cluster.users) * (members - 1));
    BOOST_TEST_MESSAGE(members << " members, one writer: " << copies << " copies");
    BOOST_TEST(copies <= 2);
  }
}

BOOST_AUTO_TEST_CASE(a_member_gets_at_most_two_copies_while_all_rewrite_their_keys) {
  for (const std::uint32_t members : {5U, 30U, 60U}) {
    writing_cluster cluster{members};
    std::uint32_t writer = 0;
    const auto step = [&] { // 20 writes a second for each member
      writer = (writer + 1) % members;
      cluster.write(writer, ++cluster.users / members % 10, 1000);
    };
    (void)cluster.bytes_during(2s, duration{50ms} / members, step);
    const auto before = cluster.users;
    const auto bytes = cluster.bytes_during(2s, duration{50ms} / members, step);
    cluster.require_convergence();
    const auto copies =
        bytes / (1000.0 * static_cast<double>(cluster.users - before) * (members - 1));
    BOOST_TEST_MESSAGE(members << " members, all write: " << copies << " copies");
    BOOST_TEST(copies <= 2);
  }
}

BOOST_AUTO_TEST_CASE(a_presence_change_costs_at_most_100_bytes_for_each_receiver) {
  writing_cluster cluster{5};
  const auto bytes = cluster.bytes_during(10s, 200ms, [&] {
    for (std::uint32_t member = 0; member < 5; ++member)
      for (int i = 0; i < 40; ++i)
        cluster.write(member, ++cluster.users, 0);
  });
  cluster.require_convergence();
  const auto each = bytes / (4.0 * static_cast<double>(cluster.users));
  BOOST_TEST_MESSAGE("a presence change: " << each << " bytes");
  BOOST_TEST(each <= 100);
}

BOOST_FIXTURE_TEST_CASE(a_join_sends_one_copy_of_the_state, large_state) {
  const auto copies = copies_after([this] { world.start(world.add(), {0}); });
  BOOST_TEST_MESSAGE("a join: " << copies << " copies");
  BOOST_TEST(copies <= 1.3);
}

BOOST_FIXTURE_TEST_CASE(a_rejoin_sends_only_the_difference, large_state) {
  const auto incarnation = world.node(4).state->self().incarnation;
  const auto copies = copies_after([this] {
    world.pause(4, 1h);
    while (world.node(0).state->peers().size() + 1 == members)
      (void)bytes_beside_writes(1s);
    (void)bytes_beside_writes(1s);
    world.resume(4);
  });
  BOOST_TEST(world.node(4).state->self().incarnation > incarnation);
  BOOST_TEST_MESSAGE("a rejoin: " << copies << " copies");
  BOOST_TEST(copies <= 0.05);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
