/// Runs this member's shards: delivers requests, commits turns, and hands draining shards over. It
/// passes each event that concerns several of its parts to them, in a fixed order.
///
/// Invariants:
/// * Messages are delivered only to an active activation in a running shard, in order of arrival.
/// * No change or response of a fenced activation has any effect.
/// * A shard is handed over only without activations and buffered responses.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/random.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/activation/activation_table.hpp"
#include "caf_gossip/entities/activation/failed_calls.hpp"
#include "caf_gossip/entities/activation/inbox_driver.hpp"
#include "caf_gossip/entities/activation/loan_table.hpp"
#include "caf_gossip/entities/activation/message_buffer.hpp"
#include "caf_gossip/entities/activation/wakeup_driver.hpp"
#include "caf_gossip/entities/activation/work_tally.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/placement/shard_placement.hpp"
#include "caf_gossip/entities/storage/storage_queue.hpp"
#include "caf_gossip/entities/turn/output_gate.hpp"

namespace caf_gossip::detail {

/// `entity_core` explains the inputs.
class shard_host {
public:
  /// All references must outlive this object. `seed` is the source of the tags.
  shard_host(const entity_config& config, shard_placement& placement, storage_queue& storage,
             output_gate& gate, entity_actions& actions, std::uint64_t seed,
             const std::shared_ptr<host_wakeups>& host);

  [[nodiscard]] activation_table& table() { return table_; }
  [[nodiscard]] const activation_table& table() const { return table_; }
  [[nodiscard]] message_buffer& buffer() { return buffer_; }
  [[nodiscard]] const message_buffer& buffer() const { return buffer_; }
  [[nodiscard]] wakeup_driver& wakeups() { return wakeups_; }
  [[nodiscard]] inbox_driver& inboxes() { return inboxes_; }
  [[nodiscard]] const inbox_driver& inboxes() const { return inboxes_; }
  [[nodiscard]] loan_table& loans() { return loans_; }

  /// Buffers a message until its entity is active here, or its origin recalls it.
  void receive(entity_message message, time_point now);
  void receive(const member_ref& from, const entity_notice& notice, time_point now);
  /// Returns false unless the recall with this number was the buffer's.
  bool inherited_received(std::uint64_t number, time_point now);

  void commit(const std::string& key, turn_result& result, time_point now);
  void retire(const std::string& key, time_point now) {
    table_.passivate(table_.find(key), phase::evicting, now);
  }
  void passivate_if_idle(const std::string& key, time_point now) {
    if (table_.contains(key))
      table_.passivate(table_.find(key), phase::idling, now);
  }
  [[nodiscard]] bool cancel_passivation(const std::string& key, time_point now);
  void reaped(const std::string& key, std::vector<entity_message> unread, time_point now);
  [[nodiscard]] bool restart(const std::string& key, std::vector<entity_message>& unread,
                             time_point now);

  void wakeup_started(const std::string& key, time_point now) {
    wakeups_.wakeup_started(key, now);
    inboxes_.started(*table_.find(key), now);
  }
  void rescan(time_point now) {
    wakeups_.rescan();
    inboxes_.rescan(now);
  }
  void set_wakeups_paused(bool is_paused) {
    wakeups_.set_paused(is_paused);
    inboxes_.inboxes().set_paused(is_paused);
    inboxes_.calls().set_paused(is_paused);
  }
  std::size_t resume_parked(const std::optional<std::string>& key, time_point now);
  [[nodiscard]] std::vector<parked_entity> parked() const;
  [[nodiscard]] std::vector<parked_entity> parked_by_crashes() const {
    return wakeups_.guard().parked();
  }

  [[nodiscard]] work_tally& work() { return work_; }

  void queried(store_lane lane, expected<effect_rows> rows, time_point now);

  void apply(storage_progress progress, time_point now);
  /// The placement has advanced a shard. Returns whether it has begun to run or to drain.
  bool update_shard(shard_id shard, time_point now);

  /// After each input: starts the work that has become possible, and keeps the limit of bytes.
  void proceed(time_point now);
  /// Then: sends the notices, and requests the queries that are due.
  void dispatch(time_point now);
  void tick(time_point now);
  [[nodiscard]] time_point next_deadline() const;
  [[nodiscard]] time_point next_work() const;
  void add_to(entity_census& stats) const;

private:
  using phase = activation_phase;

  struct shard_lanes {
    output_gate::lane replicas;
    failed_calls failed;
  };

  [[nodiscard]] error lost_shard_error() const;
  /// Delivers or rejects a message. Returns false if it has to be buffered.
  bool try_deliver(shard_id shard, entity_message& message, time_point now);
  /// Takes the message, unless it is to run or to wait.
  receipt_table::step admit_call(shard_id shard, entity_message& message, time_point now);
  void deliver_buffered(shard_id shard, time_point now);
  void respond(shard_id shard, const activation& source, turn_output& output, time_point now);
  /// Releases the outputs whose changes the replicas have, and fails those that are due at `limit`.
  time_point release_replicated(shard_id shard, time_point limit);
  time_point release_failed(shard_id shard, time_point limit);
  void send_reports(shard_id shard, const std::string& key, turn_effects& effects);
  void remove(activation_ref target, time_point now);
  void adopt(shard_id shard, time_point now);
  void try_handoff(shard_id shard, time_point now);
  void pass_unblocked(time_point now);
  void expire(time_point now);
  /// Releases what is confirmed and fails what can wait no longer. Returns the next deadline.
  time_point expire_responses(shard_id shard, time_point now);
  [[nodiscard]] time_point next_expiry() const;
  [[nodiscard]] time_point next_timeout() const;

  const entity_config& config_;
  shard_placement& placement_;
  storage_queue& storage_;
  output_gate& gate_;
  entity_actions& actions_;
  /// By shard; empty without replicas and effects.
  std::vector<shard_lanes> lanes_;
  /// By shard.
  std::vector<time_point> draining_since_;
  random_source random_;
  activation_table table_;
  message_buffer buffer_;
  inbox_driver inboxes_;
  wakeup_driver wakeups_;
  loan_table loans_;
  work_tally work_;
  time_point next_expiry_ = never;
};

} // namespace caf_gossip::detail
