// Which events reach a follower's handlers, on which hosts, and what the handlers learn of them.
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/feed/follow_table.hpp"
#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "caf_gossip/dead_letters.hpp"
#include "caf_gossip/durable_requests.hpp"
#include "caf_gossip/feed.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "caf_gossip/test_kit.hpp"
#include "seam/sending.hpp"
#include "test_seam/types.hpp"
#include "tests/support/captured_stderr.hpp"
#include "tests/support/sqlite_client.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

struct sold {
  int items = 0;
};
CAF_GOSSIP_TEST_FIELDS(sold, x.items)
CAF_GOSSIP_TEST_TYPE("till_sold", sold)

struct counted {
  int items = 0;
};
CAF_GOSSIP_TEST_FIELDS(counted, x.items)
CAF_GOSSIP_TEST_TYPE("till_counted", counted)

using store_ptr = std::shared_ptr<entity_store>;
using till_actor = caf::stateful_actor<int>;
using tally_actor = caf::stateful_actor<std::string>;
using follow_calls = std::function<expected<void>(cluster&)>;

/// The types "till" and "kiosk" add events. Entities of "tally" list the events that they handle.
struct tally_program {
  /// `label` stands for the release, and precedes each sale in the list.
  host_setup release(follow_calls follows, const std::string& label = "") {
    return [=, this](cluster& node, const store_ptr& kit_store) {
      const auto store = file ? file : kit_store;
      for (const auto* type : {"till", "kiosk"})
        BOOST_REQUIRE(node.entities<int>(type, make_till, {.store = store, .events = true}));
      const auto make = [=, this](tally_actor* self, const std::string&) {
        return make_tally(self, label);
      };
      BOOST_REQUIRE(
          node.entities<std::string>("tally", make, {.store = store, .message_attempts = 2}));
      return follows ? follows(node) : expected<void>{};
    };
  }

  /// The further arguments are those of `follow`.
  template <class... Arguments>
  static follow_calls following(const std::string& type, const std::string& id,
                                Arguments... arguments) {
    return [=](cluster& node) {
      return follow(node, type + '-' + id, node.entities<int>(type).value(),
                    node.entities<std::string>("tally").value(), id, arguments...);
    };
  }

  static caf::behavior make_till(till_actor* self, int /*id*/) {
    return {[self](int items) { add_event(self, sold{items}); },
            [self](counted event) { add_event(self, event); },
            [self](caf::put_atom) { add_event(self, caf::put_atom{}, 1, 2); },
            [self](caf::put_atom, counted event) { add_event(self, caf::put_atom{}, event); },
            [self](caf::get_atom) { add_event(self, caf::get_atom{}); },
            [](bool) { return true; }};
  }

  caf::behavior make_tally(tally_actor* self, const std::string& label) {
    auto& text = compat::state_of(self);
    return {
        [=, this, &text](int, sold event) -> caf::result<void> {
          origins.push_back(current_event(self).value());
          text += label + std::to_string(event.items) + ' ';
          return on_sale ? on_sale(self) : caf::unit;
        },
        [&text](int, caf::put_atom, int, int) { text += "put "; },
        [&text](int, caf::put_atom, counted) { text += "put-counted "; },
        [&text](int, caf::get_atom) { text += "get "; },
        [self, &text](int, entity_deleted) {
          text += current_event(self).value().source_type + "-deleted ";
        },
        [self, &text](bool) { return text + (current_event(self) ? "an event" : ""); },
        [self](bool, bool) { self->quit(); },
        [self, &text](double, bool) { text += current_event(self) ? "an event " : "response "; }};
  }

  store_ptr file;
  std::function<caf::result<void>(tally_actor*)> on_sale;
  /// Of all attempts.
  std::vector<event_origin> origins;
};

struct tally_fixture : tally_program {
  void start(const follow_calls& follows, std::size_t hosts = 1) {
    nodes = std::make_unique<test_cluster>(release(follows),
                                           test_options{hosts, add_type<sold, counted>});
  }
  void start_on_file(const follow_calls& follows) {
    file = sqlite_store::open(folder.file("tally.db")).value();
    database = std::make_unique<sqlite_client>(folder.file("tally.db"));
    start(follows);
  }

