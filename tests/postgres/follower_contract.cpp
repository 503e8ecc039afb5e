// The cursors of followers and the retention, on SQLite and on PostgreSQL.
#include <array>
#include <atomic>
#include <chrono>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/feed/feed_expiry.hpp"
#include "caf_gossip/postgres_store.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "tests/support/feed_probe.hpp"
#include "tests/support/postgres/primary_server.hpp"
#include "tests/support/sqlite_client.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;
using detail::feed_follower, detail::feed_store, detail::follower_change, detail::follower_state;

const row_id anna{"account", "anna"};
const row_id bob{"account", "bob"};
const row_id order{"order", "7"};
const feed_follower totals{"totals", "account", {"sum", "all"}};
const feed_follower revenue{"revenue", totals.source_type, totals.target};

bool adds(const feed_probe& probe, const feed_follower& follower, follower_change change,
          std::int64_t position = 0) {
  return test::value_or_throw(probe.followers.add(follower, position)) == change;
}

follower_state state_of_totals(const feed_probe& probe) {
  return test::value_or_throw(probe.followers.find(totals)).value().state;
}

std::size_t expire_all(const feed_probe& probe) {
  return test::value_or_throw(probe.feed.expire(INT64_MAX)).events;
}

/// Handles the copies as the entity would, and returns their names.
std::string consume(const feed_probe& probe, const std::string& held_source = "") {
  auto turn = probe.change(totals.target, "");
  auto copies = probe.inbox(totals.target);
  std::erase_if(copies, [&](const inbox_message& copy) { return copy.sender.key == held_source; });
  for (const auto& copy : copies)
    turn.consumed.insert(copy.id);
  if (!copies.empty())
    probe.commit({turn});
  return feed_probe::names_of(copies);
}

std::string catch_up(const feed_probe& probe, std::size_t inbox_max = 100'000,
                     const std::string& held_source = "") {
  for (std::string names;;) {
    const auto progress = test::value_or_throw(deliver_events(probe.feed, totals, inbox_max));
    names += consume(probe, held_source);
    if (progress.events + progress.skipped == 0)
      return names;
  }
}

void erase_state(const feed_probe& probe) {
  auto deletion = probe.change(totals.target, "");
  deletion.row.state.clear();
  probe.commit({deletion});
}

void mark_first_copy(const feed_probe& probe, message_mark mark) {
  const mark_change change{totals.target, probe.inbox(totals.target).at(0).id, mark};
  BOOST_REQUIRE(probe.transactional().mark_messages({&change, 1}));
}

void check_rename(const feed_probe& probe) {
  BOOST_TEST(adds(probe, totals, follower_change::added));
  probe.add(anna, "ab");
  BOOST_TEST(catch_up(probe) == "ab");
  BOOST_TEST(adds(probe, revenue, follower_change::renamed));
  probe.add(anna, "c");
  BOOST_TEST(catch_up(probe) == "c", "a host that has the old name still delivers");
  BOOST_TEST((probe.followers.drop("totals") && !probe.followers.drop("totals")), "a former name");
  BOOST_TEST(probe.status().followers.at(0).name == "revenue");

  BOOST_REQUIRE(probe.followers.drop("revenue"));
  probe.add(anna, "d");
  BOOST_TEST(adds(probe, totals, follower_change::resumed));
  BOOST_TEST(catch_up(probe) == "d");

  // The old name goes to another entity, and the release is rolled back.
  BOOST_TEST(adds(probe, revenue, follower_change::renamed));
  BOOST_TEST(adds(probe, {"totals", "order", {"sum", "orders"}}, follower_change::added));
  BOOST_TEST(adds(probe, totals, follower_change::none));
  BOOST_TEST((probe.status().followers.size() == 2U && catch_up(probe).empty()));
  BOOST_TEST(mentions(error_text(probe.followers.add({"\xff"}, 0)), "bytes of UTF-8"));
}

