#include "actors/entities/inspection/page_builder.hpp"

#include <cstddef>
#include <cstdint>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

using builder_type = caf_gossip::page_builder;

/// Three hosts whose shards migrate between any two of their responses.
struct migrating_hosts {
  static constexpr unsigned count = 3;

  explicit migrating_hosts(unsigned seed) : random(seed) {
    for (int id = 0; id < 600; ++id)
      keys.emplace(shard_of(std::to_string(id), shard_count), std::to_string(id));
    for (auto& owner : owners)
      owner = static_cast<unsigned>(random() % count);
  }

  key_batch respond(unsigned host, const listing_position& from, std::size_t limit) {
    for (int moves = 0; moves < 100; ++moves)
      owners[random() % shard_count] = static_cast<unsigned>(random() % count);
    key_batch batch;
    for (shard_id shard = 0; shard < shard_count; ++shard)
      if (owners[shard] == host)
        batch.shards.push_back(shard);
    auto next = from.after ? keys.upper_bound({from.shard, *from.after})
                           : keys.lower_bound({from.shard, ""});
    for (; next != keys.end() && batch.entities.size() < limit; ++next)
      if (owners[next->first] == host)
        batch.entities.push_back({next->second});
    if (batch.entities.size() == limit)
      batch.last = batch.entities.back().key;
    return batch;
  }

  std::mt19937 random;
  std::set<std::pair<shard_id, std::string>> keys;
  std::vector<unsigned> owners = std::vector<unsigned>(shard_count);
};

key_batch all_shards_with(std::vector<listed_entity> entities) {
  return {std::move(entities), {}, shards_in(~shard_set{}), true};
}

} // namespace

BOOST_AUTO_TEST_SUITE(page_builder)

BOOST_AUTO_TEST_CASE(lists_each_id_once_while_shards_migrate) {
  for (const std::uint32_t page_size : {7U, 100U, 10'000U}) {
    migrating_hosts hosts{page_size};
    std::multiset<std::pair<shard_id, std::string>> listed;
    std::string cursor;
    int gaps = 0;
    do {
      auto builder = builder_type::resume(cursor, page_size).value();
      while (!builder.is_complete()) {
        std::vector<key_batch> round;
        for (unsigned host = 0; host < hosts.count; ++host) // Small batches end at different keys.
          round.push_back(hosts.respond(host, builder.position(), 1 + hosts.random() % 9));
        gaps += builder.add_round(std::move(round)) ? 1 : 0;
      }
      const auto page = builder.take_page();
      BOOST_TEST(page.entities.size() <= page_size);
      for (const auto& entity : page.entities)
        listed.emplace(shard_of(entity.key, shard_count), entity.key);
      cursor = page.next;
    } while (!cursor.empty());
    BOOST_TEST((listed == std::multiset(hosts.keys.begin(), hosts.keys.end())), page_size);
    BOOST_TEST(gaps > 10);
  }
}

BOOST_AUTO_TEST_CASE(reads_the_store_after_the_memory) {
  auto builder = builder_type::resume("", 3).value();
  builder.add_round({all_shards_with({{"new"}})});
  BOOST_TEST(builder.position().is_in_store);
  builder.add_round({{{{"a"}, {"new"}}, "new"}}); // It was saved meanwhile.
  BOOST_TEST(builder.batch_limit(1) == 1U);
  builder.add_round({{{{std::string{"z\0", 2}}}, std::string{"z\0", 2}}});
  BOOST_TEST(builder.is_complete());
  const auto page = builder.take_page();
  BOOST_TEST(page.entities.size() == 3U);
  builder = builder_type::resume(page.next, 3).value();
  BOOST_TEST((builder.position() == listing_position{true, 0, std::string{"z\0", 2}}));
  builder.add_round({key_batch{}});
  BOOST_TEST(builder.take_page().next.empty());
}

BOOST_AUTO_TEST_CASE(ends_a_page_of_long_ids_early) {
  auto builder = builder_type::resume("", 1000).value();
  const std::string half(builder_type::page_bytes_max / 2, 'x');
  builder.add_round({all_shards_with({{half + "1"}, {half + "2"}, {half + "3"}})});
  BOOST_TEST(builder.is_complete());
  BOOST_TEST(!builder.position().is_in_store);
  BOOST_TEST(builder.take_page().entities.size() == 2U);
}

BOOST_AUTO_TEST_CASE(rejects_cursors_and_sizes_that_it_has_not_issued) {
  for (const auto* cursor : {"x", "m", "m4096", "m99999", "m-1", "s1", "s.0", "m1.zz"})
    BOOST_TEST(!builder_type::resume(cursor, 1).has_value(), cursor);
  BOOST_TEST(!builder_type::resume("", 0).has_value());
  BOOST_TEST(!builder_type::resume("", list_entities::page_size_max + 1).has_value());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
