#include "caf_gossip/membership/voting/set_draft.hpp"

#include <algorithm>
#include <cassert>
#include <functional>
#include <iterator>
#include <memory>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "caf_gossip/base/gossip/hashing.hpp"

namespace caf_gossip::detail {

namespace {

holder holder_at(const voting_view::value_type& member, bool is_durable) {
  const auto& claim = *member.second.claim;
  return {member.second.id, member.first, is_durable ? claim.memory : claim.process, is_durable};
}

template <class Predicate>
void move_holders(std::vector<holder>& from, std::vector<holder>& to, const Predicate& moves) {
  std::ranges::copy_if(from, std::back_inserter(to), moves);
  std::erase_if(from, moves);
}

void sort_holders(holding& entry) {
  for (auto* list : {&entry.holders, &entry.former}) {
    std::ranges::sort(*list);
    list->erase(std::unique(list->begin(), list->end()), list->end());
  }
}

class set_drafter {
public:
  set_drafter(const voter_configuration& committed, const attendance& present,
              const voting_view& members, const holder_census& census)
      : committed_(committed), present_(present), members_(members), census_(census) {}

  set_draft draft(const seat_wishes& wishes) && {
    const auto is_departing = [](const auto& member) { return member.second.is_departing(); };
    // If the whole cluster stops, any majority of its disks may start it again.
    if (committed_.content != 0 && std::ranges::all_of(members_, is_departing))
      next_.voters = committed_.voters;
    else
      assign_seats();
    next_.seats = next_.voters.size();
    next_.base = committed_.generation;
    next_.origin = committed_.content != 0 ? committed_.origin : body_digest(next_) | 1U;
    const auto held = std::make_shared<holdings>(committed_.data());
    update_tables(held->tables, wishes.tables);
    update_types(held->types, wishes);
    next_.held = *held == committed_.data() ? committed_.held : held;
    return {std::move(next_), has_moving_members_ && !is_urgent_ && committed_.content != 0};
  }

private:
  using place = attendance::place;

  // -- seats --------------------------------------------------------------------------------------

  void assign_seats() {
    std::map<const voting_member*, const place*> seated;
    std::vector<const place*> absent;
    for (const auto& one : present_.places()) {
      if (one.is_counted() && one.occupant != nullptr)
        seated.emplace(&one.occupant->second, &one);
      else if (one.is_absent() && !has_lapsed(*one.seat))
        absent.push_back(&one);
    }
    // A seat without a disk is the first to go, because its member returns as a stranger.
    std::stable_partition(absent.begin(), absent.end(),
                          [](const place* one) { return !one->seat->has_disk; });
    const bool has_absent = std::ranges::any_of(present_.places(), &place::is_absent);
    const bool has_stayer = !std::ranges::all_of(
        members_, [](const auto& member) { return member.second.is_departing(); });
    for (const auto& [address, member] : members_) {
      const auto& claim = *member.claim;
      const auto found = seated.find(&member);
      const auto* before = found == seated.end() ? nullptr : found->second->seat;
      // Otherwise the announcement of the leave releases the seat.
      const bool leaves_by_vote = claim.has_disk || has_absent || before == nullptr;
      if (claim.is_departing && has_stayer && leaves_by_vote) {
        has_moving_members_ |= claim.has_disk && before != nullptr;
        continue;
      }
      next_.voters.emplace(address,
                           voter_seat{member.id, claim.memory, member.incarnation, claim.has_disk});
      has_moving_members_ |= before == nullptr || before->incarnation != member.incarnation;
      if (before == nullptr && !absent.empty() && (claim.has_disk || !absent[0]->seat->has_disk))
        absent.erase(absent.begin());
    }
    keep_seats(absent);
  }

  [[nodiscard]] static bool has_lapsed(const voter_seat& seat) {
    return seat.marks.is_dismissed || (seat.marks.state == seat_state::crashed && !seat.has_disk);
  }

