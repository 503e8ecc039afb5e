// Actors on other nodes, over sockets.
#include <atomic>
#include <future>
#include <string>
#include <thread>
#include <vector>

#include <boost/test/unit_test.hpp>

#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/module/module.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "caf_gossip/ask_all.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/net/asio_transport.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "caf_gossip/typed_state.hpp"
#include "seam/sending.hpp"
#include "test_seam/subscriptions.hpp"
#include "test_seam/types.hpp"
#include "tests/integration/host.hpp"
#include "tests/support/timing.hpp"

/// A message type that one node does not know.
struct only_here {
  int number = 0;
};

CAF_GOSSIP_TEST_FIELDS(only_here, x.number)
CAF_GOSSIP_TEST_TYPE("only_here", only_here)

namespace {

using namespace caf_gossip;
using namespace caf_gossip::test;

using adder = caf::typed_actor<compat::signature<int, int>>;

adder::behavior_type add(adder::pointer, int more) {
  return {[more](int number) { return number + more; }};
}

caf::behavior any(caf::event_based_actor*, int more) {
  return {[more](int number) { return number + more; }};
}

/// Nodes whose actors reach each other.
struct reaching_hosts {
  std::vector<std::unique_ptr<host>> all;

  explicit reaching_hosts(std::size_t count) {
    for (std::size_t i = 0; i < count; ++i)
      add();
  }

  host& add() {
    options with{
        {"node-id", caf::config_value{std::string(1, static_cast<char>('a' + all.size()))}}};
    if (!all.empty())
      with.emplace_back("seeds", list({all.front()->address()}));
    all.push_back(std::make_unique<host>(with, true));
    auto facade = all.back()->facade();
    BOOST_REQUIRE(facade.start().has_value());
    const auto joined = facade.await_joined(patience);
    BOOST_REQUIRE_MESSAGE(joined, (joined ? "" : joined.error().text));
    return *all.back();
  }

  host& operator[](std::size_t i) { return *all.at(i); }
};

expected<int> ask(host& from, const adder& whom, int number) {
  caf::scoped_actor self{from.sys()};
  expected<int> result;
  compat::request(self, whom, caf::infinite, number)
      .receive([&](int answer) { result = answer; },
               [&](const caf::error& why) { result = tl::unexpected<error>{from_caf(why)}; });
  return result;
}

} // namespace

BOOST_AUTO_TEST_SUITE(remote_actors)

BOOST_AUTO_TEST_CASE(are_found_and_answer) {
  reaching_hosts cluster{2};
  const auto one = cluster[0].sys().spawn<caf::hidden>(add, 1);
  BOOST_REQUIRE(cluster[0].facade().publish("adder", one).has_value());
  const auto found = cluster[1].facade().await<adder>("adder", patience);
  BOOST_REQUIRE(found.has_value());
  BOOST_TEST(ask(cluster[1], *found, 1).value() == 2);
  BOOST_TEST(cluster[1].facade().find("adder").error().code == errc::wrong_interface);
}

BOOST_AUTO_TEST_CASE(are_all_asked_by_a_node_that_is_still_joining) {
  reaching_hosts cluster{1};
  const auto adding = cluster[0].sys().spawn<caf::hidden>(any, 1);
  BOOST_REQUIRE(cluster[0].facade().publish("adder", adding).has_value());
  host newcomer{{{"seeds", list({cluster[0].address()})}}, true};
  auto node = newcomer.facade();
  BOOST_TEST(node.ask_all<int>("adder", patience, 1).error().code == errc::not_started);
  BOOST_REQUIRE(node.start().has_value());
  const auto responses = node.ask_all<int>("adder", patience, 1).value();
  BOOST_REQUIRE(responses.size() == 1U);
  BOOST_TEST(responses.front().result.value() == 2);
}

