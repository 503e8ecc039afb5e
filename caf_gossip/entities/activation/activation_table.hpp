/// The activations in the shards that this member runs: their phases, their eviction, and their
/// records.
///
///     loading -> active -> idling | evicting | draining -> finishing -> stopping -> terminated
///
/// Phases may be skipped, and a passivation may be cancelled. After a restart, the next activation
/// takes over the entry, which is `active` again.
///
/// Invariant: an entity has at most one activation, and only in a running or draining shard.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <list>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <variant>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/random.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/activation/crash_guard.hpp"
#include "caf_gossip/entities/activation/local_keys.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/placement/shard_placement.hpp"
#include "caf_gossip/entities/storage/storage_queue.hpp"

namespace caf_gossip::detail {

enum class activation_phase : std::uint8_t {
  loading,
  active,
  /// It has been asked whether it is idle.
  idling,
  /// It handles its mailbox, because its place is needed or because its shard migrates.
  evicting,
  draining,
  /// Its shard migrates, and it waits for the responses to its requests.
  finishing,
  stopping,
  terminated,
};

/// For a loan. No record of a suspended activation is written.
enum class suspension_state : std::uint8_t { none, requested, suspended };

struct activation {
  std::string key;
  activation_phase is = activation_phase::loading;
  /// The shard's content has no state of this entity.
  bool is_unrecorded = false;
  bool is_fenced = false;
  /// It gets a wakeup when it has loaded.
  bool wants_wake = false;
  activation_index index = 0;
  /// When it has taken too long to load, is idle, or has taken too long to passivate.
  time_point deadline{};
  /// Of its newest record that the core knows.
  std::size_t bytes = 0;
  /// The `abandon` actions so far: one in a rebalance, and one more in a leave.
  std::uint8_t abandonments = 0;
  suspension_state suspension = suspension_state::none;
  /// `bytes` includes them.
  std::size_t item_bytes = 0;
  /// It was loaded for background work that has not come yet. Until then its bytes do not evict it.
  time_point reserved_until{};
};
using activation_list = std::list<activation>;

using activation_ref = activation_list::iterator;

/// A command is a request for the library. A suspect is a durable message whose turn gets a crash
/// mark. The kinds from `wakeup` on are *background work*, which can wait in the store.
enum class work_kind : std::uint8_t { command, request, wakeup, durable, suspect };

/// `factory`: the entity's factory is suspected of a crash, and has to run alone first.
enum class blocked_by : std::uint8_t { shard, room, load, passivation, factory, loan };

struct eviction_report {
  /// Evictions for `running_bytes_max`, and those of them within a second of the entity's last use.
  std::uint64_t total = 0;
  std::uint64_t premature = 0;
  /// An active entity that alone exceeds the limit, unless the bytes are 0.
  std::string oversized_key{};
  std::size_t oversized_bytes = 0;
};

/// Sees, and may edit, each record on its way to and from an activation.
class record_filter {
public:
  virtual ~record_filter() = default;
  /// Returns `entity_action::activate::was_subscribed`.
  virtual bool on_start(shard_id shard, const std::string& key, std::string& record,
                        time_point now) = 0;
  virtual void on_record(shard_id shard, const std::string& key, std::string& record,
                         time_point now) = 0;
  /// Passivating it now would waste its load or its mark.
  [[nodiscard]] virtual bool awaits_wakeup(const activation& target) const = 0;
  /// The activations that have loaded, and wait for their wakeup.
  [[nodiscard]] virtual std::size_t queued_wakeups() const = 0;
  [[nodiscard]] virtual crash_guard::access access_to(const std::string& key) const = 0;
};

class activation_table {
public:
  using phase = activation_phase;

  using activation_map = std::unordered_map<std::string_view, activation_ref>;

  /// An activation of a migrating shard has this long to react to its last passivation signal.
  static constexpr std::chrono::seconds abandon_grace{1};

  /// All references must outlive this object. `random` is the source of the tags.
  activation_table(const entity_config& config, shard_placement& placement, storage_queue& storage,
                   entity_actions& actions, random_source& random)
      : config_(config),
        placement_(placement),
        storage_(storage),
        actions_(actions),
        random_(random),
        shards_(config.shards) {}
  /// Before the first activation.
  void set_filter(record_filter& filter) { filter_ = &filter; }

  [[nodiscard]] bool accepts_work(shard_id shard, time_point now);
  /// Returns the activation that can take this work now; activates the entity and makes room if
  /// necessary. All precedence between the kinds of work is here.
  [[nodiscard]] std::variant<activation_ref, blocked_by, error>
  acquire(shard_id shard, const std::string& key, work_kind kind, time_point now);
  /// Returns the entities whose blocked background work is worth another `acquire`.
  [[nodiscard]] std::vector<std::string> take_unblocked() { return std::exchange(unblocked_, {}); }
  /// Reports a change outside the table.
  void unblock(shard_id shard, const std::string& key);
  void unblock(shard_id shard);
  void make_room(shard_id shard, time_point now);
  /// Shards with work that waits until there are fewer activations.
  [[nodiscard]] const std::deque<shard_id>& crowded() const { return crowded_; }
  /// Returns the first of them, if there is room now.
  [[nodiscard]] std::optional<shard_id> take_crowded();
  void evict_excess_bytes(time_point now);
  [[nodiscard]] eviction_report evictions() const;

