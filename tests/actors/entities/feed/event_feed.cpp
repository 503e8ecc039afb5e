// Events, followers and watchers, as a program sees them.
#include <chrono>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <sqlite3.h>

#include "actors/entities/feed/feed_services.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "caf_gossip/entity_context.hpp"
#include "caf_gossip/feed.hpp"
#include "caf_gossip/once.hpp"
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

bool booking_has_fee = false;

struct booking {
  int cents = 0;
  int fee = 0;
};
template <class Inspector>
auto inspect(Inspector& f, booking& x) {
  return booking_has_fee ? compat::fields(f, x, "cents", x.cents, added_in<1>("fee", x.fee, 3))
                         : compat::fields(f, x, "cents", x.cents, not_stored(x.fee));
}
CAF_GOSSIP_TEST_TYPE("feed_booking", booking)

using store_ptr = std::shared_ptr<entity_store>;
using account_actor = caf::stateful_actor<int>;
using account = participant<int, int>;
using journal_actor = caf::typed_actor<compat::signature_for<void, int, booking>,
                                       compat::signature_for<void, int, entity_deleted>,
                                       compat::signature_for<std::string, bool>>;

/// Accounts add events. The typed entity "all" follows them, and lists them as "ID:CENTS ".
struct feed_program {
  host_setup setup() {
    return [this](cluster& node, const store_ptr& store) {
      const auto make = [this](account_actor* self, int id) { return make_account(self, id); };
      const auto sources = node.entities<int>("account", make, {.store = store, .events = true});
      (void)node.entities<int>("plain", make, {.store = store}).value();
      const auto followers = node.entities<std::string>(
          "journal",
          [this](journal_actor::stateful_pointer<std::string> self, const std::string&) {
            return make_journal(compat::state_of(self));
          },
          {.store = store, .inbox_max = 160, .message_attempts = 2});
      BOOST_REQUIRE(transaction(node, "move", move, sources.value(), sources.value()));
      return follows ? follow(node, "v1", *sources, followers.value(), "all", start)
                     : expected<void>{};
    };
  }

  static expected<void> move(const account& from, const account& to, int cents) {
    add_event(from, booking{-cents});
    add_event(to, booking{cents});
    *to += cents;
    return (*from -= cents) >= 0 ? expected<void>{} : fail(errc::application_error, "overdrawn");
  }

  caf::behavior make_account(account_actor* self, int id) {
    if (id == 100 && std::exchange(compat::state_of(self), 1) == 0)
      add_event(self, booking{1});
    return {[self](int cents) {
              add_event(self, booking{cents});
              return compat::state_of(self) += cents;
            },
            [this, self](bool) { script(self); }};
  }

  journal_actor::behavior_type make_journal(std::string& lines) {
    return {[this, &lines](int id, booking event) -> caf::result<void> {
              lines += std::to_string(id) + ':' + std::to_string(event.cents + event.fee) + ' ';
              if (is_broken && event.cents == 13)
                throw std::runtime_error{"unlucky"};
              if (is_broken && event.cents == 14)
                return to_caf({errc::application_error, "unlucky"});
              if (is_broken && event.cents == 15)
                return caf::make_error(caf::sec::unexpected_message);
              return caf::unit;
            },
            [&lines](int id, entity_deleted) { lines += std::to_string(id) + ":deleted "; },
            [&lines](bool) { return lines; }};
  }

  static std::string journal_of(test_cluster& nodes, const std::string& id = "all") {
    return nodes.call(nodes.entities<std::string, journal_actor>("journal"), id, true);
  }

  std::function<void(account_actor*)> script;
  bool is_broken = true;
  bool follows = true;
  follow_options start;
};

struct watcher_log {
  std::vector<feed_event> events{};
  std::vector<watch_failed> failures{};
  const event_page* last_page = nullptr;
  /// The watcher keeps its promise.
  bool is_slow = false;
  caf::response_promise promise{};
  caf::actor actor{};
  /// The actor outlives this log.
  std::shared_ptr<void> lifetime = std::make_shared<int>();
};

struct feed_fixture : feed_program {
  feed_fixture() { booking_has_fee = false; }

