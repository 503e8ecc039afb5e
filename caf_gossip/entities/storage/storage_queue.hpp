/// Queues the loads, tag checks and writes of one entity type for the `store_scheduler`, and tells
/// the output gate what the store has confirmed.
///
/// The unsaved states themselves are the shard's content in `shard_placement`, so they are
/// replicated and migrate with the shard. A saved state is erased there.
///
/// Invariants:
/// * A response is released only by an operation on its key that *started after* the response was
///   submitted. That makes reads linearizable as well as writes.
/// * A write replaces only an ancestor of its state. After a conflict the row's tag is read: an
///   ancestor's tag means that an earlier attempt has landed, and any other tag discards the state.
/// * With replicas, a state is written only after they have it. So a former owner can only write
///   ancestors of what its successor has.
/// * A row exists while its entity is active, or has an unsaved state or a buffered response. It is
///   in at most one queue, and in none while it is in flight.
/// * The first attempt to write effects *seals* them with their state. That group is repeated until
///   its outcome is known, and later turns wait behind it.
/// * A state with uncommitted effects never leaves this host except in its group.
/// * A lent row has no operation.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/entity_message.hpp"
#include "caf_gossip/entities/placement/shard_placement.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entities/storage/batch_limit.hpp"
#include "caf_gossip/entities/storage/row_state.hpp"
#include "caf_gossip/entities/storage/tag_order.hpp"
#include "caf_gossip/entities/store_batch.hpp"
#include "caf_gossip/entities/store_port.hpp"
#include "caf_gossip/entities/store_records.hpp"
#include "caf_gossip/entities/turn/output_gate.hpp"

namespace caf_gossip {

/// What follows from a finished batch for the activations.
struct storage_progress {
  /// Entities that can start from this state, or cannot start.
  std::vector<std::pair<std::string, expected<std::string>>> loaded;
  /// Entities whose state was erased from memory, because it is saved or discarded.
  std::vector<std::string> erased;
  /// Entities whose last record was dropped in favor of the store's, with the reason of a refusal.
  std::vector<std::pair<std::string, std::optional<error>>> discarded;
  /// Entities whose activation has a state that the store will never accept.
  std::vector<std::string> fenced;
  /// Draining shards that may be ready for their handoff.
  std::vector<shard_id> draining;
  /// The items of `loaded`.
  detail::loaded_items items;
  /// Entities whose loan is over, with their record if the row has changed.
  std::vector<std::pair<std::string, std::optional<std::string>>> reloaded;
  /// Of committed groups: how many messages each entity has consumed, and each message's receiver.
  std::vector<std::pair<std::string, std::size_t>> consumed;
  std::vector<row_id> receivers;
};

class storage_queue {
public:
  /// Keys in one batch. An unconditional store may need a round trip for each key.
  static constexpr std::size_t batch_keys_max = detail::batch_limit::largest.rows;
  static constexpr std::size_t unconditional_writes_max = 256;
  static constexpr std::size_t unconditional_loads_max = 16;
  /// A group with this many effects takes the lane `bulk`.
  static constexpr std::size_t bulk_effects = 4096;
  /// A draining shard waits this long for its writes. Then its states migrate in memory.
  static constexpr std::chrono::milliseconds handoff_grace{250};
  /// A state with a write in doubt stays in memory this long, and is then written again.
  static constexpr std::chrono::minutes doubt_period{5};
  /// If reads do not ask the store, a *sweep* checks the tags of all active entities, so that none
  /// stays stale. These are the pauses between two sweeps, and between the batches of one.
  static constexpr std::chrono::milliseconds sweep_interval{5000};
  static constexpr std::chrono::milliseconds sweep_batch_gap{250};

  /// All references must outlive this object. Without a store, no input may be called.
  storage_queue(const entity_config& config, shard_placement& placement, output_gate& gate,
                entity_actions& actions);

  // -- activations --------------------------------------------------------------------------------

  /// Returns the state to start from, or nothing if it will come as `storage_progress::loaded`.
  [[nodiscard]] std::optional<std::string> activate(shard_id shard, const std::string& key,
                                                    time_point now);
  void deactivate(shard_id shard, const std::string& key, time_point now);
  /// Lets the load of an active entity overtake older loads. The latest of the preferred loads
  /// alternates with the oldest load, so the others still advance.
  void prefer_load(shard_id shard, const std::string& key);
  /// Is the store reading an active entity that may have maps? That can take longer than `wait`.
  [[nodiscard]] bool is_loading_items(shard_id shard, const std::string& key) const;
  /// The tag that the store had when an active entity was last loaded or saved.
  [[nodiscard]] write_tag stored_tag(shard_id shard, const std::string& key) const;
  /// The shard's content has a new state of an active entity.
  void changed(shard_id shard, const std::string& key, time_point now);
  /// Buffers a response of an active entity until its changes so far are committed.
  void respond(shard_id shard, const std::string& key, std::unique_ptr<entity_payload> payload,
               time_point now);
  /// Writes the unsaved state of an active entity without further delay.
  void flush(shard_id shard, const std::string& key, time_point now);
  /// Fences an active entity if another owner has changed its row.
  void verify(shard_id shard, const std::string& key, time_point now);

