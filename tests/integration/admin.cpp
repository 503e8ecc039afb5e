// What operators get from a node by HTTP, and who gets nothing.
#include "actors/cluster/admin/admin_endpoint.hpp"

#include <algorithm>
#include <atomic>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <future>
#include <iterator>
#include <list>
#include <regex>
#include <set>
#include <utility>

#include <sys/wait.h>

#include <boost/test/unit_test.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/scoped_actor.hpp>
#include <nlohmann/json.hpp>

#include "actors/cluster/admin/event_log.hpp"
#include "actors/cluster/admin/lines/readable_value.hpp"
#include "actors/cluster/admin/page.hpp"
#include "actors/cluster/admin/state_listing.hpp"
#include "actors/cluster/module/module.hpp"
#include "actors/entities/messages/entity_messages.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "caf_gossip/state/store/map_codec.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/net/frames.hpp"
#include "tests/support/net/http_talk.hpp"
#include "tests/support/net/key_file.hpp"
#include "tests/support/net/no_descriptors.hpp"
#include "tests/support/net/raw_socket.hpp"
#include "tests/support/paths.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;
using nlohmann::json;

/// A running node with an admin endpoint, and its clients.
struct administered_node {
  using loader = void(caf::actor_system_config&);

  struct configuration : caf::actor_system_config {
    configuration(const std::string& token_file, loader* load_layers) {
      load_layers(*this);
      set(compat::option_name("scheduler.max-threads"), 2);
      set("gossip.node-id", "n1");
      set("gossip.admin-address", "127.0.0.1:0");
      caf::put(content, "gossip.actors-enabled", false); // they are entries of the state
      if (!token_file.empty())
        set("gossip.admin-token-file", token_file);
    }
  };

  explicit administered_node(const std::string& token_file = "",
                             loader* load_layers = caf_gossip::load)
      : cfg(token_file, load_layers) {
    BOOST_REQUIRE(node.start().has_value());
    BOOST_REQUIRE(node.await_joined(patience).has_value());
    BOOST_REQUIRE(node.admin_address().has_value());
  }

  [[nodiscard]] std::uint16_t port() const { return port_of(*node.admin_address()); }

  [[nodiscard]] auto routes() { return cluster_module::of(sys)->admin()->routes; }

  [[nodiscard]] reply send(const std::string& text) const { return talk_to(port(), text); }

  reply ask(const std::string& method, const std::string& path, const std::string& body = "",
            const std::string& headers = "Host: localhost\r\n") {
    return send(method + " " + path + " HTTP/1.1\r\n" + headers
                + "Connection: close\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n"
                + body);
  }

  /// Returns the number of entries on each page.
  std::vector<std::size_t> page_sizes(const std::string& path) {
    const auto prefix = path + "?after=";
    std::vector<std::size_t> sizes;
    std::set<std::string> seen;
    for (json cursor = ""; !cursor.is_null();) {
      const auto page = json::parse(ask("GET", prefix + cursor.get<std::string>()).body);
      for (const auto& entry : page.at("entries"))
        BOOST_REQUIRE(seen.insert(entry.dump()).second);
      sizes.push_back(page.at("entries").size());
      cursor = page.at("next");
    }
    return sizes;
  }

  bool says(const std::string& path, const std::string& text) {
    return ask("GET", path).body.find(text) != std::string::npos;
  }

  configuration cfg;
  caf::actor_system sys{cfg};
  cluster node = cluster::of(sys);
};

} // namespace

BOOST_AUTO_TEST_SUITE(admin)

BOOST_AUTO_TEST_CASE(passes_commands_on_to_the_node) {
  administered_node n;
  BOOST_TEST(n.ask("PUT", "/v1/config/suspicion-timeout", "17s").status == 204);
  BOOST_TEST(n.node.settings()->values.at("suspicion-timeout") == "17s");
  BOOST_TEST(n.ask("PUT", "/v1/config/port", "1").status == 409);
  BOOST_TEST(n.ask("POST", "/v1/reload-keys").status == 204);
  BOOST_TEST(n.ask("POST", "/v1/join/no-port").status == 400);
  BOOST_TEST(json::parse(n.ask("DELETE", "/v1/blocked/nobody").body).at("code")
             == "unknown_authority");
  for (const auto* none : {"/v1/blocked", "/v1/entities"})
    BOOST_TEST(n.ask("GET", none).body == "[]\n", none);
}

