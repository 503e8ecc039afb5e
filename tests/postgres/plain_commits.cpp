// The single commit and the plain batch must be equivalent to the general statement.
#include <cstdint>
#include <functional>
#include <future>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/test/data/test_case.hpp>
#include <boost/test/unit_test.hpp>

#include "actors/stores/postgres/statements/commit_statement.hpp"
#include "actors/stores/postgres/statements/single_commit.hpp"
#include "caf_gossip/detail/json_store.hpp"
#include "caf_gossip/postgres_store.hpp"
#include "caf_gossip/store_conformance.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/erasure_checks.hpp"
#include "tests/support/postgres/primary_server.hpp"
#include "tests/support/postgres/servers.hpp"
#include "tests/support/postgres/tcp_relay.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

using conformance::group_probe, conformance::no_expiry;
using change_edit = std::function<void(entity_change&)>;

enum class form : std::uint8_t { single, plain_batch, general };

const auto both_plain_forms = boost::unit_test::data::make({false, true});

struct three_forms : primary_server {
  three_forms() {
    BOOST_REQUIRE(probe.transactional().prepare_groups());
    server.sql("CREATE SEQUENCE plain_writes");
    other.apply(other.change("row"));
  }

  [[nodiscard]] static group_probe probe_at(const std::string& target) {
    return {{as_conditional(postgres_store::open(target, {patience})), "user", patience}};
  }

  /// Counts the rows that plain statements write, and runs PL/pgSQL before each.
  void on_plain_write(const std::string& body = "NULL") const {
    server.sql("CREATE OR REPLACE FUNCTION on_plain() RETURNS trigger LANGUAGE plpgsql AS $$ "
               "BEGIN IF current_query() ~ '^.WITH (declared|written)' AND NEW.type <> 'other' "
               "THEN PERFORM "
               "nextval('plain_writes'); "
               + body
               + "; END IF; RETURN NEW; END $$; SET client_min_messages = error; DROP TRIGGER IF "
                 "EXISTS on_plain ON caf_gossip_states; CREATE TRIGGER on_plain BEFORE INSERT OR "
                 "UPDATE ON caf_gossip_states FOR EACH ROW EXECUTE FUNCTION on_plain()");
  }
  [[nodiscard]] int plain_writes() const {
    return std::stoi(server.sql("SELECT last_value * is_called::int FROM plain_writes"));
  }

  /// All rows of the type, without what differs between two types.
  [[nodiscard]] std::string rows_of(const std::string& type) const {
    std::string query = "SELECT md5(string_agg(line, ' ' ORDER BY line)) FROM (SELECT '' AS line";
    for (const auto* table : {"states", "receipts", "inbox", "items"})
      query
          .append(" UNION ALL SELECT (to_jsonb(t) - '{type,sender_type,position,sent_at}'::text[])"
                  "::text FROM caf_gossip_")
          .append(table)
          .append(" t WHERE key_hash <> '' AND type = '")
          .append(type)
          .append("'");
    return server.sql(query + ") lines");
  }

  /// A second group in the batch selects the statement, if the change fits it.
  [[nodiscard]] std::vector<commit_group> batch_for(const entity_change& change,
                                                    form selected) const {
    std::vector<commit_group> batch{{change}};
    if (selected != form::single) {
      batch.push_back({other.change("row")});
      batch.back().front().clears_items = selected == form::general;
    }
    return batch;
  }

  void forbid_general_statement() const {
    server.sql("CREATE FUNCTION forbid() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'the "
               "general statement has run'; END $$; CREATE TRIGGER forbid BEFORE INSERT ON "
               "caf_gossip_items FOR EACH STATEMENT EXECUTE FUNCTION forbid()");
  }

  /// Commits one change for each combination of a stored row, a write and effects, twice. Returns
  /// the initials of the results.
  std::string commit_all(const group_probe& target, const std::string& prefix, form selected) {
    std::string results;
    for (const std::string stored : {"absent", "live", "deleted", "items"})
      for (const auto& edit_write : write_edits)
        for (const auto& edit_effects : effect_edits) {
          auto change = prepare_row(target, prefix + std::to_string(results.size()), stored);
          edit_write(change);
          edit_effects(change);
          BOOST_REQUIRE(postgres::fits_single_commit({change}));
          const auto batch = batch_for(change, selected);
          for (int attempt = 0; attempt < 2; ++attempt)
            results += target.commit(batch).front();
        }
    return results;
  }

