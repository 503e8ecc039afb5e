#include "caf_gossip/entities/placement/tombstones.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace caf_gossip::detail {

namespace {

/// Stands between the entity id and the decimal origin.
constexpr char origin_separator = '/';

std::vector<shard_content>* contents_in(shard_message& message) {
  if (auto* grant = std::get_if<shard_grant>(&message))
    return &grant->contents;
  auto* snapshots = std::get_if<shard_snapshots>(&message);
  return snapshots != nullptr ? &snapshots->shards : nullptr;
}

} // namespace

std::size_t replace_by_tombstone(shard_content& content, const std::string& key) {
  auto deleted = content.states.extract(key);
  if (!deleted)
    return 0;
  auto& lineage = deleted.mapped().lineage;
  auto& tombstone = content.tombstones[key + origin_separator + std::to_string(lineage.origin())];
  tombstone = {content.version, {}, std::move(lineage)};
  return trim_tombstones(content.tombstones);
}

std::size_t trim_tombstones(entity_states& tombstones) {
  std::size_t bytes = 0;
  for (const auto& [key, tombstone] : tombstones)
    bytes += key.size();
  std::size_t removed = 0;
  for (; tombstones.size() > shard_tombstones_max || bytes > shard_tombstone_bytes_max; ++removed) {
    const auto oldest = std::ranges::min_element(
        tombstones, {}, [](const auto& item) { return item.second.version; });
    bytes -= oldest->first.size();
    tombstones.erase(oldest);
  }
  return removed;
}

bool apply_tombstones(entity_states& tombstones, entity_states& states) {
  bool has_dropped = false;
  std::erase_if(tombstones, [&](const auto& item) {
    const auto& [name, tombstone] = item;
    const auto found = states.find(name.substr(0, name.rfind(origin_separator)));
    if (found == states.end() || found->second.lineage.origin() != tombstone.lineage.origin())
      return false;
    const bool is_ancestor = tombstone.lineage.descends_from(found->second.lineage.tag());
    // A full lineage has forgotten ancestors, so the later owner wins.
    const bool may_be_ancestor = tombstone.lineage.earlier.size() >= state_lineage::earlier_max
                                 && found->second.version < tombstone.version;
    has_dropped |= !is_ancestor;
    if (!is_ancestor && !may_be_ancestor)
      return true;
    states.erase(found);
    return false;
  });
  return has_dropped;
}

void pack_tombstones(shard_message& message) {
  auto* contents = contents_in(message);
  if (contents == nullptr)
    return;
  for (auto& content : std::exchange(*contents, {})) {
    shard_content carrier{
        tombstone_shard(content.shard), {}, {}, std::exchange(content.tombstones, {})};
    contents->push_back(std::move(content));
    if (!carrier.states.empty())
      contents->push_back(std::move(carrier));
  }
}

void unpack_tombstones(shard_message& message) {
  auto* contents = contents_in(message);
  if (contents == nullptr)
    return;
  for (auto& content : std::exchange(*contents, {}))
    if (!contents->empty() && content.shard == tombstone_shard(contents->back().shard))
      contents->back().tombstones = std::move(content.states);
    else
      contents->push_back(std::move(content));
}

} // namespace caf_gossip::detail
