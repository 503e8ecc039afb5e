// The statements as the server gets them. After an intended change:
//     CAF_GOSSIP_WRITE_GOLDEN=1 ctest -R postgres.sql_builder
#include "actors/stores/postgres/statements/sql_builder.hpp"

#include <cstdlib>
#include <fstream>
#include <iterator>
#include <sstream>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/stores/postgres/statements/commit_statement.hpp"
#include "actors/stores/postgres/statements/effect_statements.hpp"
#include "actors/stores/postgres/statements/feed_translation.hpp"
#include "actors/stores/postgres/statements/inbox_statements.hpp"
#include "actors/stores/postgres/statements/schema.hpp"
#include "actors/stores/postgres/statements/single_commit.hpp"
#include "actors/stores/postgres/statements/statements.hpp"
#include "actors/stores/sqlite/feed_scripts.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"
#include "tests/support/paths.hpp"

namespace caf_gossip::test {

namespace {

void check_golden(const std::string& name, const postgres::statement& request) {
  std::istringstream lines{request.sql};
  std::string text;
  for (std::string line; std::getline(lines, line);)
    if (const auto last = line.find_last_not_of(' '); last != std::string::npos)
      text += line.substr(0, last + 1) + '\n';
  const auto path = source_path("tests/postgres/golden/" + name + ".sql");
  if (std::getenv("CAF_GOSSIP_WRITE_GOLDEN") != nullptr)
    std::ofstream{path} << text;
  std::ifstream file{path};
  BOOST_TEST(std::string(std::istreambuf_iterator<char>{file}, {}) == text, path + " differs");
}

} // namespace

BOOST_AUTO_TEST_SUITE(sql_builder)

BOOST_AUTO_TEST_CASE(each_variant_is_built_once) {
  const postgres::sql_template source{"a${if_json:, ${epoch_0}}"};
  const auto* plain = build_sql(source);
  BOOST_TEST(plain == "a");
  BOOST_TEST(build_sql(source, {.json = true}) == "a, -2305843009213693952");
  BOOST_TEST((build_sql(source) == plain));
}

BOOST_AUTO_TEST_CASE(writes_match_their_golden_files) {
  const store_write first{"key", "state", no_row, 10};
  const store_write next{"key", "state", 10, 11};
  const store_write deletion{"key", "", 10, 11};
  const commit_group sending{{.type = "type", .row = first, .sent = {outbox_message{}}}};
  for (const std::string suffix : {"", "_json"}) {
    const std::vector<detail::json_row> json(suffix.empty() ? 0 : 1);
    const auto write = [&](const std::vector<postgres::typed_write>& rows) {
      return postgres::write_statement(rows, {}, json);
    };
    check_golden("insert_row" + suffix, write({{"type", &first}}));
    check_golden("update_row" + suffix, write({{"type", &next}}));
    check_golden("delete_row" + suffix, write({{"type", &deletion}}));
    check_golden("write_batch" + suffix, write({{"a", &first}, {"b", &next}}));
    check_golden("commit" + suffix, postgres::commit_statement(std::vector{&sending}, {}, json));
  }
}

BOOST_AUTO_TEST_CASE(updates_leave_out_erasure_and_messages) {
  const commit_group group{{"type", {"key", "state", 10, 11}}};
  const std::vector<postgres::typed_write> rows(2, {"type", &group[0].row});
  check_golden("write_batch_updates", postgres::write_statement(rows, {}));
  check_golden("commit_updates", postgres::commit_statement(std::vector{&group}, {}, {}));
}

BOOST_AUTO_TEST_CASE(plain_batches_match_their_golden_files) {
  commit_group group{{"type", {"key", "state", 10, 11}, {{"id", {}}}}};
  check_golden("plain_receipts", postgres::plain_batch_statement(std::vector{&group}, {}, {}));
  group[0].consumed = {{1, 7}};
  group[0].sent = {{{}, 0, "", "trace"}};
  const std::vector<detail::json_row> json(1);
  check_golden("plain_messages_json",
               postgres::plain_batch_statement(std::vector{&group}, {}, json));
}

BOOST_AUTO_TEST_CASE(events_leave_out_other_effects) {
  const commit_group group{
      {.type = "type", .row = {"key", "state", 10, 11}, .sent = {detail::encode_event({})}}};
  const std::vector<detail::json_row> json(1);
  const auto request = postgres::commit_statement(std::vector{&group}, {}, json);
  check_golden("commit_events_json", request);
  BOOST_TEST(request.parameters.size() == 23U);
}

BOOST_AUTO_TEST_CASE(the_single_commits_of_a_saga_match_their_golden_files) {
  const auto check = [](const std::string& name, entity_change change, bool has_json = false) {
    change.sent.resize(change.updated_receipts.empty() ? 1 : 0, {{}, 0, "", has_json ? "00" : ""});
    BOOST_TEST(postgres::fits_single_commit({change}));
    const std::vector<detail::json_row> json(has_json ? 1 : 0);
    check_golden("single_" + name, postgres::single_commit_statement(change, {}, json));
  };
  const entity_change first{"type", {"key", "state", no_row, 10}, {{"id", {}}}};
  const entity_change next{.type = "type", .row = {"key", "state", 10, 11}, .consumed = {{1, 7}}};
  check("request", first);
  check("request_json", first, true);
  check(
      "response",
      {.type = "type", .row = {"key", "", 10, 11}, .consumed = {{1, 7}}, .is_asynchronous = true});
  check("step", next);
  check("step_json", next, true);
  check("reply", {"type", next.row, {}, {{"id", "response"}}, next.consumed});
}

BOOST_AUTO_TEST_CASE(other_statements_match_their_golden_files) {
  const std::string key;
  check_golden("load", postgres::load_statement({}, true));
  check_golden("entities", postgres::entities_statement({}));
  check_golden("barrier", postgres::barrier_statement({"", &key}, {}));
  check_golden("acquire", postgres::acquire_statement("", "", {}, {}));
  check_golden("release", postgres::release_statement("", "", {}));
  check_golden("record_key_type", postgres::record_key_type_statement("", "", {}));
}

BOOST_AUTO_TEST_CASE(migrations_match_their_golden_files) {
  check_golden("add_guard", postgres::erasure_guard_statement());
  check_golden("outdated_guard", postgres::outdated_guard_statement());
  check_golden("create_feed", postgres::create_feed_statement());
  check_golden("outdated_feed", postgres::outdated_feed_statement());
  check_golden("create_follower_view", postgres::create_follower_view_statement());
  check_golden("missing_follower_view", postgres::missing_follower_view_statement());
}

BOOST_AUTO_TEST_CASE(inbox_statements_match_their_golden_files) {
  for (const std::string suffix : {"", "_without_details"}) {
    const postgres::sql_features features{.details = suffix.empty()};
    check_golden("read_inboxes" + suffix, postgres::inboxes_statement({}, {}, {}, 0, features));
    check_golden("read_short_inbox" + suffix, postgres::short_inbox_statement({}, 0, features));
    check_golden("count_inboxes" + suffix, postgres::counts_statement({}, {}, features));
    check_golden("mark_messages" + suffix, postgres::mark_statement({}, features));
  }
  check_golden("scan_receivers", postgres::receivers_statement({}, {}));
  check_golden("inbox_writers", postgres::inbox_writers_statement());
  check_golden("repair_sequence", postgres::repair_sequence_statement({}));
}

BOOST_AUTO_TEST_CASE(the_feed_matches_its_golden_files_for_both_stores) {
  auto for_postgres = "-- number_events" + std::string{postgres::number_events_text(true)} + ";\n";
  std::string for_sqlite;
  for (std::size_t index = 0; index < detail::feed_query_count; ++index) {
    const auto query = static_cast<detail::feed_query>(index);
    const auto title = "-- " + std::string{sql_of(query, detail::feed_dialect::sqlite).name} + '\n';
    for_postgres += title + postgres::feed_statement_for({query}, {}, true).sql + ";\n";
    const auto& script = sqlite_impl::feed_script_for(query);
    for_sqlite += title + script.guard + (script.guard.empty() ? "" : ";\n");
    for (const auto& step : script.steps)
      for_sqlite += step + ";\n";
  }
  check_golden("feed_postgres", {for_postgres.c_str()});
  check_golden("feed_sqlite", {for_sqlite.c_str()});
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