/// 0.6.0 has kept a row for each name.
void check_rows_of_earlier_names(const feed_probe& probe) {
  BOOST_REQUIRE(probe.followers.add(totals, 0));
  probe.add(anna, "ab");
  BOOST_TEST(catch_up(probe) == "ab");
  probe.sql(
      "INSERT INTO caf_gossip_followers (name, source_type, target_type, target_key, is_dropped) "
      "SELECT 'revenue', source_type, target_type, target_key, 1 FROM caf_gossip_followers");
  BOOST_TEST(mentions(error_text(probe.followers.move("revenue", 0)), "would repeat"));
  BOOST_TEST(adds(probe, revenue, follower_change::none));
  BOOST_REQUIRE(probe.followers.drop("totals"));
  probe.add(anna, "c");
  BOOST_TEST(adds(probe, revenue, follower_change::resumed));
  BOOST_TEST(catch_up(probe) == "c");

  // Its deletions leave no mark, so the entity could also be one that stores nothing.
  BOOST_REQUIRE(probe.followers.drop("totals"));
  erase_state(probe);
  for (const auto& follower : {totals, feed_follower{"third", totals.source_type, totals.target}})
    BOOST_TEST((adds(probe, follower, follower_change::none) && catch_up(probe).empty()));
  BOOST_REQUIRE(probe.followers.move("totals", 0, true));
  BOOST_TEST(catch_up(probe) == "abc");
}

void check_drop_with_a_loss(const feed_probe& probe) {
  BOOST_REQUIRE(probe.followers.add(totals, 0));
  probe.add(anna, "a");
  catch_up(probe);
  probe.add(anna, "b");
  BOOST_REQUIRE(probe.deliver(totals) == 1 && probe.followers.drop("totals"));
  for (const auto& follower : {totals, revenue})
    BOOST_TEST((adds(probe, follower, follower_change::none) && catch_up(probe).empty()));
  BOOST_CHECK(state_of_totals(probe) == follower_state::incomplete);
  erase_state(probe); // Like a follower that stores nothing, and only makes calls.
  BOOST_TEST(
      mentions(error_text(probe.followers.move("totals", feed_store::at_resume)), "cannot resume"));
}

void check_deletion(const feed_probe& probe) {
  const auto& followers = probe.followers;
  const detail::followed_sources running{{"account"}, {"order"}};
  BOOST_REQUIRE(followers.add(totals, 0) && followers.add({"orders", "order", totals.target}, 0));
  probe.add(anna, "ab");
  catch_up(probe);
  BOOST_REQUIRE(followers.begin_deletion(totals.target, running));
  probe.add(anna, "c");
  BOOST_TEST((adds(probe, totals, follower_change::none) && !followers.move("totals", 0, true)),
             "the state still exists");
  BOOST_TEST((probe.status().followers.at(0).name == "orders" && catch_up(probe).empty()));
  erase_state(probe);
  BOOST_REQUIRE(followers.end_deletion(totals.target, running));
  BOOST_TEST(adds(probe, totals, follower_change::none), "it waits for the operator's move");
  BOOST_TEST(mentions(error_text(followers.move("totals", 2)), "cannot resume there"));
  BOOST_TEST((followers.drop("totals") && adds(probe, totals, follower_change::restarted)));
  BOOST_TEST(catch_up(probe) == "abc");

  BOOST_REQUIRE(followers.begin_deletion(totals.target, {})
                && followers.move("totals", feed_store::at_head));
  BOOST_REQUIRE(followers.end_deletion(totals.target, {}));
  BOOST_TEST((state_of_totals(probe) == follower_state::incomplete), "it was moved too early");
  erase_state(probe);
  BOOST_REQUIRE(followers.end_deletion(totals.target, {})
                && followers.begin_deletion(totals.target, {}));
  BOOST_TEST(adds(probe, totals, follower_change::none), "a second deletion is under way");
  BOOST_REQUIRE(followers.end_deletion(totals.target, {}));
  BOOST_TEST(expire_all(probe) == 2U);
  BOOST_TEST(adds(probe, totals, follower_change::none));
  BOOST_TEST(mentions(error_text(followers.move("totals", 0)), "has expired"));
  BOOST_CHECK(state_of_totals(probe) == follower_state::retired);
}

