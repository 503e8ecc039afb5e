/// The subscribers of all events of a node. CAF 1.x has no groups.
#pragma once

#include <memory>
#include <set>

#include <caf/actor_control_block.hpp>
#include <caf/fwd.hpp>
#include <caf/message.hpp>

#include "seam/sending.hpp"

namespace caf_gossip::compat {

/// Copies speak of the same subscribers. Only the event stream actor changes them and publishes.
class event_group {
public:
  event_group() = default;
  explicit event_group(caf::actor_system&)
      : subscribers_(std::make_shared<std::set<caf::strong_actor_ptr>>()) {}

  void subscribe(const caf::strong_actor_ptr& actor) const { subscribers_->insert(actor); }
  void unsubscribe(const caf::strong_actor_ptr& actor) const { subscribers_->erase(actor); }
  void publish(const caf::message& event) const {
    for (const auto& actor : *subscribers_)
      tell(actor, event);
  }

private:
  std::shared_ptr<std::set<caf::strong_actor_ptr>> subscribers_;
};

} // namespace caf_gossip::compat
