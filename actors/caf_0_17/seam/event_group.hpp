/// The subscribers of all events of a node. With CAF 0.17 they are the members of a CAF group.
#pragma once

#include <utility>

#include <caf/actor_control_block.hpp>
#include <caf/actor_system.hpp>
#include <caf/group.hpp>
#include <caf/group_manager.hpp>
#include <caf/message.hpp>
#include <caf/send.hpp>

namespace caf_gossip::compat {

/// Copies speak of the same subscribers. Only the event stream actor changes them and publishes.
class event_group {
public:
  event_group() = default;
  explicit event_group(caf::actor_system& sys)
      : group_(sys.groups().get_local("caf_gossip.events")) {}

  void subscribe(const caf::strong_actor_ptr& actor) const { group_.get()->subscribe(actor); }
  void unsubscribe(const caf::strong_actor_ptr& actor) const {
    group_.get()->unsubscribe(actor.get());
  }
  void publish(const caf::message& event) const { caf::anon_send(group_, event); }

  [[nodiscard]] const caf::group& group() const { return group_; }

private:
  caf::group group_;
};

} // namespace caf_gossip::compat
