// What a `voter_set` learns of single seats between two sets, and what it shows of them.
#include <algorithm>
#include <map>
#include <string_view>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/membership/voting/address_sets.hpp"
#include "caf_gossip/membership/voting/voter_set.hpp"

namespace caf_gossip {

namespace {

/// A forgotten end only makes its holder count as absent.
constexpr std::size_t process_ends_max = 4096;

bool has_durable_tables(const detail::voter_configuration& set) {
  return std::ranges::any_of(set.data().tables, [](const auto& item) {
    return std::ranges::any_of(item.second.holders, &detail::holder::is_durable);
  });
}

} // namespace

template <class Visitor>
void voter_set::for_each_set(const Visitor& visit) {
  visit(committed_);
  for (auto& proposal : proposals_)
    visit(proposal);
}

/// Returns whether there is such a seat.
template <class Visitor>
bool voter_set::for_each_seat_of(const member_ref& who, const Visitor& visit) {
  bool has_seat = false;
  for_each_set([&](configuration& set) {
    auto found = set.voters.find(who.address);
    if (found == set.voters.end() || found->second.id != who.id)
      if (const auto moved = std::ranges::find_if(
              set.voters, [&](const auto& entry) { return entry.second.id == who.id; });
          moved != set.voters.end() && !who.id.empty())
        found = moved;
    if (found == set.voters.end() || found->second.marks.state == seat_state::written_off)
      return;
    has_seat = true;
    visit(found->second);
  });
  ++inputs_;
  return has_seat;
}

void voter_set::note_end(const authority& address, detail::holder_fate fate) {
  if (ends_.size() >= process_ends_max && !ends_.contains(address))
    ends_.erase(ends_.begin());
  auto& known = ends_.try_emplace(address, fate).first->second;
  known = std::max(known, fate);
}

void voter_set::crashed(const member_ref& who, bool is_late) {
  note_end(who.address, detail::holder_fate::presumed_ended);
  for_each_seat_of(who, [is_late](detail::voter_seat& seat) {
    if (seat.marks.state != seat_state::voting)
      return;
    seat.marks.state = seat_state::crashed;
    seat.marks.is_doubted = is_late;
  });
}

void voter_set::ended(const member_ref& who) {
  crashed(who);
  note_end(who.address, detail::holder_fate::ended);
  const bool counts_disks = has_durable_tables(committed_);
  for_each_seat_of(who, [counts_disks](detail::voter_seat& seat) {
    if (!seat.has_disk || !counts_disks)
      seat.marks.state = seat_state::released;
  });
}

void voter_set::left(const authority& address, const member& leaver) {
  note_end(address, detail::holder_fate::ended);
  const auto newest = proposals_.empty() ? committed_.generation : proposals_.back().generation;
  const bool knows_newer = leaver.published && leaver.published->generation > newest;
  for_each_seat_of({leaver.id, 0, address}, [&](detail::voter_seat& seat) {
    if (leaver.is_departing() && leaver.claim->has_disk) {
      seat.marks.is_dismissed = true;
    } else if (seat.marks.state != seat_state::released) {
      seat.marks.state = seat_state::released;
      seat.marks.is_doubted = knows_newer || !leaver.remembers(seat);
    }
  });
}

bool voter_set::dismiss(const member_ref& who) {
  note_end(who.address, detail::holder_fate::presumed_ended);
  return for_each_seat_of(who, [](detail::voter_seat& seat) { seat.marks.is_dismissed = true; });
}

expected<void> voter_set::write_off(const authority& address) {
  bool has_changed = false;
  const bool is_known = for_each_seat_of({{}, 0, address}, [&](detail::voter_seat& seat) {
    auto& marks = seat.marks;
    if (marks.state == seat_state::released)
      return;
    marks.is_doubted |= marks.state == seat_state::voting && seat.memory != 0;
    marks.state = seat_state::released;
    marks.is_disk_lost = has_changed = true;
  });
  // The unnamed seats of an incomplete set may belong to voters that run on another side.
  if (!is_known && !committed_.is_complete)
    return fail(errc::invalid_state,
                "this node knows only a part of the voter set, and " + to_string(address)
                    + " is not in that part; run the command on a member that has the complete "
                      "set, which is one that was a member before the side stopped");
  for_each_set([&](configuration& set) {
    if (set.is_complete && set.voters.size() < set.seats)
      has_changed |=
          set.voters
              .emplace(address, detail::voter_seat{.id = {}, .marks = {seat_state::written_off}})
              .second;
  });
  if (!has_changed)
    return fail(errc::unknown_authority,
                to_string(address) + " is not in the voter set, or was already removed");
  note_end(address, detail::holder_fate::presumed_ended);
  return {};
}

/// Notes the changes of the view, and takes the marks off the seats whose witnesses are back.
void voter_set::follow_members(const view& members, time_point now) {
  view_digest_ = detail::digest_of_addresses(members);
  auto roster = view_digest_;
  claims_digest_ = 0;
  for (const auto& [address, peer] : members) {
    roster = mix(mix(roster, peer.incarnation), peer.is_departing() ? 1 : 0);
    const auto claim = peer.claim.value_or(detail::seat_claim{});
    claims_digest_ =
        mix(mix(claims_digest_, claim.memory), claim.process + (claim.has_left ? 1 : 0));
  }
  if (std::exchange(roster_digest_, roster) != roster)
    view_since_ = now;
  inputs_ += std::erase_if(ends_, [&](const auto& end) { return members.contains(end.first); });
  for_each_set([&](configuration& set) {
    const auto present = attendance_of(set, members);
    for (const auto& one : present.places()) {
      const auto& marks = one.seat->marks;
      if (!one.has_witness() || marks.state == seat_state::written_off)
        continue;
      // Members that stop together may not hear each other's leaves. So each saves them in advance.
      const detail::seat_marks present_marks{
          .is_dismissed = own_.is_departing && one.occupant->second.is_departing()};
      if (marks == present_marks)
        continue;
      // A seat without a memory has passed to the member on its machine, and stays with it.
      if (one.seat->memory == 0 && one.occupant->first != *one.address)
        continue;
      set.voters.at(*one.address).marks = present_marks;
      ++inputs_;
    }
  });
}

/// A mark holds for the same incarnation in every set.
void voter_set::copy_marks(configuration& to) const {
  std::map<std::string_view, const detail::voter_seat*> marked;
  const auto collect = [&](const configuration& set) {
    for (const auto& [address, seat] : set.voters)
      if (seat.marks != detail::seat_marks{} && seat.memory != 0)
        marked.emplace(seat.id, &seat);
  };
  collect(committed_);
  std::ranges::for_each(proposals_, collect);
  for (auto& [address, seat] : to.voters)
    if (const auto found = marked.find(seat.id);
        found != marked.end() && found->second->incarnation == seat.incarnation)
      seat.marks = found->second->marks;
}

// -- queries --------------------------------------------------------------------------------------

std::vector<member_ref> voter_set::absent(const view& members, const seat_filter& filter) const {
  std::map<authority, node_id> seats;
  const auto add = [&](const configuration& set) {
    const auto present = attendance_of(set, members);
    for (const auto& one : present.places())
      if (one.is_absent() && (!filter || filter(*one.address, *one.seat)))
        seats.emplace(*one.address, one.seat->id);
  };
  add(committed_);
  std::ranges::for_each(proposals_, add);
  std::vector<member_ref> result;
  result.reserve(seats.size());
  for (const auto& [address, id] : seats)
    result.push_back({id, 0, address});
  return result;
}

std::vector<member_ref> voter_set::worth_checking(const view& members) const {
  if (is_restored_) // The saved voters may run at new addresses.
    return {};
  return absent(members, [&](const authority& address, const detail::voter_seat& seat) {
    return seat.marks.state == seat_state::voting
           && std::ranges::any_of(members, [&](const auto& peer) {
                return detail::is_same_machine(peer.first, address);
              });
  });
}

std::uint64_t voter_set::revision() const {
  content_hash hash;
  hash.add(inputs_).add(roster_digest_).add(claims_digest_);
  hash.add(is_current_).add(is_stopped_).add(has_old_voter_).add(established_.content);
  hash.add(committed_.generation).add(committed_.content).add(committed_.voters.size());
  for (const auto& proposal : proposals_)
    hash.add(proposal.generation).add(proposal.content);
  return hash.finish();
}

detail::seat_view voter_set::describe(const view& members, const authority& self) const {
  const auto incarnation = members.at(self).incarnation;
  const auto own_seat = established_.voters.find(self);
  detail::seat_view result{.incarnation = incarnation,
                           .is_legacy = has_old_voter_ || committed_.is_legacy,
                           .is_stopped = is_stopped_,
                           .is_current = is_current_,
                           .is_seated = own_seat != established_.voters.end()
                                        && own_seat->second.incarnation == incarnation,
                           .origin = established_.origin,
                           .seats = committed_.seats,
                           .absent = absent(members)};
  for (const auto& [address, peer] : members)
    if (peer.is_departing())
      result.departing.insert(peer.id);
  std::vector<const configuration*> later{&committed_};
  for (const auto& proposal : proposals_)
    later.push_back(&proposal);
  // The holders stay valid until 0.8.0 has committed a set, which erases them.
  detail::holder_census{members, committed_, ends_}.describe(established_, later, result);
  return result;
}

} // namespace caf_gossip
