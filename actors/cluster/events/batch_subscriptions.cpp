#include "actors/cluster/events/batch_subscriptions.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <caf/actor.hpp>
#include <caf/actor_cast.hpp>
#include <caf/message.hpp>

#include "actors/cluster/messages/type_ids.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

void batch_subscriptions::add(const caf::strong_actor_ptr& subscriber, const std::string& key,
                              bool is_prefix) {
  if (std::ranges::none_of(all_, [&](const subscription& known) {
        return known.subscriber == subscriber && known.feed.is_for(key, is_prefix);
      }))
    all_.push_back({subscriber, {key, is_prefix}});
}

void batch_subscriptions::remove(const caf::actor_addr& subscriber) {
  std::erase_if(
      all_, [&](const subscription& known) { return known.subscriber->address() == subscriber; });
}

void batch_subscriptions::remove(const caf::actor_addr& subscriber, const std::string& key,
                                 bool is_prefix) {
  std::erase_if(all_, [&](const subscription& known) {
    return known.subscriber->address() == subscriber && known.feed.is_for(key, is_prefix);
  });
}

bool batch_subscriptions::contains(const caf::actor_addr& subscriber) const {
  return std::ranges::any_of(
      all_, [&](const subscription& known) { return known.subscriber->address() == subscriber; });
}

bool batch_subscriptions::send_batches(shared_gossiper& state) {
  const auto [changes, is_whole] = state.with([this](gossiper& core, time_point) {
    return std::pair{core.take_changes(!all_.empty()), core.is_whole()};
  });
  bool has_more = false;
  for (auto& receiver : all_) {
    receiver.feed.on_changes(changes);
    receiver.feed.set_whole(is_whole);
    has_more = send_batches(state, receiver) || has_more;
  }
  return has_more;
}

bool batch_subscriptions::send_batches(const shared_gossiper& state, subscription& receiver) {
  auto& [subscriber, feed, unread] = receiver;
  unread.release_read();
  while (feed.has_batch() && unread.weight() < unread_batches_max) {
    auto batch = state.read([&receiver](const gossiper& core) -> std::optional<entries_changed> {
      if (core.state() != gossiper_state::running)
        return std::nullopt; // The next start changes the store, which resumes the batches.
      if (!core.is_whole())
        receiver.feed.set_whole(false);
      return receiver.feed.next_batch(core.store());
    });
    if (!batch)
      return false;
    auto message = caf::make_message(std::move(*batch));
    compat::tell(caf::actor_cast<caf::actor>(subscriber), message);
    unread.add(std::move(message));
  }
  return feed.has_batch();
}

} // namespace caf_gossip
