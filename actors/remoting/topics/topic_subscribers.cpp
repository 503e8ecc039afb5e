#include "actors/remoting/topics/topic_subscribers.hpp"

#include <utility>

#include <caf/message.hpp>

#include "actors/remoting/links/remoting.hpp"
#include "seam/links/counted_message.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

// Handles are released without the lock, because the last handle terminates its actor.

bool topic_subscribers::add(const caf::strong_actor_ptr& actor) {
  subscriber_list outdated;
  const std::lock_guard guard{mutex_};
  outdated.swap(snapshot_);
  return subscribers_
      .try_emplace(actor.get(), subscriber{actor, std::make_shared<compat::unread_messages>()})
      .second;
}

bool topic_subscribers::remove(const caf::actor_control_block* actor) {
  subscriber_list outdated;
  std::unique_lock guard{mutex_};
  const auto removed = subscribers_.extract(actor);
  outdated.swap(snapshot_);
  guard.unlock();
  return !removed.empty();
}

std::size_t topic_subscribers::clear() {
  subscriber_list outdated;
  std::unique_lock guard{mutex_};
  const auto removed = std::exchange(subscribers_, {});
  outdated.swap(snapshot_);
  guard.unlock();
  return removed.size();
}

bool topic_subscribers::empty() const {
  const std::lock_guard guard{mutex_};
  return subscribers_.empty();
}

topic_subscribers::subscriber_list topic_subscribers::snapshot() const {
  const std::lock_guard guard{mutex_};
  if (!snapshot_) {
    auto list = std::make_shared<std::vector<subscriber>>();
    list->reserve(subscribers_.size());
    for (const auto& [address, entry] : subscribers_)
      list->push_back(entry);
    snapshot_ = std::move(list);
  }
  return snapshot_;
}

void topic_subscribers::append_to(std::vector<caf::strong_actor_ptr>& actors) const {
  const auto list = snapshot();
  for (const auto& entry : *list)
    actors.push_back(entry.actor);
}

void topic_subscribers::send(const caf::strong_actor_ptr& sender, const caf::message& content,
                             detail::execution_unit* ctx) const {
  const auto list = snapshot();
  const std::lock_guard guard{send_mutex_};
  for (const auto& entry : *list)
    compat::enqueue(entry.actor, sender, caf::make_message_id(), content, ctx);
}

void topic_subscribers::send_counted(const caf::strong_actor_ptr& sender,
                                     const caf::message& content, std::size_t bytes, remoting& wire,
                                     detail::execution_unit* ctx) const {
  const auto list = snapshot();
  const std::lock_guard guard{send_mutex_};
  for (const auto& [actor, unread] : *list) {
    if (unread->has_room(wire.waiting_bytes_max())) {
      actor->enqueue(unread->add(sender, caf::make_message_id(), content, false, bytes), ctx);
    } else {
      ++wire.counters().messages_refused;
      wire.losses().add("a topic subscriber is too slow");
    }
  }
}

} // namespace caf_gossip
