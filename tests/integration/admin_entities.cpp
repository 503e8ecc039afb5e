// Operators and programs look inside entities that are stored in SQLite.
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <fstream>
#include <future>
#include <iterator>
#include <memory>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include <sys/wait.h>

#include <boost/test/unit_test.hpp>
#include <caf/deep_to_string.hpp>
#include <caf/scoped_actor.hpp>
#include <nlohmann/json.hpp>

#include "actors/cluster/state/library_state.hpp"
#include "actors/cluster/state/shared_gossiper.hpp"
#include "actors/cluster/threads/actor_thread.hpp"
#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/inspection/host_survey.hpp"
#include "actors/entities/inspection/inspection_jobs.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "actors/stores/feed/follower_table.hpp"
#include "actors/stores/store_backend.hpp"
#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/durable_messages.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/entities/call_queue_key.hpp"
#include "caf_gossip/entities/request_format.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/feed.hpp"
#include "caf_gossip/portable.hpp"
#include "caf_gossip/reminders.hpp"
#include "caf_gossip/service.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "seam/sending.hpp"
#include "test_seam/standard_types.hpp"
#include "test_seam/types.hpp"
#include "tests/integration/host.hpp"
#include "tests/integration/nodes.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/net/http_talk.hpp"
#include "tests/support/paths.hpp"
#include "tests/support/sqlite_client.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

using nlohmann::json;

struct booking {
  int total = 0;
};

CAF_GOSSIP_TEST_FIELDS(booking, x.total)

/// It stores nothing, and has no default constructor.
struct emitter_state {
  explicit emitter_state(caf::event_based_actor*) {}
};

CAF_GOSSIP_TEST_FIELDS(emitter_state)

template <class Key>
caf::behavior make_booking(caf::stateful_actor<booking>* self, const Key&) {
  return {[self](int amount) {
            set_reminder(self, "expiry", 1h, 0);
            return compat::state_of(self).total += amount;
          },
          [self](int receiver, int count) {
            while (count-- > 0)
              (void)send_durable(self, entities_handle_of(self), receiver,
                                 std::string{"unhandled"});
          }};
}

struct administered_host {
  administered_host() {
    BOOST_REQUIRE(node.facade().start().has_value());
    BOOST_REQUIRE(node.facade().await_joined(process_patience).has_value());
  }

  template <class Key>
  caf::actor create(const std::string& type, const std::set<Key>& ids) {
    auto handle = node.facade()
                      .entities<Key>(type, make_booking<Key>, {.wait = patience, .store = store})
                      .value();
    caf::scoped_actor self{node.sys()};
    for (const auto& id : ids)
      compat::request(self, handle, process_patience, id, 1)
          .receive([](int) {},
                   [](const caf::error& failure) { BOOST_FAIL(from_caf(failure).text); });
    return handle;
  }

  [[nodiscard]] reply http(const std::string& request, const std::string& fields = "") const {
    return talk_to(port_of(node.facade().admin_address().value()),
                   request + " HTTP/1.1\r\nHost: localhost\r\n" + fields
                       + "Connection: close\r\n\r\n");
  }

  temporary_folder folder;
  std::shared_ptr<entity_store> store = value_or_throw(sqlite_store::open(folder.file("db")));
  host node{{{"node-id", caf::config_value{"host"}},
             {"log-file", caf::config_value{folder.file("log")}},
             {"admin-address", caf::config_value{"127.0.0.1:0"}}},
            true};
};

/// Entities whose handlers do not return until this object is destroyed.
class stuck_entities {
public:
  stuck_entities(host& node, int count) {
    const auto make = [shared = shared_](caf::stateful_actor<booking>*, const int&) {
      return caf::behavior{[shared](double) {
        ++shared->begun;
        eventually([&] { return shared->is_released.load(); }, 1h);
      }};
    };
    const auto handle = node.facade().entities<int>("stuck", make, {.wait = patience}).value();
    for (int id = 1; id <= count; ++id) {
      compat::tell(handle, id, 0.5);
      BOOST_REQUIRE(eventually([&] { return shared_->begun == id; }));
    }
  }
  stuck_entities(const stuck_entities&) = delete;
  stuck_entities& operator=(const stuck_entities&) = delete;
  ~stuck_entities() { shared_->is_released = true; }

private:
  struct progress {
    std::atomic<int> begun = 0;
    std::atomic<bool> is_released = false;
  };

  const std::shared_ptr<progress> shared_ = std::make_shared<progress>();
};

/// An order passes its request to the service, and the outcome to its caller.
caf::actor host_paying_orders(administered_host& site, const caf::actor& card) {
  const auto make = [card](caf::stateful_actor<reply_token<int>>* self, int) -> caf::behavior {
    auto& caller = compat::state_of(self);
    return {[=, &caller](int cents) {
              (void)request_durable(self, card, std::tuple{true}, cents);
              return caller.defer(self);
            },
            [=, &caller](bool, int receipt) { (void)caller.reply(self, receipt); },
            [=, &caller](bool, const refused& refusal) { (void)caller.reply(self, refusal); }};
  };
  return site.node.facade()
      .entities<int>("order", make, {.wait = patience, .store = site.store})
      .value();
}

std::future<expected<int>> pay(const caf::actor& orders, int id, int cents) {
  return std::async(std::launch::async, [=] {
    return compat::call<int>(caf::scoped_actor{orders->home_system()}, orders, process_patience, id,
                             cents);
  });
}

/// A till adds the events 1 to N in one turn. The follower "sum" adds them up.
struct followed_tills {
  followed_tills(host& node, const std::string& type, const std::shared_ptr<entity_store>& store)
      : feed(detail::feed_store::of(store.get()).value()), self(node.sys()) {
    const auto make = [](caf::stateful_actor<booking>* entity, int) -> caf::behavior {
      auto& total = compat::state_of(entity).total;
      return {[entity, &total](int count) {
                for (int value = 1; value <= count; ++value)
                  add_event(entity, value);
                return total += count;
              },
              [&total](int /*till*/, int value) { total += value; }};
    };
    tills = node.facade()
                .entities<int>(type, make, {.wait = patience, .store = store, .events = true})
                .value();
    sums = node.facade()
               .entities<int>(type + "-sum", make, {.wait = patience, .store = store})
               .value();
    BOOST_REQUIRE_EQUAL(error_text(follow(node.facade(), "sum", tills, sums, 0)), "");
  }

