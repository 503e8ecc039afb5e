/// Finds the wakeups that crash their host, and parks them. Rules:
/// docs/internals/protocol/entities.md.
///
/// A guarded wakeup runs only after a `crash_mark` in its entity's record is durable, and the mark
/// is removed afterwards. An entity that is found with a mark has run during a crash. Its next
/// wakeup runs alone, and a second mark parks the entity.
///
///     waiting -> marking -> marked -> running -> clearing
///        | held | parked
///
/// With a store, the wakeups that were due when their shard arrived are guarded; the others cost no
/// write. With replicas alone all are guarded. With replicas, a suspect runs only while every state
/// of this host has one, unless this is the last host and there is a store.
///
/// Invariants:
/// * Activations never see a mark: `activated` removes it, and `stamp` adds it.
/// * A mark that this owner has written counts as no crash, also if its removal is discarded.
///   Neither does the last mark of an earlier owner that responds to a `mark_inquiry`.
/// * A suspect has an activation, unless it is held, parked or resumed.
/// * While a wakeup runs alone, and until its mark is durably gone, no guarded wakeup of this
///   process starts. That exclusion ends after `wait`, so a slow handler does not stop the others.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/activation/mark_inquiry.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/placement/shard_placement.hpp"
#include "caf_gossip/entities/storage/storage_queue.hpp"
#include "caf_gossip/entities/wakeup_lock.hpp"

namespace caf_gossip::detail {

class crash_guard {
public:
  /// Marks that park an entity. An unguarded crash may precede them.
  static constexpr std::uint8_t attempts_max = 2;
  /// Guarded wakeups at a time. After a crash, each of them has to run alone.
  static constexpr std::size_t concurrent_max = 256;

  enum class verdict : std::uint8_t {
    run,
    /// `take_marked` will return the entity.
    marking,
    /// Other wakeups go first.
    busy,
    /// It waits for replicas.
    held,
    parked,
  };

  /// What happens to a message, which would run the factory.
  enum class access : std::uint8_t { deliver, buffer, reject };

  /// Makes a record the newest of an active entity, through `stamp`, and saves it at once.
  using record_writer = std::function<void(const std::string& key, std::string record, time_point)>;

  /// All references must outlive this object. Without `lock` it excludes only its own wakeups.
  crash_guard(const entity_config& config, shard_placement& placement, const storage_queue& storage,
              entity_actions& actions, std::shared_ptr<wakeup_lock> lock, record_writer write);
  ~crash_guard();
  crash_guard(const crash_guard&) = delete;
  crash_guard& operator=(const crash_guard&) = delete;

  /// Removes the mark from a loaded record. `is_inherited`: a wakeup was due when the shard
  /// arrived. Returns whether there was a mark, which then needs a wakeup.
  bool activated(shard_id shard, const std::string& key, std::string& record, bool is_inherited);
  /// Removes the mark from the record that an activation gets after a loan.
  void reloaded(const std::string& key, std::string& record);
  /// Adds the mark to a new record. `now` is the time of day.
  void stamp(const std::string& key, std::string& record, wake_time now);
  /// An active entity's wakeup is due.
  [[nodiscard]] verdict admit(shard_id shard, const std::string& key, bool has_due_reminder,
                              time_point now);
  /// Before and after the record of a wakeup's turn is taken. `has_more` keeps the mark.
  void returning(const std::string& key, bool has_more);
  void returned(const std::string& key, bool has_new_record, time_point now);
  /// The activation ends, so this host has not crashed. `may_write` is false if it is fenced.
  void deactivating(const std::string& key, bool may_write, time_point now);
  /// The entity's unsaved records are dropped, so the store may still have its mark.
  void discarded(const std::string& key);
  /// The entity has no unsaved record any more. Call `discarded` first.
  void settled(const std::string& key);
  void release(shard_id shard);
  /// Meanwhile a suspected factory cannot prove harmless, so its entity counts as parked.
  void set_paused(bool is_paused) { is_paused_ = is_paused; }
  [[nodiscard]] bool is_paused() const { return is_paused_; }
  /// Gives parked and held entities new attempts; without a key all of them. Returns their keys.
  [[nodiscard]] std::vector<std::string> resume(const std::optional<std::string>& key);
  /// The members have changed, so the writer of a parked entity's mark may be back.
  void repeat_inquiries();
  /// Returns the parked entities whose last attempt may be repeated.
  [[nodiscard]] std::vector<std::string> receive(const member_ref& from,
                                                 const entity_notice& notice);

