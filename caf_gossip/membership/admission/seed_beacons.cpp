#include "caf_gossip/membership/admission/seed_beacons.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <utility>
#include <variant>

#include "caf_gossip/membership/members/vote.hpp"

namespace caf_gossip::detail {

namespace {

/// A beacon to a silent seed holds one of the transport's dedicated connections until it times out.
/// Probes and joins need the others.
constexpr std::size_t in_flight_max = 24;

} // namespace

void seed_beacons::clear() {
  calls_.clear();
  written_off_.clear();
  is_founding_ = false;
  next_round_ = never;
}

void seed_beacons::changed(const member_change& change) {
  if (change.from != change.to || change.is_new_run())
    schedule();
}

void seed_beacons::schedule() {
  // A member can change after this protocol's part of a tick, which must leave nothing due.
  const auto earliest = node_.now + std::chrono::milliseconds{1};
  if (!joins_.seeds().empty() && !node_.is<life::client>())
    next_round_ = std::min(next_round_, std::max(earliest, last_round_ + node_.cfg.join_retry_min));
}

// -- sending ------------------------------------------------------------------------------------

/// The youngest members, because a rolling upgrade gives them the newest list of seeds.
bool seed_beacons::is_sender() const {
  const auto& table = node_.members.table();
  const auto* own = table.find(node_.self.id);
  if (own == nullptr || own->status() != member_status::up || !node_.has_roster)
    return false;
  std::size_t younger = 0;
  table.visit_behind({}, [&](const member_entry& entry) {
    if (entry.status() == member_status::up && entry.rec->incarnation > node_.self.incarnation)
      ++younger;
    return younger < senders;
  });
  return younger < senders || is_founding_;
}

bool seed_beacons::has_reached_member(const call& last) const {
  const auto* member = node_.members.table().find(last.responder);
  return member != nullptr && member->status() == member_status::up;
}

void seed_beacons::tick() {
  if (node_.now < next_round_)
    return;
  last_round_ = node_.now;
  next_round_ = never;
  if (node_.is<life::member>() && !node_.has_roster)
    return schedule();
  auto seeds = is_sender() ? joins_.absent_seeds() : std::vector<authority>{};
  const std::set<authority> absent{seeds.begin(), seeds.end()};
  std::erase_if(calls_, [&](const auto& item) {
    return !item.second.is_in_flight && !absent.contains(item.first);
  });
  // A name or a load balancer can lead to another node next time, so a response expires.
  const auto validity = std::max<duration>(
      node_.cfg.join_retry_max, node_.cfg.reconnect_interval * static_cast<int>(seeds.size()));
  std::erase_if(seeds, [&](const authority& seed) {
    const auto& last = calls_[seed];
    const bool is_known =
        !is_founding_ && has_reached_member(last) && node_.now < last.sent_at + validity;
    next_round_ = std::min(next_round_, is_known ? last.sent_at + validity
                                                 : node_.now + node_.cfg.join_retry_min);
    return is_known || last.is_in_flight;
  });
  std::ranges::stable_sort(seeds, {}, [this](const auto& seed) { return calls_[seed].sent_at; });
  const auto in_flight = static_cast<std::size_t>(
      std::ranges::count_if(calls_, [](const auto& item) { return item.second.is_in_flight; }));
  assert(in_flight <= in_flight_max);
  seeds.resize(std::min({seeds.size(), per_round_max, in_flight_max - in_flight}));
  for (const auto& seed : seeds) {
    auto& next = calls_[seed];
    assert(!next.is_in_flight);
    next.correlation = node_.new_correlation();
    next.is_in_flight = true;
    next.sent_at = node_.now;
    node_.send(seed, ping{.updates = {node_.members.table().find(node_.self.id)->rec}},
               channel::new_stream, next.correlation, true);
  }
}

seed_beacons::call* seed_beacons::find(std::uint64_t correlation) {
  const auto found = std::ranges::find(calls_, correlation,
                                       [](const auto& item) { return item.second.correlation; });
  return correlation == 0 || found == calls_.end() ? nullptr : &found->second;
}

bool seed_beacons::responded(const envelope& head) {
  auto* last = find(head.correlation);
  if (last != nullptr && std::exchange(last->is_in_flight, false)) {
    last->responder = head.sender.id;
    last->is_vacant = false;
  }
  return last != nullptr;
}

bool seed_beacons::failed(std::uint64_t correlation, errc reason) {
  auto* last = find(correlation);
  if (last != nullptr && std::exchange(last->is_in_flight, false)) {
    last->responder.clear();
    last->is_vacant = reason == errc::connection_refused || reason == errc::wrong_cluster;
  }
  return last != nullptr;
}

// -- receiving ----------------------------------------------------------------------------------

bool seed_beacons::handle(const membership_message& message) {
  const auto& head = message.head;
  const auto* probe = std::get_if<ping>(&message.payload);
  if (probe == nullptr || head.receiver_incarnation != 0)
    return false;
  const auto& table = node_.members.table();
  const auto sender =
      std::ranges::find(probe->updates, head.sender.id, [](const auto& rec) { return rec->id; });
  const auto* own = table.find(node_.self.id);
  if (sender == probe->updates.end() || own == nullptr)
    return false;
  if (const auto* known = table.find(head.sender.id)) {
    // A sender that suspects this node adds the suspicion, which this node must refute.
    if (probe->updates.size() > 1)
      return false;
    // The sender may have declared this node dead, so its beacon must not count as contact.
    const bool is_member = ref_of(*known->rec) == head.sender && is_active(known->status());
    if (is_member)
      node_.reply(head, ping_ack{node_.own_version(), {}});
    return is_member;
  }
  // A lone node that joins gets a new incarnation, which must not hit the one that has the states.
  if (vote_of(*own->rec) && !vote_of(**sender))
    return false;
  joins_.called_by(head.sender);
  node_.reply(head, ping_ack{});
  return true;
}

// -- founding -----------------------------------------------------------------------------------

void seed_beacons::set_founding(bool is_founding) {
  if (std::exchange(is_founding_, is_founding) != is_founding)
    schedule();
}

std::vector<authority> seed_beacons::silent_seeds() const {
  auto seeds = is_founding_ ? joins_.absent_seeds() : std::vector<authority>{};
  std::erase_if(seeds, [this](const authority& seed) {
    const auto last = calls_.find(seed);
    return written_off_.contains(seed) || joins_.is_other_family(seed)
           || (last != calls_.end()
               && (last->second.is_vacant || has_reached_member(last->second)));
  });
  return seeds;
}

bool seed_beacons::write_off(const authority& seed) {
  const auto silent = silent_seeds();
  return std::ranges::find(silent, seed) != silent.end() && written_off_.insert(seed).second;
}

} // namespace caf_gossip::detail