BOOST_AUTO_TEST_CASE(that_block_hold_up_no_actor_that_they_have_woken) {
  reaching_hosts cluster{2};
  const auto waits = [](adder::pointer self, std::chrono::seconds limit) -> adder::behavior_type {
    return {[self, limit](int number) {
      const auto done = std::make_shared<std::promise<void>>();
      auto seen = done->get_future();
      self->spawn<caf::hidden>(
          [](caf::event_based_actor*, const decltype(done)& it) { it->set_value(); }, done);
      return seen.wait_for(limit) == std::future_status::ready ? number : 0;
    }};
  };
  const auto one = cluster[0].sys().spawn<caf::hidden>(waits, patience / 2);
  BOOST_REQUIRE(cluster[0].facade().publish("waits", one).has_value());
  const auto found = cluster[1].facade().await<adder>("waits", patience).value();
  for (int i = 1; i <= 3; ++i)
    BOOST_TEST(ask(cluster[1], found, i).value() == i);
}

BOOST_AUTO_TEST_CASE(are_known_as_soon_as_a_node_has_joined) {
  constexpr std::size_t keys = 3000;
  reaching_hosts cluster{2};
  BOOST_REQUIRE(cluster[0]
                    .facade()
                    .publish("adder", cluster[0].sys().spawn<caf::hidden>(add, 1))
                    .has_value());
  for (std::size_t i = 0; i < keys; ++i)
    BOOST_REQUIRE(cluster[1].facade().set_state("k" + std::to_string(i), byte_buffer(100)));
  BOOST_REQUIRE(cluster[1].facade().await_converged(patience).has_value());
  for (int i = 0; i < 10; ++i) {
    const auto newcomer = cluster.add().facade();
    BOOST_TEST(newcomer.find<adder>("adder").has_value());
    BOOST_TEST(newcomer.is_joined());
    BOOST_TEST(newcomer.status()->entries > keys);
  }
}

// Both nodes connect to each other at the same moment. Without a limit a lost request would hang.
BOOST_AUTO_TEST_CASE(are_reached_when_both_sides_connect_at_once) {
  for (int round = 0; round < 20; ++round) {
    reaching_hosts cluster{2};
    for (std::size_t i = 0; i < 2; ++i)
      BOOST_REQUIRE(
          cluster[i]
              .facade()
              .publish("adder " + std::to_string(i), cluster[i].sys().spawn<caf::hidden>(add, 1))
              .has_value());
    std::vector<adder> found;
    for (std::size_t i = 0; i < 2; ++i)
      found.push_back(
          cluster[i].facade().await<adder>("adder " + std::to_string(1 - i), patience).value());
    std::atomic<int> answered{0};
    std::vector<std::thread> both;
    for (std::size_t i = 0; i < 2; ++i)
      both.emplace_back([&, i] {
        for (int number = 0; number < 20; ++number)
          answered += ask(cluster[i], found[i], number).has_value() ? 1 : 0;
      });
    for (auto& one : both)
      one.join();
    BOOST_TEST(answered == 40);
  }
}

BOOST_AUTO_TEST_CASE(end_with_their_node) {
  reaching_hosts cluster{2};
  BOOST_REQUIRE(cluster[1]
                    .facade()
                    .publish("adder", cluster[1].sys().spawn<caf::hidden>(add, 1))
                    .has_value());
  const auto found = cluster[0].facade().await<adder>("adder", patience).value();
  BOOST_TEST(ask(cluster[0], found, 1).value() == 2);
  caf::scoped_actor self{cluster[0].sys()};
  self->monitor(found);
  cluster.all.pop_back();
  bool is_down = false;
  self->receive([&](const caf::down_msg&) { is_down = true; }, caf::after(patience) >> [] {});
  BOOST_TEST(is_down);
  BOOST_TEST(!ask(cluster[0], found, 1).has_value());
  BOOST_TEST(cluster[0].facade().find<adder>("adder").error().code == errc::actor_not_found);
}

