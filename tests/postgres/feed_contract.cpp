// The event feed on SQLite, on PostgreSQL, and behind pgbouncer.
#include <array>
#include <atomic>
#include <chrono>
#include <future>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/stores/deletion_markers.hpp"
#include "actors/stores/inbox_admin.hpp"
#include "actors/stores/postgres/statements/inbox_floors.hpp"
#include "caf_gossip/postgres_store.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "tests/support/feed_probe.hpp"
#include "tests/support/postgres/primary_server.hpp"
#include "tests/support/sqlite_client.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;
using detail::feed_cursor;
using detail::feed_store;

const row_id anna{"account", "anna"};
const row_id bob{"account", "bob"};
const row_id order{"order", "anna"};
const detail::feed_follower totals{"totals", "account", {"sum", "all"}};

std::size_t delivered(const feed_probe& probe, std::size_t inbox_max = 100'000) {
  return probe.deliver(totals, inbox_max);
}

purge_result purged(const feed_probe& probe, std::chrono::milliseconds grace = 0ms) {
  purge_result outcome;
  BOOST_TEST(error_text(probe.feed.erase("account", grace, std::atomic<bool>{}, outcome)) == "");
  return outcome;
}

void check_first_use(const feed_probe& probe) {
  BOOST_TEST(test::value_or_throw(probe.feed.number()).events == 0U);
  BOOST_TEST(test::value_or_throw(probe.feed.expire(INT64_MAX)).events + purged(probe).erased_events
             == 0U);
  auto stale = probe.change(bob, "r");
  stale.row.expected_tag = first_write_tag;
  BOOST_TEST(initials({commit_once(*probe.store, {probe.change(anna, "r"), stale})}) == "c");
  probe.commit({probe.change(anna, "aX")});
  BOOST_TEST((probe.pages().empty() && !probe.status().exists));
  const auto inboxes = dynamic_cast<detail::batching_store&>(*probe.store).inboxes();
  BOOST_TEST(test::value_or_throw(inboxes->list_types({}, 9)).empty());
  const auto unnumbered =
      probe.sql(std::string{"SELECT max(position) FROM caf_gossip_inbox WHERE type = "}
                + (mentions(probe.store->description(), "SQLite") ? "x'" : "'\\x") + "0166656564'");
  BOOST_TEST(test::value_or_throw(probe.feed.number()).events == 2U);
  BOOST_TEST(probe.sql("SELECT name FROM caf_gossip_feed WHERE inbox_position = " + unnumbered)
             == "X");
  BOOST_TEST(probe.sql("SELECT type || id || name || CAST(data AS TEXT) || position || batch_end "
                       "FROM caf_gossip_feed WHERE NOT is_deletion AND time > '2020-01-01'")
             == "accountannaa[1]12");
  auto malformed = probe.change(anna, "");
  malformed.sent = {detail::encode_event({false, "m", "\xff", "{"})};
  probe.commit({malformed});
  probe.add(anna, "b");
  BOOST_TEST(probe.pages() == "aXmb");
}

void check_pages(const feed_probe& probe) {
  probe.commit({probe.change(anna, "ab")});
  probe.add(order, "c");
  const auto first = probe.status().head;
  probe.add(bob, "de");
  probe.add(anna, "f");
  BOOST_TEST(probe.pages({}, 1) == "abc de f");
  BOOST_TEST(probe.pages({}, 4) == "abcde f");
  BOOST_TEST(probe.pages({}, 2, first) == "de f");
  BOOST_TEST(probe.pages({"account"}, 1) == "ab de f");
  BOOST_TEST(probe.pages({"account", "anna"}) == "abf");
  BOOST_CHECK(test::value_or_throw(probe.feed.read({}, {"none"}, 1)).next == probe.status().head);
  BOOST_TEST(feed_probe::names_of(test::value_or_throw(probe.feed.tail({"account"}, 4)).events)
             == "bdef");
  BOOST_CHECK(!probe.feed.read({}, {"", "anna"}, 1) && !probe.feed.read({}, {}, 0));

  const auto lost = probe.status().head;
  probe.sql("DELETE FROM caf_gossip_events WHERE position > 3"); // As by a restore.
  BOOST_TEST(mentions(error_text(probe.feed.read(lost, {}, 1)), "another history"));
  probe.add(anna, "ghi", feed_store::bytes_max / 2);
  probe.add(anna, "j");
  BOOST_TEST(mentions(error_text(probe.feed.read(lost, {}, 1)), "another history"));
  BOOST_TEST(probe.pages({}, 99, first) == "ghi j");
  BOOST_TEST(feed_probe::names_of(test::value_or_throw(probe.feed.tail({}, 9)).events) == "hij");
}

