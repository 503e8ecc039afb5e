/// How much the next read of one inbox asks for: what its handler manages in a round, and enough
/// rows to get past the messages that the store leaves out.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>

#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/inbox/read_kind.hpp"

namespace caf_gossip::detail {

class page_sizer {
public:
  static constexpr std::size_t messages_max = inbox_limits{}.messages;
  /// A page grows to this size however many inboxes wait, so that commits are shared.
  static constexpr std::size_t contended_max = 64;
  /// The rows of a *long read*, which exceeds the budget because a running commit keeps the store's
  /// cursor from moving.
  static constexpr std::size_t long_read_rows = std::size_t{1} << 20U;

  explicit page_sizer(std::size_t messages) : messages_(messages) {}

  /// `share` is this inbox's part of what all may read, and `budget` the rows of a whole query.
  void plan(inbox_query& query, read_kind kind, inbox_limits share, std::size_t limit,
            std::size_t budget) {
    kind_ = kind;
    after_ = query.after.position;
    asked_ = std::min({is_slow_ ? messages_ : std::max(messages_, share.messages), limit, budget});
    auto& rows = reach_of(kind).rows;
    if (kind == read_kind::front && !query.skipped_senders.empty())
      rows = std::max(rows, std::min(4 * contended_max, share.messages));
    rows = std::max(std::min(rows, budget / 2), asked_);
    query.rows_max = is_long(kind) ? long_read_rows : rows;
    if (reach_of(kind).held_pages == held_pages_max - 1) // It only checks the cursor again.
      query.rows_max = asked_;
    query.limits = {asked_, std::max(share.bytes, next_bytes_)};
  }

  /// After `plan`: the read examines at most four times the messages of a page. A slow handler
  /// has small pages and leaves the store idle, so its search may examine `spare_rows`.
  void limit_search(inbox_query& query, std::size_t spare_rows) const {
    if (reach_of(kind_).held_pages == 0)
      query.rows_max = std::min(query.rows_max, std::max(4 * asked_, is_slow_ ? spare_rows : 0));
  }

  void on_page(const inbox_page& page) {
    const bool is_sparse = page.has_more && page.messages.size() < asked_ && page.next_bytes == 0;
    const bool is_gap = is_sparse && page.messages.empty();
    auto& reach = reach_of(kind_);
    // Any kind of read may be the one that sees the end of the commit.
    for (auto& other : reaches_)
      if (page.next.position > (&other == &reach ? after_ : other.held_at))
        other.held_pages = 0;
    const bool is_held = is_gap && page.next.position <= after_;
    is_exhausted_ = is_held && reach.is_long();
    // Until the cursor moves, each read passes the same rows again, so further growth is wasted.
    if (reach.held_pages == 0)
      reach.rows = is_sparse ? 4 * reach.rows : reach.rows - reach.rows / 4;
    if (is_held) {
      reach.held_at = after_;
      reach.held_pages = std::min(reach.held_pages + 1, held_pages_max);
    }
    has_gaps_ |= is_gap;
    next_bytes_ = page.messages.empty() ? page.next_bytes : 0;
    if (page.messages.size() >= asked_)
      messages_ = std::min(2 * asked_, is_slow_ ? messages_max : contended_max);
  }
  void on_failure() {
    for (auto& reach : reaches_)
      reach.held_pages = 0;
  }
  /// The round's time was over after so many messages.
  void on_slow_round(std::size_t handled) {
    is_slow_ = true;
    messages_ = std::max<std::size_t>(handled, 1);
  }

  /// Of the message that did not fit into the last page although it came first; otherwise 0.
  [[nodiscard]] std::size_t next_bytes() const { return next_bytes_; }
  [[nodiscard]] bool is_slow() const { return is_slow_; }
  /// The next read of this kind is a long read.
  [[nodiscard]] bool is_long(read_kind kind) const { return reach_of(kind).is_long(); }
  [[nodiscard]] bool has_long_reads() const {
    return std::ranges::any_of(reaches_, &read_reach::is_long);
  }
  /// Reading again at once would give the same empty page.
  [[nodiscard]] bool is_exhausted() const { return is_exhausted_; }
  /// A read from the start may take several pages to reach a message.
  [[nodiscard]] bool has_gaps() const { return has_gaps_; }

private:
  /// PostgreSQL advances its cursors only once they hold back a read, and beside running commits
  /// it needs two reads for that.
  static constexpr unsigned held_pages_max = 3;

  struct read_reach {
    std::size_t rows = 0;
    /// The empty pages that have left the cursor at `held_at`.
    unsigned held_pages = 0;
    std::int64_t held_at = 0;

    [[nodiscard]] bool is_long() const { return held_pages == held_pages_max; }
  };

  [[nodiscard]] read_reach& reach_of(read_kind kind) {
    return reaches_[static_cast<std::size_t>(kind)];
  }
  [[nodiscard]] const read_reach& reach_of(read_kind kind) const {
    return reaches_[static_cast<std::size_t>(kind)];
  }

  std::size_t messages_;
  std::array<read_reach, read_kinds> reaches_{};
  std::size_t next_bytes_ = 0;
  bool is_slow_ = false;
  bool is_exhausted_ = false;
  bool has_gaps_ = false;
  // The last read.
  read_kind kind_ = read_kind::front;
  std::int64_t after_ = 0;
  std::size_t asked_ = 0;
};

} // namespace caf_gossip::detail
