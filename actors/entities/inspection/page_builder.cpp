#include "actors/entities/inspection/page_builder.hpp"

#include <algorithm>
#include <cassert>
#include <charconv>
#include <map>
#include <utility>

#include "actors/entities/ids/id_text.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip {

namespace {

/// The order of the keys in memory.
using sharded_key = std::pair<shard_id, std::string>;

sharded_key with_shard(const std::string& key) {
  return {shard_of(key, shard_count), key};
}

/// "m" and the shard, or "s" for the store; then "." and the last key, if there is one.
std::string format_cursor(const listing_position& position) {
  return (position.is_in_store ? "s" : "m" + std::to_string(position.shard))
         + (position.after ? "." + key_to_hex(*position.after) : "");
}

std::optional<listing_position> parse_cursor(std::string_view cursor) {
  listing_position position;
  if (cursor.empty())
    return position;
  position.is_in_store = cursor.front() == 's';
  std::from_chars(cursor.data() + 1, cursor.data() + cursor.size(), position.shard);
  if (const auto dot = cursor.find('.'); dot != std::string_view::npos)
    position.after = key_from_hex(cursor.substr(dot + 1));
  if (position.shard >= shard_count || format_cursor(position) != cursor)
    return std::nullopt;
  return position;
}

} // namespace

page_builder::page_builder(listing_position position, std::uint32_t page_size)
    : position_(std::move(position)), page_size_(page_size) {}

expected<page_builder> page_builder::resume(std::string_view cursor, std::uint32_t page_size) {
  if (page_size == 0 || page_size > list_entities::page_size_max)
    return fail(errc::invalid_argument,
                "the page size must be 1 to " + std::to_string(list_entities::page_size_max));
  auto position = parse_cursor(cursor);
  if (!position)
    return fail(errc::invalid_argument,
                "invalid cursor " + in_quotes(cursor) + "; expected the `next` of an earlier page");
  return page_builder{std::move(*position), page_size};
}

std::uint32_t page_builder::batch_limit(std::size_t hosts) const {
  assert(hosts > 0 && !is_complete());
  const auto room = page_size_ - entities_.size();
  // The shards of the hosts alternate, so twice a host's share usually fills the page.
  return static_cast<std::uint32_t>(
      std::min<std::size_t>({room, 2 * room / hosts + 16, key_batch::keys_max}));
}

std::optional<shard_id> page_builder::add_round(std::vector<key_batch> batches) {
  assert(!batches.empty() && !is_complete());
  if (!position_.is_in_store)
    return add_from_memory(std::move(batches));
  add_from_store(std::move(batches.front()));
  return std::nullopt;
}

std::optional<shard_id> page_builder::add_from_memory(std::vector<key_batch> batches) {
  shard_set covered;
  std::optional<sharded_key> horizon; // Up to here every host has returned all its keys.
  std::map<sharded_key, listed_entity> sorted;
  for (auto& batch : batches) {
    for (const auto shard : batch.shards)
      covered.set(shard % shard_count);
    if (batch.last && (!horizon || with_shard(*batch.last) < *horizon))
      horizon = with_shard(*batch.last);
    for (auto& entity : batch.entities) {
      auto key = with_shard(entity.key);
      sorted.emplace(std::move(key), std::move(entity));
    }
  }
  auto gap = position_.shard;
  while (gap < shard_count && covered[gap])
    ++gap;
  for (auto& [key, entity] : sorted) {
    if (key.first >= gap || (horizon && key > *horizon))
      break;
    if (is_full())
      return std::nullopt;
    position_ = {false, key.first, key.second};
    append(std::move(entity));
  }
  if (horizon && horizon->first < gap) {
    position_ = {false, horizon->first, std::move(horizon->second)};
  } else if (gap < shard_count) {
    if (gap > position_.shard)
      position_ = {false, gap};
    return gap;
  } else {
    position_ = {true};
    has_ended_ = std::ranges::none_of(batches, &key_batch::has_store);
  }
  return std::nullopt;
}

void page_builder::add_from_store(key_batch batch) {
  for (auto& entity : batch.entities)
    append(std::move(entity));
  has_ended_ = !batch.last;
  position_.after = std::move(batch.last);
}

bool page_builder::is_full() const {
  return entities_.size() >= page_size_ || bytes_ >= page_bytes_max;
}

void page_builder::append(listed_entity entity) {
  if (!keys_.insert(entity.key).second)
    return;
  bytes_ += entity.key.size();
  entities_.push_back(std::move(entity));
}

entity_key_page page_builder::take_page() {
  return {std::move(entities_), has_ended_ ? "" : format_cursor(position_)};
}

} // namespace caf_gossip
