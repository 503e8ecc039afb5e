/// The handover of subscriptions between hosts, with any order of messages.
#include "actors/entities/subscriptions/subscription_feed.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;
using sequences = std::vector<std::uint64_t>;

/// Hosts 1 to 3, whose handover messages wait in one queue for each pair.
struct feed_hosts : subscription_feed::output {
  static constexpr std::size_t log_bytes_max = 10'000;

  feed_hosts() {
    for (const auto host : listed)
      feeds.try_emplace(host, log_bytes_max).first->second.set_relay(host);
  }

  void deliver(const std::string& key, const topic_publication& publication) override {
    got[key].push_back(publication.sequence);
  }
  bool may_resend(const std::string& key, std::optional<relay_id>) override {
    return recalled_keys.contains(key);
  }
  void send(relay_id to, subscription_feed::handover_message message) override {
    queues[{current, to}].push_back(std::move(message));
  }
  void report_loss(std::uint64_t count, const std::string&) override { lost += count; }

  subscription_feed& at(relay_id host) { return feeds.at(current = host); }

  void arrive(relay_id host, std::uint64_t sequence, bool has_unknown_relay = false) {
    at(host).receive({7, sequence, {}, nullptr, {}}, 1, has_unknown_relay, now, *this);
  }
  void publish(std::uint64_t sequence) {
    for (const auto host : listed)
      arrive(host, sequence);
  }

  void pass_one(std::pair<relay_id, relay_id> route) {
    if (queues[route].empty())
      return;
    const auto message = std::move(queues[route].front());
    queues[route].pop_front();
    auto& feed = at(route.second);
    if (const auto* claim = std::get_if<subscription_claim>(&message))
      feed.receive(*claim, *this);
    else if (const auto* entry = std::get_if<subscription_backlog>(&message))
      feed.receive(*entry);
    else
      feed.receive(std::get<subscription_grant>(message), now, *this);
  }
  void pass_all() {
    for (int round = 0; round < 2; ++round)
      for (const auto from : listed)
        for (const auto to : listed)
          while (!queues[{from, to}].empty())
            pass_one({from, to});
  }

  void poll(duration span) {
    now += span;
    for (const auto host : listed)
      at(host).poll(listed, now, *this);
  }
  void settle() {
    for (int round = 0; round < 5; ++round) {
      poll(subscription_feed::settle_time);
      pass_all();
    }
  }
  void migrate(relay_id from, relay_id to, const std::string& key = "x") {
    at(from).release(key, now);
    at(to).adopt(key, now);
  }

  std::set<relay_id> listed{1, 2, 3};
  std::map<relay_id, subscription_feed> feeds;
  std::map<std::pair<relay_id, relay_id>, std::deque<subscription_feed::handover_message>> queues;
  std::map<std::string, sequences> got;
  std::set<std::string> recalled_keys;
  std::uint64_t lost = 0;
  relay_id current = 0;
  time_point now{1h};
};

