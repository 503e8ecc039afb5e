/// Rendezvous hashing (Thaler, Ravishankar 1998, 3.1), for routers and for the owners of keys.
#pragma once

#include <cstddef>
#include <cstdint>

#include "caf_gossip/base/gossip/inline_mix.hpp"

namespace caf_gossip {

/// Returns the position of the eligible place with the highest weight for a key, alike on every
/// node, or `places.size()` if there is none. `hash_of` returns the hash of a place. When a place
/// goes, only its keys move, and they spread over all others.
///
/// `is_eligible` is called only for a place that outweighs the best one so far.
template <class Places, class HashOf, class IsEligible>
[[nodiscard]] std::size_t rendezvous(std::uint64_t key, const Places& places, HashOf hash_of,
                                     IsEligible is_eligible) {
  const std::size_t count = places.size();
  std::size_t best = count;
  std::uint64_t best_weight = 0;
  for (std::size_t i = 0; i < count; ++i) {
    const auto weight = detail::inline_mix(hash_of(places[i]), key);
    if ((weight > best_weight || best == count) && is_eligible(places[i])) {
      best = i;
      best_weight = weight;
    }
  }
  return best;
}

/// The same with all places eligible.
template <class Places, class HashOf>
[[nodiscard]] std::size_t rendezvous(std::uint64_t key, const Places& places, HashOf hash_of) {
  return rendezvous(key, places, hash_of, [](const auto&) { return true; });
}

} // namespace caf_gossip
