// The decisions of a purge that the tests of the stores cannot reach.
#include "caf_gossip/entities/erasure/erasure_search.hpp"

#include <cstddef>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/call_queue_key.hpp"
#include "caf_gossip/entities/entity_record.hpp"

namespace caf_gossip::test {

using namespace detail;

namespace {

/// Each entity has an old tombstone.
struct searched_tables : erasure_source {
  virtual ~searched_tables() = default;

  expected<void> scan(searched_table table, const page_handler& on_page) override {
    before_scan(scans++);
    return on_page(rows[table]);
  }
  expected<std::vector<row_status>> look_up(std::span<const std::string> keys) override {
    return std::vector(keys.size(), row_status::old_tombstone);
  }
  expected<token_map> tokens_of(const row_id&, const open_calls& calls) override {
    return calls.tokens;
  }
  [[nodiscard]] std::string hash(const std::string& key) const override { return key; }

  static searched_row message_from(const std::string& key) {
    return {{"desk", "1"}, "value", {"user", key}};
  }

  std::map<searched_table, std::vector<searched_row>> rows;
  std::function<void(int scan)> before_scan = [](int) {};
  int scans = 0;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(erasure_search, searched_tables)

BOOST_AUTO_TEST_CASE(finds_a_name_that_moves_between_any_two_scans) {
  record_header header;
  header.calls.add_token({.kind = caller_kind::durable, .entity = {"user", "anna"}}, 1);
  for (int deferred = 0; deferred <= 5; ++deferred)
    for (int replied = deferred; replied <= 5; ++replied) {
      scans = 0;
      before_scan = [&](int scan) {
        rows.clear();
        if (scan < deferred)
          rows[searched_table::inboxes] = {message_from("anna")};
        else if (scan < replied)
          rows[searched_table::records] = {{{"desk", "1"}, encode_record(header, "")}};
        else
          rows[searched_table::inboxes] = {{{"user", "anna"}, "value", {"desk", "1"}}};
      };
      detail::erasure_search search{*this, {"user"}};
      BOOST_TEST(!search.may_remove("bob"));
      BOOST_REQUIRE(search.run());
      BOOST_TEST((!search.may_remove("anna") && search.may_remove("bob")));
    }
}

BOOST_AUTO_TEST_CASE(keeps_the_higher_hashes_beyond_its_limit) {
  for (const auto* key : {"h", "b", "f", "d"})
    rows[searched_table::inboxes].push_back(message_from(key));
  for (const std::size_t limit : {4U, 2U}) {
    detail::erasure_search search{*this, {.name = "user", .named_max = limit}};
    BOOST_REQUIRE(search.run());
    std::string removed;
    for (const char key : std::string{"abcdefghi"})
      removed += search.may_remove({key}) ? key : '-';
    BOOST_TEST(removed == (limit == 4 ? "a-c-e-g-i" : "a-c-e----"));
    BOOST_TEST(search.remnants().at({remnant_kind::sent_message, "desk"}) == 4U);
  }
}

BOOST_AUTO_TEST_CASE(takes_no_call_queue_for_a_deleted_entity) {
  rows[searched_table::inboxes] = {{{"user", call_queue_key("pay")}, "value", {"desk", "1"}}};
  detail::erasure_search search{*this, {"user"}};
  BOOST_TEST((search.run() && search.remnants().empty()));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
