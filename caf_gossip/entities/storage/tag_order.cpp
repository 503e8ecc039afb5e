#include "caf_gossip/entities/storage/tag_order.hpp"

#include <algorithm>
#include <utility>

#include "caf_gossip/base/gossip/hashing.hpp"

namespace caf_gossip {

namespace {

/// The tags above the ring leave room for the increments of a `tag_range`.
constexpr write_tag tag_ring_size = write_tag{1} << 62U;
constexpr write_tag tag_step_max = write_tag{1} << 40U;

/// The young tags have a band for each epoch, which lasts for about 2000 commits.
constexpr write_tag first_young_tag = write_tag{0xD} << 60U;
constexpr write_tag tag_band_size = write_tag{1} << 50U;
constexpr write_tag tag_bands = 1024;

/// Returns `tag_bands` for a tag that is not young.
write_tag band_of_tag(write_tag tag) {
  return tag < first_young_tag ? tag_bands
                               : std::min((tag - first_young_tag) / tag_band_size, tag_bands);
}

bool is_ordered_tag(write_tag tag) {
  return tag > detail::last_unordered_tag && !detail::is_epoch_tag(tag);
}

} // namespace

write_tag tag_after(write_tag previous, std::uint64_t random_bits) {
  const auto step = 1 + random_bits % tag_step_max;
  if (detail::is_epoch_tag(previous))
    return first_young_tag + previous % tag_bands * tag_band_size + step;
  if (band_of_tag(previous) < tag_bands
      && previous % tag_band_size < tag_band_size - 2 * tag_step_max)
    return previous + step;
  const auto position = is_ordered_tag(previous) ? previous + step : random_bits;
  return detail::last_unordered_tag + 1 + position % tag_ring_size;
}

bool tag_history::observe(write_tag tag) {
  const auto previous = std::exchange(latest_, tag);
  if (is_ordered_tag(tag))
    return is_ordered_tag(previous) && band_of_tag(tag) == band_of_tag(previous)
           && (tag - previous) % tag_ring_size > tag_ring_size / 2;
  const auto earlier = std::exchange(unordered_, tag);
  // A fenced row disappears only in a later epoch.
  const bool has_returned =
      detail::is_epoch_tag(tag) && detail::is_epoch_tag(earlier) ? tag <= earlier : tag == earlier;
  return (has_returned && is_ordered_tag(previous))
         || (tag == no_row && previous >= first_write_tag);
}

void recent_histories::add(std::string_view key, const tag_history& history) {
  if (entries_.size() == size_max)
    entries_.erase(entries_.begin());
  entries_.emplace_back(hash_bytes(key.data(), key.size()), history);
}

tag_history recent_histories::take(std::string_view key) {
  const auto found = std::ranges::find(entries_, hash_bytes(key.data(), key.size()),
                                       [](const auto& entry) { return entry.first; });
  if (found == entries_.end())
    return {};
  const auto history = found->second;
  entries_.erase(found);
  return history;
}

} // namespace caf_gossip
