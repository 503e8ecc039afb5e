/// Among many entities, each message finds its activation and actor outside the CPU's cache.
#pragma once

#include <cstddef>

namespace caf_gossip {

/// Loads the whole object at once, so that the cache misses overlap.
template <class T>
void prefetch(const T& object) {
  constexpr std::size_t cache_line_bytes = 64;
#pragma GCC unroll 32
  for (std::size_t offset = 0; offset < sizeof(T); offset += cache_line_bytes)
    __builtin_prefetch(reinterpret_cast<const char*>(&object) + offset, 1);
}

} // namespace caf_gossip
