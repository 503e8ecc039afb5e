/// Decides which page of a queue's inbox is read next, to find its new calls.
///
/// A *pass* reads from the cursor to the end. Where the store's cursor lags, the pass continues by
/// position, so that open calls never hide later calls. A *generation* begins with a pass over the
/// whole inbox. While a pass repeats known calls, every second read can go to the *tail* behind
/// them, so that new calls do not wait for it.
///
/// Invariant: each call up to the cursor was in a page of the present generation.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/commit_group.hpp"

namespace caf_gossip::detail {

class call_finder {
public:
  /// Finds an operator's changes whose notice was lost.
  static constexpr std::chrono::minutes generation_length{10};
  /// Without a cursor each pass reads all calls again, so a long pass is followed by a pause.
  static constexpr std::chrono::milliseconds pause_per_page{100};
  /// Follows a full page, so that a new owner reads a long queue in few queries.
  static constexpr inbox_limits large_page{4096, std::size_t{2} << 20U};

  /// The inbox may have new calls.
  void note(time_point now) {
    is_noted_ = needs_tail_ = true;
    needs_rewind_ |= now >= generation_end_;
  }
  void rewind() { is_noted_ = needs_rewind_ = true; }

  [[nodiscard]] time_point next_read() const {
    return is_in_pass_ || needs_tail_ ? time_point{} : is_noted_ ? paused_until_ : never;
  }
  [[nodiscard]] std::uint32_t generation() const { return generation_; }
  /// A finished pass has seen each row behind the cursor that had committed at its beginning.
  [[nodiscard]] std::uint64_t begun_passes() const { return passes_; }
  [[nodiscard]] std::uint64_t finished_passes() const { return passes_ - (is_in_pass_ ? 1U : 0U); }

  /// After a failure, call it again.
  [[nodiscard]] inbox_query begin_read(const row_id& queue, time_point now) {
    const bool is_behind = from_position_.value_or(cursor_.position + 1) <= highest_;
    is_tail_ = needs_tail_ && (is_in_pass_ ? is_behind && !is_tail_ : now < paused_until_);
    if (is_tail_) {
      needs_tail_ = false;
      return {.receiver = queue, .from_position = highest_ + 1};
    }
    if (!std::exchange(is_in_pass_, true)) {
      ++passes_;
      is_noted_ = has_lagged_ = false;
      is_whole_pass_ = std::exchange(needs_rewind_, false);
      if (is_whole_pass_) {
        cursor_ = {};
        ++generation_;
        generation_end_ = now + generation_length;
      }
    }
    inbox_query query{.receiver = queue, .after = cursor_, .from_position = from_position_};
    if (std::exchange(was_page_full_, false))
      query.rows_max = query.limits.emplace(large_page).messages;
    return query;
  }

  /// Returns whether this page ends a pass over the whole inbox.
  [[nodiscard]] bool on_page(const inbox_page& page, time_point now) {
    const auto last = page.messages.empty() ? 0 : page.messages.back().id.position;
    highest_ = std::max(highest_, last);
    if (is_tail_) {
      needs_tail_ |= page.has_more && last > 0;
      return false;
    }
    was_page_full_ = page.has_more && page.messages.size() >= inbox_limits{}.messages;
    if (page.messages.empty() && page.next_bytes > 0) // Only the default limits admit any size.
      return false;
    const bool has_advanced = !from_position_ && std::exchange(cursor_, page.next) != page.next;
    if (page.has_more && has_advanced && cursor_.position >= last)
      return false;
    // A store may settle its positions only after its cursor has held a read back.
    if (page.has_more && !std::exchange(has_lagged_, true))
      return false;
    if (page.has_more && last > 0) {
      from_position_ = last + 1;
      ++pages_by_position_;
      return false;
    }
    is_in_pass_ = false;
    needs_tail_ &= is_noted_;
    from_position_.reset();
    paused_until_ = now + std::max(std::exchange(pages_by_position_, 0) - 1, 0) * pause_per_page;
    return is_whole_pass_ && !page.has_more;
  }

private:
  inbox_cursor cursor_;
  std::optional<std::int64_t> from_position_;
  /// The last position that a page has had.
  std::int64_t highest_ = 0;
  int pages_by_position_ = 0;
  std::uint32_t generation_ = 0;
  std::uint64_t passes_ = 0;
  time_point generation_end_{};
  time_point paused_until_{};
  bool is_noted_ = false;
  bool needs_rewind_ = true;
  bool is_in_pass_ = false;
  bool is_whole_pass_ = false;
  bool has_lagged_ = false;
  bool was_page_full_ = false;
  bool needs_tail_ = false;
  /// Of the last read.
  bool is_tail_ = false;
};

} // namespace caf_gossip::detail
