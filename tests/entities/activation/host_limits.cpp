// One entity or one burst uses up neither the memory of its host nor the time of other entities.
#include <cstddef>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/turn/mailbox_rules.hpp"
#include "tests/support/entities/core_cluster.hpp"

namespace caf_gossip::test {

namespace {

struct limited_host : core_cluster {
  limited_host() { cfg.store = store_kind::conditional; }

  [[nodiscard]] std::string key_in_other_shard(const std::string& key) const {
    auto other = key + '+';
    while (shard_of(other, cfg.shards) == shard_of(key, cfg.shards))
      other += '+';
    return other;
  }
};

/// Has just rejected a request. One slow write is in flight, and ten writes wait for it.
struct overloaded_host : limited_host {
  overloaded_host() {
    cfg.request_age_max = 1s;
    show("a");
    for (int key = 0; key < 400; ++key)
      send('a', std::to_string(key), "");
    slow_stores = {'a'};
    BOOST_REQUIRE(send_burst(11) == 11U);
    pass(600ms);
    BOOST_REQUIRE(send_burst(1) == 0U);
  }

  /// Writes to further entities, and returns how many requests were admitted.
  std::size_t send_burst(std::size_t count) {
    rejected.clear();
    for (std::size_t sent = 0; sent < count; ++sent)
      send('a', std::to_string(next_key++), "1");
    return count - rejected.size();
  }

  void commit_after(duration delay) {
    pass(delay);
    release_call('a');
  }

