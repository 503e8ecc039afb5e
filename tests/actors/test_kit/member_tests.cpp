// The test kit for programs that use membership, shared state and published actors.
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/messages.hpp"
#include "caf_gossip/test_kit.hpp"
#include "tests/actors/listener.hpp"
#include "tests/actors/test_kit/failure_text.hpp"

namespace caf_gossip::test {

namespace {

using texts = std::vector<std::string>;

void label_by_name(const node_id& name, caf::actor_system_config& cfg) {
  caf::put(cfg.content, "gossip.labels", texts{"name=" + name});
  if (name == "host-2")
    caf::put(cfg.content, "gossip.roles", texts{"worker"});
}

/// Its actor responds to a string with that string and the name of its host. "host-3" is silent.
expected<void> publish_greeter(caf::actor_system& sys) {
  auto node = cluster::of(sys);
  return node.publish("greeter", spawn_role(sys, [node](caf::event_based_actor* self) {
                        return caf::behavior{
                            [=](const std::string& text) -> caf::result<std::string> {
                              if (node.self().id == "host-3")
                                return unanswered<std::string>(self);
                              return text + node.self().id;
                            }};
                      }));
}

} // namespace

BOOST_AUTO_TEST_SUITE(member_tests)

BOOST_AUTO_TEST_CASE(a_subscriber_has_each_change_of_hosts_when_the_call_returns) {
  test_cluster nodes;
  listener<topology_updated> subscriber{nodes.system()};
  nodes.node().subscribe<topology_updated>(subscriber.handle);
  const auto added = nodes.add_host();
  BOOST_TEST(subscriber.take().at(0).update.joined.at(0).id == added);
  nodes.stop("host-1");
  BOOST_TEST(subscriber.take().at(0).update.left.at(0).id == "host-1");
  nodes.crash("host-2");
  BOOST_TEST(subscriber.take().at(0).update.dead.at(0).id == "host-2");
  BOOST_TEST(nodes.node().members().size() == 2U);
}

BOOST_AUTO_TEST_CASE(a_setup_needs_no_store_parameter) {
  int runs = 0;
  test_cluster nodes{[&](cluster&) { ++runs; }, {.hosts = 3}};
  BOOST_TEST(runs == 3);
  nodes.restart("host-1", [&](caf::actor_system&) { runs = 0; });
  BOOST_TEST(runs == 0);
  check_throws("no licence", [&] {
    nodes.restart("host-2",
                  [](cluster&) -> expected<void> { return fail(errc::disabled, "no licence"); });
  });
}

BOOST_AUTO_TEST_CASE(each_host_has_its_settings_after_each_start) {
  const auto for_all = [](caf::actor_system_config& cfg) {
    caf::put(cfg.content, "gossip.roles", texts{"web"});
  };
  test_cluster nodes{test_options{.configure = for_all, .configure_host = label_by_name}};
  const auto check = [&](std::size_t members) {
    nodes.advance(1s);
    BOOST_TEST(nodes.node().members("web").size() == members - 1);
    BOOST_TEST(nodes.node().oldest("worker").value().id == "host-2");
    const auto labeled = nodes.node().members_with({});
    BOOST_TEST(!labeled.empty());
    for (const auto& member : labeled)
      BOOST_TEST(labels_of(member.rec) == (label_map{{"name", member.rec.id}}));
  };
  check(3);
  BOOST_REQUIRE(nodes.node("host-2").change_labels({{"lost", "with the process"}}));
  nodes.restart("host-2");
  check(3);
  nodes.add_host();
  nodes.restart_all();
  check(4);
}

BOOST_AUTO_TEST_CASE(the_oldest_member_is_a_host_although_the_caller_has_its_roles) {
  const auto for_all = [](auto& cfg) { cfg.set("gossip.roles", "web,api"); };
  test_cluster nodes{test_options{.configure = for_all}};
  listener<oldest_changed> subscriber{nodes.system()};
  nodes.node().subscribe<oldest_changed>(subscriber.handle, start_with::snapshot);
  const auto check = [&](const node_id& wanted) {
    nodes.run();
    for (const auto& member : nodes.node().members())
      for (const auto* role : {"", "web"})
        BOOST_TEST(nodes.node(member.id).oldest(role).value().id == wanted);
    const auto events = subscriber.take();
    BOOST_REQUIRE(!events.empty());
    BOOST_TEST(events.back().member.value().id == wanted);
    for (const auto& event : events)
      BOOST_TEST(event.member.value_or(member_ref{}).id != "caller");
  };
  check("host-1");
  BOOST_TEST(nodes.node().members("api").size() == 3U);
  nodes.restart("host-1");
  check("host-2");
  nodes.restart_all();
  check("host-1");
  nodes.crash_all();
  BOOST_TEST(!nodes.node().oldest());
}

BOOST_AUTO_TEST_CASE(only_hosts_own_keys_although_the_caller_has_their_labels) {
  const auto for_all = [](auto& cfg) {
    cfg.set("gossip.labels", texts{"cache=yes"});
    cfg.set("gossip.roles", texts{"a", "b", "c", "d", "e", "f", "g", "h"}); // The most possible.
  };
  test_cluster nodes{test_options{.configure = for_all}};
  const auto owners = [&](const node_id& reader, const label_map& labels) {
    texts result;
    for (int key = 0; key < 100; ++key)
      result.push_back(nodes.node(reader).owner_of(std::to_string(key), labels).value().id);
    return result;
  };
  const auto before = owners("caller", {});
  BOOST_CHECK((std::set(before.begin(), before.end()) == std::set<node_id>{"host-1", "host-2"}));
  nodes.restart_all();
  for (const auto* reader : {"caller", "host-1", "host-2"})
    BOOST_TEST(owners(reader, {{"cache", "yes"}}) == before);
  nodes.crash_all();
  BOOST_TEST(!nodes.node().owner_of("key"));
}

BOOST_AUTO_TEST_CASE(values_and_map_entries_expire_on_time) {
  test_cluster nodes{test_options{.seed = 1}};
  std::map<std::string, std::int64_t> expired_after_seconds;
  const auto subscriber = spawn_role(nodes.system(), [&](caf::event_based_actor*) {
    return caf::behavior{[&, start = nodes.now()](const gossip_update& update) {
                           if (update.removed)
                             expired_after_seconds[update.key] = (nodes.now() - start) / 1s;
                         },
                         [](const shutdown&) {}};
  });
  BOOST_REQUIRE(nodes.node().subscribe_prefix(subscriber, "ttl/"));
  BOOST_REQUIRE(nodes.node("host-1").set_state("ttl/value", {1}, 7min));
  BOOST_REQUIRE(nodes.node("host-2").set_map_entry("ttl/map", "entry", {1}, 90s));
  nodes.call(nodes.node("host-1").gossiper(), set_state{"ttl/message", {1}, 5h});
  nodes.advance(6h);
  BOOST_TEST(expired_after_seconds
             == (decltype(expired_after_seconds){
                 {"ttl/map", 90}, {"ttl/message", 5 * 3600}, {"ttl/value", 7 * 60}}));
}

BOOST_AUTO_TEST_CASE(the_node_actor_waits_in_virtual_time) {
  test_cluster nodes;
  const auto node_actor = nodes.node().node_actor();
  auto agreement = nodes.request(node_actor, await_agreement{{"key"}, 30s});
  for (const auto& member : nodes.node().members())
    BOOST_REQUIRE(nodes.node(member.id).set_state("key", {7}));
  BOOST_TEST(agreement.value().values.value().at(0) == byte_buffer{7});
  const auto start = nodes.now();
  check_throws("do not agree", [&] { nodes.call(node_actor, await_agreement{{"other"}, 30s}); });
  BOOST_TEST((nodes.now() - start) / 1s == 30);
}

BOOST_AUTO_TEST_CASE(ask_all_waits_in_virtual_time) {
  test_cluster nodes{publish_greeter, {.hosts = 3, .configure_host = label_by_name}};
  nodes.advance(1s);
  const auto start = nodes.now();
  const auto all = nodes.node().ask_all<std::string>("greeter", 20s, std::string{"to "}).value();
  BOOST_TEST((nodes.now() - start) / 1s == 20);
  BOOST_REQUIRE(all.size() == 3U);
  BOOST_TEST(all[0].result.value() == "to host-1");
  BOOST_TEST(all[1].result.value() == "to host-2");
  BOOST_TEST((all[2].member.id == "host-3" && all[2].result.error().code == errc::timeout));
  const auto selected =
      nodes.node().ask_all<void>({"greeter", {{"name", "host-2"}}}, 20s, std::string{}).value();
  BOOST_REQUIRE(selected.size() == 1U);
  BOOST_TEST((selected[0].member.id == "host-2" && selected[0].result));
  BOOST_TEST(nodes.node().ask_all<int>("nobody", 20s, 1).value().empty());
  BOOST_TEST(nodes.node().ask_all<int>("", 20s, 1).error().code == errc::invalid_argument);
  BOOST_TEST((nodes.now() - start) / 1s == 20);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
