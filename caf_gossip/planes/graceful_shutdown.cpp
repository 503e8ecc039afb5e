#include "caf_gossip/planes/graceful_shutdown.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <utility>

namespace caf_gossip {

namespace {

struct planned_step {
  shutdown_phase phase;
  shutdown_step step;
};

constexpr std::array<planned_step, 9> shutdown_plan{{
    {shutdown_phase::migrating, shutdown_step::hand_over_entities},
    {shutdown_phase::draining, shutdown_step::end_migration},
    {shutdown_phase::draining, shutdown_step::drain_peers},
    {shutdown_phase::draining, shutdown_step::hand_over_entities},
    {shutdown_phase::stopping, shutdown_step::stop_singletons},
    // The last messages for entities go back to their senders.
    {shutdown_phase::stopping, shutdown_step::hand_over_entities},
    {shutdown_phase::flushing, shutdown_step::drain_peers},
    {shutdown_phase::awaiting_responses, shutdown_step::await_responses},
    {shutdown_phase::idle, shutdown_step::finish},
}};

} // namespace

void graceful_shutdown::begin(const drain_limits& limits, time_point now) {
  assert(limits.stall <= limits.drain);
  limits_ = limits;
  steps_taken_ = 0;
  deadline_max_ = now + clamp_limit(limits.drain);
  const bool may_stall = limits.stall < limits.drain;
  next_sample_ = may_stall ? now : never;
  hurry_at_ = may_stall ? now + clamp_limit(limits.stall) / 2 : never;
  last_sample_.reset();
  postpone_deadline(now);
  pending_.clear();
  enter(shutdown_plan.front().phase, now);
  assert(holds_invariants());
}

void graceful_shutdown::observe(drain_sample sample, time_point now) {
  assert(is_sample_due(now));
  const bool has_progressed = std::exchange(has_completed_, false) || shows_progress(sample);
  if (has_progressed || (sample.awaits_hosts && phase_ == shutdown_phase::migrating))
    postpone_deadline(now);
  if (has_progressed && hurry_at_ != never)
    hurry_at_ = now + clamp_limit(limits_.stall) / 2;
  if (last_sample_)
    sample.entity_backlog = std::min(sample.entity_backlog, last_sample_->entity_backlog);
  last_sample_ = sample;
  next_sample_ = now + sample_interval;
  assert(holds_invariants());
}

bool graceful_shutdown::shows_progress(const drain_sample& sample) const {
  if (!last_sample_)
    return false;
  const auto& last = *last_sample_;
  return sample.entity_backlog < last.entity_backlog || sample.transfers > last.transfers
         || (phase_ != shutdown_phase::migrating && sample.responses_sent > last.responses_sent)
         || (phase_ == shutdown_phase::awaiting_responses
             && sample.requests_in_flight < last.requests_in_flight);
}

void graceful_shutdown::postpone_deadline(time_point now) {
  deadline_ = std::min<time_point>(now + clamp_limit(limits_.stall), deadline_max_);
}

std::optional<shutdown_step> graceful_shutdown::next_step(time_point now) {
  if (phase_ == shutdown_phase::idle)
    return std::nullopt;
  if (now >= deadline_)
    next_sample_ = never;
  const auto& next = shutdown_plan.at(steps_taken_);
  if (next.phase != phase_) {
    if (!pending_.empty() && now >= hurry_at_) {
      hurry_at_ = never;
      return shutdown_step::hurry_entities;
    }
    std::erase_if(pending_,
                  [&](const auto& task) { return std::min(task.second, phase_deadline()) <= now; });
    if (!pending_.empty())
      return std::nullopt;
    enter(next.phase, now);
  }
  ++steps_taken_;
  assert(holds_invariants());
  return next.step;
}

void graceful_shutdown::enter(shutdown_phase phase, time_point now) {
  assert(pending_.empty());
  phase_ = phase;
  if (phase == shutdown_phase::stopping)
    singletons_until_ = now + limits_.singletons;
  if (phase == shutdown_phase::idle)
    next_sample_ = hurry_at_ = never;
}

time_point graceful_shutdown::phase_deadline() const {
  return phase_ == shutdown_phase::stopping ? std::max(deadline_, singletons_until_) : deadline_;
}

graceful_shutdown::task_id graceful_shutdown::add_task() {
  assert(phase_ != shutdown_phase::idle && steps_taken_ > 0);
  pending_.emplace(++last_task_, never);
  return last_task_;
}

void graceful_shutdown::complete(task_id task) {
  assert(task <= last_task_);
  has_completed_ = pending_.erase(task) > 0 || has_completed_;
}

void graceful_shutdown::unacknowledged(task_id task, time_point now) {
  assert(task <= last_task_);
  if (const auto found = pending_.find(task); found != pending_.end())
    found->second = std::min(found->second, now + unacknowledged_grace);
}

/// The phase ends with its last task, so earlier expiries need no wakeup.
time_point graceful_shutdown::next_deadline() const {
  if (pending_.empty())
    return never;
  const auto last = std::ranges::max_element(pending_, {}, &decltype(pending_)::value_type::second);
  return std::min({last->second, phase_deadline(), hurry_at_, next_sample_});
}

bool graceful_shutdown::holds_invariants() const {
  if (phase_ == shutdown_phase::idle)
    return pending_.empty() && steps_taken_ == shutdown_plan.size() && next_sample_ == never;
  const auto& last = shutdown_plan.at(steps_taken_ == 0 ? 0 : steps_taken_ - 1);
  return last.phase == phase_ && deadline_ <= deadline_max_;
}

} // namespace caf_gossip