  /// Keeps as many absent seats as leave the members a majority.
  void keep_seats(const std::vector<const place*>& absent) {
    std::vector<authority> kept;
    for (const auto* one : absent) {
      auto seat = *one->seat;
      seat.marks = {};
      // A member that has moved to the address of this seat has vacated its own.
      const auto is_free = [this](const auto& old) { return !members_.contains(old.first); };
      const auto is_vacated = [&](const auto& old) {
        return is_free(old) && census_.find(old.second.id) != nullptr
               && !next_.voters.contains(old.first);
      };
      auto address = committed_.voters.find(*one->address);
      if (!is_free(*address))
        address = std::ranges::find_if(committed_.voters, is_vacated);
      if (address != committed_.voters.end()
          && next_.voters.emplace(address->first, std::move(seat)).second)
        kept.push_back(address->first);
    }
    for (const auto& address : kept) {
      next_.seats = next_.voters.size();
      const auto is_seated = [&](const auto& member) {
        return next_.voters.contains(member.first);
      };
      const auto here = static_cast<std::uint64_t>(std::ranges::count_if(members_, is_seated));
      const auto lowest = std::ranges::min_element(next_.voters, {},
                                                   [](const auto& seat) { return seat.second.id; });
      if (2 * here > next_.seats || (2 * here == next_.seats && members_.contains(lowest->first)))
        break;
      next_.voters.erase(address);
    }
  }

  // -- tables -------------------------------------------------------------------------------------

  [[nodiscard]] std::uint64_t next_version() const { return committed_.generation + 1; }

  void update_tables(std::map<std::string, holding>& tables,
                     const std::map<std::string, table_wish>& wishes) {
    for (auto next = tables.begin(); next != tables.end();) {
      bool is_over = true;
      for (auto* list : {&next->second.holders, &next->second.former})
        for (auto& listed : *list) {
          if (const auto fate = census_.fate_of(listed); fate == holder_fate::present)
            listed = holder_at(*census_.find(listed.id), listed.is_durable);
          else if (!listed.is_durable || fate == holder_fate::presumed_ended)
            listed.is_gone = census_.has_ended(listed);
          is_over &= listed.is_gone && !listed.is_durable;
        }
      sort_holders(next->second);
      next = is_over ? tables.erase(next) : std::next(next);
    }
    for (const auto& [name, wish] : wishes) {
      const auto found = tables.find(name);
      const auto entry = found == tables.end() ? holding{} : found->second;
      auto holders = wished_holders(entry, wish);
      if (wish.version != entry.version || holders.empty()
          || (found == tables.end() && tables.size() >= holdings_max))
        continue;
      auto changed = changed_table(entry, wish, std::move(holders));
      is_urgent_ |= changed.founded != entry.founded;
      tables[name] = std::move(changed);
    }
  }

  /// Returns none if a member is no longer there.
  [[nodiscard]] std::vector<holder> wished_holders(const holding& entry,
                                                   const table_wish& wish) const {
    std::vector<holder> result;
    for (const auto& wanted : wish.holders) {
      const auto* member = census_.find(wanted.id);
      const auto listed = std::ranges::find(entry.holders, wanted.id, &holder::id);
      if (wanted.incarnation == 0 && listed != entry.holders.end())
        result.push_back(*listed);
      else if (member != nullptr && member->second.incarnation == wanted.incarnation)
        result.push_back(holder_at(*member, wish.is_durable));
      else
        return {};
    }
    std::ranges::sort(result);
    return result;
  }

  /// Until the new holders have the rows, the former holders confirm each write too.
  [[nodiscard]] holding changed_table(const holding& entry, const table_wish& wish,
                                      std::vector<holder> holders) const {
    if (entry.version == 0 || wish.is_forced)
      return {next_version(), next_version(), std::move(holders)};
    if (holders != entry.holders)
      return {next_version(), entry.founded, std::move(holders),
              entry.former.empty() ? entry.holders : entry.former};
    if (wish.is_synced && !entry.former.empty())
      return {next_version(), entry.founded, std::move(holders)};
    return entry;
  }

