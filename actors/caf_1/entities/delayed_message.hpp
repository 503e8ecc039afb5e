/// Reads the message in an action of `caf::actor_clock::schedule_message`.
///
/// CAF 1.x has no interface for that: those functions are not virtual, and hide the message in a
/// closure. So the first use calls each overload with known values, and checks where the closure
/// keeps them. Only actions of these exact types are read, and none if a check has failed.
///
/// Threads: any, but no other thread may have the action yet.
#pragma once

#include <caf/fwd.hpp>
#include <caf/mailbox_element.hpp>

namespace caf_gossip {

[[nodiscard]] bool can_read_delayed_messages(caf::actor_control_block& self);

/// Null unless `action` sends a one-way message to `self`, from `self` or anonymously.
[[nodiscard]] caf::mailbox_element_ptr copy_delayed_message(const caf::action& action,
                                                            caf::actor_control_block& self);

} // namespace caf_gossip
