#include "actors/remoting/clients/client_subscriptions.hpp"

#include <algorithm>
#include <iterator>
#include <mutex>
#include <utility>

#include <caf/actor_system.hpp>

#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "actors/remoting/topics/publisher_watermarks.hpp"
#include "actors/remoting/topics/topic_channel.hpp"
#include "actors/remoting/topics/topic_registry.hpp"
#include "actors/remoting/topics/topic_relay.hpp"
#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "seam/links/counted_message.hpp"

namespace caf_gossip {

/// Passes the messages of all inboxes of one topic to its subscribers. Thread-safe; it delivers
/// under its lock, which keeps the order while two inboxes overlap.
class client_subscriptions::duplicate_filter {
public:
  duplicate_filter(std::shared_ptr<topic_channel> channel, std::weak_ptr<remoting> wire,
                   std::uint64_t own_origin)
      : channel_(std::move(channel)), wire_(std::move(wire)), own_origin_(own_origin) {}

  [[nodiscard]] const topic_channel& channel() const { return *channel_; }

  void receive(caf::mailbox_element& element, detail::execution_unit* ctx) {
    const auto publication = publication_in(element);
    const auto wire = wire_.lock();
    // Local subscribers get this client's own messages directly.
    if (!wire || !publication || publication->origin == own_origin_)
      return;
    const std::lock_guard guard{mutex_};
    if (watermarks_.advance(publication->origin, publication->sequence))
      channel_->subscribers().send_counted(publication->sender, publication->content,
                                           compat::received_bytes(element), *wire, ctx);
  }

private:
  const std::shared_ptr<topic_channel> channel_;
  const std::weak_ptr<remoting> wire_;
  const std::uint64_t own_origin_;
  std::mutex mutex_;
  publisher_watermarks watermarks_;
};

client_subscriptions::client_subscriptions(std::shared_ptr<topic_registry> registry,
                                           std::shared_ptr<actor_directory> directory,
                                           requester request)
    : registry_(std::move(registry)),
      directory_(std::move(directory)),
      request_(std::move(request)) {}

client_subscriptions::~client_subscriptions() {
  for (auto& [topic, current] : sessions_)
    close_topic_relay(current.inbox);
}

time_point client_subscriptions::poll(time_point now) {
  // Each poll visits all topics, and each change of a topic causes a poll.
  constexpr std::size_t topics_per_millisecond = 64;
  if (now < next_scan_)
    return next_scan_;
  update_topics(now);
  next_scan_ = now + std::chrono::milliseconds{sessions_.size() / topics_per_millisecond};
  if (sessions_.empty())
    return never;
  const auto gates = directory_->index().find(gate_name);
  actor_listing gateways;
  std::ranges::copy_if(*gates, std::back_inserter(gateways), [](const auto& gate) {
    return gate->link->is_connected() && !gate->link->is_draining();
  });
  auto next = never;
  for (auto& [topic, current] : sessions_) {
    if (current.gate
        && (std::ranges::find(gateways, current.gate) == gateways.end()
            || current.gate->link->first_stream() != current.stream.lock()))
      disconnect(current, now);
    if (!current.gate && now >= current.retry_at && !gateways.empty())
      subscribe(topic, current, gateways);
    if (now >= current.warn_at) {
      current.warn_at = never;
      directory_->report_loss(
          "topic " + topic,
          "this client receives no messages from other nodes, and keeps retrying: "
              + current.refusal.value_or(
                  "no connected member forwards topics; this requires a member with "
                  "gossip.actors-enabled=true"));
    }
    next = std::min({next, current.warn_at, current.retry_at > now ? current.retry_at : never});
  }
  return next;
}

void client_subscriptions::update_topics(time_point now) {
  for (auto item = sessions_.begin(); item != sessions_.end();) {
    const bool is_unused = item->second.filter->channel().subscribers().empty();
    if (is_unused)
      close_topic_relay(item->second.inbox);
    item = is_unused ? sessions_.erase(item) : std::next(item);
  }
  for (const auto& channel : registry_->channels()) {
    if (channel->subscribers().empty() || sessions_.contains(channel->name()))
      continue;
    auto& added = sessions_[channel->name()];
    added.filter =
        std::make_shared<duplicate_filter>(channel, directory_->wire(), registry_->origin());
    added.warn_at = now + warning_delay;
  }
}

/// The hash spreads clients and topics over the members.
void client_subscriptions::subscribe(const std::string& topic, session& current,
                                     const actor_listing& gateways) {
  const auto choice = content_hash{topic}.add(registry_->origin()).finish() + current.attempts++;
  current.gate = gateways[choice % gateways.size()];
  current.stream = current.gate->link->first_stream();
  current.inbox = make_topic_relay(
      registry_->system(),
      [filter = current.filter](caf::mailbox_element_ptr element, detail::execution_unit* ctx) {
        filter->receive(*element, ctx);
      });
  request_(current.gate->handle(), {topic, current.inbox},
           [this, topic, inbox = current.inbox->id()](const expected<void>& result) {
             handle_response(topic, inbox, result);
           });
}

void client_subscriptions::handle_response(const std::string& topic, caf::actor_id inbox,
                                           const expected<void>& result) {
  const auto found = sessions_.find(topic);
  if (found == sessions_.end() || !found->second.inbox || found->second.inbox->id() != inbox)
    return;
  auto& current = found->second;
  if (result) {
    current.is_confirmed = true;
    current.warn_at = never;
    current.refusal.reset();
    return;
  }
  const auto now = registry_->system().clock().now();
  current.refusal = "member " + in_quotes(current.gate->member.id) + ": " + result.error().text;
  current.retry_at = now + retry_delay;
  disconnect(current, now);
}

void client_subscriptions::disconnect(session& current, time_point now) {
  close_topic_relay(current.inbox);
  current.gate = nullptr;
  if (std::exchange(current.is_confirmed, false))
    current.warn_at = now + warning_delay;
}

} // namespace caf_gossip
