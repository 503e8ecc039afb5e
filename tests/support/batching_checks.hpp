/// The checks that each `detail::batching_store` must pass.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <thread>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/conditional_store.hpp"
#include "caf_gossip/detail/batching_store.hpp"
#include "caf_gossip/store_conformance.hpp"
#include "tests/support/conditional_stores.hpp"

namespace caf_gossip::test {

inline detail::batching_store& as_batching(conditional_store& store) {
  return dynamic_cast<detail::batching_store&>(store);
}

/// Returns "holder/rival " for each type.
inline std::string claim(conditional_store& store, const std::string& cluster,
                         const std::vector<std::string>& types,
                         std::chrono::milliseconds term = std::chrono::hours{1}) {
  std::string text;
  for (const auto& entry : value_or_throw(as_batching(store).claim_types(cluster, types, term)))
    text += entry.holder + "/" + entry.rival + " ";
  return text;
}

/// The same keys have other outcomes in each type. The store must refuse the state "no".
inline void check_mixed_batches(conditional_store& store) {
  auto& batches = as_batching(store);
  const std::vector<store_write> users{{"b", "u", no_row, 10}, {"a", "u", 9, 11}};
  std::vector<store_write> orders{{"b", "o", 9, 12}, {"a", "o", no_row, 13}};
  const auto write = [&] {
    const std::vector<detail::typed_rows<store_write>> parts{
        {"user", users}, {"empty", {}}, {"order", orders}};
    return initials(batches.write_batch(parts));
  };
  BOOST_TEST(write() == "dccd");
  orders = {{"b", "no", no_row, 14}, {"a", "p", 13, 15}};
  BOOST_TEST(write() == "dcrd");

  const std::vector<std::string> keys{"b", "a"};
  const std::vector<detail::typed_rows<std::string>> parts{
      {"user", keys}, {"empty", {}}, {"order", keys}};
  const std::vector<stored_state> rows{{"u", 10}, {}, {}, {"p", 15}};
  const std::vector<stored_state> tags{{"", 10}, {}, {}, {"", 15}};
  BOOST_CHECK(batches.load_batch(parts, true) == rows);
  BOOST_CHECK(batches.load_batch(parts, false) == tags);

  BOOST_TEST(batches.write_batch({}).empty());
  BOOST_TEST(value_or_throw(batches.load_batch({}, true)).empty());
  BOOST_TEST(value_or_throw(batches.load_wakeup_pages({})).empty());
  BOOST_TEST(claim(store, "blue", {}) == "");
}

/// Each query of a poll has its own shards, range, start and limit.
inline void check_mixed_polls(conditional_store& store) {
  std::vector<store_write> writes;
  for (const int shard : {0, 7, 8, 4095})
    writes.push_back(
        {std::to_string(shard), "1", no_row, 10, static_cast<std::uint16_t>(shard), 100 + shard});
  const std::vector<std::string> types{"f", "e", "d", "c", "b", "a"};
  std::vector<wakeup_query> queries(types.size(), conformance::any_wakeup());
  queries[1].shards.reset();
  queries[2].shards.reset().set(7).set(4095);
  queries[3].limit = 1;
  queries[4].from = 107;
  queries[4].after_key = "7";
  queries[5].shards.reset(0);
  queries[5].until = 108;
  std::vector<detail::typed_query> poll;
  for (std::size_t i = 0; i < types.size(); ++i) {
    BOOST_TEST(initials(store.write_rows(types[i], writes)) == "dddd");
    poll.push_back({types[i], &queries[i]});
  }
  std::string keys;
  for (const auto& page : value_or_throw(as_batching(store).load_wakeup_pages(poll))) {
    for (const auto& entry : page)
      keys += entry.key + " ";
    keys += "| ";
  }
  BOOST_TEST(keys == "0 7 8 4095 | | 7 4095 | 0 | 8 4095 | 7 8 | ");
}

inline void check_claims(conditional_store& store) {
  using namespace std::chrono_literals;
  BOOST_TEST(claim(store, "blue", {"user", "order"}) == "blue/ blue/ ");
  BOOST_TEST(claim(store, "green", {"user", "cart"}) == "blue/green green/ ");
  BOOST_TEST(claim(store, "blue", {"user", "order", "cart"}) == "blue/green blue/ green/blue ");
  for (const auto* singleton : {"user", "caf.cluster/user", "caf.cluster user"})
    BOOST_CHECK(store.acquire_lease(singleton, "node", 1h).value());

  const auto expiry_after_claim = [&](const std::string& cluster) {
    const std::vector<std::string> types{"order"};
    return value_or_throw(as_batching(store).claim_types(cluster, types, 1h)).at(0).expiry;
  };
  const auto expiry = expiry_after_claim("blue");
  BOOST_CHECK(expiry_after_claim("green") == expiry);
  BOOST_CHECK(expiry_after_claim("blue") != expiry);

  // A refusal expires, and leaves the holder's term as it is.
  BOOST_TEST(claim(store, "green", {"user"}, 1ms) == "blue/green ");
  std::this_thread::sleep_for(20ms);
  BOOST_TEST(claim(store, "green", {"user"}, 1ms) == "blue/green ");
  std::this_thread::sleep_for(20ms);
  BOOST_TEST(claim(store, "blue", {"user"}) == "blue/ ");

  // A renewal sets the term. The successor is not its own rival.
  BOOST_TEST(claim(store, "green", {"user"}) == "blue/green ");
  BOOST_TEST(claim(store, "blue", {"user"}, 1ms) == "blue/green ");
  std::this_thread::sleep_for(20ms);
  BOOST_TEST(claim(store, "green", {"user"}) == "green/ ");
  BOOST_TEST(claim(store, "blue", {"user"}) == "green/blue ");
}

} // namespace caf_gossip::test