void check_purge_after_a_drop(const feed_probe& probe) {
  BOOST_REQUIRE(probe.followers.add(totals, 0));
  probe.add(anna, "a");
  BOOST_REQUIRE(catch_up(probe) == "a" && probe.followers.drop("totals"));
  probe.add(anna, "X");
  purge_result outcome;
  BOOST_REQUIRE(probe.feed.erase("account", 0ms, std::atomic<bool>{}, outcome));
  BOOST_TEST((outcome.erased_events == 2 && adds(probe, totals, follower_change::none)));
  BOOST_CHECK(state_of_totals(probe) == follower_state::incomplete);
}

void check_expired_history(const feed_probe& probe) {
  probe.add(anna, "abc");
  BOOST_TEST(expire_all(probe) == 2U);
  BOOST_TEST(mentions(error_text(probe.followers.add(totals, 0)), "up to position 2 have expired"));
  BOOST_TEST(probe.status().followers.empty());
  BOOST_TEST(adds(probe, {"new type", "order", totals.target}, follower_change::added));
  BOOST_TEST(adds(probe, totals, follower_change::added, feed_store::at_start));
  BOOST_TEST(catch_up(probe) == "c");

  BOOST_REQUIRE(probe.followers.drop("totals"));
  probe.add(anna, "de");
  expire_all(probe);
  BOOST_TEST((adds(probe, totals, follower_change::none) && catch_up(probe).empty()));
}

void check_idle_followers(const feed_probe& probe) {
  const feed_follower dropped{"dropped", "account", {"sum", "old"}};
  BOOST_REQUIRE(probe.followers.add(totals, 0)
                && probe.followers.add(dropped, feed_store::at_head));
  BOOST_REQUIRE(probe.followers.drop("dropped"));
  probe.add(order, "ooo");
  const auto idle = probe.status().followers.at(0);
  BOOST_TEST((!idle.has_work() && idle.read_up_to == 3 && probe.deliver(totals) == 0));
  BOOST_TEST(probe.sql("SELECT max(position) FROM caf_gossip_followers") == "0");
  probe.add(anna, "a");
  probe.add(order, "oo");
  BOOST_TEST(expire_all(probe) == 3U, "up to the first event that a follower needs");
  BOOST_TEST(catch_up(probe) == "a");
  BOOST_TEST(adds(probe, dropped, follower_change::resumed, feed_store::at_head));
  BOOST_TEST(probe.deliver(dropped) == 1U);
}

void check_held_source(const feed_probe& probe) {
  constexpr std::size_t inbox_max = 800; // A window of 50, and a share of 6.
  BOOST_REQUIRE(probe.followers.add(totals, 0));
  probe.add(anna, "ab");
  probe.deliver(totals, inbox_max);
  mark_first_copy(probe, message_mark::parked);
  std::string held = "ab";
  for (const char name : {'c', 'd', 'e'}) {
    probe.add(order, "o");
    probe.add(anna, std::string(1500, name));
    probe.add(bob, std::string(20, 'x') + 'y');
    held += std::string(1500, name);
    BOOST_TEST(catch_up(probe, inbox_max, anna.key) == std::string(20, 'x') + 'y');
  }
  BOOST_TEST(probe.inbox(totals.target).size() == 6U);
  const auto lagging = probe.status().followers.at(0);
  BOOST_TEST((lagging.read_up_to == 7 && lagging.lag_ms && lagging.cursor.stamp < 0));
  BOOST_TEST(mentions(error_text(probe.followers.move("totals", 8)), "no single position"));
  BOOST_TEST(mentions(error_text(probe.followers.move("totals", 0)), "--repeat"));
  BOOST_TEST(expire_all(probe) == 7U);
  BOOST_TEST(probe.sql("SELECT count(*) FROM caf_gossip_followers") == "2");

  mark_first_copy(probe, message_mark::none);
  probe.add(bob, "z");
  BOOST_TEST(consume(probe) == held.substr(0, 6));
  probe.deliver(totals, inbox_max);
  auto handled = consume(probe);
  BOOST_TEST(handled == std::string(25, 'c') + 'z', "other sources do not wait for the catch-up");
  handled = held.substr(0, 31) + catch_up(probe, inbox_max);
  BOOST_CHECK(handled == held);
  BOOST_CHECK(probe.status().followers.at(0).cursor == probe.status().head);
  BOOST_TEST(probe.sql("SELECT count(*) FROM caf_gossip_followers") == "1");
}

