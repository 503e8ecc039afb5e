#include "caf_gossip/entities/inbox/inbox_counter.hpp"

#include <algorithm>
#include <cassert>

namespace caf_gossip::detail {

void inbox_counter::fill(effect_query& query, time_point now) {
  constexpr std::size_t rows_per_inbox_min = 16; // Most inboxes then need one page.
  assert(in_flight_ == 0);
  in_flight_ = std::min(queued_.size(), budget_.rows() / rows_per_inbox_min);
  offset_ = query.counted.size();
  sent_at_ = now;
  for (std::size_t index = 0; index < in_flight_; ++index)
    query.counted.push_back({queued_[index].receiver, queued_[index].sum.resume_after.value_or(0),
                             budget_.rows() / in_flight_});
}

std::vector<inbox_tally> inbox_counter::finish(const expected<effect_rows>& rows, time_point now) {
  const auto count = std::exchange(in_flight_, 0);
  if (count == 0)
    return {};
  if (!rows || rows->count_failure) {
    budget_.failed();
    return {};
  }
  assert(offset_ + count <= rows->counted.size());
  std::vector<inbox_tally> tallies;
  bool was_limited = queued_.size() > count;
  for (std::size_t index = 0; index < count; ++index, queued_.pop_front()) {
    const auto& page = rows->counted[offset_ + index];
    auto& tally = tallies.emplace_back(std::move(queued_.front()));
    tally.last_page = page.size;
    tally.sum.size.waiting += page.size.waiting;
    tally.sum.size.parked += page.size.parked;
    tally.sum.resume_after = page.resume_after;
    if (is_sent_earlier(page.oldest_sent_at, tally.sum.oldest_sent_at))
      tally.sum.oldest_sent_at = page.oldest_sent_at;
    was_limited |= page.resume_after.has_value();
  }
  budget_.succeeded(now - sent_at_, was_limited);
  return tallies;
}

} // namespace caf_gossip::detail
