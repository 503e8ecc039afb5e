// Inboxes on servers as operators run them: with backups, poolers, restores and other defaults.
#include <cstddef>
#include <future>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/stores/inbox_admin.hpp"
#include "actors/stores/postgres/hold_sweep.hpp"
#include "caf_gossip/postgres_store.hpp"
#include "caf_gossip/store_conformance.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/inbox_checks.hpp"
#include "tests/support/postgres/primary_server.hpp"
#include "tests/support/postgres/servers.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

constexpr const char* drop_details_sql =
    "ALTER TABLE caf_gossip_inbox DROP sent_at, DROP attempts, DROP evidence, DROP last_error, "
    "DROP context; "
    "REVOKE ALL ON caf_gossip_inbox_position_seq FROM PUBLIC";

conformance::group_probe connect_probe(const std::string& target) {
  return {{as_conditional(postgres_store::open(target, {patience})), "user", patience}};
}

/// Inserts messages for "a" with the columns that 0.5.0 knows.
std::string insert_sql(int count, const std::string& payload = "old") {
  return "INSERT INTO caf_gossip_inbox (type, key_hash, key, shard, sender_type, sender_key, "
         "sender_tag, payload) SELECT 'user', sha256('a'), 'a', 0, 'user', 'sender', 10, '"
         + payload + "' FROM generate_series(1, " + std::to_string(count) + ")";
}

struct inbox_server : primary_server {
  inbox_server() { BOOST_TEST_REQUIRE(error_text(probe.transactional().prepare_groups()) == ""); }

  /// Lets 1 000 messages pass the inbox "a", so that the store knows its floor.
  void churn() const {
    server.sql(insert_sql(1000));
    BOOST_TEST(probe.page({{"user", "a"}}).has_more);
    server.sql("DELETE FROM caf_gossip_inbox WHERE payload = 'old'");
    BOOST_TEST(!probe.page({{"user", "a"}}).has_more);
  }

  [[nodiscard]] conformance::group_probe limited_role() const {
    server.sql("CREATE ROLE app LOGIN PASSWORD 'secret'; GRANT SELECT, INSERT, UPDATE, DELETE ON "
               "ALL TABLES IN SCHEMA public TO app");
    return connect_probe(server.connection_string("user=app password=secret"));
  }

  /// Includes deleted rows. Ends all sessions, which then report their statistics.
  [[nodiscard]] int rows_read(const std::string& table) const {
    server.await(
        "SELECT count(pg_terminate_backend(pid)) = 0 FROM pg_stat_activity WHERE backend_type = "
        "'client backend' AND pid <> pg_backend_pid() AND state <> 'idle in transaction'");
    return std::stoi(server.sql(
        "SELECT seq_tup_read + (SELECT sum(idx_tup_read) FROM pg_stat_user_indexes i WHERE i.relid "
        "= t.relid) FROM pg_stat_user_tables t WHERE relname = 'caf_gossip_"
        + table + "'"));
  }

  /// Adds a due hold for each `position` of the query.
  void add_holds(const std::string& positions) const {
    server.sql("INSERT INTO caf_gossip_receipts SELECT '', '', int8send(row_number() OVER ()), "
               "(1::bigint << 61) + position % (1::bigint << 34), '' FROM ("
               + positions + ") AS held(position)");
  }
  std::size_t expire(int calls = 1) const {
    std::size_t count = 0;
    for (; calls > 0; --calls)
      count = probe.transactional().delete_expired_receipts(1000).value();
    return count;
  }
  /// Counts the released, the due and the postponed holds.
  [[nodiscard]] std::string hold_counts() const {
    return server.sql(
        "SELECT concat_ws(' ', sum((due < 0)::int), sum((due = 0)::int), sum((due > 0)::int)) FROM "
        "(SELECT (expires_at >> 34) - (1 << 27) AS due FROM caf_gossip_receipts) r");
  }

  [[nodiscard]] auto begin_backup() const {
    return begin("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; LOCK caf_gossip_inbox IN ACCESS "
                 "SHARE MODE; SELECT pg_current_xact_id(), last_value FROM pg_sequences");
  }

