#include "caf_gossip/entities/shard_message.hpp"

#include <cstddef>
#include <utility>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip {

namespace {

/// Every receiver derives the same tag.
state_lineage legacy_lineage(shard_version version, const std::string& bytes) {
  const auto tag = state_lineage::tag_from(
      mix(mix(version.epoch, version.changes), hash_bytes(bytes.data(), bytes.size())));
  return {.own = {tag, tag},
          .earlier = {{no_row, first_write_tag - 1}},
          .stored = unfenced_tag(bytes),
          .is_acknowledged = true};
}

/// Calls `visit(version, bytes, lineage)`.
template <class F>
void for_each_state(shard_message& message, const F& visit) {
  const auto visit_all = [&](entity_states& states) {
    for (auto& [key, state] : states)
      visit(state.version, state.bytes, state.lineage);
  };
  if (auto* grant = std::get_if<shard_grant>(&message)) {
    for (auto& content : grant->contents)
      visit_all(content.states);
    for (auto& [shard, states] : grant->orphans)
      visit_all(states);
  } else if (auto* snapshots = std::get_if<shard_snapshots>(&message)) {
    for (auto& content : snapshots->shards)
      visit_all(content.states);
  } else if (auto* change = std::get_if<shard_change>(&message); change && change->state) {
    visit(change->version, *change->state, change->lineage);
  }
}

} // namespace

bool select_alternative(shard_message& message, std::uint64_t index) {
  const auto select = [&]<std::size_t... Indexes>(std::index_sequence<Indexes...>) {
    return ((index == Indexes && (message.emplace<Indexes>(), true)) || ...);
  };
  return select(std::make_index_sequence<std::variant_size_v<shard_message>>{});
}

void strip_plain_headers(shard_message& message) {
  for_each_state(message, [](shard_version, std::string& bytes, const state_lineage&) {
    bytes.erase(0, plain_header_size(bytes));
  });
}

std::vector<std::string> remove_typed_states(shard_message& message) {
  std::vector<std::string> keys;
  const auto remove_from = [&](entity_states& states) {
    std::erase_if(states, [&](const auto& entry) {
      const bool is_typed = plain_header_size(entry.second.bytes) > 0;
      if (is_typed)
        keys.push_back(entry.first);
      return is_typed;
    });
  };
  if (auto* grant = std::get_if<shard_grant>(&message)) {
    for (auto& content : grant->contents)
      remove_from(content.states);
    for (auto& [shard, states] : grant->orphans)
      remove_from(states);
  }
  return keys;
}

void add_legacy_lineages(shard_message& message) {
  for_each_state(message, [](shard_version version, const std::string& bytes,
                             state_lineage& lineage) { lineage = legacy_lineage(version, bytes); });
}

} // namespace caf_gossip
