/// Applies a routing policy: picks one of the actors with a name.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>

#include "actors/cluster/state/shared_gossiper.hpp"
#include "actors/remoting/directory/name_index.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/routing.hpp"

namespace caf_gossip {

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
