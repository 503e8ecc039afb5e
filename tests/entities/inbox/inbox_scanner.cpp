/// The pages and intervals of inbox scans.
#include "caf_gossip/entities/inbox/inbox_scanner.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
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

  detail::effect_query scan(const detail::effect_rows& rows, bool fails = false) {
    detail::effect_query query;
    scanner.fill(query, now);
    BOOST_TEST(scanner
                   .finish(fails ? fail(errc::timeout, "cannot list")
                                 : expected<detail::effect_rows>{rows},
                           now)
                   .empty());
    return query;
  }

  void add_inboxes(std::size_t count, inbox_size size) {
    for (std::size_t key = 0; key < count; ++key)
      inboxes[std::to_string(key)] = size;
  }

  /// An inbox has the positions from 1 on, and its parked messages come first.
  inbox_count count(const count_query& query) {
    const auto size = inboxes.at(query.receiver.key);
    const auto after = static_cast<std::size_t>(query.after);
    const auto rows = std::min(size.waiting + size.parked - after, query.rows_max);
    const auto parked = std::min(rows, size.parked - std::min(size.parked, after));
    inbox_count page{{rows - parked, parked}, rows > parked ? 5000 + query.after : 0};
    if (rows == query.rows_max)
      page.resume_after = static_cast<std::int64_t>(after + rows);
    return page;
  }

  /// Each row takes `row_time`, and a call fails after 3 s.
  expected<detail::effect_rows> execute(const detail::effect_query& query) {
    detail::effect_rows rows;
    auto& page = rows.receivers;
    if (const auto& scan = query.receivers)
      for (auto next = inboxes.upper_bound(scan->after_key.value_or(""));
           next != inboxes.end() && !page.resume_after; ++next) {
        page.receivers.push_back({next->first, next->second.parked > 0});
        if (page.receivers.size() == scan->limit)
          page.resume_after = next->first;
      }
    auto read = page.receivers.size();
    if (are_counts_failing && !query.counted.empty())
      return detail::effect_rows{.count_failure = error{errc::timeout, "cannot count"}};
    for (const auto& inbox : query.counted) {
      const auto size = rows.counted.emplace_back(count(inbox)).size;
      read += size.waiting + size.parked;
    }
    const auto elapsed = std::min<duration>(static_cast<int>(read) * row_time, 3s);
    now += elapsed;
    busy += elapsed;
    if (elapsed == 3s)
      return fail(errc::timeout, "timed out");
    return rows;
  }

  void run(duration span) {
    const auto end = now + span;
    while ((now = std::max(now, std::min<time_point>(scanner.next_deadline(), end))) < end) {
      detail::effect_query query;
      scanner.fill(query, now);
      const auto rows = execute(query);
      for (const auto& key : scanner.finish(rows, now))
        ++times_found[key];
    }
  }

  std::map<std::string, inbox_size> inboxes;
  duration row_time = 1us;
  duration busy{};
  bool are_counts_failing = false;
  std::map<std::string, int> times_found;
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

BOOST_AUTO_TEST_CASE(a_scan_continues_behind_empty_pages_and_the_next_has_their_lowest_floor) {
  scan({.receivers = {{}, "a", {70, 1}}});
  BOOST_TEST(scanner.is_unscanned(0));
  BOOST_TEST((scan({.receivers = {{}, "b", {50, 1}}}).receivers.value().after_key == "a"));
  BOOST_TEST(scan({.receivers = {{}, {}, {90, 1}}}).receivers.value().floor.position == 0);
  now += 1s;
  BOOST_TEST(
      (scan({.receivers = {{}, "a", {95, 1}}}).receivers.value().floor == inbox_cursor{50, 1}));
  BOOST_TEST(!scanner.is_unscanned(0));
  scan({.receivers = {{}, {}, {99, 2}}});
  now += 8s;
  BOOST_TEST(scan({}).receivers.value().floor.position == 0);
}

