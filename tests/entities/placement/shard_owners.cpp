#include "caf_gossip/entities/placement/shard_owners.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <map>
#include <random>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

using member_list = std::vector<placement_member>;
using owner_list = std::vector<node_id>;

member_list equal_hosts(std::size_t count, detail::host_share share = {}) {
  member_list result;
  for (std::size_t host = 0; host < count; ++host)
    result.push_back({{"host-" + std::to_string(host), 1, {}}, true, "", share});
  return result;
}

owner_list owners_in(const detail::shard_owners& table, std::size_t shards = shard_count) {
  owner_list result;
  for (std::size_t shard = 0; shard < shards; ++shard)
    if (const auto* owner = table.owner(static_cast<shard_id>(shard)))
      result.push_back(owner->id);
  return result;
}

owner_list owners_for(const member_list& members, std::size_t shards = shard_count) {
  detail::shard_owners table{shards};
  table.set_members(members);
  return owners_in(table, shards);
}

std::size_t fullest(const owner_list& owners) {
  std::map<node_id, std::size_t> counts;
  std::size_t result = 0;
  for (const auto& owner : owners)
    result = std::max(result, ++counts[owner]);
  return result;
}

/// Counts the shards that move neither from nor to `host`.
std::size_t other_moves(const owner_list& before, const owner_list& after, const node_id& host) {
  std::size_t count = 0;
  for (std::size_t shard = 0; shard < shard_count; ++shard)
    count +=
        before[shard] != after[shard] && before[shard] != host && after[shard] != host ? 1U : 0U;
  return count;
}

} // namespace

BOOST_AUTO_TEST_SUITE(shard_owners)

BOOST_AUTO_TEST_CASE(equal_weights_give_the_owners_of_plain_rendezvous_hashing) {
  const auto members = equal_hosts(7, {30});
  owner_list released;
  for (std::size_t shard = 0; shard < shard_count; ++shard)
    released.push_back(std::ranges::max_element(members, {}, [&](const placement_member& entry) {
                         return mix(hash_bytes(entry.member.id.data(), entry.member.id.size()),
                                    shard);
                       })->member.id);
  BOOST_TEST((owners_for(members) == released));
}

BOOST_AUTO_TEST_CASE(shards_follow_the_weights) {
  for (const std::uint32_t weight : {1U, 10U, 99U, 300U, 10'000U}) {
    auto members = equal_hosts(4);
    members[0].share.weight = weight;
    const auto owners = owners_for(members);
    const double part = weight / (300.0 + weight);
    const auto owned = static_cast<double>(std::ranges::count(owners, "host-0"));
    BOOST_TEST(std::abs(owned - 4096 * part) < 3 * std::sqrt(4096 * part * (1 - part)));
    BOOST_TEST(other_moves(owners_for(equal_hosts(4)), owners, "host-0") == 0U);
  }
}

BOOST_AUTO_TEST_CASE(an_excessive_weight_counts_as_the_maximum) {
  auto members = equal_hosts(3);
  members[0].share.weight = detail::shard_owners::weight_max;
  const auto at_limit = owners_for(members);
  members[0].share.weight = ~0U;
  BOOST_TEST((owners_for(members) == at_limit));
}

// Members of all versions and platforms must agree, so this value must never change.
BOOST_AUTO_TEST_CASE(weighted_and_capped_owners_are_pinned) {
  auto members = equal_hosts(60);
  for (std::uint32_t host = 0; host < 60; ++host)
    members[host].share = {host * host, host % 3 > 0};
  content_hash digest;
  for (const auto& owner : owners_for(members))
    digest.add(owner);
  BOOST_TEST(digest.finish() == 16200652920996722459U);
}

BOOST_AUTO_TEST_CASE(a_drained_host_is_the_last_resort) {
  auto members = equal_hosts(3);
  detail::shard_owners table{shard_count};
  table.set_members(members);
  members[2].share.weight = 0;
  BOOST_TEST(table.set_members(members).none()); // Its shards move at the pace of a rebalance.
  BOOST_TEST((owners_in(table) == owners_for(equal_hosts(2))));
  for (shard_id shard = 0; shard < 50; ++shard) {
    BOOST_TEST((table.replicas(shard, members[0].member, {}, 1) == std::vector{members[1].member}));
    BOOST_TEST(table.replicas(shard, members[0].member, {}, 3).size() == 2U);
  }
  BOOST_TEST((owners_for(equal_hosts(3, {0, true})) == owners_for(equal_hosts(3))));
}

BOOST_AUTO_TEST_CASE(the_replica_of_a_lost_host_is_its_successor) {
  auto members = equal_hosts(5);
  members[0].share.weight = 400;
  detail::shard_owners before{shard_count};
  before.set_members(members);
  const auto lost = members.back().member;
  members.pop_back();
  auto after = before;
  BOOST_TEST((after.set_members(members) == before.owned_by(lost)));
  for_each_shard(before.owned_by(lost), [&](shard_id shard) {
    BOOST_TEST(before.replicas(shard, lost, {}, 1).at(0).id == after.owner(shard)->id);
  });
}

BOOST_AUTO_TEST_CASE(caps_keep_100_hosts_within_15_percent_of_the_mean) {
  const auto capped = owners_for(equal_hosts(100, {100, true}));
  BOOST_TEST(fullest(owners_for(equal_hosts(100))) > 47U);
  BOOST_TEST(fullest(capped) <= 47U);
  BOOST_TEST(other_moves(capped, owners_for(equal_hosts(101, {100, true})), "host-100") < 41U);
}

BOOST_AUTO_TEST_CASE(owners_depend_on_neither_the_order_nor_earlier_views) {
  constexpr std::size_t shards = 64;
  std::mt19937 draw{1};
  auto members = equal_hosts(6);
  detail::shard_owners table{shards};
  for (int step = 0; step < 1000; ++step) {
    auto& changed = members.front();
    changed.member.incarnation += draw() % 2;
    changed.is_host = draw() % 3 > 0;
    changed.share = {static_cast<std::uint32_t>(draw() % 3 * 50), draw() % 2 > 0};
    table.set_members(members);
    std::ranges::shuffle(members, draw);
    BOOST_TEST_REQUIRE((owners_in(table, shards) == owners_for(members, shards)));
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