/// One entity migrates at random, while each connection has its own delay of up to 0.4 s.
sequences random_handovers(std::uint32_t seed, std::uint64_t count) {
  std::mt19937 random{seed};
  feed_hosts hosts;
  std::map<relay_id, std::uint64_t> arrived;
  relay_id owner = 1;
  hosts.at(owner).subscribe("x");
  for (std::uint64_t sequence = 1; sequence <= count; ++sequence) {
    for (const auto host : hosts.listed)
      while (arrived[host] < sequence && (random() % 2 == 0 || arrived[host] + 40 < sequence))
        hosts.arrive(host, ++arrived[host]);
    for (const auto from : hosts.listed)
      for (const auto to : hosts.listed)
        for (auto burst = random() % 100; burst > 30; --burst)
          hosts.pass_one({from, to});
    if (random() % 60 == 0) {
      const relay_id next = 1 + random() % 3;
      hosts.migrate(std::exchange(owner, next), next);
    }
    hosts.poll(10ms);
  }
  for (const auto host : hosts.listed)
    while (arrived[host] < count)
      hosts.arrive(host, ++arrived[host]);
  hosts.settle();
  return hosts.got["x"];
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(subscription_feed, feed_hosts)

BOOST_AUTO_TEST_CASE(join_the_backlog_and_the_own_log_without_gap_or_overlap) {
  at(1).subscribe("x");
  arrive(1, 1);
  migrate(1, 2);
  arrive(2, 1); // The former owner has delivered it.
  arrive(1, 2); // The publisher does not know the new owner yet.
  publish(3);
  arrive(2, 4);
  BOOST_TEST(got["x"] == sequences{1});
  settle();
  arrive(1, 4);
  publish(5);
  BOOST_TEST((got["x"] == sequences{1, 2, 3, 4, 5}));
  BOOST_TEST(at(1).empty());
  BOOST_TEST(!at(2).is_handing_over());
}

BOOST_AUTO_TEST_CASE(retain_only_the_entity_whose_deliveries_are_being_recalled) {
  for (const auto* key : {"x", "y"}) {
    at(1).subscribe(key);
    migrate(1, 2, key);
  }
  publish(1);
  recalled_keys = {"x"};
  settle();
  BOOST_TEST(got["x"].empty());
  BOOST_TEST(got["y"] == sequences{1});
  recalled_keys.clear();
  settle();
  BOOST_TEST(got["x"] == sequences{1});
}

BOOST_AUTO_TEST_CASE(repeat_a_lost_grant_only_after_the_recall) {
  at(1).subscribe("x");
  migrate(1, 2);
  poll(1s);
  const auto claim = std::get<subscription_claim>(queues[{2, 1}].front());
  BOOST_TEST(!at(1).has_granted(claim));
  pass_one({2, 1});
  BOOST_TEST(at(1).has_granted(claim));
  queues[{1, 2}].clear();
  publish(1);
  recalled_keys = {"x"};
  settle();
  BOOST_TEST(got["x"].empty());
  recalled_keys.clear();
  settle();
  BOOST_TEST(got["x"] == sequences{1});
}

BOOST_AUTO_TEST_CASE(drop_a_message_that_arrives_after_its_copy_in_the_backlog) {
  at(1).subscribe("x");
  migrate(1, 2);
  arrive(1, 1);
  settle();
  arrive(2, 1);
  BOOST_TEST(got["x"] == sequences{1});
}

BOOST_AUTO_TEST_CASE(lose_nothing_when_the_entity_migrates_again_during_the_claim) {
  at(1).subscribe("x");
  migrate(1, 2);
  publish(1);
  poll(caf_gossip::subscription_feed::settle_time);
  migrate(2, 3);
  publish(2);
  BOOST_TEST(at(2).has_released());
  settle();
  publish(3);
  BOOST_TEST((got["x"] == sequences{1, 2, 3}));
}

BOOST_AUTO_TEST_CASE(deliver_nothing_that_a_dead_owner_may_have_delivered) {
  at(1).subscribe("x");
  arrive(1, 1);
  at(2).adopt("x", now);
  poll(caf_gossip::subscription_feed::settle_time);
  listed.erase(1);
  settle();
  arrive(2, 1, true);
  arrive(2, 2);
  arrive(2, 3, true); // a host that has just joined
  BOOST_TEST((got["x"] == sequences{1, 2, 3}));
}

BOOST_AUTO_TEST_CASE(wait_while_another_host_still_feeds_the_entity) {
  at(1).subscribe("x");
  at(2).adopt("x", now);
  settle();
  publish(1);
  at(1).release("x", now);
  publish(2);
  settle();
  BOOST_TEST((got["x"] == sequences{1, 2}));
}

BOOST_AUTO_TEST_CASE(take_no_backlog_from_two_former_owners) {
  at(1).subscribe("x");
  at(2).subscribe("x");
  at(1).release("x", now);
  publish(1);
  migrate(2, 3);
  settle();
  publish(2);
  BOOST_TEST((got["x"] == sequences{1, 2}));
}

BOOST_AUTO_TEST_CASE(repeat_a_lost_claim) {
  at(1).subscribe("x");
  migrate(1, 2);
  publish(1);
  poll(caf_gossip::subscription_feed::settle_time);
  queues.clear();
  settle();
  BOOST_TEST(got["x"] == sequences{1});
}

BOOST_AUTO_TEST_CASE(repeat_a_lost_grant) {
  at(1).subscribe("x");
  migrate(1, 2);
  publish(1);
  poll(caf_gossip::subscription_feed::settle_time);
  pass_one({2, 1});
  queues[{1, 2}].pop_back();
  publish(2);
  settle();
  BOOST_TEST((got["x"] == sequences{1, 2}));
}

BOOST_AUTO_TEST_CASE(split_large_claims) {
  const std::string padding(caf_gossip::subscription_feed::claim_bytes_max, '.');
  for (const auto* key : {"a", "b"}) {
    at(1).subscribe(key + padding);
    migrate(1, 2, key + padding);
  }
  publish(1);
  poll(caf_gossip::subscription_feed::settle_time);
  BOOST_TEST(std::get<subscription_claim>(queues[{2, 1}].at(0)).keys.size() == 1U);
  settle();
  BOOST_TEST(got.size() == 2U);
}

BOOST_AUTO_TEST_CASE(count_what_exceeds_the_log_or_is_never_claimed) {
  at(1).subscribe("x");
  at(1).release("x", now);
  for (std::uint64_t sequence = 1; sequence <= log_bytes_max + 3; ++sequence)
    arrive(1, sequence);
  BOOST_TEST(lost == 3U);
  poll(caf_gossip::subscription_feed::retention);
  BOOST_TEST(lost == log_bytes_max + 3);
  BOOST_TEST(at(1).empty());
}

BOOST_AUTO_TEST_CASE(forget_the_publisher_that_was_silent_for_longest) {
  publisher_watermarks known;
  for (std::uint64_t origin = 1; origin <= publisher_watermarks::publishers_max; ++origin)
    known.advance(origin, 1);
  BOOST_TEST(known.advance(1, 2));
  BOOST_TEST(known.advance(0, 1));
  BOOST_TEST(known.snapshot().size() == publisher_watermarks::publishers_max);
  BOOST_TEST(!known.snapshot().contains(2));
  BOOST_TEST(!known.advance(1, 2));
}

BOOST_AUTO_TEST_CASE(deliver_each_message_once_and_in_order_through_random_migrations) {
  constexpr std::uint64_t count = 600;
  for (std::uint32_t seed = 0; seed < 200; ++seed) {
    const auto delivered = random_handovers(seed, count);
    BOOST_TEST_INFO_SCOPE("seed " << seed);
    BOOST_TEST((std::ranges::adjacent_find(delivered, std::greater_equal{}) == delivered.end()));
    BOOST_TEST(delivered.size() == count);
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