  void add(int id, int count) {
    BOOST_REQUIRE(compat::call<int>(self, tills, patience, id, count));
  }
  bool reaches(int sum) {
    return eventually([&] { return compat::call<int>(self, sums, patience, 0, 0) == sum; });
  }

  detail::feed_store feed;
  caf::scoped_actor self;
  caf::actor tills;
  caf::actor sums;
};

#ifdef CAF_GOSSIP_SERVICE_PROGRAM
/// A gossipd that has joined, and gossipctl.
class operator_console {
public:
  operator_console(const host& seed, bool with_actors)
      : process_(
          CAF_GOSSIP_SERVICE_PROGRAM,
          tolerant
              + words{"--gossip.port=0", "--gossip.admin-address=unix:" + folder_.file("admin"),
                      "--gossip.seeds=[\"" + seed.address() + "\"]",
                      std::string{"--gossip.actors-enabled="} + (with_actors ? "true" : "false")}) {
    run("wait --members 2 --seconds " + std::to_string(patience.count()));
  }

  std::string run(const std::string& arguments, int exit_code = 0) {
    return run_at("unix:" + folder_.file("admin"), arguments, exit_code);
  }

  static std::string run_at(const std::string& address, const std::string& arguments,
                            int exit_code) {
    const auto command = CAF_GOSSIP_CONTROL_PROGRAM + " -a " + address + " " + arguments + " 2>&1";
    auto* pipe = ::popen(command.c_str(), "r");
    BOOST_REQUIRE(pipe != nullptr);
    std::string output;
    for (int c = std::fgetc(pipe); c != EOF; c = std::fgetc(pipe))
      output += static_cast<char>(c);
    const int status = ::pclose(pipe);
    BOOST_TEST((exit_code < 0 || WEXITSTATUS(status) == exit_code), arguments << ": " << output);
    return output;
  }

private:
  temporary_folder folder_;
  node_process process_;
};
#endif

} // namespace

BOOST_FIXTURE_TEST_SUITE(admin_entities, administered_host)

BOOST_AUTO_TEST_CASE(are_listed_described_and_deleted_by_blocking_calls) {
  create<std::int64_t>("order", {-1, 2, 3});
  auto facade = node.facade();
  BOOST_TEST(value_or_throw(facade.describe_entity<std::int64_t>("order", 2)).owner == "host");
  BOOST_TEST(error_text(facade.delete_entity<std::int64_t>("order", 2)) == "");
  const auto page = value_or_throw(facade.list_entities<std::int64_t>("order"));
  BOOST_TEST((std::set(page.ids.begin(), page.ids.end()) == std::set<std::int64_t>{-1, 3}));
  BOOST_TEST(page.next == "");
  BOOST_TEST(mentions(error_text(facade.delete_entity<int>("order", 3)), "int64, not int32"));
}

BOOST_AUTO_TEST_CASE(follow_the_rules_of_the_endpoint) {
  create<std::string>("a/b", {"x y&z"});
  const std::string target = " /v1/entity/a%2Fb?id=x+y%26z";
  BOOST_TEST(http("DELETE" + target, "Origin: http://elsewhere\r\n").status == 403);
  BOOST_TEST(http("POST" + target).status == 405);
  BOOST_TEST(http("DELETE /v1/entity/a%2Fb").status == 400);
  for (const auto* query : {"limit=x", "limit=0", "limit=10001", "after=x"})
    BOOST_TEST(http("GET /v1/entities/a%2Fb?" + std::string{query}).status == 400, query);
  BOOST_TEST(http("GET /v1/entities/unknown").status == 404);
  BOOST_TEST(json::parse(http("GET /v1/entities/a%2Fb").body)
             == json::parse(R"({"entities": [{"id": "x y&z"}], "next": null})"));
  BOOST_TEST(json::parse(http("GET" + target).body)["exists"] == true);
  BOOST_TEST(json::parse(http("GET" + target).body)["state"].front() == 1);
  BOOST_TEST(http("GET" + target, "Origin: http://elsewhere\r\n").status == 403);
  BOOST_TEST(http("DELETE" + target).status == 204);
  BOOST_TEST(json::parse(http("GET" + target).body).at("state").is_null());
  BOOST_TEST(json::parse(http("GET" + target).body)["exists"] == false);
  BOOST_TEST(mentions(http("GET /metrics").body,
                      "\ncaf_gossip_store_writes_total{type=\"a/b\",outcome=\"done\"} 2\n"));
  BOOST_TEST(eventually([&] {
    return mentions(http("GET /metrics").body, "\ncaf_gossip_entities_shards{type=\"a/b\"} 4096\n");
  }));
}

BOOST_AUTO_TEST_CASE(show_a_locked_database_and_bound_the_listings_that_wait_for_it) {
  const auto users = create<std::string>("user", {"anna"});
  sqlite_client other{folder.file("db")};
  other.run("BEGIN IMMEDIATE");
  compat::tell(users, "anna", 1);
  BOOST_TEST(eventually(
      [&] {
        const auto findings = http("GET /v1/doctor").body;
        return mentions(findings, "s or more; 1 states are not saved");
      },
      process_patience));
  std::string rejection;
  caf::scoped_actor self{node.sys()};
  const auto inspector = node.facade().entity_inspector();
  BOOST_TEST(
      eventually(
          [&] {
            for (std::size_t count = 0; count < detail::inspection_jobs::queued_max.front();
                 ++count)
              compat::tell(inspector, list_entities{"user", "string"});
            compat::request(self, inspector, process_patience, list_entities{"user", "string"})
                .receive([](const entity_key_page&) {},
                         [&](const caf::error& failure) { rejection = from_caf(failure).text; });
            return mentions(rejection, "16 listings are already queued for SQLite");
          },
          process_patience),
      rejection);
  BOOST_TEST(eventually([&] { return node.facade().entities_of().value().at(0).refused > 0; }));
  other.run("ROLLBACK");
}