void check_followers(const feed_probe& probe) {
  BOOST_TEST_REQUIRE(error_text(probe.followers.add(totals, feed_store::at_start)) == "");
  probe.add(anna, "abc");
  probe.add(bob, "d");
  probe.add(order, "e");
  BOOST_CHECK(probe.followers.add(totals, feed_store::at_head)
              && probe.status().followers[0].lag_ms);
  BOOST_TEST(mentions(error_text(probe.followers.add({"totals", "order"}, 0)), "another source"));
  BOOST_TEST(delivered(probe, 32) == 2U);
  BOOST_TEST(delivered(probe, 32) == 0U);
  const auto first = probe.inbox(totals.target).at(0);
  BOOST_CHECK(first.sender == anna && first.context == "trace");
  const mark_change park{totals.target, first.id, message_mark::parked};
  BOOST_CHECK(probe.transactional().mark_messages({&park, 1}));
  BOOST_TEST(delivered(probe, 400) == 2U); // A held source does not stop the others.
  BOOST_TEST(feed_probe::names_of(probe.inbox(totals.target)) == "-bcd");
  BOOST_TEST(detail::decode_event(probe.inbox(totals.target).back().payload)->position == 4);
  BOOST_CHECK(probe.status().followers[0].cursor == probe.status().head);
  BOOST_CHECK(!probe.status().followers[0].lag_ms);

  auto message = probe.change(bob, "");
  message.sent = {{totals.target, 0, "values"}};
  probe.commit({message});
  BOOST_TEST(error_text(probe.followers.drop("totals")) == "");
  BOOST_TEST((probe.inbox(totals.target).size() == 1 && probe.status().followers.empty()));
  BOOST_CHECK(probe.followers.add(totals, 0) && probe.status().followers.empty());
  BOOST_CHECK(delivered(probe) == 0 && !probe.followers.drop("totals"));
  BOOST_TEST(mentions(error_text(probe.followers.move("other", 0)), "does not exist"));
  BOOST_CHECK(probe.followers.move("totals", feed_store::at_head));
  BOOST_TEST(mentions(error_text(probe.followers.move("totals", 6)), "expected 0 to 5"));
  BOOST_TEST(mentions(error_text(probe.followers.move("totals", 2)), "--repeat"));
  BOOST_CHECK(probe.followers.move("totals", 2, true));
  BOOST_TEST(delivered(probe) == 2U);
  probe.sql("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 998) "
            "INSERT INTO caf_gossip_followers (name) SELECT CAST(i AS TEXT) FROM n");
  BOOST_CHECK(probe.followers.add({"last"}, 0) && !probe.followers.add({""}, 0));
  BOOST_TEST(mentions(error_text(probe.followers.add({"more"}, 0)), "limit of 1000"));
  BOOST_REQUIRE(probe.followers.drop("totals") && probe.followers.add({"more"}, 0));
  BOOST_TEST(mentions(error_text(probe.followers.move("totals", 0, true)), "limit of 1000"));
}

