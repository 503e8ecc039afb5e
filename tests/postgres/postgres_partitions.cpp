// Partitioned tables, in which rows of different partitions have the same `ctid`.
#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/detail/json_store.hpp"
#include "caf_gossip/postgres_store.hpp"
#include "caf_gossip/store_conformance.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/erasure_checks.hpp"
#include "tests/support/postgres/primary_server.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

/// In each table, "user" has its own partition. The other types share two, by the key's hash.
struct partitioned_store : primary_server {
  partitioned_store() {
    BOOST_TEST_REQUIRE(error_text(users.transactional().prepare_groups()) == "");
    server.sql(R"(DO $$ DECLARE name text; BEGIN
FOREACH name IN ARRAY ARRAY['states', 'receipts', 'inbox', 'items'] LOOP EXECUTE replace('
  ALTER TABLE caf_gossip_@ RENAME TO plain;
  CREATE TABLE caf_gossip_@ (LIKE plain INCLUDING ALL) PARTITION BY LIST (type);
  CREATE TABLE user_@ PARTITION OF caf_gossip_@ FOR VALUES IN (''user'');
  CREATE TABLE other_@ PARTITION OF caf_gossip_@ DEFAULT PARTITION BY HASH (key_hash);
  CREATE TABLE even_@ PARTITION OF other_@ FOR VALUES WITH (MODULUS 2, REMAINDER 0);
  CREATE TABLE odd_@ PARTITION OF other_@ FOR VALUES WITH (MODULUS 2, REMAINDER 1);
  DROP TABLE plain', '@', name);
END LOOP; END $$)");
  }

  /// Writes the first row of two partitions of each table.
  void add_twins() const {
    users.apply(users.change_with_effects("a"));
    others.apply(others.change_with_effects("a"));
  }

  conformance::group_probe users{
      {as_conditional(postgres_store::open(server.connection_string(), {60s})), "user", 60s}};
  conformance::group_probe others = users.other_type();
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(postgres_partitions, partitioned_store)

BOOST_AUTO_TEST_CASE(conform) {
  for (const auto& failure : check_store_conformance(
           [&] { return postgres_store::open(server.connection_string(), {60s}); },
           {.checks_groups = true}))
    BOOST_ERROR(failure);
}

BOOST_AUTO_TEST_CASE(a_purge_changes_only_the_tombstones_of_its_type) {
  for (int number = 0; number < 40; ++number)
    for (const auto& probe : {users, others})
      probe.put(std::to_string(number), number % 2 == 0 ? "" : "live", no_row);
  const std::string kept_rows = "SELECT ARRAY(SELECT s FROM caf_gossip_states s WHERE is_live OR "
                                "type = 'user' ORDER BY type, key_hash)";
  const auto before = server.sql(kept_rows);
  enable_erasure(others);
  BOOST_TEST(purge(others, 3) == 20U);
  BOOST_CHECK(server.sql(kept_rows) == before);
}

BOOST_AUTO_TEST_CASE(a_group_removes_only_its_own_messages_and_items) {
  add_twins();
  auto change = users.change("a");
  change.consumed.insert(users.inbox("a").at(0).id);
  change.items["state"] = std::nullopt;
  change.row.shard = 7;
  users.apply(change);
  BOOST_TEST(server.sql("SELECT shard FROM user_states") == "7");
  BOOST_TEST((users.inbox("a").empty() && users.entity("a").items.empty()));
  BOOST_TEST(others.has_effects("a"));
}

BOOST_AUTO_TEST_CASE(a_deletion_clears_only_its_own_items) {
  add_twins();
  users.apply(users.change("a", ""));
  BOOST_TEST(users.entity("a").items.empty());
  BOOST_TEST(others.has_effects("a"));
}

BOOST_AUTO_TEST_CASE(only_expired_receipts_are_deleted) {
  add_twins();
  server.sql("UPDATE caf_gossip_receipts SET expires_at = CASE type WHEN 'user' THEN 1 ELSE "
             "expires_at END");
  BOOST_TEST(users.transactional().delete_expired_receipts(10).value() == 1U);
  BOOST_TEST(others.has_effects("a"));
}

BOOST_AUTO_TEST_CASE(each_message_gets_its_own_mark) {
  add_twins();
  const auto user_message = users.inbox("a").at(0).id;
  users.mark({{{users.type, "a"}, user_message, message_mark::suspected},
              {{others.type, "a"}, others.inbox("a").at(0).id, message_mark::parked}});
  BOOST_TEST((users.count("a").parked == 0U && others.count("a").parked == 1U));
  users.mark({{{users.type, "a"}, user_message}});
  BOOST_TEST(others.count("a").parked == 1U);
}

BOOST_AUTO_TEST_CASE(a_backfill_gives_each_row_its_own_json) {
  auto& json = dynamic_cast<detail::json_store&>(*users.store);
  BOOST_TEST_REQUIRE(error_text(json.prepare_json()) == "");
  std::vector<detail::json_update> updates;
  for (int number = 0; number < 10; ++number) {
    const auto key = std::to_string(number);
    users.put(key, "1", no_row);
    updates.push_back({key, others.put(key, "1", no_row), {key, "{}", "", 1}});
  }
  BOOST_TEST(error_text(json.update_json(others.type, updates)) == "");
  BOOST_TEST(server.sql("SELECT count(json_id) FROM user_states") == "0");
  BOOST_TEST(server.sql("SELECT count(*) FROM other_states WHERE json_id::bytea = key") == "10");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
