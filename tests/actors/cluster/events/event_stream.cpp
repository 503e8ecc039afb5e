// The one stream of events: numbers, order, replay, late subscribers, and what the gossip tells.
#include <algorithm>
#include <numeric>

#include <boost/test/unit_test.hpp>

#include "seam/actors.hpp"
#include "seam/event_group.hpp"
#include "seam/sending.hpp"
#include "tests/actors/started_node.hpp"
#include "tests/support/actors/deterministic_actors.hpp"

namespace caf_gossip::test {

namespace {

struct lonely_stream {
  deterministic_actors world;
  virtual_node& node = world.add("alone", {}, false);
  event_stream_actor_handle sut =
      node.sys().spawn<event_stream_actor, caf::hidden>(compat::event_group{node.sys()});

  ~lonely_stream() {
    compat::send_exit(sut, caf::exit_reason::kill);
    world.settle();
  }

  void publish(std::vector<cluster_event> events) {
    compat::tell(sut, publish_events{std::move(events)});
    world.settle();
  }

  /// Publishes `count` events that are kept; their reasons are numbers.
  void publish_kept(std::size_t count) {
    for (std::size_t i = 0; i < count; ++i)
      publish({topology_apply_failed{{}, std::to_string(++told_)}});
  }

  recorder subscribe(start_with first) {
    auto result = node.record();
    (void)add(result.handle(), first);
    return result;
  }

  answer<std::uint64_t> add(const caf::strong_actor_ptr& who, start_with first,
                            event_selection which = {}) {
    return node.ask<std::uint64_t>(sut, subscribe_events{who, first, which});
  }

  event_stats stats() { return node.ask<event_stats>(sut, get_event_stats{}).value(); }

  template <class Behavior>
  caf::strong_actor_ptr spawn(Behavior role) {
    return caf::actor_cast<caf::strong_actor_ptr>(spawn_role(node.sys(), role));
  }

private:
  std::size_t told_ = 0;
};

std::vector<std::uint64_t> from_to(std::uint64_t first, std::uint64_t last) {
  std::vector<std::uint64_t> result(last - first + 1);
  std::iota(result.begin(), result.end(), first);
  return result;
}

topology_updated topology_with(std::vector<member_ref> members, std::vector<member_ref> joined) {
  topology_updated result;
  result.update.hash = topology_hash(members);
  result.update.members = std::move(members);
  result.update.joined = std::move(joined);
  return result;
}

const member_ref one{"one", 1, {"host", 1}};
const member_ref two{"two", 1, {"host", 2}};

/// Names the events that the engine causes; the others are "".
std::string kind_of(const cluster_event& event) {
  if (std::holds_alternative<disseminated>(event))
    return "disseminated";
  if (std::holds_alternative<seen_changed>(event))
    return "seen changed";
  if (std::holds_alternative<confirmed>(event))
    return "confirmed";
  if (std::holds_alternative<conflict_detected>(event))
    return "conflict detected";
  return std::holds_alternative<reconciling_requested>(event) ? "reconciling requested" : "";
}

struct gossiping_node : started_node {
  /// A frame that shows the same roster as this node has now.
  void agree(const member_ref& who) {
    wire::frame frame;
    frame.head.cluster = "caf-gossip";
    frame.head.sender = who;
    frame.head.receiver_incarnation = node.facade().self().incarnation;
    frame.head.roster_hash = node.network().sent.back().message.head.roster_hash;
    frame.body = membership_payload{heartbeat{1}};
    node.network().bring(std::move(frame));
    world.settle();
  }