BOOST_AUTO_TEST_CASE(shows_members_state_settings_and_metrics) {
  administered_node n;
  const auto members = json::parse(n.ask("GET", "/v1/members").body);
  BOOST_TEST(members.size() == 1U);
  BOOST_TEST(members[0]["id"] == "n1");
  BOOST_TEST(members[0]["status"] == "up");
  BOOST_TEST(json::parse(n.ask("GET", "/v1/members/n1").body)["id"] == "n1");
  BOOST_TEST(json::parse(n.ask("GET", "/v1/node").body)["joined"] == true);
  BOOST_TEST(json::parse(n.ask("GET", "/v1/config").body)["interval"] == "500ms");
  BOOST_TEST(n.ask("GET", "/health/ready").status == 200);
  const auto metrics = n.ask("GET", "/metrics").body;
  const auto* const no_probes = "\n# TYPE caf_gossip_membership_probes_total counter"
                                "\ncaf_gossip_membership_probes_total 0\n";
  for (const auto* line :
       {"\ncaf_gossip_joined 1\n", "\ncaf_gossip_members{status=\"up\"} 1\n", no_probes,
        "\n# TYPE caf_gossip_state_entries gauge\n", "\ncaf_gossip_network_frames_sent_total ",
        "\ncaf_gossip_actors_messages_failed_total 0\n", "\ncaf_gossip_actors_clients 0\n",
        "\ncaf_gossip_actors_uncounted_total 0\n", "\ncaf_gossip_state_undecodable_total 0\n",
        "\ncaf_gossip_network_descriptor_shortages_total ", "\ncaf_gossip_admin_refused_total 0\n"})
    BOOST_TEST(metrics.find(line) != std::string::npos, line << metrics);
}

BOOST_AUTO_TEST_CASE(says_why_the_node_is_not_ready) {
  administered_node n;
  BOOST_TEST(json::parse(n.ask("GET", "/v1/node").body)["ready"] == true);
  BOOST_REQUIRE(n.node.stop().has_value());
  const std::string reason = "this node is stopped";
  const auto answer = n.ask("GET", "/health/ready");
  BOOST_TEST(answer.status == 503);
  BOOST_TEST(answer.body == reason + "\n");
  BOOST_TEST(json::parse(n.ask("GET", "/v1/node").body)["why_not_ready"] == reason);
  BOOST_TEST(json::parse(n.ask("GET", "/v1/doctor").body)[0]["what"] == reason);
  BOOST_TEST(n.ask("GET", "/metrics").body.find("\ncaf_gossip_ready 0\n") != std::string::npos);
}

BOOST_AUTO_TEST_CASE(fails_both_probes_after_an_own_actor_was_killed) {
  const auto check = [](const std::string& name, auto actor_of) {
    administered_node n;
    BOOST_TEST(n.ask("GET", "/health/live").status == 200, name);
    compat::send_exit(actor_of(*cluster_module::of(n.sys)), caf::exit_reason::kill);
    BOOST_REQUIRE(eventually([&] { return n.ask("GET", "/health/live").status == 503; }));
    const auto reason = "this node has failed: its " + name;
    for (const auto* path : {"/health/live", "/health/ready"}) {
      const auto response = n.ask("GET", path);
      BOOST_TEST(response.status == 503, name << " " << path);
      BOOST_TEST(response.body.starts_with(reason), name << " " << response.body);
    }
    const auto finding = json::parse(n.ask("GET", "/v1/doctor").body).at(0);
    BOOST_TEST(finding.at("what").template get<std::string>().starts_with(reason), finding);
    BOOST_TEST(finding.at("advice").template get<std::string>().starts_with("restart the process"));
    BOOST_TEST(n.ask("GET", "/metrics").body.find("\ncaf_gossip_ready 0\n") != std::string::npos,
               name);
  };
  check("gossiper", [](const cluster_module& owner) { return owner.gossiper(); });
  check("membership coordinator", [](const cluster_module& owner) { return owner.membership(); });
  check("transport actor", [](const cluster_module& owner) { return owner.transport(); });
  check("event stream", [](const cluster_module& owner) { return owner.event_stream(); });
  check("actor", [](const cluster_module& owner) { return owner.node_actor(); });
}

