#include "caf_gossip/state/repair/state_ranges.hpp"

#include <algorithm>
#include <utility>

namespace caf_gossip {

namespace {

using detail::key_mask;
using detail::owner_bits;

/// Returns the first element at this place or behind it. `all` is sorted by place.
template <class Range>
auto at_or_behind(Range& all, std::uint64_t place) {
  return std::lower_bound(all.begin(), all.end(), place,
                          [](const auto& one, std::uint64_t where) { return one.place < where; });
}

/// Returns the elements in a range.
template <class Placed>
std::span<const Placed> within(const std::vector<Placed>& all, const hash_range& range) {
  const auto begin = at_or_behind(all, range.first);
  const auto end =
      std::upper_bound(begin, all.end(), range.last,
                       [](std::uint64_t where, const Placed& one) { return where < one.place; });
  return {begin, end};
}

} // namespace

std::uint64_t state_ranges::place_of(const item& what) {
  return (what.second.owner->hash & ~key_mask) | (state_store::key_hash_of(what) >> owner_bits);
}

/// Calls `visit` with each member that may have places in the range, and with whether all its
/// places are in it, until it returns false. Returns whether it never did.
template <class Visit>
bool state_ranges::visit_owners(const hash_range& range, const Visit& visit) const {
  const auto& owners = store_.by_hash_;
  for (auto i = owners.lower_bound(range.first & ~key_mask);
       i != owners.end() && i->first <= (range.last | key_mask); ++i)
    if (!visit(*i->second,
               range.first <= (i->first & ~key_mask) && (i->first | key_mask) <= range.last))
      return false;
  return true;
}

/// Returns the entries of a member in the range, sorted by place.
std::span<const state_ranges::placed> state_ranges::cut(const state_store::member& owner,
                                                        const hash_range& range) const {
  const auto [found, is_new] = cut_.try_emplace(&owner);
  auto& all = found->second;
  if (is_new) {
    all.reserve(owner.entries.size());
    for (const auto& what : owner.entries)
      all.push_back({place_of(what), &what, state_store::hash_of(what)});
    std::ranges::sort(all, {}, &placed::place);
  }
  return within(all, range);
}

/// The same for entries with their places.
template <class Visit>
bool state_ranges::visit(const hash_range& range, const Visit& visit) const {
  return visit_owners(range, [&](const state_store::member& owner, bool is_whole) {
    if (is_whole)
      return std::ranges::all_of(owner.entries,
                                 [&](const item& what) { return visit(place_of(what), what); });
    return std::ranges::all_of(cut(owner, range),
                               [&](const placed& one) { return visit(one.place, *one.what); });
  });
}

range_content state_ranges::content_of(const hash_range& range) const {
  range_content result;
  visit_owners(range, [&](const state_store::member& owner, bool is_whole) {
    if (is_whole) {
      result.sum += owner.sum;
      result.elements += owner.live;
      return true;
    }
    for (const auto& one : cut(owner, range)) {
      result.sum += one.sum;
      result.elements += one.what->second.kv.removed ? 0 : 1;
    }
    return true;
  });
  return result;
}

range_sum state_ranges::sums() const {
  return [this](const hash_range& range) { return content_of(range).sum; };
}

std::vector<entry_digest> state_ranges::list(const std::vector<hash_range>& scope) const {
  std::vector<entry_digest> result;
  for (const auto& range : scope)
    visit(range, [&](std::uint64_t place, const item& what) {
      if (!what.second.kv.removed)
        result.push_back({place, state_store::version_of(what)});
      return true;
    });
  std::ranges::sort(result, {}, &entry_digest::place);
  return result;
}

// -- differences ----------------------------------------------------------------------------------

/// Nobody can tell which of two heartbeats with different contents is newer, so both are sent.
bool state_ranges::is_newer(const item& what, const entry_digest* theirs) {
  if (theirs == nullptr)
    return !what.second.kv.removed;
  const auto version = state_store::version_of(what);
  return what.first == heartbeat_key ? version != theirs->version : version > theirs->version;
}

bool state_ranges::is_older(const item* what, const entry_digest& theirs) {
  if (what == nullptr)
    return true;
  const auto version = state_store::version_of(*what);
  return what->first == heartbeat_key ? version != theirs.version : version < theirs.version;
}

state_findings state_ranges::compare(const state_question& theirs, delta_builder& to) const {
  state_findings result;
  result.different = differing(theirs.ranges, sums());
  for (const auto& range : theirs.scope)
    if (!compare(range, within(theirs.entries, range), to, result.wanted))
      result.different.push_back({range.first, range.last, content_of(range).sum});
  std::ranges::sort(result.different, {}, &hash_range::first);
  return result;
}

/// Returns false when not everything that the other side lacks had room. Then it wants nothing yet.
bool state_ranges::compare(const hash_range& range, std::span<const entry_digest> theirs,
                           delta_builder& to, std::vector<std::uint64_t>& wanted) const {
  std::vector<const item*> mine(theirs.size());
  const bool has_room = visit(range, [&](std::uint64_t place, const item& what) {
    const auto found = at_or_behind(theirs, place);
    const bool is_listed = found != theirs.end() && found->place == place;
    if (is_listed)
      mine[static_cast<std::size_t>(found - theirs.begin())] = &what;
    return !is_newer(what, is_listed ? &*found : nullptr) || to.add(what);
  });
  for (std::size_t i = 0; has_room && i < theirs.size(); ++i)
    if (is_older(mine[i], theirs[i]))
      wanted.push_back(theirs[i].place);
  return has_room;
}

const state_ranges::item* state_ranges::ending(const state_store::member& owner,
                                               const std::string& key,
                                               const gossip_key_value& theirs) const {
  const auto newer = [&](std::string_view at) -> const item* {
    const auto found = owner.entries.find(at);
    const bool is_newer = found != owner.entries.end()
                          && found->second.kv.sequence_number > theirs.sequence_number
                          && (key != heartbeat_key || found->second.kv.value != theirs.value);
    return is_newer ? &*found : nullptr;
  };
  const auto name = split(key);
  const auto* same = newer(key);
  return same != nullptr || !name.map_key ? same : newer(name.key);
}

std::vector<std::uint64_t> state_ranges::newer_than(const gossip_state& remote) const {
  std::vector<std::uint64_t> result;
  for (const auto& [id, state] : remote.members) {
    const auto owner = store_.members_.find(id);
    if (owner == store_.members_.end() || owner->second.incarnation != state.incarnation)
      continue;
    for (const auto& [key, theirs] : state.entries)
      if (const auto* what = ending(owner->second, key, theirs); what != nullptr)
        result.push_back(place_of(*what));
  }
  std::ranges::sort(result);
  result.erase(std::unique(result.begin(), result.end()), result.end());
  return result;
}

std::vector<std::uint64_t> state_ranges::add(const std::vector<std::uint64_t>& places,
                                             delta_builder& to) const {
  std::vector<std::uint64_t> left;
  for (const auto place : places) {
    if (!visit({place, place, 0}, [&](std::uint64_t, const item& what) { return to.add(what); }))
      left.push_back(place);
  }
  return left;
}

// -- offers ---------------------------------------------------------------------------------------

bool is_offer(const state_question& question) {
  if (!question.scope.empty() && question.scope.front() == detail::round_scope)
    return true;
  return question.ranges.empty() && !question.scope.empty()
         && std::ranges::all_of(question.scope,
                                [](const hash_range& range) { return range.first == range.last; });
}

state_offer state_ranges::offer(const delta_target& target, const delta_limits& limits) const {
  state_offer result;
  result.up_to = store_.revision();
  delta_builder whole{target, limits, store_.revision()};
  std::map<std::uint64_t, std::uint64_t> versions; // by place
  const auto add_entry = [&](const item& entry) {
    if (entry.second.kv.removed || entry.second.is_heartbeat)
      return whole.add(entry);
    // An entry whose place is taken goes into the next offer.
    if (versions.size() == state_question::ranges_max
        || !versions.emplace(place_of(entry), state_store::version_of(entry)).second)
      return false;
    result.listed.push_back({place_of(entry), entry.second.arrival});
    return true;
  };
  auto own = store_.own_log_.after(target.watermark);
  auto other = target.is_own_only ? store_.log_.end() : store_.log_.after(target.watermark);
  while (!result.has_rest && (own != store_.own_log_.end() || other != store_.log_.end())) {
    const bool is_own_next =
        other == store_.log_.end() || (own != store_.own_log_.end() && own->number < other->number);
    const auto& slot = is_own_next ? *own++ : *other++;
    if (whole.is_lacking(slot.what) && !add_entry(*slot.what)) {
      result.up_to = slot.number - 1;
      result.has_rest = true;
    }
  }
  result.request.state = std::move(whole.delta().state);
  if (!versions.empty()) {
    auto& question = result.request.question.emplace();
    for (const auto& [place, version] : versions) {
      question.scope.push_back({place, place, 0});
      question.entries.push_back({place, version});
    }
  }
  return result;
}

} // namespace caf_gossip
