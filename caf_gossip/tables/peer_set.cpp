#include "caf_gossip/tables/peer_set.hpp"

#include <algorithm>
#include <utility>

#include "caf_gossip/tables/row_rules.hpp"

namespace caf_gossip::data {

namespace {

std::chrono::milliseconds offset_of(unix_time wall, time_point now) {
  return std::chrono::milliseconds{to_stamp(wall)}
         - std::chrono::floor<std::chrono::milliseconds>(now.time_since_epoch());
}

} // namespace

unix_time peer::wall_at(time_point now) const {
  return unix_time{std::chrono::floor<std::chrono::milliseconds>(now.time_since_epoch())
                   + clock_offset};
}

bool peer::has_other_clock(moment at) const {
  return std::chrono::abs(clock_offset - offset_of(at.wall, at.now)) > clock_tolerance;
}

std::vector<node_id> peer_set::assign(const std::vector<member_ref>& members) {
  auto old = std::exchange(peers_, {});
  for (const auto& member : members) {
    const auto found = old.find(member.id);
    if (found != old.end() && found->second.member.incarnation == member.incarnation)
      peers_.insert(old.extract(found));
    peers_[member.id].member = member;
  }
  sort_offsets();
  std::vector<node_id> gone;
  gone.reserve(old.size());
  for (const auto& [id, unused] : old)
    gone.push_back(id);
  return gone;
}

const peer* peer_set::observe(const member_ref& sender, const message_header& header,
                              table_kind own_kind, time_point now) {
  const auto found = peers_.find(sender.id);
  if (found == peers_.end() || found->second.member.incarnation != sender.incarnation)
    return nullptr;
  auto& known = found->second;
  known.phase = header.phase;
  known.has_other_kind = header.phase >= replica_phase::loading && header.kind != own_kind;
  known.is_durable = header.is_durable;
  known.replicas = header.replicas;
  known.writer = header.writer;
  known.version = header.version;
  known.synced_version = header.synced_version;
  known.is_forced = header.is_forced;
  const auto offset = offset_of(header.sent_at, now);
  if (!std::exchange(known.is_known, true)
      || std::chrono::abs(offset - known.clock_offset) > std::chrono::seconds{1}) {
    known.clock_offset = offset;
    sort_offsets();
  }
  return &known;
}

void peer_set::confirm_clock(moment at) {
  if (!offsets_.empty() && has_clock_majority(at))
    confirmed_offset_ = offset_of(at.wall, at.now);
}

const peer* peer_set::find(const member_ref& member) const {
  const auto found = peers_.find(member.id);
  return found != peers_.end() && found->second.member.incarnation == member.incarnation
             ? &found->second
             : nullptr;
}

std::vector<member_ref> peer_set::select(const std::function<bool(const peer&)>& keep) const {
  std::vector<member_ref> result;
  for (const auto& [id, other] : peers_)
    if (keep(other))
      result.push_back(other.member);
  return result;
}

std::uint32_t peer_set::replicas() const {
  std::uint32_t result = 1;
  for (const auto& [id, other] : peers_)
    result += other.may_have_replica() ? 1U : 0U;
  return result;
}

std::set<writer_id> peer_set::writers() const {
  std::set<writer_id> result;
  for (const auto& [id, other] : peers_)
    result.insert(other.writer);
  return result;
}

std::size_t peer_set::other_clocks(moment at) const {
  const auto own = offset_of(at.wall, at.now);
  const auto agreeing = std::ranges::upper_bound(offsets_, own + clock_tolerance)
                        - std::ranges::lower_bound(offsets_, own - clock_tolerance);
  return offsets_.size() - static_cast<std::size_t>(agreeing);
}

bool peer_set::has_clock_majority(moment at) const {
  return 2 * other_clocks(at) < offsets_.size() + 1;
}

bool peer_set::trusts_clock(moment at) const {
  return has_clock_majority(at)
         || (2 * other_clocks(at) == offsets_.size() + 1 && confirmed_offset_
             && std::chrono::abs(offset_of(at.wall, at.now) - *confirmed_offset_)
                    <= clock_tolerance);
}

void peer_set::sort_offsets() {
  offsets_.clear();
  for (const auto& [id, other] : peers_)
    if (other.is_known)
      offsets_.push_back(other.clock_offset);
  std::ranges::sort(offsets_);
}

} // namespace caf_gossip::data
