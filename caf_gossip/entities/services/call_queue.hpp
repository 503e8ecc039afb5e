/// The open calls of one service or transaction, at the owner of their inbox. Rules:
/// docs/internals/protocol/call-queues.md.
///
/// A call stays in the store until its response commits, so losing this object loses nothing.
/// Invariants:
/// * An attempt begins only after one query has marked its call, and found it still open. The
///   exception is a new call to a service that is not withdrawable: the page that finds it can
///   start it, or cache it. No call that this owner has adopted is new, so poison gets its marks.
/// * A cached call has had no attempt here. Since its read, no operator has intervened, and the
///   shard has not been released.
/// * The mark of an attempt stays only if a host crashes.
/// * No attempt begins for a held, leased or withdrawn call, during a pause, without a permit, or
///   outside a running shard.
/// * After its release, a queue has only the calls that it has leased: their attempts run here, or
///   their responses wait for the store.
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

#include "caf_gossip/base/random.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/call_attempt.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/inbox/delivery_report.hpp"
#include "caf_gossip/entities/inbox/inbox_evidence.hpp"
#include "caf_gossip/entities/inbox/mark_queue.hpp"
#include "caf_gossip/entities/services/call_cache.hpp"
#include "caf_gossip/entities/services/call_finder.hpp"
#include "caf_gossip/entities/services/call_pacer.hpp"
#include "caf_gossip/entities/services/call_report.hpp"
#include "caf_gossip/entities/services/call_schedule.hpp"
#include "caf_gossip/entities/services/call_withdrawals.hpp"
#include "caf_gossip/entities/services/response_writer.hpp"
#include "caf_gossip/entities/services/saturation_meter.hpp"
#include "caf_gossip/entities/services/start_permit.hpp"
#include "caf_gossip/entities/services/stored_wait.hpp"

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
  random_source& random;
  mark_queue marks{};
  /// Of committed responses.
  std::vector<row_id> receivers{};
  bool is_paused = false;
  /// As in `entity_view`.
  duration wall_offset{};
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
  /// No attempt of these calls begins before `until`. Returns the position of one in progress,
  /// or 0 while a service does not know its leases yet.
  [[nodiscard]] std::optional<std::int64_t> hold(std::span<const std::int64_t> positions,
                                                 time_point until, time_point now);
  /// Begins no further attempt. A service marks its calls in progress with a lease.
  void drain(time_point now);
  [[nodiscard]] bool delays_handoff(duration draining_for) const;
  /// A service forgets the other calls, and a transaction all. Their attempts keep their slots.
  void release();
  /// The shard is released, and calls are still in progress here.
  [[nodiscard]] bool holds_leases() const { return is_released_ && !schedule_.calls().empty(); }
  /// Lets the next owner repeat these calls.
  void give_up_leases();

  // -- attempts -----------------------------------------------------------------------------------

  /// A response counts even after the timeout, because all attempts have the same key.
  void finish(const entity_action::start_call& call, attempt_outcome outcome, time_point now);
  /// After each input: ends the attempts that have timed out, and starts cached calls.
  void dispatch(time_point now);

  // -- the store ----------------------------------------------------------------------------------

  [[nodiscard]] time_point query_due() const;
  /// These two precede `add_reads` and `on_pages`. A type with a service has only one queue.
  void add_lease_calls(std::vector<lease_call>& calls, time_point now);
  void on_lease_calls(const expected<effect_rows>& rows, time_point now);
  [[nodiscard]] bool has_unwritten_pause() const { return permit_.has_unwritten_pause(); }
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
  [[nodiscard]] service_delay delay(time_point now) const;
  /// Omits the positions without an open call here.
  void add_plans(std::span<const std::int64_t> positions, std::vector<planned_attempt>& plans,
                 time_point now) const;

private:
  [[nodiscard]] bool is_service() const { return context_.config.service.has_value(); }
  void run();
  [[nodiscard]] bool may_start() const;
  [[nodiscard]] bool has_permit(time_point now) const;
  /// The earliest start that the pacer and the permit leave to any call.
  [[nodiscard]] time_point next_paced_start() const;
  [[nodiscard]] bool may_refuse() const;
  [[nodiscard]] time_point search_due() const;
  [[nodiscard]] time_point lease_check_due() const;
  [[nodiscard]] bool is_held(inbox_id call, time_point now) const;
  /// Returns false if the call has given its slot back.
  [[nodiscard]] bool admit(const call_attempt& attempt, time_point now);
  /// `page` is null after a failure.
  void start(const call_attempt& attempt, inbox_page* page, time_point now);
  /// The call whose attempt may begin now, if that needs no mark.
  [[nodiscard]] std::optional<inbox_id> next_call(time_point now) const;
  /// Each of these calls starts, is cached, or waits for its mark.
  void start_new_calls(std::span<inbox_message* const> calls, time_point now);
  void start_cached_calls(time_point now);
  /// For the `next_call`.
  void start_unmarked(inbox_message call, time_point now);
  void measure_saturation(time_point now);
  void begin(const call_attempt& attempt, inbox_message call, time_point now);
  /// For a response in doubt.
  void verify(inbox_id row, bool is_open);
  void add_calls(inbox_page& page, time_point now);
  void add_call(const inbox_message& message, bool may_be_leased, time_point now);
  void check_lease(inbox_id call, const inbox_page& page, time_point now);
  void forget_calls_not_in_progress();
  void throttle(const call_attempt& attempt, const attempt_outcome& outcome, time_point now);
  void end_pause();
  void fail(inbox_id call, const std::string& text, bool is_crash, time_point now);
  void park(inbox_id call, const std::string& reason);
  /// `is_attempt`: stores the call as it would be after a crash.
  void store(inbox_id call, bool is_attempt, stored_wait wait = {});
  /// `caller` is empty for a withdrawal.
  void complete(inbox_id row, row_id caller);

  queue_context& context_;
  const row_id inbox_;
  const call_settings settings_;
  call_finder finder_;
  call_schedule schedule_{settings_};
  call_pacer pacer_{settings_.calls_per_second};
  start_permit permit_{context_.config, context_.random};
  call_cache cache_;
  saturation_meter saturation_;
  response_writer writer_;
  /// Stays empty unless the queue belongs to a service.
  call_withdrawals withdrawals_{finder_, schedule_, writer_, context_.config.shards,
                                settings_.calls_max};
  /// By position.
  std::map<std::int64_t, time_point> held_until_;
  /// Only its counters are current.
  call_report report_;
  bool is_running_ = false;
  bool is_released_ = false;
  /// The store keeps a `stored_wait`.
  bool has_details_ = false;
  /// The search has reached the end of the queue, or `calls_max`.
  bool knows_leases_ = false;
  /// A page of the search has reached the end of the queue, and no operator has intervened since.
  /// So an unknown call in a later page is new, and no operator has removed it.
  bool is_caught_up_ = false;
  time_point leases_checked_at_{};
  time_point queried_at_{};
  // The reads in flight, in this order.
  std::vector<call_attempt> starting_;
  std::vector<inbox_id> verifying_;
  std::vector<inbox_id> checking_leases_;
  bool is_searching_ = false;
  /// The page of the search may still have these calls.
  std::set<inbox_id> completed_since_search_;
};

} // namespace caf_gossip::detail