BOOST_AUTO_TEST_CASE(are_not_purged_by_mistake) {
  create<int>("order", {7});
  auto facade = node.facade();
  BOOST_REQUIRE(facade.entities<int>("plain", make_booking<int>).has_value());
  BOOST_REQUIRE(
      facade.entities<int>("lazy", make_booking<int>, {.idle = 24h, .store = store}).has_value());
  const auto purge = [&](const std::string& type, const std::string& query = "") {
    return http("POST /v1/purge/" + type + "?irreversible=true" + query);
  };
  BOOST_TEST(mentions(http("POST /v1/purge/order").body, "cannot be undone"));
  BOOST_TEST(http("POST /v1/purge/order?irreversible=true", "Origin: http://elsewhere\r\n").status
             == 403);
  for (const std::string grace : {"-1", "1h", "4294967296"})
    BOOST_TEST(purge("order", "&grace_seconds=" + grace).status == 400);
  BOOST_TEST(purge("unknown").status == 404);
  BOOST_TEST(mentions(purge("plain").body, "needs a transactional_store"));
  BOOST_TEST(mentions(purge("lazy").body, "grace period is too short"));
  BOOST_TEST(http("GET /v1/purge/order").status == 404);
  BOOST_TEST(mentions(sqlite_client{folder.file("db")}.run("SELECT 1 FROM caf_gossip_tombstones"),
                      "no such table"));
}

BOOST_AUTO_TEST_CASE(are_served_during_a_purge_which_ends_with_its_node) {
  const auto orders = create<int>("order", {7});
  BOOST_REQUIRE(dynamic_cast<transactional_store&>(*store).enable_erasure("order").has_value());
  sqlite_client sql{folder.file("db")};
  // The trigger undoes each page, so the purge never finishes.
  BOOST_REQUIRE(sql.run_script(R"(
WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 1024)
INSERT INTO caf_gossip_tombstones SELECT CAST('order' AS BLOB), i, 10, 0 FROM n;
CREATE TRIGGER undo AFTER UPDATE ON caf_gossip_tombstones BEGIN
  UPDATE caf_gossip_tombstones SET stamp = 0, tag = 11
  WHERE type = NEW.type AND key_hash = NEW.key_hash;
END)"));
  const std::string request = "POST /v1/purge/order?irreversible=true";
  BOOST_REQUIRE(eventually([&] { return http(request).status == 202; }));
  BOOST_TEST(eventually([&] { return sql.run("SELECT tag FROM caf_gossip_tombstones") == "11"; }));
  caf::scoped_actor self{node.sys()};
  compat::request(self, orders, process_patience, 8, 1)
      .receive([](int) {}, [](const caf::error& failure) { BOOST_FAIL(from_caf(failure).text); });
  BOOST_TEST(mentions(http(request).body, "still purging 'order'"));
  BOOST_TEST(json::parse(http("GET /v1/purge/order").body)["status"] == "running");
}

#ifdef CAF_GOSSIP_SERVICE_PROGRAM
BOOST_AUTO_TEST_CASE(are_reached_through_a_gossipd_that_knows_no_key_type) {
  const std::string long_id(9000, 'x');
  create<std::string>("user", {"anna", "-b", long_id});
  create<std::int64_t>("order", {-7});
  create<seat_id>("seat", {{"a", 2}});
  operator_console console{node, true};
  BOOST_TEST(console.run("entities list order") == "-7\n");
  BOOST_TEST(console.run("entities list seat")
             == "hex:01610002\t" + caf::deep_to_string(seat_id{"a", 2}) + "\n");
  std::set<std::string> ids;
  for (json page{{"next", ""}}; !page["next"].is_null();) {
    page = json::parse(console.run("--json entities list user --limit 1 --after '"
                                   + page["next"].get<std::string>() + "'"));
    for (const auto& entity : page["entities"])
      BOOST_TEST(ids.insert(entity["id"].get<std::string>()).second);
  }
  BOOST_TEST((ids == std::set<std::string>{"anna", "-b", long_id}));
  BOOST_TEST(mentions(console.run("entities list user --limit 1"), "continue with --after s."));
  const auto shown = console.run("entities show user anna");
  BOOST_TEST((mentions(shown, " host\n") && mentions(shown, "\nexpiry  2")), shown);
  const auto order = json::parse(console.run("entities show order -7 --json"));
  BOOST_TEST((order["bytes"] == 4 && order["version"] == 0 && order["active"] == true), order);
  BOOST_TEST(order["state"].front() == 1, order);
  BOOST_TEST(mentions(console.run("entities delete order seven", 1), "expected an integer"));
  console.run("entities delete user", 2);
  for (const auto& entity : words{"user -- -b", "user " + long_id, "seat hex:01610002"})
    BOOST_TEST(console.run("entities delete " + entity) == "");
  BOOST_TEST(console.run("entities list user") == "anna\n");
  BOOST_TEST(console.run("entities list seat") == "");
}

BOOST_AUTO_TEST_CASE(are_purged_on_a_host) {
  create<int>("order", {7, 8});
  BOOST_TEST(error_text(node.facade().delete_entity<int>("order", 7)) == "");
  BOOST_REQUIRE(eventually([&] { return node.facade().is_ready(); }));
  const auto purge = [&](const std::string& arguments, int exit_code) {
    return operator_console::run_at(node.facade().admin_address().value(),
                                    "entities purge order " + arguments, exit_code);
  };
  BOOST_TEST(mentions(purge("", 1), "confirm with --irreversible"));
  for (const std::string grace : {"12", "-1s", "99999d", "077777d"})
    purge("--irreversible " + grace, 2);
  const auto first = purge("--irreversible", 0);
  BOOST_TEST((mentions(first, "deleted 0 ") && mentions(first, "\"order\": 1 tombstone (")), first);
  BOOST_TEST(mentions(purge("--irreversible", 1), "skipped"));
  for (const std::string grace : {"1h", "08h", "0090min"})
    BOOST_TEST(mentions(purge(grace + " --irreversible", 1), "skipped"));
  for (const unsigned deleted : {0U, 1U}) {
    const auto result = json::parse(purge("0s --irreversible --json", 0));
    BOOST_TEST((result["deleted"] == deleted && result["remains"].size() == 1 - deleted), result);
  }
  BOOST_TEST(value_or_throw(node.facade().list_entities<int>("order")).ids.size() == 1U);
  operator_console console{node, false};
  BOOST_TEST(eventually([&] {
    return mentions(console.run("entities purge order --irreversible", 1), "such as 'host'");
  }));
}

