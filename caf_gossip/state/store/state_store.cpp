#include "caf_gossip/state/store/state_store.hpp"

#include <algorithm>
#include <cassert>
#include <iterator>
#include <utility>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/base/highest_version.hpp"
#include "caf_gossip/state/store/entry_statement.hpp"
#include "caf_gossip/state/store/map_codec.hpp"

namespace caf_gossip {

// -- members --------------------------------------------------------------------------------------

void state_store::open(const node_id& self) {
  clear();
  admit(self, 0);
  self_ = &members_.at(self);
}

void state_store::set_incarnation(std::uint64_t incarnation) {
  for (auto& what : self_->entries)
    account(what, false);
  drop_hash(*self_);
  set_hash(*self_, incarnation);
  std::vector<item*> written;
  written.reserve(self_->entries.size());
  for (auto& what : self_->entries)
    written.push_back(&what);
  std::ranges::stable_sort(written, {},
                           [](auto* entry) { return entry->second.kv.sequence_number; });
  for (auto* entry : written) {
    auto& what = *entry;
    sign_own(what.first, what.second.kv);
    account(what, true);
    const auto since = tombstones_.find(what.second.arrival);
    const auto when = since == tombstones_.end() ? time_point{} : since->second;
    unlist(what);
    ++revision_;
    list(what, when);
  }
  last_own_.arrival = revision_;
}

void state_store::clear() {
  members_.clear();
  detached_.clear();
  by_hash_.clear();
  self_ = nullptr;
  own_log_.clear();
  log_.clear();
  tombstones_.clear();
  ++revision_;
  last_own_ = {};
  all_ = {};
  refusals_.clear();
  journal_.invalidate();
  implies_heartbeats_ = false;
}

void state_store::admit(const node_id& id, std::uint64_t incarnation) {
  forget(id);
  auto& fresh = members_[id];
  fresh.id = id;
  set_hash(fresh, incarnation);
  implies_heartbeats_ = implies_heartbeats_ || members_.size() >= large_cluster;
  ++revision_;
}

std::vector<gossip_update> state_store::forget(const node_id& id) {
  const auto found = members_.find(id);
  if (found == members_.end() || &found->second == self_)
    return {};
  detach(id);
  return sweep(id, std::numeric_limits<std::size_t>::max()).removals;
}

void state_store::detach(const node_id& id) {
  assert(has_member(id) && id != self() && !detached_.contains(id));
  auto& owner = detached_.insert(members_.extract(id)).position->second;
  auto others = owner.entries.size();
  for (const auto key : {heartbeat_key, gracefully_left_key}) // `owner.bytes` may omit these.
    if (const auto found = owner.entries.find(key); found != owner.entries.end()) {
      account(*found, false);
      --others;
    }
  all_.entries -= others;
  all_.bytes -= owner.bytes;
  all_.hash -= owner.sum;
  drop_hash(owner);
  refusals_.erase(id);
  owner.detached_at = ++revision_;
}

swept_entries state_store::sweep(const node_id& id, std::size_t count) {
  auto& owner = detached_.at(id);
  swept_entries result;
  result.removals.reserve(std::min(count, owner.entries.size()));
  for (auto next = owner.entries.begin(); next != owner.entries.end() && count > 0; --count)
    next = sweep_entry(next, result);
  finish_sweep(owner, result);
  return result;
}

/// A plain key goes before the entries of its map, on which its liveness depends.
swept_entries state_store::sweep_keys(const node_id& id, const gossip_member_state& later) {
  auto& owner = detached_.at(id);
  swept_entries result;
  for (const auto& [key, entry] : later) {
    if (const auto plain = owner.entries.find(split(key).key); plain != owner.entries.end())
      (void)sweep_entry(plain, result);
    for (auto next = owner.entries.lower_bound(key);
         next != owner.entries.end() && is_under(next->first, key, false);)
      next = sweep_entry(next, result);
  }
  finish_sweep(owner, result);
  return result;
}

state_store::entry_map::iterator state_store::sweep_entry(entry_map::iterator entry,
                                                          swept_entries& result) {
  auto& owner = *entry->second.owner;
  auto& kv = entry->second.kv;
  auto value = std::exchange(kv.value, {});
  if (is_live(*entry)) {
    const milliseconds accepted_at{kv.local_timestamp_unix_milliseconds};
    auto& removal = result.removals.emplace_back(update_of(*entry, unix_time{accepted_at}));
    removal.removed = true;
    removal.revision = owner.detached_at;
    record_change(*entry, true);
  }
  unlist(*entry);
  kv.value = std::move(value);
  const auto next = std::next(entry);
  if (auto node = owner.entries.extract(entry); !node.mapped().is_heartbeat)
    result.entries.emplace_hint(result.entries.end(), std::move(node.key()),
                                std::move(node.mapped().kv));
  return next;
}

void state_store::finish_sweep(const member& owner, swept_entries& result) {
  result.is_last = owner.entries.empty();
  if (result.is_last)
    detached_.erase(detached_.find(owner.id));
}

void state_store::set_hash(member& of, std::uint64_t incarnation) {
  of.incarnation = incarnation;
  of.hash = mix(hash_bytes(of.id.data(), of.id.size()), incarnation);
  by_hash_.emplace(of.hash, &of);
  all_.implied_hash += implied_hash_of(of);
}

void state_store::drop_hash(const member& of) {
  all_.implied_hash -= implied_hash_of(of);
  const auto [first, last] = by_hash_.equal_range(of.hash);
  by_hash_.erase(std::find_if(first, last, [&of](const auto& one) { return one.second == &of; }));
}

// -- own entries ----------------------------------------------------------------------------------

expected<void> state_store::set_own(std::string_view key, byte_buffer value, time_point now) {
  const auto name = split(key);
  if (name.map_key && is_live_plain(*self_, name.key))
    return fail(errc::invalid_state, "the key \"" + std::string{name.key}
                                         + "\" holds a plain value; remove it before it becomes a "
                                           "map");
  if (value.size() > limits_.value_bytes)
    return fail(errc::invalid_argument,
                "a value of " + std::to_string(value.size()) + " bytes; the limit is "
                    + std::to_string(limits_.value_bytes) + " (gossip.state-value-bytes-max)");
  const auto at = self_->entries.lower_bound(key);
  const auto replaced = replaced_by(*self_, at, key, last_own_.sequence + 1);
  if (auto room = fits(*self_, replaced, std::string{key}, value, false); !room)
    return room;
  publish_own(key, std::move(value), false, now);
  return {};
}

bool state_store::remove_own(std::string_view key, time_point now) {
  const bool is_there = read(*self_, key).has_value();
  if (is_there)
    publish_own(key, {}, true, now);
  return is_there;
}

std::uint64_t state_store::next_number(std::string_view key) {
  ++last_own_.sequence;
  if (key != heartbeat_key)
    return last_own_.sequence;
  last_own_.heartbeat = std::max(last_own_.sequence, last_own_.heartbeat + 1);
  return last_own_.heartbeat;
}

void state_store::publish_own(std::string_view key, byte_buffer value, bool removed,
                              time_point now) {
  gossip_key_value what{std::move(value), next_number(key), 0, {}, removed};
  sign_own(key, what);
  const auto& written =
      apply(*self_, self_->entries.lower_bound(key), key, std::move(what), 0, now);
  last_own_.arrival = std::max(last_own_.arrival, written.second.arrival);
}

std::uint64_t state_store::resolve_own(const gossip_member_state& remote, time_point now) {
  const auto highest = highest_version(clock_.at(now));
  std::vector<std::string> conflicts;
  for (const auto& [key, what] : remote) {
    const auto mine = self_->entries.find(key);
    const bool known = mine != self_->entries.end();
    if (!is_wire_key(key) || what.sequence_number > highest || (!known && what.removed)
        || (!known && is_shadowed(*self_, key, what.sequence_number)))
      continue;
    const bool is_newer = !known || what.sequence_number > mine->second.kv.sequence_number;
    const bool is_other =
        known && what.sequence_number == mine->second.kv.sequence_number
        && (what.value != mine->second.kv.value || what.removed != mine->second.kv.removed);
    if ((!is_newer && !is_other) || !is_signed(*self_, key, what))
      continue;
    auto& last = key == heartbeat_key ? last_own_.heartbeat : last_own_.sequence;
    last = std::max(last, what.sequence_number);
    conflicts.push_back(key);
  }
  for (const auto& key : conflicts) {
    const auto mine = self_->entries.find(key);
    const bool known = mine != self_->entries.end();
    if (!known && !fits(*self_, {}, key, {}, true))
      continue;
    const bool lives = known && !mine->second.kv.removed;
    publish_own(key, lives ? mine->second.kv.value : byte_buffer{}, !lives, now);
  }
  return conflicts.size();
}

// -- entries of others ----------------------------------------------------------------------------

/// Returns the received entries that may be new. Both maps are sorted, so most searches end at the
/// next entry.
std::vector<const gossip_member_state::value_type*>
state_store::newer_than(const entry_map& mine, const gossip_member_state& received) {
  std::vector<const gossip_member_state::value_type*> result;
  result.reserve(received.size());
  auto at = mine.end();
  for (const auto& one : received) {
    if (at != mine.end())
      ++at;
    if (at == mine.end() || at->first != one.first)
      at = mine.lower_bound(one.first);
    const bool is_known = at != mine.end() && at->first == one.first;
    if (!is_known || at->second.kv.sequence_number < one.second.sequence_number)
      result.push_back(&one);
  }
  return result;
}

void state_store::merge(const node_id& id, const gossip_member_state& remote, std::uint32_t source,
                        time_point now, std::vector<gossip_update>& updates) {
  const auto found = members_.find(id);
  if (found == members_.end() || &found->second == self_)
    return;
  auto written = newer_than(found->second.entries, remote);
  counts_.stale += remote.size() - written.size();
  std::sort(written.begin(), written.end(), [](const auto* left, const auto* right) {
    return left->second.sequence_number < right->second.sequence_number;
  });
  for (const auto* one : written) {
    const auto& [key, what] = *one;
    switch (accept(found->second, key, what, source, now, updates)) {
      case merge_result::accepted:
        ++counts_.accepted;
        break;
      case merge_result::stale:
        ++counts_.stale;
        break;
      case merge_result::refused:
        ++counts_.refused;
        break;
    }
  }
}

state_store::merge_result state_store::accept(member& owner, const std::string& key,
                                              const gossip_key_value& what, std::uint32_t source,
                                              time_point now, std::vector<gossip_update>& updates) {
  const auto at = owner.entries.lower_bound(key);
  if (at != owner.entries.end() && at->first == key
      && at->second.kv.sequence_number >= what.sequence_number)
    return merge_result::stale;
  if (what.sequence_number == 0 || what.sequence_number > highest_version(clock_.at(now))
      || !is_wire_key(key) || (what.removed && !what.value.empty()))
    return merge_result::refused;
  if (is_shadowed(owner, key, what.sequence_number))
    return merge_result::stale;
  // Members forget a tombstone at different times. Without this rule it would circulate for ever.
  const bool is_known = at != owner.entries.end() && at->first == key;
  if (!is_known && what.removed && what.sequence_number <= owner.collected)
    return merge_result::stale;
  if (!is_signed(owner, key, what))
    return merge_result::refused;
  const auto replaced = replaced_by(owner, at, key, what.sequence_number);
  auto room = fits(owner, replaced, key, what.value, what.removed);
  if (what.value.size() > limits_.value_bytes)
    room = fail(errc::limit_reached, "a value exceeds gossip.state-value-bytes-max = "
                                         + std::to_string(limits_.value_bytes));
  if (!room) {
    // Anybody can make up a heartbeat, and a tombstone has no room only if it removes nothing.
    if (key != heartbeat_key && !what.removed)
      refuse(owner, what.sequence_number, std::move(room.error().text));
    return merge_result::refused;
  }
  updates.push_back(update_of(apply(owner, at, key, what, source, now), clock_.at(now)));
  updates.back().was_absent = replaced.keys == 0 && !is_reserved_key(key);
  return merge_result::accepted;
}

/// The write counts as held, so that no peer sends it again.
void state_store::refuse(member& owner, std::uint64_t sequence, std::string reason) {
  note_write(owner, sequence);
  auto& refusal = refusals_[owner.id];
  ++refusal.count;
  refusal.reason = std::move(reason);
}

bool state_store::is_refused(const hash_range& places) const {
  return std::ranges::any_of(refusals_, [&](const auto& refusal) {
    const auto hash = owner_hash(refusal.first);
    return (hash & ~detail::key_mask) <= places.first && places.last <= (hash | detail::key_mask);
  });
}

std::vector<hash_range> state_store::unrefused_places() const {
  std::set<std::uint64_t> refused; // The first place of each owner.
  for (const auto& [id, refusal] : refusals_)
    refused.insert(owner_hash(id) & ~detail::key_mask);
  std::vector<hash_range> result{all_hashes};
  for (const auto first : refused) {
    const auto rest = result.back();
    result.pop_back();
    if (rest.first < first)
      result.push_back({rest.first, first - 1, 0});
    if (const auto last = first | detail::key_mask; last < rest.last)
      result.push_back({last + 1, rest.last, 0});
  }
  return result;
}

// -- held writes ----------------------------------------------------------------------------------

void state_store::note_write(member& owner, std::uint64_t sequence) {
  owner.highest = std::max(owner.highest, sequence);
  if (&owner != self_)
    add_range(owner.held, {sequence - 1, sequence});
}

const state_store::member* state_store::member_with(std::uint64_t hash) const {
  const auto found = by_hash_.find(hash);
  return found == by_hash_.end() ? nullptr : found->second;
}

/// A node with a refusal says no sum, because its ranges are wrong for a peer with higher limits.
held_writes state_store::held_of(std::uint64_t owner) const {
  const auto* found = member_with(owner);
  if (found == nullptr)
    return {owner};
  return {owner, refusals_.contains(found->id) ? 0 : found->value_sum,
          found == self_ ? ranges_up_to(found->highest) : found->held};
}

void state_store::add_held(std::uint64_t owner, sequence_range range) {
  const auto* found = member_with(owner);
  if (found != nullptr && found != self_)
    add_range(members_.at(found->id).held, {range.after, std::min(range.last, found->highest)});
}

void state_store::adopt_held(const std::vector<held_writes>& theirs) {
  for (const auto& [owner, sum, ranges] : theirs)
    if (const auto* found = member_with(owner);
        found != nullptr && sum != 0 && sum == found->value_sum)
      for (const auto& range : ranges)
        add_held(owner, range);
}

std::vector<held_writes> state_store::held_of_lacking(const delta_target& target,
                                                      std::size_t count) const {
  const delta_builder builder{target, {}, revision_};
  std::vector<held_writes> result;
  for (auto i = log_.after(target.watermark);
       i != log_.end() && i->number <= target.held_at && result.size() < count; ++i)
    if (i->what != nullptr && find_owner(result, i->what->second.owner->hash) == nullptr
        && builder.is_lacking(i->what) && delta_builder::is_numbered(*i->what))
      set_owner(result, held_of(i->what->second.owner->hash));
  return result;
}

std::optional<gossip_update> state_store::drop(const node_id& id, const std::string& stored_key) {
  if (find_stored(id, stored_key) == nullptr)
    return std::nullopt;
  const auto found = members_.at(id).entries.find(stored_key);
  ++revision_;
  std::optional<gossip_update> result;
  if (is_live(*found)) {
    result = update_of(*found, {});
    result->value.clear();
    result->removed = true;
  }
  erase(found);
  return result;
}

// -- entries: what a write replaces, the limits, the hashes and the logs --------------------------

namespace {

/// A member must always be able to say that it lives and that it leaves. What is longer counts like
/// any other entry.
bool is_free(const std::string& key, const byte_buffer& value) {
  constexpr std::size_t free_bytes_max = 1024;
  return is_reserved_key(key) && entry_bytes(key, value) <= free_bytes_max;
}

} // namespace

/// Tells whether a later write to the plain key has ended this entry of the map under it.
bool state_store::is_shadowed(const member& owner, std::string_view key, std::uint64_t sequence) {
  const auto name = split(key);
  if (!name.map_key)
    return false;
  const auto plain = owner.entries.find(name.key);
  return plain != owner.entries.end() && plain->second.kv.sequence_number > sequence;
}

state_store::footprint state_store::replaced_by(member& owner, entry_map::iterator at,
                                                std::string_view key,
                                                std::uint64_t sequence) const {
  footprint result;
  const auto add = [&result](const item& what) {
    if (is_free(what.first, what.second.kv.value))
      return;
    result.keys += what.second.kv.removed ? 0 : 1;
    result.bytes += entry_bytes(what.first, what.second.kv.value);
  };
  if (at != owner.entries.end() && at->first == key)
    add(*at++);
  for (; at != owner.entries.end() && is_entry_of(at->first, key); ++at)
    if (at->second.kv.sequence_number < sequence)
      add(*at);
  return result;
}

expected<void> state_store::fits(const member& owner, const footprint& replaced,
                                 const std::string& key, const byte_buffer& value,
                                 bool is_removal) const {
  if (is_free(key, value) || (&owner == self_ && is_reserved_key(key)))
    return {};
  const auto full = [](const char* what, std::size_t max) {
    return fail(errc::limit_reached, std::string{what} + std::to_string(max));
  };
  const auto added = entry_bytes(key, value);
  const bool is_own = &owner == self_;
  if (!is_removal && owner.keys - replaced.keys + 1 > limits_.keys)
    return full("one member's keys would exceed gossip.state-keys-max = ", limits_.keys);
  if (owner.bytes - replaced.bytes + added > limits_.member_bytes)
    return full("one member's state, with the tombstones of its removed keys, would exceed "
                "gossip.state-member-bytes-max = ",
                limits_.member_bytes);
  const auto own = is_own ? owner.bytes - replaced.bytes + added : self_->bytes;
  const auto others = all_.bytes - self_->bytes + (is_own ? 0 : added - replaced.bytes);
  if ((!is_own || own > limits_.own_bytes())
      && others + std::max(own, limits_.own_bytes()) > limits_.bytes)
    return full("all members' state would exceed gossip.state-bytes-max = ", limits_.bytes);
  return {};
}

/// A heartbeat with the same content as before is a refresh: it keeps its arrival number.
const state_store::item& state_store::apply(member& owner, entry_map::iterator at,
                                            std::string_view key, gossip_key_value what,
                                            std::uint32_t source, time_point now) {
  const bool is_new = at == owner.entries.end() || at->first != key;
  if (is_new)
    at = owner.entries.emplace_hint(at, std::string{key}, stored{});
  auto& place = at->second;
  const bool is_refresh = !is_new && place.is_heartbeat && place.kv.value == what.value
                          && place.kv.removed == what.removed;
  if (is_new) {
    place.owner = &owner;
    place.is_heartbeat = key == heartbeat_key;
  } else {
    account(*at, false);
    if (!is_refresh)
      unlist(*at);
  }
  if (!is_refresh)
    place.was_implied = is_new && implies_heartbeats_ && place.is_heartbeat && &owner != self_
                        && what.value == encode_map({});
  place.kv = std::move(what);
  place.kv.local_timestamp_unix_milliseconds = clock_.at(now).time_since_epoch().count();
  place.source = source;
  if (!place.is_heartbeat)
    note_write(owner, place.kv.sequence_number);
  account(*at, true);
  ++revision_;
  if (!is_refresh) {
    list(*at, now);
    record_change(*at, true);
  }
  drop_map(owner, at);
  return *at;
}

/// An entry of a map, even a tombstone, also decides whether a plain value under its key is live.
void state_store::record_change(const item& entry, bool is_visible) {
  if (!journal_.is_recording())
    return;
  const auto& owner = *entry.second.owner;
  if (is_visible)
    journal_.record(owner.id, entry.first);
  if (const auto name = split(entry.first); name.map_key)
    if (const auto plain = owner.entries.find(name.key);
        plain != owner.entries.end() && !plain->second.kv.removed)
      journal_.record(owner.id, plain->first);
}

void state_store::drop_map(member& owner, entry_map::iterator plain) {
  const std::string_view key = plain->first;
  const auto below = plain->second.kv.sequence_number;
  for (auto i = std::next(plain); i != owner.entries.end() && is_entry_of(i->first, key);)
    i = i->second.kv.sequence_number < below ? erase(i) : std::next(i);
}

state_store::entry_map::iterator state_store::erase(entry_map::iterator which) {
  record_change(*which, !which->second.kv.removed);
  account(*which, false);
  unlist(*which);
  return which->second.owner->entries.erase(which);
}

void state_store::account(const item& what, bool added) {
  auto& owner = *what.second.owner;
  const auto size = entry_bytes(what.first, what.second.kv.value);
  const auto term = hash_of(what);
  const auto step = [added](auto& counter, auto by) { added ? counter += by : counter -= by; };
  step(all_.entries, std::size_t{1});
  step(all_.bytes, size);
  step(all_.hash, term);
  step(owner.sum, term);
  step(owner.live, std::size_t{what.second.kv.removed ? 0U : 1U});
  if (what.second.is_heartbeat)
    step(all_.implied_hash, 0 - implied_hash_of(owner));
  else
    step(owner.value_sum, term);
  if (is_free(what.first, what.second.kv.value))
    return;
  step(owner.keys, std::size_t{what.second.kv.removed ? 0U : 1U});
  step(owner.bytes, size);
}

void state_store::list(item& what, time_point now) {
  what.second.arrival = revision_;
  (what.second.owner == self_ ? own_log_ : log_).append(revision_, &what);
  if (what.second.kv.removed)
    tombstones_.emplace_hint(tombstones_.end(), revision_, now);
}

void state_store::unlist(const item& what) {
  (what.second.owner == self_ ? own_log_ : log_).erase(what.second.arrival);
  if (what.second.kv.removed)
    tombstones_.erase(what.second.arrival);
}

/// For a heartbeat the content counts, because its sequence number rises in every round.
std::uint64_t state_store::version_of(const item& what) {
  const auto& kv = what.second.kv;
  return what.second.is_heartbeat ? hash_bytes(kv.value.data(), kv.value.size())
                                  : kv.sequence_number;
}

std::uint64_t state_store::key_hash_of(const item& what) {
  return mix(what.second.owner->hash, hash_bytes(what.first.data(), what.first.size()));
}

/// Tombstones count as 0, because members forget them at different times.
std::uint64_t state_store::hash_of(const item& what) {
  return what.second.kv.removed ? 0 : mix(key_hash_of(what), version_of(what));
}

/// Equals `hash_of` an empty heartbeat of this member.
std::uint64_t state_store::implied_hash_of(const member& owner) {
  const auto empty = encode_map({});
  return mix(mix(owner.hash, hash_bytes(heartbeat_key.data(), heartbeat_key.size())),
             hash_bytes(empty.data(), empty.size()));
}

void state_store::collect(std::uint64_t acknowledged_by_all, time_point now) {
  for (auto i = tombstones_.begin(); i != tombstones_.end();) {
    const auto [number, since] = *i++;
    const bool is_known_to_all =
        number <= acknowledged_by_all && now - since > limits_.tombstone_grace;
    if (!is_known_to_all && now - since <= limits_.tombstone_ttl)
      continue;
    const auto* what = own_log_.at(number) != nullptr ? own_log_.at(number) : log_.at(number);
    auto& owner = *what->second.owner;
    if (owner.detached_at != 0)
      continue;
    owner.collected = std::max(owner.collected, what->second.kv.sequence_number);
    erase(owner.entries.find(what->first));
  }
}

std::uint64_t state_store::last_aged_tombstone(time_point now) const {
  std::uint64_t result = 0;
  for (const auto& [number, since] : tombstones_)
    if (now - since > limits_.tombstone_grace / 2)
      result = number;
  return result;
}

// -- reading --------------------------------------------------------------------------------------

/// Tells whether a key has a plain value, which no later write to its map has ended.
bool state_store::is_live_plain(const member& owner, std::string_view key) {
  auto at = owner.entries.find(key);
  if (at == owner.entries.end() || at->second.kv.removed)
    return false;
  const auto since = at->second.kv.sequence_number;
  for (++at; at != owner.entries.end() && is_entry_of(at->first, key); ++at)
    if (at->second.kv.sequence_number > since)
      return false;
  return true;
}

bool state_store::is_live(const item& what) {
  const auto& [name, place] = what;
  if (split(name).map_key)
    return !place.kv.removed && !is_shadowed(*place.owner, name, place.kv.sequence_number);
  return is_live_plain(*place.owner, name);
}

/// Calls `visit` with everything live of one member under a key, or under all keys that begin with
/// it. The entries of a map follow its key.
template <class Visit>
void state_store::visit_live(const member& of, std::string_view key, bool is_prefix,
                             const Visit& visit) {
  for (auto i = of.entries.lower_bound(key);
       i != of.entries.end() && is_under(i->first, key, is_prefix); ++i)
    if (is_live(*i))
      visit(*i);
}

const byte_buffer* state_store::live_value(const node_id& id, std::string_view stored_key) const {
  const auto* of = member_of(id);
  if (of == nullptr)
    return nullptr;
  const auto found = of->entries.find(stored_key);
  return found != of->entries.end() && is_live(*found) ? &found->second.kv.value : nullptr;
}

template <class Visit>
std::optional<entry_name> state_store::scan_items(const entry_query& query, const entry_name& after,
                                                  const Visit& visit) const {
  for (auto owner = members_.lower_bound(after.member_id); owner != members_.end(); ++owner) {
    if (query.is_own_only && &owner->second != self_)
      continue;
    const auto& entries = owner->second.entries;
    auto next = owner->first == after.member_id ? entries.upper_bound(after.stored_key)
                                                : entries.lower_bound(query.key);
    for (; next != entries.end() && is_under(next->first, query.key, query.is_prefix); ++next)
      if (!visit(*next))
        return entry_name{owner->first, next->first};
  }
  return std::nullopt;
}

std::optional<entry_name> state_store::scan(std::string_view key, bool is_prefix,
                                            const entry_name& after,
                                            const entry_visitor& visit) const {
  return scan_items({key, is_prefix}, after, [&](const item& entry) {
    const auto& [name, place] = entry;
    return visit(place.owner->id, name, is_live(entry) ? &place.kv.value : nullptr);
  });
}

entry_page state_store::read_page(const entry_query& query, const entry_name& after) const {
  entry_page page;
  std::size_t visited = 0;
  std::size_t bytes = 0;
  page.end = scan_items(query, after, [&](const item& entry) {
    const auto& place = entry.second;
    if (place.arrival <= query.revision_max && is_live(entry)) {
      const std::chrono::milliseconds written_at{place.kv.local_timestamp_unix_milliseconds};
      page.entries.push_back(update_of(entry, unix_time{written_at}));
      page.entries.back().revision = std::min(revision_, query.revision_max);
      bytes += place.kv.value.size();
    }
    return ++visited < entry_page::entries_max && bytes < entry_page::bytes_max;
  });
  return page;
}

std::optional<gossip_key_value> state_store::read(const member& of, std::string_view key) const {
  if (implies_heartbeats_ && key == heartbeat_key && !of.entries.contains(key))
    return gossip_key_value{encode_map({})};
  gossip_key_value result;
  state_map map;
  bool is_plain = false;
  visit_live(of, key, false, [&](const item& what) {
    const auto& kv = what.second.kv;
    result.sequence_number = std::max(result.sequence_number, kv.sequence_number);
    result.local_timestamp_unix_milliseconds =
        std::max(result.local_timestamp_unix_milliseconds, kv.local_timestamp_unix_milliseconds);
    if (what.first == key) {
      is_plain = true;
      result.value = kv.value;
    } else {
      map.emplace_hint(map.end(), *split(what.first).map_key, kv.value);
    }
  });
  if (!is_plain && map.empty())
    return std::nullopt;
  if (!is_plain)
    result.value = encode_map(map);
  return result;
}

gossip_values state_store::get(std::string_view key) const {
  gossip_values result;
  for (const auto& [id, one] : members_)
    if (auto found = read(one, key))
      result.emplace_hint(result.end(), id, std::move(*found));
  return result;
}

std::optional<gossip_key_value> state_store::get(const node_id& id, std::string_view key) const {
  const auto* found = member_of(id);
  return found == nullptr ? std::nullopt : read(*found, key);
}

std::optional<byte_buffer> state_store::get_map_entry(const node_id& id, std::string_view key,
                                                      std::string_view map_key) const {
  const auto* value = live_value(id, map_entry_key(key, map_key));
  return value != nullptr ? std::optional{*value} : std::nullopt;
}

state_map state_store::get_map(const node_id& id, std::string_view key) const {
  state_map result;
  if (const auto* of = member_of(id); of != nullptr)
    visit_live(*of, key, false, [&result](const item& what) {
      if (const auto name = split(what.first); name.map_key)
        result.emplace_hint(result.end(), *name.map_key, what.second.kv.value);
    });
  return result;
}

std::uint64_t state_store::fingerprint(std::string_view key) const {
  std::uint64_t result = 0;
  for (const auto& [id, owner] : members_) {
    result += owner.hash;
    visit_live(owner, key, false, [&result](const item& entry) { result += hash_of(entry); });
  }
  return result;
}

std::vector<gossip_update> state_store::read_updates(std::string_view key, bool is_prefix) const {
  std::vector<gossip_update> result;
  for (const auto& [id, one] : members_)
    read_updates(one, key, is_prefix, result);
  return result;
}

void state_store::read_updates(const member& of, std::string_view key, bool is_prefix,
                               std::vector<gossip_update>& to) const {
  visit_live(of, key, is_prefix, [&](const item& what) {
    const std::chrono::milliseconds at{what.second.kv.local_timestamp_unix_milliseconds};
    to.push_back(update_of(what, unix_time{at}));
  });
}

gossip_update state_store::update_of(const item& what, unix_time at) const {
  const auto name = split(what.first);
  const auto& kv = what.second.kv;
  return {{0, at},
          what.second.owner->id,
          std::string{name.key},
          name.map_key ? std::optional<std::string>{*name.map_key} : std::nullopt,
          kv.value,
          kv.sequence_number,
          kv.removed,
          revision_,
          what.second.owner->incarnation};
}

const state_store::stored* state_store::find_stored(const node_id& id,
                                                    std::string_view stored_key) const {
  const auto* of = member_of(id);
  if (of == nullptr)
    return nullptr;
  const auto found = of->entries.find(stored_key);
  return found == of->entries.end() ? nullptr : &found->second;
}

const gossip_key_value* state_store::find(const node_id& id, std::string_view stored_key) const {
  const auto* found = find_stored(id, stored_key);
  return found == nullptr ? nullptr : &found->kv;
}

const gossip_key_value* state_store::find_lacking(const delta_target& peer, const node_id& id,
                                                  std::string_view stored_key) const {
  const auto* found = id == peer.id ? nullptr : find_stored(id, stored_key);
  const bool is_lacking = found != nullptr && found->arrival > peer.watermark
                          && (found->source == 0 || found->source != peer.source);
  return is_lacking ? &found->kv : nullptr;
}

const state_store::member* state_store::member_of(const node_id& id) const {
  const auto found = members_.find(id);
  return found == members_.end() ? nullptr : &found->second;
}

std::uint64_t state_store::incarnation_of(const node_id& id) const {
  const auto* found = member_of(id);
  return found == nullptr ? 0 : found->incarnation;
}

std::vector<node_id> state_store::members() const {
  std::vector<node_id> result;
  result.reserve(members_.size());
  for (const auto& [id, one] : members_)
    result.push_back(id);
  return result;
}

std::set<std::pair<node_id, std::string>> state_store::keys() const {
  std::set<std::pair<node_id, std::string>> result;
  for (const auto& [id, one] : members_)
    for (const auto& [key, place] : one.entries)
      if (!place.kv.removed)
        result.emplace_hint(result.end(), id, key);
  return result;
}

void state_store::add_to(state_metrics& result) const {
  result.members = members_.size();
  result.entries = all_.entries;
  result.bytes = all_.bytes;
  result.tombstones = tombstones_.size();
  result.entries_accepted = counts_.accepted;
  result.entries_stale = counts_.stale;
  result.entries_refused = counts_.refused;
}

// -- what a peer may lack -------------------------------------------------------------------------

/// An equal sum says nothing about tombstones.
bool delta_builder::is_held(const item& entry) const {
  if (target_.held == nullptr)
    return false;
  const auto& owner = *entry.second.owner;
  const auto& kv = entry.second.kv;
  const auto* held = find_owner(*target_.held, owner.hash);
  return held != nullptr && is_numbered(entry)
         && (has_sequence(held->ranges, kv.sequence_number)
             || (!kv.removed && held->sum == owner.value_sum));
}

bool delta_builder::add_next(const item& entry, std::size_t bytes_max, bool is_in_time) {
  const bool is_known_to_lack =
      target_.held == nullptr || !is_numbered(entry)
      || (is_in_time && find_owner(*target_.held, entry.second.owner->hash) != nullptr);
  if (is_known_to_lack && add(entry, bytes_max)) {
    ++delta_.entries;
    return true;
  }
  delta_.is_full = delta_.is_full || is_known_to_lack;
  delta_.up_to = std::min(delta_.up_to, entry.second.arrival - 1);
  return false;
}

void delta_builder::add_own(const arrival_log<item>& log, std::size_t bytes_max) {
  bytes_max = std::min(bytes_max, target_.own_bytes_max);
  for (auto i = log.after(target_.own_watermark.value_or(target_.watermark)); i != log.end(); ++i) {
    if (is_lacking(i->what) && !add_next(*i->what, bytes_max, true)) {
      delta_.own_up_to = i->number - 1;
      return;
    }
    if (i->what != nullptr && !i->what->second.is_heartbeat) {
      assert(delta_.own_last < i->what->second.kv.sequence_number);
      delta_.own_last = i->what->second.kv.sequence_number;
    }
  }
}

void delta_builder::add_others(const arrival_log<item>& log, std::size_t bytes_max) {
  for (auto i = log.after(target_.watermark); i != log.end(); ++i)
    if (is_lacking(i->what) && !add_next(*i->what, bytes_max, i->number <= target_.held_at))
      return;
}

state_delta state_store::delta_for(const delta_target& target, const delta_limits& limits,
                                   node_id& heartbeat_cursor) const {
  delta_builder builder{target, limits, revision_};
  if (target.is_own_only) {
    builder.add_own(own_log_, limits.bytes);
    return std::move(builder.delta());
  }
  const bool others = builder.has_any(log_);
  if (limits.members == 1 && target.others_turn && others) {
    builder.add_others(log_, limits.bytes);
    builder.add_own(own_log_, limits.bytes);
  } else {
    // Half of the message is for the entries of others, however fast this node writes.
    const auto own_bytes = others ? limits.bytes / 2 : limits.bytes;
    builder.add_own(own_log_, own_bytes);
    const auto heartbeat = self_->entries.find(heartbeat_key);
    if (others && limits.members > 1 && heartbeat != self_->entries.end())
      builder.add(*heartbeat, own_bytes);
    builder.add_others(log_, limits.bytes);
  }
  if (builder.delta().entries > 0)
    add_heartbeats(builder, limits, heartbeat_cursor);
  return std::move(builder.delta());
}

hash_range state_store::range_of(const node_id& owner) const {
  const auto hash = members_.at(owner).hash;
  hash_range range{hash & ~detail::key_mask, hash | detail::key_mask};
  for (auto i = by_hash_.lower_bound(range.first); i != by_hash_.end() && i->first <= range.last;
       ++i)
    range.sum += i->second->sum;
  return range;
}

bool state_store::has_delta_for(const delta_target& target) const {
  const delta_builder builder{target, {}, revision_};
  return builder.has_any(own_log_) || (!target.is_own_only && builder.has_any(log_));
}

/// In the order of owners and keys one member after the other fills the page, however few of them a
/// message may hold. No entry moves in this order, so none is left out while others change.
std::optional<state_position> state_store::add_page(state_position from, delta_builder& to) const {
  for (auto i = members_.lower_bound(from.owner); i != members_.end(); ++i) {
    const auto& [id, owner] = *i;
    if (!to.is_for(owner) || (from.is_own && &owner != self_))
      continue;
    if (id != from.owner)
      from.key.clear();
    from.owner = id;
    for (auto at = owner.entries.upper_bound(from.key); at != owner.entries.end(); ++at) {
      if (!to.is_held(*at) && !to.add(*at))
        return from;
      from.key = at->first;
    }
  }
  return std::nullopt;
}

/// Adds refreshed heartbeats: of this node, of the members in the message, and of a few others in
/// turn.
void state_store::add_heartbeats(delta_builder& to, const delta_limits& limits,
                                 node_id& cursor) const {
  const auto add = [&](const member& owner) {
    const auto found = owner.entries.find(heartbeat_key);
    return found == owner.entries.end() || !to.is_for(owner) || to.add(*found, limits.bytes);
  };
  add(*self_);
  // This adds entries to the members in the message, and no members.
  for (const auto& [id, state] : to.delta().state.members)
    add(members_.at(id));
  auto next = members_.upper_bound(cursor);
  for (std::size_t i = 0; i < std::min(limits.heartbeats, members_.size()); ++i, ++next) {
    if (next == members_.end())
      next = members_.begin();
    if (!add(next->second))
      return;
    cursor = next->first;
  }
}

// -- signatures -----------------------------------------------------------------------------------

/// Returns null for an entry that needs no signature.
const node_signatures* state_store::signatures_for(std::string_view key) const {
  return needs_signature(key) ? signatures_.get() : nullptr;
}

void state_store::sign_own(std::string_view key, gossip_key_value& what) const {
  if (const auto* keys = signatures_for(key); keys != nullptr)
    what.signature =
        entry_signature{keys->sign(statement_of(self_->id, self_->incarnation, key, what))};
}

bool state_store::is_signed(const member& owner, std::string_view key,
                            const gossip_key_value& what) const {
  const auto* keys = signatures_for(key);
  return keys == nullptr
         || keys->verify(owner.id, statement_of(owner.id, owner.incarnation, key, what),
                         what.signature.bytes());
}

} // namespace caf_gossip
