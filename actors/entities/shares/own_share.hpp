/// Keeps and publishes the weight and the drain of this node. Both last until the process exits.
#pragma once

#include <functional>
#include <mutex>
#include <optional>

#include <caf/fwd.hpp>

#include "actors/entities/hosts/published_share.hpp"
#include "caf_gossip/base/errc.hpp"

namespace caf_gossip::detail {

/// Thread-safe. Its lock comes before that of the shared state.
class own_share {
public:
  using change = std::function<void(published_share&)>;

  /// Applies `edit`, if any, publishes the result if it is new, and then notifies the regions. A
  /// node that is not running only keeps the result. Errors: not_started without the module;
  /// limit_reached if the shared state is full, and the share is unchanged then.
  expected<published_share> update(caf::actor_system& sys, const change& edit = {});

private:
  std::mutex mutex_;
  /// The first update reads the settings.
  std::optional<published_share> share_;
};

} // namespace caf_gossip::detail