  // -- effects and loans --------------------------------------------------------------------------

  /// After `changed`.
  void add_effects(shard_id shard, const std::string& key,
                   std::unique_ptr<detail::turn_effects> effects);
  /// Errors: limit_reached, if too many effects wait for the store.
  [[nodiscard]] expected<void> admit_effects(shard_id shard, const std::string& key) const;
  /// Returns false while the row has work. Call `end_loan` in either case.
  [[nodiscard]] bool try_lend(shard_id shard, const std::string& key);
  /// `reloads`: the active entity needs `storage_progress::reloaded`.
  void end_loan(shard_id shard, const std::string& key, bool reloads, time_point now);

  // -- shards -------------------------------------------------------------------------------------

  /// A shard has started to run. The states that came with it are unsaved.
  void adopt(shard_id shard, time_point now);
  /// Writes the shard's unsaved states without further delay.
  void flush(shard_id shard, time_point now);
  /// Returns whether a draining shard without activations and outputs can be handed over now.
  [[nodiscard]] bool prepare_handoff(shard_id shard, time_point draining_since, bool is_leaving,
                                     time_point now);
  /// Forgets the shard's rows, and ignores the results of their operations in flight.
  void release(shard_id shard);
  /// Fails the shard's responses whose deadline is not after `limit`. Returns the next deadline.
  time_point expire_responses(shard_id shard, time_point limit, time_point now);
  /// The node stops. Submits these states for a last attempt, whose results nobody reads.
  void write_finally(const std::vector<const entity_states*>& unsaved);

  // -- the store ----------------------------------------------------------------------------------

  /// Offers the lanes that have rows which are due.
  void dispatch(time_point now);
  /// Starts the operations of an offered lane's rows, until they reach `room`.
  [[nodiscard]] detail::store_request take_request(detail::store_lane lane, detail::batch_size room,
                                                   time_point now);
  [[nodiscard]] storage_progress on_reply(detail::store_lane lane, detail::store_reply reply,
                                          time_point now);

  // -- queries ------------------------------------------------------------------------------------

  [[nodiscard]] time_point next_deadline() const;
  /// The last error of the store while operations are retried; otherwise empty.
  [[nodiscard]] std::string problem() const;
  /// Names the store, and why an operation has not finished.
  [[nodiscard]] std::string delay_cause() const;
  /// Returns a row that keeps failing while at most a few others do; otherwise nullptr.
  [[nodiscard]] const std::string* failing_row() const;
  /// Would a new operation wait longer than `limit` for the rows before it? A backlog that has
  /// lasted makes the checks stricter for twice that time.
  [[nodiscard]] bool check_backlog(duration limit, time_point now);

private:
  /// The first three are indexes of `queues_`, and of their first attempts in `lanes_`.
  enum class operation : std::uint8_t { load, check, write, none };

  struct row;
  using row_entry = std::pair<const std::string, row>;
  using schedule = std::multimap<time_point, row_entry*>;

  struct row {
    shard_id shard = 0;
    detail::row_use use{};
    detail::row_save save{};
    bool wants_check = false;
    /// The load in flight lacks the items, so no new activation can use it.
    bool is_reload_in_flight = false;
    /// An attempt of `sealed` may have landed.
    bool is_group_in_doubt = false;
    /// The last operation has failed.
    bool has_failed = false;
    /// The log has named this row as the cause.
    bool is_blamed = false;
    /// Whether the states with the tags `stored` and `writing` are empty.
    bool is_stored_empty = false;
    bool is_writing_empty = false;
    operation queued = operation::none;
    operation in_flight = operation::none;
    /// Of `queued` or `in_flight`.
    detail::store_lane lane = detail::store_lane::load;
    schedule::iterator position{};
    write_tag stored = no_row;
    write_tag writing = no_row;
    tag_history history{};
    /// `never` while nothing is to be written.
    time_point write_due = never;
    time_point pinned_until{};
    /// A state that waits for its replicas, so that later changes cannot delay it for ever.
    std::unique_ptr<entity_state> staged{};
    time_point staged_since{};
    /// A response waits for the next operation. The operation in flight confirms `covered`.
    output_gate::lane responses{};
    output_gate::position operations = 0;
    output_gate::position covered = 0;
    /// Of the changes after `sealed`, whose commit confirms `sealed_at`.
    std::unique_ptr<detail::turn_effects> effects{};
    std::unique_ptr<detail::turn_effects> sealed{};
    output_gate::position sealed_at = 0;

    [[nodiscard]] bool has_effects() const { return effects || sealed; }
  };

  struct shard_rows {
    recent_histories passivated;
    std::unordered_map<std::string, row> rows;
  };

