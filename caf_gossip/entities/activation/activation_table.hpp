/// The activations in the shards that this member runs: when they start and stop, the messages that
/// wait for them, and when a draining shard can be handed over.
///
///     loading -> active -> idling | evicting | draining -> finishing -> stopping -> terminated
///
/// Phases may be skipped, and a passivation may be cancelled. Invariants:
/// * An entity has at most one activation, and only in a running or draining shard.
/// * Messages are delivered only to an active activation in a running shard, in order of arrival.
/// * Inherited messages come before all others of their entity, and are delivered only in the epoch
///   that they were left in or in its direct successor.
/// * No change or response of a fenced activation has any effect.
/// * A shard is handed over only without activations and buffered responses.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/random.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/activation/crash_guard.hpp"
#include "caf_gossip/entities/activation/local_keys.hpp"
#include "caf_gossip/entities/activation/wakeup_poller.hpp"
#include "caf_gossip/entities/activation/wakeup_schedule.hpp"
#include "caf_gossip/entities/activation/wakeup_window.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/entities/effects/backlog_guard.hpp"
#include "caf_gossip/entities/effects/entity_loan.hpp"
#include "caf_gossip/entities/effects/inbox_scanner.hpp"
#include "caf_gossip/entities/effects/inbox_table.hpp"
#include "caf_gossip/entities/effects/receipt_table.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/entity_message.hpp"
#include "caf_gossip/entities/placement/shard_placement.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entities/storage/outage_backoff.hpp"
#include "caf_gossip/entities/storage/storage_queue.hpp"
#include "caf_gossip/entities/store_records.hpp"
#include "caf_gossip/entities/turn/output_gate.hpp"

namespace caf_gossip {

/// `entity_core` explains the inputs.
class activation_table {
public:
  /// The last recall of this many processes is remembered. One more clears the table.
  static constexpr std::size_t origins_max = 4096;

  /// Wakeups that were read ahead from the store. The next page waits until there are fewer.
  static constexpr std::size_t prefetched_max = 16 * wakeup_poller::page_rows;

  /// An activation of a migrating shard has this long to react to its last passivation signal.
  static constexpr std::chrono::seconds abandon_grace{1};

  /// All references must outlive this object. `seed` is the source of the tags.
  activation_table(const entity_config& config, shard_placement& placement, storage_queue& storage,
                   output_gate& gate, entity_actions& actions, std::uint64_t seed,
                   const std::shared_ptr<detail::host_wakeups>& host_wakeups);

  /// Buffers a message until its entity is active here, or its origin recalls it.
  void receive(entity_message message, time_point now);
  [[nodiscard]] std::vector<entity_message> recall(const message_recall& request);
  /// Is a message of that origin with a lower number buffered here?
  [[nodiscard]] bool has_messages_before(const message_recall& request) const;
  void reject(entity_message message, error reason);
  /// Returns false unless the recall with this number was the table's: its acknowledgment says that
  /// the inherited messages of a shard have arrived.
  bool inherited_received(std::uint64_t number, time_point now);
  /// `owner` announces a shard that this member was expected to get. Its inherited messages follow
  /// the shard, ahead of the confirmation that lets it run.
  void redirect_inherited(shard_id shard, const member_ref& owner, std::uint64_t epoch);

  void commit(const std::string& key, turn_result& result, time_point now);
  void retire(const std::string& key, time_point now) {
    passivate(find(key), phase::evicting, now);
  }
  [[nodiscard]] bool has_activation(const std::string& key) const {
    return shards_[shard_of(key, config_.shards)].activations.contains(key);
  }
  void passivate_if_idle(const std::string& key, time_point now) {
    if (has_activation(key))
      passivate(find(key), phase::idling, now);
  }
  [[nodiscard]] bool cancel_passivation(const std::string& key, time_point now);
  void terminated(const std::string& key);
  void reaped(const std::string& key, std::vector<entity_message> unread, time_point now);
  [[nodiscard]] bool fits_into_shard(const std::string& key, std::size_t bytes);