void check_move_after_a_drop(const feed_probe& probe) {
  probe.add(anna, "abc");
  auto message = probe.change(bob, "");
  message.sent = {{totals.target, 0, "values"}};
  probe.commit({message});
  BOOST_REQUIRE(probe.followers.add(totals, 1) && probe.followers.drop("totals"));
  BOOST_TEST(error_text(probe.followers.move("totals", 1)) == "");
  BOOST_TEST(delivered(probe) == 2U);
  BOOST_CHECK(probe.followers.drop("totals") && !probe.followers.drop("totals"));
  for (const int position : {2, 3})
    BOOST_TEST(
        mentions(error_text(probe.followers.move("totals", position)), "discarded unhandled"));
  BOOST_CHECK(probe.status().followers.empty()
              && probe.followers.move("totals", feed_store::at_start, true));
  BOOST_TEST(delivered(probe) == 3U);
}

void keep_json_of_accounts(const feed_probe& probe) {
  static const detail::json_renderer render = [](const std::string& key, std::string_view state) {
    return detail::json_row{key, std::string{state}, "", 1};
  };
  auto& json = dynamic_cast<detail::json_store&>(*probe.store);
  BOOST_REQUIRE(json.prepare_json());
  json.renderers().add("account", render);
}

/// Follows docs/reference/feed-sql.md in `session`, whose transaction is open, while a host keeps
/// writing. The state of an account is the number of its events.
void check_start_from_states(const feed_probe& probe, const decltype(feed_probe::sql)& session,
                             const std::string& feed_type) {
  keep_json_of_accounts(probe);
  int count = 100; // From before the feed.
  const auto book = [&] {
    auto change = probe.change(anna, "a");
    change.row.state = std::to_string(++count);
    probe.commit({change});
  };
  for (const auto& query : std::vector<std::string>{
           "states AS SELECT id, state FROM caf_gossip_json WHERE type = 'account'",
           "head AS SELECT position, stamp FROM caf_gossip_feed ORDER BY position DESC LIMIT 1",
           "included AS SELECT position FROM caf_gossip_inbox WHERE type = " + feed_type}) {
    book();
    BOOST_REQUIRE(probe.feed.number());
    book();
    BOOST_TEST(session("CREATE TEMP TABLE " + query) == "");
  }
  BOOST_TEST(session("COMMIT") == "");
  BOOST_REQUIRE(probe.feed.number());
  BOOST_TEST(session("SELECT state FROM states WHERE id = 'anna'") == "102");
  const feed_cursor cursor{std::stoll(session("SELECT position FROM head")),
                           std::stoll(session("SELECT stamp FROM head"))};
  BOOST_TEST(probe.pages({}, 9, cursor) == "aaaaa");
  BOOST_TEST(
      session("SELECT 102 + count(*) FROM caf_gossip_feed f, head WHERE f.position > head.position "
              "AND inbox_position NOT IN (SELECT position FROM included)")
      == std::to_string(count));
}

void check_hold_beside_a_parked_return(const feed_probe& probe) {
  BOOST_REQUIRE(probe.followers.add(totals, 0));
  probe.add(anna, "ab");
  delivered(probe);
  const mark_change park{totals.target, probe.inbox(totals.target).at(0).id, message_mark::parked};
  BOOST_REQUIRE(probe.transactional().mark_messages({&park, 1}));
  auto deferred_return = probe.change(bob, "");
  deferred_return.sent = {{order, 0, "t"}};
  probe.commit({deferred_return});
  const std::array queries{inbox_query{.receiver = order}, inbox_query{.receiver = totals.target}};
  auto pages = test::value_or_throw(probe.transactional().read_inboxes(queries, {}));
  BOOST_REQUIRE(detail::park_after_deletions(probe.transactional(), queries, pages));
  BOOST_TEST(pages[0].messages.empty());
  BOOST_TEST(feed_probe::names_of(pages[1].messages) == "-b");
}

