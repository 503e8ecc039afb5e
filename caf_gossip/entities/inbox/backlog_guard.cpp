#include "caf_gossip/entities/inbox/backlog_guard.hpp"

#include <string>
#include <utility>

#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"
#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip::detail {

void backlog_guard::note_sent(const row_id& receiver) {
  sent_.resize(shard_count);
  if (auto& count = sent_[shard_of(receiver.key + receiver.type, shard_count)];
      ++count >= inbox_max_ / 16 && sampled_.size() + counting_.size() < sampled_max) {
    count = 0;
    sampled_.insert(receiver);
  }
}

expected<void> backlog_guard::admit(const row_id& receiver) const {
  const auto full = full_.find(receiver);
  if (full == full_.end())
    return {};
  if (receiver.type == feed_receiver_type)
    return fail(errc::limit_reached, "too many events wait to be numbered; inbox_max is "
                                         + std::to_string(inbox_max_)
                                         + "; look for errors of the event feed in the log");
  const auto inbox = "the inbox of the receiver of type " + in_quotes(receiver.type);
  if (full->second.waiting >= inbox_max_)
    return fail(errc::limit_reached,
                inbox + " is full; inbox_max is " + std::to_string(inbox_max_));
  return fail(errc::limit_reached, inbox + " has reached the limit of "
                                       + std::to_string(parked_max_)
                                       + " parked messages; retry or discard them with gossipctl");
}

time_point backlog_guard::next_deadline() const {
  if (!sampled_.empty() || !counting_.empty())
    return paused_until_;
  return full_.empty() ? never : next_recount_;
}

void backlog_guard::fill(effect_query& query, time_point now) {
  if (now < paused_until_)
    return;
  const auto begin_count = [this](const row_id& receiver) {
    const bool is_new = counting_.insert(receiver).second;
    if (is_new)
      counter_.add({receiver});
    return is_new;
  };
  std::erase_if(sampled_, begin_count);
  if (now >= next_recount_) {
    for (const auto& [receiver, size] : full_)
      begin_count(receiver);
    next_recount_ = now + recount_interval;
  }
  counter_.fill(query, now);
  sent_at_ = counter_.empty() ? never : now;
}

void backlog_guard::finish(const expected<effect_rows>& rows, time_point now) {
  const auto sent_at = std::exchange(sent_at_, never);
  if (sent_at == never)
    return;
  if (!rows || rows->count_failure)
    paused_until_ = now + recount_interval;
  bool is_recount_unfinished = false;
  for (auto& tally : counter_.finish(rows, now)) {
    const auto size = tally.sum.size;
    if (size.waiting >= inbox_max_ || size.parked >= parked_max_) {
      full_[tally.receiver] = size;
    } else if (tally.sum.resume_after) {
      is_recount_unfinished |= full_.contains(tally.receiver);
      counter_.add(std::move(tally));
      continue;
    } else {
      full_.erase(tally.receiver);
    }
    counting_.erase(tally.receiver);
  }
  if (is_recount_unfinished) // Recounts take a tenth of the time.
    next_recount_ += 10 * std::min<duration>(now - sent_at, page_budget::target);
}

} // namespace caf_gossip::detail
