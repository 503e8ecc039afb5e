// The plain statement for one small group must be equivalent to the general statement.
#include "actors/stores/postgres/statements/single_commit.hpp"

#include <functional>
#include <future>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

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

struct two_forms : primary_server {
  two_forms() {
    BOOST_REQUIRE(probe.transactional().prepare_groups());
    server.sql("CREATE SEQUENCE single_writes");
  }

  [[nodiscard]] static group_probe probe_at(const std::string& target) {
    return {{as_conditional(postgres_store::open(target, {patience})), "user", patience}};
  }

  /// Counts the rows that single commits write, and runs PL/pgSQL before each.
  void on_single_write(const std::string& body = "NULL") const {
    server.sql("CREATE OR REPLACE FUNCTION on_single() RETURNS trigger LANGUAGE plpgsql AS $$ "
               "BEGIN IF current_query() LIKE '%WITH declared%' THEN PERFORM "
               "nextval('single_writes'); "
               + body
               + "; END IF; RETURN NEW; END $$; SET client_min_messages = error; DROP TRIGGER IF "
                 "EXISTS on_single ON caf_gossip_states; CREATE TRIGGER on_single BEFORE INSERT OR "
                 "UPDATE ON caf_gossip_states FOR EACH ROW EXECUTE FUNCTION on_single()");
  }
  [[nodiscard]] int single_writes() const {
    return std::stoi(server.sql("SELECT last_value * is_called::int FROM single_writes"));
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

  /// Commits one change for each combination of a stored row, a write and effects, twice. A second
  /// group in the batch selects the general statement. Returns the initials of the results.
  std::string commit_all(const group_probe& target, const std::string& prefix, bool is_alone) {
    std::string results;
    for (const std::string stored : {"absent", "live", "deleted", "items"})
      for (const auto& edit_write : write_edits)
        for (const auto& edit_effects : effect_edits) {
          auto change = prepare_row(target, prefix + std::to_string(results.size()), stored);
          edit_write(change);
          edit_effects(change);
          BOOST_REQUIRE(postgres::fits_single_commit({change}));
          std::vector<commit_group> batch{{change}};
          if (!is_alone)
            batch.push_back({{"other", {"conflicting", "state", 1, 2}}});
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
    setup[0].clears_items = true; // This is no single commit.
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
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(single_commit, two_forms)

BOOST_AUTO_TEST_CASE(the_store_conforms_with_it_and_with_only_the_general_statement) {
  for (const auto* body : {"NULL", "RAISE 'aborted'"}) {
    on_single_write(body);
    const auto writes_before = single_writes();
    for (const auto& failure :
         check_store_conformance([&] { return postgres_store::open(server.connection_string()); },
                                 {.patience = patience, .checks_groups = true}))
      BOOST_ERROR(body << ": " << failure);
    BOOST_TEST(single_writes() > writes_before + 20);
  }
}

BOOST_AUTO_TEST_CASE(both_forms_give_the_same_results_and_rows) {
  const group_probe single{{probe.store, "single", patience}};
  const group_probe general{{probe.store, "general", patience}};
  const auto compare = [&](const std::string& prefix) {
    const auto writes_before = single_writes();
    const auto expected = commit_all(general, prefix, false);
    BOOST_TEST(single_writes() == writes_before);
    BOOST_TEST(commit_all(single, prefix, true) == expected);
    BOOST_TEST((mentions(expected, "dd") && mentions(expected, "cc")));
    BOOST_TEST(single_writes() > writes_before + 100);
    BOOST_TEST(rows_of("single") == rows_of("general"), prefix);
  };
  on_single_write();
  compare("plain ");
  auto& json = dynamic_cast<detail::json_store&>(*probe.store);
  BOOST_REQUIRE(json.prepare_json());
  for (const auto& target : {single, general}) {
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

BOOST_AUTO_TEST_CASE(a_concurrent_change_of_its_rows_gets_the_general_verdict) {
  const std::vector<std::pair<std::string, std::string>> races{
      {"UPDATE caf_gossip_inbox SET mark = 1", "d"},
      {"DELETE FROM caf_gossip_inbox", "c"},
      {"UPDATE caf_gossip_states SET tag = 12", "c"},
      {"INSERT INTO caf_gossip_receipts VALUES ('user', sha256('a'), sha256('new'), 1e15, '')",
       "c"}};
  on_single_write();
  for (const auto& [race, verdict] : races) {
    auto change = prepare_row(probe, "a", "live");
    change.added_receipts["new"] = {"new", no_expiry};
    change.sent.push_back({{"user", "b"}, 0, "sent"});
    std::future<std::string> result;
    const auto rival = begin(race);
    result = std::async(std::launch::async, [&] { return probe.commit({{change}}); });
    // The store waits only 100 ms for a lock, so the rival polls within the server.
    PQclear(PQexec(rival.get(), "DO $$ BEGIN FOR poll IN 1..60000 LOOP IF EXISTS (SELECT FROM "
                                "pg_locks WHERE NOT granted) THEN RETURN; END IF; PERFORM "
                                "pg_sleep(0.001); END LOOP; RAISE 'no wait'; END $$; COMMIT"));
    BOOST_REQUIRE(PQtransactionStatus(rival.get()) == PQTRANS_IDLE);
    BOOST_TEST(result.get() == verdict, race);
    BOOST_TEST(probe.payloads("b") == (verdict == "d" ? "sent;" : ""), race);
    BOOST_TEST(probe.row("a").state == (verdict == "d" ? "new" : "old"), race);
    server.sql("TRUNCATE caf_gossip_states, caf_gossip_receipts, caf_gossip_inbox");
  }
}

BOOST_AUTO_TEST_CASE(an_ignored_row_or_effect_refuses_the_group) {
  auto change = prepare_row(probe, "a", "absent");
  change.added_receipts["new"] = {"new", no_expiry};
  change.sent.push_back({{"user", "b"}, 0, "sent"});
  const auto before = rows_of("user");
  for (const std::string event : {"INSERT ON caf_gossip_states", "INSERT ON caf_gossip_receipts",
                                  "INSERT ON caf_gossip_inbox", "DELETE ON caf_gossip_inbox"}) {
    server.sql("CREATE FUNCTION veto() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; "
               "END'; CREATE TRIGGER veto BEFORE "
               + event + " FOR EACH ROW EXECUTE FUNCTION veto()");
    BOOST_TEST((probe.commit({{change}}) == "r" && rows_of("user") == before), event);
    server.sql("SET client_min_messages = error; DROP FUNCTION veto CASCADE");
  }
}

BOOST_AUTO_TEST_CASE(a_sequence_that_is_behind_reorders_no_message) {
  server.sql("SELECT setval('caf_gossip_inbox_position_seq', 100)");
  probe.send("sender", "a", {"1"});
  server.sql("SELECT setval('caf_gossip_inbox_position_seq', 10)");
  probe.send("sender", "a", {"2"});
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

BOOST_AUTO_TEST_CASE(neither_it_nor_its_repetition_is_done_without_the_standby) {
  server.sql("ALTER ROLE postgres SET synchronous_commit = off");
  probe = probe_at(server.connection_string());
  const commit_group group{prepare_row(probe, "a", "live")};
  require_standby("absent");
  const auto commit = [&] { return commit_once(*probe.store, group); };
  for (int attempt = 0; attempt < 2; ++attempt)
    BOOST_TEST(initials({interrupt("pg_cancel_backend", commit)}) == "u");
  require_standby("");
  BOOST_TEST(probe.commit({group}) == "d");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
