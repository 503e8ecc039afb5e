#include "caf_gossip/membership/leaving/leaving.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <variant>

#include "caf_gossip/base/config/shutdown_budget.hpp"

namespace caf_gossip {

namespace {

/// An announcement that was not acknowledged is repeated after this time.
constexpr std::chrono::milliseconds resend_interval{100};
/// With more peers, only the observers get a datagram.
constexpr std::size_t notified_max = 512;

} // namespace

void leaving::begin(const std::vector<authority>& seeds, const std::vector<member_ref>& observers) {
  if (const auto* before = std::get_if<life::leaving>(&node_.life)) {
    if (before->is_finished)
      node_.outcome.replies.push_back({before->acknowledged.size(), before->asked.size()});
    return;
  }
  life::leaving state;
  state.is_declared_dead = node_.is_declared_dead();
  if (!state.is_declared_dead) {
    node_.members.assert_self(member_status::leaving);
    state.asked = updates_.sample(std::size_t{2} * node_.cfg.gossip_fan_out);
    // A peer that sees the exit, or the next process, before gossip arrives would report a crash.
    if (state.asked.size() > node_.cfg.gossip_fan_out + 1 && node_.cfg.gossip_enabled)
      for (const auto& peer : node_.members.table().active_count() <= notified_max
                                  ? updates_.sample(notified_max)
                                  : observers)
        node_.send(peer, delta{0, {node_.members.table().find(node_.self.id)->rec}});
  }
  state.correlation = node_.new_correlation();
  state.deadline = node_.now + shutdown_budget_of(node_.cfg).leave;
  state.resend_at = node_.now;
  const bool knows_nobody = state.asked.empty() && !state.is_declared_dead;
  node_.become(std::move(state));
  if (knows_nobody)
    for (const auto& seed : seeds)
      node_.send(seed, delta{0, {node_.members.table().find(node_.self.id)->rec}}, channel::stream);
  tick();
}

void leaving::acknowledged(const envelope& head) {
  auto* state = std::get_if<life::leaving>(&node_.life);
  if (state == nullptr || head.correlation != state->correlation)
    return;
  state->acknowledged.insert(head.sender.id);
  tick();
}

void leaving::unreachable(const authority& who) {
  auto* state = std::get_if<life::leaving>(&node_.life);
  if (state == nullptr)
    return;
  state->unreachable.insert(who);
  tick();
}

void leaving::tick() {
  auto* state = std::get_if<life::leaving>(&node_.life);
  if (state == nullptr || state->is_finished)
    return;
  const auto& table = node_.members.table();
  // Members that are gone, or leave as well, cannot answer any more.
  const auto reachable = static_cast<std::size_t>(
      std::count_if(state->asked.begin(), state->asked.end(), [&](const member_ref& peer) {
        return table.find(peer.address) != nullptr && !state->unreachable.contains(peer.address);
      }));
  const auto wanted = std::min<std::size_t>(node_.cfg.gossip_fan_out, reachable);
  if (state->acknowledged.size() >= wanted || node_.now >= state->deadline
      || !node_.cfg.gossip_enabled)
    return answer(*state);
  if (node_.now < state->resend_at)
    return;
  state->resend_at = node_.now + resend_interval;
  const auto& own = table.find(node_.self.id)->rec;
  for (const auto& peer : state->asked)
    if (!state->acknowledged.contains(peer.id))
      node_.send(peer, ping{.updates = {own}}, channel::stream, state->correlation);
}

void leaving::answer(life::leaving& state) {
  state.is_finished = true;
  state.deadline = state.resend_at = never;
  node_.outcome.replies.push_back({state.acknowledged.size(), state.asked.size()});
}

void leaving::changed(const member_change& what) {
  const bool leaves =
      what.where && node_.members.table().at(*what.where).rec->status == member_status::leaving;
  if (!leaves)
    deadlines_.erase(what.id);
  else if (what.id != node_.self.id)
    deadlines_.set_first(what.id, node_.now + node_.cfg.leaving_timeout);
}

void leaving::remove_due() {
  for (const auto& id : deadlines_.take_due_by_name(node_.now))
    (void)node_.members.transition(*node_.members.table().find(id), member_status::removed,
                                   cause{cause_kind::leaving_timeout});
}

time_point leaving::next_deadline() const {
  const auto result = deadlines_.next();
  if (const auto* state = std::get_if<life::leaving>(&node_.life))
    return std::min({result, state->deadline, state->resend_at});
  return result;
}

} // namespace caf_gossip
