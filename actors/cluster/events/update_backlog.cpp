#include "actors/cluster/events/update_backlog.hpp"

#include <cassert>
#include <iterator>
#include <utility>

namespace caf_gossip {

namespace {

std::size_t mailbox_bytes(const gossip_update& update) {
  constexpr std::size_t element_bytes = 300; // The update itself, its message and its envelope.
  return element_bytes + update.key.size() + (update.map_key ? update.map_key->size() : 0)
         + update.value.size();
}

} // namespace

bool update_backlog::is_sample(const gossip_update& update) const {
  return bytes_since_sample_ + mailbox_bytes(update) >= sample_bytes;
}

void update_backlog::sent(const gossip_update& update, const caf::message& message) {
  bytes_since_sample_ += mailbox_bytes(update);
  if (bytes_since_sample_ < sample_bytes)
    return;
  release_read();
  samples_.add(message, std::exchange(bytes_since_sample_, 0));
}

update_backlog::update_key update_backlog::key_of(const gossip_update& update,
                                                  update_decoder decode) {
  return {update.member_id, update.key, update.map_key, reinterpret_cast<std::uintptr_t>(decode)};
}

void update_backlog::erase(const update_key& key) {
  if (const auto found = positions_.extract(key)) {
    removals_ -= found.mapped()->update.removed ? 1 : 0;
    held_.erase(found.mapped());
  }
  assert(held_.size() == positions_.size());
}

/// The store reports no removal for the entries of a map that a plain write has replaced.
bool update_backlog::erase_replaced_map(const gossip_update& plain, update_decoder decode) {
  bool is_known = false;
  auto next = positions_.lower_bound({plain.member_id, plain.key, std::string{}, 0});
  while (next != positions_.end()) {
    const auto& held = *(next++)->second;
    if (held.update.member_id != plain.member_id || held.update.key != plain.key)
      break;
    if (held.decode == decode && held.update.incarnation == plain.incarnation
        && held.update.sequence_number < plain.sequence_number) {
      is_known = is_known || held.is_known;
      erase(key_of(held.update, decode));
    }
  }
  return is_known;
}

void update_backlog::hold(const gossip_update& update, update_decoder decode) {
  auto key = key_of(update, decode);
  const bool replaces_known_map = !update.map_key && erase_replaced_map(update, decode);
  const auto found = positions_.find(key);
  const bool is_held = found != positions_.end();
  // A replaced value is unknown to the subscriber only if it is the held one.
  const bool is_known = replaces_known_map || (is_held && found->second->is_known)
                        || (!update.was_absent && (!is_held || found->second->update.removed));
  // A new version keeps its key's position, or a frequently written key would never be delivered.
  auto position = held_.end();
  if (is_held && found->second->update.incarnation == update.incarnation)
    position = std::next(found->second);
  erase(key);
  if (update.removed && !is_known && removals_ >= removals_max_)
    return;
  removals_ += update.removed ? 1 : 0;
  positions_.emplace(std::move(key), held_.insert(position, {update, decode, is_known}));
}

std::optional<update_backlog::held_update> update_backlog::take() {
  if (held_.empty())
    return std::nullopt;
  const auto key = key_of(held_.front().update, held_.front().decode);
  auto oldest = held_.front();
  erase(key);
  return oldest;
}

} // namespace caf_gossip
