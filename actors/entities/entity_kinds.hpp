/// All kinds of entities that this node runs or talks to, and the actors that work for them.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include <caf/actor.hpp>
#include <caf/fwd.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entity_options.hpp"

namespace caf_gossip {

class actor_directory;
class entity_kind;

/// Thread-safe.
class entity_kinds {
public:
  struct entry {
    std::shared_ptr<entity_kind> what;
    /// Takes messages for entities.
    caf::strong_actor_ptr door;
    /// Answers `hand_over` when this node has nothing that others need.
    caf::actor manager;
  };

  /// Returns the door. Errors: those of `actor_access::entities`.
  expected<caf::strong_actor_ptr> add(caf::actor_system& sys, const std::string& name,
                                      entity_kind_type type, const entity_options& how);
  /// Returns nullptr if there is none.
  [[nodiscard]] std::shared_ptr<entity_kind> find(const std::string& name) const;
  [[nodiscard]] std::vector<entry> all() const;
  /// Lets go of all when the module ends.
  void clear();

private:
  mutable std::mutex mutex_;
  std::map<std::string, entry> all_;
};

/// What the gate of a node answers about entities.
[[nodiscard]] caf::message_handler entity_handlers(caf::event_based_actor* gate,
                                                   const std::weak_ptr<actor_directory>& directory);

} // namespace caf_gossip
