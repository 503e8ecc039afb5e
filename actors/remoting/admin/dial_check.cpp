#include "actors/remoting/admin/dial_check.hpp"

#include <algorithm>
#include <cassert>

#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::detail {

std::vector<finding> dial_check::run(const membership_snapshot& snapshot, bool is_poll,
                                     time_point now) {
  std::vector<member_ref> members;
  for (const auto& member : snapshot.members)
    if (member.rec.status == member_status::up && member.rec.id != snapshot.self.id)
      members.push_back(ref_of(member.rec));
  std::unique_lock guard{mutex_};
  if (!is_running() && now >= started_ + (is_poll ? poll_interval : interval)) {
    started_ = now;
    for (const auto& member : members)
      waiting_.push_back({member});
    start_probes(guard);
  }
  if (!is_poll && now < started_ + wait_max)
    round_ended_.wait_for(guard, started_ + wait_max - now, [this] { return !is_running(); });
  std::erase_if(failures_, [&](const auto& entry) {
    return std::ranges::find(members, entry.second.first) == members.end();
  });
  std::vector<finding> result;
  result.reserve(failures_.size());
  for (const auto& [id, failure] : failures_)
    result.push_back(
        {"member " + id
             + " is up, but cannot be dialed from this node: " + without_controls(failure.second),
         "allow TCP connections to " + to_string(failure.first.address)
             + " in firewalls and proxies, and check that member's gossip.advertise and load"});
  return result;
}

void dial_check::start_probes(std::unique_lock<std::mutex>& guard) {
  while (!waiting_.empty() && in_flight_ < probes_max) {
    const auto next = std::move(waiting_.back());
    waiting_.pop_back();
    ++in_flight_;
    guard.unlock();
    probe_(next.member, [weak = weak_from_this(), next](const expected<void>& result) {
      if (const auto self = weak.lock())
        self->on_result(next, result);
    });
    guard.lock();
  }
}

void dial_check::on_result(const attempt& finished, const expected<void>& result) {
  std::unique_lock guard{mutex_};
  assert(in_flight_ > 0 && in_flight_ <= probes_max);
  --in_flight_;
  if (result)
    failures_.erase(finished.member.id);
  else
    failures_[finished.member.id] = {finished.member, result.error().text};
  if (!result && !finished.is_retry)
    waiting_.push_back({finished.member, true});
  start_probes(guard);
  if (!is_running())
    round_ended_.notify_all();
}

} // namespace caf_gossip::detail