BOOST_AUTO_TEST_CASE(keep_their_events_in_a_purge_if_their_state_may_be_empty) {
  const auto make = [](caf::stateful_actor<emitter_state>* entity, int) -> caf::behavior {
    return {[entity](int value) { return add_event(entity, value).has_value(); }};
  };
  const auto emitters = value_or_throw(node.facade().entities<int>(
      "emitter", make, {.wait = patience, .store = store, .events = true}));
  caf::scoped_actor self{node.sys()};
  BOOST_REQUIRE(compat::call<bool>(self, emitters, patience, 7, 1));
  BOOST_REQUIRE(eventually([&] { return node.facade().is_ready(); }));
  for (int run = 0; run < 3; ++run) {
    const auto output = operator_console::run_at(node.facade().admin_address().value(),
                                                 "entities purge emitter 0s --irreversible", 0);
    BOOST_TEST((!mentions(output, "erased ") && (run == 0 || mentions(output, "stateless_event"))),
               output);
  }
}

BOOST_AUTO_TEST_CASE(are_diagnosed_by_a_gossipd_without_actors) {
  BOOST_REQUIRE(store->save("user", select_entity<std::string>("", "anna").id.value(), "garbage"));
  compat::tell(create<std::string>("user", {"bert"}), "anna", 1);
  operator_console console{node, false};
  BOOST_TEST(eventually([&] {
    return mentions(console.run("doctor", -1), "user on host: 1 states cannot be read");
  }));
  BOOST_TEST(json::parse(console.run("entities --json")).at(0)["unreadable"] == 1);
  BOOST_TEST(mentions(console.run("entities"), "waiting  refused  problem\n"));
  BOOST_TEST(mentions(console.run("entities --wide"), "  unreadable  "));
  BOOST_TEST(mentions(console.run("state get caf.health"), "unreadable=1"));
  BOOST_TEST(mentions(console.run("entities list user", 1), "gossip.actors-enabled=true"));
  BOOST_TEST(mentions(console.run("top", 1), "gossip.actors-enabled=true"));
}

BOOST_AUTO_TEST_CASE(are_ranked_paused_and_resumed_from_another_node) {
  const auto users = create<std::string>("user", {"anna", "bert"});
  caf::scoped_actor self{node.sys()};
  for (int i = 0; i < 5; ++i)
    compat::request(self, users, process_patience, std::string{"bert"}, 1)
        .receive([](int) {}, [](const caf::error&) { BOOST_FAIL("no response"); });
  create<int>("order", {7});
  operator_console console{node, true};
  BOOST_REQUIRE(eventually([&] { return mentions(console.run("entities"), "order"); }));
  json top;
  BOOST_REQUIRE(eventually([&] {
    top = json::parse(console.run("top user --limit 1 --json", -1), nullptr, false);
    return top.is_object() && top["missing"].empty();
  }));
  BOOST_TEST((top["types"].size() == 1U && top["types"][0]["busiest"].size() == 1U));
  BOOST_TEST(top["types"][0]["busiest"][0]["id"] == "bert");
  BOOST_TEST(top["types"][0]["largest"][0]["bytes"]
             == json::parse(console.run("entities show user bert --json"))["bytes"]);
  BOOST_TEST(mentions(console.run("top"), "busiest  host  messages/s\n7        host  "));
  BOOST_TEST(mentions(console.run("top nothing", 1), "no member hosts the type 'nothing'"));
  BOOST_TEST(mentions(console.run("top --limit 101", 1), "limit must be 1 to 100"));

  BOOST_TEST(console.run("entities parked") == "type  id  host  reason\n");
  BOOST_TEST(console.run("entities resume user") == "resumed 0\n");
  BOOST_TEST(mentions(console.run("entities resume user anna", 1), "is not parked"));
  BOOST_TEST(mentions(console.run("entities resume order seven", 1), "invalid_argument"));
  BOOST_TEST(mentions(console.run("entities resume user ''", 1), "expected either"));

  const auto is_paused = [&] { return mentions(console.run("doctor", -1), "wakeups are paused"); };
  BOOST_TEST(mentions(console.run("wakeups pause", 1), "hosts no entity type"));
  console.run("wakeups pause host");
  BOOST_TEST(eventually(is_paused));
  console.run("wakeups resume host");
  BOOST_TEST(eventually([&] { return !is_paused(); }));
}

BOOST_AUTO_TEST_CASE(that_hold_all_workers_fail_the_probes_and_are_named) {
  {
    const stuck_entities entities{node, 2};
    BOOST_TEST(http("GET /health/live").status == 200);
    // Only now, because a handler could otherwise run on the reader thread of its connection.
    operator_console console{node, true};
    BOOST_REQUIRE(eventually([&] { return http("GET /health/live").status == 503; }, 2 * patience));
    BOOST_TEST(mentions(http("GET /health/ready").body, "all CAF workers"));
    BOOST_TEST(mentions(http("GET /v1/doctor").body, "all CAF workers"));
    const auto metrics = http("GET /metrics").body;
    for (const std::string line :
         {"workers_stuck 1", "ready 0", "entities_stuck{type=\"stuck\"} 2"})
      BOOST_TEST(mentions(metrics, "\ncaf_gossip_" + line + "\n"), line);
    BOOST_TEST(eventually([&] { return mentions(console.run("doctor", -1), "entity 2: stuck"); }));
    BOOST_TEST(eventually([&] { return mentions(console.run("top"), "2 stuck"); }));
  }
  BOOST_TEST(eventually([&] { return http("GET /health/ready").status == 200; }));
}

