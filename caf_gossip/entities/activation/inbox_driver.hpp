/// Connects the receipts, the inboxes, the call queues, their scanner, the response probe and the
/// backlog guard to the store's query lanes, and delivers durable messages to activations.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/random.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/activation/activation_table.hpp"
#include "caf_gossip/entities/activation/wakeup_window.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/host_wakeups.hpp"
#include "caf_gossip/entities/inbox/backlog_guard.hpp"
#include "caf_gossip/entities/inbox/inbox_scanner.hpp"
#include "caf_gossip/entities/inbox/inbox_table.hpp"
#include "caf_gossip/entities/inbox/response_probe.hpp"
#include "caf_gossip/entities/keyed/receipt_table.hpp"
#include "caf_gossip/entities/placement/shard_placement.hpp"
#include "caf_gossip/entities/services/call_table.hpp"
#include "caf_gossip/entities/storage/outage_backoff.hpp"
#include "caf_gossip/entities/storage/storage_queue.hpp"

namespace caf_gossip::detail {

class inbox_driver {
public:
  /// All references must outlive this object.
  inbox_driver(const entity_config& config, shard_placement& placement, storage_queue& storage,
               entity_actions& actions, activation_table& table, random_source& random,
               const std::shared_ptr<host_wakeups>& host);

  [[nodiscard]] receipt_table& receipts() { return receipts_; }
  [[nodiscard]] inbox_table& inboxes() { return inboxes_; }
  [[nodiscard]] response_probe& responses() { return responses_; }
  [[nodiscard]] call_table& calls() { return calls_; }
  [[nodiscard]] const call_table& calls() const { return calls_; }
  [[nodiscard]] expected<void> admit_durable(const std::string& sender,
                                             const row_id& receiver) const;
  void note_sent(std::vector<row_id> receivers);
  void failed_to_start(const std::string& key, const error& reason, time_point now) {
    if (inboxes_.is_running(key))
      inboxes_.handled(key, reason, delay_reason::receiver_unavailable, now);
  }
  void started(const activation& source, time_point now) { window_.started(source.index, now); }
  void handled(const activation& source, const turn_result& result, time_point now);
  void deactivating(const activation& source, time_point now);
  void reread(const std::string& key, time_point now);
  [[nodiscard]] std::optional<std::int64_t> hold(const std::string& key,
                                                 std::span<const std::int64_t> calls,
                                                 time_point until, time_point now);
  [[nodiscard]] const delivery_report& report() const { return inboxes_.report(); }
  [[nodiscard]] bool has_work(const std::string& key) const { return inboxes_.has_work(key); }
  [[nodiscard]] const inbox_backlog& backlog() const { return scanner_.backlog(); }
  [[nodiscard]] inbox_evidence& crash_evidence() { return inboxes_.evidence(); }
  /// A leave waits for this, because a mark that stays looks like a crash.
  [[nodiscard]] bool is_writing_marks() const {
    return (inboxes_.has_unwritten_marks() || calls_.has_unwritten_marks())
           && !queries_[query_index_of(store_lane::lookup)].is_failing;
  }
  std::size_t resume_messages(const std::optional<std::string>& key, time_point now);
  [[nodiscard]] std::vector<parked_entity> parked_messages() const;

  void hinted(const std::vector<std::string>& keys, time_point now);
  void rescan(time_point now) { scanner_.expect_messages(now); }
  void adopt(shard_id shard, time_point now) { scanner_.adopt(shard, now); }
  void drain(shard_id shard, time_point now) {
    scanner_.release(shard);
    responses_.release(shard);
    calls_.drain(shard, now);
  }
  void release(shard_id shard, time_point now) {
    inboxes_.release(shard, now);
    calls_.release(shard);
  }
  /// Takes the receivers out of `progress`.
  void apply(storage_progress& progress, time_point now);

  /// After each input: the first delivers the messages that can run, and the second offers the
  /// lanes.
  void deliver_durable(time_point now);
  void dispatch(time_point now);
  [[nodiscard]] effect_query take_query(store_lane lane, time_point now);
  /// Returns the shards whose keyed requests have a new verdict.
  [[nodiscard]] std::set<shard_id> queried(store_lane lane, expected<effect_rows>& rows,
                                           time_point now);

  [[nodiscard]] time_point next_deadline() const;
  [[nodiscard]] time_point next_work() const;

private:
  struct query_lane {
    /// It is offered, or in flight.
    bool is_busy = false;
    bool is_failing = false;
    outage_backoff backoff;
  };

  [[nodiscard]] bool runs_here(const std::string& key) const;
  void note_inbox(const std::string& key, inbox_table::source origin, time_point now);
  void deliver(const inbox_table::ready_inbox& inbox, bool is_paced, time_point now);
  [[nodiscard]] static std::size_t query_index_of(store_lane lane) {
    return index_of(lane) - index_of(store_lane::receipt);
  }
  [[nodiscard]] time_point query_due(store_lane lane) const;

  const entity_config& config_;
  shard_placement& placement_;
  storage_queue& storage_;
  entity_actions& actions_;
  activation_table& table_;
  random_source& random_;
  /// Paces the first messages of the rounds.
  wakeup_window window_;
  receipt_table receipts_{config_};
  inbox_table inboxes_;
  response_probe responses_{config_, inboxes_};
  call_table calls_{config_, actions_, inboxes_.evidence(), inboxes_.report(), random_};
  inbox_scanner scanner_{config_};
  backlog_guard backlog_{config_.inbox_max};
  /// By `query_index_of`. Each lane fails and backs off by itself.
  std::array<query_lane, 3> queries_;
};

} // namespace caf_gossip::detail
