#include "actors/entities/timer_admission.hpp"

namespace caf_gossip {

bool observe_timer(time_point due, const caf::strong_actor_ptr& receiver,
                   const caf::mailbox_element& element) {
  return admit_entity_timer(due, receiver, element).has_value();
}

bool sees_timer_messages(caf::actor_control_block&) {
  return true;
}

} // namespace caf_gossip
