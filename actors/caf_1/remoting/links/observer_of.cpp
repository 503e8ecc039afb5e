#include "seam/links/observer_of.hpp"

#include <caf/default_attachable.hpp>

namespace caf_gossip::compat {

// CAF has no accessor for the observer, and does not tell an actor who monitors it. An explicit
// instantiation may name a private member ([temp.spec.general]).
const caf::actor_addr& observer_field(const caf::default_attachable& attached);

template <caf::actor_addr caf::default_attachable::*Field>
struct observer_access {
  friend const caf::actor_addr& observer_field(const caf::default_attachable& attached) {
    return attached.*Field;
  }
};

template struct observer_access<&caf::default_attachable::observer_>;

const caf::actor_addr* observer_of(const caf::attachable& attached) {
  const auto* observing = dynamic_cast<const caf::default_attachable*>(&attached);
  return observing == nullptr ? nullptr : &observer_field(*observing);
}

} // namespace caf_gossip::compat