  static void configure(caf::actor_system_config& cfg) {
    add_type<booking>(cfg);
    caf::put(cfg.content, "gossip.feed-retention", caf::timespan{1h});
  }

  void book(int id, int cents) { nodes.call<int>(accounts, id, cents); }
  /// Stops between the commit and the numbering.
  void begin_booking(int id, int cents) {
    nodes.run();
    (void)nodes.request(accounts, id, cents);
    while (nodes.query("SELECT 1 FROM caf_gossip_inbox").empty())
      BOOST_REQUIRE(nodes.step());
  }
  /// Returns the error of the turn.
  std::string turn(int id, std::function<void(account_actor*)> code) {
    script = std::move(code);
    return nodes.request<void>(accounts, id, true).error_text();
  }
  std::string journal(const std::string& id = "all") {
    nodes.advance(100ms);
    return journal_of(nodes, id);
  }
  std::string follow_on(const node_id& host, const std::string& name, const std::string& type,
                        const auto& id, const follow_options& options = {}) {
    auto node = nodes.node(host);
    const auto added =
        follow(node, name, node.entities<int>(type).value(),
               node.entities<std::string, journal_actor>("journal").value(), id, options);
    return added ? "" : added.error().text;
  }
  /// On the node that hosts nothing.
  void watch(watcher_log& log, const event_query& query = {}) {
    watch(nodes, nodes.store(), log, query);
  }
  static void watch(test_cluster& members, const store_ptr& store, watcher_log& log,
                    const event_query& query) {
    log.actor = members.system().spawn(
        [](caf::event_based_actor* self, watcher_log* own) -> caf::behavior {
          const std::weak_ptr<void> lifetime = own->lifetime;
          return {[=](const event_page& page) {
                    if (lifetime.expired())
                      return;
                    own->events.insert(own->events.end(), page.events.begin(), page.events.end());
                    own->last_page = &page;
                    if (own->is_slow)
                      own->promise = self->make_response_promise();
                  },
                  [=](const watch_failed& failure) {
                    if (!lifetime.expired())
                      own->failures.push_back(failure);
                  }};
        },
        &log);
    BOOST_REQUIRE(watch_events(members.node(), store, query, log.actor));
    members.run();
  }

  test_cluster nodes{setup(), {.configure = configure}};
  caf::actor accounts = nodes.entities<int>("account");
};

