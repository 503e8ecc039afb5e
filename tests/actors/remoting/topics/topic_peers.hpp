/// The numbers that tests of topics expect.
#pragma once

#include <cstddef>
#include <numeric>
#include <vector>

namespace caf_gossip::test {

/// Returns 1, 2, ..., `last`.
inline std::vector<int> numbers_up_to(int last) {
  std::vector<int> result(static_cast<std::size_t>(last));
  std::iota(result.begin(), result.end(), 1);
  return result;
}

} // namespace caf_gossip::test