  /// `offset` is the time of day minus the monotonic time.
  void set_clock(duration wall_offset, time_point now);
  void expect_reminder(const std::string& key, wake_time due);
  void rescan(time_point now) {
    poller_.rescan();
    scanner_.expect_messages(now);
  }
  void wakeup_started(const std::string& key, time_point now);
  void set_wakeups_paused(bool is_paused) {
    guard_.set_paused(is_paused);
    inboxes_.set_paused(is_paused);
  }
  std::size_t resume_parked(const std::optional<std::string>& key, time_point now);
  [[nodiscard]] std::vector<parked_entity> parked() const;
  /// After each input: sends the wakeups that have become possible, and keeps the limit of bytes.
  void proceed(time_point now);
  /// Requests the next page of wakeups from the store if that is due.
  void poll(time_point now);
  void polled(const expected<std::vector<wakeup>>& rows, time_point now);

  [[nodiscard]] expected<void> admit_durable(const std::string& sender,
                                             const row_id& receiver) const;
  void note_sent(std::vector<row_id> receivers);
  void failed_to_start(const std::string& key, const error& reason, time_point now) {
    inboxes_.handled(key, reason, now);
  }
  [[nodiscard]] const detail::inbox_backlog& backlog() const { return scanner_.backlog(); }
  [[nodiscard]] detail::inbox_evidence& crash_evidence() { return inboxes_.evidence(); }
  /// A leave waits for this, because a mark that stays looks like a crash.
  [[nodiscard]] bool is_writing_marks() const {
    return inboxes_.has_unwritten_marks() && !lookups_.is_failing;
  }
  void notify_owners(detail::entity_notice notice);
  void receive(const member_ref& from, const detail::entity_notice& notice, time_point now);
  [[nodiscard]] bool suspended(const std::string& key, time_point now);
  /// After each input: sends the notices, and offers the lanes of queries.
  void dispatch_effects(time_point now);
  [[nodiscard]] detail::effect_query take_query(detail::store_lane lane, time_point now);
  void queried(detail::store_lane lane, expected<detail::effect_rows> rows, time_point now);

  void apply(storage_progress progress, time_point now);
  /// The placement has advanced a shard. Returns whether it has begun to run or to drain.
  bool update_shard(shard_id shard, time_point now);
  /// The node leaves: from `when` on, shards wait for nothing that can fail instead. `never`
  /// cancels that. Activations that have not terminated by `abandon_at` are abandoned.
  void hurry_at(time_point when, time_point abandon_at);

  void tick(time_point now);
  [[nodiscard]] time_point next_deadline() const;
  [[nodiscard]] time_point next_work() const;
  /// Messages and responses.
  [[nodiscard]] std::size_t buffered() const;
  /// Activations without a state in their shard's content.
  [[nodiscard]] std::size_t unrecorded() const { return counters_.unrecorded; }
  /// The buffered messages whose senders expect no response.
  [[nodiscard]] std::size_t buffered_one_way() const;
  [[nodiscard]] local_keys list_keys(shard_id first, const std::optional<std::string>& after,
                                     std::size_t limit) const;
  void add_to(entity_stats& stats) const;

private:
  /// Indexes of `lists_`.
  enum class phase : std::uint8_t {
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

  struct query_lane {
    /// It is offered, or in flight.
    bool is_busy = false;
    bool is_failing = false;
    detail::outage_backoff backoff;
  };

  struct activation {
    std::string key;
    phase is = phase::loading;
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
  };
  using activation_list = std::list<activation>;

  struct buffered_message {
    time_point deadline{};
    entity_message message;
    std::size_t bytes = 0;
    /// It has outlasted `wait` while its entity migrates, or waits for the store.
    bool is_extended = false;
  };

  struct shard_entry {
    std::unordered_map<std::string_view, activation_list::iterator> activations;
    std::list<buffered_message> messages;
    std::size_t message_bytes = 0;
    wake_time adopted_at = 0;
    /// It is running or draining here.
    bool is_local = false;
    /// It is in `crowded_`.
    bool is_crowded = false;
    time_point draining_since = never;
    /// Its inherited messages may be in transit until then.
    time_point receipt_deadline{};
  };

