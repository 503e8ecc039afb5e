/// When the entities of this member's running shards have to be activated without a message: for a
/// reminder, because they are remembered, or to renew their subscriptions.
///
/// It only proposes. The activation decides from its record what is due, so a superfluous wakeup
/// has no effect, and a wakeup is repeated until the record has changed.
///
/// Invariants:
/// * An entity with a wake time has an entry while it is active or its record is in memory.
/// * An entity that is only in the store has an entry if it is remembered or subscribed, or if its
///   reminder is near. `wakeup_poller` finds the others in time.
/// * An entry is queued exactly if it has a reminder or needs an activation.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entities/store_records.hpp"
#include "caf_gossip/entities/turn/turn_result.hpp"

namespace caf_gossip {

class wakeup_schedule {
public:
  /// The delay before a wakeup without effect, or a reminder that has failed, is repeated. It
  /// doubles up to the maximum.
  static constexpr std::chrono::milliseconds retry_min{1000};
  static constexpr std::chrono::milliseconds retry_max{30'000};
  /// A reminder counts as overdue this long after its time.
  static constexpr std::chrono::milliseconds overdue_after{5000};

  /// An entity in its shard.
  using entity = std::pair<shard_id, std::string_view>;

  /// A record has come with its shard.
  void adopt(entity id, const wake_times& times, wake_time now);
  /// The newest record of an active entity.
  void record(entity id, const wake_times& times, wake_time now);
  /// The store has this row, and this member has no other record of the entity. A reminder after
  /// `horizon` was found because the clock was set back, and its entity is activated at once.
  void prefetch(entity id, wake_time stored, wake_time horizon);
  /// Drops the delays that were computed with the earlier clock.
  void clock_set_back(wake_time now);
  /// The last record has been dropped in favor of the store's. The store may refuse the next one
  /// too, so the next wakeup waits for `retry_min`.
  void discarded(entity id, wake_time now);
  /// The activation has terminated.
  void deactivated(entity id);
  /// The entity is only in the store now. Forgets a reminder that is later than `horizon`.
  void unload(entity id, wake_time horizon);
  void release(shard_id shard);

  /// Returns the entity whose wakeup is due first. The schedule must not be empty. The key is valid
  /// until its entry is erased.
  [[nodiscard]] entity front() const;
  /// Returns `no_wake` if nothing is queued.
  [[nodiscard]] wake_time next_time() const;
  /// The entity cannot get its wakeup yet.
  void postpone(entity id, wake_time until);
  void retry_by(entity id, wake_time limit);
  /// The entity needs a wakeup now, whatever was postponed.
  void force(entity id);
  /// The entity gets a wakeup. Returns the reminders that wait for their retry.
  [[nodiscard]] std::vector<detail::reminder_id> woken(entity id, wake_time now);
  /// The entity has handled the responses that were stored before `until`.
  void responses_handled(entity id, wake_time until);
  /// After `record`, if the wakeup's turn has changed the record.
  void finished(entity id, const wakeup_outcome& outcome, wake_time now);

  [[nodiscard]] bool has_due_reminder(entity id, wake_time now) const;
  /// The entity has a due reminder, and may have a response that has to precede it.
  [[nodiscard]] bool awaits_responses(entity id, wake_time now) const;
  /// From `responses_handled`; otherwise 0.
  [[nodiscard]] wake_time handled_until(entity id) const;
  [[nodiscard]] bool needs_activation(entity id) const;
  /// The value of `store_write::wake_at` that the entry was made from; `no_wake` without an entry.
  [[nodiscard]] wake_time stored(entity id) const;
  /// Entries from the store whose entities have not been activated yet.
  [[nodiscard]] std::size_t prefetched() const { return prefetched_; }
  /// Counts entities with an overdue reminder. Of a backlog it counts only the first few thousand.
  [[nodiscard]] std::size_t overdue(wake_time now) const;
  [[nodiscard]] std::size_t size() const { return entries_.size(); }

private:
  struct entry;
  using entry_key = std::pair<shard_id, std::string>;
  using queue = std::multimap<wake_time, const entry_key*>;

  struct failed_reminder {
    detail::reminder_id id;
    unsigned failures = 0;
    wake_time not_before = 0;
  };

  struct entry {
    std::vector<failed_reminder> failed;
    wake_times times;
    wake_time not_before = 0;
    /// Unlike `not_before`, it outlasts a change of the record.
    wake_time held_until = 0;
    wake_time handled_until = 0;
    queue::iterator position{};
    std::uint16_t attempts = 0;
    bool is_queued = false;
    bool needs_activation = false;
    bool was_for_reminder = false;
    bool is_prefetched = false;
    /// A periodic reminder is due, because it is implausibly far ahead.
    bool is_ahead = false;
    /// Its reminder was overdue at a repeated wakeup.
    bool is_stuck = false;
  };

  struct key_order {
    using is_transparent = void;
    bool operator()(const entity& left, const entity& right) const { return left < right; }
  };
  using entry_map = std::map<entry_key, entry, key_order>;

  void reactivate(entity id);
  entry_map::iterator find_or_add(entity id);
  void requeue(entry_map::iterator target);
  entry_map::iterator erase(entry_map::iterator target);

  entry_map entries_;
  queue queue_;
  std::size_t prefetched_ = 0;
  std::size_t stuck_ = 0;
};

} // namespace caf_gossip
