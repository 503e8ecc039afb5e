/// What the benchmarks of stored entities share.
#pragma once

#include <chrono>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <caf/actor_system_config.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/cluster.hpp"
#include "seam/runtime.hpp"

namespace entity_benchmark {

template <class T>
T checked(caf_gossip::expected<T> result) {
  if (!result)
    throw std::runtime_error{result.error().text};
  return *std::move(result);
}

inline double seconds_since(std::chrono::steady_clock::time_point begin) {
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
}

struct settings : caf::actor_system_config {
  explicit settings(const std::vector<std::string>& seeds = {}) {
    caf_gossip::load(*this);
    set("gossip.seeds", seeds);
  }
};

inline void start_and_join(caf_gossip::cluster& node) {
  const auto joined =
      node.start().and_then([&] { return node.await_joined(std::chrono::seconds{30}); });
  if (!joined)
    throw std::runtime_error{joined.error().text};
}

} // namespace entity_benchmark
