#include "caf_gossip/state/repair/host_entry_repair.hpp"

#include <algorithm>
#include <utility>

#include "caf_gossip/state/repair/state_ranges.hpp"
#include "caf_gossip/state/store/key.hpp"

namespace caf_gossip::detail {

namespace {

/// If one list cannot hold the entries of a member, the bits of `turn` select a part of them.
hash_range listable_part(hash_range range, const state_ranges& own, std::size_t turn) {
  while (own.content_of(range).elements > state_question::entries_max && range.first < range.last) {
    const auto middle = range.first + (range.last - range.first) / 2;
    range = std::exchange(turn, turn / 2) % 2 == 0 ? hash_range{range.first, middle, 0}
                                                   : hash_range{middle + 1, range.last, 0};
  }
  return range;
}

} // namespace

void host_entry_repair::entry_changed(std::string_view stored_key) {
  if (!is_host_entry(stored_key))
    return;
  has_host_entries_ = true;
  activate();
}

void host_entry_repair::changed(const peer_change& change) {
  activate();
  if (change.how == peer_change::removed && phase_ != phase::idle && change.who.id == peer_)
    finish();
}

void host_entry_repair::restart() {
  phase_ = phase::idle;
  activate();
}

void host_entry_repair::clear() {
  phase_ = phase::idle;
  has_host_entries_ = false;
}

void host_entry_repair::activate() {
  if (node_.now >= active_until_) // The datagrams of the first change are still in transit.
    next_start_ = node_.now + duration{node_.cfg.gossip_interval} / 2;
  active_until_ = node_.now + active_rounds * node_.cfg.gossip_interval;
}

void host_entry_repair::hash_received(const node_id& peer, std::uint64_t state_hash) {
  const auto pause = (node_.now < active_until_ ? 0 : active_rounds) * node_.cfg.gossip_interval;
  if (!has_host_entries_ || !exchange_.has_omitted_host_entries() || phase_ != phase::idle
      || node_.now < next_start_ + pause || state_hash == node_.store.wire_hash()
      || !exchange_.find_ready(peer))
    return;
  peer_ = peer;
  started_ = node_.now;
  send_sums();
}

void host_entry_repair::answered(const gossip_response& response) {
  const auto& findings = response.findings;
  if (!findings || !is_valid(*findings))
    return finish();
  if (phase_ == phase::sums && !findings->different.empty())
    return send_list(findings->different);
  if (phase_ == phase::list && !findings->wanted.empty())
    return send_entries(findings->wanted);
  finish();
}

/// A slow exchange is a sign of overload, and so is followed by a longer pause.
void host_entry_repair::finish() {
  phase_ = phase::idle;
  next_start_ = node_.now + std::max<duration>(node_.cfg.gossip_interval, node_.now - started_);
}

void host_entry_repair::send(phase next, gossip_request request) {
  phase_ = next;
  exchange_.send_host_repair(peer_, std::move(request));
}

void host_entry_repair::send_sums() {
  const auto members = node_.store.members();
  std::vector<hash_range> sums;
  while (sums.size() < std::min(members.size(), state_question::ranges_max))
    sums.push_back(node_.store.range_of(members[cursor_++ % members.size()]));
  std::ranges::sort(sums, {}, &hash_range::first);
  sums.erase(std::unique(sums.begin(), sums.end()), sums.end()); // Members may share a range.
  send(phase::sums, {{}, {}, state_question{std::move(sums), {round_scope}, {}}});
}

void host_entry_repair::send_list(const std::vector<hash_range>& different) {
  const state_ranges own{node_.store};
  std::vector scope{round_scope};
  std::size_t listed = 0;
  for (const auto& owner : different) {
    if (node_.store.is_refused(owner)) // This node would only refuse these entries again.
      continue;
    const auto range = listable_part(owner, own, lists_);
    if (const auto size = own.content_of(range).elements;
        range.first > round_scope.last && listed + size <= state_question::entries_max
        && scope.size() < state_question::ranges_max) {
      listed += size;
      scope.push_back(range);
    }
  }
  ++lists_;
  auto entries = own.list(scope);
  send(phase::list, {{}, {}, state_question{{}, std::move(scope), std::move(entries)}});
}

void host_entry_repair::send_entries(const std::vector<std::uint64_t>& places) {
  const delta_target target{peer_};
  delta_builder wanted{target, message_limits(node_.cfg), node_.store.revision()};
  (void)state_ranges{node_.store}.add(places, wanted);
  send(phase::entries,
       {{}, std::move(wanted.delta().state), state_question{{}, {round_scope}, {}}});
}

} // namespace caf_gossip::detail
