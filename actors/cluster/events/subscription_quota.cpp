#include "actors/cluster/events/subscription_quota.hpp"

#include <algorithm>
#include <cassert>
#include <iterator>
#include <utility>

namespace caf_gossip {

expected<void> subscription_quota::reserve(const subscription& wanted,
                                           const std::function<void(std::uint64_t)>& send) {
  const std::lock_guard guard{mutex_};
  return insert(wanted, ++last_ticket_).map([&] { send(last_ticket_); });
}

void subscription_quota::cancel(const selection& ended, const std::function<void()>& send) {
  const std::lock_guard guard{mutex_};
  erase(ended, last_ticket_);
  send();
}

void subscription_quota::on_reserved(std::uint64_t ticket) {
  const std::lock_guard guard{mutex_};
  assert(last_handled_ < ticket && ticket <= last_ticket_);
  last_handled_ = ticket;
}

expected<void> subscription_quota::acquire(const subscription& wanted) {
  const std::lock_guard guard{mutex_};
  return insert(wanted, 0);
}

void subscription_quota::release(const selection& ended) {
  const std::lock_guard guard{mutex_};
  erase(ended, last_handled_);
}

expected<void> subscription_quota::insert(const subscription& wanted, std::uint64_t ticket) {
  auto& slots = slots_[wanted.is_batched ? 1 : 0];
  const auto limit = wanted.is_batched ? batches_max : updates_max;
  slot name{wanted.subscriber, wanted.key, wanted.is_prefix,
            reinterpret_cast<std::uintptr_t>(wanted.decode)};
  if (slots.size() >= limit && !slots.contains(name)) {
    ++refused_;
    return fail(errc::limit_reached,
                "the limit of " + std::to_string(limit)
                    + (wanted.is_batched ? " subscriptions to batches" : " state subscriptions")
                    + " is reached");
  }
  auto& last_ticket = slots[std::move(name)];
  last_ticket = std::max(last_ticket, ticket);
  return {};
}

void subscription_quota::erase(const selection& ended, std::uint64_t ticket_max) {
  for (auto& slots : slots_) {
    auto next = slots.lower_bound({ended.subscriber, ended.key.value_or(""), ended.is_prefix, 0});
    while (next != slots.end()) {
      const auto& [subscriber, key, is_prefix, decoder] = next->first;
      if (subscriber != ended.subscriber
          || (ended.key && (key != *ended.key || is_prefix != ended.is_prefix)))
        break;
      next = next->second <= ticket_max ? slots.erase(next) : std::next(next);
    }
  }
}

} // namespace caf_gossip
