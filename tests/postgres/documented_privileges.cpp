// Takes the grants from docs/operate/postgresql.md, and does what they are said to allow.
#include <chrono>
#include <functional>
#include <map>
#include <regex>
#include <sstream>
#include <string>

#include <boost/test/unit_test.hpp>

#include "actors/entities/admission/store_rejection.hpp"
#include "caf_gossip/feed.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/paths.hpp"
#include "tests/support/postgres/feed_database.hpp"

namespace caf_gossip::test {

namespace {

const row_id anna{"account", "anna"};

/// Returns the page's lines from `first` to the next line that equals `end`.
std::istringstream lines_of_page(const std::string& first, const std::string& end) {
  const auto page = file_text(source_path("docs/operate/postgresql.md"));
  const auto begin = page.find(first);
  BOOST_TEST_REQUIRE(begin != std::string::npos);
  return std::istringstream{page.substr(begin, page.find('\n' + end + '\n', begin) - begin)};
}

/// In a cell, each list of privileges precedes its tables.
std::string grants_of(const std::string& cell, const std::string& role) {
  std::istringstream parts{cell};
  std::ostringstream sql;
  std::string privileges;
  for (std::string prose, code; std::getline(parts, prose, '`') && std::getline(parts, code, '`');)
    if (code.starts_with("caf_gossip_"))
      sql << "GRANT " << privileges << " ON " << code << " TO " << role << ';';
    else
      privileges = code;
  return sql.str();
}

/// An owner has used each feature.
struct used_database : feed_database {
  used_database() {
    const auto owner = open();
    BOOST_REQUIRE(dynamic_cast<detail::json_store&>(*owner.store).prepare_json());
    BOOST_REQUIRE(owner.store->record_key_type("account", "@str"));
    owner.add(anna, "ab");
    BOOST_REQUIRE(owner.transactional().enable_erasure("account"));
    server.sql("REVOKE CREATE ON SCHEMA public FROM PUBLIC");
  }

  [[nodiscard]] std::string read_events_as(const std::string& login) const {
    const auto store = postgres_store::open(server.connection_string(login), {patience});
    if (!store)
      return store.error().text;
    auto outcome = error_text(feed_head(*store));
    for (const auto& request : {event_query{}, event_query{.type = "account"},
                                event_query{.type = "account", .id = "hex:616e6e61"}})
      outcome += error_text(read_events(*store, request));
    return outcome.empty() ? "1" : outcome;
  }

