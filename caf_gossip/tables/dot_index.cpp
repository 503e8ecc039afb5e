#include "caf_gossip/tables/dot_index.hpp"

#include <algorithm>
#include <cassert>
#include <iterator>
#include <limits>

#include "caf_gossip/tables/version_vector.hpp"

namespace caf_gossip::data {

namespace {

/// An erasure moves at most 2 KiB.
constexpr std::size_t chunk_slots_max = 128;

/// Neighbors merge at this size, so chunks are on average more than a quarter full. Looking at the
/// neighbors misses the cache, so only each 16th erasure does it.
constexpr std::size_t merged_slots_max = 96;
constexpr std::size_t merge_check_slots = 16;

constexpr std::size_t slots_per_cache_line = 4;

/// Returns the last chunk of `writer`, or the end.
template <class Chunks>
auto last_chunk(Chunks& chunks, writer_id writer) {
  const auto after = chunks.upper_bound({writer, std::numeric_limits<std::uint64_t>::max()});
  const auto last = after == chunks.begin() ? chunks.end() : std::prev(after);
  return last != chunks.end() && last->first.writer == writer ? last : chunks.end();
}

} // namespace

std::uint64_t dot_index::slot::hash(writer_id writer) const {
  return is_live() ? hash_of({writer, number()}) : 0;
}

bool dot_index::can_append(dot id) const {
  const auto last = last_chunk(chunks_, id.writer);
  return last == chunks_.end() || last->second.slots.back().number() < id.number;
}

void dot_index::append(dot id, bool is_live, const stored_row* target) {
  auto last = last_chunk(chunks_, id.writer);
  const bool is_first = last == chunks_.end();
  assert(is_first || last->second.slots.back().number() < id.number);
  if (is_first || last->second.slots.size() == chunk_slots_max) {
    last = chunks_.try_emplace(id).first;
    last->second.slots.reserve(is_first ? 1 : chunk_slots_max);
  }
  const slot added{id.number * 2 + (is_live ? 1 : 0), target};
  const auto hash = added.hash(id.writer);
  last->second.slots.push_back(added);
  last->second.digest += hash;
  digest_ += hash;
}

void dot_index::erase(dot id) {
  const auto place = std::prev(chunks_.upper_bound(id));
  auto& slots = place->second.slots;
  for (std::size_t index = 0; index < slots.size(); index += slots_per_cache_line)
    __builtin_prefetch(&slots[index]);
  const auto found = std::ranges::lower_bound(slots, id.number, {}, &slot::number);
  assert(place->first.writer == id.writer && found != slots.end() && found->number() == id.number);
  const auto hash = found->hash(id.writer);
  place->second.digest -= hash;
  digest_ -= hash;
  slots.erase(found);
  if (slots.empty()) {
    chunks_.erase(place);
  } else if (slots.size() % merge_check_slots == 0) {
    maybe_merge_with_next(place);
    if (place != chunks_.begin())
      maybe_merge_with_next(std::prev(place));
  }
}

void dot_index::maybe_merge_with_next(chunk_map::iterator first) {
  const auto second = std::next(first);
  auto& slots = first->second.slots;
  if (second == chunks_.end() || second->first.writer != first->first.writer
      || slots.size() + second->second.slots.size() > merged_slots_max)
    return;
  slots.insert(slots.end(), second->second.slots.begin(), second->second.slots.end());
  first->second.digest += second->second.digest;
  chunks_.erase(second);
}

template <class Visit>
void dot_index::for_chunks(const dot_range& range, const Visit& visit) const {
  auto place = chunks_.upper_bound({range.writer, range.after});
  if (place != chunks_.begin() && std::prev(place)->first.writer == range.writer)
    --place;
  for (; place != chunks_.end() && place->first <= dot{range.writer, range.through}; ++place)
    visit(place->second);
}

void dot_index::for_each(const dot_range& range, const visitor& visit) const {
  for_chunks(range, [&](const chunk& part) {
    auto item = std::ranges::upper_bound(part.slots, range.after, {}, &slot::number);
    for (; item != part.slots.end() && item->number() <= range.through; ++item) {
      if (static_cast<std::size_t>(part.slots.end() - item) > prefetch_distance)
        prefetch_row(item[prefetch_distance].target);
      visit(*item->target);
    }
  });
}

std::uint64_t dot_index::digest(const dot_range& range) const {
  std::uint64_t sum = 0;
  for_chunks(range, [&](const chunk& part) {
    if (part.slots.front().is_in(range) && part.slots.back().is_in(range)) {
      sum += part.digest;
      return;
    }
    for (const auto& item : part.slots)
      sum += item.is_in(range) ? item.hash(range.writer) : 0;
  });
  return sum;
}

std::size_t dot_index::count(writer_id writer) const {
  std::size_t rows = 0;
  for_chunks({writer, 0, row_number_max}, [&](const chunk& part) { rows += part.slots.size(); });
  return rows;
}

std::vector<range_digest> dot_index::partition(std::size_t rows) const {
  std::vector<range_digest> result;
  std::size_t counted = 0;
  for (const auto& [first, part] : chunks_) {
    if (result.empty() || result.back().range.writer != first.writer || counted >= rows) {
      result.push_back({{first.writer, part.slots.front().number() - 1, 0}, 0});
      counted = 0;
    }
    result.back().range.through = part.slots.back().number();
    result.back().digest += part.digest;
    counted += part.slots.size();
  }
  return result;
}

std::vector<dot_range> dot_index::gaps(const dot_range& range) const {
  std::vector<dot_range> result;
  auto after = range.after;
  for_chunks(range, [&](const chunk& part) {
    for (const auto& item : part.slots) {
      if (!item.is_live() || !item.is_in(range))
        continue;
      if (item.number() > after + 1)
        result.push_back({range.writer, after, item.number() - 1});
      after = item.number();
    }
  });
  if (after < range.through)
    result.push_back({range.writer, after, range.through});
  return result;
}

} // namespace caf_gossip::data