  /// Call it when the store or the replicas have confirmed changes, and at `next_deadline`. Returns
  /// the entities whose marks have become durable.
  [[nodiscard]] std::vector<std::string> take_marked(time_point now);
  [[nodiscard]] time_point next_deadline() const { return next_unlock_; }

  [[nodiscard]] bool empty() const { return suspects_.empty() && own_marks_.empty() && !departed_; }
  [[nodiscard]] bool is_saturated() const { return lock_holders_ >= concurrent_max; }
  [[nodiscard]] bool is_suspect(const std::string& key) const { return suspects_.contains(key); }
  [[nodiscard]] bool is_parked(const std::string& key) const;
  /// Has the entity a mark for a wakeup that it has not got yet?
  [[nodiscard]] bool awaits_wakeup(const std::string& key) const;
  [[nodiscard]] access access_to(const std::string& key) const;
  [[nodiscard]] std::vector<parked_entity> parked() const;

private:
  enum class stage : std::uint8_t { waiting, marking, marked, running, clearing, held, parked };

  struct suspect {
    shard_id shard = 0;
    stage is = stage::waiting;
    /// What earlier crashes have left, and what new records get.
    crash_mark found{};
    crash_mark current{};
    /// The newest record, without the mark. Empty without an activation.
    std::string record{};
    bool is_resumed = false;
    wakeup_lock::mode lock = wakeup_lock::mode::none;
    time_point locked_until = never;
    /// The change that has to become durable: its tag and its range, or its number in the shard.
    tag_range tags{};
    std::uint64_t change = 0;
  };
  using suspect_map = std::map<std::string, suspect>;

  struct own_mark {
    shard_id shard = 0;
    /// The highest count that this owner has written, and what crashes have left of it.
    std::uint8_t attempts = 0;
    crash_mark found{};
    /// The newest record, which is unsaved, no longer has the mark.
    bool is_removed = false;
  };

  /// Returns the part of a loaded mark that crashes may have left.
  [[nodiscard]] crash_mark discount_own_mark(const std::string& key, crash_mark loaded);
  [[nodiscard]] verdict begin_marking(suspect_map::iterator target, bool has_due_reminder,
                                      time_point now);
  [[nodiscard]] bool lock(suspect_map::iterator target, time_point now);
  void unlock(suspect& target);
  void forget_departed();
  void confirm_mark(suspect_map::iterator target);
  void acquit(suspect_map::iterator target);
  void await_durability(suspect_map::iterator target, stage next);
  [[nodiscard]] bool is_durable(const suspect_map::value_type& entry) const;
  void stop(suspect_map::iterator target, stage next);
  suspect_map::iterator erase(suspect_map::iterator target);
  [[nodiscard]] bool needs_operator(const suspect& target) const;
  [[nodiscard]] static std::string reason_for(const suspect& target);

  const entity_config& config_;
  shard_placement& placement_;
  const storage_queue& storage_;
  entity_actions& actions_;
  const std::shared_ptr<wakeup_lock> lock_;
  const record_writer write_;
  suspect_map suspects_;
  /// The marks of this owner that may be in the store. They outlast their activations.
  std::map<std::string, own_mark> own_marks_;
  mark_inquiry inquiry_{actions_};
  /// A suspect whose activation has ended keeps the exclusive lock until its mark is durably gone.
  std::optional<suspect_map::value_type> departed_;
  /// The suspects that hold the lock, or wait for a change to become durable.
  std::set<std::string> watched_;
  std::size_t lock_holders_ = 0;
  bool is_paused_ = false;
  time_point next_unlock_ = never;
};

} // namespace caf_gossip::detail
