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
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/store_conformance.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/postgres/servers.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

/// The long timeout keeps a busy machine from failing a call.
auto try_open(const std::string& target, std::size_t connections_max = 4) {
  return caf_gossip::postgres_store::open(target, {60s, connections_max});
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

  void check_conformance(const std::string& target) const {
    (void)open();
    server.sql("CREATE DATABASE other");
    server.sql("ALTER TABLE caf_gossip_states ADD CHECK (state <> 'no')");
    const auto failures = check_store_conformance(
        [&] { return try_open(target); },
        {.open_other = [&] { return try_open(server.connection_string("dbname=other")); },
         .refused_state = "no"});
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
    BOOST_TEST(
        pooler.sql(
            "SELECT concat_ws(' ', current_setting('synchronous_commit'), "
            "current_setting('lock_timeout'), (SELECT count(*) FROM pg_prepared_statements), "
            "(SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'))")
        == "off 0 0 0");
}

BOOST_AUTO_TEST_CASE(five_nodes_create_the_tables_at_once) {
  for (int round = 0; round < 10; ++round) {
    const auto identities = conformance::in_parallel(5, [&](auto) { return open()->identity(); });
    BOOST_TEST(std::ranges::count(identities, identities[0]) == 5);
    server.sql("DROP TABLE caf_gossip_states, caf_gossip_leases, caf_gossip_meta");
  }
}

BOOST_AUTO_TEST_CASE(a_role_without_create_uses_existing_tables) {
  server.sql(
      "CREATE ROLE app LOGIN PASSWORD 'hunter2'; REVOKE CREATE ON SCHEMA public FROM PUBLIC");
  const auto target = server.connection_string("user=app password=hunter2");
  BOOST_TEST(mentions(error_text(try_open(target)), "permission denied"));
  (void)open();
  // The grants in docs/stores.md.
  server.sql("GRANT SELECT, INSERT, UPDATE ON caf_gossip_states, caf_gossip_leases TO app;"
             "GRANT SELECT ON caf_gossip_meta TO app");
  check_conformance(target);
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

BOOST_AUTO_TEST_CASE(refuses_bad_options_and_a_newer_format) {
  const auto target = server.connection_string();
  BOOST_TEST(mentions(error_text(try_open(target, 1)), "connections_max must be at least 2"));
  BOOST_TEST(
      mentions(error_text(caf_gossip::postgres_store::open(target, {0s})), "timeout must be"));
  (void)open();
  server.sql("UPDATE caf_gossip_meta SET format = 2");
  BOOST_TEST(mentions(error_text(try_open(target)), "have format 2, expected 1"));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
