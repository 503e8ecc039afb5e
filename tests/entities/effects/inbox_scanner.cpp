/// The pages and intervals of inbox scans.
#include "caf_gossip/entities/effects/inbox_scanner.hpp"

#include <chrono>
#include <cstddef>
#include <string>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

struct scanned_shard {
  scanned_shard() {
    settings.shards = 16;
    scanner.adopt(0, now - 1s);
  }

  detail::effect_query scan(const detail::effect_rows& rows) {
    detail::effect_query query;
    scanner.fill(query, now);
    scanner.finish(rows, now);
    return query;
  }

  entity_config settings;
  detail::inbox_scanner scanner{settings};
  time_point now{1h};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(inbox_scanner, scanned_shard)

BOOST_AUTO_TEST_CASE(idle_scans_become_rare_until_messages_are_expected) {
  for (const auto pause : {1s, 1s, 2s, 4s, 8s, 8s}) {
    scan({});
    now += pause;
    BOOST_TEST((scanner.next_deadline() == now));
  }
  scan({});
  scanner.expect_messages(now);
  BOOST_TEST((scanner.next_deadline() == now + 1s));
}

BOOST_AUTO_TEST_CASE(full_pages_are_continued_and_the_list_of_parked_entities_is_limited) {
  detail::effect_rows page;
  for (std::size_t key = 0; key <= detail::inbox_backlog::listed_max; ++key)
    page.receivers.push_back({std::to_string(key), {1, 1}});
  scan(page);
  BOOST_TEST(scanner.is_unscanned(0));
  const auto last = scan({.deleted_receipts = detail::effect_query::expired_receipts_max});
  BOOST_TEST((last.receivers.value().after_key == page.receivers.back().first));
  BOOST_TEST(!scanner.is_unscanned(0));
  BOOST_TEST(scanner.backlog().total.parked == page.receivers.size());
  BOOST_TEST(scanner.backlog().parked.size() == detail::inbox_backlog::listed_max);
  BOOST_TEST(scan({}).deletes_expired_receipts);
  BOOST_TEST((scanner.next_deadline() > now));
}

BOOST_AUTO_TEST_CASE(one_of_many_hosts_scans_less_and_seldom_deletes_receipts) {
  settings.shards = shard_count;
  BOOST_TEST(scan({}).deletes_expired_receipts);
  scanner.expect_messages(now);
  BOOST_TEST((scanner.next_deadline() == now + 4s));
  scanner.release(0);
  scanner.adopt(100, now);
  now += 20ms;
  const auto query = scan({});
  BOOST_TEST(query.receivers.has_value());
  BOOST_TEST(!query.deletes_expired_receipts);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