  struct counters {
    std::size_t states = 0;
    std::size_t unrecorded = 0;
    std::size_t messages = 0;
    /// Of the activations in the phase `active`.
    std::size_t active_bytes = 0;
    std::uint64_t rejected = 0;
  };

  [[nodiscard]] bool accepts_work(shard_id shard, time_point now);
  /// Delivers or rejects a message. Returns false if it has to be buffered.
  bool try_deliver(shard_id shard, entity_message& message, time_point now);
  /// Returns why nothing more is buffered for this shard.
  [[nodiscard]] std::optional<error> overflow_of(shard_id shard, std::size_t bytes) const;
  /// Removes the buffered messages for which `take` returns true, and returns their number.
  template <class Take>
  std::size_t unbuffer(shard_id shard, const Take& take);
  void deliver_buffered(shard_id shard, time_point now);
  void buffer(shard_id shard, std::list<buffered_message>::iterator before, entity_message message,
              time_point now);
  void inherit(shard_id shard, entity_message message, time_point now);
  /// Moves the inherited messages of a shard that has arrived to the front, or rejects them.
  void adopt_inherited(shard_id shard);
  /// Rejects them without an heir. Returns their number.
  std::size_t forward_inherited(shard_id shard, const member_ref* heir);
  /// Returns whether the shard can follow its inherited messages now.
  bool pass_on_inherited(shard_id shard, time_point now);
  [[nodiscard]] bool may_wait_longer(shard_id shard, const buffered_message& entry) const;
  void expire(time_point now);
  time_point expire_messages(shard_id shard, time_point now);
  /// Releases what is confirmed and fails what can wait no longer. Returns the next deadline.
  time_point expire_responses(shard_id shard, time_point now);

  void record_state(shard_id shard, activation& source, std::string state, time_point now);
  /// For `crash_guard`.
  void rewrite_record(const std::string& key, std::string record, time_point now);
  void set_bytes(activation& target, std::size_t bytes);
  void set_unrecorded(activation& target, bool is_unrecorded);
  void respond(shard_id shard, const activation& source, turn_output& output, time_point now);
  /// Releases the outputs whose changes the replicas have, and fails those that are due at `limit`.
  time_point release_replicated(shard_id shard, time_point limit);

  [[nodiscard]] activation_list& list_of(phase which) {
    return lists_[static_cast<std::size_t>(which)];
  }
  [[nodiscard]] std::size_t size() const;
  [[nodiscard]] activation_list::iterator find(const std::string& key);
  void enter(activation_list::iterator target, phase next, time_point deadline);
  activation_list::iterator create(shard_id shard, const std::string& key, time_point now);
  void make_room(shard_id shard, time_point now);
  void start(activation_list::iterator target, std::string state, time_point now,
             std::unique_ptr<detail::item_map> items = nullptr);
  void fence(const std::string& key, time_point now);
  /// Moves an activation on to a later phase of its passivation, unless it is there already.
  void passivate(activation_list::iterator target, phase next, time_point now);
  void remove(activation_list::iterator target, time_point now);
  void adopt(shard_id shard, time_point now);
  void try_handoff(shard_id shard, time_point now);
  void abandon_if_late(shard_id shard, time_point now);

  // activation_wakeups.cpp
  [[nodiscard]] wake_time wall(time_point now) const;
  void wake_due_entities(time_point now);
  /// Returns false if the entity needs an activation, and there is no room for it.
  bool try_wake(shard_id shard, const std::string& key, time_point now);
  void queue_wakeup(const activation& target);
  void wake_queued(std::deque<std::string>& keys, time_point now);
  void wake(shard_id shard, activation_list::iterator target, time_point now);
  /// Passivating it now would waste its load or its mark.
  [[nodiscard]] bool awaits_wakeup(const activation& target) const;
  /// Lets the guard see the record that an activation starts from.
  void guard_wakeup(shard_id shard, const std::string& key, std::string& record, time_point now);
  /// Forgets a distant reminder of an entity that is only in the store.
  void unload_wakeup(shard_id shard, const std::string& key, time_point now);
  /// A later wakeup counts as due `horizon` after the last tick.
  [[nodiscard]] time_point next_wakeup(duration horizon) const;

