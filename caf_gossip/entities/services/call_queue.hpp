/// The open calls of one service or transaction, at the owner of their inbox. Rules:
/// docs/internals/protocol/call-queues.md.
///
/// A call stays in the store until its response commits, so memory has no arguments, and losing
/// this object loses nothing. Invariants:
/// * An attempt begins only after one query has marked its call, and found it still open.
/// * The mark of an attempt stays only if a host crashes.
/// * No attempt begins for a held call, or outside a running shard.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/call_attempt.hpp"
#include "caf_gossip/entities/effects/delivery_report.hpp"
#include "caf_gossip/entities/effects/inbox_evidence.hpp"
#include "caf_gossip/entities/effects/mark_queue.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/services/call_finder.hpp"
#include "caf_gossip/entities/services/call_report.hpp"
#include "caf_gossip/entities/services/call_schedule.hpp"
#include "caf_gossip/entities/services/response_writer.hpp"

namespace caf_gossip::detail {

/// Returns the idempotency key of a call: 32 hexadecimal digits, which no rename changes.
[[nodiscard]] std::string key_of_call(inbox_id call, const row_id& caller);

/// What the queues of one type share.
struct queue_context {
  const entity_config& config;
  entity_actions& actions;
  inbox_evidence& evidence;
  /// Calls count as delivered and parked messages too.
  delivery_report& deliveries;
  mark_queue marks{};
  /// Of committed responses.
  std::vector<row_id> receivers{};
  bool is_paused = false;
};

class call_queue {
public:
  /// `context` must outlive this object.
  call_queue(queue_context& context, const std::string& key);

  // -- the shard ----------------------------------------------------------------------------------

  /// The shard runs, and the inbox may have new calls.
  void note(time_point now);
  /// The shard runs, and an operator has changed the inbox. It ends all holds.
  void reread();
  /// No attempt of these calls begins before `until`. Returns the position of one in progress.
  [[nodiscard]] std::optional<std::int64_t> hold(std::span<const std::int64_t> positions,
                                                 time_point until, time_point now);
  void drain() { is_running_ = false; }
  /// Forgets all calls. Their attempts keep their slots.
  void release();

  // -- attempts -----------------------------------------------------------------------------------

  /// A response counts even after the timeout, because all attempts have the same key.
  void finish(const entity_action::start_call& call, attempt_outcome outcome, time_point now);
  void expire(time_point now);

  // -- the store ----------------------------------------------------------------------------------

  [[nodiscard]] time_point query_due() const;
  /// Adds marks to the context, which must go into the same query.
  void add_reads(std::vector<inbox_query>& reads, time_point now);
  /// One page for each read, or none after a failure.
  void on_pages(std::span<inbox_page> pages, time_point now);
  [[nodiscard]] response_writer& writer() { return writer_; }
  [[nodiscard]] const response_writer& writer() const { return writer_; }
  void committed(const write_result& result, time_point now);

  [[nodiscard]] const row_id& inbox() const { return inbox_; }
  [[nodiscard]] time_point next_timeout() const { return schedule_.next_timeout(); }
  /// Attempts run, or responses wait for their commit.
  [[nodiscard]] bool is_busy() const { return schedule_.taken_slots() + writer_.size() > 0; }
  [[nodiscard]] call_report report() const;

private:
  [[nodiscard]] bool may_start() const;
  [[nodiscard]] time_point search_due() const;
  [[nodiscard]] bool is_held(inbox_id call, time_point now) const;
  /// Returns false if the call has given its slot back.
  [[nodiscard]] bool admit(const call_attempt& attempt, time_point now);
  /// `page` is null after a failure.
  void start(const call_attempt& attempt, inbox_page* page, time_point now);
  void add_calls(const inbox_page& page, time_point now);
  void fail(inbox_id call, const std::string& text, bool is_crash, time_point now);
  void park(inbox_id call, const std::string& reason);
  /// `is_attempt`: stores the call as it would be after a crash.
  void store(inbox_id call, bool is_attempt);
  void complete(inbox_id call);

  queue_context& context_;
  const row_id inbox_;
  const call_settings settings_;
  call_finder finder_;
  call_schedule schedule_{settings_};
  response_writer writer_;
  /// By position.
  std::map<std::int64_t, time_point> held_until_;
  /// Only its counters are current.
  call_report report_;
  bool is_running_ = false;
  // The reads in flight, in this order.
  std::vector<call_attempt> starting_;
  std::vector<inbox_id> verifying_;
  bool is_searching_ = false;
  /// The page of the search may still have these calls.
  std::set<inbox_id> completed_since_search_;
};

} // namespace caf_gossip::detail
