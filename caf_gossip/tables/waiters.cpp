#include "caf_gossip/tables/waiters.hpp"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

namespace caf_gossip::data {

expected<wait_id> waiters::add(wait_goal goal, std::size_t members,
                               std::chrono::milliseconds timeout, std::chrono::milliseconds stall) {
  if (waiters_.size() >= context_.options.limits.waiters_max)
    return fail(errc::limit_reached, "the table has reached its limit of "
                                         + std::to_string(waiters_.size()) + " waiting calls");
  waiters_.push_back({++last_id_, goal, members, context_.state.last_write(), context_.at.now,
                      clamp_limit(timeout), clamp_limit(stall), context_.counted.rows_dropped});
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
    acks_[sender.member.id] = {ack.through, sender.version};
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
  if (found == acks_.end() || found->second.through.writer != context_.state.last_write().writer)
    return 0;
  return found->second.through.number;
}

time_point waiters::deadline_of(const waiter& call) const {
  return std::min(call.begun + call.timeout,
                  std::max(call.begun, pages_.last_served()) + call.stall);
}

bool waiters::is_stored_here(dot through) const {
  return journal_.stored_number(through.writer) >= through.number;
}

std::size_t waiters::count_acks(dot through) const {
  return static_cast<std::size_t>(std::ranges::count_if(
      acks_, [&](const auto& ack) { return acked_by(ack.first) >= through.number; }));
}

/// A peer that knows a later version may have given its rows to new holders before it got the
/// write.
bool waiters::is_confirmed(dot through) const {
  const auto& entry = context_.entry;
  if (!entry)
    return context_.is_legacy()
           && 2 * (count_acks(through) + (is_stored_here(through) ? 1 : 0))
                  > context_.peers.replicas();
  const auto has_stored = [&](const detail::holder_view& holder) {
    if (context_.is_self(holder))
      return is_stored_here(through);
    return context_.peers.find(holder.member) != nullptr
           && acked_by(holder.member.id) >= through.number
           && acks_.at(holder.member.id).version <= entry->version;
  };
  return is_write_quorum(entry->holders, has_stored)
         && (entry->former.empty() || is_write_quorum(entry->former, has_stored));
}

std::optional<expected<void>> waiters::result_of(const waiter& call) const {
  const bool is_late = deadline_of(call) <= context_.at.now;
  if (call.goal == wait_goal::loaded) {
    if (context_.is_loaded)
      return expected<void>{};
    if (is_late)
      return fail(errc::timeout, "the table has not loaded in time");
    return std::nullopt;
  }
  if (call.through.writer != context_.state.last_write().writer)
    return fail(errc::invalid_state, "the table has reloaded after a wrong clock; write again");
  if (call.goal == wait_goal::handed_over)
    return result_of_hand_over(call, is_late);
  if (call.rows_dropped != context_.counted.rows_dropped)
    return fail(errc::invalid_state, "the table has dropped old writes of this node; write again");
  const auto stored = [&] {
    return count_acks(call.through) + (is_stored_here(call.through) ? 1 : 0);
  };
  if (call.through.number == 0
      || (call.members == 0 ? is_confirmed(call.through) : stored() >= call.members))
    return expected<void>{};
  if (!is_late)
    return std::nullopt;
  const auto holders = context_.entry ? context_.entry->holders.size() : context_.peers.replicas();
  const auto wanted = call.members == 0 ? holders / 2 + 1 : call.members;
  return fail(errc::timeout, std::to_string(stored()) + " of " + std::to_string(wanted)
                                 + " members have stored this node's writes in time");
}

std::optional<expected<void>> waiters::result_of_hand_over(const waiter& call, bool is_late) const {
  const auto& seats = context_.members.seats;
  bool has_loaded_successor = false;
  bool has_loading_successor = false;
  for (const auto& [id, other] : context_.peers.all())
    if (other.may_have_replica() && !(seats && seats->departing.contains(id)))
      (other.has_history() ? has_loaded_successor : has_loading_successor) = true;
  const bool is_last_copy = context_.is_loaded && has_loading_successor && !has_loaded_successor;
  const bool is_stored = call.through.number == 0 || count_acks(call.through) > 0
                         || (context_.peers.replicas() == 1 && is_stored_here(call.through));
  // Otherwise this node stays a holder, and is missed in each confirmation.
  const bool awaits_holders =
      has_loaded_successor && seats && !seats->is_stopped && context_.entry
      && is_listed(*context_.entry, context_.members.self)
      && is_read_quorum(
          sources_of(*context_.entry), [](const auto&) { return true; }, true);
  if (!is_late && (is_last_copy || !is_stored || awaits_holders))
    return std::nullopt;
  if (is_last_copy)
    return fail(errc::timeout, context_.options.is_durable
                                   ? "no member that stays has loaded the table in time; they wait "
                                     "until this node is back"
                                   : "no member that stays has loaded the table in time; its rows "
                                     "end with this node");
  if (!is_stored)
    return fail(errc::timeout, "0 of 1 members have stored this node's writes in time");
  return expected<void>{};
}

time_point waiters::run() {
  send_acks();
  auto next = never;
  std::erase_if(waiters_, [&](const waiter& call) {
    auto result = result_of(call);
    if (!result) {
      next = std::min(next, deadline_of(call));
      return false;
    }
    context_.effects.completions.push_back({call.id, std::move(*result)});
    return true;
  });
  return next;
}

} // namespace caf_gossip::data
