#include "caf_gossip/tables/waiters.hpp"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

namespace caf_gossip::data {

expected<wait_id> waiters::add(wait_goal goal, std::size_t members,
                               std::chrono::milliseconds timeout) {
  if (waiters_.size() >= context_.options.limits.waiters_max)
    return fail(errc::limit_reached, "the table has reached its limit of "
                                         + std::to_string(waiters_.size()) + " waiting calls");
  waiters_.push_back({++last_id_, goal, members, context_.state.last_write(),
                      context_.at.now + clamp_limit(timeout)});
  has_new_waiter_ = true;
  return last_id_;
}

void waiters::request_acks(bool repeats) {
  if (!std::exchange(has_new_waiter_, false) && !repeats)
    return;
  dot through;
  for (const auto& call : waiters_)
    if (call.goal != wait_goal::loaded)
      through = call.through;
  context_.send(context_.peers.select([&](const peer& other) {
    return other.may_have_replica() && acked_by(other.member.id) < through.number;
  }),
                store_request{through});
}

void waiters::on_request(const peer& sender, const store_request& request) {
  auto& open = requests_[sender.member.id];
  if (open.through.writer != request.through.writer || open.through <= request.through)
    open = {request.through, 0};
}

void waiters::on_ack(const peer& sender, const store_ack& ack) {
  if (ack.through.writer == context_.state.last_write().writer
      && ack.through.number > acked_by(sender.member.id)
      && (sender.is_durable || !context_.options.is_durable))
    acks_[sender.member.id] = ack.through;
}

void waiters::forget(const node_id& id) {
  acks_.erase(id);
  requests_.erase(id);
}

void waiters::send_acks() {
  for (auto next = requests_.begin(); next != requests_.end();) {
    auto& [id, open] = *next;
    const dot stored{open.through.writer, journal_.stored_number(open.through.writer)};
    // Partial progress completes earlier waiters, which continuous writes would otherwise starve.
    if (stored.number > std::exchange(open.acknowledged, stored.number))
      context_.send({context_.peers.all().at(id).member}, store_ack{stored});
    next = stored >= open.through ? requests_.erase(next) : std::next(next);
  }
}

std::uint64_t waiters::acked_by(const node_id& id) const {
  const auto found = acks_.find(id);
  return found != acks_.end() && found->second.writer == context_.state.last_write().writer
             ? found->second.number
             : 0;
}

std::optional<expected<void>>
waiters::result_of(const waiter& call, const std::vector<std::uint64_t>& sorted_acks) const {
  const bool is_late = call.deadline <= context_.at.now;
  if (call.goal == wait_goal::loaded) {
    if (context_.is_loaded)
      return expected<void>{};
    if (is_late)
      return fail(errc::timeout, "the table has not loaded in time");
    return std::nullopt;
  }
  if (call.through.writer != context_.state.last_write().writer)
    return fail(errc::invalid_state, "the table has reloaded after a wrong clock; write again");
  auto stored = static_cast<std::size_t>(
      sorted_acks.end() - std::ranges::lower_bound(sorted_acks, call.through.number));
  const bool is_alone = call.goal == wait_goal::handed_over && context_.peers.replicas() == 1;
  if ((call.goal == wait_goal::stored || is_alone)
      && journal_.stored_number(call.through.writer) >= call.through.number)
    ++stored;
  const auto wanted = call.members == 0 ? context_.peers.replicas() / 2 + 1 : call.members;
  if (stored >= wanted || call.through.number == 0)
    return expected<void>{};
  if (is_late)
    return fail(errc::timeout, std::to_string(stored) + " of " + std::to_string(wanted)
                                   + " members have stored this node's writes in time");
  return std::nullopt;
}

time_point waiters::run() {
  send_acks();
  auto next = never;
  if (waiters_.empty())
    return next;
  std::vector<std::uint64_t> sorted_acks;
  sorted_acks.reserve(acks_.size());
  for (const auto& [id, ack] : acks_)
    sorted_acks.push_back(acked_by(id));
  std::ranges::sort(sorted_acks);
  std::erase_if(waiters_, [&](const waiter& call) {
    auto result = result_of(call, sorted_acks);
    if (!result) {
      next = std::min(next, call.deadline);
      return false;
    }
    context_.effects.completions.push_back({call.id, std::move(*result)});
    return true;
  });
  return next;
}

} // namespace caf_gossip::data
