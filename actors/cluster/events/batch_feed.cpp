#include "actors/cluster/events/batch_feed.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

#include "caf_gossip/state/store/key.hpp"

namespace caf_gossip {

namespace {

std::size_t held_bytes_of(const entry_name& name) {
  constexpr std::size_t node_bytes = 128; // A node of the set, and the allocator's overhead.
  return node_bytes + name.member_id.size() + name.stored_key.size();
}

state_entry batch_entry(const node_id& member_id, const std::string& stored_key,
                        byte_buffer value) {
  const auto [key, map_key] = split(stored_key);
  return {member_id, std::string{key},
          map_key ? std::optional<std::string>{*map_key} : std::nullopt, std::move(value)};
}

} // namespace

void batch_feed::capacity::use(const std::string& stored_key, const byte_buffer* value) {
  --entries;
  bytes -= std::min(bytes, stored_key.size() + (value == nullptr ? 0 : value->size()));
}

void batch_feed::on_changes(const store_changes& changes) {
  if (changes.is_incomplete)
    restart();
  for (const auto& name : changes.names)
    if (is_under(name.stored_key, key_, is_prefix_))
      on_change(name);
}

void batch_feed::on_change(const entry_name& name) {
  if ((scanned_ && *scanned_ < name) || sending_.contains(name) || !waiting_.insert(name).second)
    return;
  held_bytes_ += held_bytes_of(name);
  if (held_bytes_ > held_bytes_max_)
    restart();
}

void batch_feed::restart() {
  starts_snapshot_ = true;
  scanned_.emplace();
  sending_.clear();
  waiting_.clear();
  held_bytes_ = 0;
  completes_load_ = is_loaded_ = false;
}

void batch_feed::set_whole(bool is_whole) {
  is_whole_ = is_whole;
  completes_load_ = completes_load_ && is_whole;
}

bool batch_feed::has_batch() const {
  return scanned_ || !sending_.empty() || !waiting_.empty() || is_loaded_ != is_whole_;
}

entries_changed batch_feed::next_batch(const state_store& store) {
  entries_changed batch{key_, is_prefix_, std::exchange(starts_snapshot_, false)};
  capacity room;
  if (scanned_)
    scan(store, batch, room);
  if (!scanned_)
    add_changes(store, batch, room);
  is_loaded_ = (is_loaded_ && is_whole_) || (completes_load_ && sending_.empty());
  batch.is_loaded = is_loaded_;
  assert(!(is_loaded_ && scanned_));
  assert((held_bytes_ == 0) == (sending_.empty() && waiting_.empty()));
  return batch;
}

void batch_feed::scan(const state_store& store, entries_changed& batch, capacity& room) {
  const auto add = [&](const node_id& member_id, const std::string& stored_key,
                       const byte_buffer* value) {
    if (value != nullptr)
      batch.changed.push_back(batch_entry(member_id, stored_key, *value));
    room.use(stored_key, value);
    return room.is_left();
  };
  scanned_ = store.scan(key_, is_prefix_, *scanned_, add);
}

void batch_feed::add_changes(const state_store& store, entries_changed& batch, capacity& room) {
  if (sending_.empty()) {
    sending_.swap(waiting_);
    completes_load_ = is_whole_;
  }
  for (; !sending_.empty() && room.is_left(); sending_.erase(sending_.begin())) {
    const auto& name = *sending_.begin();
    const auto* value = store.live_value(name.member_id, name.stored_key);
    if (value != nullptr)
      batch.changed.push_back(batch_entry(name.member_id, name.stored_key, *value));
    else
      batch.removed.push_back(batch_entry(name.member_id, name.stored_key, {}));
    room.use(name.stored_key, value);
    held_bytes_ -= held_bytes_of(name);
  }
}

} // namespace caf_gossip
