// An owner announces its shards together, unless a replica is slow.
#include <cstddef>
#include <utility>
#include <variant>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/placement/shard_placement.hpp"
#include "tests/support/entities/core_cluster.hpp"

namespace caf_gossip::test {

namespace {

/// Member d is about to become a host.
struct joining_host : core_cluster {
  joining_host() {
    cfg.shards = 64;
    cfg.replicas = 1;
    show("abcd", "abcd", "abc");
    show("abc", "abcd", "abcd");
  }

  void join() { show("d", "abcd", "abcd"); }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(announcement_batches, joining_host)

BOOST_AUTO_TEST_CASE(each_member_gets_one_announcement_without_delay) {
  std::size_t announcements = 0;
  is_lost = [&](const shard_message& message) {
    const auto* claim = std::get_if<shard_claim>(&message);
    announcements += claim != nullptr && claim->shards.front().won_by > 0 ? 1 : 0;
    return false;
  };
  join();
  BOOST_TEST(announcements == 3U);
  BOOST_TEST(core('d').stats().coming.empty());
}

BOOST_AUTO_TEST_CASE(a_silent_replica_delays_other_shards_only_briefly) {
  bool has_lost = false;
  is_lost = [&](const shard_message& message) {
    return std::holds_alternative<replica_ack>(message) && !std::exchange(has_lost, true);
  };
  join();
  BOOST_TEST(core('d').stats().slots == 0U);
  now += shard_placement::batch_delay_max;
  BOOST_TEST((core('d').next_deadline() == now));
  core('d').tick(now);
  run();
  BOOST_TEST(core('d').stats().slots > 0U);
  BOOST_TEST(!core('d').stats().coming.empty());
  pass(100ms);
  BOOST_TEST(core('d').stats().coming.empty());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
