// Erased ids and purged tombstones in PostgreSQL.
#include <chrono>
#include <fstream>
#include <future>
#include <sstream>
#include <stdexcept>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/postgres_store.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/erasure_checks.hpp"
#include "tests/support/inbox_admin_checks.hpp"
#include "tests/support/postgres/primary_server.hpp"
#include "tests/support/postgres/servers.hpp"
#include "tests/support/remnant_checks.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

conformance::group_probe open_probe(const std::string& target) {
  return {{as_conditional(postgres_store::open(target, {patience})), "user", patience}};
}

struct open_store : primary_server {
  /// Runs `meanwhile` between the snapshot of a batch and its writes. The first key must be "a".
  template <class Call>
  [[nodiscard]] std::string write_slowly(const std::vector<store_write>& writes,
                                         const Call& meanwhile) const {
    server.sql("CREATE FUNCTION hook() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM "
               "set_config('lock_timeout', '0', true), pg_advisory_xact_lock(1); RETURN NEW; END "
               "$$; CREATE TRIGGER hook BEFORE INSERT ON caf_gossip_states FOR EACH ROW WHEN "
               "(NEW.key = 'a') EXECUTE FUNCTION hook()");
    std::future<std::string> results;
    auto gate = begin("SELECT pg_advisory_xact_lock(1)");
    results = std::async(std::launch::async, [&] { return initials(probe.write(writes)); });
    server.await("SELECT count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'advisory'");
    meanwhile();
    gate.reset();
    return results.get();
  }

  void add_guard_of_0_5_0() const {
    server.sql(R"(ALTER TABLE caf_gossip_states
DROP CONSTRAINT "erasure needs a caf_gossip newer than 0.4.0",
ADD CONSTRAINT "erasure needs a caf_gossip newer than 0.4.0"
CHECK ((current_setting('caf_gossip.knows_erasure', true) = 'on') IS TRUE) NOT VALID)");
  }

  /// Whether the server's log has the word "private", as text or as `bytea`.
  [[nodiscard]] bool has_logged_private_data() const {
    std::ostringstream log;
    log << std::ifstream{server.directory() + "/log"}.rdbuf();
    BOOST_TEST_REQUIRE(!log.str().empty());
    return mentions(log.str(), "private") || mentions(log.str(), "70726976617465");
  }

