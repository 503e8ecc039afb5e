// Erased ids and purged tombstones in an SQLite file.
#include <atomic>
#include <cstddef>
#include <fstream>
#include <functional>
#include <memory>
#include <set>
#include <span>
#include <sstream>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/stores/deletion_markers.hpp"
#include "actors/stores/erasure/marker_purge.hpp"
#include "caf_gossip/detail/batching_store.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/erasure_checks.hpp"
#include "tests/support/inbox_admin_checks.hpp"
#include "tests/support/remnant_checks.hpp"
#include "tests/support/sqlite_client.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

namespace {

struct open_file {
  temporary_folder folder;
  conformance::group_probe probe{
      {as_conditional(sqlite_store::open(folder.file("db"))), "user", {}}};
  sqlite_client sql{folder.file("db")};
};

/// Lets a test act between two pages of a purge.
struct observed_inboxes final : detail::inbox_admin {
  expected<std::vector<std::string>> list_types(const std::set<std::string>& excluded,
                                                std::size_t limit) override {
    return real->list_types(excluded, limit);
  }
  expected<std::vector<std::string>> list_entity_types() override {
    return real->list_entity_types();
  }
  expected<detail::inbox_rows> read(const detail::inbox_range& range) override {
    return real->read(range);
  }
  expected<std::vector<bool>> edit(const std::string& type,
                                   std::span<const detail::inbox_edit> edits) override {
    auto result = real->edit(type, edits);
    after_edit();
    return result;
  }
  expected<void> add_marker(const row_id& entity) override { return real->add_marker(entity); }
  expected<std::vector<detail::deletion_marker>>
  list_markers(const std::string& type, const detail::deletion_marker& after) override {
    return real->list_markers(type, after);
  }
  expected<void> remove_markers(const std::string& type,
                                std::span<const detail::deletion_marker> markers) override {
    return real->remove_markers(type, markers);
  }

  std::shared_ptr<detail::inbox_admin> real;
  std::function<void()> after_edit;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(sqlite_erasure, open_file)

BOOST_AUTO_TEST_CASE(a_backup_lacks_the_ids_of_deleted_entities) {
  check_erased_ids(probe, [&](const std::string& id) {
    const temporary_folder backup;
    sql.run("VACUUM INTO '" + backup.file("db") + "'");
    std::ostringstream bytes;
    bytes << std::ifstream{backup.file("db")}.rdbuf();
    return mentions(bytes.str(), id);
  });
  BOOST_TEST(sql.run("SELECT count(*) FROM caf_gossip_tombstones") == "0");
}

BOOST_AUTO_TEST_CASE(an_operator_reads_and_removes_messages) {
  check_inbox_admin(probe);
}

BOOST_AUTO_TEST_CASE(a_purge_rejects_exactly_the_stale_writers) {
  check_purges(probe);
}

BOOST_AUTO_TEST_CASE(a_tombstone_stays_until_no_row_names_its_entity) {
  check_remnants(probe);
}

BOOST_AUTO_TEST_CASE(the_rows_of_an_entity_that_0_6_0_has_purged_are_found) {
  check_rows_without_tombstone(probe, [&] { sql.run("DELETE FROM caf_gossip_tombstones"); });
}

BOOST_AUTO_TEST_CASE(a_purge_spares_the_returns_of_an_entity_that_is_recreated_meanwhile) {
  enable_erasure(probe);
  purge(probe, 3);
  auto refusals = probe.change("payee");
  refusals.sent.assign(detail::deletion_marker::examined_max, {{"user", "payer"}, 0, "returned"});
  probe.apply(refusals);
  probe.mark({{{"user", "payer"}, probe.inbox("payer").at(0).id, message_mark::parked}});
  observed_inboxes inboxes;
  inboxes.real = dynamic_cast<detail::batching_store&>(*probe.store).inboxes();
  inboxes.after_edit = [this] { probe.apply(probe.change("payer")); };
  BOOST_TEST(error_text(inboxes.add_marker({"user", "payer"})) == "");
  purge_report result;
  BOOST_TEST(
      error_text(purge_markers(probe.transactional(), inboxes, "user", std::atomic{false}, result))
      == "");
  BOOST_TEST(result.discarded_messages == detail::inbox_range{}.limits.messages);
  BOOST_TEST(!probe.inbox("payer").empty());
}

BOOST_AUTO_TEST_CASE(earlier_releases_cannot_recreate_an_erased_entity) {
  BOOST_TEST(sql.save("user", "a", "unfenced") == "");
  enable_erasure(probe);
  BOOST_CHECK(probe.store->remove("user", "a"));
  for (const std::string type : {"user", "other"})
    for (const auto& message :
         {sql.save(type, "a", "late"),
          sql.run("REPLACE INTO caf_gossip_tags VALUES (CAST(?1 AS TEXT), ?2, ?1, 0, 10, x'')",
                  {type, "a"})})
      BOOST_TEST(message == (type == "user" ? "erasure needs a caf_gossip newer than 0.4.0" : ""));
  BOOST_TEST(purge(probe, 3) == 1U);
}

BOOST_AUTO_TEST_CASE(refuses_a_file_in_utf16) {
  const sqlite_client creator{folder.file("utf16"), "UTF-16le"};
  probe.store = as_conditional(sqlite_store::open(folder.file("utf16")));
  BOOST_TEST(mentions(error_text(probe.transactional().enable_erasure("user")), "UTF-8"));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
