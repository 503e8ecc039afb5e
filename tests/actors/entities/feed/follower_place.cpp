// The pure parts of a delivery and of the retention.
#include "caf_gossip/entities/feed/follower_place.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <random>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/feed/feed_timeline.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

using detail::feed_row, detail::feed_timeline, detail::inbox_allowance;
using positions_by_source = std::map<std::string, std::vector<std::int64_t>>;

/// A feed, and a follower that stores its place after each page.
struct modeled_delivery {
  void append(const std::string& source, std::int64_t other_events = 0) {
    head += other_events + 1;
    feed.push_back({{head, 1}, 0, {"account", source}, "x"});
    written[source].push_back(head);
  }

  void deliver(std::int64_t after, std::size_t page_size, inbox_allowance& allowance) {
    std::vector<feed_row> page;
    for (const auto& event : feed)
      if (event.cursor.position > after && page.size() < page_size)
        page.push_back(event);
    const auto end = page.size() < page_size ? detail::feed_cursor{head, 1} : page.back().cursor;
    const auto selected = place.advance(after, page, end, allowance);
    for (const auto& event : page)
      if (const auto position = event.cursor.position;
          position <= selected.end.position && std::ranges::count(selected.skipped, position) == 0)
        copied[event.source.key].push_back(position);
    place = detail::follower_place::decode(place.encode()).value();
  }

  [[nodiscard]] bool has_all_up_to_the_floor() {
    return std::ranges::all_of(feed, [this](const feed_row& event) {
      return event.cursor.position > place.floor()
             || std::ranges::count(copied[event.source.key], event.cursor.position) == 1;
    });
  }

  std::vector<feed_row> feed;
  std::int64_t head = 0;
  detail::follower_place place{{}};
  positions_by_source written;
  positions_by_source copied;
};

} // namespace

BOOST_AUTO_TEST_SUITE(follower_place)

BOOST_AUTO_TEST_CASE(each_event_is_selected_once_and_in_order_whatever_is_held) {
  std::size_t set_aside_steps = 0;
  for (unsigned seed = 1; seed <= 200; ++seed) {
    std::mt19937 random{seed};
    modeled_delivery model;
    for (int step = 0; step < 40; ++step) {
      for (auto count = random() % 5; count > 0; --count)
        model.append(std::to_string(random() % 4), random() % 3 == 0 ? 2 : 0);
      inbox_allowance allowance{1 + random() % 6, 1 + random() % 3};
      for (const auto* source : {"0", "1", "2"})
        allowance.copies[detail::hash_of_source(source)] = random() % 3;
      const auto behind = random() % 2 == 0 ? model.place.catch_up_after(allowance) : std::nullopt;
      model.deliver(behind.value_or(model.place.lead().position), 1 + random() % 8, allowance);
      set_aside_steps += model.place.has_set_aside() ? 1U : 0U;
    }
    BOOST_REQUIRE_MESSAGE(model.has_all_up_to_the_floor(), "seed " << seed);
    while (model.place.floor() < model.head) {
      inbox_allowance allowance{5};
      model.deliver(model.place.floor(), 7, allowance);
    }
    BOOST_REQUIRE_MESSAGE(model.copied == model.written, "seed " << seed);
  }
  BOOST_TEST(set_aside_steps > 1000U);
}

BOOST_AUTO_TEST_CASE(beyond_the_limit_a_source_exceeds_its_share) {
  constexpr auto limit = detail::follower_place::set_aside_max;
  modeled_delivery model;
  for (std::size_t source = 0; source <= limit; ++source)
    for (int count = 0; count < 2; ++count)
      model.append(std::to_string(source));
  inbox_allowance allowance{9999, 1};
  model.deliver(0, 9999, allowance);
  BOOST_TEST(model.copied.at(std::to_string(limit - 1)).size() == 1U);
  BOOST_TEST(model.copied.at(std::to_string(limit)).size() == 2U);
  for (const auto* text : {"", "1", "1 2 3", "1 2 x"})
    BOOST_TEST(!detail::follower_place::decode(text));
}

BOOST_AUTO_TEST_CASE(a_timeline_is_small_and_expires_no_event_early) {
  constexpr std::int64_t retention_s = 3600;
  feed_timeline timeline;
  for (std::int64_t second = 1; second <= 3 * retention_s; ++second) { // One event in each.
    timeline.advance(1s);
    timeline.add(second, 0s, 1h);
    timeline.trim(0, second, 1h); // A follower holds the expiry back.
    const auto due = std::max<std::int64_t>(second - retention_s, 0);
    BOOST_REQUIRE(timeline.last_aged(1h) <= due);
    BOOST_REQUIRE(timeline.last_aged(1h) >= due - retention_s / feed_timeline::resolution);
    BOOST_REQUIRE(timeline.size() <= 2 * feed_timeline::resolution + 3);
  }
  const feed_timeline loaded{timeline.now(), timeline.encode()};
  BOOST_TEST((loaded.age_of(1) > 179min && loaded.age_of(99'999) == 0ms));
  timeline.trim(0, 100, 1h); // A restore has lost the later events.
  BOOST_TEST(timeline.last_aged(0ms) == 1);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
