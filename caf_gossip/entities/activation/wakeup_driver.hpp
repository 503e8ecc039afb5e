/// Activates entities without a message: for reminders, and because they are remembered or
/// subscribed. The schedule proposes a wakeup; the window, the table, the response probe and the
/// crash guard admit it.
#pragma once

#include <cstddef>
#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/activation/activation_table.hpp"
#include "caf_gossip/entities/activation/crash_guard.hpp"
#include "caf_gossip/entities/activation/wakeup_poller.hpp"
#include "caf_gossip/entities/activation/wakeup_schedule.hpp"
#include "caf_gossip/entities/activation/wakeup_window.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/inbox/response_probe.hpp"
#include "caf_gossip/entities/placement/shard_placement.hpp"
#include "caf_gossip/entities/storage/storage_queue.hpp"

namespace caf_gossip::detail {

class wakeup_driver final : public record_filter {
public:
  /// Wakeups that were read ahead from the store. The next page waits until there are fewer.
  static constexpr std::size_t prefetched_max = 16 * wakeup_poller::page_rows;

  /// All references must outlive this object.
  wakeup_driver(const entity_config& config, shard_placement& placement, storage_queue& storage,
                entity_actions& actions, activation_table& table, response_probe& responses,
                const std::shared_ptr<host_wakeups>& host);

  /// `offset` is the time of day minus the monotonic time.
  void set_clock(duration wall_offset, time_point now);
  void expect_reminder(const std::string& key, wake_time due);
  [[nodiscard]] wake_time wall(time_point now) const;
  void set_paused(bool is_paused) { guard_.set_paused(is_paused); }
  std::size_t resume_parked(const std::optional<std::string>& key, time_point now);
  void receive(const member_ref& from, const entity_notice& notice);
  [[nodiscard]] const crash_guard& guard() const { return guard_; }

  bool on_start(shard_id shard, const std::string& key, std::string& record,
                time_point now) override;
  void on_record(shard_id shard, const std::string& key, std::string& record,
                 time_point now) override;
  [[nodiscard]] bool awaits_wakeup(const activation& target) const override;
  /// Is its wakeup imminent? A wakeup that waits for responses may need a transaction to end first.
  [[nodiscard]] bool is_about_to_wake(const activation& target) const {
    return !guard_.is_paused() && awaits_wakeup(target) && !responses_.is_running(target.key);
  }
  [[nodiscard]] std::size_t queued_wakeups() const override { return loaded_for_wakeup_.size(); }
  [[nodiscard]] crash_guard::access access_to(const std::string& key) const override {
    return guard_.access_to(key);
  }
  void unblock(const std::string& key, time_point now);
  /// Returns the shards whose buffered requests the guard may now reject.
  [[nodiscard]] std::vector<shard_id> take_held() { return std::exchange(held_, {}); }
  /// The activation has loaded, or is back from a loan.
  void queue_wakeup(const activation& target);
  /// A transaction has changed the record of an active entity.
  void reloaded(const std::string& key, std::string& record, time_point now);
  void wakeup_started(const std::string& key, time_point now);
  /// Before and after the record of a wakeup's turn is taken.
  void returning(const std::string& key, const wakeup_outcome& outcome) {
    guard_.returning(key, outcome.has_more());
  }
  void returned(const std::string& key, const wakeup_outcome& outcome, bool has_record,
                time_point now);
  /// Before and after the table erases the activation.
  void deactivating(shard_id shard, const activation& target, time_point now);
  void deactivated(shard_id shard, const std::string& key, time_point now);
  /// The predecessor may have left a wakeup unread or unfinished.
  void restarted(shard_id shard, const activation& target, time_point now);

  void adopt(shard_id shard, time_point now);
  void drain(shard_id shard);
  void release(shard_id shard) { guard_.release(shard); }
  /// The replicas may have confirmed changes.
  void note_confirmations() { has_confirmations_ = true; }
  void apply(const storage_progress& progress, time_point now);
  void rescan() {
    poller_.rescan();
    guard_.repeat_inquiries();
  }
  /// Requests the next page of wakeups from the store if that is due.
  void poll(time_point now);
  void polled(const expected<std::vector<wakeup>>& rows, time_point now);

  /// After each input: sends the wakeups that have become possible.
  void proceed(time_point now);
  void tick(time_point now);
  [[nodiscard]] time_point next_deadline() const;
  [[nodiscard]] time_point next_work() const;
  void add_to(entity_census& stats) const;

private:
  using phase = activation_phase;

  void wake_due_entities(time_point now);
  /// Returns false if the entity needs an activation, and there is no room for it.
  bool try_wake(shard_id shard, const std::string& key, time_point now);
  void wake_queued(std::deque<std::string>& keys, time_point now);
  void wake(shard_id shard, activation_ref target, time_point now);
  /// Returns `entity_action::wake::handled_until`, or nothing while the wakeup has to wait.
  [[nodiscard]] std::optional<wake_time> probe_responses(shard_id shard, activation& target,
                                                         time_point now);
  void resume_probed(time_point now);
  /// For `crash_guard`.
  void rewrite_record(const std::string& key, std::string record, time_point now);
  /// Forgets a distant reminder of an entity that is only in the store.
  void unload_wakeup(shard_id shard, const std::string& key, time_point now);
  /// A later wakeup counts as due `horizon` after the last tick.
  [[nodiscard]] time_point next_wakeup(duration horizon) const;

  const entity_config& config_;
  shard_placement& placement_;
  storage_queue& storage_;
  entity_actions& actions_;
  activation_table& table_;
  response_probe& responses_;
  wakeup_schedule wakeups_;
  wakeup_poller poller_;
  wakeup_window window_;
  crash_guard guard_;
  /// Entities that were loaded for a wakeup, and those whose crash marks have become durable.
  std::deque<std::string> loaded_for_wakeup_;
  std::deque<std::string> marked_for_wakeup_;
  /// Their wakeups are postponed until `unblock`.
  std::set<std::string> blocked_;
  std::vector<shard_id> held_;
  /// What `proceed` has to look at.
  bool may_wake_more_ = false;
  bool has_confirmations_ = false;
  /// By shard.
  std::vector<wake_time> adopted_at_;
  duration wall_offset_{};
  /// The first adoption of a shard.
  time_point hosting_since_ = never;
  time_point last_tick_{};
  time_point crowded_until_{};
};

} // namespace caf_gossip::detail
