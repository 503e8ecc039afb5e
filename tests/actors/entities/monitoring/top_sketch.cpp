#include "actors/entities/monitoring/top_sketch.hpp"

#include <cstdint>
#include <map>
#include <string>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

using sketch = caf_gossip::top_sketch<int>;
using values_by_key = std::map<std::string, std::uint64_t>;

values_by_key values_in(const sketch& top) {
  values_by_key result;
  for (const auto& entry : top.entries())
    result[entry.key] = entry.value;
  return result;
}

} // namespace

BOOST_AUTO_TEST_SUITE(top_sketch)

BOOST_AUTO_TEST_CASE(finds_a_frequent_key_that_appears_late_among_many_rare_keys) {
  sketch top;
  std::uint64_t total = 0;
  std::uint64_t hot = 0;
  for (std::uint64_t key = 1; key <= 10'000; ++key, ++total) {
    top.count(key, std::to_string(key));
    if (key > 5000 && key % 4 == 0) {
      top.count(0, "hot");
      ++hot;
      ++total;
    }
  }
  auto values = values_in(top);
  BOOST_TEST(values.size() == sketch::capacity);
  BOOST_TEST(values["hot"] <= hot);
  BOOST_TEST(values["hot"] >= hot - total / sketch::capacity);
  values.erase("hot");
  for (const auto& [key, count] : values)
    BOOST_TEST(count == 1U, key << " must not inherit the count of the key that it evicted");
}

BOOST_AUTO_TEST_CASE(keeps_the_highest_maxima_with_their_details) {
  sketch top;
  values_by_key highest;
  for (std::uint64_t step = 0; step < 101; ++step) {
    const auto key = step * 37 % 101;
    top.raise(key, std::to_string(key), key, 1);
    if (key > 100 - sketch::capacity)
      highest[std::to_string(key)] = key;
  }
  top.raise(100, "100", 99, 2);
  top.raise(90, "90", highest["90"] = 500, 3);
  BOOST_TEST((values_in(top) == highest));
  for (const auto& entry : top.entries())
    BOOST_TEST(entry.detail == (entry.key == "90" ? 3 : 1));
  top.clear();
  top.raise(1, "small", 1, 0);
  top.raise(2, "empty", 0, 0);
  BOOST_TEST((values_in(top) == values_by_key{{"small", 1}}));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
