// Receipts and inboxes are read apart, so that one cannot fail the other.
#include <memory>
#include <optional>
#include <utility>

#include <boost/test/unit_test.hpp>

#include "tests/support/entities/transactional_host.hpp"

namespace caf_gossip::test {

namespace {

struct host_without_inboxes : transactional_host {
  expected<detail::effect_rows> look_up(const detail::effect_query& query) override {
    if (query.inboxes.empty())
      return detail::effect_rows{.receipts = {query.receipts.size(), std::nullopt}};
    ++failed_reads;
    return fail(errc::timeout, "the inboxes are locked");
  }

  int failed_reads = 0;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(query_lanes, host_without_inboxes)

BOOST_AUTO_TEST_CASE(a_keyed_request_runs_while_inboxes_cannot_be_read) {
  core('a').receive(member_named('a'), detail::entity_notice{{"bob"}}, now);
  pass(1s);
  BOOST_TEST_REQUIRE(failed_reads > 0);
  auto request = std::make_unique<text_payload>("1");
  request->call = std::make_shared<detail::keyed_call>(detail::keyed_call{"key", 0, no_wake, true});
  core('a').send("anna", std::move(request), now);
  run();
  BOOST_TEST(response == "1");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
