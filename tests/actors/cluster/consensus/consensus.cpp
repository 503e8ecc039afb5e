// Consensus checks in whole nodes: when they are evaluated, how they are waited for, and how they
// end.
#include <algorithm>
#include <future>
#include <memory>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/cluster/gossiper/consensus/consensus_actor.hpp"
#include "seam/sending.hpp"
#include "tests/support/actors/deterministic_actors.hpp"

namespace caf_gossip::test {

using boost::unit_test::description;

namespace {

using number = std::optional<std::uint64_t>;
using told = std::vector<number>;

/// The first byte; none in an empty value; 66 is thrown.
number first_byte(const byte_buffer& value) {
  if (value.empty())
    return std::nullopt;
  if (value.front() == 66)
    throw std::runtime_error("66 is too much");
  return value.front();
}

/// Two nodes that have joined; the first one checks.
struct checking_nodes {
  deterministic_actors world;
  virtual_node& first = world.add("a");
  virtual_node& second = world.add("b", {deterministic_actors::through_first()});
  cluster sut = first.facade();
  told seen;

  checking_nodes() {
    (void)first.start();
    (void)second.start();
    world.advance(3s);
  }

  void set(virtual_node& node, std::uint8_t value, const std::string& key = "key") {
    BOOST_REQUIRE(node.facade().set_state(key, {value}).has_value());
    world.advance(2s);
  }

  void set_both(std::uint8_t value) {
    set(first, value);
    set(second, value);
  }

  auto note() {
    return [this](const number& now) { seen.push_back(now); };
  }

  consensus_handle<std::uint64_t> check(consensus_callback<std::uint64_t> tell = {}) {
    auto made = sut.register_consensus_check("key", first_byte, std::move(tell));
    BOOST_REQUIRE(made.has_value());
    world.settle();
    return std::move(*made);
  }

  told take() { return std::exchange(seen, {}); }
};

/// One node that has not been started.
struct checking_node {
  deterministic_actors world;
  virtual_node& node = world.add("a");
  cluster sut = node.facade();

  void set(std::uint8_t value, const std::string& key = "key") {
    BOOST_REQUIRE(sut.set_state(key, {value}).has_value());
    world.settle();
  }
};

/// Waits in another thread, which has begun to wait when this returns.
template <class T>
std::future<std::optional<T>> waiting(const cluster& where, const consensus_handle<T>& handle) {
  auto result = std::async(std::launch::async, [&handle] { return handle.wait(1h); });
  while (where.consensus().waiting == 0)
    std::this_thread::yield();
  return result;
}

/// What two keys say together.
struct release {
  std::string name;
  std::uint8_t number = 0;

