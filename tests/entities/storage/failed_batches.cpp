// A bad row or an oversized batch fails no other entity, and the fault ends with its cause.
#include <algorithm>
#include <cstddef>
#include <string>

#include <boost/test/unit_test.hpp>

#include "tests/support/entities/core_cluster.hpp"

namespace caf_gossip::test {

namespace {

struct batching_host : core_cluster {
  batching_host() {
    cfg.store = store_kind::conditional;
    show("a");
  }

  /// Sends to the entities from 0 to `count` - 1 while the store is busy, so that they share
  /// batches.
  void burst(int count, const std::string& message) {
    slow_stores = {'a'};
    for (int key = 0; key < count; ++key)
      send('a', std::to_string(key), message);
    slow_stores.clear();
    release_call('a');
  }

  void expect_immediate_writes() {
    for (int round = 0; round < 100; ++round) {
      send('a', "new" + std::to_string(round), "1");
      BOOST_TEST_REQUIRE(response == "1");
      pass(100ms);
    }
  }

  [[nodiscard]] std::string named_keys() const {
    std::string keys;
    for (const auto& warning : warnings)
      keys += warning.key.value_or("");
    return keys;
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(failed_batches, batching_host)

BOOST_AUTO_TEST_CASE(a_locked_row_delays_no_other_and_is_named) {
  locked_keys = {"7"};
  burst(100, "1");
  BOOST_TEST(store.size() == 99U);
  expect_immediate_writes();
  BOOST_TEST(named_keys() == "7");
  locked_keys.clear();
  pass(1100ms);
  BOOST_TEST(store["7"].state == "1");
  BOOST_TEST(core('a').stats().problem.empty());
}

BOOST_AUTO_TEST_CASE(a_row_that_fails_its_load_batch_ends_up_alone) {
  damaged_keys = {"333"};
  burst(1000, "1");
  pass(2s);
  BOOST_TEST(store.size() == 999U);
  expect_immediate_writes();
  BOOST_TEST(named_keys() == "333");
}

BOOST_AUTO_TEST_CASE(rows_that_fail_their_write_batch_end_up_alone) {
  burst(1000, "");
  damaged_keys = {"1", "500", "999"};
  burst(1000, "1");
  pass(4900ms);
  BOOST_TEST(store.size() == 997U);
  expect_immediate_writes();
}

BOOST_AUTO_TEST_CASE(batches_shrink_until_they_fit_and_grow_again) {
  burst(2000, "");
  batch_capacity = 200;
  burst(2000, "1");
  pass(3s);
  BOOST_TEST(store.size() == 2000U);
  batch_capacity = std::string::npos;
  write_batches.clear();
  burst(2000, "2");
  BOOST_TEST(std::ranges::max(write_batches) >= 512U);
}

BOOST_AUTO_TEST_CASE(retries_slow_down_in_a_long_outage) {
  burst(100, "");
  is_store_down = true;
  burst(100, "1");
  pass(20s);
  write_batches.clear();
  pass(10s);
  BOOST_TEST(write_batches.size() <= 28U);
  is_store_down = false;
  pass(1100ms);
  BOOST_TEST(store.size() == 100U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
