/// Timeouts that are cancelled by requester and request id, as in CAF 0.17.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <unordered_map>
#include <utility>
#include <vector>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip {

/// A timeout that is cancelled before the next `advance` never enters the schedule. `Handle` is a
/// strong reference, whose `get` identifies the requester. Like CAF, the table keeps a requester
/// alive until its last deadline, even if all responses have arrived.
///
/// It reads no clock. Threads: one at a time.
/// Invariant: `schedule_` has exactly the entries that `scheduled` of the requesters refer to.
template <class Handle>
class request_timeouts {
public:
  /// `id` is not 0. Of two timeouts for one request, the earlier one counts.
  void add(Handle handle, std::uint64_t id, time_point due) {
    auto& owner = requesters_[handle.get()];
    if (!owner.handle) {
      owner.handle = std::move(handle);
      schedule(owner, release_id, due);
    }
    owner.last_deadline = std::max(owner.last_deadline, due);
    if (owner.recent.empty())
      with_recent_.push_back(owner.handle.get());
    if (owner.recent.empty() || owner.recent.back().id < id)
      owner.recent.push_back({id, due});
    else
      schedule(owner, id, due);
  }

  void cancel(const void* actor, std::uint64_t id) {
    auto* const owner = find(actor);
    if (owner == nullptr || id == release_id)
      return;
    if (auto* const found = find_recent(owner->recent, id))
      found->due = never;
    if (const auto entry = owner->scheduled.extract(id))
      schedule_.erase(entry.mapped());
  }

  /// Cancels all timeouts of the actor, and releases it.
  void remove(const void* actor) {
    if (const auto owner = requesters_.extract(actor))
      for (const auto& [id, position] : owner.mapped().scheduled)
        schedule_.erase(position);
  }

  /// Calls `expire(handle, id)` for what is due, the earliest first. Returns the next deadline.
  template <class Expire>
  [[nodiscard]] time_point advance(time_point current, const Expire& expire) {
    for (const auto* actor : std::exchange(with_recent_, {}))
      if (auto* const owner = find(actor))
        for (const auto& [id, due] : std::exchange(owner->recent, {}))
          if (due != never)
            schedule(*owner, id, due);
    while (!schedule_.empty() && schedule_.begin()->first <= current) {
      const auto [owner, id] = schedule_.begin()->second;
      schedule_.erase(schedule_.begin());
      owner->scheduled.erase(id);
      if (id != release_id)
        expire(owner->handle, id);
      else if (owner->last_deadline > current || !owner->scheduled.empty())
        schedule(*owner, release_id, owner->last_deadline);
      else
        remove(owner->handle.get());
    }
    return schedule_.empty() ? never : schedule_.begin()->first;
  }

private:
  /// Each requester has one such entry.
  static constexpr std::uint64_t release_id = 0;

  struct requester;
  using deadlines = std::multimap<time_point, std::pair<requester*, std::uint64_t>>;

  struct recent_timeout {
    std::uint64_t id = 0;
    /// `never` once it is cancelled.
    time_point due;
  };

  struct requester {
    Handle handle;
    time_point last_deadline = time_point::min();
    /// Since the last `advance`, sorted by id.
    std::vector<recent_timeout> recent;
    std::unordered_map<std::uint64_t, typename deadlines::iterator> scheduled;
  };

  requester* find(const void* actor) {
    const auto found = requesters_.find(actor);
    return found == requesters_.end() ? nullptr : &found->second;
  }

  /// The ids of an actor are usually consecutive.
  static recent_timeout* find_recent(std::vector<recent_timeout>& recent, std::uint64_t id) {
    if (recent.empty() || id < recent.front().id)
      return nullptr;
    if (const auto guess = id - recent.front().id; guess < recent.size() && recent[guess].id == id)
      return &recent[guess];
    const auto found = std::ranges::lower_bound(recent, id, {}, &recent_timeout::id);
    return found != recent.end() && found->id == id ? &*found : nullptr;
  }

  void schedule(requester& owner, std::uint64_t id, time_point due) {
    const auto [entry, is_new] = owner.scheduled.try_emplace(id);
    if (!is_new)
      due = std::min(due, schedule_.extract(entry->second).key());
    entry->second = schedule_.emplace_hint(schedule_.end(), due, std::pair{&owner, id});
  }

  std::unordered_map<const void*, requester> requesters_;
  std::vector<const void*> with_recent_;
  deadlines schedule_;
};

} // namespace caf_gossip
