/// Topics and the event stream as a program for CAF 1.x uses them, which has no groups.
#pragma once

#include <stdexcept>
#include <string>
#include <utility>

#include <caf/actor.hpp>
#include <caf/actor_system.hpp>

#include "caf_gossip/cluster.hpp"
#include "caf_gossip/topic.hpp"

namespace caf_gossip::test {

template <class Self>
void subscribe_to_events(Self* self, const cluster& node) {
  node.subscribe(self);
}

class native_topic {
public:
  native_topic(caf::actor_system& sys, const std::string& name)
      : topic_(cluster::of(sys).topic(name).value()) {}

  template <class Self>
  void subscribe(Self* self) const {
    require(topic_.subscribe(self));
  }
  template <class Self>
  void unsubscribe(Self* self) const {
    require(topic_.unsubscribe(self));
  }

  template <class... Arguments>
  void spawn_subscriber(caf::actor_system& sys, Arguments&&... arguments) const {
    require(topic_.subscribe(sys.spawn(std::forward<Arguments>(arguments)...)));
  }

  template <class... Values>
  void publish(Values&&... values) const {
    topic_.publish(std::forward<Values>(values)...);
  }

private:
  static void require(const expected<void>& result) {
    if (!result)
      throw std::runtime_error{result.error().text};
  }

  topic_handle topic_;
};

} // namespace caf_gossip::test