void check_expiry(const feed_probe& probe) {
  const auto expired = [&](std::int64_t last = INT64_MAX) {
    return test::value_or_throw(probe.feed.expire(last)).events;
  };
  probe.add(anna, std::string(1500, 'a'));
  const auto cursor = probe.status().head;
  probe.add(anna, "bcd");
  BOOST_CHECK(probe.pages({}, 1) == std::string(1500, 'a') + " bcd");
  probe.sql("INSERT INTO caf_gossip_followers (name, position) VALUES ('mail', 1500)");
  BOOST_TEST(expired(0) == 0U);
  BOOST_TEST(expired() == feed_store::rows_max);
  BOOST_TEST(expired() == 500U);
  BOOST_TEST(probe.pages({}, 9, cursor) == "bcd");
  BOOST_TEST(mentions(error_text(probe.feed.read(feed_cursor{}, {}, 1)), "has expired"));
  BOOST_CHECK(!probe.followers.add(totals, 0) && probe.followers.drop("mail"));
  BOOST_TEST(expired() == 2U);
  BOOST_TEST(mentions(error_text(probe.feed.read(cursor, {}, 1)), "has expired"));
  probe.add(anna, "e");
  BOOST_TEST((probe.pages() == "de" && probe.status().head.position == 1504));
  probe.sql(
      "INSERT INTO caf_gossip_followers (name, position, stamp) SELECT 'report', start_position, "
      "start_stamp FROM caf_gossip_feed_meta WHERE true ON CONFLICT DO NOTHING");
  BOOST_TEST(probe.pages({}, 9, probe.status().followers.at(0).cursor) == "de");
}

void check_erasure(const feed_probe& probe) {
  BOOST_REQUIRE(probe.followers.add(totals, 0) && probe.followers.add({"x", "order"}, 0));
  probe.add(order, "oX");
  probe.add(bob, "b");
  probe.add(anna, std::string(600, 'a') + 'X' + std::string(600, 'a') + "Xn");
  auto outcome = purged(probe);
  BOOST_TEST((outcome.erased_events == 0 && outcome.unread_deletions == 2));
  BOOST_REQUIRE(probe.followers.add({"lagging", "account"}, 0));
  BOOST_TEST(delivered(probe) + delivered(probe) == 1204U);
  BOOST_TEST(purged(probe).unread_deletions == 2U);
  BOOST_REQUIRE(probe.followers.drop("lagging"));
  BOOST_TEST(purged(probe, 1h).erased_events == 0U);
  BOOST_REQUIRE(probe.transactional().enable_erasure("account"));
  do // An old snapshot postpones a purge.
    outcome = test::value_or_throw(probe.transactional().purge_tombstones("account", 0ms));
  while (!outcome.has_run);
  BOOST_TEST((outcome.erased_events == 1202 && outcome.unread_deletions == 2));
  BOOST_CHECK(probe.pages() == "oXb" + std::string(1202, '-') + 'n');
  BOOST_TEST(probe.pages({"account", "anna"}) == "n");
  BOOST_TEST(probe.sql("SELECT count(coalesce(key, context)) FROM caf_gossip_events") == "4");
  BOOST_TEST(probe.sql("SELECT count(*) FROM caf_gossip_feed WHERE is_erased AND id IS NULL")
             == "1202");
  BOOST_CHECK(probe.followers.drop("totals") && purged(probe).unread_deletions == 0);
  BOOST_CHECK(probe.followers.move("totals", 0, true));
  BOOST_TEST(delivered(probe) + delivered(probe) == 2U);
}

void check_competing_hosts(const feed_probe& probe) {
  const std::string names = "abcdefghijklmnopqrstuvwxyz";
  const auto host = [&](const std::string& key) {
    test::value_or_throw(probe.followers.add(totals, 0));
    for (const char name : names) {
      probe.add({"account", key}, {name});
      delivered(probe);
    }
  };
  for (auto&& running :
       std::array{std::async(host, "1"), std::async(host, "2"), std::async(host, "3")})
    running.get();
  probe.add(anna, "");
  delivered(probe);
  for (const auto* key : {"1", "2", "3"})
    BOOST_TEST(probe.pages({"account", key}) == names);
  BOOST_TEST(probe.status().head.position == 78);
  BOOST_TEST(feed_probe::names_of(probe.inbox(totals.target)) == probe.pages());
}