BOOST_AUTO_TEST_CASE(changes_labels_by_query_and_by_form) {
  administered_node n;
  const auto own_record = [&] { return json::parse(n.ask("GET", "/v1/members").body).at(0); };
  const auto has_labels = [&](const label_map& labels) {
    return eventually([&] { return own_record().at("labels") == json(labels); });
  };
  BOOST_TEST(has_labels({}));
  BOOST_TEST(own_record().at("oldest") == true);
  BOOST_TEST(n.ask("POST", "/v1/labels?set=rack%3Dr1&set=empty=").status == 204);
  BOOST_TEST(has_labels({{"rack", "r1"}, {"empty", ""}}));
  BOOST_TEST(n.ask("POST", "/v1/labels", "remove=empty&remove=absent&set=a/b%3Dx%3D1+%26").status
             == 204);
  BOOST_TEST(has_labels({{"rack", "r1"}, {"a/b", "x=1 &"}}));
  BOOST_TEST(json::parse(n.ask("GET", "/v1/members/n1").body).at("labels").at("rack") == "r1");
}

BOOST_AUTO_TEST_CASE(changes_no_label_if_one_is_invalid) {
  administered_node n;
  for (const std::string wrong :
       {"set=rack", "set=%3Dr1", "set=a+b%3D1", "set=a%3D%0A", "set=a%3D%FF", "set=good%3D2",
        "sett=a%3D1", "remove=", "remove=a%3D1"}) {
    const auto response = n.ask("POST", "/v1/labels?set=good%3D1&" + wrong);
    BOOST_TEST(response.status == 400, wrong);
    BOOST_TEST(response.body.find("expected") != std::string::npos, response.body);
  }
  for (const auto& [form, hint] : {std::pair{"set=rack", "expected KEY=VALUE"},
                                   {"remove=a%3D1", "expected a key"},
                                   {"sett=a%3D1", "expected the parameter"}})
    BOOST_TEST(n.ask("POST", "/v1/labels", form).body.find(hint) != std::string::npos, form);
  const std::string largest(labels_bytes_max - 3, 'x');
  BOOST_TEST(n.ask("POST", "/v1/labels", "set=k%3Dx" + largest).status == 413);
  BOOST_TEST(n.ask("GET", "/v1/labels").status == 405);
  // This fits only because no request above has left a label.
  BOOST_TEST(n.ask("POST", "/v1/labels", "set=k%3D" + largest).status == 204);
  BOOST_TEST(eventually([&] { return n.node.members_with({{"k", largest}}).size() == 1; }));
}

BOOST_AUTO_TEST_CASE(reads_and_writes_the_state_of_the_node) {
  administered_node n;
  BOOST_TEST(n.ask("PUT", "/v1/state/load%2Fcpu", "7").status == 204);
  const auto entries = json::parse(n.ask("GET", "/v1/state/load%2Fcpu").body);
  BOOST_TEST(entries[0]["member"] == "n1");
  BOOST_TEST(entries[0]["value"] == "7");
  BOOST_TEST(json::parse(n.ask("GET", "/v1/state").body).size() == 1U);
  BOOST_TEST(n.ask("DELETE", "/v1/state/load%2Fcpu").status == 204);
  BOOST_TEST(n.ask("GET", "/v1/state/load%2Fcpu").status == 404);
}

BOOST_AUTO_TEST_CASE(lists_many_entries_in_pages) {
  using sizes = std::vector<std::size_t>;
  administered_node n;
  for (int i = 0; i < 1500; ++i)
    BOOST_REQUIRE(n.node.set_map_state("map", "&=" + std::to_string(i), {1}).has_value());
  BOOST_REQUIRE(n.node.set_state("other", {1}).has_value());
  BOOST_TEST(n.page_sizes("/v1/state") == (sizes{1024, 477}));
  BOOST_TEST(n.page_sizes("/v1/state/map") == (sizes{1024, 476}));
  BOOST_TEST(n.page_sizes("/v1/actors") == sizes{0});
  BOOST_TEST(json::parse(n.ask("GET", "/v1/state").body).size() == 1501U);
  for (const auto* cursor : {"61", "6-61", "xx-61", "61-%00"})
    BOOST_TEST(n.says(std::string{"/v1/state?after="} + cursor, "invalid after"), cursor);
  BOOST_TEST(n.ask("GET", "/v1/actors?after=x").status == 400);
  // A page of tombstones does not hide the entries behind it.
  for (int i = 0; i < 1500; ++i)
    if (i != 999)
      BOOST_REQUIRE(n.node.remove_map_state("map", "&=" + std::to_string(i)).has_value());
  BOOST_TEST(n.page_sizes("/v1/state/map") == sizes{1});
  BOOST_TEST(n.ask("GET", "/v1/state/missing?after=").status == 404);
}

