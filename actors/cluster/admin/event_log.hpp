/// The last events of this node, for operators who follow them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <mutex>
#include <string>
#include <variant>
#include <vector>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/membership/event.hpp"

namespace caf_gossip {

/// Thread-safe.
class event_log {
public:
  /// The oldest ones make room for the newest.
  static constexpr std::size_t events_max = 1024;
  static constexpr std::size_t bytes_max = std::size_t{4} << 20U;

  struct event {
    std::string name;
    /// Whom it is about; may be empty.
    std::string member;
    /// One line of JSON.
    std::string text;
    /// The event itself, if conclusions are drawn from it.
    std::variant<std::monostate, member_status_changed, rejoin_refused> what = {};
  };

  /// The first event has the number behind `before_first`.
  explicit event_log(std::uint64_t before_first = 0)
      : before_first_(before_first), newest_(before_first) {}

  /// Returns where the numbers of a run begin, so that no two runs share one. They are whole
  /// numbers below 2^53, which programs in any language can read, and grow from run to run.
  [[nodiscard]] static std::uint64_t first_of_run(unix_time start);

  void add(event what);

  /// Returns the events behind the number `last`, as server-sent events (HTML standard, 9.2), and
  /// moves `last`; 0 = from the first one on. An event "missed" stands for those that were
  /// forgotten before. If `last` is of another run, it stands for the end of that run, and all
  /// events come.
  [[nodiscard]] std::string after(std::uint64_t& last) const;

  /// Returns the texts of the events about one member, oldest first.
  [[nodiscard]] std::vector<std::string> about(const std::string& member) const;
  /// Returns the events of one type, oldest first.
  template <class Event>
  [[nodiscard]] std::vector<Event> all() const {
    const std::lock_guard guard{mutex_};
    std::vector<Event> result;
    for (const auto& one : events_)
      if (const auto* what = std::get_if<Event>(&one.what))
        result.push_back(*what);
    return result;
  }

private:
  mutable std::mutex mutex_;
  std::deque<event> events_;
  /// Of all texts.
  std::size_t bytes_ = 0;
  const std::uint64_t before_first_;
  std::uint64_t newest_;
};

} // namespace caf_gossip
