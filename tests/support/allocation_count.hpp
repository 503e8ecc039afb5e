/// Counts the calls of `operator new`, in a program that links `allocation_count.cpp`.
#pragma once

#include <cstddef>
#include <functional>

namespace caf_gossip::test {

/// Runs `code`, and returns how many blocks of at least `bytes_min` this thread has allocated.
[[nodiscard]] std::size_t allocations_of(const std::function<void()>& code,
                                         std::size_t bytes_min = 0);

} // namespace caf_gossip::test