BOOST_AUTO_TEST_CASE(move_when_an_operator_drains_or_weights_their_host) {
  create<int>("order", {1, 2, 3, 4, 5, 6});
  const auto run = [&](const std::string& arguments, int exit_code = 0) {
    return operator_console::run_at(node.facade().admin_address().value(), arguments, exit_code);
  };
  const auto is_listed = [&](const std::string& id) {
    return http("GET /v1/hosts/" + id).status == 200;
  };
  BOOST_REQUIRE(eventually([&] { return is_listed("host"); }));
  BOOST_TEST(mentions(run("drain", 1), "no other host can take the entity type 'order'"));
  host second{{{"node-id", caf::config_value{"second"}}, {"seeds", list({node.address()})}}, true};
  BOOST_REQUIRE(second.facade().start().has_value());
  BOOST_REQUIRE(second.facade().entities<int>("order", make_booking<int>, {.store = store}));
  const auto shards = [&] { return second.facade().hosting().value().shards; };
  BOOST_REQUIRE(eventually([&] { return is_listed("second") && shards() > 1900; }));
  const auto progress = run("drain second");
  BOOST_TEST((mentions(progress, "shards left") && progress.ends_with("second is drained\n")),
             progress);
  BOOST_TEST(shards() == 0U);
  BOOST_TEST(mentions(run("hosts"), "drained"));
  BOOST_TEST(mentions(run("doctor", 3), "drain --undo"));
  BOOST_TEST(json::parse(run("--json weight 900 second"))["state"] == "drained");
  run("drain --undo second");
  BOOST_TEST(eventually([&] { return shards() > 3500; }));
  for (const auto* weight : {"0", "10001", "1.5", "99999999999"})
    BOOST_TEST(mentions(run(std::string{"weight "} + weight, 1), "1 to 10000"));
  BOOST_TEST(http("PUT /v1/weight/host").status == 400);
  BOOST_TEST(http("PUT /v1/drain/nobody").status == 404);
  for (const auto* command : {"drain ''", "weight 100 ''", "wakeups pause ''"})
    BOOST_TEST(mentions(run(command, 2), "expected a member's id"));
  for (const std::string command :
       {"drain", "drain --undo", "drain -s 08", "weight 09", "wakeups pause", "wakeups resume"})
    BOOST_TEST(mentions(run(command + " nobody", 1), "unknown host 'nobody'"), command);
  for (const std::string change : {"host-weight 200", "host-weight 100", "gossip.host-weight x"})
    BOOST_TEST(mentions(run("change " + change, 1), "`gossipctl weight`"), change);
  BOOST_TEST(mentions(run("change wakeups-paused false", 1), "`gossipctl wakeups resume`"));
  BOOST_TEST(!mentions(run("drain --seconds 0"), "is drained"));
}

BOOST_AUTO_TEST_CASE(have_a_command_and_a_metric_for_lost_shards) {
  create<int>("order", {7});
  operator_console console{node, true};
  BOOST_REQUIRE(eventually([&] { return mentions(console.run("entities"), "order"); }));
  BOOST_TEST(eventually([&] {
    return console.run("entities accept-loss order", -1) == "accepted the loss of 0 shards\n";
  }));
  BOOST_TEST(mentions(console.run("entities accept-loss other", 1), "no member hosts"));
  BOOST_TEST(mentions(http("POST /v1/accept-loss/other").body, "no member hosts"));
  BOOST_TEST(mentions(http("GET /metrics").body, "entities_lost_shards{type=\"order\"} 0\n"));
}
#endif

BOOST_AUTO_TEST_CASE(are_surveyed_without_hosts_that_hang) {
  create<int>("order", {7});
  std::atomic<bool> hangs = true;
  host old{{{"node-id", caf::config_value{"old"}},
            {"actors-dispatch", caf::config_value{"scheduler"}},
            {"seeds", list({node.address()})}},
           true};
  auto publisher = old.facade();
  BOOST_REQUIRE(publisher.start().has_value());
  entity_census stats;
  stats.kind = "order";
  stats.member = "old";
  publish_entity_stats(publisher, stats);
  const auto surveyed = [&](std::size_t responses, std::size_t missing) {
    const auto result = survey_hosts(node.sys(), report_request{"order"});
    return result && result->responses.size() == responses && result->missing.size() == missing;
  };
  BOOST_TEST(eventually([&] { return surveyed(2, 0); }));
  entity_services::of(old.sys())->service_thread()->set_alarm(
      0, time_point{}, [&] { eventually([&] { return !hangs; }); });
  BOOST_TEST(eventually([&] { return surveyed(1, 1); }));
  BOOST_TEST(json::parse(http("GET /v1/parked").body)["missing"][0]["host"] == "old");
  hangs = false;
  BOOST_TEST(eventually([&] { return surveyed(2, 0); }));
  BOOST_TEST(http("DELETE /v1/parked/order?all=true&id=7").status == 400);
}

BOOST_AUTO_TEST_CASE(reject_a_wrong_selection_of_messages) {
  create<int>("order", {1});
  for (const std::string query :
       {"", "id=", "id=x", "id=1&id=2", "id=1&all=true", "id=1&postion=1",
        "id=1&position=", "id=1&position=x", "all=true&position=1", "all=true&state=dead",
        "all=true&limit=0", "all=true&limit=1001", "all=true&after=x", "id=1&all=yes", "id=1&all",
        "id=1&position=0", "id=1&position=1&after=x",
        "all=true&message_type=", "all=true&message_type=line+version=2"})
    for (const auto* route : {"DELETE /v1/messages/order?", "POST /v1/retry-messages/order?"})
      BOOST_TEST(http(route + query).status == 400, route << query);
  BOOST_TEST(http("GET /v1/message-types/order?after=rx").status == 400);
  BOOST_TEST(http("GET /v1/messages?type=order").status == 400);
  BOOST_TEST(http("GET /v1/messages/unknown").status == 404);
  BOOST_TEST(http("GET /v1/messages/order", "Origin: http://elsewhere\r\n").status == 403);
}

BOOST_AUTO_TEST_CASE(are_not_deleted_with_a_wrong_inbox_parameter) {
  create<std::string>("user", {"discard"});
  const std::string deletion = "DELETE /v1/entity/user?id=discard&";
  const auto exists = [&] {
    return node.facade().describe_entity<std::string>("user", "discard").value().exists;
  };
  for (const auto* query :
       {"inbox=keep", "inbox=", "inbox", "inbx=discard", "Inbox=drop", "discard=true",
        "inbox=return&inbox=discard", "inbox=discard&id=2", "inbox=discard&force=1"})
    BOOST_TEST(http(deletion + query).status == 400, query);
  const auto with_body = talk_to(port_of(node.facade().admin_address().value()),
                                 deletion
                                     + " HTTP/1.1\r\nHost: localhost\r\nConnection: "
                                       "close\r\nContent-Length: 10\r\n\r\ninbox=keep");
  BOOST_TEST(mentions(with_body.body, "invalid inbox 'keep'"));
  BOOST_TEST(exists());
  const auto as_in_0_5 = http(deletion + "ticket=7&_=");
  BOOST_TEST((as_in_0_5.status == 204 && !exists()));
  BOOST_TEST(mentions(as_in_0_5.head, "ignored unknown parameters"));
}