void check_held_sources_at_the_limits(const feed_probe& probe) {
  constexpr std::size_t inbox_max = 800;
  const std::string shift_time = "UPDATE caf_gossip_inbox SET sent_at = sent_at ";
  BOOST_REQUIRE(probe.followers.add(totals, 0));
  probe.add(anna, std::string(500, 'a'));
  BOOST_TEST(probe.deliver(totals, inbox_max) == 50U);
  probe.sql(shift_time + "+ 3600000");
  BOOST_TEST(probe.deliver(totals, inbox_max) == 0U);
  probe.sql(shift_time + "- 3610001");
  BOOST_TEST(probe.deliver(totals, inbox_max) == 0U);
  BOOST_TEST(probe.status().followers.at(0).cursor.stamp < 0);

  probe.add(bob, "b");
  BOOST_TEST(probe.deliver(totals, 2 * inbox_max) == 1U);
  probe.sql("DELETE FROM caf_gossip_inbox");
  BOOST_REQUIRE(probe.followers.drop("totals"));
  BOOST_TEST((adds(probe, totals, follower_change::none) && !probe.followers.move("totals", 400)));
  BOOST_REQUIRE(probe.followers.move("totals", feed_store::at_head));
  BOOST_TEST((catch_up(probe).empty() && probe.followers.move("totals", feed_store::at_head)));
  BOOST_TEST(probe.sql("SELECT count(*) FROM caf_gossip_followers") == "1");
}

/// Runs the expiry of a host, with a retention of an hour.
struct expiring_host {
  /// Returns the retained events.
  std::string run_for(std::chrono::minutes span) {
    for (const auto end = now + span;; now += 1min) {
      test::value_or_throw(expiry.run(now));
      if (now == end)
        return probe.pages();
    }
  }

  const feed_probe& probe;
  detail::feed_expiry expiry{probe.feed, 1h};
  time_point now{1h};
};

constexpr const char* year_ms = "31536000000";

void shift_event_times(const feed_probe& probe, const std::string& shift, int first_position) {
  probe.sql("UPDATE caf_gossip_events SET time_ms = time_ms " + shift
            + " WHERE position >= " + std::to_string(first_position));
}

void check_wrong_clocks(const feed_probe& probe) {
  BOOST_REQUIRE(probe.feed.prepare());
  expiring_host host{probe};
  host.run_for(1min);
  probe.add(anna, "aa"); // By a clock that is a year ahead.
  shift_event_times(probe, std::string{"+ "} + year_ms, 1);
  host.run_for(30min);
  probe.add(anna, "bbb"); // By a clock that is a year behind, or read by one that is ahead.
  shift_event_times(probe, std::string{"- "} + year_ms, 3);
  BOOST_TEST(host.run_for(28min) == "aabbb");
  BOOST_TEST(host.run_for(3min) == "bbb");
  BOOST_TEST(host.run_for(26min) == "bbb");

  probe.sql(std::string{"UPDATE caf_gossip_followers SET stamp = stamp - "} + year_ms);
  probe.add(anna, "cc");
  host.run_for(0min);
  probe.sql(std::string{"UPDATE caf_gossip_followers SET stamp = stamp - "} + year_ms);
  expiring_host restarted{probe};
  BOOST_TEST(restarted.run_for(1min) == "cc", "the downtime counts for some minutes");
  BOOST_TEST(restarted.run_for(55min) == "cc");
  BOOST_TEST(restarted.run_for(6min) == "c");
}

