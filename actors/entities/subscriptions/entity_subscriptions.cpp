#include "actors/entities/subscriptions/entity_subscriptions.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <variant>

#include <caf/actor_cast.hpp>
#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/exit_reason.hpp>
#include <caf/make_counted.hpp>
#include <caf/message.hpp>

#include "actors/cluster/messages/messages.hpp"
#include "actors/cluster/messages/notify.hpp"
#include "actors/entities/messages/activation_signals.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/subscriptions/subscription_feed.hpp"
#include "actors/remoting/delivery/passed_message.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "actors/remoting/flow/byte_count.hpp"
#include "actors/remoting/messages/topic_messages.hpp"
#include "actors/remoting/topics/topic_registry.hpp"
#include "actors/remoting/topics/topic_relay.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "seam/links/counted_message.hpp"
#include "seam/mailbox.hpp"
#include "seam/messages.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

/// Handovers proceed at this pace, so that one claim covers many entities.
constexpr std::chrono::milliseconds feed_poll{50};
/// A relay outlives its last subscriber, so that its last grant arrives before it is withdrawn.
constexpr std::chrono::seconds relay_linger{5};
constexpr std::chrono::seconds relay_retry{1};
/// A leaving host gives up when it has neither released a subscriber nor got a claim for this long.
constexpr auto claim_patience = 3 * subscription_feed::settle_time;

using shared_element = std::shared_ptr<caf::mailbox_element>;

/// For each entity, the bytes from other nodes that it has not handled yet.
using unread_bytes = std::map<std::string, std::shared_ptr<compat::unread_messages>>;

/// Sends what a feed decides.
class feed_output final : public subscription_feed::output {
public:
  feed_output(shard_region& region, actor_directory& directory, const std::string& topic,
              detail::execution_unit* ctx)
      : region_(region), directory_(directory), topic_(topic), ctx_(ctx) {}

  /// The deliveries are of a message from another node. An entity that is too far behind misses it.
  void count_as_unread(unread_bytes& unread, std::size_t bytes) {
    unread_ = &unread;
    bytes_ = bytes;
  }

  void deliver(const std::string& key, const topic_publication& publication) override {
    std::shared_ptr<compat::unread_messages> unread;
    if (unread_ != nullptr) {
      auto& known = (*unread_)[key];
      unread = known ? known : (known = std::make_shared<compat::unread_messages>());
      if (!unread->has_room(directory_.wire()->waiting_bytes_max()))
        return report_loss(1, "a subscriber is too slow");
    }
    auto& content = addressed_[compat::identity_of(publication.content)];
    if (content.empty())
      content =
          compat::concat_copies(caf::make_message(publication_mark{topic_}), publication.content);
    region_.send(
        key,
        unread ? unread->add(publication.sender, caf::make_message_id(), content, false, bytes_)
               : compat::make_passed(publication.sender, caf::make_message_id(), content, false),
        ctx_);
  }

  bool may_resend(const std::string& key, std::optional<relay_id> claimant) override {
    const auto relays = directory_.index().find(relay_name(topic_));
    const auto relay =
        claimant ? std::ranges::find(*relays, *claimant, &listed_actor::hash) : relays->end();
    bool result = false;
    region_.decide([&](const entity_core& core, time_point) {
      result = core.may_resend(key, relay != relays->end() ? &(*relay)->member : nullptr);
    });
    return result;
  }

  void send(relay_id to, subscription_feed::handover_message message) override {
    const auto relays = directory_.index().find(relay_name(topic_));
    const auto relay = std::ranges::find(*relays, to, &listed_actor::hash);
    const auto wrap = [](auto& alternative) {
      if constexpr (requires { alternative.publication; })
        return to_message(std::move(alternative));
      else
        return caf::make_message(std::move(alternative));
    };
    if (relay == relays->end())
      return;
    // A grant follows the messages that this host has forwarded to the entities.
    const bool is_grant = std::holds_alternative<subscription_grant>(message);
    if (is_grant && !std::get<subscription_grant>(message).released.empty())
      region_.flush(ctx_);
    auto content = std::visit(wrap, message);
    (*relay)->send(is_grant
                       ? compat::make_trailing(nullptr, std::move(content))
                       : compat::make_element(nullptr, caf::make_message_id(), std::move(content)),
                   ctx_, nullptr);
  }

  void report_loss(std::uint64_t count, const std::string& reason) override {
    directory_.wire()->counters().messages_failed += count;
    directory_.wire()->losses().add("topic " + in_quotes(topic_) + " for entity type "
                                        + in_quotes(region_.name()) + ": " + reason,
                                    count);
  }

private:
  shard_region& region_;
  actor_directory& directory_;
  const std::string& topic_;
  detail::execution_unit* const ctx_;
  unread_bytes* unread_ = nullptr;
  std::size_t bytes_ = 0;
  /// All entities share one copy of each message. The originals outlive this object.
  std::map<const void*, caf::message> addressed_;
};

} // namespace

