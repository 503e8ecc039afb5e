// What operators see of actors and of values that programs have written with their types.
#include <map>
#include <string>

#include <boost/test/unit_test.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <nlohmann/json.hpp>

#include "seam/sending.hpp"
#include "tests/integration/host.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/net/http_talk.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

std::string body_of(const host& of, const std::string& path) {
  const auto answer =
      talk_to(port_of(of.facade().admin_address().value()),
              "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
  BOOST_REQUIRE(answer.status == 200);
  return answer.body;
}

nlohmann::json ask(const host& of, const std::string& path) {
  return nlohmann::json::parse(body_of(of, path));
}

caf::behavior adder(caf::event_based_actor*, int summand) {
  return {[summand](int value) { return value + summand; }};
}

} // namespace

BOOST_AUTO_TEST_SUITE(admin_actors)

BOOST_AUTO_TEST_CASE(are_shown_by_name_also_where_none_can_be_reached) {
  host worker{{{"node-id", caf::config_value{"worker"}}}, true};
  BOOST_REQUIRE(worker.facade().start().has_value());
  BOOST_REQUIRE(worker.facade().publish("sorter", worker.sys().spawn<caf::hidden>(adder, 1)));
  BOOST_REQUIRE(worker.facade().set("load", 7));
  host watcher{{{"node-id", caf::config_value{"watcher"}},
                {"admin-address", caf::config_value{"127.0.0.1:0"}},
                {"seeds", list({worker.address()})}}};
  BOOST_REQUIRE(watcher.facade().start().has_value());
  BOOST_REQUIRE(watcher.facade().await_joined(patience).has_value());
  const auto actors = ask(watcher, "/v1/actors");
  BOOST_REQUIRE(actors.size() == 1U);
  BOOST_TEST(actors[0]["name"] == "sorter");
  BOOST_TEST(actors[0]["member"] == "worker");
  std::map<std::string, std::string> shown;
  for (const auto& entry : ask(watcher, "/v1/state"))
    shown[entry["key"]] += entry["text"].get<std::string>() + " ";
  BOOST_TEST(shown["load"] == "0x00000007 (as int32 7) ");
  BOOST_TEST(shown["caf.actors"].find("sorter ") != std::string::npos, shown["caf.actors"]);
}

BOOST_AUTO_TEST_CASE(traffic_is_counted_for_each_peer) {
  const caf::config_value any_port{"127.0.0.1:0"};
  host worker{{{"node-id", caf::config_value{"worker"}}, {"admin-address", any_port}}, true};
  BOOST_REQUIRE(worker.facade().start().has_value());
  BOOST_REQUIRE(worker.facade().publish("adder", worker.sys().spawn<caf::hidden>(adder, 1)));
  BOOST_TEST(ask(worker, "/v1/traffic").empty());
  host caller{{{"node-id", caf::config_value{"caller"}},
               {"admin-address", any_port},
               {"seeds", list({worker.address()})}},
              true};
  BOOST_REQUIRE(caller.facade().start().has_value());
  BOOST_REQUIRE(eventually([&] { return caller.facade().find("adder").has_value(); }));
  const auto remote = caller.facade().find("adder").value();
  caf::scoped_actor self{caller.sys()};
  for (int i = 0; i < 5; ++i)
    compat::request(self, remote, patience, i)
        .receive([](int) {}, [](const caf::error&) { BOOST_FAIL("no response"); });
  // The sender counts a message after it has handed the message to the connection.
  BOOST_TEST(eventually([&] { return ask(worker, "/v1/traffic").at(0)["messages_sent"] == 5; }));
  BOOST_TEST(eventually([&] { return ask(caller, "/v1/traffic").at(0)["messages_sent"] == 5; }));
  const auto outbound = ask(caller, "/v1/traffic").at(0);
  const auto inbound = ask(worker, "/v1/traffic").at(0);
  BOOST_TEST(outbound["peer"] == "worker");
  BOOST_TEST(outbound["connection"] == "direct");
  BOOST_TEST(outbound["messages_received"] == 5);
  BOOST_TEST(outbound["messages_failed"] == 0);
  BOOST_TEST(inbound["peer"] == "caller");
  BOOST_TEST(inbound["messages_received"] == 5);
  BOOST_TEST(inbound["bytes_received"] > 0);
  BOOST_TEST(inbound["bytes_received"] == outbound["bytes_sent"]);
  const auto metrics = body_of(caller, "/metrics");
  BOOST_TEST(metrics.find("\ncaf_gossip_actors_messages_sent_total 5\n") != std::string::npos);
  BOOST_TEST(metrics.find("\ncaf_gossip_actors_messages_received_total 5\n") != std::string::npos);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
