/// Narrows the actors of a router to those with its labels and interface, and then to the zone of
/// this node.
#pragma once

#include <memory>
#include <mutex>
#include <utility>

#include "actors/remoting/directory/name_index.hpp"
#include "actors/remoting/directory/zone_preference.hpp"
#include "actors/remoting/routing/label_selector.hpp"

namespace caf_gossip {

/// Thread-safe. Remembers its last result, so that a message costs the same for any number of
/// actors. The lock of the membership view comes after `mutex_`.
class zone_filter {
public:
  using listing_ptr = std::shared_ptr<const actor_listing>;

  /// An empty `interface` admits all actors.
  explicit zone_filter(zone_preference preference, actor_interface interface = {},
                       label_selector selector = {})
      : preference_(std::move(preference)),
        interface_(std::move(interface)),
        selector_(std::move(selector)) {}

  [[nodiscard]] const actor_interface& required_interface() const { return interface_; }
  [[nodiscard]] const label_selector& selector() const { return selector_; }

  /// Returns the preferred actors, or all admitted actors if there are none. The result is valid
  /// only while the caller holds `all`.
  [[nodiscard]] listing_ptr apply(const listing_ptr& all);

private:
  const zone_preference preference_;
  const actor_interface interface_;
  const label_selector selector_;
  std::mutex mutex_;
  /// Neither owns an actor, so that an idle router keeps no withdrawn actor alive.
  std::weak_ptr<const actor_listing> input_;
  listing_ptr output_;
  std::uint64_t labels_revision_ = 0;
};

} // namespace caf_gossip
