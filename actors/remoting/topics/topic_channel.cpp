#include "actors/remoting/topics/topic_channel.hpp"

#include <utility>

#include <caf/abstract_actor.hpp>
#include <caf/attachable.hpp>
#include <caf/message.hpp>

#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "actors/remoting/messages/topic_messages.hpp"
#include "actors/remoting/messages/type_ids.hpp"
#include "actors/remoting/topics/topic_registry.hpp"
#include "actors/remoting/topics/topic_relay.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "seam/links/counted_message.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

/// Is attached to a subscriber, and unsubscribes it when it terminates.
class topic_channel::subscription final : public caf::attachable {
public:
  using remover = void (topic_channel::*)(const caf::actor_control_block*);

  subscription(std::shared_ptr<topic_channel> channel, remover remove,
               const caf::actor_control_block* actor)
      : channel_(std::move(channel)), remove_(remove), actor_(actor) {}

  void actor_exited(const caf::error&, detail::execution_unit*) override {
    (*channel_.*remove_)(actor_);
  }
  bool matches(const token& wanted) override {
    return wanted.subtype == token::subscription && wanted.ptr == channel_.get();
  }

private:
  const std::shared_ptr<topic_channel> channel_;
  const remover remove_;
  const caf::actor_control_block* const actor_;
};

topic_channel::topic_channel(std::shared_ptr<topic_registry> registry, std::string name)
    : registry_(std::move(registry)), name_(std::move(name)), relay_name_(relay_name(name_)) {}

void topic_channel::publish(const caf::strong_actor_ptr& sender, const caf::message& content,
                            detail::execution_unit* ctx) {
  actors_.subscribers->send(sender, content, ctx);
  const auto directory = registry_->directory();
  if (!directory)
    return;
  topic_publication publication{registry_->origin(), 0, {}, sender, content};
  const auto relays = directory->index().find(relay_name_);
  for (const auto& relay : *relays) {
    if (!relay->interface.empty())
      publication.relays.push_back(relay->hash);
    else if (!relay->local)
      compat::enqueue(relay->handle(), sender, caf::make_message_id(), content, ctx);
  }
  if (publication.relays.empty())
    return;
  const std::lock_guard guard{sequence_mutex_};
  publication.sequence = registry_->next_sequence();
  const auto sequenced = to_message(std::move(publication));
  for (const auto& relay : *relays)
    if (!relay->interface.empty())
      relay->send(compat::make_element(nullptr, caf::make_message_id(), sequenced), ctx, nullptr);
}

// -- actors of this node --------------------------------------------------------------------------

expected<bool> topic_channel::subscribe(const caf::strong_actor_ptr& actor) {
  const auto directory = registry_->directory();
  {
    const std::lock_guard guard{relay_mutex_};
    // A closed directory terminates the subscriber below.
    if (directory && directory->wire())
      if (const auto connected = connect(*directory); !connected && !directory->is_closed())
        return fail(connected.error().code,
                    "cannot subscribe to " + in_quotes(name_) + ": " + connected.error().text);
    if (!actors_.subscribers->add(actor))
      return false;
  }
  actor->get()->attach(caf::attachable_ptr{
      new subscription{shared_from_this(), &topic_channel::remove_actor, actor.get()}});
  if (!directory)
    return true;
  if (const auto open = directory->require_open(actor); !open)
    return tl::unexpected<error>{open.error()};
  if (directory->is_client())
    registry_->notify_change();
  return true;
}

bool topic_channel::subscribe_or_report(const caf::strong_actor_ptr& actor) {
  const auto is_new = subscribe(actor);
  if (const auto directory = registry_->directory();
      !is_new && directory && !directory->is_closed())
    directory->report_loss("topic " + name_, is_new.error().text);
  return is_new.value_or(false);
}

expected<void> topic_channel::connect(actor_directory& directory) {
  if (actors_.relay || is_client_topic_)
    return {};
  if (directory.is_client())
    return registry_->add_client_topic(directory.index().find(gate_name)->size()).map([this] {
      is_client_topic_ = true;
    });
  const auto forward = [subscribers = actors_.subscribers, weak = std::weak_ptr{directory.wire()}](
                           caf::mailbox_element_ptr element, detail::execution_unit* ctx) {
    if (const auto wire = weak.lock())
      subscribers->send_counted(element->sender, compat::take_content(*element),
                                compat::received_bytes(*element), *wire, ctx);
  };
  return registry_->open_plain_relay(name_, forward).map([this](caf::strong_actor_ptr relay) {
    actors_.relay = std::move(relay);
  });
}

void topic_channel::disconnect() {
  close_topic_relay(actors_.relay);
  if (std::exchange(is_client_topic_, false))
    registry_->remove_client_topic();
}

void topic_channel::unsubscribe(const caf::actor_control_block* actor) {
  const auto self = shared_from_this(); // The subscription may be the last owner.
  const_cast<caf::actor_control_block*>(actor)->get()->detach(
      caf::attachable::token{caf::attachable::token::subscription, this});
  remove_actor(actor);
}

void topic_channel::remove_actor(const caf::actor_control_block* actor) {
  if (!actors_.subscribers->remove(actor))
    return;
  const std::lock_guard guard{relay_mutex_};
  if (!actors_.subscribers->empty())
    return;
  disconnect();
  registry_->notify_change();
}

// -- clients --------------------------------------------------------------------------------------

expected<void> topic_channel::subscribe_client(const caf::strong_actor_ptr& inbox) {
  const auto forward = [inboxes = clients_.subscribers](caf::mailbox_element_ptr element,
                                                        detail::execution_unit* ctx) {
    if (auto publication = publication_in(*element)) {
      publication->relays.clear();
      inboxes->send(nullptr, to_message(std::move(*publication)), ctx);
    }
  };
  {
    const std::lock_guard guard{relay_mutex_};
    if (auto admitted = registry_->admit_client_subscription(); !admitted)
      return admitted;
    if (!clients_.relay) {
      auto relay = registry_->open_sequenced_relay(name_, "clients", forward);
      if (!relay)
        return tl::unexpected<error>{relay.error()};
      clients_.relay = std::move(*relay);
    }
    if (!clients_.subscribers->add(inbox))
      return {};
    ++registry_->counters().client_subscriptions;
  }
  inbox->get()->attach(caf::attachable_ptr{
      new subscription{shared_from_this(), &topic_channel::remove_client, inbox.get()}});
  return {};
}

void topic_channel::remove_client(const caf::actor_control_block* inbox) {
  if (!clients_.subscribers->remove(inbox))
    return;
  --registry_->counters().client_subscriptions;
  const std::lock_guard guard{relay_mutex_};
  if (clients_.subscribers->empty())
    close_topic_relay(clients_.relay);
}

void topic_channel::clear() {
  actors_.subscribers->clear();
  registry_->counters().client_subscriptions -= clients_.subscribers->clear();
  const std::lock_guard guard{relay_mutex_};
  disconnect();
  close_topic_relay(clients_.relay);
}

} // namespace caf_gossip