  // -- entity types -------------------------------------------------------------------------------

  void update_types(std::map<std::string, holding>& types, const seat_wishes& wishes) {
    for (const auto& [name, wish] : wishes.types)
      if (wish.version == 0 && types.size() < holdings_max)
        types.try_emplace(name);
    std::set<std::string_view> seated;
    for (const auto& [address, seat] : next_.voters)
      seated.insert(seat.id);
    std::vector<holder> wishers;
    for (const auto digest = wishes.digest_of_types(); const auto& member : members_)
      if (digest != 0 && member.second.claim->wishes == digest)
        wishers.push_back(holder_at(member, false));
    const bool has_witnesses = present_.has_witness_majority();
    const auto is_absent = [this](const holder& listed) {
      return census_.fate_of(listed) == holder_fate::absent;
    };
    for (auto& [name, entry] : types) {
      const auto before = entry;
      is_urgent_ |= std::ranges::any_of(entry.holders, [this](const holder& listed) {
        return census_.fate_of(listed) == holder_fate::presumed_ended;
      });
      for (auto* list : {&entry.holders, &entry.former})
        std::erase_if(*list, [this](const holder& listed) { return census_.has_ended(listed); });
      // Another side may have run, and nobody here remembers it.
      move_holders(entry.holders, entry.former, [&](const holder&) { return !has_witnesses; });
      if (const auto wish = wishes.types.find(name); wish != wishes.types.end())
        list_hosts(entry, wish->second, wishers, has_witnesses && !before.holders.empty());
      if (!std::ranges::all_of(entry.holders, is_absent)) {
        is_urgent_ |= std::ranges::any_of(entry.holders, is_absent);
        move_holders(entry.holders, entry.former, is_absent);
      }
      std::erase_if(entry.former, [&](const holder& listed) {
        return is_absent(listed) && !seated.contains(listed.id);
      });
      // Each member remembers a gap, so that a rolling restart does not end the refusal.
      if (entry.holders.empty() && !std::ranges::all_of(entry.former, is_absent)) {
        std::erase_if(entry.former, std::not_fn(is_absent));
        for (const auto& member : members_)
          entry.former.push_back(holder_at(member, false));
      }
      sort_holders(entry);
      if (entry != before)
        entry.version = next_version();
    }
    std::erase_if(types, [](const auto& item) {
      return item.second.holders.empty() && item.second.former.empty();
    });
  }

  /// `is_continued`: the wishers can have learned the states from a holder.
  void list_hosts(holding& entry, const type_wish& wish, const std::vector<holder>& wishers,
                  bool is_continued) {
    const bool founds = wish.version == 0 && entry.holders.empty() && entry.former.empty();
    if (!founds && (wish.version != entry.version || !(is_continued || wish.is_forced)))
      return;
    if (founds)
      entry.founded = next_version();
    is_urgent_ |= entry.holders.empty();
    if (wish.is_forced)
      entry.former.clear();
    entry.holders.insert(entry.holders.end(), wishers.begin(), wishers.end());
    std::erase_if(entry.former, [&](const holder& listed) {
      return std::ranges::find(wishers, listed.token, &holder::token) != wishers.end();
    });
  }

  const voter_configuration& committed_;
  const attendance& present_;
  const voting_view& members_;
  const holder_census& census_;
  voter_configuration next_;
  bool has_moving_members_ = false;
  /// Requests wait for this set.
  bool is_urgent_ = false;
};

} // namespace

std::uint64_t seat_wishes::digest_of_types() const {
  content_hash hash;
  for (const auto& [name, wish] : types)
    hash.add(name).add(wish.version).add(wish.is_forced);
  return types.empty() ? 0 : hash.finish() | 1U;
}

set_draft draft_next_set(const voter_configuration& committed, const attendance& present,
                         const voting_view& members, const holder_census& census,
                         const seat_wishes& wishes) {
  assert(committed.is_complete && present.has_majority());
  return set_drafter{committed, present, members, census}.draft(wishes);
}

} // namespace caf_gossip::detail
