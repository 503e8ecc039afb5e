// A leave drains while it makes progress, and reports what it loses.
#include <cstddef>
#include <deque>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "seam/sending.hpp"
#include "tests/actors/entities/entity_fixture.hpp"
#include "tests/support/captured_stderr.hpp"

namespace caf_gossip::test {

namespace {

/// The server responds only when the test lets it. The second node leaves.
struct leaving_host : entity_fixture {
  captured_stderr output;
  std::deque<caf::response_promise> open;
  caf::actor server;

  void serve_on(std::size_t node) {
    server = spawn_role(nodes[node]->sys(), [this](caf::event_based_actor* self) {
      return caf::behavior{[this, self](const std::string&) {
                             return open.emplace_back(self->make_response_promise());
                           },
                           [this](caf::ok_atom) {
                             open.front().deliver(1);
                             open.pop_front();
                           }};
    });
    BOOST_REQUIRE(facade(node).publish("server", server).has_value());
    world.advance(1s);
  }

  ~leaving_host() {
    open.clear();
    if (server)
      kill(world, server);
  }

  /// Returns entities of the second node, each of which holds 7 and waits for the server.
  std::vector<std::string> waiting_entities(std::size_t count) {
    serve_on(0);
    run_on_all({.wait = 1min});
    std::vector<std::string> ids;
    for (int i = 0; ids.size() < count; ++i)
      if (facade(0).owner("user", name(i)).value() == "b") {
        add(0, ids.emplace_back(name(i)), 7);
        compat::tell(users[1], name(i), facade(1).find("server").value());
      }
    world.advance(100ms);
    BOOST_REQUIRE(open.size() == count);
    return ids;
  }

  /// Writes 7 to each of 60 entities, and lets the second node leave while `fault` lasts.
  template <class Fault>
  void check_outlasts(const entity_options& options, const Fault& fault) {
    run_on_all(options);
    for (int i = 0; i < 60; ++i)
      add(0, name(i), 7);
    fault(nodes[2]->sys().node());
    const auto left = nodes[1]->stop();
    world.advance(8s);
    world.wires->go_on();
    world.advance(10s);
    BOOST_TEST((left.arrived() && left.code() == errc::none), left.text());
    BOOST_TEST(!has_printed("the leave has failed"), output.text());
  }

  void respond_each_second(std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) {
      world.advance(1s);
      compat::tell(server, caf::ok_atom{});
    }
    world.advance(500ms);
  }

  [[nodiscard]] bool has_printed(const std::string& part) {
    return output.text().find(part) != std::string::npos;
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(slow_leave, leaving_host)

BOOST_AUTO_TEST_CASE(waits_while_entities_migrate) {
  const auto ids = waiting_entities(8);
  const auto left = nodes[1]->stop();
  respond_each_second(ids.size());
  BOOST_TEST((left.arrived() && left.code() == errc::none), left.text());
  for (const auto& id : ids)
    BOOST_TEST(add(0, id, 0) == 8);
  BOOST_TEST(!has_printed("the leave has failed"), output.text());
  BOOST_TEST(nodes[1]->owner().supervision().result().has_value());
}

BOOST_AUTO_TEST_CASE(waits_for_a_host_that_is_slow_to_read) {
  check_outlasts({.copies = 0}, [this](const caf::node_id& host) {
    world.wires->stalled.insert(host);
    world.wires->busy.insert(host);
  });
  for (int i = 0; i < 60; ++i)
    BOOST_TEST(add(0, name(i), 0) == 7);
}

BOOST_AUTO_TEST_CASE(waits_until_a_host_that_has_crashed_is_declared_dead) {
  check_outlasts({}, [this](const caf::node_id& host) {
    cut_off(2);
    world.wires->silent.insert(host);
  });
  for (int i = 0; i < 60; ++i)
    BOOST_TEST(add(0, name(i), 0) == 7);
}

BOOST_AUTO_TEST_CASE(migrates_stalled_entities_within_the_leave_timeout) {
  const auto ids = waiting_entities(8);
  (void)nodes[1]->stop();
  world.advance(1400ms);
  const auto migrated = nodes[0]->ask<int>(users[0], ids.front(), 0);
  BOOST_TEST(!migrated.arrived());
  world.advance(400ms);
  BOOST_TEST(migrated.value() == 7);
  for (const auto& id : ids)
    BOOST_TEST(add(0, id, 0) == 7);
}

BOOST_AUTO_TEST_CASE(waits_while_a_published_actor_responds) {
  serve_on(1);
  std::vector<answer<int>> responses;
  while (responses.size() < 8)
    responses.push_back(nodes[0]->ask<int>(facade(0).find("server").value(), std::string{"job"}));
  const auto left = nodes[1]->stop();
  respond_each_second(responses.size());
  BOOST_TEST((left.arrived() && left.code() == errc::none), left.text());
  for (const auto& response : responses)
    BOOST_TEST(response.code() == errc::none);
}

BOOST_AUTO_TEST_CASE(waits_while_its_own_requests_complete_but_not_beyond_its_limit) {
  serve_on(0);
  std::vector<answer<int>> responses;
  while (responses.size() < 30)
    responses.push_back(nodes[1]->ask<int>(facade(1).find("server").value(), std::string{"job"}));
  const auto left = nodes[1]->stop();
  respond_each_second(18);
  BOOST_TEST(!left.arrived());
  BOOST_TEST(responses[17].code() == errc::none);
  respond_each_second(1);
  BOOST_TEST(left.arrived());
}

BOOST_AUTO_TEST_CASE(prints_the_states_that_it_loses) {
  run_on(1);
  world.advance(1s);
  add(1, "anna");
  const auto left = nodes[1]->stop();
  world.advance(4s);
  BOOST_REQUIRE(left.arrived());
  BOOST_TEST(left.code() == errc::invalid_state);
  BOOST_TEST(has_printed("caf_gossip: the leave has failed: " + left.text() + '\n'), output.text());
  BOOST_TEST(nodes[1]->owner().supervision().result().error().text == left.text());
}

BOOST_AUTO_TEST_CASE(succeeds_if_all_hosts_leave_together) {
  run_on_all();
  for (int i = 0; i < 60; ++i)
    add(0, name(i), 7);
  std::vector<decltype(nodes[0]->stop())> leaves;
  for (const auto& node : nodes)
    leaves.push_back(node->stop());
  world.advance(10s);
  for (const auto& left : leaves)
    BOOST_TEST((left.arrived() && left.code() == errc::none), left.text());
  BOOST_TEST(!has_printed("the leave has failed"), output.text());
}

BOOST_AUTO_TEST_CASE(reports_the_states_of_an_isolated_node_without_waiting) {
  started_nodes::add({{"actors-enabled", caf::config_value{true}}});
  run_on_all();
  for (int i = 0; i < 60; ++i)
    add(1, name(i));
  cut_off(1);
  world.wires->silent.insert(nodes[1]->sys().node());
  BOOST_REQUIRE(world.advance_until([&] { return facade(1).snapshot()->is_isolated; }, 30s));
  const auto left = nodes[1]->stop();
  world.advance(6s); // It still tries to announce its leave.
  BOOST_REQUIRE(left.arrived());
  BOOST_TEST(left.code() == errc::invalid_state);
  BOOST_TEST(has_printed("neither handed over nor saved"), output.text());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
