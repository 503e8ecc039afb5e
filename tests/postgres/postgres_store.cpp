#include "caf_gossip/postgres_store.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <filesystem>
#include <future>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/store_conformance.hpp"
#include "tests/support/batching_checks.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/postgres/servers.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

/// The long timeout keeps a busy machine from failing a call.
auto try_open(const std::string& target, std::size_t connections_max = 4) {
  return caf_gossip::postgres_store::open(target, {patience, connections_max});
}

struct running_server {
  [[nodiscard]] auto open(const std::string& more = "") const {
    return as_conditional(try_open(server.connection_string(more)));
  }

  /// Runs PL/pgSQL for each state that is written, before or at the commit.
  void on_write(const std::string& body, const std::string& timing = "IMMEDIATE") const {
    server.sql(
        "CREATE OR REPLACE FUNCTION hook() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN " + body
        + "; RETURN NEW; END $$; SET client_min_messages = error; DROP TRIGGER IF EXISTS hook ON "
          "caf_gossip_states; CREATE CONSTRAINT TRIGGER hook AFTER INSERT OR UPDATE ON "
          "caf_gossip_states DEFERRABLE INITIALLY "
        + timing + " FOR EACH ROW EXECUTE FUNCTION hook()");
  }

  /// Stalls one batch while it holds row locks, so that the other batches overlap with it. They
  /// wait without a lock timeout, so only the server's deadlock detection can fail a write.
  void force_lock_waits() const {
    server.sql("CREATE SEQUENCE written_rows");
    server.before_write("PERFORM set_config('lock_timeout', '0', true), "
                        "pg_sleep(CASE nextval('written_rows') WHEN 50 THEN 0.3 ELSE 0 END)");
  }

  void check_conformance(const std::string& target, bool checks_groups = true) const {
    (void)open();
    server.sql("CREATE DATABASE other");
    server.sql("ALTER TABLE caf_gossip_states ADD CHECK (state <> 'no')");
    const auto failures = check_store_conformance(
        [&] { return try_open(target); },
        {.open_other = [&] { return try_open(server.connection_string("dbname=other")); },
         .refused_state = "no",
         .patience = patience,
         .checks_groups = checks_groups});
    for (const auto& failure : failures)
      BOOST_ERROR(failure);
  }

