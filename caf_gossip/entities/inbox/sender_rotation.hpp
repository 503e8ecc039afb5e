/// Lets the senders of one inbox take turns, and decides where the next read starts.
///
/// A sender *lags* while the cursor has passed some of its messages: it has had its turn in an
/// inbox with further messages, or its first message is delayed. Three *lanes* take turns: the
/// front, which reads behind the cursor, the busy senders, and the retries. A *lap* of the last two
/// passes the inbox once, and gives one turn to each sender that was due when it began.
///
///     begin_read -> on_page -> admits* -> (served | delay | drop_from)* -> end_round
///
/// Invariants, which keep the order of each sender:
/// * A sender that does not lag has no waiting message up to the cursor.
/// * A lagging sender has none up to its floor, nor up to the position of its lap.
/// * A read admits only the senders that have no waiting message before its start.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/inbox/delivery_report.hpp"
#include "caf_gossip/entities/inbox/read_kind.hpp"

namespace caf_gossip::detail {

class sender_rotation {
public:
  /// The store skips about so many senders, and all that have messages beyond the cursor.
  static constexpr std::size_t skipped_max = 1024;
  /// A lane keeps its turn for so many pages without a message for it.
  static constexpr unsigned empty_pages_max = 16;
  /// While busy senders wait, the front gets one page. After a hint it yields once it has had both
  /// these pages and this time.
  static constexpr unsigned hinted_pages = 4;
  static constexpr std::chrono::milliseconds hinted_time{200};
  /// Finds the messages that were resumed behind the cursor without a notice.
  static constexpr std::chrono::minutes rewind_interval{1};

  struct delayed_message {
    inbox_id id{};
    delay_reason reason = delay_reason::handler_failed;
    /// As in `inbox_message`, because a store may ignore them.
    std::uint32_t attempts = 0;
    std::int64_t evidence = 0;
    /// Since then each read has found it with the same crash mark.
    time_point marked_since = never;
    message_mark mark = message_mark::none;
    /// Set after a failure that counts towards parking.
    time_point backoff_end{};
  };

  /// Keeps the counts in `report`, which must outlive this object. While `lagging_max` senders lag,
  /// further senders wait.
  sender_rotation(delivery_report& report, std::size_t lagging_max)
      : report_(report), lagging_max_(lagging_max) {}
  ~sender_rotation();
  sender_rotation(const sender_rotation&) = delete;
  sender_rotation& operator=(const sender_rotation&) = delete;

  /// The inbox may have new messages.
  void note(bool is_hint = false) {
    is_front_due_ = true;
    expects_message_ |= is_hint;
  }
  /// Until then the front does not browse.
  void pause_browsing(time_point until) { browses_from_ = std::max(browses_from_, until); }
  /// Until then the front yields to the busy senders, even after a hint.
  void pause_front(time_point until) { front_from_ = until; }
  /// Between rounds: the next busy read begins a lap of all busy senders.
  void end_busy_lap(time_point now);
  /// Forgets all positions, so the present round moves none.
  void rewind();
  /// Also makes all senders due, and forgets their delayed messages except for `backoff_end`.
  void recheck(time_point now);

  /// Returns `never` if there is nothing to read.
  [[nodiscard]] time_point next_read() const;
  /// Sets the start and the skipped senders.
  void begin_read(inbox_query& query, time_point now);
  /// Not called if the read has failed.
  void on_page(const inbox_page& page);
  [[nodiscard]] bool admits(const inbox_message& message);
  void served(const inbox_message& message);
  void delay(const row_id& sender, const delayed_message& message, time_point until);
  /// This round does not run the message at this position, or any later one.
  void drop_from(std::int64_t position);
  /// The served messages are committed.
  void end_round(time_point now);

  /// Returns nullptr unless this very message is delayed.
  [[nodiscard]] const delayed_message* find(const inbox_message& message) const;
  /// Returns nullptr unless the sender's first message is delayed.
  [[nodiscard]] const delayed_message* find(const row_id& sender) const;
  [[nodiscard]] std::size_t delayed() const {
    return retries_.waiting.size() + retries_.lap.size();
  }
  [[nodiscard]] bool is_front_due() const { return is_front_due_; }
  /// The front only looks for further senders, and must leave most of the store to the busy ones.
  [[nodiscard]] bool is_browsing() const {
    return reads_front() && !expects_message_ && due(lane_name::busy) != never;
  }
  /// Of the read that has begun.
  [[nodiscard]] read_kind kind() const;
  [[nodiscard]] bool reads_front() const { return turn_ == lane_name::front; }

private:
  enum class lane_name : std::uint8_t { front, busy, retries };
  static constexpr auto inbox_end = std::numeric_limits<std::int64_t>::max();

  struct lagging_sender {
    std::int64_t floor = 0;
    /// Nothing while it is in a lap.
    std::optional<time_point> due{};
    /// Nothing for a busy sender.
    std::optional<delayed_message> first{};
  };
  using sender_map = std::map<row_id, lagging_sender>;

  struct by_value_and_sender {
    template <class Entry>
    bool operator()(const Entry& left, const Entry& right) const {
      return left.first != right.first ? left.first < right.first
                                       : left.second->first < right.second->first;
    }
  };

  struct lane {
    std::set<std::pair<time_point, sender_map::iterator>, by_value_and_sender> waiting;
    /// By floor.
    std::set<std::pair<std::int64_t, sender_map::iterator>, by_value_and_sender> lap;
    std::int64_t position = 0;
  };

  struct round_state {
    /// Up to `settled` the admitted senders are done, and up to `reached` as far as is visible.
    std::int64_t settled = 0;
    std::int64_t reached = 0;
    bool was_front_due = false;
    bool is_void = false;
    bool has_page = false;
    std::vector<row_id> served{};
  };

  [[nodiscard]] time_point due(lane_name name) const;
  [[nodiscard]] lane& lane_of(const lagging_sender& sender) {
    return sender.first ? retries_ : busy_;
  }
  /// Returns nullptr for the front.
  [[nodiscard]] lane* present_lane();
  [[nodiscard]] bool has_turn(const lagging_sender& sender) {
    return !sender.due && &lane_of(sender) == present_lane();
  }
  [[nodiscard]] bool is_paused(time_point now) const;
  void choose_lane(time_point now);
  void add(const row_id& sender, const lagging_sender& state);
  void remove(sender_map::iterator sender);

  delivery_report& report_;
  const std::size_t lagging_max_;
  inbox_cursor cursor_;
  sender_map lagging_;
  lane busy_;
  lane retries_;
  /// The lagging senders of the latest pages, with the last position at which they were seen.
  std::map<row_id, std::int64_t> skipped_;
  bool is_front_due_ = false;
  lane_name turn_ = lane_name::retries;
  /// No read has reached the end of the inbox since the last hint.
  bool expects_message_ = false;
  unsigned empty_pages_ = 0;
  time_point turn_began_{};
  time_point next_rewind_ = never;
  time_point browses_from_{};
  time_point front_from_{};
  round_state round_;
};

} // namespace caf_gossip::detail