  conformance::group_probe probe = open_probe(server.connection_string());
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(postgres_erasure, open_store)

BOOST_AUTO_TEST_CASE(the_tables_lack_the_ids_of_deleted_entities) {
  check_erased_ids(probe, [&](const std::string& id) {
    return server.sql("SELECT strpos(concat(ARRAY(SELECT s FROM caf_gossip_states s), ARRAY(SELECT "
                      "r FROM caf_gossip_receipts r)), encode('"
                      + id + "', 'hex')) > 0")
           == "t";
  });
}

BOOST_AUTO_TEST_CASE(an_operator_reads_and_removes_messages) {
  check_inbox_admin(probe);
}

BOOST_AUTO_TEST_CASE(a_locked_message_fails_the_whole_edit) {
  auto turn = probe.change("sender");
  turn.sent = {{{probe.type, "a"}, 0, "1"}, {{probe.type, "a"}, 0, "2"}};
  probe.apply(turn);
  const auto inboxes = store_traits::of(probe.store.get()).batching->inboxes();
  const auto rows = inboxes->read({probe.type}).value().rows;
  const std::vector<detail::inbox_edit> edits{{rows.at(0), detail::inbox_edit::action::send_back},
                                              {rows.at(1), detail::inbox_edit::action::send_back}};
  const auto lock = begin("SELECT FROM caf_gossip_inbox WHERE payload = '1' FOR UPDATE");
  BOOST_TEST(mentions(error_text(inboxes->edit(probe.type, edits)), "locked"));
  BOOST_TEST(probe.payloads("a") == "1;2;");
  BOOST_TEST(probe.payloads("sender") == "");
}

BOOST_AUTO_TEST_CASE(a_purge_rejects_exactly_the_stale_writers) {
  check_purges(probe);
  const pgbouncer pooler{server};
  check_purges(open_probe(pooler.connection_string()).other_type());
}

BOOST_AUTO_TEST_CASE(a_tombstone_stays_until_no_row_names_its_entity) {
  check_remnants(probe);
}

BOOST_AUTO_TEST_CASE(the_rows_of_an_entity_that_0_6_0_has_purged_are_found) {
  check_rows_without_tombstone(probe, [&] {
    server.sql("DELETE FROM caf_gossip_states WHERE NOT is_live AND key_hash <> ''");
  });
}

BOOST_AUTO_TEST_CASE(a_role_that_cannot_search_removes_no_tombstone) {
  enable_erasure(probe);
  BOOST_REQUIRE(probe.transactional().prepare_groups());
  probe.put("a", "", no_row);
  server.sql("CREATE ROLE purger LOGIN; GRANT SELECT, UPDATE, DELETE ON caf_gossip_states TO "
             "purger; GRANT SELECT ON caf_gossip_meta TO purger");
  const auto purger = open_probe(server.connection_string("user=purger"));
  BOOST_TEST(remains(purger, 3) == "1 tombstone;1 unsearched_table;");
  BOOST_TEST(remains(probe) == "");
}

BOOST_AUTO_TEST_CASE(the_statements_for_erasure_conform) {
  enable_erasure(probe);
  for (const auto& failure :
       check_store_conformance([&] { return postgres_store::open(server.connection_string()); }))
    BOOST_ERROR(failure);
}

BOOST_AUTO_TEST_CASE(earlier_releases_recreate_entities_until_erasure_is_enabled) {
  const std::string recreate =
      "UPDATE caf_gossip_states SET state = '1' WHERE key_hash = sha256('a')";
  probe.apply(probe.change("a", ""));
  server.sql(recreate);
  BOOST_TEST(probe.store->list_keys("user", {}, 9).value().at(0) == "a");
  enable_erasure(probe);
  BOOST_CHECK(probe.store->remove("user", "a"));
  BOOST_CHECK_EXCEPTION(server.sql(recreate), std::runtime_error, [](const auto& cause) {
    return mentions(cause.what(), "newer than 0.4.0");
  });
}

BOOST_AUTO_TEST_CASE(no_write_puts_an_id_or_state_into_the_log) {
  const auto running = open_probe(server.connection_string());
  running.put("private", "private", no_row);
  enable_erasure(probe);
  add_guard_of_0_5_0();
  BOOST_CHECK(running.store->save("user", "private", "private too"));
  for (const char form : {'s', 'b', 'g'})
    for (const std::string state : {"private", "private too", ""}) {
      const auto started = open_probe(server.connection_string());
      add_guard_of_0_5_0(); // Opening has replaced it.
      const auto write = started.change(std::string{"private-"} + form, state).row;
      BOOST_TEST(write_as(form, started, write) == 'd');
    }
  BOOST_TEST(!has_logged_private_data());
}

BOOST_AUTO_TEST_CASE(the_guard_logs_no_row_of_an_earlier_release) {
  const auto is_rejected_row_logged = [&] {
    BOOST_CHECK_EXCEPTION(server.sql("UPDATE caf_gossip_states SET shard = 1 WHERE is_live"),
                          std::runtime_error, [](const auto& cause) {
                            return mentions(cause.what(),
                                            "erasure needs a caf_gossip newer than 0.4.0");
                          });
    return has_logged_private_data();
  };
  probe.put("private", "private", no_row);
  enable_erasure(probe);
  BOOST_TEST(!is_rejected_row_logged());
  add_guard_of_0_5_0();
  enable_erasure(probe);
  BOOST_TEST(!is_rejected_row_logged());
  // Only the owner can replace the guard. Other roles still enable erasure.
  add_guard_of_0_5_0();
  server.sql("CREATE ROLE clerk LOGIN; GRANT ALL ON caf_gossip_states, caf_gossip_meta TO clerk");
  enable_erasure(open_probe(server.connection_string("user=clerk")));
  BOOST_TEST(is_rejected_row_logged());
}

BOOST_AUTO_TEST_CASE(a_tombstone_that_vanishes_during_a_write_still_fences_it) {
  enable_erasure(probe);
  const auto stale = probe.put("b", "1", no_row);
  probe.put("b", "", stale);
  probe.put("c", "", no_row);
  purge(probe, 2);
  const auto results =
      write_slowly({probe.change("a").row, {"b", "late", stale, 10}, probe.change("c").row},
                   [&] { BOOST_TEST(purge(probe) == 2U); });
  BOOST_TEST(results == "dcd");
}

BOOST_AUTO_TEST_CASE(purges_wait_for_a_stalled_write_of_another_role) {
  enable_erasure(probe);
  BOOST_REQUIRE(probe.transactional().prepare_groups());
  server.sql("CREATE ROLE purger LOGIN; GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN "
             "SCHEMA public TO purger");
  const auto purger = open_probe(server.connection_string("user=purger"));
  const auto results = write_slowly({probe.change("a").row, probe.change("b").row}, [&] {
    probe.put("b", "", probe.put("b", "1", no_row));
    for (const bool runs : {true, false, false})
      BOOST_TEST(purger.transactional().purge_tombstones("user", {}).value().has_run == runs);
  });
  BOOST_TEST(results == "dc");
  BOOST_TEST(purge(purger, 2) == 1U);
}

BOOST_AUTO_TEST_CASE(the_standby_confirms_a_receipt_without_its_tombstone) {
  enable_erasure(probe);
  probe.apply(probe.change_with_effects("a"));
  probe.apply(probe.change("a", ""));
  BOOST_TEST(purge(probe, 3) == 0U);
  server.sql("DELETE FROM caf_gossip_states WHERE key_hash = sha256('a')"); // As 0.6.0 did.
  const postgres_server standby{&server};
  require_standby("*");
  BOOST_TEST(probe.receipt("a", "state").has_value());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