  /// Each task returns "1" if it succeeds.
  [[nodiscard]] std::string run_task(const std::string& task, const std::string& login) const {
    const std::map<std::string, std::string> statements{
        {"queries", "SELECT count(*) FROM (SELECT * FROM caf_gossip_json) states"},
        {"reads", "TABLE caf_gossip_feed; TABLE caf_gossip_feed_meta;"
                  "SELECT min(position) FROM caf_gossip_read_feed(0, 0, 500)"},
        {"also lists", "SELECT count(*) + 1 FROM caf_gossip_follower_status"},
        {"also stores",
         "INSERT INTO caf_gossip_followers (name, position, stamp) SELECT 'report', start_position,"
         " start_stamp FROM caf_gossip_feed_meta ON CONFLICT DO NOTHING;"
         "SELECT position, stamp FROM caf_gossip_followers WHERE name = 'report' FOR UPDATE;"
         "UPDATE caf_gossip_followers SET position = 1, stamp = 1 RETURNING position"},
        {"also starts", "SELECT id, state FROM caf_gossip_json WHERE type = 'account';"
                        "SELECT position, stamp FROM caf_gossip_feed;"
                        R"(SELECT position FROM caf_gossip_inbox WHERE type = '\x0166656564';)"
                        "SELECT 1"}};
    for (const auto& [beginning, sql] : statements)
      if (task.starts_with(beginning))
        return query(sql, login);
    return task.starts_with("only calls `read_events`") ? read_events_as(login) : "no test";
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(documented_privileges, used_database)

BOOST_AUTO_TEST_CASE(each_row_of_the_table_is_needed_and_enough) {
  auto table = lines_of_page("| a program that | needs |", "");
  std::string row;
  std::getline(std::getline(table, row), row);
  std::string role;
  int rows = 0;
  for (; std::getline(table, row); ++rows) {
    BOOST_TEST_INFO_SCOPE(row);
    const auto task = row.substr(2);
    if (!task.starts_with("also")) {
      role = "program" + std::to_string(rows);
      server.sql("CREATE ROLE " + role + " LOGIN");
    }
    BOOST_TEST(mentions(run_task(task, "user=" + role), "permission denied"));
    server.sql(grants_of(task.substr(task.find('|')), role));
    BOOST_TEST(run_task(task, "user=" + role) == "1");
  }
  BOOST_TEST(rows == 6);
}

BOOST_AUTO_TEST_CASE(each_group_of_grants_lets_a_host_use_its_features) {
  using namespace std::chrono_literals;
  const std::map<std::string, std::function<void(const feed_probe&)>> features{
      {"Every",
       [](const feed_probe& host) {
         BOOST_CHECK(host.store->record_key_type("order", "@str"));
         BOOST_CHECK(host.store->save("order", "1", "state") && host.store->remove("order", "1"));
         BOOST_CHECK(dynamic_cast<postgres_store&>(*host.store).acquire_lease("lease", "a", 1s));
       }},
      {"Keyed",
       [](const feed_probe& host) {
         auto change = host.change(anna, "");
         change.sent = {{{"order", "2"}, 0, "message"}};
         host.commit({change});
         BOOST_TEST(host.inbox({"order", "2"}).size() == 1U);
         BOOST_CHECK(host.transactional().delete_expired_receipts(9));
       }},
      {"Events",
       [](const feed_probe& host) {
         BOOST_CHECK(host.feed.prepare());
         host.add(anna, "c");
         BOOST_TEST(host.pages() == "abc");
       }},
      {"Purges", [](const feed_probe& host) {
         BOOST_CHECK(host.transactional().enable_erasure("order"));
         BOOST_CHECK(eventually([&] {
           return value_or_throw(host.transactional().purge_tombstones("order", 0ms)).deleted == 1;
         }));
       }}};
  server.sql("CREATE ROLE app LOGIN PASSWORD 'secret'");
  const auto block = lines_of_page("-- Every host", "```").str() + '\n';
  const std::regex group{R"(-- (\w+).*\n((?:GRANT.*\n)+))"};
  std::size_t groups = 0;
  for (std::sregex_iterator found{block.begin(), block.end(), group};
       found != std::sregex_iterator{}; ++found, ++groups) {
    BOOST_TEST_INFO_SCOPE(found->str());
    server.sql(found->str(2));
    features.at(found->str(1))(open("user=app password=secret"));
  }
  BOOST_TEST(groups == features.size());
}

BOOST_FIXTURE_TEST_CASE(the_grants_of_every_host_let_it_record_a_rejection, feed_database) {
  BOOST_REQUIRE(postgres_store::open(server.connection_string(), {patience}));
  const auto block = lines_of_page("-- Every host", "```").str();
  server.sql("CREATE ROLE app LOGIN PASSWORD 'secret';" + block.substr(0, block.find("\n--")));
  const auto login = server.connection_string("user=app password=secret");
  const auto opened = postgres_store::open(login, {patience});
  BOOST_TEST_REQUIRE(error_text(opened) == "");
  auto& store = dynamic_cast<postgres_store&>(**opened);
  BOOST_REQUIRE(record_rejection(store, "account", "the other store"));
  const auto refusal = error_text(check_not_rejected(store, "account"));
  BOOST_TEST_REQUIRE(mentions(refusal, "the other store"), refusal);
  server.sql(refusal.substr(refusal.find("DELETE")));
  BOOST_TEST(error_text(check_not_rejected(store, "account")) == "");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
