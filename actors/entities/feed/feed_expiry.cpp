#include "actors/entities/feed/feed_expiry.hpp"

#include <algorithm>
#include <utility>

#include "actors/stores/feed/feed_slice.hpp"
#include "actors/stores/sql/feed_tables.hpp"

namespace caf_gossip::detail {

expected<feed_progress> feed_expiry::run(time_point now) {
  return update_timeline(now).and_then(
      [this] { return feed_.expire(timeline_.last_aged(retention_)); });
}

expected<void> feed_expiry::update_timeline(time_point now) {
  const auto stored = feed_.load_timeline();
  const auto last = stored.and_then([this](const auto&) {
    return read_feed_slice(feed_.tables(),
                           {.limit = 1, .is_from_end = true, .has_payloads = false});
  });
  if (!last || !last->exists)
    return last.map([](const feed_slice&) {});
  const auto elapsed = std::chrono::floor<milliseconds>(now - last_run_.value_or(now));
  const bool is_first_run = !last_run_;
  if (!*stored) {
    if (auto sampled = sample_history(*last); !sampled)
      return sampled;
  } else if ((*stored)->timeline.now() != stored_time_) {
    timeline_ = (*stored)->timeline;
    if (const milliseconds downtime{last->now_ms - (*stored)->saved_at_ms}; is_first_run)
      timeline_.advance(std::clamp(downtime, milliseconds{}, retention_ / downtime_divisor));
  } else {
    timeline_.advance(elapsed);
  }
  last_run_ = last_run_.value_or(now) + elapsed;
  stored_time_ = *stored ? (*stored)->timeline.now() : timeline_.now();
  timeline_.trim(last->start.position, last->head.position, retention_);
  for (const auto& head : last->events)
    timeline_.add(head.cursor.position,
                  std::clamp(milliseconds{last->now_ms - head.time_ms}, milliseconds{}, elapsed),
                  retention_);
  const auto unsaved = timeline_.now() - *stored_time_;
  const auto interval =
      std::min<milliseconds>(retention_ / feed_timeline::resolution, save_interval);
  const bool can_expire = last->head.position - last->start.position > 1; // The last event stays.
  const bool is_due = can_expire && unsaved > (is_first_run ? milliseconds{} : interval);
  if (*stored && !is_due)
    return {};
  return feed_.save_timeline(timeline_, *stored_time_).map([this] {
    stored_time_ = timeline_.now();
  });
}

expected<void> feed_expiry::sample_history(const feed_slice& last) {
  timeline_ = {};
  if (last.events.empty())
    return {};
  // A wrong clock would have to agree with the last event to make the others look old.
  const auto present_ms = std::min(last.now_ms, last.events.front().time_ms);
  const auto count = last.head.position - last.start.position;
  const auto step = (count + feed_timeline::resolution - 1) / feed_timeline::resolution;
  for (auto after = last.start.position + step - 1; after < last.head.position; after += step) {
    const auto sample =
        read_feed_slice(feed_.tables(), {.after = after, .limit = 1, .has_payloads = false});
    if (!sample)
      return tl::unexpected<error>{sample.error()};
    for (const auto& event : sample->events)
      timeline_.add(event.cursor.position,
                    milliseconds{std::max<std::int64_t>(present_ms - event.time_ms, 0)},
                    retention_);
  }
  return {};
}

} // namespace caf_gossip::detail
