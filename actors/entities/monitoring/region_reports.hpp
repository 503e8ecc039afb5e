/// What the activations of one entity type report, as events, log lines and statistics.
///
/// Thread-safe. `mutex_` is the last of all locks.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <caf/actor.hpp>

#include "actors/cluster/messages/messages.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entity_options.hpp"

namespace caf_gossip {

class region_reports {
public:
  /// Further entities are logged, but not counted.
  static constexpr std::size_t unreadable_max = 1000;
  /// Between two log lines about missed messages.
  static constexpr std::chrono::seconds log_interval{1};

  /// All references must outlive this object.
  region_reports(caf::actor_system& sys, const std::string& name, const entity_kind_type& type,
                 const entity_config& config)
      : system_(sys), name_(name), type_(type), config_(config) {}

  /// The manager publishes the statistics. Without it, nothing counts as dropped or missed.
  void set_manager(caf::actor manager);

  void publish(cluster_event event) const;
  /// Writes to the log, or else to standard error. The caller limits the rate.
  void warn_of_loss(const std::string& key, const std::string& text) const;
  /// Writes to standard error unless there is a log, for which the caller publishes an event.
  void print_loss(const std::string& text) const;
  /// Both write to the log.
  void warn(const std::string& text) const;
  /// The line has the trace id of this thread's `trace_scope`.
  void warn(const std::string& key, const std::string& text) const;
  void note_operator_action(const std::string& text) const;
  /// Returns "entity TYPE ID: ", for messages.
  [[nodiscard]] std::string label(const std::string& key) const;
  [[nodiscard]] std::string printed_id(const std::string& key) const;
  /// Returns the id as the routes of entities take it.
  [[nodiscard]] std::string formatted_id(const std::string& key) const;

  /// An activation has tried to read its record.
  void report_load(const std::string& key, state_type stored, const expected<void>& result);
  void clear_unreadable(const std::string& key);
  /// Returns nothing unless the last attempt to read the entity has failed.
  [[nodiscard]] std::string unreadable_reason(const std::string& key) const;
  void release(shard_id shard);

  /// Activations have terminated without their last states.
  void report_dropped_states(const std::vector<std::string>& keys, const std::string& reason);
  /// Returns their number since the last call.
  [[nodiscard]] std::size_t take_dropped_states() { return states_dropped_.exchange(0); }
  /// Messages were dropped without an error for their senders.
  void report_missed(const std::string& key, std::size_t count, const std::string& text);
  /// `payload` is that of the `work_report`.
  void report_interrupted(const std::string& key, std::string text,
                          const std::string& payload) const;
  /// Warns once for the type that a crash would interrupt work. `origin` has started the work.
  void note_unfinished_work(const std::string& key, const std::string& origin);
  /// Counts an event without a handler, and warns once for each signature.
  void note_skipped_event(const std::string& key, const std::string& signature);
  [[nodiscard]] std::uint64_t skipped_events() const { return skipped_events_; }
  /// An activation has serialized this many bytes after a message.
  void note_serialized(std::size_t bytes);

  void add_to(entity_census& stats) const;

private:
  caf::actor_system& system_;
  const std::string& name_;
  const entity_kind_type& type_;
  const entity_config& config_;

  mutable std::mutex mutex_;
  caf::actor manager_;
  /// The reasons, by entity id.
  std::map<std::string, std::string> unreadable_;
  std::uint64_t missed_ = 0;
  time_point next_log_{};
  /// The calls of `add_event` in the program's releases bound it.
  std::set<std::string> skipped_signatures_;
  std::atomic<std::uint64_t> skipped_events_ = 0;
  std::atomic<std::size_t> states_dropped_ = 0;
  /// Lets activations skip the lock.
  std::atomic<bool> has_unreadable_ = false;
  std::atomic<bool> has_costly_state_ = false;
  std::atomic<bool> has_unfinished_work_ = false;
};

} // namespace caf_gossip
