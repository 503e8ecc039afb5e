/// Applies a routing policy: picks one of the actors with a name.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>

#include "actors/cluster/common/state/shared_gossiper.hpp"
#include "actors/remoting/directory/name_index.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/routing.hpp"

namespace caf_gossip {

/// Returns the position of the place that a key belongs to: the one with the highest weight, alike
/// on every node. `places` must not be empty; `hash_of` returns the hash of a place. When a place
/// goes, only its keys move, and they spread over all others (Thaler, Ravishankar 1998, 3.1).
template <class Places, class HashOf>
[[nodiscard]] std::size_t rendezvous(std::uint64_t key, const Places& places, HashOf hash_of) {
  std::size_t best = 0;
  std::uint64_t best_weight = 0;
  for (std::size_t i = 0; i < places.size(); ++i) {
    const auto weight = mix(hash_of(places[i]), key);
    if (i == 0 || weight > best_weight) {
      best = i;
      best_weight = weight;
    }
  }
  return best;
}

/// Thread-safe.
class chooser {
public:
  chooser(routing_policy how, std::shared_ptr<shared_gossiper> state, std::uint64_t seed);

  [[nodiscard]] bool is_broadcast() const { return std::holds_alternative<route::broadcast>(how_); }

  /// `from` must not be empty. Errors: invalid_argument, when the key function throws.
  expected<const listed_actor*> choose(const actor_listing& from,
                                       const detail::message_content& message);

private:
  std::size_t next() { return turn_.fetch_add(1, std::memory_order_relaxed); }
  std::size_t random(std::size_t below) { return mix(next(), 0) % below; }
  [[nodiscard]] double load_of(const node_id& member);

  const routing_policy how_;
  const std::shared_ptr<shared_gossiper> state_;
  /// It begins anywhere, so that many choosers do not all begin with the same actor.
  std::atomic<std::size_t> turn_;
  std::mutex mutex_;
  std::map<node_id, double> loads_;
  time_point loads_until_{};
};

} // namespace caf_gossip
