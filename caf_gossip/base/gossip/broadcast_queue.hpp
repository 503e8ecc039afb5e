/// The updates that a node still has to send: how often, when, and to how many peers (SWIM 4.1).
///
/// A node sends every update a limited number of times, those with the fewest transmissions first.
/// An update that it receives from another node counts as sent once more, because then others send
/// it too (Demers et al. 1987: feedback).
#pragma once

#include <algorithm>
#include <bit>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <utility>

#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/time.hpp"

namespace caf_gossip {

/// Returns how often one node sends one update in a cluster of `members`, itself included:
/// `factor` * ceil(log2(members + 1)), at least 1.
[[nodiscard]] inline std::uint32_t transmissions_of(std::uint32_t factor, std::size_t members) {
  // bit_width(n) = ceil(log2(n + 1)).
  return std::max(factor * static_cast<std::uint32_t>(std::bit_width(members)), 1U);
}

/// Which of two updates with the same number of transmissions goes first.
enum class broadcast_order : std::uint8_t { oldest_first, newest_first };

template <class Key, broadcast_order Order = broadcast_order::oldest_first>
class broadcast_queue {
public:
  /// Adds an update, or sets its transmissions to 0.
  void add(const Key& what) {
    const auto [at, is_new] = ranks_.try_emplace(what);
    if (!is_new)
      order_.erase(at->second);
    at->second = {0, Order == broadcast_order::oldest_first ? ++last_number_ : --last_number_};
    order_.emplace(at->second, what);
    booked_.erase(what);
  }

  /// Another node has sent the same update. Does nothing when it is not in the queue.
  void heard_again(const Key& what, std::uint32_t limit) { move(what, 1, limit); }

  /// Calls `visit` with the updates and their transmissions, those with the fewest first, until it
  /// returns false.
  template <class Visit>
  void visit(const Visit& visit) const {
    for (const auto& [position, what] : order_)
      if (!visit(what, position.first))
        return;
  }

  /// Counts one transmission, which takes effect with the next `settle`.
  void book(const Key& what) { ++booked_[what]; }

  /// Applies the booked transmissions. Removes the updates that were sent `limit` times or more.
  void settle(std::uint32_t limit) {
    for (const auto& [what, times] : std::exchange(booked_, {}))
      move(what, times, limit);
  }

  /// Removes the last update of the queue, which is not empty. Returns whether it was ever sent.
  bool drop_last() {
    const auto last = std::prev(order_.end());
    const bool was_sent = last->first.first > 0;
    ranks_.erase(last->second);
    booked_.erase(last->second);
    order_.erase(last);
    return was_sent;
  }

  void clear() {
    ranks_.clear();
    order_.clear();
    booked_.clear();
  }

  [[nodiscard]] std::size_t size() const { return ranks_.size(); }
  [[nodiscard]] bool empty() const { return ranks_.empty(); }
  [[nodiscard]] bool contains(const Key& what) const { return ranks_.contains(what); }
  /// Tells whether there is an update that this node has not sent to any peer.
  [[nodiscard]] bool has_untransmitted() const {
    return !order_.empty() && order_.begin()->first.first == 0;
  }

private:
  /// The number of transmissions, and a number that keeps the order of arrival.
  using rank = std::pair<std::uint32_t, std::uint64_t>;

  void move(const Key& what, std::uint32_t more, std::uint32_t limit) {
    const auto found = ranks_.find(what);
    if (found == ranks_.end())
      return;
    order_.erase(found->second);
    found->second.first += more;
    if (found->second.first >= limit)
      ranks_.erase(found);
    else
      order_.emplace(found->second, what);
  }

  std::map<Key, rank> ranks_;
  std::map<rank, Key> order_;
  /// Transmissions since the last `settle`.
  std::map<Key, std::uint32_t> booked_;
  std::uint64_t last_number_ = 0;
};

/// When a node sends the updates of its broadcast queue, and to how many peers.
///
/// An update leaves in bursts: the first one at once, the repetitions after growing pauses. What is
/// lost on the way comes with the periodic rounds, which go to fewer peers the longer nothing has
/// changed. The membership plane and the key/value plane follow the same schedule.
///
/// A node whose bursts leave late lacks processor time. In a large cluster it then counts as busy:
/// it collects for longer what may wait, and leaves out rounds (decision 0045).
class broadcast_schedule {
public:
  explicit broadcast_schedule(const config& cfg)
      : fan_out_(cfg.gossip_fan_out),
        batch_(cfg.dissemination_batch),
        bursts_(cfg.dissemination_bursts) {}

