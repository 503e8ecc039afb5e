// The shared core: its lock, whom it wakes, and waiting for it from threads.
#include "actors/cluster/state/shared_gossiper.hpp"
#include "caf_gossip/planes/node_core.hpp"

#include <future>
#include <thread>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

using boost::unit_test::description;

namespace {

using namespace std::chrono_literals;

struct running_core {
  config cfg;
  std::atomic<int> outcomes{0};
  std::atomic<int> changes{0};
  std::shared_ptr<wake_up> outcome_wake_up = std::make_shared<wake_up>([this] { ++outcomes; });
  std::shared_ptr<wake_up> change_wake_up = std::make_shared<wake_up>([this] { ++changes; });
  time_point now{1h};
  shared_gossiper sut{cfg, 1, [this] { return now; }};

  running_core() {
    sut.on_outcome(outcome_wake_up);
    sut.on_change(change_wake_up);
    (void)sut.step([](node_core& node, time_point at) { (void)node.state().start("self", at); });
    change_wake_up->reset();
    outcomes = 0;
    changes = 0;
  }

  expected<void> set(std::string_view key) {
    return sut.with([&](gossiper& core, time_point at) { return core.set_state(key, {}, at); });
  }

  bool has(std::string_view key) {
    return !sut.read([&](const gossiper& core) { return core.get_state(key); })->empty();
  }
};

} // namespace

BOOST_AUTO_TEST_SUITE(shared_gossiper)

BOOST_FIXTURE_TEST_CASE(wakes_an_actor_once_until_it_looks, running_core) {
  BOOST_TEST(set("one").has_value());
  BOOST_TEST(set("two").has_value());
  BOOST_TEST(changes == 1);
  change_wake_up->reset();
  BOOST_TEST(set("three").has_value());
  BOOST_TEST(changes == 2);
  // The first write has to be broadcast; no actor has looked yet.
  BOOST_TEST(outcomes == 1);
}

BOOST_FIXTURE_TEST_CASE(wakes_for_outcomes_and_earlier_deadlines, running_core) {
  // Reading has nothing to carry out.
  (void)sut.with([](gossiper& core, time_point) { return core.get_state("key").has_value(); });
  BOOST_TEST(outcomes == 0);
  sut.with([](gossiper& core, time_point at) { core.report("what", "reason", at); });
  sut.with([](gossiper& core, time_point at) { core.report("what", "again", at); });
  BOOST_TEST(outcomes == 1);
  BOOST_TEST(sut.step([](node_core&, time_point) {}).state_events.size() == 2U);
  BOOST_TEST(outcomes == 1);
  (void)sut.with([](gossiper& core, time_point at) {
    return core.set_state("brief", {}, at, std::optional{milliseconds{1}});
  });
  BOOST_TEST(outcomes == 2);
}

BOOST_FIXTURE_TEST_CASE(gives_up_on_a_busy_store, running_core, *description("S2.4.5")) {
  std::promise<void> is_held;
  std::promise<void> release;
  std::thread holder{[&] {
    sut.with([&](gossiper&, time_point) {
      is_held.set_value();
      release.get_future().wait();
    });
  }};
  is_held.get_future().wait();
  const auto write = [](gossiper& core, time_point at) { return core.set_state("key", {}, at); };
  const auto refused = sut.try_with(write, 5ms);
  release.set_value();
  holder.join();
  BOOST_REQUIRE(!refused.has_value());
  BOOST_TEST(refused.error().code == errc::timeout);
  BOOST_TEST(refused.error().text.find("5ms") != std::string::npos);
  BOOST_TEST(!has("key"));
  BOOST_TEST(sut.try_with(write, 5ms).has_value());
  BOOST_TEST(has("key"));
}

