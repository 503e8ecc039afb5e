/// The newest events of a feed, so that one query serves all watchers that have caught up. Pure.
///
/// Invariant: the rows are all events after `base_`, up to the end of a numbering batch.
#pragma once

#include <algorithm>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <utility>

#include "caf_gossip/entities/feed/feed_records.hpp"

namespace caf_gossip::detail {

class feed_tail {
public:
  /// A slower watcher reads from the store.
  static constexpr std::size_t bytes_max = std::size_t{4} << 20U;

  explicit feed_tail(feed_cursor head) : base_(head) {}

  [[nodiscard]] feed_cursor head() const { return rows_.empty() ? base_ : rows_.back().cursor; }

  /// `page` was read after `head`, without a filter.
  void append(feed_page page) {
    for (auto& row : page.events) {
      if (row.cursor.position != head().position + 1) // Someone has deleted rows by hand.
        break;
      bytes_ += size_of(row);
      rows_.push_back(std::move(row));
    }
    if (head() != page.next)
      *this = feed_tail{page.next};
  }

  /// Forgets the events up to `position`, and the oldest beyond the limit.
  void trim(std::int64_t position) {
    for (; !rows_.empty() && (base_.position < position || bytes_ > bytes_max); rows_.pop_front()) {
      base_ = rows_.front().cursor;
      bytes_ -= size_of(rows_.front());
    }
  }

  [[nodiscard]] bool contains(const std::optional<feed_cursor>& cursor) const {
    if (!cursor || cursor->position <= base_.position || cursor->position > head().position)
      return cursor == base_;
    return rows_.begin()[cursor->position - base_.position - 1].cursor == cursor;
  }

  /// As `feed_store::read`. The events of one batch have one stamp.
  [[nodiscard]] feed_page read(feed_cursor after, const feed_filter& filter,
                               std::size_t limit) const {
    assert(contains(after));
    feed_page page{.next = after};
    for (auto row = rows_.begin() + (after.position - base_.position); row != rows_.end(); ++row) {
      page.has_more = page.events.size() >= limit && row->cursor.stamp != page.next.stamp;
      if (page.has_more)
        break;
      page.next = row->cursor;
      if ((!filter.key || filter.key == row->source.key)
          && (filter.type.empty() || filter.type == row->source.type))
        page.events.push_back(*row);
    }
    return page;
  }

private:
  static std::size_t size_of(const feed_row& row) {
    return sizeof(row) + row.source.type.size() + row.source.key.size() + row.payload.size();
  }

  feed_cursor base_;
  std::deque<feed_row> rows_;
  std::size_t bytes_ = 0;
};

} // namespace caf_gossip::detail