  conformance::group_probe probe = connect_probe(server.connection_string());
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(postgres_inboxes, inbox_server)

BOOST_AUTO_TEST_CASE(hold_receipts_and_count_reports) {
  check_holds_and_reports(probe);
}

BOOST_AUTO_TEST_CASE(a_consumption_can_require_an_unmarked_message) {
  check_unmarked_and_parked(probe);
}

BOOST_AUTO_TEST_CASE(a_mark_that_commits_during_such_a_consumption_prevents_it) {
  probe.send("sender", "a", {"call"});
  auto change = probe.change("a");
  change.consumed = change.unmarked = {probe.inbox("a").at(0).id};
  const auto marking = begin("UPDATE caf_gossip_inbox SET evidence = 1");
  auto result = std::async(std::launch::async, [&] { return probe.commit({{change}}); });
  server.await("SELECT count(*) > 0 FROM pg_locks WHERE NOT granted");
  PQclear(PQexec(marking.get(), "COMMIT"));
  BOOST_TEST(result.get() == "c");
}

BOOST_AUTO_TEST_CASE(only_a_durable_mark_waits_for_the_disk) {
  probe.send("sender", "a", {"call"});
  server.sql(
      "CREATE TABLE modes (mode text); CREATE FUNCTION note_mode() RETURNS trigger LANGUAGE "
      "plpgsql AS 'BEGIN INSERT INTO modes VALUES (current_setting(''synchronous_commit'')); "
      "RETURN NULL; END'; CREATE CONSTRAINT TRIGGER at_commit AFTER UPDATE ON "
      "caf_gossip_inbox INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION note_mode()");
  const auto call = probe.inbox("a").at(0).id;
  for (const bool is_durable : {false, true})
    probe.mark({{{"user", "a"}, call, message_mark::suspected, message_failure{1}, is_durable}});
  BOOST_TEST(server.sql("SELECT string_agg(mode, ' ' ORDER BY ctid) FROM modes") == "off on");
}

BOOST_AUTO_TEST_CASE(holds_are_checked_in_pages_and_read_the_backlog_once) {
  const pgbouncer pooler{server};
  probe = connect_probe(pooler.connection_string());
  server.sql(insert_sql(10'000)
             + "; SELECT setval('caf_gossip_inbox_position_seq', (5::bigint << 34) + 20000);"
             + insert_sql(10'000) + "; ANALYZE");
  add_holds(
      "SELECT generate_series(10, 30000, 10) UNION ALL SELECT 15000 FROM generate_series(1, 1500)");
  const auto backup = begin_backup();
  BOOST_TEST(expire(4) == 1000U);
  BOOST_TEST(rows_read("inbox") < 1100);
  BOOST_TEST(expire(30) == 0U);
  BOOST_TEST(rows_read("inbox") < 20'200);
  BOOST_TEST(hold_counts() == "2500 0 2000");
  const auto before = rows_read("receipts");
  expire();
  BOOST_TEST(rows_read("receipts") - before < 20);
}

BOOST_AUTO_TEST_CASE(few_holds_search_slowly_and_pass_a_growing_inbox) {
  add_holds("VALUES (2000), (999999)");
  for (const unsigned checked : {0U, 0U, 2U}) {
    server.sql(insert_sql(2000));
    BOOST_TEST(expire() == checked);
  }
  BOOST_TEST(hold_counts() == "1 0 1");
}

BOOST_AUTO_TEST_CASE(a_rename_or_a_restore_during_a_search_releases_no_hold) {
  server.sql(insert_sql(3000));
  // Both put the message before the cursor.
  for (const auto* change :
       {"UPDATE caf_gossip_inbox SET type = 'b'; INSERT INTO caf_gossip_key_types VALUES ('user', "
        "'renamed to b')",
        "UPDATE caf_gossip_inbox SET type = 'a'; UPDATE caf_gossip_group_meta SET format = 1"}) {
    server.sql("DELETE FROM caf_gossip_receipts");
    probe = connect_probe(server.connection_string());
    add_holds("VALUES (3000), (3001)");
    expire();
    server.sql(change);
    expire(4);
    BOOST_TEST(hold_counts() == "1 0 1");
  }
}

BOOST_AUTO_TEST_CASE(a_full_pass_collects_no_more_holds) {
  using sweep = postgres::hold_sweep;
  server.sql("ALTER TABLE caf_gossip_receipts DROP CONSTRAINT caf_gossip_receipts_pkey"); // Faster.
  add_holds("SELECT generate_series(0, " + std::to_string(sweep::holds_max) + ")");
  expire(sweep::holds_max / sweep::page_rows);
  BOOST_TEST(hold_counts().starts_with("1000 "));
}

BOOST_AUTO_TEST_CASE(calls_are_bounded_and_resume) {
  check_bounded_inbox_calls(probe, [&](const char* sql) { server.sql(sql); });
}

BOOST_AUTO_TEST_CASE(behind_a_pooler_few_rows_are_read_with_any_statistics) {
  const pgbouncer pooler{server};
  probe = connect_probe(pooler.connection_string());
  server.sql(insert_sql(5000)
             + "; INSERT INTO caf_gossip_items SELECT 'user', sha256('a'), int4send(n), '', '' "
               "FROM generate_series(1, 5000) n");
  for (const auto* statistics : {"SELECT 1", "ANALYZE"}) {
    server.sql(statistics);
    probe.send("sender", "b", {"new"});
    BOOST_TEST(probe.page({.receiver = {"user", "a"}, .rows_max = 4096, .limits = inbox_limits{10}})
                   .messages.size()
               == 10U);
    BOOST_TEST(probe
                   .page({.receiver = {"user", "a"},
                          .skipped_senders = {{"user", "sender"}},
                          .rows_max = 10})
                   .has_more);
    BOOST_TEST(probe.count_page({{"user", "a"}, 0, 10}).size.waiting == 10U);
    BOOST_TEST(probe.scan_page({"user", 1}).receivers.size() == 2U);
  }
  BOOST_TEST(rows_read("inbox") + rows_read("items") < 200);
}

BOOST_AUTO_TEST_CASE(single_writes_read_few_rows) {
  server.sql("INSERT INTO caf_gossip_states SELECT 'user', int4send(n), '', 0, 10, 0, '' FROM "
             "generate_series(1, 1000) n");
  probe.put("a", "", probe.put("a", "2", probe.put("a", "1", no_row)));
  BOOST_TEST(rows_read("states") < 20);
}

BOOST_AUTO_TEST_CASE(an_old_snapshot_adds_no_rows_to_reads_counts_scans_and_expiry) {
  const auto backup = begin_backup();
  server.sql("INSERT INTO caf_gossip_receipts SELECT '', '', int4send(n), n, '' FROM "
             "generate_series(1, 2000) n");
  BOOST_TEST(probe.transactional().delete_expired_receipts(1500).value() == 1500U);
  BOOST_TEST(probe.transactional().delete_expired_receipts(1500).value() == 500U);
  churn();
  server.sql(insert_sql(1, "parked") + "; UPDATE caf_gossip_inbox SET mark = 3");
  churn();
  const auto floor = probe.scan_page({"user", 1}).floor;
  const auto before = rows_read("inbox") + rows_read("receipts");
  probe.send("sender", "a", {"new"});
  BOOST_TEST(probe.payloads("a") == "new;");
  BOOST_TEST((probe.count("a") == inbox_size{1, 1}));
  BOOST_TEST(probe.scan_page({"user", 1, {}, 10, floor}).receivers.size() == 1U);
  BOOST_TEST(probe.transactional().delete_expired_receipts(10).value() == 0U);
  BOOST_TEST(rows_read("inbox") + rows_read("receipts") - before < 100);
  server.sql("UPDATE caf_gossip_inbox SET mark = 0");
  BOOST_TEST(probe.payloads("a") == "parked;new;");
}

BOOST_AUTO_TEST_CASE(no_floor_or_cursor_passes_a_running_commit) {
  const auto writer = begin(insert_sql(1, "late"));
  churn();
  churn();
  probe.send("other", "a", {"new"});
  const auto cursor = probe.page({{"user", "a"}}).next;
  BOOST_TEST(probe.scan_page({"user", 1}).floor.position == 0);
  PQclear(PQexec(writer.get(), "COMMIT"));
  BOOST_TEST(probe.page({{"user", "a"}, {}, cursor}).messages.at(0).payload == "late");
}

BOOST_AUTO_TEST_CASE(a_restore_or_a_lowered_sequence_ends_the_floors) {
  const std::string rewind =
      "SELECT setval('caf_gossip_inbox_position_seq', 1); " + insert_sql(1, "restored");
  const std::string forward = "; SELECT setval('caf_gossip_inbox_position_seq', 50000)";
  for (const auto& restore : {rewind, "TRUNCATE caf_gossip_inbox; " + rewind + forward,
                              rewind + forward + "; UPDATE caf_gossip_group_meta SET format = 1"}) {
    server.sql("DELETE FROM caf_gossip_inbox; SELECT setval('caf_gossip_inbox_position_seq', 1)");
    probe = connect_probe(server.connection_string());
    churn();
    const auto floor = probe.scan_page({"user", 1}).floor;
    BOOST_TEST(floor.position > 1000);
    server.sql(restore);
    BOOST_TEST(probe.payloads("a") == "restored;");
    BOOST_TEST(probe.scan_page({"user", 1, {}, 10, floor}).receivers.size() == 1U);
  }
}

BOOST_AUTO_TEST_CASE(a_short_inbox_gives_the_same_pages_as_the_general_statement) {
  const std::vector<inbox_query> queries{{},
                                         {.receiver = {}, .with_parked = true},
                                         {.receiver = {}, .rows_max = 16},
                                         {.receiver = {}, .limits = inbox_limits{2, 1000}},
                                         {.receiver = {}, .limits = inbox_limits{100, 25}},
                                         {.receiver = {}, .from_position = 3},
                                         {.receiver = {}, .with_parked_payloads = true}};
  for (const std::size_t count : {0U, 1U, 4U, 15U, 16U, 17U})
    for (const std::size_t last_bytes : {0U, 16'384U, 16'385U}) {
      server.sql("TRUNCATE caf_gossip_inbox RESTART IDENTITY");
      std::vector<std::string> payloads(count, "ten bytes.");
      if (count > 0)
        payloads.back().resize(last_bytes);
      probe.send("sender", "a", payloads);
      server.sql("UPDATE caf_gossip_inbox SET mark = 3 WHERE position = 2");
      for (auto query : queries) {
        BOOST_TEST_INFO_SCOPE(count << " messages, the last of " << last_bytes << " bytes");
        query.receiver = {"user", "a"};
        const auto general = probe.transactional().read_inboxes(std::vector{query, query}, {});
        BOOST_TEST(probe.inbox("empty").empty()); // The store now expects a short inbox.
        const auto plain = probe.transactional().read_inboxes({&query, 1}, {});
        BOOST_TEST((plain.value()[0].messages == general.value()[0].messages));
        BOOST_TEST(plain.value()[0].has_more == general.value()[0].has_more);
        BOOST_TEST(plain.value()[0].next_bytes == general.value()[0].next_bytes);
      }
    }
}

BOOST_AUTO_TEST_CASE(only_the_first_read_of_a_long_inbox_runs_both_statements) {
  server.sql("CREATE SEQUENCE plain_reads; CREATE SEQUENCE general_reads; ALTER TABLE "
             "caf_gossip_inbox ENABLE ROW LEVEL SECURITY; CREATE POLICY counted ON "
             "caf_gossip_inbox USING ((SELECT nextval(CASE WHEN current_query() LIKE '%WINDOW%' "
             "THEN 'general_reads' ELSE 'plain_reads' END::regclass) > 0)); GRANT ALL ON SEQUENCE "
             "plain_reads, general_reads TO PUBLIC");
  const auto reader = limited_role();
  const inbox_query query{{"user", "a"}};
  const auto read = [&] {
    server.sql("ALTER SEQUENCE plain_reads RESTART; ALTER SEQUENCE general_reads RESTART");
    BOOST_REQUIRE(reader.transactional().read_inboxes({&query, 1}, {}));
    return server.sql("SELECT concat_ws(' and ', (SELECT 'plain' FROM plain_reads WHERE "
                      "is_called), (SELECT 'general' FROM general_reads WHERE is_called))");
  };
  server.sql(insert_sql(1));
  BOOST_TEST(read() == "plain");
  server.sql(insert_sql(100));
  BOOST_TEST(read() == "plain and general");
  BOOST_TEST(read() == "general");
  server.sql("DELETE FROM caf_gossip_inbox WHERE position > 1");
  BOOST_TEST(read() == "general");
  BOOST_TEST(read() == "plain");
}

BOOST_AUTO_TEST_CASE(a_failover_to_a_lagging_standby_ends_the_floors) {
  postgres_server standby{&server};
  standby.stop();
  probe = connect_probe(listed_after(standby.port()));
  churn();
  server.stop();
  standby.start();
  standby.promote();
  standby.sql(insert_sql(1, "first") + ";" + insert_sql(2000));
  BOOST_TEST(probe.payloads("a", {1, 100}) == "first;");
}

BOOST_AUTO_TEST_CASE(a_sender_or_a_reader_repairs_a_sequence_that_fell_behind) {
  const auto rewind = [&](const std::string& next) {
    server.sql("ALTER SEQUENCE caf_gossip_inbox_position_seq RESTART " + next);
  };
  probe.send("sender", "a", {"1", "2"});
  rewind("1"); // This position is taken.
  probe.send("sender", "a", {"3"});
  rewind("100");
  probe.send("sender", "a", {"4", "5"});
  rewind("100");
  BOOST_TEST(probe.payloads("a") == "1;2;3;4;5;");
  server.sql(insert_sql(1, "6"));
  BOOST_TEST(probe.payloads("a") == "1;2;3;4;5;6;");
  rewind("100");
  const auto limited = limited_role();
  const auto result = commit_once(*limited.store, {limited.change_with_effects("a")});
  BOOST_TEST((result.status == write_status::unknown && mentions(result.reason, "setval")),
             result.reason);
  BOOST_TEST(limited.payloads("a") == "1;2;3;4;5;6;");
}

BOOST_AUTO_TEST_CASE(old_tables_work_until_their_owner_gets_the_lock_and_are_not_rewritten) {
  server.sql(drop_details_sql);
  server.sql(insert_sql(1));
  const auto* const file_sql = "SELECT pg_relation_filenode('caf_gossip_inbox')";
  const auto file = server.sql(file_sql);
  auto limited = limited_role();
  BOOST_TEST(!limited.page({{"user", "a"}}).has_details);
  for (const auto check : {conformance::check_inbox_pages, conformance::check_message_details,
                           conformance::check_marks, conformance::check_count_pages}) {
    limited = limited.other_type();
    check(limited, limited);
  }
  check_trace_context(limited, false);
  const auto backup = begin_backup();
  auto page = connect_probe(server.connection_string()).page({{"user", "a"}});
  BOOST_TEST((!page.has_details && page.messages.size() == 1U));
  PQclear(PQexec(backup.get(), "COMMIT"));
  page = connect_probe(server.connection_string()).page({{"user", "a"}});
  BOOST_TEST((page.has_details && page.messages.at(0).sent_at > 0));
  BOOST_TEST(server.sql(file_sql) == file);
  check_trace_context(connect_probe(server.connection_string()));
  BOOST_TEST(server.sql("SELECT count(context) FROM caf_gossip_inbox") == "1");
}

BOOST_AUTO_TEST_CASE(statements_run_at_read_committed_whatever_the_default) {
  server.sql("ALTER ROLE postgres SET default_transaction_isolation = 'serializable'");
  server.before_write("ASSERT current_setting('transaction_isolation') = 'read committed'");
  const pgbouncer pooler{server};
  for (const auto& target : {server.connection_string(), pooler.connection_string()})
    BOOST_TEST(connect_probe(target).commit({{probe.change("a")}}) == "d");
  BOOST_TEST(pooler.sql("SHOW transaction_isolation") == "serializable");
}

BOOST_AUTO_TEST_CASE(autovacuum_yields_to_each_alteration) {
  server.sql(drop_details_sql);
  server.sql(R"(
ALTER TABLE caf_gossip_states SET (autovacuum_vacuum_cost_delay = 100, autovacuum_vacuum_cost_limit = 1);
ALTER TABLE caf_gossip_inbox SET (autovacuum_vacuum_cost_delay = 100, autovacuum_vacuum_cost_limit = 1);
INSERT INTO caf_gossip_states
SELECT '', int4send(n), '', 0, 10, 0, repeat('x', 1500)::bytea FROM generate_series(1, 5000) n;
)" + insert_sql(5000, std::string(1500, 'x')));
  for (const std::string setting :
       {"autovacuum = on", "autovacuum_naptime = 1", "deadlock_timeout = 1500"})
    server.sql("ALTER SYSTEM SET " + setting);
  server.sql("SELECT pg_reload_conf()");
  probe.store = as_conditional(postgres_store::open(server.connection_string()));
  const auto await_vacuum = [&](const std::string& table) {
    server.await("SELECT count(*) > 0 FROM pg_stat_progress_vacuum WHERE relid = '" + table
                 + "'::regclass");
  };
  await_vacuum("caf_gossip_states");
  BOOST_TEST(error_text(dynamic_cast<detail::json_store&>(*probe.store).prepare_json()) == "");
  await_vacuum("caf_gossip_inbox");
  BOOST_TEST(probe.page({{"user", "b"}}).has_details);
  await_vacuum("caf_gossip_states");
  BOOST_TEST(error_text(probe.transactional().enable_erasure("user")) == "");
}

BOOST_AUTO_TEST_CASE(a_role_without_pg_locks_reads_from_the_start) {
  server.sql(insert_sql(1000) + "; REVOKE SELECT ON pg_locks FROM PUBLIC");
  const auto limited = limited_role();
  for (int count = 0; count < 3; ++count) {
    const auto page = limited.page({{"user", "a"}});
    BOOST_TEST(page.messages.size() == inbox_limits{}.messages);
    BOOST_TEST(page.next.position == 0);
  }
}

BOOST_AUTO_TEST_CASE(an_operator_reads_no_empty_pages_of_a_former_backlog) {
  const auto admin = dynamic_cast<detail::batching_store&>(*probe.store).inboxes();
  const auto blocks_read = [&] {
    (void)rows_read("inbox");
    return std::stoi(server.sql("SELECT heap_blks_read + heap_blks_hit FROM pg_statio_user_tables "
                                "WHERE relname = 'caf_gossip_inbox'"));
  };
  server.sql(insert_sql(30'000) + "; " + insert_sql(1, "last"));
  // First a message keeps the pages, and then the table is empty.
  for (const auto* removed : {"old", "last"}) {
    server.sql(std::string{"DELETE FROM caf_gossip_inbox WHERE payload = '"} + removed + "'");
    server.sql("VACUUM (TRUNCATE false, ANALYZE) caf_gossip_inbox");
    const auto before = blocks_read();
    BOOST_CHECK(admin->add_marker({"user", "sender"}));
    BOOST_CHECK(admin->add_marker({"user", "silent"}));
    BOOST_CHECK(admin->list_types({}, 10));
    BOOST_CHECK(admin->read({.type = "user"}));
    BOOST_TEST(blocks_read() - before < 50);
    BOOST_TEST(admin->list_markers("user", {}).value().size() == 1U);
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
