#include "caf_gossip/membership/voting/roll_call.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace caf_gossip::detail {

namespace {

/// So three pings in a row may be lost.
constexpr int calls_per_lease = 4;
/// More responses at once could overflow the socket's buffer.
constexpr std::size_t burst_pings_max = 64;
constexpr std::chrono::milliseconds burst_interval{10};

} // namespace

void roll_call::clear() {
  callees_.clear();
  sent_at_.clear();
}

time_point roll_call::call(const voting_view& members, bool is_held) {
  const auto now = node_.now;
  std::erase_if(sent_at_, [&](const auto& burst) { return burst.second + lease() <= now; });
  auto known = std::exchange(callees_, {});
  std::uint64_t correlation = 0;
  std::size_t room = now >= next_burst_ ? burst_pings_max : 0;
  auto next = never;
  for (const auto& [address, member] : members) {
    if (member.id == node_.self.id)
      continue;
    auto& peer = callees_[member.id] = known[member.id];
    if (peer.incarnation != member.incarnation)
      peer = {member.incarnation, time_point::min(), is_held ? now : time_point::min()};
    if (peer.asked_at + lease() / calls_per_lease <= now && room > 0) {
      if (room-- == burst_pings_max) {
        sent_at_.emplace(correlation = node_.new_correlation(), now);
        next_burst_ = now + burst_interval;
      }
      // The network may drop only datagrams.
      const auto via = peer.confirmed_at < peer.asked_at ? channel::stream : channel::datagram;
      node_.send(member_ref{member.id, member.incarnation, address}, ping{}, via, correlation);
      peer.asked_at = now;
    }
    next = std::min(next, std::max(peer.asked_at + lease() / calls_per_lease, next_burst_));
    if (const auto expiry = peer.confirmed_at + lease(); expiry > now)
      next = std::min(next, expiry);
  }
  return next;
}

bool roll_call::responded(const envelope& head) {
  const auto burst = sent_at_.find(head.correlation);
  const auto peer = callees_.find(head.sender.id);
  if (burst == sent_at_.end() || peer == callees_.end())
    return false;
  peer->second.confirmed_at = std::max(peer->second.confirmed_at, burst->second);
  return true;
}

voting_view roll_call::responders(const voting_view& members) const {
  voting_view result;
  for (const auto& member : members)
    if (const auto peer = callees_.find(member.second.id);
        peer == callees_.end() || node_.now < peer->second.confirmed_at + lease())
      result.insert(result.end(), member);
  return result;
}

} // namespace caf_gossip::detail
