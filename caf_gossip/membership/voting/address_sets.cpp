#include "caf_gossip/membership/voting/address_sets.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "caf_gossip/base/gossip/hashing.hpp"

namespace caf_gossip::detail {

namespace {

std::uint64_t seats_that_stay(const voter_configuration& set) {
  const auto is_gone = [](const auto& entry) {
    return entry.second.marks.state != seat_state::voting || entry.second.marks.is_dismissed;
  };
  return set.seats - static_cast<std::uint64_t>(std::ranges::count_if(set.voters, is_gone));
}

/// No member has agreed to the first set, so the others know only its digest. They need its voters
/// if the founder fails before the second set commits. The voters are the oldest members.
void recognize_first_voters(voter_configuration& set, const voting_view& members) {
  if (set.generation != 1 || set.voters.size() == set.seats || members.size() < set.seats)
    return;
  std::vector<std::pair<authority, voting_member>> by_age{members.begin(), members.end()};
  std::ranges::stable_sort(by_age, {}, [](const auto& entry) { return entry.second.incarnation; });
  by_age.resize(set.seats);
  const voting_view oldest{by_age.begin(), by_age.end()};
  if (digest_of_addresses(oldest) != set.digest)
    return;
  for (const auto& [address, peer] : oldest)
    if (set.voters.size() < set.seats)
      set.voters.emplace(address, voter_seat{peer.id});
}

} // namespace

std::uint64_t digest_of_addresses(const voting_view& members) {
  content_hash hash;
  for (const auto& [address, peer] : members)
    hash.add(address.host).add(std::uint64_t{address.port});
  return std::max<std::uint64_t>(hash.finish(), 1);
}

voter_configuration address_set_of(const voting_view& members,
                                   const voter_configuration& committed) {
  voter_configuration set{0, digest_of_addresses(members),
                          std::max<std::uint64_t>(members.size(), seats_that_stay(committed))};
  for (const auto& [address, peer] : members) {
    set.voters.emplace(address, voter_seat{peer.id});
    set.is_legacy |= peer.runs_old_release();
  }
  return set;
}

bool is_address_set_outdated(const voter_configuration& committed, const voting_view& members) {
  if (!committed.is_complete || committed.content != 0
      || seats_that_stay(committed) != committed.seats)
    return true;
  return std::ranges::any_of(members, [&](const auto& entry) {
    const auto& cast = entry.second.published;
    const bool is_rival =
        cast && cast->generation == committed.generation && cast->digest != committed.digest;
    return !committed.voters.contains(entry.first) || is_rival
           || (cast && cast->proposal > committed.generation);
  });
}

void name_known_voters(voter_configuration& incomplete, const voting_view& members) {
  recognize_first_voters(incomplete, members);
  for (const auto& [address, peer] : members)
    if (const auto& cast = peer.published;
        cast && cast->is_voter && cast->generation == incomplete.generation
        && cast->digest == incomplete.digest && incomplete.voters.size() < incomplete.seats)
      incomplete.voters.emplace(address, voter_seat{peer.id});
}

} // namespace caf_gossip::detail
