/// CAF's streams between nodes. Those of CAF 0.17 are refused when they are serialized.
#pragma once

#include <caf/actor_control_block.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/message.hpp>

namespace caf_gossip {
class remoting;
}

namespace caf_gossip::compat {

/// Thread-safe.
class remote_streams {
public:
  explicit remote_streams(remoting&) {}

  /// Takes the message, and returns true, if a local sink sends it to its remote source.
  [[nodiscard]] bool intercept(caf::actor_control_block* /*source*/, caf::mailbox_element_ptr&) {
    return false;
  }

  /// Does a remote sink subscribe with this message? Then it goes to `accept`.
  [[nodiscard]] static bool is_subscription(const caf::message&) { return false; }
  void accept(const caf::strong_actor_ptr& /*source*/, const caf::mailbox_element&) {}

  /// Aborts all streams, and refuses new ones.
  void stop() {}
};

} // namespace caf_gossip::compat
