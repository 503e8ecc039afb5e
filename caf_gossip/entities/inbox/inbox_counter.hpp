/// Counts inboxes of any length with bounded queries. The inboxes take turns, and a failed query is
/// repeated from the same place.
#pragma once

#include <cstddef>
#include <deque>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/effect_query.hpp"
#include "caf_gossip/entities/inbox/page_budget.hpp"

namespace caf_gossip::detail {

/// What has been counted of one inbox.
struct inbox_tally {
  row_id receiver;
  /// The sum of its pages. `resume_after` is empty once the end was reached.
  inbox_count sum{};
  inbox_size last_page{};
};

class inbox_counter {
public:
  /// Queues a new inbox, or one that `finish` has returned incomplete.
  void add(inbox_tally tally) { queued_.push_back(std::move(tally)); }
  [[nodiscard]] bool empty() const { return queued_.empty(); }

  /// Appends to `query.counted`.
  void fill(effect_query& query, time_point now);
  /// Removes and returns the inboxes of that query, each with one more page; none if it has failed.
  [[nodiscard]] std::vector<inbox_tally> finish(const expected<effect_rows>& rows, time_point now);

private:
  /// The first `in_flight_` are in the query, from the index `offset_` on.
  std::deque<inbox_tally> queued_;
  std::size_t in_flight_ = 0;
  std::size_t offset_ = 0;
  time_point sent_at_{};
  page_budget budget_;
};

} // namespace caf_gossip::detail