  friend bool operator==(const release&, const release&) = default;
};

using boost::unit_test::description;

} // namespace

BOOST_AUTO_TEST_SUITE(consensus)

// -- agreement -----------------------------------------------------------------------------------

// -- registration ---------------------------------------------------------------------------------

BOOST_FIXTURE_TEST_CASE(is_evaluated_at_once_under_a_unique_id, checking_nodes,
                        *description("S2.11.1 S5.4.1")) {
  set_both(7);
  const auto when = world.now();
  const auto one = check(note());
  BOOST_TEST(take() == told{7});
  const auto other = check();
  const auto elsewhere = second.facade().register_consensus_check("key", first_byte);
  BOOST_REQUIRE(elsewhere.has_value());
  world.settle();
  BOOST_TEST(world.now() == when);
  BOOST_TEST((std::set{one.id(), other.id(), elsewhere->id(), std::uint64_t{0}}.size()) == 4U);
  for (const auto* handle : {&one, &other, &*elsewhere}) {
    BOOST_TEST(handle->value() == 7U);
    BOOST_TEST(handle->wait(0ms) == 7U);
  }
}

BOOST_FIXTURE_TEST_CASE(is_about_several_keys_and_any_type, checking_nodes,
                        *description("S2.11.1 S5.4.1 D12")) {
  const auto extract = [](const consensus_values& values) {
    return release{{values[0].begin(), values[0].end()}, values[1].at(0)};
  };
  auto made = sut.register_consensus_check<release>({"name", "number"}, extract);
  BOOST_REQUIRE(made.has_value());
  for (auto* node : {&first, &second})
    set(*node, 'x', "name");
  set(first, 4, "number");
  BOOST_TEST(!made->value().has_value());
  set(second, 5, "number");
  BOOST_TEST(!made->value().has_value());
  set(first, 5, "number");
  BOOST_TEST(made->value() == (release{"x", 5}));
}

BOOST_FIXTURE_TEST_CASE(may_be_registered_before_the_start, checking_node,
                        *description("S2.11.1")) {
  told seen;
  const auto handle = *sut.register_consensus_check(
      "key", first_byte, [&](const number& now) { seen.push_back(now); });
  world.settle();
  BOOST_TEST(!handle.wait(0ms).has_value());
  for (const auto run : std::vector<std::uint8_t>{1, 2}) {
    BOOST_REQUIRE(node.start().code() == errc::none);
    BOOST_TEST(!handle.value().has_value());
    set(run);
    BOOST_TEST(handle.value() == number{run});
    (void)node.stop();
    world.advance(10s);
    BOOST_TEST(!handle.value().has_value());
  }
  BOOST_TEST(seen == (told{1, std::nullopt, 2, std::nullopt}));
}

BOOST_FIXTURE_TEST_CASE(needs_keys_that_are_allowed, checking_node) {
  for (const auto& keys : std::vector<std::vector<std::string>>{{}, {""}, {"good", "b\x1f"}}) {
    const auto made = sut.register_consensus_check(
        keys, [](const consensus_values& values) { return values.size(); });
    BOOST_REQUIRE(!made.has_value());
    BOOST_TEST(made.error().code == errc::invalid_argument);
  }
  BOOST_TEST(sut.consensus() == (consensus_stats{0, 3, 0}));
}

BOOST_FIXTURE_TEST_CASE(is_one_of_1024_at_most, checking_node) {
  std::vector<consensus_handle<std::uint64_t>> handles;
  for (std::size_t i = 0; i < consensus_checks::checks_max; ++i)
    handles.push_back(*sut.register_consensus_check("key", first_byte));
  const auto refused = sut.register_consensus_check("key", first_byte);
  BOOST_REQUIRE(!refused.has_value());
  BOOST_TEST(refused.error().code == errc::limit_reached);
  BOOST_TEST(refused.error().text.find("1024") != std::string::npos);
  BOOST_TEST(sut.consensus() == (consensus_stats{1024, 1, 0}));
  // The place of a removed one is free at once, and the actor follows.
  world.settle();
  handles.pop_back();
  handles.push_back(*sut.register_consensus_check("key", first_byte));
  (void)node.start();
  set(7);
  BOOST_TEST(handles.back().value() == 7U);
}

BOOST_FIXTURE_TEST_CASE(needs_the_module, checking_node) {
  auto without = world.add("b", {}, false).facade();
  BOOST_TEST(
      (without.register_consensus_check("key", first_byte).error().code == errc::not_started));
  BOOST_TEST(without.consensus() == consensus_stats{});
  without.remove_consensus_check(1);
  auto broken = world.add("c", {{"fan-out", caf::config_value{0}}}).facade();
  BOOST_TEST(
      (broken.register_consensus_check("key", first_byte).error().code == errc::invalid_config));
  broken.remove_consensus_check(1);
}

// -- transitions ----------------------------------------------------------------------------------

BOOST_FIXTURE_TEST_CASE(is_told_once_per_transition, checking_nodes, *description("S2.11.3")) {
  const auto handle = check(note());
  set(first, 7);
  BOOST_TEST(take().empty());
  set(second, 7);
  BOOST_TEST(take() == told{7});
  set(first, 7);
  world.advance(5s);
  BOOST_TEST(take().empty());
  set(first, 8);
  BOOST_TEST(take() == told{std::nullopt});
  BOOST_TEST(!handle.value().has_value());
  set(second, 9);
  BOOST_TEST(take().empty());
  set(second, 8);
  BOOST_TEST(take() == told{8});
  BOOST_TEST(handle.value() == 8U);
}

BOOST_FIXTURE_TEST_CASE(is_told_when_the_value_moves, checking_node, *description("S2.11.3")) {
  told seen;
  (void)node.start();
  const auto handle = sut.register_consensus_check("key", first_byte,
                                                   [&](const number& now) { seen.push_back(now); });
  for (const auto value : std::vector<std::uint8_t>{7, 8, 8, 9})
    set(value);
  BOOST_TEST(seen == (told{7, 8, 9}));
}

// D11: active members count, this one included.
BOOST_FIXTURE_TEST_CASE(follows_the_active_members, checking_nodes,
                        *description("S2.11.2 S5.4.3 D11")) {
  set_both(7);
  const auto handle = check(note());
  BOOST_TEST(take() == told{7});
  auto& third = world.add("c", {deterministic_actors::through_first()});
  (void)third.start();
  world.advance(3s);
  BOOST_TEST(take() == told{std::nullopt}); // it lacks the key
  BOOST_REQUIRE(sut.block_members({"c"}).has_value());
  world.settle();
  BOOST_TEST(take() == told{7});
  set(third, 8);
  BOOST_TEST(take().empty());
  BOOST_REQUIRE(sut.unblock_member("c").has_value());
  world.advance(3s);
  BOOST_TEST(take() == told{std::nullopt});
  (void)third.stop();
  world.advance(10s);
  BOOST_TEST(take() == told{7});
}

BOOST_FIXTURE_TEST_CASE(is_not_reached_by_a_node_that_has_not_joined, checking_node) {
  auto& late = world.add("b", {deterministic_actors::through_first()});
  BOOST_REQUIRE(late.start().code() == errc::none);
  BOOST_REQUIRE(late.facade().set_state("key", {5}).has_value());
  told seen;
  const auto check = late.facade().register_consensus_check(
      "key", first_byte,
      consensus_callback<std::uint64_t>{[&](const number& now) { seen.push_back(now); }});
  world.advance(1s);
  BOOST_TEST(seen.empty());
  BOOST_REQUIRE(node.start().code() == errc::none);
  set(5);
  world.advance(20s);
  BOOST_TEST((seen == told{5}));
}

BOOST_FIXTURE_TEST_CASE(is_evaluated_once_for_many_changes, checking_node) {
  std::size_t calls = 0;
  (void)node.start();
  const auto handle = sut.register_consensus_check("key", [&](const byte_buffer& value) {
    ++calls;
    return value.size();
  });
  for (std::uint8_t i = 0; i < 10; ++i)
    BOOST_REQUIRE(sut.set_state("key", {i}).has_value());
  BOOST_TEST(calls == 0U); // never in the thread of the writer
  world.settle();
  BOOST_TEST(calls == 1U);
  const auto all = node.owner().actors();
  const auto checker = std::find_if(all.begin(), all.end(), [](const auto& who) {
    return dynamic_cast<caf_gossip::consensus_actor*>(who->get()) != nullptr;
  });
  BOOST_REQUIRE((checker != all.end()));
  compat::tell(caf::actor_cast<consensus_actor_handle>(*checker), consensus_due{});
  world.settle();
  BOOST_TEST(calls == 1U); // nothing has changed
}

// -- callbacks ------------------------------------------------------------------------------------

BOOST_FIXTURE_TEST_CASE(lets_its_callback_use_the_cluster, checking_nodes,
                        *description("S2.11.3")) {
  std::optional<gossip_values> read;
  consensus_handle<std::uint64_t> handle;
  handle = check([&](const number& now) {
    seen.push_back(now);
    seen.push_back(handle.value());
    BOOST_TEST(sut.set_state("answer", {42}).has_value());
    read = sut.get_state("answer").value();
    handle = {}; // removes itself while it is called
  });
  set_both(7);
  BOOST_TEST(take() == (told{7, 7}));
  BOOST_REQUIRE(read.has_value());
  BOOST_TEST(read->at("a").value == byte_buffer{42});
  set_both(8);
  BOOST_TEST(take().empty());
}

// The first callback returns only after the other actors have handled three more changes.
BOOST_FIXTURE_TEST_CASE(is_not_delayed_by_the_callback_of_another_check, checking_node) {
  (void)node.start();
  told slow;
  told fast;
  const auto blocked = sut.register_consensus_check("key", first_byte, [&](const number& now) {
    slow.push_back(now);
    if (slow.size() > 1)
      return;
    set(2);
    set(3);
    BOOST_REQUIRE(sut.remove_state("key"));
    world.settle();
    BOOST_TEST(fast == (told{1, 2, 3, std::nullopt}));
    BOOST_TEST(slow == told{1}, "a callback never overlaps with itself");
  });
  const auto other = sut.register_consensus_check("key", first_byte,
                                                  [&](const number& now) { fast.push_back(now); });
  set(1);
  BOOST_TEST(slow == (told{1, 2, 3, std::nullopt}));
}

BOOST_FIXTURE_TEST_CASE(lets_its_callback_change_the_checked_key, checking_node) {
  (void)node.start();
  told seen;
  const auto handle = sut.register_consensus_check("key", first_byte, [&](const number& now) {
    if (now < 3U)
      set(static_cast<std::uint8_t>(now.value() + 1));
    seen.push_back(now);
  });
  set(1);
  BOOST_TEST(seen == (told{1, 2, 3}));
}

BOOST_FIXTURE_TEST_CASE(drops_the_waiting_changes_at_its_removal, checking_node) {
  (void)node.start();
  told seen;
  consensus_handle<std::uint64_t> handle;
  const auto change_and_remove = [&](const number& now) {
    seen.push_back(now);
    set(2);
    handle = {};
  };
  handle = sut.register_consensus_check("key", first_byte, change_and_remove).value();
  set(1);
  BOOST_TEST(seen == told{1});
}

BOOST_FIXTURE_TEST_CASE(limits_the_changes_that_wait_and_keeps_the_last, checking_node) {
  constexpr auto limit = consensus_registry::notifications_max;
  (void)node.start();
  const auto events = node.subscribed();
  told seen;
  const auto handle = sut.register_consensus_check("key", first_byte, [&](const number& now) {
    seen.push_back(now);
    if (seen.size() > 1)
      return;
    for (std::size_t i = 0; i < limit + 10; ++i)
      set(i % 2 == 0 ? 2 : 3);
    set(4);
  });
  set(1);
  BOOST_REQUIRE(seen.size() == 1 + limit);
  BOOST_TEST((seen[1] == 2U && seen[2] == 3U && seen.back() == 4U));
  const auto reports = events.told<gossip_input_refused>();
  BOOST_REQUIRE(reports.size() == 1U);
  BOOST_TEST(reports[0].reason.find("too slow") != std::string::npos, reports[0].reason);
  set(5);
  BOOST_TEST(seen.back() == number{5});
}

BOOST_FIXTURE_TEST_CASE(survives_a_callback_that_throws, checking_node, *description("S2.11.3")) {
  (void)node.start();
  auto events = node.subscribed();
  told seen;
  const auto handle = sut.register_consensus_check("key", first_byte, [&](const number& now) {
    seen.push_back(now);
    if (now == 7U)
      throw std::runtime_error("not seven");
    if (now == 8U)
      throw 8;
  });
  for (const auto value : std::vector<std::uint8_t>{7, 8, 9})
    set(value);
  BOOST_TEST(seen == (told{7, 8, 9}));
  const auto complaints = events.told<gossip_input_refused>();
  BOOST_REQUIRE(complaints.size() == 2U);
  BOOST_TEST(complaints[0].what == "consensus callback");
  BOOST_TEST(complaints[0].reason == "check " + std::to_string(handle->id()) + ", not seven");
  BOOST_TEST(complaints[1].reason.find("not a std::exception") != std::string::npos);
}

// -- extractors -----------------------------------------------------------------------------------

BOOST_FIXTURE_TEST_CASE(survives_an_extractor_that_throws, checking_nodes,
                        *description("S2.11.2")) {
  auto events = first.subscribed();
  const auto handle = check(note());
  auto other =
      sut.register_consensus_check("key", [](const byte_buffer& value) { return value.size(); });
  set_both(66);
  set(first, 7);
  set(first, 8);
  BOOST_TEST(take().empty());
  BOOST_TEST(other->value() == 1U);
  const auto complaints = events.told<gossip_input_refused>();
  // First the own value, then that of the other member.
  BOOST_REQUIRE(complaints.size() == 2U);
  BOOST_TEST(complaints[0].what == "consensus extractor");
  const auto name = "check " + std::to_string(handle.id());
  BOOST_TEST(complaints[0].reason == name + ", member a: 66 is too much");
  BOOST_TEST(complaints[1].reason == name + ", member b: 66 is too much");
  set(second, 8);
  BOOST_TEST(take() == told{8});
}

// -- waiting --------------------------------------------------------------------------------------

BOOST_FIXTURE_TEST_CASE(is_waited_for_within_a_limit, checking_nodes, *description("S2.11.3")) {
  const auto handle = check();
  BOOST_TEST(!handle.wait(0ms).has_value());
  BOOST_TEST(!handle.wait(milliseconds::min()).has_value());
  BOOST_TEST(!handle.wait(1ms).has_value());
  auto found = waiting(sut, handle);
  set_both(7);
  BOOST_TEST(found.get() == 7U);
  BOOST_TEST(handle.wait(milliseconds::max()) == 7U);
}

BOOST_FIXTURE_TEST_CASE(is_not_waited_for_after_its_removal, checking_nodes,
                        *description("S2.11.3 S2.11.4")) {
  const auto handle = check();
  auto found = waiting(sut, handle);
  sut.remove_consensus_check(handle.id());
  BOOST_TEST(!found.get().has_value());
  BOOST_TEST(!handle.wait(1h).has_value());
}

BOOST_FIXTURE_TEST_CASE(is_not_waited_for_after_the_stop, checking_nodes, *description("S2.11.3")) {
  const auto handle = check();
  auto found = waiting(sut, handle);
  (void)first.stop();
  world.advance(10s);
  BOOST_TEST(!found.get().has_value());
  BOOST_TEST(!handle.wait(1h).has_value());
}

// -- removal --------------------------------------------------------------------------------------

BOOST_FIXTURE_TEST_CASE(is_removed_by_id_or_handle, checking_nodes,
                        *description("S2.11.4 S5.4.2")) {
  set_both(7);
  auto by_id = check(note());
  auto by_handle = std::make_optional(check(note()));
  auto by_assignment = check(note());
  BOOST_TEST(take().size() == 3U);
  sut.remove_consensus_check(by_id.id());
  by_handle.reset();
  by_assignment = {};
  world.settle();
  BOOST_TEST(sut.consensus().checks == 0U);
  set_both(8);
  BOOST_TEST(take().empty());
  BOOST_TEST(!by_id.value().has_value());
}

BOOST_FIXTURE_TEST_CASE(is_not_evaluated_after_its_removal, checking_nodes,
                        *description("S2.11.4")) {
  std::size_t calls = 0;
  set_both(7);
  auto made = sut.register_consensus_check("key", [&](const byte_buffer&) { return ++calls; });
  made = {}; // the actor has not seen it yet
  world.settle();
  BOOST_TEST(calls == 0U);
  made = sut.register_consensus_check("key", [&](const byte_buffer&) { return ++calls; });
  world.settle();
  BOOST_TEST(calls == 2U);
  made = {};
  set_both(8);
  BOOST_TEST(calls == 2U);
}

BOOST_FIXTURE_TEST_CASE(is_not_there_under_an_unknown_id, checking_nodes,
                        *description("S2.11.4 S5.4.2")) {
  const auto handle = check(note());
  sut.remove_consensus_check(0);
  sut.remove_consensus_check(handle.id() + 1000);
  BOOST_TEST(sut.consensus().checks == 1U);
  set_both(7);
  BOOST_TEST(take() == told{7});
}

BOOST_FIXTURE_TEST_CASE(lives_on_without_the_handle_it_was_released_from, checking_nodes,
                        *description("S2.11.4")) {
  std::uint64_t id = 0;
  {
    auto handle = check(note());
    auto moved = std::move(handle);
    id = moved.release();
    BOOST_TEST(moved.id() == 0U);
    BOOST_TEST(!moved.wait(1h).has_value());
  }
  set_both(7);
  BOOST_TEST(take() == told{7});
  sut.remove_consensus_check(id);
  set_both(8);
  BOOST_TEST(take().empty());
}

// -- the end --------------------------------------------------------------------------------------

BOOST_FIXTURE_TEST_CASE(outlives_its_system_without_agreement, checking_nodes,
                        *description("S2.11.3 S2.11.4")) {
  set_both(7);
  auto handle = check(note());
  set(first, 8);
  const auto registry = first.owner().consensus();
  auto found = waiting(sut, handle);
  (void)take();
  world.remove(first);
  BOOST_TEST(!found.get().has_value());
  BOOST_TEST(!handle.value().has_value());
  BOOST_TEST(!handle.wait(1h).has_value());
  const auto late = registry->add(make_consensus_check("key", first_byte));
  BOOST_TEST(late.error().code == errc::already_stopped);
  BOOST_TEST(registry->stats() == (consensus_stats{0, 1, 0}));
  handle = {};
}

// What was handed over is let go with the system, even if it holds its own handle.
BOOST_FIXTURE_TEST_CASE(keeps_nothing_alive_after_its_system, checking_nodes) {
  auto own = std::make_shared<consensus_handle<std::uint64_t>>();
  *own = check([own](const number&) {});
  const std::weak_ptr watched = own;
  own = nullptr;
  BOOST_TEST(!watched.expired());
  world.remove(first);
  BOOST_TEST(watched.expired());
}

BOOST_FIXTURE_TEST_CASE(is_not_evaluated_for_writes_of_other_keys, checking_nodes) {
  set_both(7);
  const auto calls = std::make_shared<int>(0);
  const auto counting = sut.register_consensus_check("key", [calls](const byte_buffer& value) {
    ++*calls;
    return first_byte(value);
  });
  BOOST_REQUIRE(counting.has_value());
  world.settle();
  BOOST_TEST(*calls == 2);
  set(first, 1, "other");
  set(second, 1, "keys");
  BOOST_TEST(*calls == 2);
  set(second, 8);
  BOOST_TEST(*calls == 4);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