BOOST_AUTO_TEST_CASE(refuse_messages_of_a_type_that_they_do_not_know) {
  reaching_hosts cluster{1};
  const options joining{{"seeds", list({cluster[0].address()})}};
  host other{joining, true, add_type<only_here>};
  BOOST_REQUIRE(other.facade().start().has_value());
  BOOST_REQUIRE(cluster[0]
                    .facade()
                    .publish("adder", cluster[0].sys().spawn<caf::hidden>(any, 1))
                    .has_value());
  const auto found = other.facade().await("adder", patience).value();
  caf::scoped_actor self{other.sys()};
  caf::error why;
  compat::request(self, found, caf::infinite, only_here{7})
      .receive([](int) {}, [&](const caf::error& answer) { why = answer; });
  BOOST_TEST(static_cast<bool>(why));
  int number = 0;
  compat::request(self, found, caf::infinite, 1)
      .receive([&](int it) { number = it; }, [](caf::error&) {});
  BOOST_TEST(number == 2, "the connection works on");
}

// A member decides alone what it publishes.
BOOST_AUTO_TEST_CASE(that_cannot_exist_end_no_process) {
  reaching_hosts cluster{2};
  const published_actor nobody{"nobody", 0, {}};
  cluster_module::of(cluster[1].sys())->state()->with([&](gossiper& core, time_point now) {
    BOOST_REQUIRE(core.set_entry(map_entry_key(actors_key, "0"), *to_bytes(nobody), now));
  });
  const auto found = cluster[0].facade().await("nobody", patience).value();
  caf::scoped_actor self{cluster[0].sys()};
  caf::error why;
  compat::request(self, found, patience, 1)
      .receive([](int) {}, [&](const caf::error& answer) { why = answer; });
  BOOST_TEST((why == caf::sec::request_receiver_down));
}

BOOST_AUTO_TEST_CASE(follow_topics_of_the_cluster) {
  reaching_hosts cluster{2};
  const auto topic = [&](std::size_t i) { return native_topic{cluster[i].sys(), "orders"}; };
  caf::scoped_actor self{cluster[1].sys()};
  topic(1).subscribe(self.ptr());
  const auto is_known = [&] { return cluster[0].facade().find("caf.topic/orders").has_value(); };
  BOOST_REQUIRE(eventually(is_known));
  for (int i = 0; i < 100; ++i)
    topic(0).publish(i);
  for (int i = 0; i < 100; ++i)
    self->receive([&](int number) { BOOST_TEST(number == i); },
                  caf::after(patience) >> [] { BOOST_ERROR("a message is missing"); });
  topic(1).unsubscribe(self.ptr());
}

BOOST_AUTO_TEST_CASE(are_disabled_by_a_setting) {
  host alone{{{"actors-enabled", caf::config_value{false}}}, true};
  BOOST_TEST(alone.facade().find("adder").error().code == errc::disabled);
  const auto why = alone.facade().publish("adder", alone.sys().spawn<caf::hidden>(add, 1)).error();
  BOOST_TEST(why.text.find("gossip.actors-enabled") != std::string::npos);
}

BOOST_AUTO_TEST_CASE(a_promise_is_delivered_by_another_thread) {
  reaching_hosts nodes{2};
  std::vector<std::promise<caf::response_promise>> given(20);
  const auto defer = [&given](caf::event_based_actor* self, int) {
    return caf::behavior{[&given, self](std::size_t which) {
      given.at(which).set_value(self->make_response_promise());
      return caf::delegated<std::size_t>{};
    }};
  };
  BOOST_REQUIRE(nodes[0].facade().publish("later", nodes[0].sys().spawn<caf::hidden>(defer, 0)));
  const auto later = nodes[1].facade().await("later", patience).value();
  const caf::scoped_actor self{nodes[1].sys()};
  for (std::size_t i = 0; i < given.size(); ++i) {
    auto promise = given[i].get_future();
    auto asked = compat::request(self, later, patience, i);
    promise.get().deliver(i);
    std::move(asked).receive([&](std::size_t answer) { BOOST_TEST(answer == i); },
                             [](const caf::error& why) { BOOST_FAIL(caf::to_string(why)); });
  }
}

BOOST_AUTO_TEST_SUITE_END()
