/// Finds the receivers whose inbox is full, at the host of their senders. So the limit also holds
/// while a receiver has no host. Waiting and parked messages have separate limits.
///
/// An inbox is counted about each sixteenth of the limit, and then regularly while it is full. A
/// count ends at the limit.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <map>
#include <set>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/effect_query.hpp"
#include "caf_gossip/entities/inbox/inbox_counter.hpp"

namespace caf_gossip::detail {

class backlog_guard {
public:
  static constexpr std::chrono::milliseconds recount_interval{500};
  /// An inbox may have this many parked messages, or `inbox_max` if that is more.
  static constexpr std::size_t parked_limit_min = 100'000;
  /// Further receivers are sampled by their next message.
  static constexpr std::size_t sampled_max = 10'000;

  explicit backlog_guard(std::size_t inbox_max)
      : inbox_max_(inbox_max), parked_max_(std::max(inbox_max, parked_limit_min)) {}

  /// After the commit of a message.
  void note_sent(const row_id& receiver);
  /// Fails with `limit_reached` if the inbox is full.
  [[nodiscard]] expected<void> admit(const row_id& receiver) const;

  [[nodiscard]] time_point next_deadline() const;
  void fill(effect_query& query, time_point now);
  void finish(const expected<effect_rows>& rows, time_point now);

private:
  const std::size_t inbox_max_;
  const std::size_t parked_max_;
  /// Since the last sample, by the hash of the receiver.
  std::vector<std::size_t> sent_;
  /// Their next count has not begun.
  std::set<row_id> sampled_;
  /// The receivers in `counter_`.
  std::set<row_id> counting_;
  inbox_counter counter_;
  std::map<row_id, inbox_size> full_;
  time_point next_recount_{};
  time_point paused_until_{};
  /// Of the query in flight, if it counts for this object.
  time_point sent_at_ = never;
};

} // namespace caf_gossip::detail