  struct lane_rows {
    schedule waiting;
    /// The scheduler will take rows.
    bool is_offered = false;
    /// The rows in flight, and since when.
    std::vector<std::pair<shard_id, std::string>> taken;
    time_point started{};
    /// The last batch's duration for each of its rows, and their number.
    duration row_time{};
    std::size_t last_batch_rows = 0;

    [[nodiscard]] bool empty() const { return waiting.empty() && taken.empty(); }
  };

  /// What the first attempts and the retries of an operation share.
  struct queue {
    time_point paused_until{};
    /// The last failure, until a batch succeeds and no row has to be retried.
    std::string error;
    /// A row has succeeded since the last failure, so the store works.
    bool has_succeeded = false;
  };

  [[nodiscard]] static operation operation_of(detail::store_lane lane) {
    return static_cast<operation>(detail::first_attempts_of(lane));
  }
  [[nodiscard]] lane_rows& lane_of(operation kind, bool is_retry) {
    return lanes_[static_cast<std::size_t>(kind) + (is_retry ? detail::row_operation_count : 0)];
  }
  /// When the lane has to be offered.
  [[nodiscard]] time_point due(std::size_t lane) const;
  [[nodiscard]] queue& queue_of(operation kind) { return queues_[static_cast<std::size_t>(kind)]; }
  [[nodiscard]] schedule& schedule_of(const row& target) {
    return lanes_[index_of(target.lane)].waiting;
  }
  [[nodiscard]] static detail::store_lane lane_for(operation kind, const row& target);
  [[nodiscard]] const queue& queue_of_lane(std::size_t lane) const {
    return queues_[index_of(first_attempts_of(static_cast<detail::store_lane>(lane)))];
  }
  [[nodiscard]] row_entry& entry_of(shard_id shard, const std::string& key);
  [[nodiscard]] const std::string* failed_bulk_row() const;
  [[nodiscard]] bool verifies_reads() const;
  /// Queues the row's next operation, or erases the row.
  void reschedule(row_entry& entry, time_point now);
  void dequeue(row& target);
  void release_responses(row& target, output_gate::position confirmed,
                         const std::optional<error>& failure = {});

  void sweep(time_point now);
  /// Returns nullptr if no preferred load is queued, or if the previous load was preferred.
  [[nodiscard]] row_entry* take_preferred_load();
  [[nodiscard]] detail::write_request take_writes(detail::store_lane lane, detail::batch_size room,
                                                  time_point now);
  /// Returns nothing while the state waits for its replicas.
  [[nodiscard]] std::optional<store_write> next_write(row_entry& entry, time_point now);
  void begin_operation(row_entry& entry);
  /// Each finishes the rows that were taken from the lane, with one result for each.
  [[nodiscard]] storage_progress loaded(detail::store_lane lane,
                                        std::vector<expected<stored_state>> rows, time_point now);
  [[nodiscard]] storage_progress
  checked(detail::store_lane lane, const expected<std::vector<write_tag>>& tags, time_point now);
  [[nodiscard]] storage_progress written(detail::store_lane lane,
                                         const std::vector<write_result>& results, time_point now);
  /// Ends the batch, and calls `finish(entry, index, progress)` for the rows that still exist.
  /// `error_of(index)` is empty unless that row has failed.
  template <class ErrorOf, class Finish>
  storage_progress finish_batch(detail::store_lane lane, time_point now, const ErrorOf& error_of,
                                const Finish& finish);
  void record_error(operation kind, std::string text, time_point now);
  void on_saved(row_entry& entry, storage_progress& progress, time_point now);
  void on_refused(row_entry& entry, const std::string& reason, storage_progress& progress,
                  time_point now);
  void on_tag(row_entry& entry, write_tag tag, storage_progress& progress, time_point now);
  void discard(row_entry& entry, const error& failure, storage_progress& progress);

  // storage_effects.cpp
  void take_group(row_entry& entry, detail::write_request& request, time_point now);
  void on_group_saved(row_entry& entry, storage_progress& progress);
  void drop_effects(row& target);
  void drop_state_with_effects(row_entry& entry);

  const entity_config& config_;
  shard_placement& placement_;
  output_gate& gate_;
  entity_actions& actions_;
  std::vector<shard_rows> shards_;
  std::array<queue, detail::row_operation_count> queues_;
  std::array<lane_rows, detail::row_lane_count> lanes_;
  /// At most `batch_keys_max`, the latest last. They may name rows that have left the lane `load`.
  std::deque<std::pair<shard_id, std::string>> preferred_loads_;
  bool was_load_preferred_ = false;
  /// The shards in which the finishing batch has found rows that went back.
  std::vector<shard_id> rolled_back_;
  time_point next_sweep_ = never;
  std::size_t swept_shards_ = 0;
  std::size_t effect_bytes_ = 0;
  /// When the changes that write-behind has collected are due.
  time_point flush_at_{};
  time_point overloaded_until_{};
};

} // namespace caf_gossip