BOOST_AUTO_TEST_CASE(name_a_refused_turn_a_type_without_a_host_and_a_failing_scan) {
  const auto orders = create<int>("order", {1});
  const auto shows = [&](const std::string& path, const std::string& text) {
    return eventually([&] { return mentions(http("GET " + path).body, text); });
  };
  BOOST_REQUIRE(store_traits::of(store.get()).transactional->prepare_groups());
  sqlite_client sql{folder.file("db")};
  sql.run("PRAGMA busy_timeout = 600000");
  sql.run("INSERT INTO caf_gossip_inbox (type, key, shard, sender_type, sender_key, sender_tag, "
          "mark, payload) VALUES (CAST('retired' AS BLOB), x'01', 0, x'61', x'02', 1, 0, x'00')");
  sql.run("CREATE TRIGGER refuse BEFORE INSERT ON caf_gossip_inbox BEGIN SELECT RAISE(ABORT, "
          "'no'); END");
  compat::tell(orders, 1, 2, 1);
  BOOST_TEST(shows("/v1/doctor", "split a large change"));
  BOOST_TEST(shows("/v1/doctor", "retired has no host"));
  BOOST_TEST(shows("/metrics", "entities_inbox_messages{type=\"retired\"} 1\n"));
  BOOST_TEST(shows("/v1/top?type=retired", "\"waiting\": 1"));
  BOOST_TEST(shows("/v1/messages/retired", "(unreadable)"));
  sql.run("DROP TABLE caf_gossip_inbox");
  BOOST_TEST(shows("/v1/doctor", "the scan for durable messages fails"));
  BOOST_TEST(shows("/v1/doctor", "(in all: 0 waiting, 0 parked, 0.0 delivered/s)"));
  BOOST_TEST(shows("/metrics", "entities_scan_failing{type=\"order\"} 1\n"));
}

BOOST_AUTO_TEST_CASE(reject_wrong_requests_about_the_feed) {
  create<int>("order", {1});
  BOOST_TEST(http("GET /v1/feed").body == "[]\n");
  BOOST_TEST(http("GET /v1/feed-events").status == 404);
  BOOST_TEST(json::parse(http("GET /v1/feed-events?type=order&id=1").body).at("events").empty());
  const followed_tills first{node, "till", store};
  for (const std::string query :
       {"limit=0", "limit=1001", "id=1", "type=till&id=x", "type=till&id=", "after=7", "after=-1",
        "after=99999999999999999999", "typ=till"})
    BOOST_TEST(http("GET /v1/feed-events?" + query).status == 400, query);
  for (const std::string target :
       {"sum", "sum?to=-1", "sum?to=1", "sum?to=0x", "sum?to=end&repeat=false", "other?to=end"})
    BOOST_TEST(http("PUT /v1/followers/" + target).status == 400, target);
  BOOST_TEST(http("DELETE /v1/followers/sum?to=end").status == 400);
  BOOST_TEST(mentions(http("GET /v1/feed-events?after=7-7").body, "another history"));
  BOOST_TEST(http("GET /v1/feed-events", "Origin: http://elsewhere\r\n").status == 403);
  const followed_tills second{node, "kiosk",
                              value_or_throw(sqlite_store::open(folder.file("db2")))};
  BOOST_REQUIRE(eventually([&] { return json::parse(http("GET /v1/feed").body).size() == 2; }));
  BOOST_TEST(mentions(http("DELETE /v1/followers/sum").body, "several databases"));
  BOOST_TEST(http("DELETE /v1/followers/sum?database=kiosk").status == 200);
  BOOST_TEST(first.feed.status().value().followers.size() == 1U);
  BOOST_TEST(second.feed.status().value().followers.empty());
}

BOOST_AUTO_TEST_CASE(name_a_lagging_follower_among_many_and_a_stalled_feed) {
  followed_tills shop{node, "till", store};
  shop.add(1, 3);
  BOOST_REQUIRE(shop.reaches(6));
  sqlite_client sql{folder.file("db")};
  sql.run("PRAGMA busy_timeout = 600000");
  sql.run("UPDATE caf_gossip_events SET time_ms = time_ms - 60000");
  sql.run("CREATE TRIGGER refuse BEFORE INSERT ON caf_gossip_events BEGIN SELECT RAISE(ABORT, "
          "'no'); END");
  shop.add(1, 1);
  sql.run("INSERT INTO caf_gossip_inbox (type, key, shard, sender_type, sender_key, sender_tag, "
          "mark, payload) SELECT target_type, target_key, 0, x'61', x'02', 1, 3, x'00' FROM "
          "caf_gossip_followers");
  sql.run("UPDATE caf_gossip_inbox SET sent_at = sent_at - 60000");
  for (int index = 0; index < 32; ++index)
    BOOST_REQUIRE(
        detail::follower_table{shop.feed}.add({"up-to-date-" + std::to_string(index)}, 3));
  BOOST_REQUIRE(detail::follower_table{shop.feed}.add({"ware\"house"}, 1));
  BOOST_REQUIRE(eventually(
      [&] { return mentions(http("GET /v1/feed?poll=true").body, "\"lagging\": true"); }));
  const auto findings = http("GET /v1/doctor").body;
  for (const auto* text : {"house' lags by 2 events", "its SQL consumer", "has not numbered"})
    BOOST_TEST(mentions(findings, text), findings);
  BOOST_TEST(!mentions(findings, "up-to-date"));
  for (const auto* sample :
       {R"(feed_lag_events{type="till",follower="ware\"house"} 2)", R"(feed_head{type="till"} 3)",
        R"(feed_inbox_messages{type="till",follower="sum"} 1)",
        R"(feed_omitted_followers{type="till"} 2)"})
    BOOST_TEST(mentions(http("GET /metrics").body, sample), sample);
  BOOST_TEST(json::parse(http("GET /v1/feed").body).at(0).at("followers").size() == 34U);
}

