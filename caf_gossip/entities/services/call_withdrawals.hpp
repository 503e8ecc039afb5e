/// Applies the withdrawals in the queue of a service. Rules:
/// docs/internals/protocol/call-queues.md.
///
/// A withdrawal is a row behind its call, from the same sender. Its states:
///
///     unmatched -> matched       a page has its call
///     matched   -> obsolete      the call is consumed, with a response or a refusal
///     unmatched -> obsolete      a later pass lacks the call
///
/// Invariants:
/// * A withdrawal is consumed only after its call, so losing this object loses nothing.
/// * A call that is being refused is not in the schedule, so no attempt of it begins.
/// * A refusal denies all attempts only if its call `is_withdrawable`, and only if it commits while
///   that call has never had a mark.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <unordered_map>
#include <vector>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/services/call_finder.hpp"
#include "caf_gossip/entities/services/call_schedule.hpp"
#include "caf_gossip/entities/services/response_writer.hpp"

namespace caf_gossip::detail {

/// Each attempt of a withdrawable call makes this true.
[[nodiscard]] bool has_had_mark(const inbox_message& call);
[[nodiscard]] bool is_withdrawable(const inbox_message& call);

class call_withdrawals {
public:
  /// No call is read for its refusal while so many responses wait for the store.
  static constexpr std::size_t refusals_max = 256;

  /// The parts of the queue, which must outlive this object.
  call_withdrawals(call_finder& finder, call_schedule& schedule, response_writer& writer,
                   std::size_t shards, std::size_t unmatched_max)
      : finder_(finder),
        schedule_(schedule),
        writer_(writer),
        shards_(shards),
        unmatched_max_(unmatched_max) {}

  /// For each row that the finder reads. Returns whether the row is a call for the schedule.
  [[nodiscard]] bool on_row(const inbox_message& row, time_point now);
  /// After `call_finder::on_page`, with its result.
  void on_page(bool ends_whole_pass);
  /// For a call without a running attempt. If it is withdrawn, it leaves the schedule.
  bool maybe_refuse(inbox_id call);
  /// A call or a withdrawal has left the store.
  void erase(inbox_id row);
  /// The writer has dropped the response for this row, which is still in the store.
  void retry(inbox_id row);
  /// The reads in flight still get their pages.
  void clear();

  [[nodiscard]] bool has_reads() const { return !due_.empty() && writer_.size() < refusals_max; }
  void add_reads(const row_id& queue, std::vector<inbox_query>& reads);
  /// Takes its pages from the end of `pages`, which is empty after a failure, and returns the rest.
  [[nodiscard]] std::span<inbox_page> take_pages(std::span<inbox_page> pages);

  /// How often `unmatched_max` has left a withdrawal for the next generation.
  [[nodiscard]] std::uint64_t overflows() const { return overflows_; }

private:
  /// Of a sender's key and the number of its request.
  using request_hash = std::uint64_t;

  struct known_call {
    request_hash request = 0;
    /// See `queued_call::generation`.
    std::uint32_t generation = 0;
  };

  void add_withdrawal(inbox_id row, request_hash request, time_point now);
  void refuse_unless_running(inbox_id call);
  void add_refusal(const inbox_message& call, bool has_details);
  void consume_withdrawals(request_hash request);

  call_finder& finder_;
  call_schedule& schedule_;
  response_writer& writer_;
  const std::size_t shards_;
  const std::size_t unmatched_max_;

  /// With the parked calls.
  std::map<inbox_id, known_call> calls_;
  std::unordered_map<request_hash, inbox_id> call_of_request_;
  /// The rows of the matched and unmatched withdrawals.
  std::map<request_hash, std::set<inbox_id>> withdrawals_;
  /// With the pass that has found them.
  std::map<request_hash, std::uint64_t> unmatched_;
  /// The calls that are being refused. Each is due, being read, or in the writer.
  std::set<inbox_id> refusing_;
  std::set<inbox_id> due_;
  std::vector<inbox_id> reading_;
  /// The withdrawals in the writer.
  std::set<inbox_id> obsolete_;
  std::uint64_t overflows_ = 0;
};

} // namespace caf_gossip::detail
