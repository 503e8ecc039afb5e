/// Narrows the actors of a router to those with its interface, and then to the zone of this node.
#pragma once

#include <memory>
#include <mutex>
#include <utility>

#include "actors/remoting/directory/name_index.hpp"
#include "actors/remoting/directory/zone_preference.hpp"

namespace caf_gossip {

/// Thread-safe. Remembers its last result, so that a message costs the same for any number of
/// actors. The lock of the membership view comes after `mutex_`.
class zone_filter {
public:
  using listing_ptr = std::shared_ptr<const actor_listing>;

  /// An empty `interface` admits all actors.
  explicit zone_filter(zone_preference preference, actor_interface interface = {})
      : preference_(std::move(preference)), interface_(std::move(interface)) {}

  [[nodiscard]] const actor_interface& required_interface() const { return interface_; }

  /// Returns the preferred actors, or all admitted actors if there are none. The result is valid
  /// only while the caller holds `all`.
  [[nodiscard]] listing_ptr apply(const listing_ptr& all);

private:
  const zone_preference preference_;
  const actor_interface interface_;
  std::mutex mutex_;
  /// Neither owns an actor, so that an idle router keeps no withdrawn actor alive.
  std::weak_ptr<const actor_listing> input_;
  listing_ptr output_;
};

} // namespace caf_gossip
