// What the conformance suite cannot see of the groups of postgres_store: faults, roles and costs.
#include <chrono>
#include <cstddef>
#include <future>
#include <optional>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/postgres_store.hpp"
#include "caf_gossip/store_conformance.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/postgres/primary_server.hpp"
#include "tests/support/postgres/servers.hpp"
#include "tests/support/postgres/tcp_relay.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

conformance::group_probe open_probe(const std::string& target) {
  return {{as_conditional(postgres_store::open(target, {patience})), "user", patience}};
}

struct open_store : primary_server {
  conformance::group_probe probe = open_probe(server.connection_string());
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(postgres_groups, open_store)

BOOST_AUTO_TEST_CASE(five_nodes_create_the_tables_at_once_and_keep_the_format_of_the_store) {
  server.sql("CREATE PUBLICATION changes FOR ALL TABLES");
  for (const std::string isolation : {"read committed", "repeatable read"}) {
    server.sql("ALTER ROLE postgres SET default_transaction_isolation = '" + isolation + "'");
    BOOST_TEST(server.sql("SELECT to_regclass('caf_gossip_inbox') IS NULL") == "t");
    const auto errors = conformance::in_parallel(5, [&](auto) {
      return error_text(open_probe(server.connection_string()).transactional().prepare_groups());
    });
    for (const auto& text : errors)
      BOOST_TEST(text == "");
    probe.apply(probe.change_with_effects(isolation));
    server.sql("DROP TABLE caf_gossip_receipts, caf_gossip_inbox, caf_gossip_items, "
               "caf_gossip_group_meta");
  }
  probe.apply(probe.change_with_effects("after a restore"));
  BOOST_TEST(server.sql("SELECT format FROM caf_gossip_meta") == "2");
}

BOOST_AUTO_TEST_CASE(five_nodes_migrate_an_inbox_without_marks_at_once) {
  probe.apply(probe.change_with_effects("a"));
  server.sql("ALTER TABLE caf_gossip_inbox DROP mark");
  probe = open_probe(server.connection_string());
  BOOST_TEST(probe.receivers({"user", 1}).size() == 1U);
  const auto errors = conformance::in_parallel(5, [&](auto) {
    return error_text(open_probe(server.connection_string()).transactional().prepare_groups());
  });
  for (const auto& text : errors)
    BOOST_TEST(text == "");
  BOOST_TEST_REQUIRE(server.sql("SELECT mark FROM caf_gossip_inbox") == "0");
  probe.apply(probe.change_with_effects("b"));
  BOOST_TEST((probe.has_effects("a") && probe.has_effects("b")));
}

BOOST_AUTO_TEST_CASE(a_missing_privilege_or_a_newer_format_fails_only_groups) {
  server.sql("CREATE ROLE app LOGIN PASSWORD 'secret'; REVOKE CREATE ON SCHEMA public FROM PUBLIC; "
             "GRANT SELECT, INSERT, UPDATE ON caf_gossip_states, caf_gossip_meta TO app");
  server.sql("CREATE SCHEMA AUTHORIZATION app"); // It must not get tables of its own.
  const auto limited = open_probe(server.connection_string("user=app password=secret"));
  const auto check_failure = [&](const std::string& reason,
                                 write_status status = write_status::refused) {
    const store_write write{reason, "1", no_row, 10};
    const auto result = commit_once(*limited.store, {{"user", write}});
    BOOST_TEST((result.status == status && mentions(result.reason, reason)), result.reason);
    const auto loaded = limited.transactional().load_entities(std::vector<row_id>(1));
    BOOST_TEST_REQUIRE(!loaded);
    BOOST_TEST((loaded.error().code == errc::invalid_argument && mentions(result.reason, "grant"))
               == (status == write_status::refused));
    BOOST_CHECK(limited.status_of(write) == write_status::done);
  };
  BOOST_TEST(limited.receivers({"user", 1}).empty());
  check_failure("cannot create the tables for groups: permission denied");
  BOOST_TEST(error_text(probe.transactional().prepare_groups()) == "");
  check_failure("permission denied for the tables");
  // The grants in docs/operate/postgresql.md.
  server.sql("GRANT SELECT, INSERT, UPDATE, DELETE ON caf_gossip_receipts, caf_gossip_inbox, "
             "caf_gossip_items TO app; GRANT SELECT ON caf_gossip_group_meta TO app");
  server.sql("UPDATE caf_gossip_group_meta SET format = 2");
  check_failure("have format 2, expected 1", write_status::unknown);
  server.sql("UPDATE caf_gossip_group_meta SET format = 1");
  conformance::check_receipt_expiry(limited, limited);
  server.sql("UPDATE caf_gossip_receipts SET expires_at = 1");
  BOOST_TEST(limited.transactional().delete_expired_receipts(10).value() == 1U);
  server.sql("REVOKE ALL ON caf_gossip_items FROM app");
  check_failure("permission denied for table caf_gossip_items");
  // A commit on a connection that breaks may have landed.
  server.sql("GRANT ALL ON caf_gossip_items TO app");
  BOOST_TEST(error_text(limited.transactional().prepare_groups()) == "");
  server.sql("REVOKE ALL ON caf_gossip_items FROM app");
  server.sql("SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE usename = 'app'");
  const auto repeated = commit_once(*limited.store, {{"user", {"late", "1", no_row, 10}}});
  BOOST_TEST((repeated.status == write_status::unknown), repeated.reason);
}

BOOST_AUTO_TEST_CASE(polls_create_nothing_and_cause_no_error) {
  const auto rollbacks = [&] {
    probe.store.reset(); // A session reports its statistics when it ends.
    server.await("SELECT count(*) = 1 FROM pg_stat_activity WHERE backend_type = 'client backend'");
    return server.sql("SELECT sum(xact_rollback) FROM pg_stat_database");
  };
  const auto before = rollbacks();
  probe = open_probe(server.connection_string());
  BOOST_TEST(probe.receivers({"user", 1}).empty());
  BOOST_TEST(probe.transactional().delete_expired_receipts(1).value() == 0U);
  BOOST_TEST(server.sql("SELECT to_regclass('caf_gossip_inbox') IS NULL") == "t");
  const auto sender = [&] { return open_probe(server.connection_string()); };
  sender().apply(sender().change_with_effects("a"));
  BOOST_TEST(probe.receivers({"user", 1}).size() == 1U);
  BOOST_TEST(rollbacks() == before);
}

BOOST_AUTO_TEST_CASE(a_mark_skips_a_locked_message_and_fails_no_commit) {
  probe.apply(probe.change_with_effects("a"));
  auto change = probe.change("a");
  change.items["name"] = "value"; // Only the general statement can lose a race with a mark.
  const auto id = *change.consumed.insert(probe.inbox("a").at(0).id).first;
  auto gate = begin("SELECT FROM caf_gossip_inbox FOR UPDATE");
  probe.mark({{{"user", "a"}, id, message_mark::parked}});
  BOOST_TEST(probe.count("a").parked == 0U);
  server.sql("CREATE SEQUENCE attempts");
  server.before_write(
      "PERFORM set_config('lock_timeout', '0', true), pg_advisory_xact_lock(nextval('attempts'))");
  std::future<write_result> result;
  gate.reset();
  const auto gates = begin("SELECT pg_advisory_lock(generate_series(1, 3))");
  result = std::async(std::launch::async, [&] { return commit_once(*probe.store, {change}); });
  for (const std::string attempt : {"1", "2", "3"}) {
    // Some versions of the server follow the message to its new version, and need one attempt.
    server.await("SELECT NOT EXISTS (TABLE caf_gossip_inbox) OR is_called AND last_value = "
                 + attempt + " FROM attempts");
    server.sql("UPDATE caf_gossip_inbox SET mark = " + attempt);
    PQclear(PQexec(gates.get(), ("SELECT pg_advisory_unlock(" + attempt + ")").c_str()));
  }
  BOOST_TEST(initials({result.get()}) == "d");
  BOOST_CHECK(probe.count("a") == inbox_size{});
}

BOOST_AUTO_TEST_CASE(a_row_that_changes_after_the_check_fails_its_whole_group) {
  server.before_write("IF NEW.key = 'a' THEN PERFORM set_config('lock_timeout', '0', true), "
                      "pg_advisory_xact_lock(1); END IF");
  for (const std::string race :
       {"UPDATE caf_gossip_states SET tag = 11", "DELETE FROM caf_gossip_states",
        "INSERT INTO caf_gossip_states VALUES ('user', sha256('d'), 'd', 0, 11, 0, '')"}) {
    probe.put("c", "1", no_row);
    const std::vector<commit_group> batch{
        {probe.change_with_effects("a")},
        {probe.change_with_effects("b"), probe.change("c"), probe.change("d")}};
    std::future<std::vector<write_result>> results;
    auto gate = begin("SELECT pg_advisory_xact_lock(1)");
    results = std::async(std::launch::async, [&] { return probe.transactional().commit(batch); });
    server.await("SELECT count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'advisory'");
    server.sql(race);
    gate.reset();
    BOOST_TEST(initials(results.get()) == "dc");
    BOOST_TEST((probe.has_effects("a") && probe.is_untouched("b")), race);
    server.sql(
        "TRUNCATE caf_gossip_states, caf_gossip_receipts, caf_gossip_inbox, caf_gossip_items");
  }
}

BOOST_AUTO_TEST_CASE(locks_the_rows_of_all_groups_in_the_order_of_single_writes) {
  server.sql("CREATE TABLE locked AS SELECT ''::bytea AS keys");
  server.before_write("UPDATE locked SET keys = keys || NEW.key");
  BOOST_TEST(probe.commit({{probe.other_type().change("a"), probe.change("c")},
                           {probe.change("d"), probe.change("b")}})
             == "dd");
  BOOST_TEST(server.sql("SELECT encode(keys, 'escape') FROM locked") == "bcda");
}

BOOST_AUTO_TEST_CASE(a_locked_ignored_or_malformed_row_fails_only_its_group) {
  server.before_write("IF NEW.key = 'ignored' THEN RETURN NULL; END IF");
  const pgbouncer pooler{server};
  for (const auto& each : {probe, open_probe(pooler.connection_string()).other_type()}) {
    each.put("locked", "1", no_row);
    const std::vector<commit_group> batch{{each.change_with_effects("a"), each.change("locked")},
                                          {},
                                          {each.change_with_effects("b"), each.change("ignored")},
                                          {each.change_with_effects("c")}};
    auto session = begin("SELECT FROM caf_gossip_states FOR UPDATE");
    const auto results = each.transactional().commit(batch);
    BOOST_TEST_REQUIRE(initials(results) == "urrd");
    BOOST_TEST(mentions(results[2].reason, "ignored the write"), results[2].reason);
    BOOST_TEST((each.is_untouched("a") && each.is_untouched("b") && each.has_effects("c")));
    session.reset();
    BOOST_TEST(each.commit(batch) == "drrd");
  }
}

BOOST_AUTO_TEST_CASE(a_locked_group_that_halving_isolates_fails_alone) {
  server.before_write("IF NEW.key = 'a' THEN RAISE 'refused'; END IF");
  probe.put("b", "1", no_row);
  const std::vector<commit_group> batch{
      {probe.change("b")}, {probe.change("a")}, {probe.change("c")}};
  const auto session = begin("SELECT FROM caf_gossip_states FOR UPDATE");
  BOOST_TEST(initials(probe.transactional().commit(batch)) == "urd");
}

BOOST_AUTO_TEST_CASE(an_ignored_effect_refuses_its_group) {
  probe.apply(probe.change_with_effects("a"));
  auto change = probe.change_with_effects("a", "next");
  change.consumed.insert(probe.inbox("a").at(0).id);
  for (const std::string event : {"INSERT ON caf_gossip_receipts", "INSERT ON caf_gossip_inbox",
                                  "DELETE ON caf_gossip_inbox", "INSERT ON caf_gossip_items"}) {
    server.sql("CREATE FUNCTION veto() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; "
               "END'; CREATE TRIGGER veto BEFORE "
               + event + " FOR EACH ROW EXECUTE FUNCTION veto()");
    BOOST_TEST((probe.commit({{change}}) == "r" && probe.has_effects("a")), event);
    server.sql("SET client_min_messages = error; DROP FUNCTION veto CASCADE");
  }
}

BOOST_AUTO_TEST_CASE(a_connection_cut_after_the_commit_repeats_no_effect) {
  tcp_relay relay{server.port()};
  const auto relayed = open_probe(server.connection_string("port=" + relay.port()));
  const commit_group group{relayed.change_with_effects("a"), relayed.change_with_effects("b")};
  relay.cut_after_commits(2);
  BOOST_CHECK(commit_once(*relayed.store, group).status == write_status::unknown);
  BOOST_TEST(probe.has_effects("a"));
  server.before_write("RAISE 'a repetition must fire no trigger'");
  BOOST_TEST(relayed.commit({group}) == "d");
  BOOST_TEST((probe.has_effects("a") && probe.has_effects("b")));
}

BOOST_AUTO_TEST_CASE(nothing_confirms_a_group_that_the_standby_lacks) {
  const commit_group group{probe.change_with_effects("a")};
  auto& store = probe.transactional();
  const std::vector<receipt_key> receipts{{{"user", "absent"}, "state"}, {{"user", "a"}, "state"}};
  const std::vector<row_id> entities{{"user", "absent"}, {"user", "a"}};
  const std::vector<inbox_query> calls{{.receiver = {"user", "absent"}, .needs_confirmation = true},
                                       {.receiver = {"user", "a"}, .needs_confirmation = true}};
  require_standby("absent");
  for (const auto* signal : {"pg_cancel_backend", "pg_cancel_backend", "pg_terminate_backend"}) {
    BOOST_TEST(initials({interrupt(signal, [&] { return commit_once(store, group); })}) == "u");
    for (const auto& text :
         {error_text(interrupt(signal, [&] { return store.load_receipts(receipts); })),
          error_text(interrupt(signal, [&] { return store.read_inboxes(calls, {}); })),
          error_text(interrupt(signal, [&] { return store.load_entities(entities); }))})
      BOOST_TEST((mentions(text, "standby has not confirmed") && !mentions(text, "is gone")), text);
  }
  BOOST_TEST(probe.payloads("a") == "state;"); // An entity's read does not wait.
  require_standby("");
  BOOST_TEST(probe.commit({group}) == "d");
  BOOST_TEST(probe.has_effects("a"));
  BOOST_TEST(store.read_inboxes(calls, {}).value().at(1).messages.size() == 1U);
}

BOOST_AUTO_TEST_CASE(a_locked_or_deleted_sender_does_not_stop_a_confirmation) {
  const postgres_server standby{&server};
  require_standby("*");
  probe.apply(probe.change("bystander"));
  const std::vector<inbox_query> calls{{.receiver = {"user", "card"}, .needs_confirmation = true}};
  probe.send("deleted", "card", {"first"});
  server.sql("DELETE FROM caf_gossip_states WHERE key = 'deleted'");
  BOOST_TEST(probe.transactional().read_inboxes(calls, {}).value().at(0).messages.size() == 1U);
  probe.send("locked", "card", {"second"});
  const auto lock = begin("SELECT FROM caf_gossip_states WHERE key = 'locked' FOR UPDATE");
  BOOST_TEST(probe.transactional().read_inboxes(calls, {}).value().at(0).messages.size() == 2U);
}

BOOST_AUTO_TEST_CASE(a_failover_keeps_effects_and_the_order_of_messages) {
  const postgres_server standby{&server};
  require_standby("*");
  probe = open_probe(listed_after(standby.port()));
  const auto change = probe.change_with_effects("a", "1");
  probe.apply(change);
  server.stop();
  standby.sql("SELECT pg_promote()");
  probe.apply(change);
  BOOST_TEST(probe.has_effects("a", "1"));
  probe.apply(probe.change_with_effects("a", "2"));
  BOOST_TEST(probe.payloads("a") == "1;2;");
}

BOOST_AUTO_TEST_CASE(splits_a_large_batch_but_never_a_group) {
  std::vector<commit_group> batch(4097);
  for (std::size_t index = 0; index < batch.size(); ++index) {
    batch[index].push_back({"small", {std::to_string(index), "1", no_row, 10}});
    batch.back().push_back({"large", {std::to_string(index), "1", no_row, 10}});
  }
  BOOST_TEST(probe.commit(batch) == std::string(batch.size(), 'd'));
  const std::string commits = "SELECT count(DISTINCT xmin::text) FROM caf_gossip_states";
  BOOST_TEST(server.sql(commits) == "2");
  BOOST_TEST(server.sql(commits + " WHERE type = 'large'") == "1");
  auto oversized = probe.change(std::string(1 << 20, 'k')); // Each effect repeats the key.
  oversized.sent.resize(256);
  BOOST_TEST(mentions(commit_once(*probe.store, {oversized}).reason, "the limit is 268435456"));
}

BOOST_AUTO_TEST_CASE(an_update_can_change_the_expiry_of_a_receipt) {
  probe.apply(probe.change_with_effects("a"));
  auto update = probe.change("a");
  update.updated_receipts = {{"state", "response"}};
  update.receipt_expiries = {{"state", 1234}};
  probe.apply(update);
  BOOST_CHECK((probe.receipt("a", "state") == stored_receipt{"response", 1234}));
}

BOOST_AUTO_TEST_CASE(plans_from_tiny_tables_read_few_rows_of_large_ones) {
  const auto use_each_statement = [&](const std::string& name) {
    probe.apply(probe.change_with_effects("small", name));
    entity_change change{"user", {"large", "1", probe.row("large").tag, conformance::fresh_tag()}};
    change.items = {{name, name}, {"state", std::nullopt}};
    change.updated_receipts["state"] = name;
    change.consumed.insert(probe.inbox("large", {2, 100}).at(0).id);
    probe.mark({{{"user", "large"}, *change.consumed.begin(), message_mark::suspected},
                {{"user", "small"}}});
    BOOST_TEST(probe.count("small").parked == 0U);
    BOOST_TEST(probe.commit({{change}, {probe.change("small", "")}}) == "dd");
    BOOST_TEST(probe.receipt("large", "state").value().value == name);
    entity_change lone{"user", {"large", "1", probe.row("large").tag, conformance::fresh_tag()}};
    lone.updated_receipts["state"] = "lone";
    lone.sent.push_back({{"user", "large"}, 0, name});
    lone.consumed.insert(probe.inbox("large", {2, 100}).at(0).id);
    BOOST_TEST(probe.commit({{lone}}) == "d"); // With the plain statement.
    BOOST_TEST(probe.receivers({"user", 1, std::nullopt, 10}).size() <= 2U);
    BOOST_TEST(probe.transactional().delete_expired_receipts(10).value() == 0U);
  };
  probe.apply(probe.change_with_effects("large"));
  probe.send("small", "large", {"second"});
  for (const std::string table : {"states", "receipts", "inbox", "items"})
    server.sql("ALTER TABLE caf_gossip_" + table + " SET (autovacuum_enabled = false)");
  server.sql("VACUUM ANALYZE");
  use_each_statement("first");
  server.sql(R"(CREATE VIEW numbers AS
  SELECT 'user'::bytea AS type, sha256('large') AS hash, int4send(generate_series(1, 10000)) AS n;
INSERT INTO caf_gossip_states SELECT type, sha256(n), n, 0, 10, 0, n FROM numbers;
INSERT INTO caf_gossip_receipts SELECT type, hash, sha256(n), 1e15, n FROM numbers;
INSERT INTO caf_gossip_items SELECT type, hash, sha256(n), n, n FROM numbers;
INSERT INTO caf_gossip_inbox OVERRIDING USER VALUE
  SELECT type, hash, 0, 'large', 0, type, n, 10, n FROM numbers)");
  use_each_statement("second");
  probe.store.reset(); // A session reports its statistics when it ends.
  server.await("SELECT n_tup_del = 4 FROM pg_stat_user_tables WHERE relname = 'caf_gossip_inbox'");
  BOOST_TEST(std::stoi(server.sql("SELECT sum(seq_tup_read) + (SELECT sum(idx_tup_read) FROM "
                                  "pg_stat_user_indexes) FROM pg_stat_user_tables"))
             < 500);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