  /// An update was added to the queue. Its burst is due at once, or one batch time after the last
  /// one, so that updates that follow share it. The rounds go to the whole fan-out.
  void update_added(time_point now, bool may_wait = false) {
    rounds_since_update_ = 0;
    bursts_sent_ = 0;
    const auto batch = may_wait ? batch_at(now) : batch_;
    const auto earliest =
        last_burst_ == time_point::min() ? now : std::max(now, last_burst_ + batch);
    if (bursts_ > 0)
      next_burst_ = std::min(next_burst_, earliest);
  }

  /// Peers may have what this node lacks, or lack what it has, although there is no update: the
  /// rounds go to the whole fan-out.
  void catch_up() { rounds_since_update_ = 0; }

  [[nodiscard]] bool is_burst_due(time_point now) const { return now >= next_burst_; }

  /// A burst was sent and has left `queue`. `has_sent`: it carried an update to at least one peer.
  /// A burst that carried none is not repeated. Updates that had no room follow after one batch
  /// time.
  template <class Queue>
  void burst_sent(const Queue& queue, bool has_sent, std::size_t peers, time_point now) {
    if (peers > few && now - late_from > next_burst_ && now - late_max < next_burst_) {
      const auto busy = 2 * (now - next_burst_) * static_cast<std::int64_t>(peers);
      busy_until_ = std::max(busy_until_, now + std::min<duration>(busy, busy_max));
    }
    last_burst_ = now;
    next_burst_ = never;
    if (has_sent && queue.has_untransmitted())
      next_burst_ = now + batch_;
    else if (has_sent && !queue.empty() && ++bursts_sent_ < bursts_)
      next_burst_ = now + batch_at(now) * (std::int64_t{1} << std::min(bursts_sent_, 20U));
  }

  /// Begins a periodic round and returns how many of `peers` it goes to: soon after an update to
  /// the whole fan-out, then to one peer. With more than 64 peers it is one peer in sixteen rounds,
  /// so that an idle cluster costs little, however large it is.
  [[nodiscard]] std::uint32_t begin_round(std::size_t peers, time_point now) {
    constexpr std::size_t many = 64;
    constexpr std::uint32_t pause = 16;
    constexpr std::uint32_t pause_while_busy = 4;
    if (busy_until_ > now + busy_max / 4)
      return ++busy_rounds_ % pause_while_busy == 0 ? 1 : 0;
    const auto round = rounds_since_update_++;
    if (round < full_rounds)
      return fan_out_;
    return peers <= many || round % pause == 0 ? 1 : 0;
  }

  /// Cancels the bursts.
  void clear() {
    bursts_sent_ = 0;
    next_burst_ = never;
    busy_until_ = time_point::min();
  }

  /// When the next burst is due.
  [[nodiscard]] time_point next_deadline() const { return next_burst_; }

private:
  /// Rounds after the last update that go to the whole fan-out. In a small cluster this reaches all
  /// members. In a large one the few that missed something show it by their hashes.
  static constexpr std::uint32_t full_rounds = 8;
  /// The gossip with so many peers is no load for a host.
  static constexpr std::size_t few = 32;
  /// Timers of an idle host are more punctual than this.
  static constexpr std::chrono::milliseconds late_from{5};
  /// Who is later than this was frozen, or had no right to gossip.
  static constexpr std::chrono::milliseconds late_max{1000};
  /// Makes a batch of 200 ms, which is the interval of memberlist's gossip.
  static constexpr std::chrono::milliseconds busy_max{2000};

  /// A tenth of the time for which this node still counts as busy.
  [[nodiscard]] duration batch_at(time_point now) const {
    return busy_until_ > now ? std::max(batch_, (busy_until_ - now) / 10) : batch_;
  }

  std::uint32_t fan_out_;
  duration batch_;
  std::uint32_t bursts_;
  std::uint32_t rounds_since_update_ = 0;
  /// Since the last update.
  std::uint32_t bursts_sent_ = 0;
  std::uint32_t busy_rounds_ = 0;
  time_point busy_until_ = time_point::min();
  time_point last_burst_ = time_point::min();
  time_point next_burst_ = never;
};

} // namespace caf_gossip