  template <class... Values>
  void tell_till(int id, Values... values) {
    nodes->call<void>(nodes->entities<int>("till"), id, values...);
    nodes->advance(100ms);
  }
  /// Leaves the event as a copy in the inbox of "all", and crashes the owner of "all".
  node_id crash_with_copy(int items) {
    auto owner = nodes->owner(tallies(), std::string{"all"});
    nodes->advance(2s);
    (void)nodes->request(nodes->entities<int>("till"), 1, items);
    while (
        nodes->query("SELECT 1 FROM caf_gossip_inbox WHERE CAST(type AS TEXT) = 'tally'").empty())
      if (!nodes->step())
        nodes->advance(1ms);
    nodes->crash(owner);
    return owner;
  }
  /// Makes the stored events look as if a release with another name for the type had added them.
  /// Both names must have the same length.
  void rename_stored(const std::string& from, const std::string& to) {
    nodes->advance(2s);
    const auto change =
        " SET payload = CAST(replace(payload, '" + from + "', '" + to + "') AS BLOB)";
    for (const std::string table : {"caf_gossip_events", "caf_gossip_inbox"})
      BOOST_REQUIRE(database->run_script(("UPDATE " + table + change).c_str()));
  }
  caf::actor tallies() { return nodes->entities<std::string>("tally"); }
  std::string tally(const std::string& id = "all") {
    nodes->advance(100ms);
    return nodes->call<std::string>(tallies(), id, true);
  }
  std::string findings() {
    std::string text;
    for (const auto& found : published_entity_findings(nodes->node()))
      text += found.what + '\n';
    return text;
  }
  std::vector<listed_message> parked() {
    return nodes->node().list_messages({"tally"}).value().messages;
  }
  void call_follow(const follow_calls& follows) {
    auto host = nodes->node("host-1");
    BOOST_REQUIRE(follows(host));
  }

  temporary_folder folder;
  std::unique_ptr<sqlite_client> database;
  std::unique_ptr<test_cluster> nodes;
};

