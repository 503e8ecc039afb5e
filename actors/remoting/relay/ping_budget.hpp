/// Limits the pings that a node starts in one tick of its `route_supervisor`.
///
/// A migration uses all connections at once. A ping on each of them, each second, would cost a
/// starved cluster more than the migration.
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <utility>
#include <vector>

namespace caf_gossip::detail {

template <class Peer>
struct ping_candidate {
  Peer peer;
  /// A request is in flight, and no byte has arrived since the last tick.
  bool is_stalled = false;
  unsigned deferred_ticks = 0;
};

/// Returns the candidates whose pings have to wait. Unless others are stalled, a candidate waits
/// for at most 32 ticks while the number of candidates does not fall.
template <class Peer>
[[nodiscard]] std::vector<ping_candidate<Peer>>
pings_to_defer(std::vector<ping_candidate<Peer>> candidates) {
  constexpr std::size_t unlimited_max = 8;
  if (candidates.size() <= unlimited_max)
    return {};
  std::ranges::sort(candidates, std::less{}, [](const ping_candidate<Peer>& candidate) {
    return std::pair{candidate.is_stalled, candidate.deferred_ticks};
  });
  candidates.resize(candidates.size() - unlimited_max / 2 - candidates.size() / 32);
  return candidates;
}

} // namespace caf_gossip::detail