constexpr std::array contract{check_first_use,
                              check_pages,
                              check_followers,
                              check_expiry,
                              check_erasure,
                              check_competing_hosts,
                              check_hold_beside_a_parked_return,
                              check_move_after_a_drop};

struct feed_server : primary_server {
  [[nodiscard]] feed_probe open(const std::string& connection_string) const {
    return {as_conditional(postgres_store::open(connection_string, {patience})),
            [this](const std::string& sql) { return server.sql(sql); }};
  }

  [[nodiscard]] std::string read_with_sql(feed_cursor after) const try {
    return server.sql("BEGIN READ ONLY; SELECT string_agg(name, '') FROM caf_gossip_read_feed("
                      + std::to_string(after.position) + ", " + std::to_string(after.stamp)
                      + ", 1)");
  } catch (const std::runtime_error& failure) {
    return failure.what();
  }

  /// Commits an event of `bob` when the caller commits.
  [[nodiscard]] auto begin_late_event() const {
    return begin(R"(INSERT INTO caf_gossip_inbox
      (type, key_hash, key, shard, sender_type, sender_key, sender_tag, payload)
      VALUES ('\001feed', sha256(''), '', 0, 'account', 'bob', 1, 'feL\000bob\000\000'))");
  }
};

} // namespace

BOOST_AUTO_TEST_SUITE(feed_contract)

BOOST_AUTO_TEST_CASE(holds_on_sqlite) {
  for (const auto check : contract) {
    const temporary_folder folder;
    const auto path = folder.file("feed.db");
    check({as_conditional(sqlite_store::open(path)),
           [&](const std::string& sql) { return sqlite_client{path}.run(sql); }});
  }
}

BOOST_FIXTURE_TEST_CASE(holds_on_postgres_and_behind_a_pooler, feed_server) {
  const pgbouncer pooler{server};
  for (const auto& connection_string : {server.connection_string(), pooler.connection_string()})
    for (const auto check : contract) {
      server.sql(
          "SET client_min_messages = warning; DROP SCHEMA public CASCADE; CREATE SCHEMA public");
      check(open(connection_string));
    }
}

BOOST_FIXTURE_TEST_CASE(an_open_transaction_delays_no_other_event, feed_server) {
  const auto probe = open(server.connection_string());
  probe.add(anna, "a");
  const auto writer = begin_late_event();
  const auto reader = begin("SELECT * FROM caf_gossip_read_feed(0, 0, 9)");
  // The floor rises at most once in this interval. A longer pause has the same effect.
  const auto pass_interval = [] {
    std::this_thread::sleep_for(postgres::inbox_floors::settle_interval);
  };
  for (int batch = 0; batch < 4; ++batch) {
    probe.add(anna, std::string(300, 'a'));
    pass_interval();
  }
  const auto before = probe.status().head;
  BOOST_TEST(before.position == 1201);
  PQclear(PQexec(writer.get(), "COMMIT"));
  const auto rival = begin("SELECT caf_gossip_lock_feed()");
  const auto contended = test::value_or_throw(probe.feed.number());
  BOOST_TEST((contended.events == 0 && contended.has_more));
  PQclear(PQexec(rival.get(), "COMMIT"));
  probe.add(bob, "b");
  BOOST_TEST(read_with_sql(before) == "Lb");

  // Once the floor has risen, a row below it is not found until a restore resets the floor.
  for (int batch = 0; batch < 2; ++batch) {
    pass_interval();
    probe.add(anna, "a");
  }
  server.sql(R"(INSERT INTO caf_gossip_inbox OVERRIDING SYSTEM VALUE
    VALUES ('\001feed', sha256(''), 5, '', 0, 'account', 'bob', 1, 'feR\000bob\000\000'))");
  probe.add(bob, "c");
  server.sql("UPDATE caf_gossip_group_meta SET format = format");
  probe.add(bob, "d");
  BOOST_TEST(probe.pages({"account", "bob"}) == "LbcRd");

  BOOST_TEST(mentions(read_with_sql({before.position, before.stamp + 1}), "another history"));
  BOOST_CHECK(probe.feed.expire(INT64_MAX));
  BOOST_TEST(mentions(read_with_sql({}), "has expired"));
  BOOST_CHECK_EXCEPTION(
      (void)server.sql("SELECT * FROM caf_gossip_read_feed(NULL, NULL, 1)"), std::runtime_error,
      [](const auto& failure) { return mentions(failure.what(), "was dropped"); });
  BOOST_TEST(read_with_sql(probe.status().start).size() == 201U);
}

