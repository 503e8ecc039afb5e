#include "caf_gossip/membership/detection/process_watch.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

namespace caf_gossip {

namespace {

/// A firewall that ends idle streams must not make this node probe all the time.
constexpr std::chrono::seconds reopen_after{5};

} // namespace

void process_watch::clear() {
  watched_.clear();
  opening_.clear();
  reopening_.clear();
}

void process_watch::watch(const std::vector<member_ref>& members) {
  const auto before = std::exchange(watched_, {});
  std::set<authority> streams;
  for (const auto& member : members) {
    watched_.emplace(member.address, member);
    streams.insert(member.address);
  }
  std::erase_if(opening_, [&](const auto& stream) { return !streams.contains(stream.first); });
  node_.outcome.watched = std::move(streams);
  for (const auto& [where, member] : watched_)
    if (const auto known = before.find(where); known == before.end() || known->second != member)
      open(member);
}

/// The first message opens the stream, and shows the other side that it is a member's. It needs no
/// answer.
void process_watch::open(const member_ref& member) {
  reopening_.erase(member.id);
  const auto number = node_.new_correlation();
  opening_.insert_or_assign(member.address, number);
  node_.send(member, ack{}, channel::stream, number);
}

std::optional<node_id> process_watch::failed(std::uint64_t correlation) {
  const auto found = std::find_if(opening_.begin(), opening_.end(),
                                  [&](const auto& stream) { return stream.second == correlation; });
  return correlation == 0 || found == opening_.end() ? std::nullopt : ended(found->first);
}

std::optional<node_id> process_watch::ended(const authority& where) {
  const auto found = watched_.find(where);
  if (found == watched_.end())
    return std::nullopt;
  reopening_.set(found->second.id, node_.now + reopen_after);
  return found->second.id;
}

void process_watch::tick() {
  const auto due = reopening_.take_due(node_.now);
  for (const auto& [where, member] : watched_)
    if (std::find(due.begin(), due.end(), member.id) != due.end())
      open(member);
}

} // namespace caf_gossip
