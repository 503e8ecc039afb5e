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

  /// Of the open pages. Above it, stalled watches end.
  static constexpr std::size_t open_bytes_max = std::size_t{64} << 20U;
  /// Of all pages. New watches leave a quarter to the watches that have shown that they respond.
  static constexpr std::size_t bytes_max = 4 * open_bytes_max;
  static constexpr std::size_t first_page_bytes_max = bytes_max / 4 * 3;
  /// Longer than a round trip to a distant client. A read may wait this long for capacity.
  static constexpr std::chrono::seconds response_timeout{2};

  [[nodiscard]] std::size_t bytes() const { return bytes_; }

  /// Returns the events that the next read may ask for. 0 means that it must wait.
  [[nodiscard]] std::size_t page_size(std::size_t wanted, bool is_first_page) const {
    if (bytes_ >= (is_first_page ? first_page_bytes_max : bytes_max))
      return 0;
    return is_first_page && bytes_ >= open_bytes_max / 2 ? 1 : wanted;
  }

  void add(watch_id id, std::size_t bytes, time_point now) {
    assert(!pages_.contains(id));
    pages_.emplace(id, page{bytes, open_.insert(open_.end(), {id, now})});
    bytes_ += bytes;
    open_bytes_ += bytes;
  }

  /// The watcher has responded or terminated. Ignores a watch without a page.
  void release(watch_id id, time_point now) {
    const auto released = pages_.extract(id);
    if (!released)
      return;
    const auto& [bytes, open] = released.mapped();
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
  };

  /// The oldest first.
  std::list<open_page> open_;
  std::map<watch_id, page> pages_;
  std::size_t bytes_ = 0;
  std::size_t open_bytes_ = 0;
};

} // namespace caf_gossip::detail
