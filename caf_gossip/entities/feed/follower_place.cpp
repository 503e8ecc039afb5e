#include "caf_gossip/entities/feed/follower_place.hpp"

#include <algorithm>
#include <cassert>
#include <locale>
#include <set>
#include <sstream>

#include "caf_gossip/base/gossip/hashing.hpp"

namespace caf_gossip::detail {

source_hash hash_of_source(std::string_view key) {
  return hash_bytes(key.data(), key.size());
}

std::optional<follower_place> follower_place::decode(const std::string& text) {
  std::istringstream numbers{text};
  numbers.imbue(std::locale::classic());
  follower_place place{feed_cursor{}};
  numbers >> place.lead_.position >> place.lead_.stamp;
  for (source_hash source = 0; numbers >> source;)
    numbers >> place.set_aside_[source];
  return place.encode() == text ? std::optional{place} : std::nullopt;
}

std::string follower_place::encode() const {
  auto text = std::to_string(lead_.position) + ' ' + std::to_string(lead_.stamp);
  for (const auto& [source, position] : set_aside_)
    text += ' ' + std::to_string(source) + ' ' + std::to_string(position);
  return text;
}

std::int64_t follower_place::floor() const {
  return catch_up_after({}).value_or(lead_.position);
}

std::optional<std::int64_t> follower_place::catch_up_after(const inbox_allowance& allowance) const {
  std::optional<std::int64_t> lowest;
  for (const auto& [source, position] : set_aside_)
    if (allowance.admits(source))
      lowest = std::min(lowest.value_or(position), position);
  return lowest;
}

follower_place::selection follower_place::advance(std::int64_t after,
                                                  std::span<const feed_row> page, feed_cursor end,
                                                  inbox_allowance& allowance) {
  assert(allowance.events > 0 && after <= lead_.position);
  selection result{end};
  std::set<source_hash> waiting; // These do not reach the end of the selection.
  for (const auto& [source, position] : set_aside_)
    if (position < after)
      waiting.insert(source);
  for (const auto& event : page) {
    const auto source = hash_of_source(event.source.key);
    const auto own = set_aside_.find(source);
    const bool is_set_aside = own != set_aside_.end();
    const bool is_new = event.cursor.position > (is_set_aside ? own->second : lead_.position);
    const bool can_wait = is_set_aside || set_aside_.size() < set_aside_max;
    if (event.is_erased || !is_new || waiting.contains(source)) {
      result.skipped.push_back(event.cursor.position);
    } else if (!allowance.admits(source) && can_wait) {
      result.skipped.push_back(event.cursor.position);
      set_aside_[source] = event.cursor.position - 1;
      waiting.insert(source);
    } else {
      ++result.events;
      if (allowance.share != SIZE_MAX)
        ++allowance.copies[source];
      if (--allowance.events == 0 && &event != &page.back()) {
        result.end = event.cursor;
        break;
      }
    }
  }
  if (result.end.position > lead_.position)
    lead_ = result.end;
  for (auto& [source, position] : set_aside_)
    if (!waiting.contains(source))
      position = std::max(position, result.end.position);
  std::erase_if(set_aside_, [this](const auto& entry) { return entry.second >= lead_.position; });
  return result;
}

} // namespace caf_gossip::detail