BOOST_AUTO_TEST_CASE(lists_a_large_state_only_in_pages) {
  administered_node n{"", [](caf::actor_system_config& cfg) {
                        caf_gossip::load(cfg);
                        caf::put(cfg.content, "gossip.state-member-bytes-max", 100'000'000);
                      }};
  const byte_buffer value(60'000, 0xff);
  for (std::size_t i = 0; i <= state_listing::bytes_max / value.size(); ++i)
    BOOST_REQUIRE(n.node.set_map_state("map", std::to_string(i), value).has_value());
  for (const std::string path : {"/v1/state", "/v1/state/map"}) {
    const auto refusal = n.ask("GET", path);
    BOOST_TEST((refusal.status == 413 && refusal.body.find("?after=") != std::string::npos));
    const auto page = n.ask("GET", path + "?after=").body;
    BOOST_TEST(json::parse(page).at("entries").size() == entry_page::bytes_max / value.size() + 1);
    BOOST_TEST(page.size() < 5 * entry_page::bytes_max);
  }
}

BOOST_AUTO_TEST_CASE(serves_metrics_while_other_routes_take_all_their_threads) {
  administered_node n;
  std::atomic<std::size_t> begun = 0;
  std::promise<void> release;
  const auto wait = [&, released = release.get_future().share()](const admin_request&) {
    ++begun;
    const bool is_released = released.wait_for(patience) == std::future_status::ready;
    return net::http_response{200, "text/plain", is_released ? "released" : "late"};
  };
  // No request is in progress, so the routes may change.
  for (const auto& route : n.routes())
    if (route.path == "/v1/state" || route.path == "/v1/ping/")
      const_cast<admin_route&>(route).run = wait;
  const std::string rest = " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
  std::list<connection> clients;
  clients.emplace_back(n.port()).send("GET /v1/state" + rest);
  while (clients.size() <= net::http_server::slow_threads)
    clients.emplace_back(n.port()).send("GET /v1/ping/n1" + rest);
  BOOST_TEST(eventually([&] { return begun == clients.size(); }));
  BOOST_TEST(n.says("/metrics", "\ncaf_gossip_joined 1\n"));
  release.set_value();
  for (auto& client : clients)
    BOOST_TEST(client.read_all().ends_with("released"));
}

BOOST_AUTO_TEST_CASE(reports_refused_subscriptions) {
  administered_node n;
  const caf::scoped_actor subscriber{n.sys};
  for (std::size_t i = 0; i < subscription_quota::batches_max + 3; ++i)
    BOOST_TEST(n.node.subscribe_state(subscriber, std::to_string(i), in_batches).has_value()
               == (i < subscription_quota::batches_max));
  BOOST_TEST(n.says("/metrics", "\ncaf_gossip_state_subscriptions_refused_total 3\n"));
  BOOST_TEST(n.says("/v1/doctor", "3 state subscriptions were refused"));
  BOOST_TEST(!n.says("/v1/doctor", "subscriptions"));
}

BOOST_AUTO_TEST_CASE(reports_a_lack_of_descriptors) {
  administered_node n;
  BOOST_TEST(!n.says("/v1/doctor", "descriptor"));
  const auto before = net::descriptor_shortages();
  raw_socket peer{SOCK_STREAM};
  const auto port = n.node.snapshot()->self.address.port;
  {
    const no_descriptors lack;
    BOOST_REQUIRE(peer.try_connect(port));
    BOOST_TEST(eventually([&] { return net::descriptor_shortages() > before; }));
  }
  BOOST_TEST(n.says("/v1/doctor", "found no free file descriptor"));
  BOOST_TEST(!n.says("/metrics", "\ncaf_gossip_network_descriptor_shortages_total 0\n"));
  BOOST_TEST(
      eventually([&] { return n.says("/v1/events?follow=false", "no file descriptor is free"); }));
}

BOOST_AUTO_TEST_CASE(explains_what_is_wrong) {
  administered_node n;
  BOOST_TEST(n.ask("GET", "/v2").status == 404);
  const auto wrong_method = n.ask("DELETE", "/v1/members");
  BOOST_TEST(wrong_method.status == 405);
  BOOST_TEST(json::parse(wrong_method.body)["detail"] == "method not allowed; expected GET");
  BOOST_TEST(wrong_method.head.find("\r\nAllow: HEAD, GET") != std::string::npos,
             wrong_method.head);
  BOOST_TEST(n.ask("POST", "/v1/down/nobody").status == 404);
  BOOST_TEST(n.ask("POST", "/v1/down/n1").status == 409);
  BOOST_TEST(n.ask("POST", "/v1/down/127.0.0.1:1").status == 404);
  BOOST_TEST(n.ask("POST", "/v1/remove-voter/n1").status == 409);
  BOOST_TEST(n.ask("POST", "/v1/remove-voter/127.0.0.1:1").status == 404);
  BOOST_TEST(n.ask("POST", "/v1/remove-voter/nowhere").status == 404);
  BOOST_TEST(n.ask("POST", "/v1/remove-voter/nowhere:port").status == 400);
  BOOST_TEST(n.ask("PUT", "/v1/quarantine/nowhere").status == 400);
  BOOST_TEST(n.send("nonsense\r\n\r\n").status == 400);
  BOOST_TEST(n.ask("GET", "/v1/node", "", "X: " + std::string(9000, 'x') + "\r\n").status == 431);
  BOOST_TEST(n.ask("PUT", "/v1/state/k", std::string((1U << 20U) + 1, 'v')).status == 413);
}

BOOST_AUTO_TEST_CASE(refuses_web_pages_of_others_and_names_that_point_here) {
  administered_node n;
  BOOST_TEST(n.ask("GET", "/v1/node", "", "Host: evil.example\r\n").status == 403);
  const std::string page = "Host: localhost:80\r\nOrigin: http://evil.example\r\n";
  BOOST_TEST(n.ask("POST", "/v1/leave", "", page).status == 403);
  const std::string image = "Host: localhost:80\r\nSec-Fetch-Site: cross-site\r\n";
  BOOST_TEST(n.ask("GET", "/v1/events", "", image).status == 403);
  BOOST_TEST(n.ask("GET", "/v1/node", "", "Host: 127.0.0.1:80\r\n").status == 200);
  BOOST_TEST(n.node.is_joined());
}

BOOST_AUTO_TEST_CASE(accepts_its_own_page_behind_a_tls_proxy) {
  administered_node host;
  const auto status_from = [&](const std::string& origin) {
    return host.ask("GET", "/v1/node", "", "Host: localhost:8443\r\nOrigin: " + origin + "\r\n")
        .status;
  };
  BOOST_TEST(status_from("https://localhost:8443") == 200);
  BOOST_TEST(status_from("https://localhost:8444") == 403);
  BOOST_TEST(status_from("https://other.example:8443") == 403);
}

BOOST_AUTO_TEST_CASE(wants_the_token_when_there_is_one) {
  const key_file token;
  administered_node n{token.path()};
  const auto refused = n.ask("GET", "/v1/node");
  BOOST_TEST(refused.status == 401);
  BOOST_TEST(refused.head.find("\r\nWWW-Authenticate: Bearer") != std::string::npos, refused.head);
  const auto with = [&](const std::string& word) {
    return n.ask("GET", "/v1/node", "", "Host: n1\r\nAuthorization: Bearer " + word + "\r\n")
        .status;
  };
  BOOST_TEST(with("wrong") == 401);
  BOOST_TEST(with(key_file::key('a')) == 200);
  BOOST_TEST(n.ask("GET", "/health/live").status == 200);
  BOOST_TEST(n.ask("GET", "/health/ready?x", "", "Host: balancer\r\n").status == 200);
  BOOST_REQUIRE(n.node.stop().has_value());
  const auto not_ready = n.ask("GET", "/health/ready");
  BOOST_TEST(not_ready.status == 503);
  BOOST_TEST(not_ready.body.find("this node") == std::string::npos, "a stranger need not know why");
}

BOOST_AUTO_TEST_CASE(refuses_a_token_that_is_no_secret) {
  key_file token;
  token.write("\xff\xfet");
  BOOST_TEST(read_token(token.path()).error().text.ends_with("is UTF-16; save it as UTF-8"));
  BOOST_TEST(read_token("/").error().text.ends_with("is a directory; expected a file"));
  token.write("short\n");
  const auto text = read_token(token.path()).error().text;
  BOOST_TEST(text.find("has 5 characters in its first line") != std::string::npos, text);
  std::filesystem::permissions(token.path(), std::filesystem::perms::others_read,
                               std::filesystem::perm_options::add);
  BOOST_TEST(read_token(token.path()).error().text.find("world-readable or world-writable")
             != std::string::npos);
}

BOOST_AUTO_TEST_CASE(says_that_it_lives_while_another_request_is_held_up) {
  administered_node n;
  std::promise<void> begun;
  std::promise<void> answered;
  // Whoever reads the state waits for this.
  auto holding = std::async(std::launch::async, [&] {
    return cluster_module::of(n.sys)->state()->read([&](const gossiper&) {
      begun.set_value();
      return answered.get_future().wait_for(patience);
    });
  });
  begun.get_future().wait();
  connection slow{n.port()};
  const std::string host = " HTTP/1.1\r\nHost: localhost\r\n";
  slow.send("GET /health/live" + host + "\r\n");
  BOOST_TEST(slow.read_until("alive\n").ends_with("alive\n"));
  slow.send("GET /v1/state" + host + "Connection: close\r\n\r\n");
  BOOST_TEST(n.ask("GET", "/health/live").body == "alive\n");
  answered.set_value();
  BOOST_TEST((holding.get() == std::future_status::ready));
  BOOST_TEST(slow.read_all().ends_with("[]\n"));
}

BOOST_AUTO_TEST_CASE(sends_events_as_they_come_and_again_from_a_number_on) {
  administered_node n;
  const auto follow = [&](const std::string& headers, const std::string& until) {
    connection to{n.port()};
    to.send("GET /v1/events HTTP/1.1\r\nHost: localhost\r\n" + headers + "\r\n");
    return to.read_until(until);
  };
  const auto first = follow("", "\"event\":\"alive\"");
  BOOST_TEST(first.find("event: started\n") != std::string::npos, first);
  BOOST_TEST(n.node.quarantine({"10.0.0.1", 1}, "for a test").has_value());
  const auto id =
      first.substr(first.find("id: ") + 4, first.find("\nevent:") - first.find("id: ") - 4);
  const auto later = follow("Last-Event-ID: " + id + "\r\n", "\"event\":\"quarantined\"");
  BOOST_TEST(later.find("event: started\n") == std::string::npos, later);
  BOOST_TEST(later.find("event: missed\n") == std::string::npos, later);
  // A follower that has read this number from an earlier run, also of an older version.
  const auto again = follow("Last-Event-ID: 1\r\n", "event: started\n");
  BOOST_TEST(again.find("event: missed\n") != std::string::npos, again);
  BOOST_TEST(again.find("this node restarted") != std::string::npos, again);
}

BOOST_AUTO_TEST_CASE(finds_what_looks_wrong) {
  administered_node n;
  BOOST_TEST(n.ask("GET", "/v1/doctor").body == "[]\n");
  auto sender = raw_socket::datagram();
  sender.send_to(wire::bytes{'?'}, n.node.self().address);
  BOOST_TEST(eventually([&] {
    return n.ask("GET", "/v1/doctor").body.find("1 messages could not be decoded")
           != std::string::npos;
  }));
  // The endpoint gives a ping only 300 ms.
  BOOST_TEST(eventually(
      [&] { return json::parse(n.ask("GET", "/v1/ping/n1").body)["milliseconds"] > 0.0; }));
  BOOST_TEST(n.ask("GET", "/v1/ping/nobody").status == 404);
}

BOOST_AUTO_TEST_CASE(describes_its_requests) {
  administered_node n;
  const auto paths = json::parse(n.ask("GET", "/v1/openapi.json").body)["paths"];
  for (const auto& one : n.routes()) {
    std::string method{one.method};
    for (auto& c : method)
      c = static_cast<char>(std::tolower(c));
    const auto name = std::string{one.name};
    const auto path = std::string{one.path} + (name.empty() ? "" : "{" + name + "}");
    BOOST_REQUIRE_MESSAGE(paths.contains(path) && paths[path].contains(method), path);
    BOOST_TEST(paths[path][method].contains("parameters") == !name.empty(), path);
  }
}

BOOST_AUTO_TEST_CASE(says_which_routes_need_the_full_library) {
  administered_node full;
  administered_node small{"", load_cluster};
  std::size_t disabled = 0;
  for (const auto& route : full.routes()) {
    if (std::ranges::count(small.routes(), route.path, &admin_route::path) > 0)
      continue;
    const auto path = std::string{route.path}.append(route.name);
    const auto response = small.ask(std::string{route.method}, path);
    BOOST_TEST(response.status == 409, path << " is missing in `needs_full_library`");
    BOOST_TEST(response.body.find("disabled: the route " + path) != std::string::npos, path);
    BOOST_TEST(response.body.find("link caf_gossip::actors") != std::string::npos, path);
    ++disabled;
  }
  BOOST_TEST(disabled == full.routes().size() - small.routes().size());
  BOOST_TEST(disabled >= 28U);
  for (const auto* path : {"/v1/entit", "/v1/entities-x", "/v1/", "/entities"})
    BOOST_TEST(small.ask("GET", path).status == 404, path);
  BOOST_TEST(full.ask("GET", "/v1/feed/x").status == 404);
}

BOOST_AUTO_TEST_CASE(gets_metrics_from_each_layer) {
  const auto full = administered_node{}.ask("GET", "/metrics").body;
  const auto small = administered_node{"", load_cluster}.ask("GET", "/metrics").body;
  for (const auto* line : {"caf_gossip_members gauge", "caf_gossip_state_entries gauge"})
    BOOST_TEST((full.find(line) != std::string::npos && small.find(line) != std::string::npos),
               line);
  for (const auto* line :
       {"caf_gossip_actors_names gauge", "caf_gossip_actors_messages_sent_total counter",
        "caf_gossip_tracing_spans_dropped_total counter", "# TYPE caf_gossip_entit"})
    BOOST_TEST((full.find(line) != std::string::npos && small.find(line) == std::string::npos),
               line);
}

BOOST_AUTO_TEST_CASE(lets_each_layer_describe_its_values) {
  administered_node n;
  const auto text_of = [&](std::string_view key, const byte_buffer& value) {
    BOOST_REQUIRE(cluster_module::of(n.sys)->state()->with([&](gossiper& core, time_point now) {
      return core.set_entry(map_entry_key(key, "1"), value, now);
    }));
    return json::parse(n.ask("GET", "/v1/state/" + std::string{key}).body).at(0).at("text");
  };
  published_actor actor;
  actor.name = "greeter";
  BOOST_TEST(text_of(actors_key, to_bytes(actor).value()) == "greeter");
  BOOST_TEST(text_of(actors_key, {0, 0, 1}) == "0x000001"); // This is no published actor.
  entity_census stats;
  stats.running = 7;
  BOOST_TEST(text_of(entity_stats_key, to_bytes(stats).value()) == "7 active entities");
}

/// Returns what a pattern finds in the files of a folder.
std::set<std::string> found_in(const std::string& folder, const std::regex& pattern) {
  std::set<std::string> result;
  for (const auto& file : std::filesystem::directory_iterator{source_path(folder)}) {
    if (!file.is_regular_file())
      continue;
    std::ifstream in{file.path()};
    const std::string text{std::istreambuf_iterator<char>{in}, {}};
    for (std::sregex_iterator one{text.begin(), text.end(), pattern}, end; one != end; ++one)
      result.insert((*one)[1]);
  }
  return result;
}

BOOST_AUTO_TEST_CASE(is_what_the_documentation_lists) {
  administered_node n;
  std::set<std::string> all{"GET /"};
  for (const auto& one : n.routes())
    all.insert(std::string{one.method}.append(" ").append(one.path));
  // Names that stand for others have capitals.
  const auto listed = found_in("docs/reference", std::regex{"\n\\| `([A-Z]+ /[^`A-Z]*)"});
  BOOST_CHECK_EQUAL_COLLECTIONS(listed.begin(), listed.end(), all.begin(), all.end());
}

BOOST_AUTO_TEST_CASE(has_what_its_own_clients_ask_for) {
  administered_node n;
  std::set<std::string_view> all;
  for (const auto& one : n.routes())
    all.insert(one.path);
  for (const auto* client : {"tools/gossipctl", "actors/cluster/admin/page"}) {
    const auto asked = found_in(client, std::regex{"[\"`](/[^\"`?$]*)"});
    BOOST_TEST(asked.size() > 4U, client);
    for (const auto& path : asked)
      BOOST_TEST((all.contains(path) || find_page_file(path) != nullptr),
                 client << " asks for " << path);
  }
}

#ifdef CAF_GOSSIP_CONTROL_PROGRAM
BOOST_AUTO_TEST_CASE(answers_the_command_line) {
  administered_node n;
  const auto run = [&](const std::string& arguments) {
    const auto command = CAF_GOSSIP_CONTROL_PROGRAM + " --address 127.0.0.1:"
                         + std::to_string(n.port()) + " " + arguments + " 2>&1";
    std::string said;
    auto* out = ::popen(command.c_str(), "r");
    BOOST_REQUIRE(out != nullptr);
    for (int c = std::fgetc(out); c != EOF; c = std::fgetc(out))
      said += static_cast<char>(c);
    return std::pair{WEXITSTATUS(::pclose(out)), said};
  };
  const auto expect = [&](const std::string& arguments, int code, const std::string& text) {
    const auto [ended, said] = run(arguments);
    BOOST_TEST(ended == code, arguments << ": " << said);
    BOOST_TEST(said.find(text) != std::string::npos, arguments << ": " << said);
  };
  expect("wait --members 1", 0, "");
  expect("members", 0, "id  status");
  expect("member n1", 0, "n1 is alive");
  expect("state set load 7", 0, "");
  expect("--json state get load", 0, "\"value\": \"7\"");
  expect("state list", 0, "load");
  expect("config", 0, "admin-address");
  expect("metrics", 0, "caf_gossip_joined 1");
  expect("doctor", 0, "no problems found");
  BOOST_TEST(eventually([&] {
    const auto [exit_code, output] = run("ping n1");
    return exit_code == 0 && output.find("milliseconds") != std::string::npos;
  }));
  expect("traffic", 0, "peer  connection  messages_sent");
  expect("monitor", 0, "n1 at 127.0.0.1:");
  expect("events", 0, "n1 is alive");
  expect("quarantine 10.0.0.1:1 test --seconds 600", 0, "");
  expect("quarantined", 0, "10.0.0.1:1  test");
  expect("block nobody", 1, "nobody");
  expect("blocked", 0, "id");
  expect("wait --converged", 0, "");
  expect("wait --members 2 --seconds 0", 1, "1 of 2 members are up");
  expect("completion bash", 0, "complete -F _gossipctl gossipctl");
  expect("completion tcsh", 2, "");
  key_file token;
  token.write("\xff\xfet");
  expect("--token-file " + token.path() + " members", 1, "is UTF-16; save it as UTF-8");
  expect("--token-file / members", 1, "is a directory");
  expect("down nobody", 1, "gossipctl: unknown member 'nobody'");
  expect("remove-voter n1", 1, "is an active member");
  expect("remove-voter 127.0.0.1:1", 1, "is not in the voter set");
  expect("completion bash", 0, "remove-voter");
  expect("nonsense", 2, "gossipctl: unknown command 'nonsense'");
  expect("leave", 0, "");
  expect("member n1", 0, "n1 has left");
}
#endif

BOOST_AUTO_TEST_CASE(keeps_a_bounded_number_of_events) {
  event_log log;
  std::uint64_t last = 0;
  log.add({"alive", "a", "{}"});
  BOOST_TEST(log.after(last) == "id: 1\nevent: alive\ndata: {}\n\n");
  BOOST_TEST(log.after(last) == "");
  for (std::size_t i = 0; i < event_log::events_max + 2; ++i)
    log.add({"dead", "b", "{}"});
  BOOST_TEST(
      log.after(last).find(
          "event: missed\ndata: {\"events\": 2, \"text\": \"2 events were missed\"}\n\nid: 4\n")
      == 0U);
  BOOST_TEST(log.about("a").empty());
  BOOST_TEST(log.about("b").size() == event_log::events_max);
}

BOOST_AUTO_TEST_CASE(numbers_the_events_of_each_run_apart) {
  const unix_time start{std::chrono::hours{490'000}};
  const auto before = event_log::first_of_run(start);
  const auto after = event_log::first_of_run(start + 1ms);
  BOOST_TEST(event_log::first_of_run(unix_time{std::chrono::hours{2'000'000}}) < 1ULL << 53U);
  event_log old{before};
  event_log sut{after};
  for (auto* one : {&old, &sut})
    for (int i = 0; i < 2; ++i)
      one->add({"alive", "a", "{}"});
  std::uint64_t last = 0;
  (void)old.after(last);
  const auto told = sut.after(last);
  BOOST_TEST(told.starts_with("event: missed\ndata: {\"events\": 0, \"restarted\": true"), told);
  BOOST_TEST(told.find("id: " + std::to_string(after + 1) + "\n") != std::string::npos, told);
  BOOST_TEST(last == after + 2);
}

BOOST_AUTO_TEST_CASE(shortens_what_others_make_long) {
  administered_node n;
  BOOST_TEST(n.ask("PUT", "/v1/quarantine/10.0.0.1:1", std::string(1000, 'x')).status == 204);
  const auto reason = json::parse(n.ask("GET", "/v1/quarantine").body)[0]["reason"];
  BOOST_TEST(reason.get<std::string>().size() < 300U);
  byte_buffer nested{'v'};
  for (int depth = 0; depth < 9; ++depth)
    nested = encode_map({{"k", nested}});
  auto shown = lines::value_to_json(nested);
  int maps = 0;
  for (; shown.is_object(); ++maps)
    shown = json(shown["k"]);
  BOOST_TEST(maps == 4);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
