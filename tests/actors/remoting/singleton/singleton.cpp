// One actor in the whole cluster.
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/cluster/extension/extension.hpp"
#include "seam/sending.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

namespace {

struct singleton_fixture : started_nodes {
  explicit singleton_fixture(const char* in_partition = "auto")
      : started_nodes(3, {{"actors-enabled", caf::config_value{true}},
                          {"in-partition", caf::config_value{in_partition}}}) {}

  std::vector<counting_actor> roles{3};
  /// Nodes that run the actor now, and the most at any moment. The actors end after this object.
  struct record {
    std::multiset<std::size_t> running;
    std::size_t most = 0;
  };
  std::shared_ptr<record> seen = std::make_shared<record>();
  std::vector<caf::actor> proxies;

  void offer(const singleton_options& how = {}) {
    for (std::size_t i = 0; i < 3; ++i)
      proxies.push_back(facade(i).singleton("leader", starts_on(i), how).value());
    world.advance(2s);
  }

  /// The actors take this long to end.
  void offer_slow(std::chrono::seconds end) {
    const auto make = [=, this](std::size_t node) {
      return [=, this](caf::actor_system& sys) { return note(node, slow_actor(sys, end)); };
    };
    for (std::size_t i = 0; i < 3; ++i)
      proxies.push_back(facade(i).singleton("leader", make(i), {}).value());
    world.advance(2s);
  }

  static caf::actor slow_actor(caf::actor_system& sys, std::chrono::seconds end) {
    return spawn_role(sys, [end](caf::event_based_actor* self) {
      compat::set_exit_handler(*self, [self, end](caf::scheduled_actor*, caf::exit_msg&) {
        compat::send_after(self, self, end, caf::ok_atom{});
      });
      return caf::behavior{[self](caf::ok_atom) { self->quit(); }};
    });
  }

  singleton_factory starts_on(std::size_t node) {
    return [this, node](caf::actor_system&) { return note(node, roles[node].in(*nodes[node])); };
  }

  /// Node 0 offers an actor that quits at once with this reason, while there is one.
  void offer_quitting(caf::error reason) {
    quit_reason = std::move(reason);
    const auto make = [this](caf::actor_system& sys) {
      ++starts;
      if (!quit_reason)
        return starts_on(0)(sys);
      return spawn_role(
          sys, [reason = *quit_reason](caf::event_based_actor* self) { self->quit(reason); });
    };
    proxies.push_back(facade(0).singleton("leader", make, {}).value());
  }
  std::optional<caf::error> quit_reason;
  int starts = 0;

  /// What `doctor` says about singletons on that node.
  std::string findings(std::size_t node) {
    std::vector<finding> found;
    for (const auto& layer : nodes[node]->owner().extensions())
      layer->diagnose(found, true);
    std::string text;
    for (const auto& entry : found)
      if (entry.what.starts_with("the singleton"))
        text += entry.what;
    return text;
  }

