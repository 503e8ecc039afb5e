// Routers that select members by their labels, and requests to all actors of a name.
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/ask_all.hpp"
#include "seam/sending.hpp"
#include "tests/actors/remoting/routing/job_nodes.hpp"

namespace caf_gossip::test {

namespace {

using jobs = std::vector<int>;
using texts = std::vector<std::string>;

const label_map gpu{{"gpu", "a100"}};

struct labeled_workers : job_nodes {
  void relabel(std::size_t index, change_labels change) {
    BOOST_REQUIRE(nodes[index]->ask<void>(facade(index).node_actor(), std::move(change)).code()
                  == errc::none);
    world.advance(500ms);
  }

  caf::actor gpu_router(routing_policy policy, const routing_limits& limits = {}) {
    return facade(0).router("worker", with_labels{gpu, std::move(policy)}, limits).value();
  }

  void hire_everywhere() {
    for (std::size_t index = 0; index < nodes.size(); ++index)
      hire(index);
  }

  static std::vector<routing_policy> policies() {
    return {route::round_robin{}, route::idle{10}, route::broadcast{}};
  }
};

/// Runs the test on new nodes for each policy. Each node has a worker, and no label.
template <class Test>
void for_each_policy(const Test& test) {
  for (const auto& policy : labeled_workers::policies())
    BOOST_TEST_CONTEXT("policy " << policy.index()) {
      labeled_workers nodes;
      nodes.hire_everywhere();
      test(nodes, policy);
    }
}

struct collecting_nodes : labeled_workers {
  std::vector<caf::actor> actors;

  /// Publishes an actor whose response to a number is that of `handler`.
  template <class Handler>
  void serve(std::size_t index, Handler handler) {
    actors.push_back(spawn_role(nodes[index]->sys(), [handler](caf::event_based_actor*) {
      return caf::behavior{handler};
    }));
    publish(index, actors.back());
  }

  answer<collected_responses> collect(const actor_selection& selection = "worker",
                                      std::chrono::milliseconds timeout = 1h) {
    return nodes[0]->ask<collected_responses>(facade(0).collector(selection, timeout).value(), 10);
  }