// The failure detector must not wait for a merge, or for a user who reads much.
BOOST_FIXTURE_TEST_CASE(lets_the_membership_go_on_while_the_store_is_busy, running_core) {
  const member_ref peer{"peer", 1, {"h", 1}};
  BOOST_REQUIRE(sut.node().membership().start_member({"self", 1, {"h", 2}}, {peer.address}, now));
  (void)sut.node().take_outcome(now, planes::membership);
  (void)sut.step([&](node_core& node, time_point at) {
    auto& core = node.informed_state(at);
    core.set_topology({peer}, at);
    (void)core.set_state("key", {}, at);
  });
  const auto holders = [&] {
    return sut.read([](const gossiper& core) { return core.holders().holders; });
  };
  BOOST_TEST(holders() == 0U);
  outcomes = 0;
  // One thread holds the lock and reports: if the report needed the lock, this would never end.
  sut.with([&](gossiper& core, time_point) {
    envelope head;
    head.sender = peer;
    head.state_hash = core.state_hash();
    (void)sut.node().receive({head, heartbeat{}}, now, planes::membership);
    sut.node().tick(now + 1s, planes::membership);
    const auto outcome = sut.node().take_outcome(now + 1s, planes::membership);
    BOOST_REQUIRE(!outcome.membership.outbounds.empty());
    BOOST_TEST(outcome.membership.outbounds.front().head.state_hash == core.state_hash());
    BOOST_TEST(core.holders().holders == 0U);
    if (outcome.wakes_other_plane)
      sut.wake();
  });
  BOOST_TEST(outcomes == 1, "the actor has to pass it on");
  (void)sut.step([](node_core& node, time_point at) { node.informed_state(at); });
  BOOST_TEST(holders() == 1U);
}

BOOST_FIXTURE_TEST_CASE(excludes_writes_without_the_lock_until_the_core_admits_them, running_core) {
  sut.read([&](const gossiper&) { sut.exclude_writes(); });
  BOOST_TEST(set("key").error().code == errc::authority_conflict);
  BOOST_TEST(set("key").error().text.starts_with("another process runs as 'self'"));
  sut.exclude_writes();
  (void)sut.step([](node_core& node, time_point) { node.state().exclude(""); });
  BOOST_TEST(set("key").has_value());
}

BOOST_FIXTURE_TEST_CASE(lets_threads_wait_for_a_change, running_core) {
  auto waiting = std::async(std::launch::async,
                            [&] { return sut.wait_until([&] { return has("key"); }, 1h); });
  BOOST_TEST(set("other").has_value());
  BOOST_TEST(set("key").has_value());
  BOOST_TEST(waiting.get());
  BOOST_TEST(sut.wait_until([&] { return has("key"); }, 0ms));
  BOOST_TEST(!sut.wait_until([&] { return has("never"); }, 1ms));
  BOOST_TEST(sut.wait_until([] { return true; }, milliseconds::max()));
}

// The predicate may use the store itself, and may throw.
BOOST_FIXTURE_TEST_CASE(calls_the_predicate_without_the_lock, running_core) {
  BOOST_TEST(sut.wait_until([&] { return set("key").has_value(); }, 0ms));
  BOOST_CHECK_THROW(sut.wait_until([]() -> bool { throw std::runtime_error{"no"}; }, 1h),
                    std::runtime_error);
  BOOST_TEST(set("key").has_value());
}

BOOST_FIXTURE_TEST_CASE(counts_every_write_of_many_threads, running_core, *description("S2.1.6")) {
  constexpr int threads = 8;
  constexpr int writes = 500;
  std::vector<std::thread> all;
  std::atomic<int> done{0};
  for (int i = 0; i < threads; ++i)
    all.emplace_back([&, i] {
      for (int n = 0; n < writes; ++n) {
        done += set("key" + std::to_string(i)).has_value() ? 1 : 0;
        (void)sut.blocks();
      }
    });
  for (auto& one : all)
    one.join();
  BOOST_TEST(done == threads * writes);
  BOOST_TEST(sut.read([](const gossiper& core) { return core.own_sequence(); })
             == static_cast<std::uint64_t>(threads * writes));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