/// Invariant: an entity has a topic in `shards_` exactly if it is active, or pending and not
/// released, in that topic's feed.
class entity_subscriptions::worker final : public caf::event_based_actor {
public:
  worker(caf::actor_config& cfg, std::shared_ptr<shard_region> region,
         const entity_services& module)
      : caf::event_based_actor(cfg),
        region_(std::move(region)),
        registry_(module.topics()),
        directory_(module.directory()),
        role_(entity_relay_role(region_->name())) {}

  caf::behavior make_behavior() override {
    return {[](const directory_call& job) { job.what(); }, [this](caf::tick_atom) { poll(); }};
  }

  void on_exit() override {
    for (auto& [name, topic] : topics_)
      close_topic_relay(topic.relay);
    for (const auto& [shard, entities] : shards_)
      for (const auto& [key, names] : entities)
        registry_->counters().entity_subscriptions -= names.size();
    topics_.clear();
    leave_holds_.clear();
    region_ = nullptr;
    directory_ = nullptr;
  }

  void update(const std::string& key, const std::vector<std::string>& names, bool is_adopted) {
    auto& entities = shards_[shard_of(key, region_->config().shards)];
    const std::set wanted(names.begin(), names.end());
    const auto previous = std::exchange(entities[key], wanted);
    registry_->counters().entity_subscriptions += wanted.size() - previous.size();
    if (wanted.empty()) {
      entities.erase(key);
      unread_.erase(key);
    }
    for (const auto& name : previous)
      if (!wanted.contains(name))
        use(name).remove(key);
    for (const auto& name : wanted) {
      if (previous.contains(name))
        continue;
      if (is_adopted)
        use(name).adopt(key, clock().now());
      else
        use(name).subscribe(key);
    }
  }

  void release(shard_id shard, bool is_lost) {
    const auto released = shards_.extract(shard);
    if (!released)
      return;
    for (const auto& [key, names] : released.mapped()) {
      registry_->counters().entity_subscriptions -= names.size();
      unread_.erase(key);
      last_progress_ = clock().now();
      for (const auto& name : names) {
        if (is_lost)
          use(name).remove(key);
        else
          use(name).release(key, last_progress_);
      }
    }
  }

  void delay_leave(std::shared_ptr<void> hold) {
    if (!is_awaiting_claims())
      return;
    leave_holds_.push_back(std::move(hold));
    schedule_poll();
  }

private:
  struct topic_state {
    explicit topic_state(std::size_t log_bytes_max) : feed(log_bytes_max) {}

    subscription_feed feed;
    /// Null while the directory refuses it.
    caf::strong_actor_ptr relay;
    time_point retry_at{};
    bool has_warned = false;
    time_point empty_since = never;
  };

  /// Returns the feed for a change, after which it is polled.
  subscription_feed& use(const std::string& name) {
    auto& topic =
        topics_.try_emplace(name, directory_->wire()->waiting_bytes_max() / 2).first->second;
    topic.empty_since = never;
    maybe_open_relay(name, topic);
    polled_.insert(name);
    schedule_poll();
    return topic.feed;
  }

  void maybe_open_relay(const std::string& name, topic_state& topic) {
    if (topic.relay || clock().now() < topic.retry_at)
      return;
    topic.retry_at = clock().now() + relay_retry;
    const auto enqueue = [this, name, post = notify<caf::actor, directory_call>(ctrl())](
                             caf::mailbox_element_ptr element, detail::execution_unit*) {
      post([this, name, shared = shared_element{std::move(element)}] { receive(name, shared); });
    };
    auto relay = registry_->open_sequenced_relay(name, role_, enqueue);
    if (!relay) {
      if (!std::exchange(topic.has_warned, true))
        directory_->report_loss("topic " + name,
                                "entities of type " + in_quotes(region_->name())
                                    + " on this host get no messages until this is "
                                      "fixed: "
                                    + relay.error().text);
      return;
    }
    topic.relay = std::move(*relay);
    const auto relays = directory_->index().find(relay_name(name));
    for (const auto& listed : *relays)
      if (listed->local == topic.relay)
        topic.feed.set_relay(listed->hash);
  }

  void receive(const std::string& name, const shared_element& element) {
    const auto found = topics_.find(name);
    if (found == topics_.end())
      return;
    auto& feed = found->second.feed;
    const auto& content = element->content();
    const auto now = clock().now();
    feed_output out{*region_, *directory_, name, context()};
    if (content.match_elements<subscription_claim>()) {
      last_progress_ = now;
      if (feed.has_granted(content.get_as<subscription_claim>(0)))
        found->second.empty_since = never; // The claimant still needs this relay.
      region_->flush(context());           // A queued delivery may return to the router.
      feed.receive(content.get_as<subscription_claim>(0), out);
    } else if (auto entry = backlog_in(*element)) {
      feed.receive(std::move(*entry));
    } else if (content.match_elements<subscription_grant>()) {
      feed.receive(content.get_as<subscription_grant>(0), now, out);
    } else if (const auto publication = publication_in(*element)) {
      auto bytes = compat::received_bytes(*element);
      if (bytes > 0)
        out.count_as_unread(unread_, bytes);
      else if (feed.is_handing_over())
        bytes = serialized_size(publication->content);
      feed.receive(*publication, bytes + byte_count::overhead,
                   feed.has_cuts() && has_unknown_relay(name, *publication), now, out);
    }
  }