BOOST_FIXTURE_TEST_CASE(a_new_follower_stops_a_concurrent_expiry_and_erasure, feed_server) {
  const auto probe = open(server.connection_string());
  probe.add(anna, "aXb");
  const auto blocker = begin("INSERT INTO caf_gossip_followers (name) VALUES ('totals')");
  const std::string waiting = "SELECT count(*) FILTER (WHERE NOT granted) = ";
  auto added = std::async([&] { return probe.followers.add(totals, 0); });
  server.await(waiting + "1 FROM pg_locks");
  auto expired = std::async([&] { return probe.feed.expire(INT64_MAX); });
  auto erased = std::async([&] { return purged(probe); });
  server.await(waiting + "3 FROM pg_locks");
  PQclear(PQexec(blocker.get(), "ROLLBACK"));
  const auto outcome = erased.get();
  BOOST_CHECK(added.get() && expired.get() && outcome.unread_deletions == 1);
  BOOST_TEST(probe.pages() == "aXb");
}

BOOST_FIXTURE_TEST_CASE(events_are_neither_reordered_nor_ignored, feed_server) {
  const auto probe = open(server.connection_string());
  probe.add(anna, "a");
  server.sql("ALTER SEQUENCE caf_gossip_inbox_position_seq RESTART 100");
  probe.commit({probe.change(anna, "b")});
  server.sql("ALTER SEQUENCE caf_gossip_inbox_position_seq RESTART 50");
  probe.add(anna, "cd");
  std::vector<commit_group> batch{{probe.change(bob, "r")}, {probe.change(anna, "ef")}};
  batch[0][0].row.expected_tag = first_write_tag;
  BOOST_TEST(initials(probe.transactional().commit(batch)) == "cd");
  server.sql("CREATE FUNCTION ignore_row() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; "
             "END'; CREATE TRIGGER ignore_row BEFORE INSERT ON caf_gossip_inbox FOR EACH ROW "
             "EXECUTE FUNCTION ignore_row()");
  BOOST_TEST(mentions(commit_once(*probe.store, {probe.change(anna, "g")}).reason, "ignored"));
  BOOST_CHECK(probe.feed.number());
  BOOST_TEST(probe.pages() == "abcdef");
}

BOOST_FIXTURE_TEST_CASE(a_batch_with_only_events_stores_the_json_of_its_states, feed_server) {
  const auto probe = open(server.connection_string());
  keep_json_of_accounts(probe);
  const auto commit = [&](const std::string& state, bool has_conflict) {
    std::vector<commit_group> batch{{probe.change(bob, "b")},
                                    {probe.change(anna, "a"), probe.change(order, "o")}};
    batch[0][0].row.state = '-' + state;
    batch[1][0].row.state = state;
    if (has_conflict)
      batch[0][0].row.expected_tag = first_write_tag;
    const auto results = initials(probe.transactional().commit(batch));
    return results
           + server.sql("SELECT string_agg(' ' || id || state::text, '' ORDER BY id) "
                        "FROM caf_gossip_json WHERE type = 'account'");
  };
  BOOST_TEST(commit("1", false) == "dd anna1 bob-1");
  BOOST_TEST(commit("2", true) == "cd anna2 bob-1");
  BOOST_CHECK(probe.feed.number());
  BOOST_TEST(probe.pages() == "baoao");
}