  /// Gives the entity a message, and the receipt "old" unless it is absent. Returns a change that
  /// consumes the message.
  static entity_change prepare_row(const group_probe& target, const std::string& key,
                                   const std::string& stored) {
    const auto initial_tag = target.entity(key).row.tag;
    commit_group setup{{target.type, {"sender of " + key, "state", initial_tag, 5}}};
    setup[0].sent.push_back({{target.type, key}, 3, "call"});
    setup[0].clears_items = true; // No plain statement does that.
    if (stored != "absent")
      setup.push_back({target.type,
                       {key, stored == "deleted" ? "" : "old", initial_tag, 10},
                       {{"old", {"old", no_expiry}}}});
    if (stored == "items")
      setup[1].items["name"] = "value";
    BOOST_REQUIRE(target.commit({setup}) == "d");
    return {.type = target.type,
            .row = {key, "new", stored == "absent" ? initial_tag : 10, 11, 7},
            .consumed = {target.inbox(key).at(0).id}};
  }

  const std::vector<change_edit> write_edits{
      [](auto&) {},
      [](auto& change) { change.row.state.clear(); },
      [](auto& change) { change.row.wake_at = 1234; },
      [](auto& change) { change.row = {change.row.key, "", change.row.expected_tag, 11, 7, 1234}; },
      [](auto& change) { change.row.expected_tag = 9; },
      [](auto& change) { change.row.expected_tag = no_row; }};
  const std::vector<change_edit> effect_edits{
      [](auto&) {},
      [](auto& change) {
        change.consumed = {{change.consumed.begin()->position, 6}};
      },
      [](auto& change) {
        change.sent.push_back({{change.type, "receiver"}, 9, "text", "trace"});
      },
      [](auto& change) {
        change.consumed.clear();
        change.added_receipts["new"] = {"new", no_expiry};
        change.sent.push_back({{change.type, change.row.key}, 9, ""});
      },
      [](auto& change) {
        change.added_receipts["old"] = {"new", no_expiry};
      },
      [](auto& change) {
        change.added_receipts["new"] = {"expired", 1};
      },
      [](auto& change) { change.updated_receipts["old"] = "new"; },
      [](auto& change) {
        change.updated_receipts["old"] = "";
        change.receipt_expiries["old"] = no_expiry - 1;
      }};