  int next_key = 0;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(host_limits, limited_host)

BOOST_AUTO_TEST_CASE(passivates_the_least_recently_used_entities_beyond_the_bytes) {
  cfg.running_bytes_max = 10'500;
  show("a");
  for (int key = 0; key < 100; ++key)
    send('a', std::to_string(key), std::string(1000, 'x'));
  BOOST_TEST((running['a'].size() == 10U && running['a'].contains("90")));
  send('a', "0", "");
  BOOST_TEST((response.size() == 1000U && running['a'].size() == 10U));
  send('a', "0", std::string(20'000, 'x'));
  for (int key = 1; key <= 20; ++key)
    send('a', std::to_string(key), "");
  BOOST_TEST((running['a'].size() == 11U && running['a'].contains("0")),
             "one large entity always fits");
  BOOST_TEST(core('a').evictions().oversized_key == "0");
  send('a', "20", std::string(20'000, 'x'));
  BOOST_TEST((running['a'].contains("20") && !running['a'].contains("0")));
  BOOST_TEST(core('a').evictions().premature == 111U);
}

BOOST_AUTO_TEST_CASE(evicts_another_entity_while_the_first_does_not_react) {
  cfg.running_max = 2;
  show("a");
  send('a', "stuck", "1");
  send('a', "bert", "1");
  ignores_passivation = true;
  send('a', "carl", "2");
  ignores_passivation = false;
  pass(cfg.wait / 10);
  BOOST_TEST(response == "2");
  BOOST_TEST(running['a'].contains("stuck"));
}

BOOST_AUTO_TEST_CASE(keeps_one_way_messages_for_a_store_that_is_away) {
  show("a");
  is_store_down = true;
  send('a', "anna", "-1");
  send('a', "anna", "2");
  pass(30s);
  BOOST_TEST(rejected.size() == 1U);
  is_store_down = false;
  pass(2s);
  BOOST_TEST(store["anna"].state == "-1");
}

BOOST_AUTO_TEST_CASE(leaves_other_shards_a_share_of_a_buffer_that_one_entity_has_filled) {
  cfg.buffered_max = 2 * shard_count;
  show("a");
  locked_keys = {"anna"};
  for (std::size_t count = 0; count <= cfg.buffered_max; ++count)
    send('a', "anna", count == 0 ? "1" : "");
  BOOST_TEST(rejected.size() == 1U);
  pass(200ms);
  send('a', key_in_other_shard("anna"), "1");
  BOOST_TEST(response == "1");
}

BOOST_AUTO_TEST_CASE(bounds_the_bytes_that_wait_for_one_shard) {
  cfg.mailbox_bytes_max = 4000;
  show("a");
  damaged_keys = {"anna"};
  for (int count = 0; count < 5; ++count)
    send('a', "anna", std::string(1000, 'x'));
  BOOST_TEST((rejected == std::vector{errc::limit_reached}));
  pass(cfg.wait + 100ms);
  send('a', "anna", std::string(1000, 'x'));
  BOOST_TEST(rejected.size() == 5U, "the expired ones no longer count");
}

BOOST_AUTO_TEST_CASE(rejects_requests_that_the_store_would_commit_too_late) {
  cfg.request_age_max = 1s;
  show("a");
  slow_stores = {'a'};
  for (const auto* key : {"anna", "bert"})
    send('a', key, "1");
  pass(400ms);
  send('a', "carl", "1");
  BOOST_TEST(rejected.empty());
  pass(200ms);
  send('a', "dora", "-1");
  send('a', "emil", "1");
  BOOST_TEST((rejected == std::vector{errc::limit_reached}));
  slow_stores.clear();
  release_call('a');
  send('a', "emil", "1");
  BOOST_TEST((store.size() == 5U && response == "1"));
}

BOOST_FIXTURE_TEST_CASE(admits_no_burst_when_a_backlog_has_just_drained, overloaded_host) {
  commit_after(0ms);
  commit_after(100ms);
  BOOST_TEST(send_burst(200) == 52U); // One is in flight, and the last waits for 50 rows of 10 ms.
}

BOOST_FIXTURE_TEST_CASE(admits_bursts_again_after_the_overload, overloaded_host) {
  commit_after(0ms);
  commit_after(100ms);
  pass(1s);
  BOOST_TEST(send_burst(200) == 200U);
}

BOOST_FIXTURE_TEST_CASE(bursts_to_a_healthy_store_do_not_prolong_the_overload, overloaded_host) {
  commit_after(0ms);
  commit_after(100ms);
  pass(600ms);
  BOOST_REQUIRE(send_burst(100) == 52U);
  commit_after(10ms);
  commit_after(10ms);
  BOOST_REQUIRE(send_burst(1) == 1U);
  commit_after(10ms);
  pass(600ms);
  BOOST_TEST(send_burst(100) == 100U);
}

BOOST_FIXTURE_TEST_CASE(lets_the_batches_of_a_distant_store_double, overloaded_host) {
  commit_after(0ms);
  commit_after(600ms);
  BOOST_TEST(send_burst(200) == 21U);
}

BOOST_AUTO_TEST_CASE(abandons_a_stuck_activation_so_that_its_shard_migrates) {
  ignores_passivation = true;
  show("ab", "ab", "a");
  send('a', "anna", "1");
  show("ab", "ab", "b");
  pass(cfg.handoff_timeout);
  BOOST_TEST(core('b').stats().slots == cfg.shards - 1);
  pass(2s);
  send('b', "anna", "2");
  BOOST_TEST(response == "12");
}

BOOST_AUTO_TEST_CASE(a_full_mailbox_rejects_only_its_own_messages) {
  using detail::mailbox_overflow;
  constexpr std::size_t mebibyte = std::size_t{1} << 20U;
  BOOST_TEST(!mailbox_overflow(cfg, {999'999, 64 * mebibyte}, 310 * mebibyte));
  BOOST_TEST(mailbox_overflow(cfg, {1'000'000, 0}, 0).has_value());
  BOOST_TEST(mailbox_overflow(cfg, {64, 64 * mebibyte + 1}, 0).has_value());
  BOOST_TEST(mailbox_overflow(cfg, {1, mebibyte}, 400 * mebibyte).has_value());
  BOOST_TEST(!mailbox_overflow(cfg, {10, 1000}, 400 * mebibyte));
  BOOST_TEST(mailbox_overflow(cfg, {}, 500 * mebibyte).has_value());
}

BOOST_AUTO_TEST_CASE(a_request_is_rejected_behind_one_that_has_expired_without_a_turn) {
  using detail::arrival_expiry;
  BOOST_TEST(!arrival_expiry(cfg, {1, 0}, 1h));
  cfg.request_age_max = 1s;
  BOOST_TEST(!arrival_expiry(cfg, {1, 0}, 1s));
  BOOST_TEST(!arrival_expiry(cfg, {}, 2s));
  BOOST_TEST(arrival_expiry(cfg, {1, 0}, 2s).has_value());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
