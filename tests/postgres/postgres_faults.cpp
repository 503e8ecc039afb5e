// postgres_store while its server restarts, hangs or fails over, and while connections break.
#include <chrono>
#include <future>
#include <iostream>
#include <string>
#include <thread>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <libpq-fe.h>

#include "caf_gossip/postgres_store.hpp"
#include "caf_gossip/store_conformance.hpp"
#include "tests/support/batching_checks.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/postgres/primary_server.hpp"
#include "tests/support/postgres/servers.hpp"
#include "tests/support/postgres/tcp_relay.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

const store_write first_write{"a", "1", no_row, 10};
const store_write second_write{"a", "2", 10, 11};

/// Retries, because a busy machine can exceed a short timeout.
conformance::store_probe open_probe(const std::string& target, std::chrono::milliseconds timeout) {
  conformance::store_probe probe{nullptr, "user", patience};
  if (timeout < patience) // Creating the tables may never fit into it.
    (void)probe.retry("create", [&] { return postgres_store::open(target, {patience}); });
  probe.store =
      as_conditional(probe.retry("open", [&] { return postgres_store::open(target, {timeout}); }));
  return probe;
}

/// Prepares the write statements, so that a later fault hits a write and not its preparation.
void prepare_writes(const conformance::store_probe& probe) {
  const auto completes = [&](const std::vector<store_write>& writes) {
    return !mentions(initials(probe.store->write_rows("other", writes)), "u");
  };
  // A timeout closes the connection, and its statements are lost.
  BOOST_REQUIRE(eventually([&] {
    return completes({first_write, {"b", "1", no_row, 10}}) && completes({first_write})
           && completes({second_write});
  }));
}

