/// Limits the pages that were read from the store for single watches, and decides which stalled
/// watches end. Pure. Docs: internals/protocol/feed.md.
///
///     add -> open -> take_stalled -> ended
///             |                        |
///             +------> release <-------+
///
/// Invariants: a watch has at most one page. A page counts until `release`, also after its watch
/// has ended, because the watcher's mailbox may still hold it.
#pragma once

#include <algorithm>
#include <cassert>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <optional>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::detail {

class watch_budget {
public:
  using watch_id = std::uint64_t;
  using watcher_id = std::uint64_t;

  /// Of the open pages. Above it, stalled watches end.
  static constexpr std::size_t open_bytes_max = std::size_t{64} << 20U;
  /// Of all pages. New watches leave a quarter to the watches that have shown that they respond.
  static constexpr std::size_t bytes_max = 4 * open_bytes_max;
  static constexpr std::size_t first_page_bytes_max = bytes_max / 4 * 3;
  /// Of one actor's pages, so that a blocked actor leaves capacity to the others.
  static constexpr std::size_t watcher_bytes_max = 2 * open_bytes_max;
  /// Longer than a round trip to a distant client. A read may wait this long for capacity.
  static constexpr std::chrono::seconds response_timeout{2};

  [[nodiscard]] std::size_t bytes() const { return bytes_; }

  /// Returns the events that the next read may ask for. 0 means that it must wait.
  [[nodiscard]] std::size_t page_size(std::size_t wanted, watcher_id watcher, bool is_first_page,
                                      bool has_new_watches) const {
    // Busy watches must let the pages fall to where a waiting new watch gets its first page.
    const bool yields = has_new_watches && bytes_ - open_bytes_ < first_page_bytes_max;
    const auto own = bytes_by_watcher_.find(watcher);
    const bool is_watcher_full = own != bytes_by_watcher_.end() && own->second >= watcher_bytes_max;
    if (is_watcher_full || bytes_ >= (is_first_page || yields ? first_page_bytes_max : bytes_max))
      return 0;
    return is_first_page && bytes_ >= open_bytes_max / 2 ? 1 : wanted;
  }

  void add(watch_id id, std::size_t bytes, time_point now, watcher_id watcher) {
    assert(!pages_.contains(id));
    pages_.emplace(id, page{bytes, open_.insert(open_.end(), {id, now}), watcher});
    bytes_by_watcher_[watcher] += bytes;
    bytes_ += bytes;
    open_bytes_ += bytes;
  }

  /// The watcher has responded or terminated. Ignores a watch without a page.
  void release(watch_id id, time_point now) {
    const auto released = pages_.extract(id);
    if (!released)
      return;
    const auto& [bytes, open, watcher] = released.mapped();
    bytes_by_watcher_[watcher] -= bytes;
    if (bytes_by_watcher_[watcher] == 0)
      bytes_by_watcher_.erase(watcher);
    bytes_ -= bytes;
    if (!open)
      return;
    open_bytes_ -= bytes;
    // In a burst, the younger pages have only waited for a CPU so far.
    if (const auto younger = open_.erase(*open); younger != open_.end())
      younger->since = std::max(younger->since, now);
  }

  [[nodiscard]] time_point next_deadline() const {
    const bool is_short = open_bytes_ > open_bytes_max || bytes_ >= first_page_bytes_max;
    return is_short && !open_.empty() ? open_.front().since + response_timeout : never;
  }

  /// Returns the next watch to end. All responses up to `now` must have been released.
  [[nodiscard]] std::optional<watch_id> take_stalled(time_point now) {
    if (now < next_deadline())
      return std::nullopt;
    const auto id = open_.front().id;
    open_.pop_front();
    auto& stalled = pages_.at(id);
    stalled.open.reset();
    open_bytes_ -= stalled.bytes;
    return id;
  }

private:
  struct open_page {
    watch_id id = 0;
    time_point since;
  };
  struct page {
    std::size_t bytes = 0;
    std::optional<std::list<open_page>::iterator> open;
    watcher_id watcher = 0;
  };

  /// The oldest first.
  std::list<open_page> open_;
  std::map<watch_id, page> pages_;
  std::map<watcher_id, std::size_t> bytes_by_watcher_;
  std::size_t bytes_ = 0;
  std::size_t open_bytes_ = 0;
};

} // namespace caf_gossip::detail
