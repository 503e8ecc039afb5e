#include "caf_gossip/topic.hpp"

#include <caf/abstract_actor.hpp>

#include "actors/remoting/topics/topic_channel.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/detail/subscription_keeper.hpp"

namespace caf_gossip {

const std::string& topic_handle::name() const {
  return channel_->name();
}

void topic_handle::publish_message(const caf::message& content) const {
  channel_->publish(nullptr, content, nullptr);
}

expected<void> topic_handle::set_subscribed(const any_actor& subscriber, bool is_self,
                                            bool is_subscribed) const {
  const auto invalid = [this](const std::string& text) {
    return fail(errc::invalid_argument, "topic " + in_quotes(name()) + ": " + text);
  };
  const auto& actor = subscriber.get();
  if (!actor)
    return invalid("the subscriber is a null handle; expected an actor");
  if (auto* keeper = dynamic_cast<subscription_keeper*>(actor->get())) {
    if (!is_self)
      return invalid("got the handle of an entity's activation; expected the entity's `self`, in "
                     "one of its handlers");
    return keeper->set_subscribed(name(), is_subscribed);
  }
  if (is_subscribed)
    return channel_->subscribe(actor).map([](bool) {});
  channel_->unsubscribe(actor.get());
  return {};
}

} // namespace caf_gossip
