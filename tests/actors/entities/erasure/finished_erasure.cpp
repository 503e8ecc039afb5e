// What purges erase and report of entities with events, reply tokens and open service calls.
#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <tuple>

#include <boost/test/unit_test.hpp>
#include <caf/stateful_actor.hpp>

#include "caf_gossip/durable_requests.hpp"
#include "caf_gossip/erasure.hpp"
#include "caf_gossip/feed.hpp"
#include "caf_gossip/service.hpp"
#include "caf_gossip/stored_map.hpp"
#include "caf_gossip/test_kit.hpp"
#include "test_seam/types.hpp"
#include "tests/support/conditional_stores.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

struct erased_users {
  using user_actor = caf::stateful_actor<int>;
  using desk_actor = caf::stateful_actor<int>;

  static caf::behavior make_user(user_actor* self, int) {
    return {[self](const std::string& command) {
              auto node = cluster::of(self->system());
              ++compat::state_of(self);
              if (command == "event")
                (void)add_event(self, 1);
              else if (command == "ask")
                (void)request_durable(self, node.entities<int>("desk").value(), std::tuple{true}, 9,
                                      1);
              else if (command == "charge")
                (void)request_durable(self, service(node, "card").value(), std::tuple{true}, 1);
              else
                self->quit();
            },
            [](bool, int) {}, [](bool, const refused&) {}};
  }

  /// It replies to its first caller.
  static caf::behavior make_desk(desk_actor* self, int) {
    const stored_map<int, reply_token<int>> tickets{self, "tickets"};
    return {[self, tickets](int) {
              reply_token<int> token;
              auto deferred = token.defer(self);
              (void)tickets.set(compat::state_of(self)++, token);
              return deferred;
            },
            [self, tickets](bool) { (void)tickets.get(0).value().reply(self, 1); }};
  }

  host_setup release(bool has_events) {
    return [this, has_events](cluster& node, const std::shared_ptr<entity_store>& store) {
      const auto charge = [this](const std::string&, int) -> service_result<int> {
        if (is_provider_down)
          return fail(errc::unreachable, "down");
        return ++charges;
      };
      BOOST_REQUIRE(service(node, "card", charge, {.store = store}));
      BOOST_REQUIRE(node.entities<int>("desk", make_desk, {.store = store}));
      BOOST_REQUIRE(node.entities<int>("user", make_user, {.store = store, .events = has_events}));
    };
  }

  void command(int id, const std::string& text) {
    nodes.call<void>(nodes.entities<int>("user"), id, text);
    nodes.advance(2s);
  }

  void erase(int id) { BOOST_REQUIRE(nodes.node().delete_entity<int>("user", id)); }

  /// Returns what the last purge reports.
  std::string purge(int times) {
    auto& store = dynamic_cast<transactional_store&>(*nodes.store());
    BOOST_REQUIRE(store.enable_erasure("user"));
    purge_report report;
    for (int run = 0; run < times; ++run) {
      report = value_or_throw(purge_deleted(store, "user", {}));
      withdrawn += report.withdrawn_calls;
    }
    std::string text;
    for (const auto& remnant : report.remains)
      text += std::to_string(remnant.count) + ' ' + remnant.kind + " in " + remnant.type + ';';
    return text;
  }

  bool is_provider_down = true;
  int charges = 0;
  std::size_t withdrawn = 0;
  test_cluster nodes{release(true), {.hosts = 1}};
};

struct empty_sensor {};

CAF_GOSSIP_TEST_FIELDS(empty_sensor)