  /// The kinds in the order of arrival. Repeated transmissions count as one.
  [[nodiscard]] std::vector<std::string> kinds() const {
    std::vector<std::string> result;
    for (const auto& event : all.events())
      if (const auto kind = kind_of(event); !kind.empty())
        if (kind != "disseminated" || result.empty() || result.back() != kind)
          result.push_back(kind);
    return result;
  }
};

} // namespace

BOOST_AUTO_TEST_SUITE(event_stream)

// S3.5.5
BOOST_FIXTURE_TEST_CASE(numbers_events_from_one_without_gaps, lonely_stream) {
  auto all = subscribe(start_with::live);
  publish({startup{}, disseminated{}, seen_changed{}});
  publish({gossip_update{}, shutdown{}});
  BOOST_TEST(all.sequences() == from_to(1, 4));
  BOOST_TEST(std::holds_alternative<disseminated>(all.events()[1]));
  BOOST_TEST(std::holds_alternative<shutdown>(all.events()[3]));
  BOOST_TEST(stats().published == 4U);
}

// S3.5.5, D18
BOOST_FIXTURE_TEST_CASE(brings_only_what_is_new_to_a_live_subscriber, lonely_stream) {
  publish_kept(3);
  auto all = node.record();
  BOOST_TEST(add(all.handle(), start_with::live).value() == 3U);
  BOOST_TEST(all.events().empty());
  publish_kept(2);
  BOOST_TEST(all.sequences() == from_to(4, 5));
}

// D18
BOOST_FIXTURE_TEST_CASE(replays_the_last_256_events_and_then_goes_on, lonely_stream) {
  publish_kept(300);
  BOOST_TEST(stats().kept == 256U);
  auto all = subscribe(start_with::replay);
  BOOST_TEST(all.sequences() == from_to(45, 300));
  publish_kept(2);
  BOOST_TEST(all.sequences() == from_to(45, 302));
}

// D18: what the gossip reports on itself does not push the rest out.
BOOST_FIXTURE_TEST_CASE(keeps_no_reports_of_progress, lonely_stream) {
  publish({startup{}});
  for (int i = 0; i < 300; ++i)
    publish({disseminated{}, seen_changed{}, confirmed{}, gossip_send_failed{},
             reconciling_requested{}, gossip_update{}, gossip_request_failed{}});
  auto all = subscribe(start_with::replay);
  BOOST_REQUIRE(all.events().size() == 1U);
  BOOST_TEST(std::holds_alternative<startup>(all.events().front()));
  BOOST_TEST(!is_kept(confirmed{}));
  BOOST_TEST(is_kept(topology_updated{}));
  BOOST_TEST(is_kept(member_blocked{}));
  BOOST_TEST(is_kept(member_unblocked{}));
  BOOST_TEST(is_kept(gossip_input_refused{}));
}

// D18
BOOST_FIXTURE_TEST_CASE(begins_with_a_snapshot_of_all_members, lonely_stream) {
  auto nothing = subscribe(start_with::snapshot);
  BOOST_TEST(nothing.events().empty());
  publish({topology_with({one}, {one}), topology_with({one, two}, {two})});
  auto all = subscribe(start_with::snapshot);
  BOOST_REQUIRE(all.told<topology_updated>().size() == 1U);
  const auto first = all.told<topology_updated>().front();
  BOOST_TEST(first.update.members == (std::vector{one, two}));
  BOOST_TEST(first.update.joined == (std::vector{one, two}));
  BOOST_TEST(first.stamp.sequence == 2U);
  publish({topology_with({one}, {})});
  BOOST_TEST(all.sequences() == from_to(2, 3));
}

// D18: after the end of a run there is nobody to show.
BOOST_FIXTURE_TEST_CASE(has_no_snapshot_after_a_shutdown, lonely_stream) {
  publish({topology_with({one}, {one}), shutdown{}});
  auto all = subscribe(start_with::snapshot);
  BOOST_TEST(all.events().empty());
}

// S3.5.5
BOOST_FIXTURE_TEST_CASE(brings_each_event_once_to_a_subscriber_that_asks_twice, lonely_stream) {
  publish_kept(2);
  auto all = subscribe(start_with::replay);
  (void)add(all.handle(), start_with::replay);
  publish_kept(1);
  BOOST_TEST(all.sequences() == from_to(1, 3));
  BOOST_TEST(stats().subscribers == 1U);
}

// S3.5.5, D18: a subscription between two batches that are on their way already.
BOOST_FIXTURE_TEST_CASE(brings_each_event_once_across_replay_and_live, lonely_stream) {
  auto all = node.record();
  for (int i = 0; i < 5; ++i)
    compat::tell(sut, publish_events{{shutdown{}, startup{}}});
  compat::tell(sut, subscribe_events{all.handle(), start_with::replay});
  for (int i = 0; i < 5; ++i)
    compat::tell(sut, publish_events{{shutdown{}, startup{}}});
  world.settle();
  BOOST_TEST(all.sequences() == from_to(1, 20));
}

// D18
BOOST_FIXTURE_TEST_CASE(replays_again_from_a_number_on, lonely_stream) {
  publish_kept(10);
  auto all = node.record();
  const auto count = node.ask<std::uint64_t>(sut, replay_events{7, all.handle()});
  BOOST_TEST(count.value() == 3U);
  BOOST_TEST(all.sequences() == from_to(8, 10));
  publish_kept(1);
  BOOST_TEST(all.events().size() == 3U);
  BOOST_TEST(node.ask<std::uint64_t>(sut, replay_events{0, nullptr}).value() == 0U);
}

// S3.5.4
BOOST_FIXTURE_TEST_CASE(never_goes_back_in_time, lonely_stream) {
  auto all = subscribe(start_with::live);
  publish({startup{}});
  const auto first = all.told<startup>().front().stamp.observed_at;
  BOOST_TEST(first > unix_time{});
  publish({startup{{0, first + 10ms}, {}, {}}, startup{{0, first + 5ms}, {}, {}}});
  world.advance(1s);
  publish({startup{}});
  std::vector<milliseconds> after_first;
  for (const auto& event : all.told<startup>())
    after_first.push_back(event.stamp.observed_at - first);
  BOOST_TEST(after_first == (std::vector<milliseconds>{0ms, 10ms, 10ms, 1000ms}));
}

// S3.5.5
BOOST_FIXTURE_TEST_CASE(stops_at_an_unsubscription, lonely_stream) {
  auto all = subscribe(start_with::live);
  publish_kept(1);
  BOOST_TEST(node.ask<void>(sut, unsubscribe_events{all.handle()}).code() == errc::none);
  publish_kept(1);
  BOOST_TEST(all.events().size() == 1U);
  BOOST_TEST(stats().subscribers == 0U);
  BOOST_TEST(node.ask<void>(sut, unsubscribe_events{all.handle()}).code() == errc::none);
  BOOST_TEST(node.ask<void>(sut, unsubscribe_events{nullptr}).code() == errc::none);
  (void)add(all.handle(), start_with::live);
  publish_kept(1);
  BOOST_TEST(all.events().size() == 2U);
}

// S3.5.5
BOOST_FIXTURE_TEST_CASE(forgets_subscribers_that_end, lonely_stream) {
  auto all = subscribe(start_with::live);
  auto brief = subscribe(start_with::live);
  BOOST_TEST(stats().subscribers == 2U);
  brief.end();
  world.settle();
  BOOST_TEST(stats().subscribers == 1U);
  publish_kept(1);
  BOOST_TEST(all.events().size() == 1U);
  BOOST_TEST(brief.events().empty());
}

BOOST_FIXTURE_TEST_CASE(forgets_a_subscriber_that_was_dead_before, lonely_stream) {
  auto who = spawn([](caf::event_based_actor* self) { self->quit(); });
  world.settle();
  (void)add(who, start_with::replay);
  BOOST_TEST(stats().subscribers == 0U);
  publish_kept(1);
  BOOST_TEST(add(nullptr, start_with::live).value() == 1U);
}

// S3.5.5
BOOST_FIXTURE_TEST_CASE(survives_a_subscriber_that_crashes, lonely_stream) {
  auto who = spawn([](caf::event_based_actor* self) -> caf::behavior {
    self->set_exception_handler(
        [](std::exception_ptr&) { return caf::error{caf::sec::runtime_error}; });
    return {[](const topology_apply_failed&) { throw std::runtime_error{"no"}; }};
  });
  (void)add(who, start_with::live);
  auto all = subscribe(start_with::live);
  publish_kept(3);
  BOOST_TEST(all.events().size() == 3U);
  BOOST_TEST(stats().subscribers == 1U);
}

// S3.5.5: whoever does not read keeps nobody waiting.
BOOST_FIXTURE_TEST_CASE(does_not_wait_for_a_slow_subscriber, lonely_stream) {
  auto slow = spawn([](caf::event_based_actor* self) -> caf::behavior {
    compat::set_default_handler(*self, caf::skip);
    return {[](int) {}};
  });
  (void)add(slow, start_with::live);
  auto all = subscribe(start_with::live);
  publish_kept(1000);
  BOOST_TEST(all.events().size() == 1000U);
  compat::send_exit(slow, caf::exit_reason::kill);
  world.settle();
}

// The leak checker sees whoever stays in the group.
BOOST_FIXTURE_TEST_CASE(lets_everybody_go_when_it_ends, lonely_stream) {
  for (int i = 0; i < 10; ++i)
    (void)subscribe(start_with::live);
  compat::send_exit(sut, caf::exit_reason::user_shutdown);
  world.settle();
  BOOST_TEST(node.ask<event_stats>(sut, get_event_stats{}).code() == errc::not_started);
}

BOOST_FIXTURE_TEST_CASE(brings_the_chosen_types_only, lonely_stream) {
  publish({startup{}, topology_with({one}, {})});
  auto chooser = node.record();
  (void)add(chooser.handle(), start_with::replay, only<startup, shutdown>());
  publish({disseminated{}, topology_with({one, two}, {two}), member_blocked{}, shutdown{}});
  BOOST_TEST(chooser.events().size() == 2U);
  BOOST_TEST(chooser.told<startup>().size() == 1U);
  BOOST_TEST(chooser.told<shutdown>().size() == 1U);
  chooser.forget();
  // One more type, of the other variant.
  (void)add(chooser.handle(), start_with::live, only<member_blocked, startup>());
  publish({startup{}, disseminated{}, member_blocked{}});
  BOOST_TEST(chooser.events().size() == 2U);
  BOOST_TEST(stats().subscribers == 1U);
  chooser.forget();
  // And now all of them, each once.
  (void)add(chooser.handle(), start_with::live);
  publish({startup{}, disseminated{}, member_blocked{}});
  BOOST_TEST(chooser.events().size() == 3U);
  BOOST_TEST(stats().subscribers == 1U);
  chooser.end();
  world.settle();
  BOOST_TEST(stats().subscribers == 0U);
}

// Most programs spawn a listener and keep no handle of it.
BOOST_FIXTURE_TEST_CASE(keeps_subscribers_alive_that_nobody_else_knows, lonely_stream) {
  int told = 0;
  const auto listen = [this, &told](caf::event_based_actor* self, bool to_state) -> caf::behavior {
    const auto me = caf::actor_cast<caf::strong_actor_ptr>(self);
    if (to_state)
      compat::tell(sut, subscribe_state{me, "key"});
    else
      compat::tell(sut, subscribe_events{me, start_with::live, only<startup>()});
    return {[&](const startup&) { ++told; }, [&](const gossip_update&) { ++told; }};
  };
  for (const bool to_state : {true, false})
    node.sys().spawn(listen, to_state);
  world.settle();
  gossip_update update;
  update.key = "key";
  update.revision = 1;
  publish({startup{}, update});
  BOOST_TEST(told == 2);
}

BOOST_FIXTURE_TEST_CASE(tells_all_subscribers_of_the_end_once_and_lets_them_end, lonely_stream) {
  const auto has_ended = [](const recorder& who) {
    return compat::is_terminated(*who.handle()->get());
  };
  auto before = subscribe(start_with::live);
  publish({startup{}, shutdown{}});
  auto after = subscribe(start_with::live);
  auto chooser = node.record();
  (void)add(chooser.handle(), start_with::live, only<startup>());
  auto own = subscribe(start_with::live);
  (void)node.ask<void>(sut, dismiss_subscribers{{own.handle()}});
  auto late = subscribe(start_with::live);
  BOOST_TEST(before.told<shutdown>().size() == 1U);
  BOOST_TEST(after.told<shutdown>().size() == 1U);
  BOOST_TEST(late.told<shutdown>().size() == 1U);
  BOOST_TEST(chooser.events().empty());
  for (const auto* who : {&before, &after, &chooser, &late})
    BOOST_TEST(has_ended(*who));
  BOOST_TEST(!has_ended(own));
  BOOST_TEST(own.events().empty());
}

// -- what the gossip tells -----------------------------------------------------------------------

BOOST_FIXTURE_TEST_CASE(reach_subscribers_once_and_in_the_order_of_the_engine, gossiping_node,
                        *boost::unit_test::description("S2.3.4")) {
  add(peer);
  add(other);
  all.forget();
  agree(peer);
  // The last peer that has seen everything causes two events in one step.
  agree(other);
  auto impostor = record_of(other, member_status::up);
  impostor.address = {"127.0.0.1", 6009};
  arrive(peer, delta{1, {impostor}});
  world.advance(200ms);
  BOOST_TEST(
      kinds()
      == (std::vector<std::string>{"seen changed", "seen changed", "confirmed", "conflict detected",
                                   "disseminated", "reconciling requested"}));
  const auto numbers = all.sequences();
  for (std::size_t i = 1; i < numbers.size(); ++i)
    BOOST_TEST(numbers[i] == numbers[i - 1] + 1);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
