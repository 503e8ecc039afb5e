// Runs the targets of the fuzzer with everything that it has found interesting, and with some
// random bytes.
#include "tests/fuzz/targets.hpp"

#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>
#include <vector>

#include <boost/test/data/monomorphic.hpp>
#include <boost/test/data/test_case.hpp>
#include <boost/test/unit_test.hpp>

#include "caf_gossip/base/random.hpp"
#include "tests/support/paths.hpp"

namespace caf_gossip::fuzz {

namespace {

namespace data = boost::unit_test::data;

using bytes = std::vector<std::uint8_t>;

std::vector<bytes> corpus_of(std::string_view name) {
  std::vector<bytes> result;
  const std::filesystem::path folder{caf_gossip::test::source_path("tests/fuzz/corpus")};
  for (const auto& file : std::filesystem::directory_iterator{folder / name}) {
    std::ifstream in{file.path(), std::ios::binary};
    result.emplace_back(std::istreambuf_iterator<char>{in}, std::istreambuf_iterator<char>{});
  }
  return result;
}

} // namespace

BOOST_AUTO_TEST_SUITE(replay)

BOOST_DATA_TEST_CASE(holds_for_the_corpus_and_for_random_bytes, data::xrange(targets.size()),
                     number) {
  constexpr int random_inputs = 300;
  const auto& [name, run] = targets[number];
  const auto corpus = corpus_of(name);
  BOOST_TEST(!corpus.empty(), name);
  for (const auto& one : corpus)
    run(one);
  random_source random{number};
  for (int i = 0; i < random_inputs; ++i) {
    bytes one(random.below(600));
    for (auto& byte : one)
      byte = static_cast<std::uint8_t>(random.below(256));
    run(one);
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::fuzz
