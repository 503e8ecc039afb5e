/// The definition of `mix`, for loops in which a call would cost more than the hash.
#pragma once

#include <cstdint>

namespace caf_gossip::detail {

[[nodiscard]] constexpr std::uint64_t inline_mix(std::uint64_t a, std::uint64_t b) {
  auto x = (a ^ (b + 0x9e3779b97f4a7c15ULL + (a << 6U) + (a >> 2U)));
  x = (x ^ (x >> 30U)) * 0xbf58476d1ce4e5b9ULL;
  x = (x ^ (x >> 27U)) * 0x94d049bb133111ebULL;
  return x ^ (x >> 31U);
}

} // namespace caf_gossip::detail