  void start(activation_ref target, std::string state, time_point now,
             std::unique_ptr<item_map> items = nullptr);
  void prolong_load(activation_ref target, time_point now) {
    enter(target, activation_phase::loading, now + config_.wait);
  }
  void fence(const std::string& key, time_point now);
  /// Moves an activation on to a later phase of its passivation, unless it is there already.
  void passivate(activation_ref target, phase next, time_point now);
  /// The activation is active, and its idle time starts again.
  void touch(activation_ref target, time_point now) {
    target->reserved_until = {};
    enter(target, phase::active, now + config_.idle);
  }
  void terminated(const std::string& key);
  void erase(activation_ref target, time_point now);

  void record_state(shard_id shard, activation& source, std::string state, time_point now);
  /// A state has left its shard's content.
  void state_erased(const std::string& key);
  void set_bytes(activation& target, std::size_t bytes);
  [[nodiscard]] bool fits_into_shard(const std::string& key, std::size_t bytes);

  void adopt(shard_id shard);
  void release(shard_id shard);
  void abandon_if_late(shard_id shard, time_point draining_since, time_point now);
  /// The node leaves: from `when` on, shards wait for nothing that can fail instead. `never`
  /// cancels that. Activations that have not terminated by `abandon_at` are abandoned.
  void hurry_at(time_point when, time_point abandon_at);
  [[nodiscard]] time_point hurry_time() const { return hurry_at_; }

  /// Advances the phases that are due, except `loading`.
  void tick(time_point now);
  [[nodiscard]] bool is_due(phase which, time_point now) const {
    return !list_of(which).empty() && list_of(which).front().deadline <= now;
  }
  [[nodiscard]] time_point next_deadline() const;
  /// When `make_room` or `abandon_if_late` has to be repeated.
  [[nodiscard]] time_point next_expiry() const { return next_expiry_; }
  time_point take_expiry() { return std::exchange(next_expiry_, never); }

  /// The entity must have an activation.
  [[nodiscard]] activation_ref find(const std::string& key);
  [[nodiscard]] bool contains(const std::string& key) const {
    return activations(shard_of(key, config_.shards)).contains(key);
  }
  [[nodiscard]] const activation_map& activations(shard_id shard) const {
    return shards_[shard].activations;
  }
  /// Ordered by deadline.
  [[nodiscard]] const activation_list& list_of(phase which) const {
    return lists_[static_cast<std::size_t>(which)];
  }
  /// The shard is running or draining here.
  [[nodiscard]] bool is_local(shard_id shard) const { return shards_[shard].is_local; }
  [[nodiscard]] std::size_t size() const;
  [[nodiscard]] std::size_t states() const { return counters_.states; }
  /// Activations without a state in their shard's content.
  [[nodiscard]] std::size_t unrecorded() const { return counters_.unrecorded; }
  [[nodiscard]] local_keys list_keys(shard_id first, const std::optional<std::string>& after,
                                     std::size_t limit) const;

private:
  struct shard_entry {
    activation_map activations;
    /// The entities whose background work is blocked.
    std::set<std::string> blocked;
    bool is_local = false;
    /// It is in `crowded_`.
    bool is_crowded = false;
  };

  struct counters {
    std::size_t states = 0;
    std::size_t unrecorded = 0;
    /// Of the activations in the phase `active`.
    std::size_t active_bytes = 0;
  };

  [[nodiscard]] activation_list& edit_list(phase which) {
    return lists_[static_cast<std::size_t>(which)];
  }
  [[nodiscard]] bool has_room_for(shard_id shard, work_kind kind, time_point now);
  blocked_by block(shard_id shard, const std::string& key, work_kind kind, blocked_by reason);
  activation_ref create(shard_id shard, const std::string& key, time_point now);
  void enter(activation_ref target, phase next, time_point deadline);
  void update_exemption(const activation& target);
  void set_unrecorded(activation& target, bool is_unrecorded);

  const entity_config& config_;
  shard_placement& placement_;
  storage_queue& storage_;
  entity_actions& actions_;
  random_source& random_;
  record_filter* filter_ = nullptr;
  std::vector<shard_entry> shards_;
  std::array<activation_list, 8> lists_;
  std::vector<activation_index> free_indexes_;
  std::deque<shard_id> crowded_;
  /// Blocked entities that wait for room, the oldest first.
  std::deque<std::string> awaiting_room_;
  std::vector<std::string> unblocked_;
  counters counters_;
  /// The active entity with over half of `running_bytes_max` that was used last. It does not count,
  /// because otherwise it and all others would evict each other.
  const activation* exempt_ = nullptr;
  eviction_report evictions_;
  time_point next_expiry_ = never;
  time_point hurry_at_ = never;
  time_point abandon_at_ = never;
};

} // namespace caf_gossip::detail
