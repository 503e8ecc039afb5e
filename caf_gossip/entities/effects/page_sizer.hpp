/// How much the next read of one inbox asks for: what its handler manages in a round, and enough
/// rows to get past the messages that the store leaves out.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>

#include "caf_gossip/entities/commit_group.hpp"

namespace caf_gossip::detail {

class page_sizer {
public:
  static constexpr std::size_t messages_max = inbox_limits{}.messages;
  /// A page grows to this size however many inboxes wait, so that commits are shared.
  static constexpr std::size_t contended_max = 64;
  /// A read exceeds the budget while a running commit keeps the store's cursor from moving.
  static constexpr std::size_t stalled_rows_max = std::size_t{1} << 20U;

  explicit page_sizer(std::size_t messages) : messages_(messages) {}

  /// `share` is this inbox's part of what all may read, and `budget` the rows of a whole query.
  void plan(inbox_query& query, bool is_front, inbox_limits share, std::size_t limit,
            std::size_t budget) {
    is_front_ = is_front;
    after_ = query.after.position;
    asked_ = std::min({is_slow_ ? messages_ : std::max(messages_, share.messages), limit, budget});
    auto& rows = rows_[is_front ? 0 : 1];
    if (is_front && !query.skipped_senders.empty())
      rows = std::max(rows, std::min(4 * contended_max, share.messages));
    rows = std::max(std::min(rows, is_stalled() ? stalled_rows_max : budget / 2), asked_);
    query.rows_max = rows;
    query.limits = {asked_, std::max(share.bytes, next_bytes_)};
  }

  /// After `plan`: the read examines at most four times the messages of a page. A slow handler
  /// has small pages and leaves the store idle, so its search may examine `spare_rows`.
  void limit_search(inbox_query& query, std::size_t spare_rows) const {
    if (!is_stalled())
      query.rows_max = std::min(query.rows_max, std::max(4 * asked_, is_slow_ ? spare_rows : 0));
  }

  void on_page(const inbox_page& page) {
    const bool is_sparse = page.has_more && page.messages.size() < asked_ && page.next_bytes == 0;
    auto& rows = rows_[is_front_ ? 0 : 1];
    const bool is_gap = is_sparse && page.messages.empty();
    // Until the cursor moves, each read has to pass the same rows again.
    is_stalled_[is_front_ ? 0 : 1] = (is_gap || is_stalled()) && page.next.position <= after_;
    is_exhausted_ = is_gap && is_stalled() && rows >= stalled_rows_max;
    has_gaps_ |= is_gap;
    if (is_gap || !is_stalled())
      rows = is_sparse ? 4 * rows : rows - rows / 4;
    next_bytes_ = page.messages.empty() ? page.next_bytes : 0;
    if (page.messages.size() >= asked_)
      messages_ = std::min(2 * asked_, is_slow_ ? messages_max : contended_max);
  }
  void on_failure() { is_stalled_ = {}; }
  /// The round's time was over after so many messages.
  void on_slow_round(std::size_t handled) {
    is_slow_ = true;
    messages_ = std::max<std::size_t>(handled, 1);
  }

  /// Of the message that did not fit into the last page although it came first; otherwise 0.
  [[nodiscard]] std::size_t next_bytes() const { return next_bytes_; }
  [[nodiscard]] bool is_slow() const { return is_slow_; }
  /// Reading again at once would give the same empty page.
  [[nodiscard]] bool is_exhausted() const { return is_exhausted_; }
  /// A read from the start may take several pages to reach a message.
  [[nodiscard]] bool has_gaps() const { return has_gaps_; }

private:
  [[nodiscard]] bool is_stalled() const { return is_stalled_[is_front_ ? 0 : 1]; }

  std::size_t messages_;
  /// For the front, and for the other lanes.
  std::array<std::size_t, 2> rows_{};
  std::size_t next_bytes_ = 0;
  bool is_slow_ = false;
  std::array<bool, 2> is_stalled_{};
  bool is_exhausted_ = false;
  bool has_gaps_ = false;
  // The last read.
  bool is_front_ = true;
  std::int64_t after_ = 0;
  std::size_t asked_ = 0;
};

} // namespace caf_gossip::detail
