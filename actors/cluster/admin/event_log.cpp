#include "actors/cluster/admin/event_log.hpp"

#include <algorithm>
#include <utility>

namespace caf_gossip {

namespace {

/// Tells a follower what it will never get.
std::string missed(std::uint64_t count, bool was_restarted) {
  const auto text = was_restarted
                        ? "this node restarted; its last events before the restart may be missing"
                        : std::to_string(count) + " events were missed";
  return "event: missed\ndata: {\"events\": " + std::to_string(count)
         + (was_restarted ? ", \"restarted\": true" : "") + ", \"text\": \"" + text + "\"}\n\n";
}

} // namespace

std::uint64_t event_log::first_of_run(unix_time start) {
  constexpr std::uint64_t events_per_millisecond_max = 1024;
  return static_cast<std::uint64_t>(start.time_since_epoch().count()) * events_per_millisecond_max;
}

void event_log::add(event what) {
  const std::lock_guard guard{mutex_};
  bytes_ += what.text.size();
  events_.push_back(std::move(what));
  while (events_.size() > events_max || (bytes_ > bytes_max && events_.size() > 1)) {
    bytes_ -= events_.front().text.size();
    events_.pop_front();
  }
  ++newest_;
}

std::string event_log::after(std::uint64_t& last) const {
  constexpr std::size_t part_bytes_max = 64U << 10U;
  const std::lock_guard guard{mutex_};
  std::string result;
  const auto forgotten = newest_ - events_.size();
  if (last != 0 && (last < before_first_ || last > newest_)) {
    result = missed(forgotten - before_first_, true);
    last = before_first_;
  } else if (last != 0 && last < forgotten) {
    result = missed(forgotten - last, false);
  }
  last = std::max(last, forgotten);
  while (last < newest_ && result.size() < part_bytes_max) {
    const auto& one = events_[last - forgotten];
    ++last;
    result +=
        "id: " + std::to_string(last) + "\nevent: " + one.name + "\ndata: " + one.text + "\n\n";
  }
  return result;
}

std::vector<std::string> event_log::about(const std::string& member) const {
  const std::lock_guard guard{mutex_};
  std::vector<std::string> result;
  for (const auto& one : events_)
    if (one.member == member)
      result.push_back(one.text);
  return result;
}

} // namespace caf_gossip