BOOST_FIXTURE_TEST_CASE(two_simultaneous_names_share_one_cursor, feed_server) {
  const auto probe = open(server.connection_string());
  BOOST_REQUIRE(probe.feed.prepare());
  const auto blocker = begin("SELECT * FROM caf_gossip_feed_meta FOR UPDATE");
  const auto add = [&](const char* name) {
    return error_text(probe.followers.add({name, totals.source_type, totals.target}, 0));
  };
  auto first = std::async(add, "first");
  auto second = std::async(add, "second");
  server.await("SELECT count(*) FILTER (WHERE NOT granted) = 2 FROM pg_locks");
  PQclear(PQexec(blocker.get(), "ROLLBACK"));
  BOOST_TEST(first.get() + second.get() == "");
  BOOST_TEST(probe.status().followers.size() == 1U);
}

BOOST_FIXTURE_TEST_CASE(a_page_ends_inside_a_batch_at_its_byte_limit, feed_server) {
  constexpr auto fitting = feed_store::page_bytes_max / feed_store::bytes_max;
  const auto probe = open(server.connection_string());
  probe.commit({probe.change(anna, "a", feed_store::bytes_max)});
  probe.add(anna, std::string(fitting - 1, 'a') + "bc");
  // The server copies the compressed value, which is cheap.
  server.sql("UPDATE caf_gossip_events SET payload = (SELECT payload FROM caf_gossip_events WHERE "
             "position = 1) WHERE position <= "
             + std::to_string(fitting));
  BOOST_TEST(probe.pages({}, 1) == std::string(fitting, 'a') + " bc");
}

BOOST_FIXTURE_TEST_CASE(a_consumer_starts_from_the_states, feed_server) {
  const auto reader = begin("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ");
  const auto session = [&](const std::string& sql) {
    auto* rows = PQexec(reader.get(), sql.c_str());
    std::string value = PQntuples(rows) > 0 ? PQgetvalue(rows, 0, 0) : PQresultErrorMessage(rows);
    PQclear(rows);
    return value;
  };
  check_start_from_states(open(server.connection_string()), session, R"('\x0166656564')");

  const temporary_folder folder;
  const feed_probe probe{as_conditional(sqlite_store::open(folder.file("feed.db")))};
  sqlite_client client{folder.file("feed.db")};
  client.run("BEGIN");
  check_start_from_states(
      probe, [&](const std::string& sql) { return client.run(sql); }, "x'0166656564'");
}

BOOST_FIXTURE_TEST_CASE(only_hosts_need_privileges_and_the_standby, feed_server) {
  const auto probe = open(server.connection_string("options=-csynchronous_commit=off"));
  probe.commit({probe.change(anna, "a")});
  const std::string grant = "GRANT SELECT ON ALL TABLES IN SCHEMA public TO reader";
  server.sql("REVOKE CREATE ON SCHEMA public FROM PUBLIC; CREATE ROLE reader LOGIN; " + grant);
  const auto reader = open(server.connection_string("user=reader"));
  BOOST_TEST(mentions(error_text(reader.feed.number()), "owner of the schema"));
  BOOST_REQUIRE(probe.followers.add(totals, 0));
  BOOST_TEST(mentions(error_text(reader.feed.status()), "grant this role"));
  server.sql(grant);
  BOOST_TEST(mentions(error_text(reader.feed.prepare()), "a host also needs"));

  require_standby("absent");
  for (const auto& outcome :
       {interrupt("pg_cancel_backend", [&] { return probe.feed.number(); }),
        interrupt("pg_cancel_backend", [&] { return deliver_events(probe.feed, totals, 99); })})
    BOOST_TEST(mentions(error_text(outcome), "synchronous standby"));
  BOOST_TEST(reader.pages() == "a");
  BOOST_TEST(open(server.connection_string("options=-cdefault_transaction_read_only=on")).pages()
             == "a");
  BOOST_CHECK(reader.feed.number() && deliver_events(reader.feed, totals, 99)
              && reader.feed.expire(INT64_MAX));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
