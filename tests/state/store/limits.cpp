/// The limits of the key/value state.
#include <boost/test/data/test_case.hpp>
#include <boost/test/unit_test.hpp>

#include "caf_gossip/base/random.hpp"
#include "caf_gossip/base/rate_limit.hpp"
#include "tests/support/state/gossiper_fixture.hpp"
#include "tests/support/state/state_cluster.hpp"

using boost::unit_test::description;
using namespace std::chrono_literals;
namespace data = boost::unit_test::data;

namespace caf_gossip::test {

namespace {

config small() {
  config cfg;
  cfg.state_value_bytes_max = 100;
  cfg.state_keys_max = 3;
  cfg.heartbeat_expiration.reset();
  return cfg;
}

/// A value with which an entry counts for so many bytes under a key of one byte.
byte_buffer of_size(std::size_t size) {
  return byte_buffer(size - entry_bytes("k", {}));
}

struct small_member : one_gossiper {
  small_member() : one_gossiper(small()) { join({node("b")}); }

  void check(const expected<void>& refused, errc code, const std::string& setting) {
    BOOST_REQUIRE(!refused);
    BOOST_TEST(refused.error().code == code);
    BOOST_TEST(refused.error().text.find(setting) != std::string::npos, refused.error().text);
  }

  [[nodiscard]] std::uint64_t refused() const { return sut.metrics().entries_refused; }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(limits, small_member)

BOOST_AUTO_TEST_CASE(bound_a_value, *description("S5.1.4")) {
  BOOST_TEST(code_of(sut.set_state("k", byte_buffer(100), now)) == errc::none);
  check(sut.set_state("k", byte_buffer(101), now), errc::invalid_argument, "100");
  BOOST_TEST(sut.get_state("k").value().at("a").value.size() == 100U, "nothing has changed");
  check(sut.set_map_state("m", "x", byte_buffer(101), now), errc::invalid_argument,
        "gossip.state-value-bytes-max");
  receive(node("b"), {{"k", {byte_buffer(100), 1, 0}}});
  BOOST_TEST(refused() == 0U);
  receive(node("b"), {{"k", {byte_buffer(101), 2, 0}}});
  BOOST_TEST(refused() == 1U);
}

BOOST_AUTO_TEST_CASE(admit_100_000_entries_and_their_turnover_by_default) {
  constexpr std::uint64_t users = 100'000;
  const auto key_of = [](std::uint64_t user) { // 22 bytes within the map
    return map_entry_key("online", "user-" + std::to_string(10'000'000'000'000'000U + user));
  };
  one_store writer{store_limits({})};
  writer.sut.open("b");
  writer.sut.set_incarnation(1);
  for (std::uint64_t user = 0; user < 2 * users; ++user) {
    if (user >= users)
      writer.sut.remove_own(key_of(user - users), writer.now);
    if (!writer.sut.set_own(key_of(user), byte_buffer(71), writer.now))
      BOOST_FAIL("refused user " << user);
  }
  BOOST_TEST((writer.sut.own_keys() == users && writer.sut.tombstones() == users));
  one_store reader{store_limits({})};
  node_id cursor;
  for (state_delta delta; delta.up_to < writer.sut.revision();) {
    delta = writer.sut.delta_for({"a", 0, delta.up_to}, message_limits({}), cursor);
    reader.merge("b", delta.state.members.at("b").entries);
  }
  BOOST_TEST(reader.sut.refusals().empty());
  BOOST_TEST(reader.sut.entries() == 2 * users);
}

BOOST_AUTO_TEST_CASE(bound_the_keys_of_a_member) {
  BOOST_REQUIRE(sut.set_state("1", {}, now));
  BOOST_REQUIRE(sut.set_map_state("m", "x", {}, now));
  BOOST_REQUIRE(sut.set_state("3", {}, now));
  check(sut.set_state("4", {}, now), errc::limit_reached, "gossip.state-keys-max = 3");
  check(sut.set_map_state("m", "y", {}, now), errc::limit_reached, "gossip.state-keys-max = 3");
  BOOST_TEST(code_of(sut.set_state("1", bytes("new"), now)) == errc::none);
  BOOST_REQUIRE(sut.remove_state("1", now));
  BOOST_TEST(code_of(sut.set_state("4", {}, now)) == errc::none, "a tombstone is no key");
  check(sut.set_state("1", {}, now), errc::limit_reached, "gossip.state-keys-max = 3");
  BOOST_TEST(code_of(sut.set_state("m", bytes("for its map"), now)) == errc::none);
  receive(node("b"), {{"1", entry("", 1)}, {"2", entry("", 2)}, {"3", entry("", 3)}});
  BOOST_TEST(refused() == 0U);
  receive(node("b"), {{"0", entry("", 4)}});
  BOOST_TEST(refused() == 1U);
}

BOOST_AUTO_TEST_CASE(refuse_no_key_because_of_a_tombstone_that_its_owner_has_forgotten) {
  auto gone = entry("", 4);
  gone.removed = true;
  receive(node("b"), {{"1", gone}, {"2", entry("", 2)}, {"3", entry("", 3)}});
  receive(node("b"), {{"4", entry("", 5)}});
  BOOST_TEST(sut.get_state("b", "4").has_value());
  BOOST_TEST(refused() == 0U);
  receive(node("b"), {{"5", entry("", 6)}});
  BOOST_TEST(refused() == 1U);
}

BOOST_AUTO_TEST_CASE(bound_the_tombstones_of_each_member_by_its_bytes) {
  auto settings = small();
  settings.state_member_bytes_max = static_cast<std::uint32_t>(30 * entry_bytes("10", {}));
  one_gossiper member{settings};
  member.join({node("b")});
  for (std::uint64_t number = 10; number < 40; ++number) {
    const auto key = std::to_string(number);
    BOOST_REQUIRE(member.sut.set_state(key, {}, member.now));
    BOOST_REQUIRE(member.sut.remove_state(key, member.now));
    member.receive(node("b"), {{key, tombstone(number)}});
  }
  BOOST_TEST(member.sut.own_keys() == 0U);
  BOOST_TEST(member.sut.metrics().entries_refused == 0U);
  check(member.sut.set_state("40", {}, member.now), errc::limit_reached,
        "tombstones of its removed keys, would exceed gossip.state-member-bytes-max");
  member.receive(node("b"), {{"40", tombstone(40)}});
  BOOST_TEST(member.sut.metrics().entries_refused == 1U);
  member.settle(100);
  BOOST_TEST(code_of(member.sut.set_state("40", {}, member.now)) == errc::none,
             "the tombstones are collected");
}

BOOST_AUTO_TEST_CASE(let_a_member_churn_through_ten_times_its_keys) {
  state_cluster nodes{1};
  nodes.cfg = small();
  nodes.frames = 2;
  nodes.start_all(3);
  BOOST_REQUIRE(nodes.converges_within(10s));
  for (int key = 0; key < 33; ++key, nodes.run_for(100ms)) {
    BOOST_REQUIRE(nodes.call(1, [&](auto& core, time_point when) {
      return core.remove_state(std::to_string(key - 3), when);
    }));
    nodes.set(1, std::to_string(key));
  }
  BOOST_TEST(nodes.converges_within(5s));
  for (const int number : nodes.living()) {
    const auto& core = *nodes.at(number).core;
    BOOST_TEST(core.metrics().tombstones == 30U);
    BOOST_TEST(core.metrics().entries_refused == 0U);
    BOOST_TEST(core.get_state("n1", "32").has_value());
  }
  BOOST_TEST(nodes.violations() == std::vector<std::string>{});
}

// A peer may still hold tombstones whose bytes the owner has used again.
BOOST_AUTO_TEST_CASE(let_all_members_converge_after_churn_at_the_byte_limit) {
  for_state_seeds("churn at the byte limit", 2, [](trial& run, state_cluster& nodes) {
    nodes.cfg = small();
    nodes.cfg.state_member_bytes_max = 1024;
    nodes.frames = 2;
    nodes.start_all(3);
    int written = 0;
    int refusals = 0;
    for (; written < 100 && refusals < 10'000; nodes.run_for(100ms)) {
      if (!nodes.set_map(1, "m", std::to_string(written))) {
        ++refusals;
        continue;
      }
      const auto removal = nodes.call(1, [&](auto& core, time_point when) {
        return core.remove_map_state("m", std::to_string(written - 1), when);
      });
      run.require(removal.has_value(), "a removal always has room");
      ++written;
    }
    run.require(written == 100 && refusals > 0, "the writer is slowed down, but not stopped");
    run.require(nodes.converges_within(5min), "all members get the last entry");
  });
}

BOOST_AUTO_TEST_CASE(do_not_hold_for_reserved_keys, *description("D10")) {
  for (const auto* key : {"1", "2", "3"})
    BOOST_REQUIRE(sut.set_state(key, {}, now));
  settle();
  BOOST_TEST(sut.get_state(heartbeat_key).value().size() == 1U);
  receive(node("b"), {{"heartbeat", entry("h", 1)},
                      {"gracefully_left", entry("", 2)},
                      {"1", entry("", 3)},
                      {"2", entry("", 4)},
                      {"3", entry("", 5)}});
  BOOST_TEST(refused() == 0U, "and do not take the room of others");
  BOOST_REQUIRE(sut.begin_stop(now));
  const auto announcements = take();
  BOOST_TEST_REQUIRE(announcements.size() == 1U);
  BOOST_TEST(announcements[0].what.state.members.at("a").entries.count("gracefully_left") == 1U);
}

// Anybody can write the heartbeat of another member.
BOOST_AUTO_TEST_CASE(hold_for_long_heartbeats) {
  config few;
  few.state_member_bytes_max = 2000;
  one_gossiper one{few};
  one.join({node("b")});
  one.receive(node("b"), {{"heartbeat", {byte_buffer(2000), 1, 0}}});
  BOOST_TEST(one.sut.metrics().entries_refused == 1U);
  one.receive(node("b"), {{"heartbeat", {byte_buffer(1500), 2, 0}}, {"k", {of_size(1000), 3, 0}}});
  BOOST_TEST(one.sut.metrics().entries_refused == 2U, "there is room for one of them");
  one.receive(node("b"), {{"heartbeat", {byte_buffer(10), 4, 0}}});
  one.receive(node("b"), {{"k", {of_size(2000), 5, 0}}});
  BOOST_TEST(one.sut.metrics().entries_refused == 2U);
}

BOOST_AUTO_TEST_CASE(accept_what_the_owner_could_write_in_its_order) {
  receive(node("b"),
          {{"m\x1fx", entry("", 1)}, {"m\x1fy", entry("", 2)}, {"m\x1fz", entry("", 3)}});
  receive(node("b"), {{"m", entry("plain", 4)}, {"a1", entry("", 5)}, {"a2", entry("", 6)}});
  BOOST_TEST(refused() == 0U, "the map has made room before");
  BOOST_TEST(sut.get_state("a2").value().size() == 1U);
}

BOOST_AUTO_TEST_CASE(bound_the_bytes_of_a_member) {
  config few;
  few.state_member_bytes_max = 1024;
  one_gossiper one{few};
  one.join({node("b")});
  BOOST_TEST(code_of(one.sut.set_state("k", of_size(1024), one.now)) == errc::none);
  check(one.sut.set_state("k", of_size(1025), one.now), errc::limit_reached,
        "gossip.state-member-bytes-max = 1024");
  one.receive(node("b"), {{"k", {of_size(1025), 1, 0}}});
  BOOST_TEST(one.sut.metrics().entries_refused == 1U);
  one.receive(node("b"), {{"k", {of_size(1024), 2, 0}}});
  BOOST_TEST(one.sut.metrics().entries_refused == 1U);
}

BOOST_AUTO_TEST_CASE(bound_the_bytes_of_all) {
  config few;
  few.state_bytes_max = 2048;
  one_gossiper one{few};
  one.join({node("b")});
  one.receive(node("b"), {{"k", {of_size(1024), 1, 0}}});
  BOOST_TEST(code_of(one.sut.set_state("k", of_size(1024), one.now)) == errc::none);
  check(one.sut.set_state("k", of_size(1025), one.now), errc::limit_reached,
        "gossip.state-bytes-max = 2048");
  one.receive(node("b"), {{"k", {of_size(1025), 2, 0}}});
  BOOST_TEST(one.sut.metrics().entries_refused == 1U);
  one.join({});
  BOOST_TEST(code_of(one.sut.set_state("k", of_size(2048), one.now)) == errc::none,
             "who leaves makes room");
}

BOOST_AUTO_TEST_CASE(keep_room_for_this_node_whatever_others_write) {
  config few;
  few.state_bytes_max = 16'384;
  few.state_member_bytes_max = 4096;
  one_gossiper one{few};
  one.join({node("b"), node("c"), node("d"), node("e")});
  for (const auto* other : {"b", "c", "d", "e"})
    one.receive(node(other), {{"k", {of_size(4096), 1, 0}}});
  BOOST_TEST(one.sut.metrics().entries_refused == 1U);
  BOOST_TEST(code_of(one.sut.set_state("k", of_size(1024), one.now)) == errc::none);
}

BOOST_AUTO_TEST_CASE(bound_what_ten_thousand_writes_leave) {
  for (int i = 0; i < 10'000; ++i)
    BOOST_REQUIRE(sut.set_state("k", bytes(std::to_string(i)), now));
  BOOST_TEST(sut.metrics().entries == 1U);
  BOOST_TEST(sut.metrics().bytes == entry_bytes("k", bytes("9999")));
  const auto requests = tick();
  BOOST_TEST_REQUIRE(requests.size() == 1U);
  const auto& pushed = requests[0].what.state.members.at("a").entries;
  BOOST_TEST(pushed.size() == 1U);
  BOOST_TEST(pushed.at("k").value == bytes("9999"));
}

// The answer to each of them takes a look at the store.
BOOST_AUTO_TEST_CASE(bound_the_requests_of_a_member) {
  const gossip_request empty{"b", {}};
  const auto ask = [&] {
    return sut.receive({cfg.cluster_name, node("b"), 1, 7, 0, 0}, empty, now).rejected;
  };
  for (std::size_t i = 0; i < sender_limit::at_once_min; ++i)
    BOOST_REQUIRE(ask() == errc::none);
  BOOST_TEST(ask() == errc::limit_reached);
  now += sender_limit::interval;
  BOOST_TEST(ask() == errc::none);
}

BOOST_AUTO_TEST_CASE(keep_reserved_and_malformed_keys_from_users, *description("D10")) {
  for (const std::string key : {"heartbeat", "gracefully_left", "", "a\nb", "a\x1f-b"}) {
    BOOST_TEST(code_of(sut.set_state(key, {}, now)) == errc::invalid_argument);
    BOOST_TEST(code_of(sut.remove_state(key, now)) == errc::invalid_argument);
  }
  const std::string longest(key_bytes_max, 'k');
  BOOST_TEST(code_of(sut.set_state(longest, {}, now)) == errc::none);
  BOOST_TEST(code_of(sut.set_state(longest + "k", {}, now)) == errc::invalid_argument);
}

BOOST_AUTO_TEST_CASE(keep_users_from_writing_the_keys_of_the_library) {
  BOOST_REQUIRE(sut.set_entry(to_stored_key("caf.hosts", "type"), bytes("v"), now));
  for (const std::string key : {"caf.", "caf.hosts", "caf.actors", "caf.future"}) {
    const auto reason = "'" + key + "' is a reserved key";
    check(sut.set_state(key, {}, now), errc::invalid_argument, reason);
    check(sut.remove_state(key, now), errc::invalid_argument, reason);
    check(sut.set_map_state(key, "type", {}, now), errc::invalid_argument, reason);
    check(sut.remove_map_state(key, "type", now), errc::invalid_argument, reason);
  }
  BOOST_TEST(sut.get_map_state("caf.hosts", "type").value() == bytes("v"));
  BOOST_TEST(code_of(sut.set_map_state("caf", "caf.x", {}, now)) == errc::none);
  BOOST_TEST(code_of(sut.set_state("cafe.caf.x", {}, now)) == errc::none);
  receive(node("b"), {{"caf.future", entry("v", 1)}});
  BOOST_TEST(sut.get_state("b", "caf.future").has_value(), "other members may write them");
}

BOOST_AUTO_TEST_CASE(bound_the_time_to_live) {
  const auto code = [this](milliseconds ttl) { return code_of(sut.set_state("k", {}, now, ttl)); };
  BOOST_TEST(code(1ms) == errc::none);
  BOOST_TEST(code(state_ttl_max) == errc::none);
  BOOST_TEST(code(0ms) == errc::invalid_argument);
  BOOST_TEST(code(-1ms) == errc::invalid_argument);
  BOOST_TEST(code(state_ttl_max + 1ms) == errc::invalid_argument);
}

BOOST_AUTO_TEST_CASE(answer_single_lookups_with_an_error, *description("S2.4.1 D7")) {
  BOOST_REQUIRE(sut.set_state("k", bytes("v"), now));
  BOOST_TEST(sut.get_state("a", "k")->value == bytes("v"));
  BOOST_TEST(code_of(sut.get_state("b", "k")) == errc::state_not_found);
  BOOST_TEST(code_of(sut.get_state("nobody", "k")) == errc::unknown_authority);
  BOOST_TEST(sut.get_state("unknown").value().empty());
  receive(node("b"), {{"k", entry("w", 3)}});
  const gossip_values both{{"a", {bytes("v"), 1, 1'000'000}}, {"b", {bytes("w"), 3, 1'000'000}}};
  BOOST_TEST(sut.get_state("k").value() == both);
}

BOOST_TEST_DECORATOR(*description("S2.8.6 D13"))
BOOST_DATA_TEST_CASE(do_not_starve_anybody, data::make({1U, 2U, 3U, 50U}), max_send) {
  constexpr int members = 8;
  state_cluster nodes{1};
  nodes.cfg = small();
  nodes.cfg.gossip_max_send = max_send;
  nodes.cfg.dissemination_bursts = 0; // the rounds have to carry all changes
  nodes.thorough = false;
  nodes.frames = 2;
  nodes.on_request = [max_send](const auto& from, const state_outbound& request) {
    const auto& sent = request.what.state.members;
    BOOST_TEST(sent.size() <= max_send);
    BOOST_TEST((sent.contains(from.self.id) || max_send == 1 || sent.size() < max_send));
  };
  const auto write = [&nodes](const char* key, int round) {
    for (int number = 1; number <= members; ++number)
      BOOST_REQUIRE(nodes.call(number, [&](auto& core, time_point now) {
        return core.set_state(key, bytes(std::to_string(round)), now);
      }));
  };
  nodes.start_all(members);
  nodes.run_for(1s);
  write("once", 0);
  for (int round = 0; round < 60; ++round) {
    write("always", round);
    nodes.run_for(nodes.cfg.gossip_interval);
  }
  for (int reader = 1; reader <= members; ++reader) {
    const auto& core = *nodes.at(reader).core;
    BOOST_TEST(core.get_state("once").value().size() == std::size_t{members});
    const auto always = core.get_state("always").value();
    for (const auto& [id, last] : always)
      BOOST_TEST(std::stoi(std::string{last.value.begin(), last.value.end()}) >= 50);
  }
  BOOST_TEST(nodes.converges_within(20s), "and all comes to rest");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
