#include "actors/remoting/topics/topic_registry.hpp"

#include <utility>

#include <caf/abstract_actor.hpp>
#include <caf/actor_clock.hpp>
#include <caf/actor_system.hpp>

#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "actors/remoting/topics/topic_channel.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip {

expected<std::shared_ptr<topic_channel>> topic_registry::channel(const std::string& name) {
  static_assert(topic_prefix.size() + 245 == 255);
  if (!check_actor_name(relay_name(name)))
    return fail(errc::invalid_argument,
                "invalid topic name " + in_quotes(name)
                    + "; expected up to 245 bytes without control characters");
  const std::lock_guard guard{mutex_};
  if (channels_.size() >= sweep_at_) {
    std::erase_if(channels_, [](const auto& item) { return item.second.expired(); });
    sweep_at_ = 2 * channels_.size() + 1;
  }
  auto& known = channels_[name];
  auto result = known.lock();
  if (!result)
    known = result = std::make_shared<topic_channel>(shared_from_this(), name);
  return result;
}

std::vector<std::shared_ptr<topic_channel>> topic_registry::channels() const {
  std::vector<std::shared_ptr<topic_channel>> result;
  const std::lock_guard guard{mutex_};
  for (const auto& [name, known] : channels_)
    if (auto alive = known.lock())
      result.push_back(std::move(alive));
  return result;
}

void topic_registry::attach(std::weak_ptr<actor_directory> directory, std::size_t state_keys_max) {
  const std::lock_guard guard{mutex_};
  directory_ = std::move(directory);
  state_keys_max_ = state_keys_max;
}

std::vector<caf::strong_actor_ptr> topic_registry::subscribers() const {
  std::vector<caf::strong_actor_ptr> actors;
  for (const auto& known : channels())
    known->subscribers().append_to(actors);
  return actors;
}

void topic_registry::clear() const {
  for (const auto& known : channels())
    known->clear();
}

void topic_registry::observe(std::function<void()> observer) {
  const std::lock_guard guard{mutex_};
  observer_ = std::move(observer);
}

void topic_registry::notify_change() const {
  std::unique_lock guard{mutex_};
  const auto observer = observer_;
  guard.unlock();
  if (observer)
    observer();
}

std::shared_ptr<actor_directory> topic_registry::directory() const {
  const std::lock_guard guard{mutex_};
  return directory_.lock();
}

// -- limits ---------------------------------------------------------------------------------------

tl::unexpected<error> topic_registry::refuse(error reason) {
  ++counters_.subscriptions_refused;
  return tl::unexpected<error>{std::move(reason)};
}

/// Each relay takes a key of this node's state. Half of the keys stay free for other uses.
expected<void> topic_registry::take_quota(decltype(&relay_quota::open) take,
                                          const relay_quota::relay_key& relay) {
  const std::lock_guard guard{mutex_};
  if (directory_.expired())
    return refuse({errc::already_stopped, "this program is terminating"});
  if (const auto limit = state_keys_max_ / 2; !(relays_.*take)(relay, limit, system_.clock().now()))
    return refuse({errc::limit_reached, "this member receives " + std::to_string(limit)
                                            + " topics for entities and clients, which is half of "
                                              "gossip.state-keys-max"});
  return {};
}

expected<caf::strong_actor_ptr> topic_registry::open_plain_relay(const std::string& topic,
                                                                 relay_handler handler) {
  const auto actors = directory();
  if (!actors)
    return fail(errc::already_stopped, "this program is terminating");
  auto relay = make_topic_relay(system_, std::move(handler));
  const std::lock_guard key_guard{key_mutex_};
  const auto listed = actors->publish(relay_name(topic), relay, {});
  if (listed)
    return relay;
  close_topic_relay(relay);
  return refuse(listed.error());
}

expected<caf::strong_actor_ptr> topic_registry::open_sequenced_relay(const std::string& topic,
                                                                     const std::string& role,
                                                                     relay_handler handler) {
  const auto actors = directory();
  if (!actors)
    return fail(errc::already_stopped, "this program is terminating");
  relay_quota::relay_key key{topic, role};
  const std::lock_guard key_guard{key_mutex_};
  if (const auto taken = take_quota(&relay_quota::open, key); !taken)
    return tl::unexpected<error>{taken.error()};
  auto relay = make_topic_relay(system_, std::move(handler));
  relay->get()->attach_functor([self = shared_from_this(), key] {
    const std::lock_guard guard{self->mutex_};
    self->relays_.close(key);
  });
  const auto listed = actors->publish(relay_name(topic), relay, {role});
  if (listed)
    return relay;
  close_topic_relay(relay);
  return refuse(listed.error());
}

expected<void> topic_registry::admit_client_subscription() {
  if (counters_.client_subscriptions < limits_.client_subscriptions)
    return {};
  return refuse({errc::limit_reached, "the member has reached its limit of "
                                          + std::to_string(limits_.client_subscriptions)
                                          + " subscriptions of clients"});
}

expected<void> topic_registry::admit_entity_subscription(const std::string& topic,
                                                         const std::string& role,
                                                         std::size_t topics) {
  if (topics > limits_.topics_per_entity)
    return refuse({errc::limit_reached, "an entity can subscribe to at most "
                                            + std::to_string(limits_.topics_per_entity)
                                            + " topics"});
  if (counters_.entity_subscriptions >= limits_.entity_subscriptions)
    return refuse({errc::limit_reached, "the host has reached its limit of "
                                            + std::to_string(limits_.entity_subscriptions)
                                            + " subscriptions of entities"});
  const relay_quota::relay_key relay{topic, role};
  const std::lock_guard key_guard{key_mutex_};
  std::unique_lock guard{mutex_};
  const bool needs_key = !relays_.contains(relay, system_.clock().now());
  guard.unlock();
  if (const auto actors = directory(); actors && needs_key)
    if (const auto fits = actors->local().check_free_key(relay_name(topic), {role}); !fits)
      return refuse(fits.error());
  return take_quota(&relay_quota::reserve, relay);
}

std::size_t topic_registry::reserved_relays() {
  const std::lock_guard guard{mutex_};
  return relays_.reserved(system_.clock().now());
}

/// A client that is not connected cannot know its limit.
expected<void> topic_registry::add_client_topic(std::size_t members) {
  const std::lock_guard guard{mutex_};
  if (const auto limit = members * (state_keys_max_ / 2); members > 0 && client_topics_ >= limit)
    return refuse(
        {errc::limit_reached, "the members can forward " + std::to_string(limit)
                                  + " topics to clients, each half of gossip.state-keys-max"});
  ++client_topics_;
  return {};
}

void topic_registry::remove_client_topic() {
  const std::lock_guard guard{mutex_};
  --client_topics_;
}

} // namespace caf_gossip