BOOST_AUTO_TEST_CASE(are_not_held_up_by_a_service_that_hangs) {
  std::promise<void> release;
  const auto charge = [released = release.get_future().share()](const std::string&, int cents) {
    if (cents == 0)
      released.wait();
    return cents;
  };
  {
    const auto card = service(node.facade(), "card", charge, {store, 5, 20ms, 20ms}).value();
    const auto orders = host_paying_orders(*this, card);
    for (const int id : {1, 2})
      compat::tell(orders, id, 0);
    BOOST_TEST(eventually([&] { return mentions(http("GET /v1/calls").body, "\"overdue\": 4"); }));
    BOOST_TEST(pay(orders, 3, 5).get().value() == 5);
    BOOST_TEST(eventually([&] { return mentions(http("GET /v1/doctor").body, "keeps its slot"); }));
  }
  BOOST_TEST(error_text(node.facade().stop()) == "");
  node.end();
  release.set_value();
}

#ifdef CAF_GOSSIP_SERVICE_PROGRAM
BOOST_AUTO_TEST_CASE(have_their_open_calls_managed_through_gossipd) {
  const auto is_down = std::make_shared<std::atomic<bool>>(true);
  const auto charge = [is_down](const std::string&, int cents) {
    return *is_down ? fail(errc::unreachable, "HTTP 503") : expected<int>{cents};
  };
  const auto orders =
      host_paying_orders(*this, service(node.facade(), "card", charge, {store}).value());
  operator_console console{node, true};
  const auto shows = [&](const char* command, const char* text) {
    return eventually([&] { return mentions(console.run(command, -1), text); });
  };
  auto first = pay(orders, 17, 5);
  BOOST_TEST(shows("calls", "HTTP 503"));
  auto second = pay(orders, 18, 6);
  BOOST_TEST(shows("-j calls", "\"failing\": 2"));
  BOOST_TEST(shows("calls list card", "order 18"));
  BOOST_TEST(shows("calls show card 1", "idempotency_key"));
  BOOST_TEST(shows("entities show order 17", "service card"));
  BOOST_TEST(shows("entities show order 17", "ordinary request"));
  BOOST_TEST(shows("doctor", "the oldest is call 1, and its last error: HTTP 503"));
  for (const auto* command : {"doctor", "entities", "messages", "top"})
    BOOST_TEST((shows(command, "service card") && !mentions(console.run(command, -1), "service:")),
               command);
  BOOST_TEST(shows("-j doctor", "\"service:card\""));
  BOOST_TEST(mentions(http("GET /metrics").body,
                      R"(calls_open{type="service:card",kind="service",name="card"} 2)"));
  for (const std::string arguments : {"refuse card", "refuse card 1 --all", "retry card x"})
    console.run("calls " + arguments, 2);
  BOOST_TEST(mentions(console.run("calls refuse crad 1", 1), "no host has calls to 'crad'"));
  BOOST_TEST(mentions(console.run("calls refuse card 99", 1), "no open call"));
  BOOST_TEST(shows("calls refuse card 1 --reason 'by hand'", "refused 1\n"));
  BOOST_TEST(error_text(first.get()) == "by hand");
  BOOST_TEST(console.run("calls retry card --all") == "retried 1\n");
  *is_down = false;
  BOOST_TEST(second.get().value() == 6);
}

BOOST_AUTO_TEST_CASE(show_the_next_attempts_of_their_open_calls) {
  std::promise<void> release;
  const auto charge = [released = release.get_future().share()](const std::string&,
                                                                int cents) -> service_result<int> {
    if (cents == 0)
      released.wait();
    return retry_after{210min, "HTTP 429"};
  };
  const auto orders =
      host_paying_orders(*this, service(node.facade(), "card", charge, {store, 2, 1h}).value());
  operator_console console{node, true};
  const auto shows = [&](const char* command, const char* text) {
    return eventually([&] { return mentions(console.run(command, -1), text); });
  };
  compat::tell(orders, 17, 0);
  BOOST_TEST(shows("-j calls list card", "\"running\": true"));
  BOOST_TEST(shows("calls list card", "running"));
  BOOST_TEST(shows("-j calls", "\"next_attempt_ms\": null"));
  compat::tell(orders, 18, 5);
  for (const auto* command : {"calls", "calls list card", "calls show card 2"})
    BOOST_TEST(shows(command, "in 3h"), command);
  release.set_value();
}

BOOST_AUTO_TEST_CASE(have_their_feed_managed_through_gossipd) {
  followed_tills shop{node, "till", store};
  shop.add(7, 3);
  shop.add(8, 2);
  BOOST_REQUIRE(shop.reaches(9));
  operator_console console{node, true};
  BOOST_REQUIRE(eventually([&] { return mentions(console.run("feed", -1), "head 5, 0 expired"); }));
  BOOST_TEST(json::parse(console.run("-j feed tail -n 1")).at("position") == 5);
  const auto third = json::parse(console.run("-j feed tail till 7 -n 1"));
  BOOST_TEST(third.at("data").dump() == "[3]");
  const auto part = console.run("feed tail -n 1 --after " + third.at("cursor").get<std::string>());
  BOOST_TEST((part.starts_with("4  ") && mentions(part, "--after 4-") && !mentions(part, "[2]")),
             part);
  BOOST_TEST(console.run("feed tail -n 1 --after 3") == part);
  for (const std::string target : {"start", "4"})
    BOOST_TEST(mentions(console.run("feed move sum " + target, 2), "confirm with --repeat"));
  BOOST_TEST(console.run("feed move sum 4 --repeat") == "moved to 4; it was at position 5\n");
  BOOST_TEST(shop.reaches(11));
  for (const std::string arguments : {"move sum", "move sum ''", "move sum 6", "drop ''", "drop x"})
    console.run("feed " + arguments, 2);
  BOOST_TEST(console.run("feed drop sum --database till") == "dropped; it was at position 5\n");
  BOOST_TEST(json::parse(console.run("-j feed lag")).at(0).at("followers").empty());
  BOOST_TEST(eventually([&] { return mentions(console.run("feed"), "stopped: follower 'sum'"); }));
  std::ifstream file{folder.file("log")};
  std::string log;
  BOOST_TEST(eventually([&] {
    log.append(std::istreambuf_iterator<char>{file}, {});
    return mentions(log, "moved the follower 'sum' at position 5 to 4")
           && mentions(log, "dropped the follower 'sum' at position 5")
           && mentions(log, "operator_action");
  }));
  console.run("entities delete till 8");
  BOOST_TEST(eventually([&] { return mentions(console.run("feed tail"), "till 8  (deleted)"); }));
  const auto purge = operator_console::run_at(node.facade().admin_address().value(),
                                              "entities purge till 0s --irreversible", 0);
  BOOST_TEST(mentions(purge, "erased 3 events"), purge);
  BOOST_TEST(mentions(console.run("feed tail --after start"), "till (erased)"));
}

