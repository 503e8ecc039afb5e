/// A function between two versions of an entity's state, without its static types.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

struct state_class;

/// The result of `upgrade` and `downgrade` (state_versions.hpp).
struct state_conversion {
  std::uint32_t from = 0;
  std::uint32_t to = 0;
  const state_class* source = nullptr;
  const state_class* target = nullptr;
  /// An upgrade may move from its argument.
  std::function<expected<std::shared_ptr<void>>(void*)> convert;
};

} // namespace caf_gossip