void check_several_expiring_hosts(const feed_probe& probe) {
  probe.add(anna, "ab");
  std::array hosts{expiring_host{probe}, expiring_host{probe}, expiring_host{probe}};
  const auto run_for = [&](int minutes) {
    for (int minute = 0; minute < minutes; ++minute)
      for (auto& host : hosts)
        test::value_or_throw(host.expiry.run(host.now += 1min));
    return probe.pages();
  };
  BOOST_TEST(run_for(59) == "ab");
  BOOST_TEST(run_for(3) == "b");
}

/// As after an upgrade from 0.6.0, or when the retention is first set.
void check_first_expiry(const feed_probe& probe) {
  probe.add(anna, "aabbcc");
  shift_event_times(probe, "- 7200000", 1);
  shift_event_times(probe, "+ 5400000", 3);
  shift_event_times(probe, "+ 1800000", 5);
  expiring_host host{probe};
  BOOST_TEST(host.run_for(0min) == "bbcc");
  BOOST_TEST(host.run_for(31min) == "cc");
}

void check_lag_behind_a_future_event(const feed_probe& probe) {
  BOOST_REQUIRE(probe.followers.add(totals, 0));
  probe.add(anna, "ab");
  shift_event_times(probe, std::string{"+ "} + year_ms, 1);
  BOOST_TEST(expiring_host{probe}.run_for(90min) == "ab");
  BOOST_TEST(probe.status().followers.at(0).lag_ms.value() >= 3'600'000);
  BOOST_TEST(!probe.followers.drop(std::string{detail::timeline_note}));
}

constexpr std::array follower_checks{check_rename,
                                     check_rows_of_earlier_names,
                                     check_drop_with_a_loss,
                                     check_deletion,
                                     check_purge_after_a_drop,
                                     check_expired_history,
                                     check_idle_followers,
                                     check_held_source,
                                     check_held_sources_at_the_limits,
                                     check_wrong_clocks,
                                     check_several_expiring_hosts,
                                     check_first_expiry,
                                     check_lag_behind_a_future_event};

} // namespace

BOOST_AUTO_TEST_SUITE(follower_contract)

BOOST_AUTO_TEST_CASE(holds_on_sqlite) {
  for (const auto check : follower_checks) {
    const temporary_folder folder;
    const auto path = folder.file("feed.db");
    check({as_conditional(sqlite_store::open(path)),
           [&](const std::string& sql) { return sqlite_client{path}.run(sql); }});
  }
}

BOOST_FIXTURE_TEST_CASE(holds_on_postgres, primary_server) {
  for (const auto check : follower_checks) {
    server.sql(
        "SET client_min_messages = warning; DROP SCHEMA public CASCADE; CREATE SCHEMA public");
    check({as_conditional(postgres_store::open(server.connection_string(), {patience})),
           [this](const std::string& sql) { return server.sql(sql); }});
  }
}

BOOST_FIXTURE_TEST_CASE(a_name_need_not_be_ascii_in_a_latin1_database, primary_server) {
  server.sql("CREATE DATABASE latin ENCODING 'LATIN1' LOCALE 'C' TEMPLATE template0");
  const feed_probe probe{
      as_conditional(postgres_store::open(server.connection_string("dbname=latin"), {patience}))};
  BOOST_REQUIRE(probe.followers.add({"Ums\u00e4tze", totals.source_type, totals.target}, 0));
  probe.add(anna, "a");
  BOOST_TEST(catch_up(probe) == "a");
  BOOST_TEST(probe.status().followers.at(0).name == "Ums\u00e4tze");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