  std::size_t serialized_size(const caf::message& content) const {
    std::vector<char> bytes;
    (void)directory_->wire()->encode(content, bytes); // Sending it reports a failure.
    return bytes.size();
  }

  bool has_unknown_relay(const std::string& name, const topic_publication& publication) const {
    const auto relays = directory_->index().find(relay_name(name));
    return std::ranges::any_of(publication.relays, [&](relay_id id) {
      return std::ranges::find(*relays, id, &listed_actor::hash) == relays->end();
    });
  }

  void schedule_poll() {
    if (!std::exchange(is_poll_scheduled_, true))
      compat::send_after(this, this, feed_poll, caf::tick_atom{});
  }

  void poll() {
    is_poll_scheduled_ = false;
    std::erase_if(polled_, [this](const std::string& name) { return !poll_topic(name); });
    if (!leave_holds_.empty() && !is_awaiting_claims()) {
      leave_holds_.clear();
    } else if (!leave_holds_.empty() && clock().now() >= last_progress_ + claim_patience) {
      if (std::exchange(warned_progress_, last_progress_) != last_progress_) {
        const std::string text =
            "this host leaves before the next owners have taken over all subscriptions; "
            "those entities miss the messages that are published until then";
        region_->reports().warn(text);
        region_->reports().print_loss(text);
      }
      leave_holds_.clear();
    }
    if (!polled_.empty() || !leave_holds_.empty())
      schedule_poll();
  }

  /// Returns whether the topic needs another poll.
  bool poll_topic(const std::string& name) {
    auto& topic = topics_.at(name);
    const auto now = clock().now();
    if (topic.feed.empty()) {
      topic.empty_since = std::min(topic.empty_since, now);
      if (now < topic.empty_since + relay_linger)
        return true;
      close_topic_relay(topic.relay);
      topics_.erase(name);
      return false;
    }
    maybe_open_relay(name, topic);
    std::set<relay_id> hosts;
    const auto relays = directory_->index().find(relay_name(name));
    for (const auto& listed : *relays)
      if (topic.relay && listed->interface.contains(role_))
        hosts.insert(listed->hash);
    feed_output out{*region_, *directory_, name, context()};
    topic.feed.poll(hosts, now, out);
    return !topic.relay || topic.feed.is_handing_over() || topic.feed.empty();
  }

  bool is_awaiting_claims() {
    const auto hosts = directory_->index().find(region_name(region_->name()));
    return std::ranges::any_of(*hosts, [](const auto& host) { return !host->local; })
           && std::ranges::any_of(polled_, [this](const std::string& name) {
                return topics_.at(name).feed.has_released();
              });
  }

  std::shared_ptr<shard_region> region_;
  const std::shared_ptr<topic_registry> registry_;
  std::shared_ptr<actor_directory> directory_;
  const std::string role_;
  /// The topics of each subscribed entity.
  std::map<shard_id, std::map<std::string, std::set<std::string>>> shards_;
  unread_bytes unread_;
  std::map<std::string, topic_state> topics_;
  /// The topics that hand over, lack a relay, or have no subscriber.
  std::set<std::string> polled_;
  bool is_poll_scheduled_ = false;
  std::vector<std::shared_ptr<void>> leave_holds_;
  /// The last release or claim.
  time_point last_progress_{};
  /// A leave has several rounds, and warns once.
  time_point warned_progress_{};
};

void entity_subscriptions::adopt(const std::string& key, std::vector<std::string> topics) {
  const bool has_topics = !topics.empty();
  post(has_topics,
       [key, topics = std::move(topics)](worker& self) { self.update(key, topics, true); });
}

void entity_subscriptions::set(const std::string& key, std::vector<std::string> topics) {
  const bool has_topics = !topics.empty();
  post(has_topics,
       [key, topics = std::move(topics)](worker& self) { self.update(key, topics, false); });
}

void entity_subscriptions::release(shard_id shard, bool is_lost) {
  post(false, [=](worker& self) { self.release(shard, is_lost); });
}

void entity_subscriptions::delay_leave(std::shared_ptr<void> hold) {
  post(false, [hold = std::move(hold)](worker& self) { self.delay_leave(hold); });
}

void entity_subscriptions::close() {
  const std::lock_guard guard{mutex_};
  is_closed_ = true;
  if (const auto actor = std::exchange(worker_, nullptr))
    region_.services().retire(actor);
}

void entity_subscriptions::post(bool may_spawn, std::function<void(worker&)> job) {
  const std::lock_guard guard{mutex_};
  if (!worker_ && may_spawn && !is_closed_)
    if (auto* module = entity_services::of(system_)) {
      worker_ = system_.spawn<worker, caf::hidden>(region_.shared_from_this(), *module);
      module->add(worker_);
    }
  if (worker_)
    compat::tell(worker_, directory_call{[self = caf::actor_cast<worker*>(worker_),
                                          job = std::move(job)] { job(*self); }});
}

} // namespace caf_gossip
