/// The row store and its dot index, against standard containers.
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/base/random.hpp"
#include "caf_gossip/tables/row_store.hpp"
#include "caf_gossip/tables/version_vector.hpp"

namespace caf_gossip::test {

namespace {

struct modeled_store {
  void insert() {
    const data::writer_id writer = random.below(3);
    const data::dot id{writer, numbers[writer] += 1 + random.below(2)};
    const auto form = random.below(5) == 0 ? data::row_form::tombstone : data::row_form::value;
    const auto key = "k" + std::to_string(next_key++);
    BOOST_REQUIRE(store.dots().can_append(id));
    store.insert({id, form, 1, 0, key, {}});
    BOOST_REQUIRE(!store.dots().can_append(id));
    model[id] = store.find(key);
  }

  void erase() {
    auto found = model.lower_bound({random.below(3), random.below(1500)});
    found = found == model.end() ? model.begin() : found;
    store.erase(*found->second);
    model.erase(found);
  }

  void check(const data::dot_range& range) const {
    std::vector<const data::stored_row*> expected_rows;
    std::uint64_t digest = 0;
    std::uint64_t absent = range.through - range.after;
    for (auto item = model.upper_bound({range.writer, range.after});
         item != model.upper_bound({range.writer, range.through}); ++item) {
      expected_rows.push_back(item->second);
      const bool is_live = item->second->form == data::row_form::value;
      digest += is_live ? data::hash_of(item->first) : 0;
      absent -= is_live ? 1 : 0;
    }
    std::vector<const data::stored_row*> rows;
    store.dots().for_each(range, [&](const data::stored_row& item) { rows.push_back(&item); });
    BOOST_TEST((rows == expected_rows));
    BOOST_TEST(store.dots().digest(range) == digest);
    for (const auto& gap : store.dots().gaps(range)) {
      BOOST_REQUIRE(store.dots().digest(gap) == 0);
      absent -= gap.through - gap.after;
    }
    BOOST_TEST(absent == 0U);
  }

  random_source random{1};
  data::row_store store{1};
  std::map<data::dot, const data::stored_row*> model;
  std::map<data::writer_id, std::uint64_t> numbers;
  int next_key = 0;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(row_store, modeled_store)

BOOST_AUTO_TEST_CASE(finds_ranges_while_chunks_fill_and_merge) {
  for (int step = 0; step < 8000; ++step) {
    const bool grows = step < 4000 ? random.below(5) != 0 : random.below(5) == 0;
    if (grows || model.empty())
      insert();
    else
      erase();
    if (step % 50 != 0)
      continue;
    const auto after = random.below(1500);
    check({random.below(4), after, after + 1 + random.below(700)});
    std::uint64_t sum = 0;
    for (const auto& [range, digest] : store.dots().partition(200)) {
      BOOST_REQUIRE(store.dots().digest(range) == digest);
      sum += digest;
    }
    BOOST_REQUIRE(sum == store.dots().digest());
    BOOST_REQUIRE(store.size() == model.size());
  }
}

BOOST_AUTO_TEST_CASE(a_scan_visits_each_key_once_while_the_table_grows) {
  for (int count = 0; count < 100; ++count)
    insert();
  std::map<std::string, int> visits;
  for (data::scan_cursor cursor = 0; cursor < data::scan_end;) {
    cursor = store.scan(cursor, [&](const auto& item) { ++visits[std::string{item.key()}]; });
    while (random.below(10) != 0 && store.size() < 3000)
      insert();
  }
  for (int key = 0; key < 100; ++key)
    BOOST_TEST(visits["k" + std::to_string(key)] == 1);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
