#include "caf_gossip/membership/voting/attendance.hpp"

#include <algorithm>
#include <cstddef>

namespace caf_gossip::detail {

bool is_same_machine(const authority& lhs, const authority& rhs) {
  return lhs.host == rhs.host || (is_loopback(lhs.host) && is_loopback(rhs.host));
}

bool voting_member::remembers(const voter_seat& seat) const {
  if (seat.memory == 0 || runs_old_release())
    return true;
  return claim && claim->memory == seat.memory
         && (!claim->has_left || seat.incarnation == incarnation);
}

attendance::attendance(const voter_configuration& set, const voting_view& members, bool is_restored)
    : set_(set) {
  // Both maps are sorted by address, and nearly all members are where their seats are.
  std::vector<const voting_view::value_type*> unseated;
  std::vector<std::size_t> vacant;
  places_.reserve(set.voters.size());
  auto next = members.begin();
  for (const auto& [address, seat] : set.voters) {
    while (next != members.end() && next->first < address)
      unseated.push_back(&*next++);
    const bool is_here =
        next != members.end() && next->first == address && next->second.id == seat.id;
    if (!is_here)
      vacant.push_back(places_.size());
    places_.push_back({&address, &seat, is_here ? &*next++ : nullptr});
  }
  while (next != members.end())
    unseated.push_back(&*next++);
  const auto fill = [&](const auto& takes) {
    std::erase_if(vacant, [&](std::size_t index) {
      auto& free = places_[index];
      const auto taker = std::ranges::find_if(
          unseated, [&](const auto* member) { return takes(free, member->first, member->second); });
      if (taker == unseated.end())
        return false;
      free.occupant = *taker;
      unseated.erase(taker);
      return true;
    });
  };
  fill([&](const place& free, const authority&, const voting_member& member) {
    return member.id == free.seat->id && (free.seat->memory != 0 || is_restored);
  });
  fill([](const place& free, const authority& address, const voting_member&) {
    return address == *free.address;
  });
  // A process with port 0 restarts at a new address, and without a disk under a new id.
  fill([](const place& free, const authority& address, const voting_member&) {
    return free.seat->marks.state == seat_state::crashed && !free.seat->has_disk
           && is_same_machine(address, *free.address);
  });
}

bool attendance::reaches_all() const {
  const auto is_vacant = [](const place& one) { return one.is_absent(); };
  return set_.voters.size() == set_.seats && std::ranges::none_of(places_, is_vacant);
}

/// Of two equal halves, that with the lowest id wins.
bool attendance::counts_majority(bool counts_doubted, const member_filter& filter) const {
  std::uint64_t witnesses = 0;
  std::uint64_t counted = set_.seats;
  const node_id* lowest = nullptr;
  bool has_lowest = false;
  for (const auto& one : places_) {
    if (!one.is_counted() && !(counts_doubted && one.seat->marks.is_doubted)) {
      --counted;
      continue;
    }
    const bool is_witness = one.has_witness() && (!filter || filter(one.occupant->second));
    witnesses += is_witness ? 1 : 0;
    if (lowest == nullptr || one.seat->id < *lowest) {
      lowest = &one.seat->id;
      has_lowest = is_witness;
    }
  }
  const bool wins_tie = 2 * witnesses == counted && set_.is_complete && has_lowest;
  return counted == 0 || 2 * witnesses > counted || wins_tie;
}

} // namespace caf_gossip::detail