/// Times a call that can be faster than `timeout` only if it does not wait for that timeout. On a
/// slow machine false proves nothing, so the test starts over with a new store.
template <class Call>
bool avoids_timeout(std::chrono::seconds timeout, const Call& call) {
  stopwatch watch;
  call();
  BOOST_CHECK(watch.is_within(timeout));
  return watch.elapsed() < timeout;
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(postgres_faults, primary_server)

BOOST_AUTO_TEST_CASE(no_call_fails_after_a_restart) {
  const auto store = open_probe(server.connection_string(), patience).store;
  conformance::in_parallel(3, [&](auto) { return load_row(*store, "a"); }); // Fills the pool.
  BOOST_CHECK(write_row(*store, first_write).status == write_status::done);
  server.stop();
  server.start();
  // Large enough for several sends to the closed socket, which must not raise SIGPIPE.
  BOOST_CHECK(write_row(*store, {"a", std::string(8 << 20, 'x'), 10, 11}).status
              == write_status::done);
  server.stop();
  const auto result = write_row(*store, {"a", "3", 11, 12});
  BOOST_CHECK(result.status == write_status::unknown);
  BOOST_TEST(mentions(result.reason, store->description()));
  BOOST_TEST(!store->acquire_lease("singleton", "a", 1h));
  server.start();
  BOOST_TEST(load_row(*store, "a").tag == 11U);
}

BOOST_AUTO_TEST_CASE(each_call_returns_by_its_deadline_while_the_server_hangs) {
  const auto probe = open_probe(server.connection_string(), 300ms);
  auto& store = *probe.store;
  BOOST_CHECK(probe.status_of(first_write) == write_status::done);
  prepare_writes(probe);
  server.freeze();
  stopwatch watch;
  BOOST_TEST(mentions(write_row(store, second_write).reason, "timed out waiting"));
  BOOST_TEST(mentions(error_text(store.load("user", "a")), "timed out connecting"));
  BOOST_TEST(!store.acquire_lease("singleton", "a", 1h));
  BOOST_TEST(!store.release_lease("singleton", "a"));
  BOOST_TEST(!postgres_store::open(server.connection_string(), {300ms}));
  BOOST_CHECK(watch.elapsed() >= 1500ms && watch.is_within(10s));
  server.thaw();
  server.await("SELECT tag = 11 FROM caf_gossip_states WHERE type = 'user'"); // It commits late.
  BOOST_CHECK(probe.status_of(second_write) == write_status::done);
}

BOOST_AUTO_TEST_CASE(a_write_that_fills_the_socket_returns_by_its_deadline) {
  const auto probe = open_probe(server.connection_string(), 300ms);
  prepare_writes(probe);
  server.freeze();
  const store_write large{"a", std::string(12 << 20, 'x'), no_row, 10};
  stopwatch watch;
  BOOST_TEST(mentions(write_row(*probe.store, large).reason, "timed out"));
  BOOST_CHECK(watch.elapsed() >= 3s && watch.is_within(15s)); // 1 s more for each 4 MiB.
}

BOOST_AUTO_TEST_CASE(a_connection_cut_after_the_commit_never_causes_a_false_conflict) {
  tcp_relay relay{server.port()};
  const auto store = open_probe(server.connection_string("port=" + relay.port()), patience).store;
  relay.cut_after_commits(1);
  BOOST_CHECK(write_row(*store, first_write).status == write_status::done);
  relay.cut_after_commits(2);
  BOOST_CHECK(write_row(*store, second_write).status == write_status::unknown);
  BOOST_TEST(server.sql("SELECT tag FROM caf_gossip_states") == "11");
  BOOST_CHECK(write_row(*store, second_write).status == write_status::done);
}

BOOST_AUTO_TEST_CASE(a_client_that_reads_no_response_keeps_no_rows_locked) {
  std::vector<store_write> writes(1000, first_write);
  for (int index = 0; auto& write : writes)
    write.key = std::to_string(++index) + std::string(8000, 'x');
  // A batch commits only if it was sent completely before its timeout.
  with_sufficient_timeout(300ms, [&](std::chrono::milliseconds timeout) {
    tcp_relay relay{server.port()};
    const auto probe = open_probe(server.connection_string("port=" + relay.port()), timeout);
    prepare_writes(probe);
    relay.stall_responses();
    const auto type = "user" + std::to_string(timeout.count());
    BOOST_CHECK(probe.store->write_rows(type, writes).at(0).status == write_status::unknown);
    const auto count = "SELECT count(*) FROM caf_gossip_states WHERE type = '" + type + "'";
    return eventually([&] { return server.sql(count) == "1000"; });
  });
}

BOOST_AUTO_TEST_CASE(returned_rows_do_not_count_if_the_session_dies_before_the_commit) {
  const auto store = open_probe(server.connection_string(), patience).store;
  server.sql(
      "CREATE FUNCTION die() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM "
      "pg_terminate_backend(pg_backend_pid()), pg_sleep(10); RETURN NEW; END $$; CREATE CONSTRAINT "
      "TRIGGER die AFTER INSERT ON caf_gossip_states INITIALLY DEFERRED FOR EACH ROW "
      "EXECUTE FUNCTION die()");
  BOOST_CHECK(write_row(*store, first_write).status == write_status::unknown);
  BOOST_CHECK(load_row(*store, "a") == stored_state{});
}

BOOST_AUTO_TEST_CASE(locked_rows_fail_alone_and_delay_only_the_first_batch) {
  const pgbouncer pooler{server};
  const auto second_batch_is_prompt = [&](const std::string& target) {
    const auto probe = open_probe(target, 6s);
    server.sql("TRUNCATE caf_gossip_states");
    (void)probe.write({first_write, {"b", "1", no_row, 10}, {"c", "1", no_row, 10}});
    const std::vector<store_write> batch{second_write,
                                         {"b", "2", 10, 11},
                                         {"c", "2", 10, 11},
                                         {"d", "1", no_row, 10},
                                         {"e", "1", 9, 10}};
    auto session = begin("DELETE FROM caf_gossip_states WHERE key <> 'b'");
    const auto write_batch = [&] {
      const auto results = probe.store->write_rows("user", batch);
      BOOST_TEST(initials(results) == "ududc");
      BOOST_TEST(mentions(results[0].reason, "lock timeout"), results[0].reason);
    };
    write_batch();
    const bool is_prompt = avoids_timeout(2s, write_batch);
    session.reset();
    BOOST_CHECK(probe.status_of(second_write) == write_status::done);
    return is_prompt;
  };
  for (const auto& target : {server.connection_string(), pooler.connection_string()})
    BOOST_CHECK(eventually([&] { return second_batch_is_prompt(target); }));
}

BOOST_AUTO_TEST_CASE(a_table_lock_leaves_no_waiting_session) {
  const pgbouncer pooler{server};
  for (const auto& target : {server.connection_string(), pooler.connection_string()}) {
    const auto store = open_probe(target, 600ms).store;
    const auto session = begin("LOCK TABLE caf_gossip_states, caf_gossip_leases");
    BOOST_TEST(!store->load("user", "a"));
    BOOST_TEST(!store->load_wakeups("user", {}));
    BOOST_TEST(!store->acquire_lease("x", "a", 1h));
    BOOST_TEST(!as_batching(*store).claim_types("blue", std::vector<std::string>{"user"}, 1h));
    BOOST_CHECK(write_row(*store, first_write).status == write_status::unknown);
    server.await("SELECT count(*) = 0 FROM pg_stat_activity WHERE wait_event_type = 'Lock'");
  }
}

BOOST_AUTO_TEST_CASE(commits_that_time_out_leave_at_most_connections_max_sessions) {
  const pgbouncer pooler{server};
  for (const auto& target : {server.connection_string(), pooler.connection_string()}) {
    const auto probe = open_probe(target, 300ms);
    BOOST_CHECK(probe.status_of(first_write) == write_status::done);
    require_standby("absent");
    for (int round = 0; round < 5; ++round) {
      const auto name = std::to_string(round);
      BOOST_CHECK(write_row(*probe.store, {name, "1", no_row, 10}).status == write_status::unknown);
      BOOST_TEST(!probe.store->acquire_lease(name, "a", 1h));
      BOOST_TEST(!probe.store->record_key_type(name, "string"));
      BOOST_TEST(!probe.store->load("user", "a"));
    }
    BOOST_TEST(
        std::stoi(server.sql("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'"))
        <= 4);
    probe.retry("claim_types", [&] { // It does not wait for the standby.
      return as_batching(*probe.store).claim_types("blue", std::vector<std::string>{"user"}, 1h);
    });
    require_standby("");
    BOOST_CHECK(probe.status_of(first_write) == write_status::done);
  }
}

BOOST_AUTO_TEST_CASE(slow_statements_end_with_their_client) {
  if (server.sql("SELECT current_setting('server_version_num')::int < 140000") == "t") {
    std::cout << "skipped: ending statements with their client needs PostgreSQL 14\n";
    return;
  }
  const pgbouncer pooler{server};
  for (const auto& target : {server.connection_string(), pooler.connection_string()}) {
    const auto store = open_probe(target, 600ms).store;
    server.sql("ALTER TABLE caf_gossip_states RENAME TO states; CREATE VIEW caf_gossip_states AS "
               "SELECT *, xmin FROM states WHERE (SELECT pg_sleep(3600) IS NULL)");
    for (int attempt = 0; attempt < 3; ++attempt)
      BOOST_TEST(mentions(error_text(store->load("user", "a")), "timed out"));
    server.await("SELECT count(*) = 0 FROM pg_stat_activity WHERE wait_event = 'PgSleep'");
    server.sql("DROP VIEW caf_gossip_states; ALTER TABLE states RENAME TO caf_gossip_states");
  }
}

BOOST_AUTO_TEST_CASE(claims_on_a_read_only_server_spare_loads_and_find_the_next_primary) {
  const postgres_server standby{&server};
  const auto store = open_probe(listed_after(standby.port()), patience).store;
  BOOST_CHECK(write_row(*store, first_write).status == write_status::done);
  standby.await("SELECT pg_last_wal_replay_lsn() >= '" + server.sql("SELECT pg_current_wal_lsn()")
                + "'");
  server.sql("ALTER SYSTEM SET default_transaction_read_only = on");
  server.sql("SELECT pg_reload_conf()");
  server.await("SELECT current_setting('transaction_read_only') = 'on'");
  const std::vector<std::string> types{"user"};
  for (int round = 0; round < 3; ++round) {
    BOOST_TEST(mentions(error_text(as_batching(*store).claim_types("blue", types, 1h)),
                        "read-only transaction"));
    BOOST_TEST(load_row(*store, "a").state == "1");
  }
  standby.sql("SELECT pg_promote()");
  standby.sql("UPDATE caf_gossip_states SET state = '2'");
  BOOST_TEST(claim(*store, "blue", types) == "blue/ ");
  BOOST_TEST(load_row(*store, "a").state == "2");
}

BOOST_AUTO_TEST_CASE(loads_from_its_only_server_while_that_is_read_only) {
  const auto probe = open_probe(server.connection_string(), patience);
  BOOST_CHECK(probe.status_of(first_write) == write_status::done);
  server.sql("ALTER SYSTEM SET default_transaction_read_only = on");
  server.stop();
  server.start();
  BOOST_CHECK(write_row(*probe.store, second_write).status == write_status::unknown);
  BOOST_TEST(load_row(*probe.store, "a").state == "1");
  BOOST_TEST(!postgres_store::open(listed_after(server.port())));
  server.sql("ALTER SYSTEM RESET default_transaction_read_only");
  server.sql("SELECT pg_reload_conf()");
  BOOST_CHECK(probe.status_of(second_write) == write_status::done);
}

BOOST_AUTO_TEST_CASE(backs_off_while_connections_fail) {
  const auto probe = open_probe(server.connection_string(), patience);
  server.sql("UPDATE caf_gossip_meta SET format = 3");
  server.stop();
  server.start();
  const auto sessions_during = [&](std::chrono::seconds period) {
    const auto* sessions = "SELECT sum(sessions) FROM pg_stat_database";
    const auto before = std::stoi(server.sql(sessions));
    for (const auto end = std::chrono::steady_clock::now() + period;
         std::chrono::steady_clock::now() < end; std::this_thread::sleep_for(1ms))
      BOOST_TEST_REQUIRE(mentions(error_text(probe.store->load("user", "a")), "format 3"));
    return std::stoi(server.sql(sessions)) - before;
  };
  sessions_during(2s);
  BOOST_TEST(sessions_during(1s) < 15);
  server.sql("UPDATE caf_gossip_meta SET format = 2");
  BOOST_CHECK(probe.status_of(first_write) == write_status::done);
}

BOOST_AUTO_TEST_CASE(open_waits_for_a_server_that_is_down_or_starting) {
  const auto open = [](const std::string& target, std::chrono::milliseconds timeout,
                       std::chrono::milliseconds wait) {
    return postgres_store::open(target, {.timeout = timeout, .wait_for_database = wait});
  };
  const auto target = server.connection_string();
  BOOST_TEST(mentions(error_text(open(target, 1s, -1s)), "wait_for_database must be"));
  const auto requires_wait = [&](const std::string& more, const std::string& cause) {
    const auto start = std::chrono::steady_clock::now();
    const auto message = error_text(open(target + more, 1500ms, 0s));
    BOOST_TEST((mentions(message, cause) && !mentions(message, "LOCATION")), message);
    BOOST_CHECK(std::chrono::steady_clock::now() - start >= 1500ms);
  };
  server.stop();
  requires_wait("", "refused");
  requires_wait("host=" + server.directory(), "No such file");
  auto by_timeout = std::async(std::launch::async, open, target, patience, 0s);
  auto by_option = std::async(std::launch::async, open, target, 1s, patience);
  server.restart_as_standby(false);
  requires_wait("", "57P03");
  server.promote();
  BOOST_TEST(by_timeout.get().has_value());
  BOOST_TEST(by_option.get().has_value());
}

BOOST_AUTO_TEST_CASE(open_does_not_repeat_a_rejected_login) {
  server.sql("CREATE ROLE app LOGIN PASSWORD 'right'");
  for (const auto* more :
       {"user=app password=wrong", "user=app", "user=absent", "dbname=absent", "sslmode=wrong"}) {
    BOOST_TEST(!postgres_store::open(server.connection_string(more),
                                     {.timeout = 1h, .wait_for_database = 1h}),
               more);
  }
}

BOOST_AUTO_TEST_CASE(commits_wait_for_the_standby_although_the_session_default_is_off) {
  server.sql("ALTER ROLE postgres SET synchronous_commit = off");
  const auto probe = open_probe(server.connection_string(), 500ms);
  BOOST_CHECK(probe.acquire("held", "a", 1h));
  BOOST_CHECK(probe.status_of(first_write) == write_status::done);
  require_standby("absent");
  const std::vector<store_write> batch{{"c", "1", no_row, 10}, {"d", "1", no_row, 10}};
  for (int attempt = 0; attempt < 2; ++attempt) {
    BOOST_CHECK(write_row(*probe.store, second_write).status == write_status::unknown);
    BOOST_CHECK(write_row(*probe.store, {"b", "1", no_row, 10}).status == write_status::unknown);
    BOOST_TEST(initials(probe.store->write_rows("user", batch)) == "uu");
  }
  BOOST_TEST(!probe.store->acquire_lease("free", "a", 1h));
  BOOST_TEST(!probe.store->release_lease("userheld", "a"));
  require_standby("");
  BOOST_CHECK(probe.status_of(second_write) == write_status::done);
}

BOOST_AUTO_TEST_CASE(a_silent_first_host_delays_only_the_first_connection) {
  const tcp_relay black_hole{""};
  BOOST_CHECK(eventually([&] {
    const auto store = as_conditional(postgres_store::open(listed_after(black_hole.port()), {8s}));
    server.stop();
    server.start();
    return avoids_timeout(4s, [&] { load_row(*store, "a"); });
  }));
}

BOOST_AUTO_TEST_CASE(follows_a_failover_to_a_synchronous_standby) {
  const postgres_server standby{&server};
  require_standby("*");
  const auto target = listed_after(standby.port());
  const auto probe = open_probe(target, patience);
  BOOST_CHECK(probe.status_of(first_write) == write_status::done);
  const auto token = probe.acquire("singleton", "a", 1h);
  server.stop();
  BOOST_TEST(
      mentions(error_text(probe.store->load("user", "a")), standby.port() + " is a standby"));
  standby.sql("SELECT pg_promote()");
  BOOST_CHECK(write_row(*probe.store, second_write).status == write_status::done);
  BOOST_CHECK(probe.acquire("singleton", "a", 1h) == token);
  BOOST_TEST(open_probe(target, patience).store->identity() == probe.store->identity());
}

BOOST_AUTO_TEST_CASE(never_loads_from_a_standby_behind_a_proxy) {
  const pgbouncer pooler{server};
  const auto reader = open_probe(pooler.connection_string(), patience).store;
  const auto writer = open_probe(pooler.connection_string(), patience).store;
  server.restart_as_standby();
  BOOST_TEST(pooler.sql("SELECT pg_is_in_recovery()") == "t");
  BOOST_TEST(!reader->load("user", "a"));
  BOOST_CHECK(write_row(*writer, first_write).status == write_status::unknown);
  server.sql("SELECT pg_promote()");
  BOOST_CHECK(open_probe(pooler.connection_string(), patience).status_of(first_write)
              == write_status::done);
}

BOOST_AUTO_TEST_CASE(does_not_reconnect_to_other_data) {
  const auto store = open_probe(server.connection_string(), patience).store;
  server.sql("UPDATE caf_gossip_meta SET id = gen_random_uuid()");
  server.stop();
  server.start();
  const auto result = write_row(*store, first_write);
  BOOST_CHECK(result.status == write_status::unknown);
  BOOST_TEST(mentions(result.reason, "the server has other data"), result.reason);
}

BOOST_AUTO_TEST_CASE(nothing_confirms_a_commit_whose_wait_for_the_standby_was_interrupted) {
  server.sql("ALTER ROLE postgres SET client_min_messages = error");
  const pgbouncer pooler{server};
  const auto reader = open_probe(pooler.connection_string(), patience).store;
  const auto store = open_probe(server.connection_string(), patience).store;
  require_standby("absent");
  const std::vector<store_write> batch{{"c", "1", no_row, 10}, {"d", "1", no_row, 10}};
  // From the second round on, each write finds its own row.
  for (const auto* signal : {"pg_cancel_backend", "pg_cancel_backend", "pg_terminate_backend"}) {
    BOOST_TEST(initials({interrupt(signal, [&] { return write_row(*store, first_write); })})
               == "u");
    BOOST_TEST(initials(interrupt(signal, [&] { return store->write_rows("user", batch); }))
               == "uu");
    BOOST_TEST(!interrupt(signal, [&] { return store->acquire_lease("x", "a", 1h); }));
    BOOST_TEST(!interrupt(signal, [&] { return store->record_key_type("user", "string"); }));
    const auto loaded = interrupt(signal, [&] { return reader->load("user", "a"); });
    BOOST_TEST(mentions(error_text(loaded), "standby has not confirmed"), error_text(loaded));
  }
  BOOST_TEST(server.sql("SELECT count(*) FROM caf_gossip_states") == "3");
  require_standby("");
  BOOST_CHECK(write_row(*store, first_write).status == write_status::done);
  BOOST_TEST(load_row(*store, "a").state == "1");
}

BOOST_AUTO_TEST_CASE(loads_wait_for_the_standby_only_for_rows_that_it_may_lack) {
  postgres_server standby{&server};
  require_standby("*");
  const auto probe = open_probe(server.connection_string(), 500ms);
  BOOST_CHECK(probe.status_of(first_write) == write_status::done);
  BOOST_TEST(probe.row("a").state == "1");
  standby.stop();
  BOOST_TEST(probe.row("a").state == "1");
  BOOST_CHECK(probe.row("absent") == stored_state{});
  server.sql("SET synchronous_commit = local; UPDATE caf_gossip_states SET state = '2'");
  for (int attempt = 0; attempt < 3; ++attempt)
    BOOST_TEST(!probe.store->load("user", "a"));
  BOOST_TEST(server.sql("SELECT count(*) <= 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
             == "t");
  require_standby("");
  BOOST_TEST(probe.row("a").state == "2");
}

BOOST_AUTO_TEST_CASE(a_restore_does_not_lower_the_fencing_token) {
  const auto probe = open_probe(server.connection_string(), patience);
  const auto acquire_after = [&](const std::string& change) {
    server.sql(change);
    probe.release("x", "a");
    return probe.acquire("x", "a", 1h).value();
  };
  const auto first = acquire_after("SELECT 1");
  const auto second = acquire_after("UPDATE caf_gossip_leases SET token = 1");
  BOOST_TEST(second > first);
  const auto third = acquire_after("TRUNCATE caf_gossip_leases");
  BOOST_TEST(third > second);
  BOOST_TEST(acquire_after("UPDATE caf_gossip_leases SET token = 2 * token") == 2 * third + 1);
}

BOOST_AUTO_TEST_CASE(a_renewal_does_not_wait_for_that_of_another_host) {
  const auto store = open_probe(server.connection_string(), patience).store;
  const auto claim = [&] {
    return as_batching(*store).claim_types("blue", std::vector<std::string>{"user", "cart"}, 1h);
  };
  const auto first = claim().value();
  auto session = begin("SELECT FROM caf_gossip_leases FOR UPDATE");
  auto blocked = std::async(std::launch::async, claim);
  server.await("SELECT count(*) = 1 FROM pg_stat_activity WHERE wait_event_type = 'Lock'");
  BOOST_CHECK(claim() == first);
  session.reset();
  BOOST_CHECK(blocked.get().value() != first);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
