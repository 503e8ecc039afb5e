#include "actors/cluster/tables/table_subscribers.hpp"

#include <algorithm>

#include <caf/message.hpp>

#include "actors/cluster/messages/type_ids.hpp"
#include "actors/cluster/threads/ending.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

expected<void> table_subscribers::add(const std::shared_ptr<shared_table>& table,
                                      const caf::strong_actor_ptr& subscriber, start_with first) {
  if (!subscriber)
    return fail(errc::invalid_argument, "the subscriber is null; expected an actor");
  if (first == start_with::replay)
    return fail(errc::invalid_argument,
                "a table cannot be replayed; expected start_with::live or start_with::snapshot");
  const std::lock_guard guard{mutex_};
  if (is_dismissed_) {
    dismiss(subscriber);
    return {};
  }
  auto& subscriptions = subscriptions_[table->options().name];
  forget_terminated(subscriptions);
  if (std::ranges::count(subscriptions, subscriber, &subscription::subscriber) > 0)
    return {};
  return table
      ->call([&](data::replica& replica, data::moment) {
        return replica.subscribe(first == start_with::snapshot);
      })
      .map([&](data::subscription_id id) {
        subscriptions.push_back({table, subscriber, id});
      });
}

void table_subscribers::remove(const shared_table& table, const caf::strong_actor_ptr& subscriber) {
  const std::lock_guard guard{mutex_};
  auto& subscriptions = subscriptions_[table.options().name];
  const auto found = std::ranges::find(subscriptions, subscriber, &subscription::subscriber);
  if (found == subscriptions.end())
    return;
  cancel(*found);
  subscriptions.erase(found);
}

bool table_subscribers::deliver(const shared_table& table) {
  const std::lock_guard guard{mutex_};
  auto& subscriptions = subscriptions_[table.options().name];
  forget_terminated(subscriptions);
  bool is_any_full = false;
  for (auto& receiver : subscriptions)
    is_any_full |= send_batches(receiver);
  return is_any_full;
}

void table_subscribers::dismiss_all() {
  const std::lock_guard guard{mutex_};
  is_dismissed_ = true;
  for (const auto& [name, subscriptions] : std::exchange(subscriptions_, {}))
    for (const auto& ended : subscriptions) {
      cancel(ended);
      dismiss(ended.subscriber);
    }
}

void table_subscribers::cancel(const subscription& ended) {
  ended.table->with([&](data::replica& replica, data::moment) { replica.unsubscribe(ended.id); });
}

void table_subscribers::forget_terminated(std::vector<subscription>& subscriptions) {
  std::erase_if(subscriptions, [](const subscription& candidate) {
    const bool is_terminated = has_ended(*candidate.subscriber->get());
    if (is_terminated)
      cancel(candidate);
    return is_terminated;
  });
}

bool table_subscribers::send_batches(subscription& to) {
  to.unread.release_read();
  while (to.unread.weight() < unread_batches_max) {
    auto batch = to.table->with(
        [&](data::replica& replica, data::moment at) { return replica.next_batch(at, to.id); });
    if (!batch)
      return false;
    auto message = caf::make_message(
        rows_changed{to.table->options().name, batch->starts_snapshot, batch->is_loaded,
                     to_rows(std::move(batch->changed)), std::move(batch->removed)});
    compat::tell(to.subscriber, message);
    to.unread.add(std::move(message));
  }
  return true;
}

} // namespace caf_gossip