  caf::actor note(std::size_t node, caf::actor who) {
    seen->running.insert(node);
    seen->most = std::max(seen->most, seen->running.size());
    who->attach_functor([seen = seen, node](const caf::error&) { seen->running.erase(node); });
    return who;
  }
};

struct singleton_on_every_side : singleton_fixture {
  singleton_on_every_side() : singleton_fixture("everybody") {}
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(singleton, singleton_fixture)

BOOST_AUTO_TEST_CASE(runs_on_the_oldest_member_and_is_reached_from_all) {
  offer();
  BOOST_TEST(seen->running == std::multiset<std::size_t>{0});
  for (std::size_t i = 0; i < 3; ++i)
    BOOST_TEST(nodes[i]->ask<int>(proxies[i], 1).value() == 2);
  BOOST_TEST(seen->most == 1U);
}

BOOST_AUTO_TEST_CASE(moves_when_its_member_is_cut_off_or_leaves) {
  offer();
  BOOST_TEST(nodes[0]->stop().code() == errc::none);
  const auto waiting = nodes[2]->ask<int>(proxies[2], 1);
  world.advance(5s);
  BOOST_TEST(seen->running == std::multiset<std::size_t>{1});
  BOOST_TEST(waiting.value() == 2);
  BOOST_TEST(seen->most == 1U);
}

// The next member knows that the last one has ended its actor, and need not wait.
BOOST_AUTO_TEST_CASE(is_handed_over_at_once_when_its_node_leaves) {
  singleton_options how;
  how.settle = 1h;
  for (std::size_t i = 0; i < 3; ++i)
    proxies.push_back(facade(i).singleton("leader", starts_on(i), how).value());
  world.advance(2h);
  BOOST_TEST(seen->running == std::multiset<std::size_t>{0});
  BOOST_TEST(nodes[2]->ask<int>(proxies[2], 1).value() == 2);
  const auto left = nodes[0]->stop();
  const auto waiting = nodes[2]->ask<int>(proxies[2], 1);
  world.advance(100ms);
  BOOST_TEST(left.code() == errc::none);
  BOOST_TEST(seen->running == std::multiset<std::size_t>{1});
  BOOST_TEST(waiting.value() == 2);
  BOOST_TEST(seen->most == 1U);
}

BOOST_AUTO_TEST_CASE(runs_once_even_if_it_takes_long_to_end) {
  offer_slow(2s);
  BOOST_TEST(seen->running == std::multiset<std::size_t>{0});
  (void)nodes[0]->stop();
  world.advance(1900ms);
  BOOST_TEST(seen->running == std::multiset<std::size_t>{0});
  world.advance(200ms);
  BOOST_TEST(seen->running == std::multiset<std::size_t>{1});
  BOOST_TEST(seen->most == 1U);
}

BOOST_AUTO_TEST_CASE(is_offered_by_a_node_that_starts_again_before_its_last_one_has_ended) {
  offer_slow(8s);
  (void)nodes[0]->stop();
  world.advance(7s);
  BOOST_TEST(nodes[0]->start().code() == errc::none);
  // It has no seed, so somebody has to tell it where the others are.
  (void)nodes[0]->ask<void>(facade(0).membership(), join_through{nodes[1]->where()});
  world.advance(20s);
  BOOST_TEST(facade(1).find_all("caf.singleton/leader")->size() == 3U);
}

BOOST_AUTO_TEST_CASE(is_started_again_when_it_ends) {
  offer();
  auto one = facade(0).find("leader").value();
  kill(world, one);
  world.advance(2s);
  BOOST_TEST(seen->running == std::multiset<std::size_t>{0});
}

BOOST_AUTO_TEST_CASE(is_started_again_when_its_factory_throws) {
  int calls = 0;
  const auto make = [&](caf::actor_system& sys) {
    if (++calls == 1)
      throw std::runtime_error{"no database"};
    return starts_on(0)(sys);
  };
  const auto events = nodes[0]->subscribed();
  proxies.push_back(facade(0).singleton("leader", make, {}).value());
  world.advance(5s);
  BOOST_TEST(calls == 2);
  BOOST_TEST(events.told<gossip_input_refused>().at(0).reason.ends_with("thrown: no database"));
  BOOST_TEST(seen->running == std::multiset<std::size_t>{0});
}

BOOST_AUTO_TEST_CASE(backs_off_and_is_reported_while_it_keeps_failing) {
  const auto events = nodes[0]->subscribed();
  offer_quitting(to_caf({errc::invalid_state, "no\nprinter"}));
  world.advance(20s);
  BOOST_TEST(starts == 6);
  const auto reports = events.told<gossip_input_refused>();
  BOOST_REQUIRE(reports.size() == 1U);
  BOOST_TEST(reports[0].what == "singleton leader");
  BOOST_TEST(reports[0].reason.find("printer") != std::string::npos);
  for (const auto& text : {findings(0), findings(2)}) {
    BOOST_TEST(text.starts_with("the singleton 'leader' keeps failing on 'a': "), text);
    BOOST_TEST((text.find("printer") != std::string::npos && text.find('\n') == std::string::npos));
  }
  quit_reason.reset();
  world.advance(20s);
  BOOST_TEST(seen->running == std::multiset<std::size_t>{0});
  world.advance(60s);
  BOOST_TEST(findings(2) == "");
}

BOOST_AUTO_TEST_CASE(backs_off_while_its_factory_keeps_throwing) {
  const auto make = [this](caf::actor_system&) -> caf::actor {
    ++starts;
    throw std::runtime_error{"no database"};
  };
  proxies.push_back(facade(0).singleton("leader", make, {}).value());
  world.advance(20s);
  BOOST_TEST(starts == 6);
  BOOST_TEST(findings(1).ends_with("the factory has thrown: no database"), findings(1));
}

BOOST_AUTO_TEST_CASE(does_not_back_off_after_a_normal_exit) {
  const auto events = nodes[0]->subscribed();
  offer_quitting({});
  world.advance(20s);
  BOOST_TEST(starts > 25);
  BOOST_TEST(events.told<gossip_input_refused>().empty());
  BOOST_TEST(findings(0) == "");
}

BOOST_AUTO_TEST_CASE(has_not_failed_when_its_side_stops_it) {
  const auto events = nodes[0]->subscribed();
  offer();
  world.advance(15s);
  cut_off(0);
  world.advance(30s);
  BOOST_REQUIRE(seen->running == std::multiset<std::size_t>{1});
  for (const auto& report : events.told<gossip_input_refused>())
    BOOST_TEST(report.what != "singleton leader", report.reason);
}

// A node that was stopped and started is younger than the others, and has to know it.
BOOST_AUTO_TEST_CASE(does_not_start_on_a_node_that_is_still_joining_again) {
  offer();
  BOOST_REQUIRE(nodes[2]->stop().code() == errc::none);
  world.advance(5s);
  cut_off(2);
  BOOST_REQUIRE(nodes[2]->start().code() == errc::none);
  world.advance(1s);
  reconnect(2);
  world.advance(10s);
  BOOST_TEST(facade(2).is_joined());
  BOOST_TEST(seen->most == 1U);
}

BOOST_AUTO_TEST_CASE(gets_its_name_as_soon_as_the_state_has_room) {
  proxies.push_back(facade(0).singleton("leader", starts_on(0), {.settle = 1s}).value());
  world.advance(200ms);
  for (int i = 0; facade(0).set_state(std::to_string(i), byte_buffer{}); ++i) {
  }
  world.advance(2s);
  BOOST_TEST((seen->most == 1U && !facade(0).find("leader")));
  BOOST_REQUIRE(facade(0).remove_state("0").has_value());
  world.advance(40s); // until its tombstone is forgotten
  BOOST_TEST(facade(0).find("leader").has_value());
}

BOOST_FIXTURE_TEST_CASE(runs_once_after_its_node_was_restarted_and_cut_off,
                        singleton_on_every_side) {
  offer();
  BOOST_TEST(nodes[0]->stop().code() == errc::none);
  world.advance(5s);
  BOOST_TEST(nodes[0]->start().code() == errc::none);
  world.advance(15s);
  cut_off(0);
  world.advance(60s);
  BOOST_TEST((seen->running == std::multiset<std::size_t>{0, 1}));
  reconnect(0);
  world.advance(60s);
  BOOST_TEST(seen->running == std::multiset<std::size_t>{1});
}

BOOST_FIXTURE_TEST_CASE(may_need_the_majority_alone, singleton_on_every_side) {
  offer({.needs_majority = true});
  world.advance(15s);
  cut_off(0);
  world.advance(30s);
  BOOST_TEST(seen->running == std::multiset<std::size_t>{1});
}

// The two others have the majority.
BOOST_AUTO_TEST_CASE(runs_on_one_side_of_a_partition) {
  offer();
  world.advance(15s);
  cut_off(0);
  world.advance(30s);
  BOOST_TEST(seen->running == std::multiset<std::size_t>{1});
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