BOOST_AUTO_TEST_CASE(expiry_continues_while_it_deletes_full_pages_and_shrinks_after_a_failure) {
  const auto first = scan({.expiry_failure = error{errc::timeout, "cannot delete"}});
  BOOST_TEST(scanner.backlog().failure == "cannot delete");
  now += 1s;
  BOOST_TEST(scan({.deleted_receipts = first.expiry_limit / 4}).expiry_limit
             == first.expiry_limit / 4);
  BOOST_TEST(scan({}).deletes_expired_receipts);
  BOOST_TEST((scanner.next_deadline() > now));
}

BOOST_AUTO_TEST_CASE(a_failing_listing_does_not_stop_the_expiry) {
  scan({}, true);
  now += 1s;
  const auto query = scan({});
  BOOST_TEST((query.deletes_expired_receipts && !query.receivers));
  BOOST_TEST(scanner.backlog().failure == "cannot list");
  BOOST_TEST(scan({}).receivers.has_value());
}

BOOST_AUTO_TEST_CASE(the_list_of_parked_entities_is_limited) {
  add_inboxes(detail::inbox_backlog::listed_max + 1, {1, 1});
  run(500ms);
  BOOST_TEST(scanner.backlog().total.parked == inboxes.size());
  BOOST_TEST(scanner.backlog().parked.size() == detail::inbox_backlog::listed_max);
  BOOST_TEST(times_found.size() == inboxes.size());
}

BOOST_AUTO_TEST_CASE(only_the_first_scan_reports_an_inbox_with_only_parked_messages) {
  settings.shards = 1;
  add_inboxes(1, {0, 5});
  run(30s);
  BOOST_TEST(times_found["0"] == 1);
}

BOOST_AUTO_TEST_CASE(a_million_messages_are_found_at_once_and_counted_in_a_share_of_the_time) {
  add_inboxes(10, {100'000, 0});
  run(100ms);
  BOOST_TEST(times_found.size() == 10U);
  BOOST_TEST((scanner.backlog().is_partial && scanner.backlog().total.waiting > 50'000));
  run(100s);
  BOOST_TEST((!scanner.backlog().is_partial && scanner.backlog().total.waiting == 1'000'000));
  BOOST_TEST(scanner.backlog().longest == 100'000U);
  BOOST_TEST(scanner.backlog().oldest_sent_at == 5000);
  BOOST_TEST((busy < 8s));
  inboxes.clear();
  run(2s);
  BOOST_TEST(scanner.backlog().total.waiting == 0U);
}

BOOST_AUTO_TEST_CASE(failing_counts_are_reported_and_do_not_stop_the_scans) {
  add_inboxes(3000, {1, 0});
  are_counts_failing = true;
  run(5s);
  BOOST_TEST(times_found["999"] == 5);
  BOOST_TEST(scanner.backlog().failure == "cannot count");
  are_counts_failing = false;
  run(2s);
  BOOST_TEST(scanner.backlog().failure.empty());
  BOOST_TEST(scanner.backlog().total.waiting == 3000U);
}

BOOST_AUTO_TEST_CASE(a_scan_that_times_out_resumes_with_smaller_pages) {
  add_inboxes(2000, {1, 0});
  run(1us);
  row_time = 20ms;
  run(1us);
  BOOST_TEST(scanner.backlog().failure == "timed out");
  for (int call = 0; call < 100 && times_found.size() < inboxes.size(); ++call)
    run(1s);
  BOOST_TEST(times_found.size() == inboxes.size());
  BOOST_TEST(times_found["0"] == 1);
}

BOOST_AUTO_TEST_CASE(a_held_scan_keeps_its_place_while_the_backlog_is_measured) {
  add_inboxes(3000, {2, 0});
  run(1us);
  scanner.hold(true);
  run(10s);
  BOOST_TEST(times_found.size() == 1024U);
  BOOST_TEST(scanner.backlog().total.waiting == 6000U);
  scanner.hold(false);
  run(10ms);
  BOOST_TEST(times_found.size() == 3000U);
  BOOST_TEST(times_found["0"] == 1);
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