void check_text(const std::string& text, const std::string& part) {
  BOOST_TEST(text.find(part) != std::string::npos, "'" << text << "' lacks '" << part << "'");
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(event_feed, feed_fixture)

BOOST_AUTO_TEST_CASE(events_commit_and_roll_back_with_turns_and_transactions) {
  book(1, 50);
  check_text(turn(1,
                  [](auto* self) {
                    add_event(self, booking{7});
                    context_of(self).abort("no");
                  }),
             "no");
  check_text(turn(1,
                  [](auto* self) {
                    add_event(self, booking{8});
                    self->quit();
                    throw std::runtime_error{"thrown"};
                  }),
             "thrown");
  check_text(nodes.request(nodes.transaction("move"), 1, 2, 51).error_text(), "overdrawn");
  nodes.call(nodes.transaction("move"), 1, 2, 20);
  BOOST_TEST(journal() == "1:50 1:-20 2:20 ");
  turn(100, [](auto* self) { when_durable(self).then([self] { add_event(self, booking{2}); }); });
  BOOST_TEST(journal() == "1:50 1:-20 2:20 100:1 100:2 ", "from a factory and a continuation");

  const auto all = nodes.events();
  const auto own = nodes.events({.after = all.at(0).cursor, .type = "account", .id = 1});
  BOOST_TEST((all.size() == 5U && own == std::vector{all.at(1)}));
  BOOST_TEST((own[0].position == 2 && own[0].id == "1" && own[0].name == "feed_booking"));
  check_text(own[0].json, "-20");
  BOOST_TEST(event_values(nodes.system(), own[0]).value().get_as<booking>(1).cents == -20);
  BOOST_TEST(nodes.events({.type = "plain"}).empty());
  BOOST_TEST(feed_head(nodes.store()).value() == all.back().cursor);
}

BOOST_AUTO_TEST_CASE(each_deletion_is_one_event) {
  const auto quit = [](auto* self) { self->quit(); };
  book(1, 5);
  book(2, 0); // These three keep their default states.
  nodes.call(nodes.transaction("move"), 3, 4, 0);
  const auto before = journal();
  nodes.crash_all();
  nodes.restart_all();
  for (int repetition = 0; repetition < 2; ++repetition) {
    BOOST_REQUIRE(nodes.node().delete_entity<int>("account", 1));
    turn(2, quit);
    turn(3, quit);
  }
  turn(5, [](auto* self) {
    add_event(self, booking{9});
    self->quit();
  });
  nodes.advance(2s);
  BOOST_TEST(journal() == before + "1:deleted 2:deleted 3:deleted 5:9 5:deleted ");
  BOOST_TEST(nodes.events().back().is_deletion);
}

BOOST_AUTO_TEST_CASE(a_typed_source_can_have_a_struct_as_its_id) {
  using meter = caf::typed_actor<compat::signature_for<void, bool>>;
  const auto make = [](meter::stateful_pointer<int> self, booking) -> meter::behavior_type {
    return {[self](bool) { add_event(self, caf::put_atom{}, 1.5); }};
  };
  const auto meters =
      nodes.node().entities<booking>("meter", make, {.store = nodes.store(), .events = true});
  nodes.call(meters.value(), booking{7}, true);
  BOOST_REQUIRE(nodes.node().delete_entity<booking>("meter", {7}));
  const auto events = nodes.events({.type = "meter", .id = nodes.events().at(0).id});
  check_text(events.at(0).name, "put");
  const auto deletion = event_values(nodes.system(), events.at(1)).value();
  BOOST_REQUIRE((deletion.match_elements<booking, entity_deleted>()));
  BOOST_TEST(deletion.get_as<booking>(0).cents == 7);
  BOOST_TEST(journal() == "");
}

BOOST_AUTO_TEST_CASE(a_failing_event_holds_only_its_source) {
  for (const int id : {13, 14, 15}) {
    book(id, id);
    book(id, 1);
  }
  nodes.advance(20s);
  nodes.restart_all();
  book(2, 2);
  nodes.advance(20s);
  BOOST_TEST(journal() == "2:2 ");
  const auto parked = nodes.node().list_messages({"journal"}).value().messages;
  BOOST_REQUIRE(parked.size() == 2U);
  BOOST_TEST((parked[1].kind == "event" && parked[1].sender_id == "14"));
  check_text(parked[1].last_error, "unlucky");
  BOOST_REQUIRE(nodes.node().discard_messages({"journal", "all", parked[0].position}));
  BOOST_TEST(journal() == "2:2 13:1 ");
  is_broken = false;
  BOOST_REQUIRE(nodes.node().retry_messages({"journal"}));
  nodes.advance(31s);
  check_text(journal(), "14:14 14:1 ");
  check_text(journal(), "15:15 15:1 ");
}

BOOST_AUTO_TEST_CASE(deleting_a_follower_returns_no_event) {
  book(1, 14);
  nodes.advance(5s);
  const auto changes = nodes.node().delete_with_inbox(
      {select_entity<std::string>("journal", "all")}, inbox_disposal::return_to_senders);
  BOOST_TEST((changes.value().discarded == 1U && changes->returned == 0U));
}

BOOST_AUTO_TEST_CASE(an_unhandled_event_is_skipped_only_on_request) {
  const auto owner = nodes.owner(nodes.entities<std::string, journal_actor>("journal"), "all");
  follows = false;
  nodes.restart(owner);
  turn(1, [](auto* self) { add_event(self, "note", 5); });
  book(1, 2);
  nodes.advance(5s);
  BOOST_TEST(journal() == "");
  BOOST_TEST(follow_on(owner, "v1", "account", "all") == "");
  nodes.advance(5s);
  BOOST_TEST(journal() == "");
  BOOST_TEST(follow_on(owner, "v1", "account", "all", {.skip_unhandled = true}) == "");
  nodes.advance(10s);
  BOOST_TEST(journal() == "1:2 ");
  const auto region = entity_services::of(nodes.system(owner))->entities().find("journal");
  BOOST_TEST(region->reports().skipped_events() == 1U);
  BOOST_TEST(nodes.events().at(0).json == R"(["note",5])");
}

BOOST_AUTO_TEST_CASE(a_rebuild_upgrades_old_events_through_a_short_inbox) {
  std::string wanted;
  turn(1, [&](auto* self) {
    for (int cents = 100; cents < 400; ++cents) {
      add_event(self, booking{cents});
      wanted += "1:" + std::to_string(cents + 3) + ' ';
    }
  });
  nodes.advance(10s);
  booking_has_fee = true;
  BOOST_TEST(follow_on("host-1", "v2", "account", "rebuilt") == "");
  BOOST_TEST(follow_on("host-1", "v3", "account", "late", {.only_new_events = true}) == "");
  while (nodes.step())
    BOOST_REQUIRE(nodes.query("SELECT 1 FROM caf_gossip_inbox").size() < 20U);
  book(1, 7);
  nodes.advance(10s);
  BOOST_TEST(journal("rebuilt") == wanted + "1:7 ");
  BOOST_TEST(journal("late") == "1:7 ");
}

BOOST_AUTO_TEST_CASE(watchers_get_stored_and_new_events_without_a_poll) {
  book(1, 1);
  book(2, 2);
  watcher_log all;
  watcher_log single;
  watch(all, {.after = nodes.events().at(0).cursor});
  watch(single, {.type = "account", .id = 1});
  nodes.advance(2s);
  for (int id = 1; id <= 8; ++id) {
    book(id, 3);
    nodes.run();
    BOOST_TEST(all.events.back().position == 2 + id);
  }
  book(1, 4);
  begin_booking(1, 5);
  nodes.crash_all();
  nodes.restart_all();
  nodes.advance(2s);
  BOOST_TEST(all.events.size() == 11U);
  BOOST_TEST((single.events == nodes.events({.type = "account", .id = "1"})));
}

BOOST_AUTO_TEST_CASE(equal_watches_share_their_pages) {
  std::vector<watcher_log> logs(3);
  watch(logs[0], {.type = "account", .id = 1});
  watch(logs[1], {.type = "account", .id = 2});
  watch(logs[2], {.type = "account", .id = 1});
  nodes.call(nodes.transaction("move"), 1, 2, 0);
  nodes.advance(2s);
  BOOST_TEST((logs[0].events.at(0).id == "1" && logs[1].events.at(0).id == "2"));
  BOOST_TEST((logs[0].last_page == logs[2].last_page));
}

BOOST_AUTO_TEST_CASE(a_restore_fails_watches_and_adds_followers_again) {
  start.only_new_events = true;
  const temporary_folder folder;
  const auto path = folder.file("feed.db");
  const store_ptr file = sqlite_store::open(path).value();
  test_cluster restored{[&](caf::actor_system& sys, const store_ptr&) { setup()(sys, file); },
                        {1, configure}};
  const auto sources = restored.entities<int>("account");
  watcher_log log;
  watch(restored, file, log, {});
  restored.call(sources, 1, 5);
  restored.advance(30min); // The file's clock is real, and must not get ahead.
  sqlite3* database = nullptr;
  sqlite3_open(path.c_str(), &database);
  BOOST_TEST(sqlite3_exec(database,
                          "DELETE FROM caf_gossip_followers; DELETE FROM caf_gossip_events",
                          nullptr, nullptr, nullptr)
             == SQLITE_OK);
  sqlite3_close(database);
  restored.call(sources, 1, 6);
  restored.advance(3s);
  BOOST_TEST(journal_of(restored) == "1:5 1:6 ");
  BOOST_TEST((log.events.size() == 1U && log.failures.size() == 1U));
}

BOOST_AUTO_TEST_CASE(a_slow_watcher_has_one_page_and_misses_nothing) {
  watcher_log slow{.is_slow = true};
  watcher_log fast;
  watch(slow, {.page_size = 1});
  watch(fast);
  for (int id = 1; id <= 5; ++id) { // They exceed the shared tail.
    turn(id, [](auto* self) { add_event(self, std::string(600'000, 'x')); });
    nodes.advance(1s);
  }
  BOOST_TEST((slow.events.size() == 1U && fast.events.size() == 5U));
  slow.promise.deliver(true);
  nodes.run();
  BOOST_TEST(slow.events.size() == 2U);
  slow.is_slow = false;
  slow.promise.deliver(true);
  nodes.run();
  BOOST_TEST((slow.events == fast.events));

  slow.is_slow = true;
  book(1, 1);
  nodes.advance(1s);
  slow.promise.deliver(to_caf({errc::application_error, "enough"}));
  book(1, 2);
  nodes.advance(2s);
  BOOST_TEST((slow.events.size() == 6U && fast.events.size() == 7U));
}

BOOST_AUTO_TEST_CASE(a_host_without_the_option_is_reported) {
  const captured_stderr output;
  nodes.advance(1min);
  nodes.advance(1min);
  nodes.advance(1min);
  BOOST_TEST(output.text() == "");
  nodes.restart("host-2", [](cluster& node, const store_ptr& store) {
    return node.entities<int>("account", [](account_actor*, int) { return caf::behavior{}; },
                              {.store = store});
  });
  nodes.advance(1min);
  nodes.advance(1min);
  check_text(output.text(), "'host-2' of the entity type 'account' adds no events");
}

BOOST_AUTO_TEST_CASE(watches_are_limited_and_end_with_their_actor) {
  watcher_log first;
  watch(first);
  compat::send_exit(first.actor);
  std::size_t count = 1;
  while (watch_events(nodes.node(), nodes.store(), {}, first.actor))
    BOOST_REQUIRE(++count <= detail::feed_services::watches_max);
  BOOST_TEST(count == detail::feed_services::watches_max);
  nodes.run();
  watcher_log second;
  watch(second);
}

BOOST_AUTO_TEST_CASE(an_outage_delays_watchers_and_followers) {
  store_ptr connection;
  nodes.restart("host-1", [&](caf::actor_system& sys, const store_ptr& store) {
    setup()(sys, connection = store);
  });
  std::size_t seen = 0;
  const auto watcher = nodes.system("host-1").spawn(
      [](caf::event_based_actor*, std::size_t* count) -> caf::behavior {
        return {[count](const event_page& page) { *count += page.events.size(); }};
      },
      &seen);
  book(1, 1);
  begin_booking(1, 2);
  nodes.fail_store();
  BOOST_REQUIRE(watch_events(nodes.node("host-1"), connection, {.type = "account"}, watcher));
  nodes.advance(3s);
  BOOST_TEST(seen == 0U);
  nodes.heal_store();
  nodes.advance(10s);
  BOOST_TEST((seen == 2U && journal() == "1:1 1:2 "));
}

BOOST_AUTO_TEST_CASE(old_events_expire_and_their_cursors_fail) {
  for (const int cents : {1, 2, 3})
    book(1, cents);
  const auto cursor = nodes.events().at(0).cursor;
  nodes.advance(59min);
  BOOST_TEST(nodes.events().size() == 3U);
  nodes.advance(2min);
  BOOST_TEST(nodes.events().size() == 1U);
  BOOST_TEST((read_events(nodes.store(), {cursor}).error().code == errc::state_not_found));
  watcher_log expired;
  watcher_log foreign;
  watch(expired, {cursor});
  watch(foreign, {"3-1"});
  nodes.advance(3s);
  BOOST_REQUIRE(expired.failures.size() == 1U);
  check_text(expired.failures[0].text, "expired");
  check_text(foreign.failures.at(0).text, "another history");
}

BOOST_AUTO_TEST_CASE(one_host_reports_the_feed_also_if_the_elected_host_does_not) {
  const auto reporters = [this] {
    nodes.advance(25s);
    auto reports = nodes.node().get_merged_map_state("caf.feed").value();
    std::string hosts;
    for (const auto& [host, report] : reports["account"])
      hosts += host;
    return hosts;
  };
  book(1, 5);
  BOOST_TEST(reporters() == "host-1");
  const auto owner =
      entity_services::of(nodes.system("host-1"))->entities().find("account")->owner("");
  BOOST_REQUIRE(owner != "host-1");
  // Its program has no events, so it never polls the feed.
  nodes.restart("host-1", [this](cluster& node, const store_ptr& store) {
    const auto make = [this](account_actor* self, int id) { return make_account(self, id); };
    return node.entities<int>("account", make, {.store = store});
  });
  BOOST_TEST(reporters() == owner.value());
}

BOOST_AUTO_TEST_CASE(each_wrong_use_is_explained) {
  check_text(nodes.request(nodes.entities<int>("plain"), 1, 5).error_text(),
             "set entity_options::events");
  check_text(turn(1, [](auto* self) { add_event(self, entity_deleted{}); }), "call quit()");
  check_text(turn(1, [this](auto* self) { add_event(self, accounts); }), "cannot add an event");
  check_text(turn(1, [](auto* self) { add_event(self, std::string(4U << 20U, 'x')); }), "limit");
  turn(1, [this](auto* self) {
    check_text(watch_events(cluster::of(self->system()), nodes.store(), {}, self).error().text,
               "call `follow`");
  });
  const auto make = [](account_actor*, int) { return caf::behavior{}; };
  for (const auto& store : {store_ptr{}, nodes.store()})
    check_text(nodes.node()
                   .entities<int>("late", make, {.store = store, .save_after = 1s, .events = true})
                   .error()
                   .text,
               "without `save_after`");
  check_text(follow_on("host-1", "v2", "plain", "all"), "set entity_options::events");
  check_text(follow_on("host-1", "v2", "account", 7), "key type");
  check_text(follow_on("host-1", "v1", "account", "other"), "use a new name");
  check_text(follow_on("caller", "v2", "account", "all"), "on the hosts");
  check_text(follow(nodes.node(), "v2", once(accounts), accounts, 1).error().text, "`entities`");
  const auto read = [&](const event_query& query) {
    const auto page = read_events(nodes.store(), query);
    return page ? "" : page.error().text;
  };
  for (const auto* cursor : {"7", "7-", "-1-2", "1-2x", "99999999999999999999-1"})
    check_text(read({cursor}), "invalid cursor");
  check_text(read({.id = 7}), "needs its type");
  check_text(read({.type = "acount"}), "no entity type");
  check_text(read({.type = "account", .id = "seven"}), "expected an integer");
  check_text(read({.page_size = 0}), "1 to 1000");
  BOOST_TEST((!read_events(nullptr) && nodes.events().empty()));
}

BOOST_FIXTURE_TEST_CASE(inbox_max_limits_the_unnumbered_events, feed_program) {
  const temporary_folder folder;
  const store_ptr file = sqlite_store::open(folder.file("feed.db")).value();
  const auto make = [this](account_actor* self, int id) { return make_account(self, id); };
  const auto host = [&](cluster& node, const store_ptr&) {
    BOOST_REQUIRE(
        node.entities<int>("account", make, {.store = file, .inbox_max = 4, .events = true}));
  };
  test_cluster nodes{host, {1, add_type<booking>}};
  const auto accounts = nodes.entities<int>("account");
  sqlite_client database{folder.file("feed.db")};
  BOOST_REQUIRE(database.run_script("CREATE TRIGGER stall BEFORE INSERT ON caf_gossip_events "
                                    "BEGIN SELECT raise(ABORT, 'stalled'); END"));
  for (int count = 0; count < 4; ++count) {
    nodes.call<int>(accounts, 1, 1);
    nodes.advance(1s);
  }
  check_text(nodes.request(accounts, 1, 1).error_text(), "wait to be numbered; inbox_max is 4");
  BOOST_REQUIRE(database.run_script("DROP TRIGGER stall"));
  nodes.advance(5s);
  BOOST_TEST(nodes.call<int>(accounts, 1, 1) == 5);
  nodes.advance(1s);
  BOOST_TEST(read_events(file).value().events.size() == 5U);
}

BOOST_FIXTURE_TEST_CASE(a_follower_is_exact_after_a_crash_at_each_step, feed_program) {
  const auto test = [](test_cluster& nodes) {
    nodes.call<int>(once(nodes.entities<int>("account")), 1, 5);
    nodes.end_faults();
    require_equal("the journal", journal_of(nodes), "1:5 ");
    require_equal("the events", nodes.events().size(), 1);
  };
  const auto sweep = crash_after_each_step(setup(), test, {1, add_type<booking>});
  BOOST_TEST(sweep.steps >= 8U, "both commits, the numbering and the delivery: " << sweep.steps);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
