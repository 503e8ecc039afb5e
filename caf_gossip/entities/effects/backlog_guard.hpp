/// Finds the receivers whose inbox is full, at the host of their senders. So the limit also holds
/// while a receiver has no host.
///
/// An inbox is counted about each sixteenth of the limit, and then regularly while it is full.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <set>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/effect_query.hpp"
#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip::detail {

class backlog_guard {
public:
  static constexpr std::chrono::milliseconds recount_interval{500};

  explicit backlog_guard(std::size_t inbox_max) : inbox_max_(inbox_max) {}

  /// After the commit of a message.
  void note_sent(const row_id& receiver) {
    sent_.resize(shard_count);
    if (auto& count = sent_[shard_of(receiver.key + receiver.type, shard_count)];
        ++count >= inbox_max_ / 16) {
      count = 0;
      sampled_.insert(receiver);
    }
  }
  [[nodiscard]] bool is_full(const row_id& receiver) const { return full_.contains(receiver); }

  [[nodiscard]] time_point next_deadline() const {
    if (!sampled_.empty())
      return {};
    return full_.empty() ? never : next_recount_;
  }
  void fill(effect_query& query, time_point now) {
    if (now >= next_recount_) {
      sampled_.insert(full_.begin(), full_.end());
      next_recount_ = now + recount_interval;
    }
    in_flight_.assign(sampled_.begin(), sampled_.end());
    sampled_.clear();
    query.counted = in_flight_;
  }
  void finish(const expected<effect_rows>& rows) {
    for (std::size_t index = 0; rows && index < in_flight_.size(); ++index)
      if (const auto [waiting, parked] = rows->counted[index]; waiting + parked >= inbox_max_)
        full_.insert(in_flight_[index]);
      else
        full_.erase(in_flight_[index]);
  }

private:
  const std::size_t inbox_max_;
  /// Since the last sample, by the hash of the receiver.
  std::vector<std::size_t> sent_;
  std::set<row_id> sampled_;
  std::vector<row_id> in_flight_;
  std::set<row_id> full_;
  time_point next_recount_{};
};

} // namespace caf_gossip::detail
