/// The program's function behind a service that this node hosts.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>

#include <caf/fwd.hpp>
#include <caf/message.hpp>

#include "caf_gossip/entities/entity_config.hpp"

namespace caf_gossip {
class shard_region;
} // namespace caf_gossip

namespace caf_gossip::detail {

/// Only for the executor of the service's region.
class service_provider {
public:
  /// Gets the response, also an error. It runs at most once, on any thread.
  using completion = std::function<void(const caf::message&)>;

  explicit service_provider(const call_settings& chosen) : settings(chosen) {}
  virtual ~service_provider() = default;

  /// `request` starts with the idempotency key. The call's trace context is current.
  virtual void call(shard_region& region, caf::message request, completion finish) = 0;
  /// Releases the program's code. Returns how many calls of a function have not returned.
  virtual std::size_t close() = 0;

  const call_settings settings;
};

} // namespace caf_gossip::detail
