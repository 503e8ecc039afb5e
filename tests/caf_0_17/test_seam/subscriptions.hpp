/// Topics and the event stream as a program for CAF 0.17 uses them: as groups.
#pragma once

#include <string>
#include <utility>

#include <caf/actor.hpp>
#include <caf/actor_system.hpp>
#include <caf/group.hpp>
#include <caf/group_manager.hpp>
#include <caf/send.hpp>

#include "caf_gossip/cluster.hpp"

namespace caf_gossip::test {

/// `self` is a pointer to an actor.
template <class Self>
void subscribe_to_events(Self* self, const cluster& node) {
  self->join(node.events());
}

class native_topic {
public:
  native_topic(caf::actor_system& sys, const std::string& name)
      : group_(sys.groups().get("cluster", name).value()) {}

  template <class Self>
  void subscribe(Self* self) const {
    self->join(group_);
  }
  template <class Self>
  void unsubscribe(Self* self) const {
    self->leave(group_);
  }

  template <class... Arguments>
  void spawn_subscriber(caf::actor_system& sys, Arguments&&... arguments) const {
    sys.spawn_in_group(group_, std::forward<Arguments>(arguments)...);
  }

  template <class... Values>
  void publish(Values&&... values) const {
    caf::anon_send(group_, std::forward<Values>(values)...);
  }

private:
  caf::group group_;
};

} // namespace caf_gossip::test
