/// An actor that keeps its subscriptions itself, because they outlive it.
#pragma once

#include <string>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

class subscription_keeper {
public:
  virtual ~subscription_keeper() = default;
  /// Only in a handler of the actor.
  virtual expected<void> set_subscribed(const std::string& topic, bool is_subscribed) = 0;
};

} // namespace caf_gossip