  // activation_effects.cpp
  /// Takes the message, unless it is to run or to wait.
  detail::receipt_table::step admit_call(shard_id shard, entity_message& message, time_point now);
  void note_inbox(const std::string& key);
  /// A durable message would have to wait for more than the entity's activation or mailbox.
  [[nodiscard]] bool is_blocked(const std::string& key);
  void deliver_durable(time_point now);
  void deliver_durable(const std::string& key, time_point now);
  std::size_t resume_messages(const std::optional<std::string>& key, time_point now);
  [[nodiscard]] std::vector<parked_entity> parked_messages() const;
  [[nodiscard]] time_point query_due(detail::store_lane lane) const;
  [[nodiscard]] time_point next_effect() const;
  [[nodiscard]] time_point next_timeout() const;

  // activation_loans.cpp
  /// A draining shard lends while it waits for an activation, which may wait for a transaction.
  [[nodiscard]] bool lends_while_draining(shard_id shard) const;
  /// Passes the loans of claimed shards on to their previous owners.
  void relay_loans(const member_ref& borrower, const detail::entity_notice& notice);
  void borrow(const member_ref& borrower, const detail::loan_ref& wanted, time_point now);
  void release_loan(const detail::loan_ref& released, time_point now);
  void advance_loans(time_point now);
  void advance_loan(const std::string& key, time_point now);
  void request_suspension(activation& target, duration waited, time_point now);
  void resume_after_loan(const std::string& key, std::optional<std::string> record, time_point now);

  const entity_config& config_;
  shard_placement& placement_;
  storage_queue& storage_;
  output_gate& gate_;
  entity_actions& actions_;
  /// By shard; empty without replicas.
  std::vector<output_gate::lane> replica_lanes_;
  wakeup_schedule wakeups_;
  wakeup_poller poller_;
  detail::wakeup_window window_;
  detail::receipt_table receipts_{config_};
  detail::inbox_table inboxes_;
  detail::inbox_scanner scanner_{config_};
  detail::backlog_guard backlog_{config_.inbox_max};
  query_lane lookups_;
  query_lane scans_;
  std::unordered_map<std::string, detail::entity_loan> loans_;
  /// Their grants wait for the store, or for other work of the entity.
  std::set<std::string> blocked_loans_;
  /// While there are any, the grants wait until `grants_due_`.
  std::size_t fresh_suspensions_ = 0;
  time_point grants_due_{};
  std::map<member_ref, std::vector<detail::loan_ref>> grants_;
  time_point next_loan_poll_ = never;
  std::map<member_ref, detail::entity_notice> notices_;
  detail::crash_guard guard_;
  /// Entities that were loaded for a wakeup, and those whose crash marks have become durable.
  std::deque<std::string> loaded_for_wakeup_;
  std::deque<std::string> marked_for_wakeup_;
  /// What `proceed` has to look at.
  bool may_wake_more_ = false;
  bool has_confirmations_ = false;
  random_source random_;
  std::vector<shard_entry> shards_;
  /// One for each phase, ordered by deadline.
  std::array<activation_list, 8> lists_;
  std::vector<activation_index> free_indexes_;
  /// Shards with messages that wait until there are fewer activations.
  std::deque<shard_id> crowded_;
  /// The number of the last recall, by origin.
  std::unordered_map<std::uint64_t, std::uint64_t> last_recalls_;
  counters counters_;
  time_point next_expiry_ = never;
  time_point hurry_at_ = never;
  time_point abandon_at_ = never;
  duration wall_offset_{};
  /// The first adoption of a shard.
  time_point hosting_since_ = never;
  time_point last_tick_{};
  time_point crowded_until_{};
};

} // namespace caf_gossip