/// The entities 1 and 2 add an event in the first release, and entity 3 in the next.
/// Returns the events that keep their id through the purges.
template <class FirstState, class NextState>
std::size_t events_kept_after_upgrade(bool remember) {
  const auto release = [remember]<class State>(State) {
    return [remember](cluster& node, const std::shared_ptr<entity_store>& store) {
      const auto make = [](caf::stateful_actor<State>* self, int) -> caf::behavior {
        return {[self](int value) { return add_event(self, value).has_value(); }};
      };
      entity_options options{.store = store, .events = true};
      options.remember = remember;
      options.idle = 5s;
      BOOST_REQUIRE(node.entities<int>("sensor", make, options));
    };
  };
  test_cluster nodes{release(FirstState{}), {.hosts = 1}};
  for (const int id : {1, 2})
    BOOST_TEST(nodes.call<bool>(nodes.entities<int>("sensor"), id, 1));
  nodes.advance(20s);
  nodes.restart("host-1", release(NextState{}));
  BOOST_TEST(nodes.call<bool>(nodes.entities<int>("sensor"), 3, 1));
  nodes.advance(20s);
  auto& store = dynamic_cast<transactional_store&>(*nodes.store());
  BOOST_REQUIRE(store.enable_erasure("sensor"));
  for (int run = 0; run < 4; ++run) {
    const auto report = value_or_throw(purge_deleted(store, "sensor", {}));
    BOOST_TEST((report.erased_events == 0 && report.unread_deletions == 0));
  }
  return nodes.query("SELECT 1 FROM caf_gossip_events WHERE key IS NOT NULL").size();
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(finished_erasure, erased_users)

BOOST_AUTO_TEST_CASE(keeps_the_events_of_a_type_that_gains_its_first_field) {
  BOOST_TEST((events_kept_after_upgrade<empty_sensor, int>(false) == 3U));
}

BOOST_AUTO_TEST_CASE(keeps_the_events_of_a_type_that_remembers_its_entities) {
  BOOST_TEST((events_kept_after_upgrade<empty_sensor, empty_sensor>(true) == 3U));
  BOOST_TEST((events_kept_after_upgrade<empty_sensor, int>(true) == 3U));
  BOOST_TEST((events_kept_after_upgrade<int, empty_sensor>(true) == 3U));
}

BOOST_AUTO_TEST_CASE(reports_the_events_of_a_type_that_no_longer_has_any) {
  for (const int id : {1, 2, 3})
    command(id, "event");
  nodes.restart("host-1", release(false));
  erase(1);
  command(2, "quit");
  BOOST_TEST(purge(3) == "2 tombstone in user;2 stateless_event in user;");
  nodes.restart("host-1", release(true)); // The remedy that the report names.
  for (const int id : {1, 2}) {
    command(id, "event");
    erase(id);
  }
  BOOST_TEST(purge(3) == "");
  BOOST_TEST(nodes.query("SELECT 1 FROM caf_gossip_events WHERE key IS NOT NULL").size() == 1U);
}

BOOST_AUTO_TEST_CASE(reports_a_reply_token_and_then_its_reply) {
  nodes.restart("host-1", release(false));
  command(1, "ask");
  erase(1);
  for (int run = 0; run < 6; ++run)
    BOOST_TEST(purge(1) == "1 tombstone in user;1 reply_token in desk;");
  nodes.call<void>(nodes.entities<int>("desk"), 9, true);
  nodes.advance(20s);
  BOOST_TEST(purge(3) == "1 tombstone in user;1 report in user;");
  BOOST_TEST(nodes.node().discard_messages({"user"}).value().discarded == 1U);
  nodes.advance(20s);
  BOOST_TEST(purge(3) == "");
}

BOOST_AUTO_TEST_CASE(finds_the_reply_tokens_in_items) {
  nodes.restart("host-1", release(false));
  for (int id = 1; id <= 120; ++id)
    nodes.call<void>(nodes.entities<int>("user"), id, std::string{"ask"});
  nodes.advance(20s);
  BOOST_TEST(nodes.query("SELECT 1 FROM caf_gossip_items WHERE name < x'01'").size() >= 120U);
  for (const int id : {1, 60, 120})
    erase(id);
  BOOST_TEST(purge(3) == "3 tombstone in user;3 reply_token in desk;");
}

BOOST_AUTO_TEST_CASE(withdraws_the_call_of_a_deleted_entity_but_not_after_quit) {
  nodes.restart("host-1", release(false));
  for (const int id : {1, 2})
    command(id, "charge");
  erase(1);
  command(2, "quit");
  BOOST_TEST(purge(1) == "2 tombstone in user;2 open_call in service:card;");
  BOOST_TEST(purge(2) == "1 tombstone in user;1 open_call in service:card;");
  BOOST_TEST(withdrawn == 1U);
  is_provider_down = false;
  nodes.advance(5min);
  BOOST_TEST(charges == 1);
  BOOST_TEST(purge(3) == "1 tombstone in user;1 report in user;");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