void check_part(const std::string& text, const std::string& part) {
  BOOST_TEST(text.find(part) != std::string::npos, "'" << text << "' lacks '" << part << "'");
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(follower_handlers, tally_fixture)

BOOST_AUTO_TEST_CASE(copies_wait_on_a_host_that_does_not_follow) {
  start(following("till", "all"));
  crash_with_copy(5);
  nodes->restart("host-1", release({}, "old:"));
  nodes->advance(5min);
  BOOST_TEST((tally().empty() && origins.empty() && parked().empty()));
  check_part(findings(), "this host does not call `follow` for this entity and the type 'till'");
  call_follow(following("till", "all")); // The backoff has reached 30 s.
  BOOST_TEST(tally() == "old:5 ");
}

BOOST_AUTO_TEST_CASE(copies_wait_after_a_migration_to_a_host_that_does_not_follow) {
  start(following("till", "all"), 2);
  const auto owner = nodes->owner(tallies(), std::string{"all"});
  const node_id other = owner == "host-1" ? "host-2" : "host-1";
  nodes->restart(other, release({}, "old:"));
  BOOST_REQUIRE(crash_with_copy(5) == owner);
  nodes->advance(1min);
  BOOST_TEST((tally().empty() && origins.empty()));
  nodes->restart(owner, release(following("till", "all"), "new:"));
  nodes->advance(1min);
  BOOST_TEST(tally() == "new:5 ");
}

BOOST_AUTO_TEST_CASE(following_another_entity_or_source_type_admits_no_copy) {
  start(following("till", "all"));
  crash_with_copy(5);
  nodes->restart("host-1", release(following("kiosk", "all")));
  call_follow(following("till", "other"));
  nodes->call<void>(nodes->entities<int>("kiosk"), 1, 6);
  nodes->advance(1min);
  BOOST_TEST(tally() == "6 ");
  BOOST_TEST(tally("other") == "5 ");
}

BOOST_AUTO_TEST_CASE(a_late_follow_causes_no_warning_and_no_delay) {
  start(following("till", "all"));
  crash_with_copy(5);
  const captured_stderr output;
  nodes->restart("host-1", release({}));
  BOOST_REQUIRE(nodes->advance_until(
      [&] { return !nodes->query("SELECT 1 FROM caf_gossip_inbox WHERE attempts > 1").empty(); }));
  call_follow(following("till", "all"));
  BOOST_TEST(tally() == "5 ");
  nodes->advance(10s);
  BOOST_TEST(findings() + output.text() == "");
}

BOOST_AUTO_TEST_CASE(a_rebuild_gets_the_same_origins) {
  start(following("till", "all"));
  tell_till(1, counted{1}); // It waits, and holds only its source.
  tell_till(2, 5);
  tell_till(2, 6);
  BOOST_TEST(tally() == "5 6 ");
  const auto events = nodes->events();
  const std::vector<event_origin> wanted{{"till", 2, events.at(1).cursor},
                                         {"till", 3, events.at(2).cursor}};
  BOOST_TEST((std::exchange(origins, {}) == wanted));
  call_follow(following("till", "rebuilt"));
  nodes->advance(2s);
  BOOST_TEST((origins == wanted));
}

BOOST_AUTO_TEST_CASE(a_parked_event_is_listed_and_keeps_its_origin) {
  start(following("till", "all"));
  on_sale = [](auto*) -> caf::result<void> { throw std::runtime_error{"broken"}; };
  tell_till(1, 5);
  nodes->advance(10s);
  const auto listed = parked().at(0);
  BOOST_TEST((listed.kind == "event" && listed.message_type == "till_sold"));
  check_part(listed.content, "5");
  on_sale = {};
  BOOST_REQUIRE(nodes->node().retry_messages({"tally"}));
  nodes->advance(2s);
  BOOST_TEST(tally() == "5 ");
  BOOST_TEST((origins == std::vector<event_origin>(3, {"till", 1, nodes->events().at(0).cursor})));
}

BOOST_AUTO_TEST_CASE(continuations_have_the_origin_but_durable_responses_do_not) {
  start(following("till", "all"));
  reply_token<> token;
  on_sale = [&, this](tally_actor* self) -> caf::result<void> {
    const auto tills = cluster::of(self->system()).entities<int>("till").value();
    request_durable(self, tills, std::tuple{0.5}, 1, true);
    compat::mail(self, 1, true).request(tills, 10s).then([self, this](bool) {
      origins.push_back(current_event(self).value());
    });
    return token.defer(self);
  };
  tell_till(1, 5);
  nodes->advance(2s);
  BOOST_TEST(tally() == "5 response ");
  BOOST_TEST((origins == std::vector<event_origin>(2, {"till", 1, nodes->events().at(0).cursor})));
}

BOOST_AUTO_TEST_CASE(deletions_of_two_source_types_differ) {
  start(following("till", "all"));
  call_follow(following("kiosk", "all", event_types<counted>));
  for (const auto* type : {"kiosk", "till"}) {
    nodes->call<void>(nodes->entities<int>(type), 7, 1);
    BOOST_REQUIRE(nodes->node().delete_entity<int>(type, 7));
    nodes->advance(2s);
  }
  BOOST_TEST(tally() == "kiosk-deleted 1 till-deleted ");
}

BOOST_AUTO_TEST_CASE(copies_of_0_6_0_have_distinct_and_stable_keys) {
  start_on_file(following("till", "all"));
  on_sale = [](auto*) -> caf::result<void> { throw std::runtime_error{"broken"}; };
  tell_till(1, 5);
  tell_till(2, 6);
  nodes->advance(10s);
  BOOST_REQUIRE(database->run_script( // As in one batch.
      "UPDATE caf_gossip_inbox SET sender_tag = 77, "
      "payload = CAST(substr(payload, 1, 2) || substr(payload, 6) AS BLOB)"));
  origins.clear();
  BOOST_REQUIRE(nodes->node().retry_messages({"tally"}));
  nodes->advance(10s);
  BOOST_REQUIRE(origins.size() == 4U);
  BOOST_TEST((origins[0].position == 0 && origins[0].key != origins[1].key));
  BOOST_TEST((origins[0] == origins[2] && origins[1] == origins[3]));
}

BOOST_AUTO_TEST_CASE(unnamed_events_are_skipped_without_a_warning) {
  start(following("till", "all", event_types<sold, caf::put_atom>));
  const captured_stderr output;
  tell_till(1, counted{1});      // It has no handler.
  tell_till(1, caf::get_atom{}); // It has a handler.
  tell_till(1, caf::put_atom{});
  tell_till(1, 5);
  nodes->advance(10s);
  BOOST_TEST(tally() == "put 5 ");
  BOOST_TEST(findings() + output.text() == "");
  BOOST_TEST(nodes->query("SELECT 1 FROM caf_gossip_inbox").empty());
}

BOOST_AUTO_TEST_CASE(a_named_event_waits_for_a_handler_and_a_renamed_one_for_skip_unhandled) {
  start_on_file(following("till", "all", event_types<sold, counted>));
  tell_till(1, counted{1});
  tell_till(1, 5);
  nodes->advance(1min);
  BOOST_TEST((tally().empty() && parked().empty()));
  rename_stored("till_counted", "till_unknown");
  nodes->advance(2min);
  BOOST_TEST((tally().empty() && parked().empty()));
  check_part(findings(), "the event type 'till_unknown' is not registered");
  call_follow(
      following("till", "all", event_types<sold, counted>, follow_options{.skip_unhandled = true}));
  nodes->advance(31s);
  BOOST_TEST(tally() == "5 ");
}

BOOST_AUTO_TEST_CASE(a_new_follower_waits_at_the_earlier_name_of_a_listed_type) {
  start_on_file({});
  tell_till(1, 100);
  rename_stored("till_sold", "till_paid");
  tell_till(1, 5);
  tell_till(2, 6);
  call_follow(following("till", "all", event_types<sold>));
  nodes->advance(2min);
  BOOST_TEST(tally() == "6 ");
  check_part(findings(), "the event type 'till_paid' is not registered");
  rename_stored("till_paid", "till_sold");
  nodes->advance(1min);
  BOOST_TEST(tally() == "6 100 5 ");
}

BOOST_AUTO_TEST_CASE(a_lagging_follower_waits_at_the_new_name_after_a_rollback) {
  const auto follows = following("till", "all", event_types<sold>);
  start_on_file(follows);
  tell_till(1, 100);
  BOOST_TEST(tally() == "100 ");
  nodes->restart("host-1", release({}));
  tell_till(1, 5);
  rename_stored("till_sold", "till_sale");
  nodes->restart("host-1", release(follows));
  tell_till(1, 6);
  nodes->advance(2min);
  BOOST_TEST((tally() == "100 " && parked().empty()));
  check_part(findings(), "the event type 'till_sale' is not registered");
  rename_stored("till_sale", "till_sold");
  nodes->advance(1min);
  BOOST_TEST(tally() == "100 5 6 ");
}

BOOST_AUTO_TEST_CASE(a_listed_event_waits_if_the_type_of_a_later_value_was_renamed) {
  start_on_file({});
  tell_till(1, caf::put_atom{}, counted{1});
  tell_till(1, 5);
  rename_stored("till_counted", "till_unknown");
  call_follow(following("till", "all", event_types<sold, caf::put_atom>));
  nodes->advance(2min);
  BOOST_TEST((tally().empty() && parked().empty()));
  check_part(findings(), "'till_unknown'");
  rename_stored("till_unknown", "till_counted");
  nodes->advance(1min);
  BOOST_TEST(tally() == "put-counted 5 ");
}

BOOST_AUTO_TEST_CASE(a_typed_follower_needs_a_deletion_handler_only_if_it_names_deletions) {
  using sum_actor =
      caf::typed_actor<compat::signature_for<void, int, sold>, compat::signature_for<int, bool>>;
  const auto make = [](sum_actor::stateful_pointer<int> self, int) -> sum_actor::behavior_type {
    return {[self](int, sold event) { compat::state_of(self) += event.items; },
            [self](bool) { return compat::state_of(self); }};
  };
  start({});
  nodes->restart("host-1", [&](caf::actor_system& sys, const store_ptr& store) {
    release({})(sys, store);
    auto node = cluster::of(sys);
    const auto tills = node.entities<int>("till").value();
    const auto sums = node.entities<int>("sum", make, {.store = store}).value();
    BOOST_REQUIRE(follow<int>(node, "lenient", tills, sums, 1, event_types<sold>));
    BOOST_REQUIRE(follow<int>(node, "unlisted", tills, sums, 2, {}));
    BOOST_REQUIRE(
        follow(node, "strict", tills, any_actor{sums}, 3, event_types<sold, entity_deleted>));
  });
  tell_till(1, 5);
  BOOST_REQUIRE(nodes->node().delete_entity<int>("till", 1));
  tell_till(1, 6);
  nodes->advance(2s);
  const auto sums = nodes->entities<int, sum_actor>("sum");
  BOOST_TEST(nodes->call(sums, 1, true) == 11);
  BOOST_TEST(nodes->call(sums, 2, true) == 11);
  BOOST_TEST(nodes->call(sums, 3, true) == 5);
  const auto region = entity_services::of(nodes->system("host-1"))->entities().find("sum");
  BOOST_TEST(region->reports().skipped_events() == 1U, "only for the follower without a list");
}

BOOST_AUTO_TEST_CASE(a_follower_that_quits_is_reported_until_an_operator_dismisses_it) {
  start(following("till", "all"));
  tell_till(1, 5);
  const captured_stderr output;
  nodes->call<void>(tallies(), "all", true, true);
  tell_till(1, 6);
  nodes->restart("host-1");
  nodes->advance(1min);
  BOOST_TEST(tally() == "6 ");
  for (const auto& text : {output.text(), findings()}) {
    check_part(text, "the follower 'till-all'");
    check_part(text, "to rebuild it, call `follow` with a new name and a new entity id");
    BOOST_TEST(text.find("request_durable") == std::string::npos);
  }
  BOOST_REQUIRE(nodes->node().discard_messages({"tally", "all", parked().at(0).position}));
  nodes->advance(1min);
  BOOST_TEST(findings() == "");
}

BOOST_AUTO_TEST_CASE(the_reports_of_a_follower_that_quits_for_each_event_are_limited) {
  start(following("till", "all"));
  on_sale = [](auto* self) -> caf::result<void> {
    self->quit();
    return caf::unit;
  };
  const captured_stderr output;
  for (std::size_t count = 0; count <= detail::follow_table::quit_reports_max; ++count)
    tell_till(1, 5);
  nodes->advance(1min);
  BOOST_TEST(origins.size() == detail::follow_table::quit_reports_max + 1);
  BOOST_TEST(parked().size() == detail::follow_table::quit_reports_max);
}

BOOST_AUTO_TEST_CASE(other_deletions_are_not_reported) {
  start(following("till", "all"));
  call_follow(following("till", "recent", follow_options{.only_new_events = true}));
  tell_till(1, 5);
  const captured_stderr output;
  for (const auto* id : {"recent", "no follower"})
    nodes->call<void>(tallies(), id, true, true);
  on_sale = [](auto* self) -> caf::result<void> {
    self->quit();
    throw std::runtime_error{"rolled back"};
  };
  tell_till(1, 6);
  BOOST_REQUIRE(nodes->node().delete_entity<std::string>("tally", "all"));
  nodes->advance(1min);
  BOOST_TEST(output.text().find("quit()") == std::string::npos, output.text());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