BOOST_AUTO_TEST_CASE(are_deleted_with_a_warning_of_their_open_requests) {
  const auto is_down = std::make_shared<std::atomic<bool>>(true);
  const auto charge = [is_down](const std::string&, int cents) {
    return *is_down ? fail(errc::unreachable, "HTTP 503") : expected<int>{cents};
  };
  const auto orders =
      host_paying_orders(*this, service(node.facade(), "card", charge, {store}).value());
  const auto run = [&](const char* command) {
    return operator_console::run_at(node.facade().admin_address().value(), command, 0);
  };
  auto payment = pay(orders, 17, 5);
  BOOST_REQUIRE(eventually([&] { return mentions(run("calls"), "HTTP 503"); }));
  const auto warning = run("entities delete order 17");
  for (const auto* text : {"1 open durable requests", "service card", "owed 1 replies"})
    BOOST_TEST(mentions(warning, text), warning);
  BOOST_TEST(!payment.get().has_value());
  *is_down = false;
  BOOST_REQUIRE(eventually([&] { return mentions(run("messages list order"), "interrupted"); }));
  BOOST_TEST(mentions(run("messages list order"), "response to a request of a deleted entity"));
  BOOST_TEST(pay(orders, 18, 6).get().value() == 6);
  BOOST_TEST(run("entities delete order 18") == "");
}

BOOST_AUTO_TEST_CASE(show_their_calls_to_a_service_without_a_host) {
  const auto queue = detail::call_queue_key();
  entity_change change{"order", {"1234", "state", no_row, 77}};
  change.sent = {
      {{"service:card", queue}, shard_of(queue, shard_count), detail::request_without_values(1)}};
  BOOST_REQUIRE(store_traits::of(store.get())
                    .transactional->commit(std::vector<commit_group>{{change}})
                    .at(0)
                    .status
                == write_status::done);
  create<int>("order", {1});
  const auto run = [&](const char* command) {
    return operator_console::run_at(node.facade().admin_address().value(), command, 0);
  };
  BOOST_REQUIRE(eventually([&] { return mentions(run("calls"), "no member hosts the service"); }));
  const auto row = json::parse(run("-j calls")).at("calls").at(0);
  BOOST_TEST((row.at("name") == "card" && row.at("host") == "" && row.at("open") == 1));
  BOOST_TEST(mentions(run("calls list card"), "order"));
  BOOST_TEST(run("calls refuse card --all") == "refused 1\n");
}

BOOST_AUTO_TEST_CASE(have_their_messages_managed_through_gossipd) {
  const auto orders = create<int>("order", {1});
  operator_console console{node, true};
  compat::tell(orders, 1, 2, 1100);
  compat::tell(orders, 1, 3, 2);
  BOOST_REQUIRE(eventually([&] { return mentions(console.run("messages"), " 1102 "); }));
  for (const auto* command : {"top", "entities --wide", "messages types"})
    BOOST_TEST(mentions(console.run(command), " 1102 "), command);
  BOOST_TEST(mentions(console.run("entities show order 3"), "[\"unhandled\"]"));
  BOOST_TEST(mentions(console.run("entities show order 1"), "@i32"));
  BOOST_TEST(mentions(console.run("messages list order --limit 1"), "--after 1.00000002"));
  const auto rest = json::parse(console.run("-j messages list order --limit 0 --after 1.00000002"));
  BOOST_TEST(rest["messages"].size() == 1101U);
  BOOST_TEST(mentions(console.run("messages show order 2 7"), "\"unhandled\"\n"));
  BOOST_TEST(mentions(console.run("messages discard order", 2), "--all"));
  for (const std::string arguments :
       {"discard order 2 '' --state any", "retry order 2 --all", "retry order two",
        "show order 2 x", "list ''", "types ''", "list order --after x"})
    console.run("messages " + arguments, 2);
  const auto none_parked = console.run("messages discard order --all");
  BOOST_TEST((mentions(none_parked, "discarded 0\n") && mentions(none_parked, "--state any")));
  BOOST_TEST(mentions(console.run("messages retry order 2 --state any --message-type line", 1),
                      "no message of type 'line' for entity '2'; see `gossipctl messages types"));
  BOOST_TEST(console.run("messages discard order 2 7") == "discarded 1\n");
  BOOST_TEST(!mentions(console.run("messages retry order 2 7", 1), "parked"));
  BOOST_TEST(console.run("messages retry order --all --state waiting") == "retried 1101\n");
  sqlite_client sql{folder.file("db")};
  sql.run("PRAGMA busy_timeout = 600000");
  sql.run("CREATE TRIGGER keep BEFORE DELETE ON caf_gossip_inbox WHEN OLD.position = 1100 BEGIN "
          "SELECT RAISE(ABORT, 'no'); END");
  const auto interrupted = console.run("entities delete order 2 --inbox discard", 1);
  BOOST_TEST((mentions(interrupted, "continuing after") && mentions(interrupted, "1000 discarded")),
             interrupted);
  sql.run("DROP TRIGGER keep");
  BOOST_TEST(mentions(console.run("entities delete order 2 --inbox discard"), " 99 discarded"));
  BOOST_TEST(mentions(console.run("entities delete order 3"), "2 returned"));
}
#endif

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