  /// As "MEMBER:VALUE" or "MEMBER:ERROR".
  static texts summary(const answer<collected_responses>& response) {
    texts result;
    for (const auto& [member, number] : response.value().as<int>())
      result.push_back(
          member.id + ':'
          + (number ? std::to_string(*number) : std::string{to_string(number.error().code)}));
    return result;
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(selected_members, collecting_nodes)

// -- routers --------------------------------------------------------------------------------------

BOOST_AUTO_TEST_CASE(a_router_applies_its_policy_to_the_members_with_all_labels) {
  for_each_policy([](labeled_workers& nodes, const routing_policy& policy) {
    nodes.relabel(0, {{{"gpu", "none"}}});
    nodes.relabel(1, {gpu});
    nodes.relabel(2, {{{"gpu", "a100"}, {"rack", "1"}}});
    nodes.give(nodes.gpu_router(policy), {1, 2, 3, 4});
    const auto share = std::holds_alternative<route::broadcast>(policy) ? 4U : 2U;
    BOOST_TEST(nodes.workers[0].seen.empty());
    BOOST_TEST(nodes.workers[1].seen.size() == share);
    BOOST_TEST(nodes.workers[2].seen.size() == share);
  });
}

BOOST_AUTO_TEST_CASE(a_router_follows_a_label_that_moves) {
  for_each_policy([](labeled_workers& nodes, const routing_policy& policy) {
    nodes.relabel(1, {gpu});
    const auto router = nodes.gpu_router(policy);
    nodes.give(router, {1, 2});
    nodes.relabel(2, {gpu});
    nodes.relabel(1, {{}, {"gpu"}});
    nodes.give(router, {3, 4});
    BOOST_TEST(nodes.workers[1].seen == (jobs{1, 2}));
    BOOST_TEST(nodes.workers[2].seen == (jobs{3, 4}));
    nodes.finish(nodes.workers[1]);
    BOOST_TEST(nodes.fate[1] == "done");
  });
}

BOOST_AUTO_TEST_CASE(messages_wait_in_order_for_a_member_with_the_labels) {
  for_each_policy([](labeled_workers& nodes, const routing_policy& policy) {
    const auto router = nodes.gpu_router(policy);
    nodes.give(router, {1, 2, 3});
    nodes.world.advance(3s);
    BOOST_TEST(nodes.fate[1] == "open");
    nodes.relabel(2, {gpu});
    BOOST_TEST(nodes.workers[2].seen == (jobs{1, 2, 3}));
    BOOST_TEST((nodes.workers[0].seen.empty() && nodes.workers[1].seen.empty()));
  });
}

BOOST_AUTO_TEST_CASE(waiting_for_labels_has_the_limits_of_the_router) {
  for_each_policy([](labeled_workers& nodes, const routing_policy& policy) {
    const auto router = nodes.gpu_router(policy, {1s, 1});
    const auto first = nodes[0].ask<int>(router, 1);
    nodes.ask(router, 2);
    BOOST_TEST(nodes.code[2] == errc::limit_reached);
    nodes.world.advance(999ms);
    BOOST_TEST(!first.arrived());
    nodes.world.advance(100ms);
    BOOST_TEST(first.code() == errc::actor_not_found);
    BOOST_TEST(first.text().find("with the router's labels") != std::string::npos, first.text());
  });
}

BOOST_AUTO_TEST_CASE(a_waiting_job_skips_a_worker_that_has_lost_the_labels) {
  hire_everywhere();
  relabel(1, {gpu});
  const auto sut = gpu_router(route::idle{1});
  give(sut, {1, 2});
  relabel(1, {{}, {"gpu"}});
  finish(workers[1]);
  BOOST_TEST(workers[1].seen == jobs{1});
  relabel(2, {gpu});
  BOOST_TEST(workers[2].seen == jobs{2});
}

BOOST_AUTO_TEST_CASE(a_selection_needs_valid_labels_and_a_name) {
  const label_map invalid{{"a b", "c"}};
  BOOST_TEST(facade(0).router("worker", with_labels{invalid}).error().code
             == errc::invalid_argument);
  BOOST_TEST(facade(0).collector({"worker", invalid}, 1s).error().code == errc::invalid_argument);
  BOOST_TEST(facade(0).collector("", 1s).error().code == errc::invalid_argument);
  BOOST_TEST(world.add("plain").facade().collector("worker", 1s).error().code == errc::disabled);
}

// -- collectors -----------------------------------------------------------------------------------

BOOST_AUTO_TEST_CASE(a_collector_responds_as_soon_as_all_actors_have) {
  for (const int index : {2, 0, 1, 1})
    serve(static_cast<std::size_t>(index), [index](int number) { return number + index; });
  BOOST_TEST(summary(collect()) == (texts{"a:10", "b:11", "b:11", "c:12"}));
}

BOOST_AUTO_TEST_CASE(a_collector_keeps_errors_and_other_types_apart) {
  serve(0, [](int number) { return number; });
  serve(1, [](int) -> caf::result<int> { return to_caf({errc::blocked, "not now"}); });
  serve(2, [](int) { return std::string{"text"}; });
  const auto response = collect();
  BOOST_TEST(summary(response) == (texts{"a:10", "b:blocked", "c:wrong_interface"}));
  const auto messages = response.value().as<caf::message>();
  BOOST_TEST(messages.at(1).result.error().text == "not now");
  BOOST_TEST(messages.at(2).result.value().get_as<std::string>(0) == "text");
}

BOOST_AUTO_TEST_CASE(a_collector_counts_the_return_of_a_void_handler) {
  serve(0, [](int) {});
  serve(1, [](int) {});
  const auto results = collect().value().as<void>();
  BOOST_REQUIRE(results.size() == 2U);
  BOOST_TEST((results[0].result && results[1].result));
}

BOOST_AUTO_TEST_CASE(a_silent_actor_gets_a_timeout_at_the_deadline) {
  serve(2, [](int number) { return number; });
  const auto& silent = hire(1);
  const auto response = collect("worker", 2s);
  world.advance(1999ms);
  BOOST_TEST(!response.arrived());
  world.advance(1ms);
  finish(silent);
  BOOST_TEST(summary(response) == (texts{"b:timeout", "c:10"}));
}

BOOST_AUTO_TEST_CASE(a_member_that_dies_gets_an_error_before_the_deadline) {
  serve(1, [](int number) { return number; });
  hire(2);
  const auto response = collect();
  cut_off(2);
  BOOST_REQUIRE(world.advance_until([&] { return response.arrived(); }));
  const auto results = response.value().as<int>();
  BOOST_TEST(results.at(0).result.value() == 10);
  BOOST_TEST((results.at(1).member.id == "c" && !results.at(1).result));
  world.advance(1s);
  BOOST_TEST(summary(collect()) == texts{"b:10"});
}

BOOST_AUTO_TEST_CASE(no_node_keeps_a_collection_that_is_complete_or_has_timed_out) {
  serve(1, [](int number) { return number; });
  const auto retained_after = [this](int collections) {
    for (int count = 0; count < collections; ++count) {
      const auto response = collect("worker", 100ms);
      world.advance(100ms);
      BOOST_TEST(summary(response).at(0) == "b:10");
    }
    return nodes[1]->services().directory()->wire()->proxies().count(nodes[0]->sys().node())
           + nodes[0]->services().directory()->wire()->exposed().size();
  };
  const auto retained = retained_after(1);
  BOOST_TEST(retained_after(10) == retained);
  hire(2);
  BOOST_TEST(retained_after(10) == retained);
}

BOOST_AUTO_TEST_CASE(a_response_after_the_timeout_is_no_lost_message) {
  const auto& slow = hire(1);
  const auto response = collect("worker", 100ms);
  world.advance(200ms);
  BOOST_TEST(summary(response) == texts{"b:timeout"});
  BOOST_REQUIRE(slow.seen == jobs{10});
  finish(slow);
  BOOST_TEST(facade(1).actor_metrics().messages_failed == 0U);
  BOOST_TEST(facade(0).actor_metrics().messages_failed == 0U);
}

BOOST_AUTO_TEST_CASE(no_actor_is_no_error) {
  BOOST_TEST(summary(collect()).empty());
  serve(1, [](int number) { return number; });
  BOOST_TEST(summary(collect({"worker", gpu})).empty());
}

BOOST_AUTO_TEST_CASE(a_collector_selects_for_each_request_and_mixes_no_responses) {
  hire_everywhere();
  relabel(1, {gpu});
  const auto sut = facade(0).collector({"worker", gpu}, 1h).value();
  const auto first = nodes[0]->ask<collected_responses>(sut, 10);
  relabel(2, {gpu});
  const auto second = nodes[0]->ask<collected_responses>(sut, 20);
  for (const std::size_t index : {2U, 1U, 1U})
    finish(workers[index]);
  BOOST_TEST(summary(first) == texts{"b:11"});
  BOOST_TEST(summary(second) == (texts{"b:21", "c:21"}));
  BOOST_TEST(workers[0].seen.empty());
}

BOOST_AUTO_TEST_CASE(a_collector_passes_on_no_one_way_message) {
  hire_everywhere();
  const auto sut = facade(0).collector("worker", 1h).value();
  compat::tell(sut, 1);
  (void)nodes[0]->ask<collected_responses>(sut, 2);
  for (const auto& hired : workers)
    BOOST_TEST(hired.seen == jobs{2});
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