  postgres_server server;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(postgres_store, running_server)

BOOST_AUTO_TEST_CASE(conforms) {
  check_conformance("postgresql://postgres@localhost:" + server.port() + "/postgres");
}

BOOST_AUTO_TEST_CASE(conforms_behind_pgbouncer_and_leaves_its_sessions_unchanged) {
  server.sql("ALTER ROLE postgres SET synchronous_commit = off");
  const pgbouncer pooler{server};
  (void)as_conditional(try_open(pooler.connection_string()));
  check_conformance(pooler.connection_string());
  for (int session = 0; session < 4; ++session)
    BOOST_TEST(pooler.sql("SELECT concat_ws(' ', current_setting('synchronous_commit'), "
                          "current_setting('lock_timeout'), current_setting('enable_sort'), "
                          "current_setting('plan_cache_mode'), "
                          "(SELECT count(*) FROM pg_prepared_statements "
                          "WHERE name NOT LIKE 'PGBOUNCER%'), "
                          "(SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'))")
               == "off 0 on auto 0 0");
}

BOOST_AUTO_TEST_CASE(serves_several_types_in_one_statement) {
  const pgbouncer pooler{server};
  (void)open();
  server.sql("ALTER TABLE caf_gossip_states ADD CHECK (state <> 'no')");
  for (const auto& target : {server.connection_string(), pooler.connection_string()}) {
    server.sql("TRUNCATE caf_gossip_states, caf_gossip_leases");
    const auto store = as_conditional(try_open(target, 5));
    BOOST_TEST(as_batching(*store).concurrent_calls_max() == 4U);
    const std::vector<store_write> writes{{"a", "1", no_row, 10}};
    const std::vector<detail::typed_rows<store_write>> parts{{"x", writes}, {"y", writes}};
    BOOST_TEST(initials(as_batching(*store).write_batch(parts)) == "dd");
    BOOST_TEST(server.sql("SELECT count(DISTINCT xmin::text) FROM caf_gossip_states") == "1");
    check_mixed_batches(*store);
    check_mixed_polls(*store);
    check_claims(*store);
  }
}

BOOST_AUTO_TEST_CASE(loads_responses_of_any_size_in_large_tls_records) {
  const pgbouncer pooler{server, true};
  std::vector<std::string> keys;
  std::vector<store_write> writes;
  while (keys.size() < 240)
    writes.push_back(
        {keys.emplace_back(std::to_string(keys.size())), std::string(100, 'x'), no_row, 10});
  BOOST_TEST(initials(open()->write_rows("user", writes)) == std::string(keys.size(), 'd'));
  for (; !keys.empty(); keys.resize(keys.size() - 6))
    BOOST_TEST_REQUIRE(as_conditional(try_open(pooler.connection_string("sslmode=require")))
                           ->load_rows("user", keys)
                           .has_value());
}

BOOST_AUTO_TEST_CASE(refuses_a_row_at_the_commit_behind_pgbouncer) {
  const pgbouncer pooler{server};
  const auto store = as_conditional(try_open(pooler.connection_string()));
  on_write("IF NEW.key = 'b' THEN RAISE 'forbidden'; END IF", "DEFERRED");
  const std::vector<store_write> batch{{"a", "1", no_row, 10}, {"b", "1", no_row, 10}};
  BOOST_TEST(initials(store->write_rows("user", batch)) == "dr");
}

BOOST_AUTO_TEST_CASE(creates_the_tables_in_a_publication) {
  server.sql("CREATE PUBLICATION changes FOR ALL TABLES");
  BOOST_CHECK(write_row(*open(), {"a", "1", no_row, 10}).status == write_status::done);
}

BOOST_AUTO_TEST_CASE(five_nodes_create_the_tables_at_once) {
  for (int round = 0; round < 10; ++round) {
    const auto identities = conformance::in_parallel(5, [&](auto) { return open()->identity(); });
    BOOST_TEST(std::ranges::count(identities, identities[0]) == 5);
    server.sql(
        "DROP TABLE caf_gossip_states, caf_gossip_leases, caf_gossip_key_types, caf_gossip_meta");
  }
}

BOOST_AUTO_TEST_CASE(five_nodes_migrate_format_1_at_once) {
  server.sql(R"(
CREATE TABLE caf_gossip_states (
  type bytea NOT NULL, key_hash bytea NOT NULL, key bytea NOT NULL, shard smallint NOT NULL,
  tag bigint NOT NULL, previous_tag bigint NOT NULL, state bytea NOT NULL,
  PRIMARY KEY (type, key_hash)) WITH (fillfactor = 80);
CREATE TABLE caf_gossip_leases (
  name bytea PRIMARY KEY, holder bytea NOT NULL, token bigint NOT NULL,
  expires timestamptz NOT NULL);
CREATE TABLE caf_gossip_meta AS SELECT 1 AS format, gen_random_uuid() AS id;
INSERT INTO caf_gossip_states VALUES ('user', sha256('anna'), 'anna', 7, 10, 0, 'old');
INSERT INTO caf_gossip_leases VALUES ('singleton', 'a', 8000000000000000, '-infinity');
CREATE ROLE guest LOGIN; GRANT SELECT ON caf_gossip_meta TO guest)");
  BOOST_TEST(mentions(error_text(try_open(server.connection_string("user=guest"))), "owner"));
  const auto id = server.sql("SELECT id FROM caf_gossip_meta");
  server.sql("ALTER ROLE postgres SET default_transaction_isolation = 'repeatable read'");
  const auto store = conformance::in_parallel(5, [&](auto) { return open(); }).front();
  BOOST_TEST(store->identity() == "postgres:" + id);
  BOOST_CHECK((load_row(*store, "anna") == stored_state{"old", 10}));
  BOOST_TEST(store->list_keys("user", std::nullopt, 9).value() == std::vector<std::string>{"anna"});
  BOOST_CHECK(store->acquire_lease("singleton", "b", 1h).value() == 8000000000000001U);
  BOOST_TEST(store->load_wakeups("user", conformance::any_wakeup()).value().empty());
  BOOST_CHECK(write_row(*store, {"anna", "new", 10, 11, 7, 5}).status == write_status::done);
  BOOST_TEST(store->load_wakeups("user", conformance::any_wakeup()).value().size() == 1U);
}

BOOST_AUTO_TEST_CASE(prepares_statements_on_a_direct_connection_unless_told_not_to) {
  const auto preparing = open();
  const auto plain = as_conditional(caf_gossip::postgres_store::open(
      server.connection_string(), {.timeout = patience, .prepare_statements = false}));
  on_write("RAISE '% prepared', (SELECT count(*) FROM pg_prepared_statements)");
  for (int round = 0; round < 2; ++round) {
    // `open` has prepared its check of the erasure guard.
    BOOST_TEST(mentions(write_row(*preparing, {"a", "1", no_row, 10}).reason, ": 2 prepared"));
    BOOST_TEST(mentions(write_row(*plain, {"a", "1", no_row, 10}).reason, ": 0 prepared"));
  }
}

BOOST_AUTO_TEST_CASE(reconnects_when_its_prepared_statements_are_gone) {
  const auto store = open();
  BOOST_CHECK(load_row(*store, "a") == stored_state{});
  on_write("EXECUTE 'DEALLOCATE ALL'");
  BOOST_CHECK(write_row(*store, {"a", "1", no_row, 10}).status == write_status::done);
  BOOST_TEST(load_row(*store, "a").state == "1");
}

BOOST_AUTO_TEST_CASE(plans_from_a_tiny_table_read_few_rows_of_a_large_one) {
  auto store = open();
  server.sql("ALTER TABLE caf_gossip_states SET (autovacuum_enabled = false)");
  const store_write first{"a", "1", 10, 10, 0, 5};
  const std::vector<store_write> batch{first, {"b", "1", no_row, 10}};
  BOOST_TEST(initials(store->write_rows("user", batch)) == "cd");
  server.sql("VACUUM ANALYZE caf_gossip_states");
  auto due = conformance::any_wakeup();
  due.limit = 10;
  const auto use_each_statement = [&] {
    BOOST_TEST(initials(store->write_rows("user", batch)) == "cd");
    BOOST_CHECK(write_row(*store, first).status == write_status::conflict);
    BOOST_TEST(load_row(*store, "b").state == "1");
    BOOST_CHECK(store->load_wakeups("user", due));
    BOOST_CHECK(store->list_keys("user", std::nullopt, 10));
  };
  use_each_statement();
  server.sql("INSERT INTO caf_gossip_states SELECT 'user', sha256(int4send(n)), int4send(n), 0, "
             "10, 0, CASE WHEN n < 5 THEN '1'::bytea ELSE '' END, CASE WHEN n % 2 = 0 THEN n END "
             "FROM generate_series(1, 10000) n");
  use_each_statement();
  store.reset(); // A session reports its statistics when it ends.
  server.await("SELECT n_tup_upd = 2 AND n_tup_ins > 10000 FROM pg_stat_user_tables WHERE "
               "relname = 'caf_gossip_states'");
  BOOST_TEST(std::stoi(server.sql(
                 "SELECT seq_tup_read + (SELECT sum(idx_tup_read) FROM pg_stat_user_indexes i "
                 "WHERE i.relid = t.relid) FROM pg_stat_user_tables t WHERE relname = "
                 "'caf_gossip_states'"))
             < 200);
}

BOOST_AUTO_TEST_CASE(a_role_without_create_uses_existing_tables) {
  server.sql(
      "CREATE ROLE app LOGIN PASSWORD 'hunter2'; REVOKE CREATE ON SCHEMA public FROM PUBLIC");
  const auto target = server.connection_string("user=app password=hunter2");
  BOOST_TEST(mentions(error_text(try_open(target)), "permission denied"));
  (void)open();
  // The grants in docs/operate/postgresql.md.
  server.sql("GRANT SELECT, INSERT, UPDATE ON caf_gossip_states, caf_gossip_leases, "
             "caf_gossip_key_types TO app;"
             "GRANT SELECT ON caf_gossip_meta TO app");
  check_conformance(target, false); // Groups need further grants.
}

BOOST_AUTO_TEST_CASE(errors_name_the_database_and_no_password) {
  server.sql("CREATE ROLE app LOGIN SUPERUSER PASSWORD 'hunter2'");
  const auto store = open("user=app password=hunter2");
  BOOST_TEST(store->description() == "PostgreSQL database postgres at 127.0.0.1:" + server.port());
  on_write("RAISE 'leaks hunter2'");
  std::vector<std::string> messages{write_row(*store, {"a", "1", no_row, 10}).reason};
  for (const auto* more : {"user=app password=hunter3", "password=hunter2 dbname=hunter2",
                           "password=hunter2 sslmode=hunter2"})
    messages.push_back(error_text(try_open(server.connection_string(more))));
  server.stop();
  messages.push_back(error_text(store->load("user", "a")));
  BOOST_TEST(mentions(messages[1], "password authentication failed"));
  for (const auto& message : messages)
    BOOST_TEST((mentions(message, server.port()) && !mentions(message, "hunter")
                && !mentions(message, "\n")),
               message);
}

BOOST_AUTO_TEST_CASE(prints_no_notices) {
  const auto store = open();
  on_write("RAISE WARNING 'noise'");
  const temporary_folder folder;
  const int original = ::dup(STDERR_FILENO);
  const int capture = ::creat(folder.file("stderr").c_str(), 0600);
  ::dup2(capture, STDERR_FILENO);
  const auto result = write_row(*store, {"a", "1", no_row, 10});
  ::dup2(original, STDERR_FILENO);
  ::close(original);
  ::close(capture);
  BOOST_CHECK(result.status == write_status::done);
  BOOST_TEST(std::filesystem::file_size(folder.file("stderr")) == 0U);
}

BOOST_AUTO_TEST_CASE(refused_rows_fail_alone_also_at_the_commit) {
  const auto store = open();
  for (const std::string timing : {"IMMEDIATE", "DEFERRED"}) {
    on_write("IF NEW.state = 'r' THEN RAISE 'veto' USING ERRCODE = 'AB123'; END IF", timing);
    const std::string wanted = "rddcdddddrrddddcdddddddr";
    std::vector<store_write> writes;
    for (const char letter : wanted)
      writes.push_back({std::to_string(writes.size()), {letter}, letter == 'c' ? 9 : no_row, 10});
    const auto results = store->write_rows(timing, writes);
    BOOST_TEST(initials(results) == wanted);
    BOOST_TEST(results[0].reason == store->description() + ": veto");
    BOOST_TEST(server.sql("SELECT count(*) FROM caf_gossip_states WHERE type = '" + timing + "'")
               == "18");
  }
}

BOOST_AUTO_TEST_CASE(a_row_security_policy_refuses_a_row_but_a_missing_grant_is_unknown) {
  (void)open();
  server.sql("CREATE ROLE limited LOGIN; GRANT SELECT ON caf_gossip_meta TO limited");
  const auto store = open("user=limited");
  const std::vector<store_write> writes{{"a", "no", no_row, 10}, {"b", "1", no_row, 10}};
  BOOST_TEST(initials(store->write_rows("user", writes)) == "uu");
  server.sql("GRANT ALL ON caf_gossip_states TO limited; ALTER TABLE caf_gossip_states ENABLE ROW "
             "LEVEL SECURITY; CREATE POLICY veto ON caf_gossip_states USING (state <> 'no')");
  BOOST_TEST(initials(store->write_rows("user", writes)) == "rd");
}

BOOST_AUTO_TEST_CASE(splits_a_large_batch_and_refuses_an_oversized_row) {
  const auto store = open();
  std::vector<store_write> writes;
  for (const std::size_t mebibytes : {10U, 257U, 10U})
    writes.push_back(
        {std::to_string(writes.size()), std::string(mebibytes << 20U, 'x'), no_row, 10, 4095});
  const auto results = store->write_rows("user", writes);
  BOOST_TEST(initials(results) == "drd");
  BOOST_TEST(mentions(results[1].reason, "the limit is 268435456"));
  BOOST_CHECK(load_row(*store, "2").state == writes[2].state);
  BOOST_TEST(server.sql("SELECT min(shard) FROM caf_gossip_states") == "4095");
}

BOOST_AUTO_TEST_CASE(splits_a_long_batch) {
  std::vector<store_write> writes(4097, {"", "1", no_row, 10});
  for (int index = 0; auto& write : writes)
    write.key = std::to_string(++index);
  BOOST_TEST(std::ranges::count(initials(open()->write_rows("user", writes)), 'd') == 4097);
  BOOST_TEST(server.sql("SELECT count(DISTINCT xmin::text) FROM caf_gossip_states") == "2");
}

BOOST_AUTO_TEST_CASE(overlapping_batches_do_not_deadlock) {
  const auto store = open();
  force_lock_waits();
  const auto letters = conformance::in_parallel(3, [&](std::size_t writer) {
    std::vector<store_write> writes;
    for (std::size_t i = 0; i < 200; ++i)
      writes.push_back({std::to_string(writer % 2 == 0 ? i : 199 - i), "1", no_row, 10});
    std::string all;
    for (int round = 0; round < 30; ++round)
      all += initials(store->write_rows("user", writes));
    return all;
  });
  for (const auto& all : letters)
    BOOST_TEST(std::ranges::count(all, 'd') == 6000);
}

BOOST_AUTO_TEST_CASE(batches_and_claims_with_types_in_any_order_do_not_deadlock) {
  const auto store = open();
  force_lock_waits();
  const std::vector<store_write> writes{{"a", "1", no_row, 10}};
  const auto letters = conformance::in_parallel(3, [&](std::size_t writer) {
    std::vector<std::string> types(100);
    std::vector<detail::typed_rows<store_write>> parts;
    for (auto& type : types) {
      type = std::to_string(writer % 2 == 0 ? parts.size() : 99 - parts.size());
      parts.push_back({type, writes});
    }
    std::string all;
    for (int round = 0; round < 30; ++round)
      all += initials(as_batching(*store).write_batch(parts));
    const auto host = open(); // The claims of one store would take turns.
    for (int round = 0; round < 30; ++round)
      (void)claim(*host, std::to_string(writer), types);
    return all;
  });
  for (const auto& all : letters)
    BOOST_TEST(std::ranges::count(all, 'd') == 3000);
}

BOOST_AUTO_TEST_CASE(polls_and_claims_that_overlap_keep_one_connection) {
  const auto store = open();
  server.sql("CREATE TABLE gate ()");
  on_write("WHILE NOT EXISTS (SELECT FROM gate) LOOP PERFORM pg_sleep(0.01); END LOOP");
  auto writers = std::async(std::launch::async, [&] {
    return conformance::in_parallel(3, [&](std::size_t writer) {
      return write_row(*store, {std::to_string(writer), "1", no_row, 10});
    });
  });
  const std::string sessions = " FROM pg_stat_activity WHERE application_name = 'caf_gossip'";
  BOOST_CHECK_NO_THROW(
      server.await("SELECT count(*) = 3" + sessions + " AND wait_event = 'PgSleep'"));
  server.sql("INSERT INTO gate DEFAULT VALUES");
  BOOST_TEST(initials(writers.get()) == "ddd");
  // Counts the rounds in a row after which the same session is the only one.
  int rounds = 0;
  std::string previous;
  for (const auto end = std::chrono::steady_clock::now() + patience;
       rounds < 10 && std::chrono::steady_clock::now() < end; std::this_thread::sleep_for(100ms)) {
    conformance::in_parallel(2, [&](std::size_t caller) {
      return caller == 0 ? value_or_throw(store->load_wakeups("user", {})).size()
                         : claim(*store, "blue", {"user"}).size();
    });
    const auto current = server.sql("SELECT string_agg(pid::text, ' ')" + sessions);
    rounds = current == previous && !mentions(current, " ") ? rounds + 1 : 0;
    previous = current;
  }
  BOOST_TEST(rounds == 10);
}

BOOST_AUTO_TEST_CASE(a_lease_does_not_wait_behind_batches_and_the_pool_is_bounded) {
  const auto store = as_conditional(try_open(server.connection_string(), 3));
  server.sql("CREATE TABLE gate ()");
  on_write("WHILE NOT EXISTS (SELECT FROM gate) LOOP PERFORM pg_sleep(0.01); END LOOP");
  auto writers = std::async(std::launch::async, [&] {
    return conformance::in_parallel(6, [&](std::size_t writer) {
      return write_row(*store, {std::to_string(writer), "1", no_row, 10});
    });
  });
  const std::string sessions = "FROM pg_stat_activity WHERE application_name = 'caf_gossip'";
  BOOST_CHECK_NO_THROW(
      server.await("SELECT count(*) >= 2 " + sessions + " AND wait_event = 'PgSleep'"));
  BOOST_CHECK(store->acquire_lease("singleton", "a", 1h).value_or(std::nullopt));
  server.sql("INSERT INTO gate DEFAULT VALUES");
  BOOST_TEST(initials(writers.get()) == "dddddd");
  BOOST_TEST(server.sql("SELECT count(*) " + sessions) == "3");
}

BOOST_AUTO_TEST_CASE(an_operator_changes_the_key_type_as_documented) {
  const auto store = open();
  BOOST_TEST(store->record_key_type("user", "int32").value() == "int32");
  server.sql("INSERT INTO caf_gossip_key_types VALUES ('user', 'string') ON CONFLICT (type) DO "
             "UPDATE SET key_type = excluded.key_type");
  BOOST_CHECK(store->load_key_type("user").value() == "string");
}

BOOST_AUTO_TEST_CASE(refuses_bad_options_and_a_newer_format) {
  const auto target = server.connection_string();
  BOOST_TEST(mentions(error_text(try_open(target, 1)), "connections_max must be at least 2"));
  BOOST_TEST(
      mentions(error_text(caf_gossip::postgres_store::open(target, {0s})), "timeout must be"));
  (void)open();
  server.sql("UPDATE caf_gossip_meta SET format = 3");
  BOOST_TEST(mentions(error_text(try_open(target)), "have format 3, expected 2"));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
