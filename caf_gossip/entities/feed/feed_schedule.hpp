/// Decides when a host numbers events, copies them to followers, and expires them. Pure.
///
///     take -> finish -> take -> ...
///
/// Commits and notices make the feed fast. A poll finds the work whose notice was lost, whose host
/// has crashed, or whose last call has failed.
///
/// Invariants: one job runs at a time. The job that has been due longest runs first, so a backlog
/// starves no other job. A job that finds nothing left waits at least `spacing`.
#pragma once

#include <algorithm>
#include <cassert>
#include <chrono>
#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/feed/feed_records.hpp"

namespace caf_gossip::detail {

struct feed_job {
  enum class kind : std::uint8_t { number, check_followers, deliver, expire };

  kind task = kind::number;
  std::string follower{};

  friend auto operator<=>(const feed_job&, const feed_job&) = default;
};

class feed_schedule {
public:
  /// Each call is a commit, so events share it. It is a fifth of the promised latency.
  static constexpr std::chrono::milliseconds spacing{20};
  static constexpr std::chrono::seconds poll_interval{1};
  static constexpr std::chrono::seconds expiry_interval{10};
  /// About ten times what the store needs to count a row.
  static constexpr std::chrono::microseconds pause_per_counted_row{10};

  /// Without `is_spaced`, events arrive while the clock of a test stands still.
  explicit feed_schedule(bool is_spaced = true) : pause_(is_spaced ? spacing : duration{}) {}

  /// Adds the job if it is new. A backoff stays in force.
  void request(const feed_job& job, time_point now) {
    auto& state = jobs_[job];
    state.due = std::min(state.due, std::max(now, state.earliest));
    state.is_urgent |= state.backoff < poll_interval;
  }

  [[nodiscard]] std::optional<feed_job> take(time_point now) {
    assert(!running_);
    if (next_deadline() <= now)
      running_ = first_due()->first;
    return running_;
  }

  void finish(const expected<feed_progress>& result, time_point now) {
    assert(running_);
    auto& state = jobs_.at(*running_);
    const bool has_more = result && result->has_more;
    const bool is_blocked = !result || (has_more && result->events + result->skipped == 0);
    // Other hosts often hold the lock for numbering, but only briefly.
    const duration limit = result && running_->task == kind::number ? spacing : poll_interval;
    state.backoff =
        is_blocked ? std::clamp<duration>(2 * state.backoff, spacing, limit) : duration{};
    const auto counted_rows = static_cast<std::int64_t>(result ? result->counted_rows : 0);
    const duration rest = pause_ == duration{} ? duration{} : counted_rows * pause_per_counted_row;
    state.earliest = now + std::max(is_blocked || has_more ? state.backoff : pause_, rest);
    state.is_urgent = (is_blocked || has_more) && state.backoff < poll_interval;
    state.due = state.is_urgent                   ? state.earliest
                : running_->task == kind::deliver ? never
                : running_->task == kind::expire  ? now + expiry_interval
                                                  : now + poll_interval;
    running_.reset();
  }

  [[nodiscard]] time_point next_deadline() const {
    return jobs_.empty() ? never : first_due()->second.due;
  }
  /// Only polls are left.
  [[nodiscard]] bool is_idle() const {
    return std::ranges::none_of(jobs_, [](const auto& job) { return job.second.is_urgent; });
  }

private:
  using kind = feed_job::kind;

  struct job_state {
    time_point due = never;
    time_point earliest{};
    duration backoff{};
    bool is_urgent = false;
  };
  using job_map = std::map<feed_job, job_state>;

  [[nodiscard]] job_map::const_iterator first_due() const {
    return std::ranges::min_element(jobs_, {}, [](const auto& job) { return job.second.due; });
  }

  duration pause_;
  /// The store limits the followers.
  job_map jobs_;
  std::optional<feed_job> running_;
};

} // namespace caf_gossip::detail