  const detail::json_renderer renderer = [](const std::string& key, std::string_view state) {
    return detail::json_row{key, '"' + std::string{state} + '"', "", 2};
  };
  group_probe probe = probe_at(server.connection_string());
  group_probe other{{probe.store, "other", patience}};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(plain_commits, three_forms)

BOOST_AUTO_TEST_CASE(the_store_conforms_with_them_and_with_only_the_general_statement) {
  for (const auto* body : {"NULL", "RAISE 'aborted'"}) {
    on_plain_write(body);
    const auto writes_before = plain_writes();
    for (const auto& failure :
         check_store_conformance([&] { return postgres_store::open(server.connection_string()); },
                                 {.patience = patience, .checks_groups = true}))
      BOOST_ERROR(body << ": " << failure);
    BOOST_TEST(plain_writes() > writes_before + 20);
  }
}

BOOST_AUTO_TEST_CASE(all_forms_give_the_same_results_and_rows) {
  const group_probe single{{probe.store, "single", patience}};
  const group_probe batch{{probe.store, "batch", patience}};
  const group_probe general{{probe.store, "general", patience}};
  const auto compare = [&](const std::string& prefix) {
    auto writes_before = plain_writes();
    const auto expected = commit_all(general, prefix, form::general);
    BOOST_TEST(plain_writes() == writes_before);
    BOOST_TEST((mentions(expected, "dd") && mentions(expected, "cc")));
    BOOST_TEST(commit_all(single, prefix, form::single) == expected);
    BOOST_TEST(plain_writes() > writes_before + 100);
    BOOST_TEST(rows_of("single") == rows_of("general"), prefix);
    writes_before = plain_writes();
    BOOST_TEST(commit_all(batch, prefix, form::plain_batch) == expected);
    BOOST_TEST(plain_writes() > writes_before + 30);
    BOOST_TEST(rows_of("batch") == rows_of("general"), prefix);
  };
  on_plain_write();
  compare("plain ");
  auto& json = dynamic_cast<detail::json_store&>(*probe.store);
  BOOST_REQUIRE(json.prepare_json());
  for (const auto& target : {single, batch, general}) {
    json.renderers().add(target.type, renderer);
    enable_erasure(target);
    purge(target, 3);
  }
  compare("with JSON and an epoch ");
}

BOOST_AUTO_TEST_CASE(only_a_small_group_without_items_fits) {
  const entity_change small{.type = "user", .row = {"a", "1", 10, 11}, .consumed = {{1, 7}}};
  BOOST_TEST(postgres::fits_single_commit({small}));
  BOOST_TEST(!postgres::fits_single_commit({small, small}));
  const std::vector<change_edit> edits{
      [](auto& change) { change.consumed.clear(); },
      [](auto& change) {
        change.consumed.insert({2, 7});
      },
      [](auto& change) { change.unmarked = change.consumed; },
      [](auto& change) { change.sent.resize(2); },
      [](auto& change) { change.added_receipts["a"].value = change.updated_receipts["b"]; },
      [](auto& change) { change.items["name"] = "value"; },
      [](auto& change) { change.clears_items = true; },
      [](auto& change) { change.row.state.resize(1U << 16U); }};
  for (const auto& edit : edits) {
    auto change = small;
    edit(change);
    BOOST_TEST(!postgres::fits_single_commit({change}));
  }
}

BOOST_AUTO_TEST_CASE(only_updates_without_items_fit_a_plain_batch) {
  const entity_change update{"user", {"a", "1", 10, 11}, {{"id", {}}},
                             {},     {{1, 7}, {2, 7}},   {{}, {}}};
  BOOST_TEST(postgres::fits_plain_batch({update, update}));
  const std::vector<change_edit> edits{[](auto& change) { change.row.expected_tag = no_row; },
                                       [](auto& change) { change.row.state.clear(); },
                                       [](auto& change) { change.updated_receipts["old"] = ""; },
                                       [](auto& change) { change.unmarked = change.consumed; },
                                       [](auto& change) { change.items["name"] = "value"; },
                                       [](auto& change) { change.row.state.resize(1U << 16U); }};
  for (const auto& edit : edits) {
    auto change = update;
    edit(change);
    BOOST_TEST(!postgres::fits_plain_batch({update, change}));
  }
}

BOOST_AUTO_TEST_CASE(a_plain_batch_commits_many_groups_and_keeps_the_order_of_messages) {
  std::vector<commit_group> batch(3);
  for (std::size_t index = 0; index < 6; ++index) {
    const auto key = std::to_string(9 - index);
    auto& change = batch[index / 2].emplace_back(prepare_row(probe, key, "live"));
    change.added_receipts["new"] = {"new", no_expiry};
    change.sent = {{{"user", "sink"}, 0, key + 'b'}, {{"user", "sink"}, 0, key + 'a'}};
  }
  forbid_general_statement();
  BOOST_TEST(probe.commit(batch) == "ddd");
  BOOST_TEST(probe.payloads("sink") == "9b;9a;8b;8a;7b;7a;6b;6a;5b;5a;4b;4a;");
  BOOST_TEST((probe.inbox("4").empty() && probe.receipt("4", "new").has_value()));
}

BOOST_AUTO_TEST_CASE(steady_conflicts_do_not_run_both_statements) {
  probe.apply(probe.change("a"));
  on_plain_write();
  const auto commit = [&](bool has_conflict) {
    auto batch = batch_for(probe.change("a"), form::plain_batch);
    batch.back().front().row.expected_tag += has_conflict ? 1 : 0;
    BOOST_TEST(probe.commit(batch) == (has_conflict ? "dc" : "dd"));
  };
  for (const bool has_conflict : {true, true, true, false})
    commit(has_conflict);
  BOOST_TEST(plain_writes() == 1);
  commit(false);
  BOOST_TEST(plain_writes() == 2);
}

BOOST_AUTO_TEST_CASE(batches_of_updates_lock_in_key_order_and_read_few_rows_with_any_statistics) {
  for (const std::string table : {"states", "inbox"})
    server.sql("ALTER TABLE caf_gossip_" + table + " SET (autovacuum_enabled = false)");
  server.sql("CREATE TABLE locks (n serial, key bytea); CREATE FUNCTION note() RETURNS trigger "
             "LANGUAGE plpgsql AS 'BEGIN INSERT INTO locks (key) VALUES (NEW.key); RETURN NEW; "
             "END'; CREATE TRIGGER note BEFORE UPDATE ON caf_gossip_states FOR EACH ROW WHEN "
             "(NEW.state = 'new') EXECUTE FUNCTION note(); TRUNCATE caf_gossip_states");
  server.sql("VACUUM ANALYZE");
  const auto update = [&](const std::string& prefix) {
    std::vector<commit_group> groups;
    std::vector<store_write> writes;
    for (const auto* key : {"d", "b", "e", "a", "c"}) {
      groups.push_back({prepare_row(probe, prefix + key, "live")});
      writes.push_back({prefix + key, "new", 11, 12});
    }
    BOOST_TEST(probe.commit(groups) == "ddddd");
    BOOST_TEST(initials(probe.store->write_rows("user", writes)) == "ddddd");
    BOOST_TEST(server.sql("WITH taken AS (DELETE FROM locks RETURNING *) SELECT "
                          "string_agg(chr(get_byte(key, 1)), '' ORDER BY n) FROM taken")
               == "abcdeabcde");
  };
  update("1");
  server.sql(R"(CREATE VIEW numbers AS
  SELECT 'user'::bytea AS type, int4send(generate_series(1, 10000)) AS n;
INSERT INTO caf_gossip_states SELECT type, sha256(n), n, 0, 10, 0, n FROM numbers;
INSERT INTO caf_gossip_inbox OVERRIDING USER VALUE
  SELECT type, sha256(n), 0, n, 0, type, n, 10, n FROM numbers)");
  update("2");
  probe.store.reset(); // A session reports its statistics when it ends.
  other.store.reset();
  server.await("SELECT n_tup_del = 10 FROM pg_stat_user_tables WHERE relname = 'caf_gossip_inbox'");
  BOOST_TEST(std::stoi(server.sql("SELECT sum(seq_tup_read) + (SELECT sum(idx_tup_read) FROM "
                                  "pg_stat_user_indexes) FROM pg_stat_user_tables"))
             < 1000);
}

BOOST_DATA_TEST_CASE(a_concurrent_change_of_a_row_gets_the_general_verdict, both_plain_forms,
                     is_batch) {
  const std::vector<std::pair<std::string, std::string>> races{
      {"UPDATE caf_gossip_inbox SET mark = 1", "d"},
      {"DELETE FROM caf_gossip_inbox", "c"},
      {"UPDATE caf_gossip_states SET tag = 12 WHERE type = 'user'", "c"},
      {"INSERT INTO caf_gossip_receipts VALUES ('user', sha256('a'), sha256('new'), 1e15, '')",
       "c"}};
  on_plain_write();
  for (const auto& [race, verdict] : races) {
    auto change = prepare_row(probe, "a", "live");
    change.added_receipts["new"] = {"new", no_expiry};
    change.sent.push_back({{"user", "b"}, 0, "sent"});
    const auto batch = batch_for(change, is_batch ? form::plain_batch : form::single);
    std::future<std::string> result;
    const auto rival = begin(race);
    result = std::async(std::launch::async, [&] { return probe.commit(batch).substr(0, 1); });
    // The store waits only 100 ms for a lock, so the rival polls within the server.
    PQclear(PQexec(rival.get(), "DO $$ BEGIN FOR poll IN 1..60000 LOOP IF EXISTS (SELECT FROM "
                                "pg_locks WHERE NOT granted) THEN RETURN; END IF; PERFORM "
                                "pg_sleep(0.001); END LOOP; RAISE 'no wait'; END $$; COMMIT"));
    BOOST_REQUIRE(PQtransactionStatus(rival.get()) == PQTRANS_IDLE);
    BOOST_TEST(result.get() == verdict, race);
    BOOST_TEST(probe.payloads("b") == (verdict == "d" ? "sent;" : ""), race);
    BOOST_TEST(probe.row("a").state == (verdict == "d" ? "new" : "old"), race);
    server.sql("TRUNCATE caf_gossip_states, caf_gossip_receipts, caf_gossip_inbox");
    other.apply(other.change("row"));
  }
}

BOOST_DATA_TEST_CASE(an_ignored_row_or_effect_refuses_the_group, both_plain_forms, is_batch) {
  auto change = prepare_row(probe, "a", is_batch ? "live" : "absent");
  // Two receipts do not fit the single commit.
  if (is_batch)
    change.added_receipts["second"] = {"new", no_expiry};
  change.added_receipts["new"] = {"new", no_expiry};
  change.sent.push_back({{"user", "b"}, 0, "sent"});
  const auto before = rows_of("user");
  for (const std::string event :
       {"INSERT OR UPDATE ON caf_gossip_states", "INSERT ON caf_gossip_receipts",
        "INSERT ON caf_gossip_inbox", "DELETE ON caf_gossip_inbox"}) {
    server.sql("CREATE FUNCTION veto() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; "
               "END'; CREATE TRIGGER veto BEFORE "
               + event + " FOR EACH ROW EXECUTE FUNCTION veto()");
    BOOST_TEST((probe.commit({{change}}) == "r" && rows_of("user") == before), event);
    server.sql("SET client_min_messages = error; DROP FUNCTION veto CASCADE");
  }
}

BOOST_DATA_TEST_CASE(a_sequence_that_is_behind_reorders_no_message, both_plain_forms, is_batch) {
  server.sql("SELECT setval('caf_gossip_inbox_position_seq', 100)");
  probe.send("sender", "a", {"1"});
  server.sql("SELECT setval('caf_gossip_inbox_position_seq', 10)");
  auto change = probe.change("sender");
  change.sent.push_back({{"user", "a"}, 0, "2"});
  BOOST_TEST(probe.commit(batch_for(change, is_batch ? form::plain_batch : form::single))[0]
             == 'd');
  BOOST_TEST(probe.payloads("a") == "1;2;");
}

BOOST_AUTO_TEST_CASE(a_lost_confirmation_repeats_no_effect_and_is_no_refusal) {
  server.sql("CREATE ROLE clerk LOGIN; GRANT ALL ON ALL TABLES IN SCHEMA public TO clerk");
  tcp_relay relay{server.port()};
  const auto relayed = probe_at(server.connection_string("user=clerk port=" + relay.port()));
  for (const std::string payload : {"1", "2"}) {
    auto change = relayed.change("a");
    change.sent.push_back({{"user", "b"}, 0, payload});
    if (payload == "2") // Only the general statement notices.
      server.sql("REVOKE ALL ON caf_gossip_items FROM clerk");
    relay.cut_after_commits(1);
    BOOST_TEST(initials({commit_once(*relayed.store, {change})}) == (payload == "1" ? "d" : "u"));
  }
  BOOST_TEST(probe.payloads("b") == "1;2;");
}

BOOST_DATA_TEST_CASE(neither_a_commit_nor_its_repetition_is_done_without_the_standby,
                     both_plain_forms, is_batch) {
  server.sql("ALTER ROLE postgres SET synchronous_commit = off");
  probe = probe_at(server.connection_string());
  commit_group group{prepare_row(probe, "a", "live")};
  if (is_batch)
    group.push_back(other.change("row"));
  require_standby("absent");
  const auto commit = [&] { return commit_once(*probe.store, group); };
  for (int attempt = 0; attempt < 2; ++attempt)
    BOOST_TEST(initials({interrupt("pg_cancel_backend", commit)}) == "u");
  require_standby("");
  BOOST_TEST(probe.commit({group}) == "d");
}

BOOST_AUTO_TEST_CASE(a_batch_skips_the_standby_only_if_all_its_changes_are_asynchronous) {
  for (const auto selected : {form::single, form::plain_batch, form::general})
    for (const bool is_mixed : {false, true}) {
      require_standby("");
      const auto key = std::to_string(static_cast<int>(selected)) + (is_mixed ? "m" : "");
      auto batch = batch_for(prepare_row(probe, key, "live"), selected);
      for (auto& group : batch)
        group.front().is_asynchronous = true;
      batch.back().front().is_asynchronous = !is_mixed;
      require_standby("absent");
      const auto commit = [&] { return probe.transactional().commit(batch); };
      BOOST_TEST(initials(interrupt("pg_cancel_backend", commit))
                 == std::string(batch.size(), is_mixed ? 'u' : 'd'));
    }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
