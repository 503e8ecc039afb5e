#include "simulator/control_traffic.hpp"

#include <concepts>
#include <ranges>
#include <utility>
#include <variant>

namespace caf_gossip::test {

namespace {

/// Mirrors actors/messages/entity_messages.hpp, because the simulator has no CAF.
/// tests/actors/entities/entity_messages.cpp compares the two.
struct wire_size {
  static std::size_t sum(const auto&... fields) { return (of(fields) + ...); }

  static std::size_t of(std::integral auto number) { return sizeof number; }

  /// The length takes one byte for each seven bits.
  static std::size_t of(const std::ranges::sized_range auto& items) {
    std::size_t bytes = 1;
    for (auto length = items.size() >> 7U; length > 0; length >>= 7U)
      ++bytes;
    for (const auto& item : items)
      bytes += of(item);
    return bytes;
  }

  template <class Key, class Value>
  static std::size_t of(const std::pair<Key, Value>& x) {
    return sum(x.first, x.second);
  }

  static std::size_t of(const shard_version& x) { return sum(x.epoch, x.changes); }
  static std::size_t of(const tag_range& x) { return sum(x.first, x.last); }
  static std::size_t of(const state_lineage& x) {
    return sum(x.own, x.earlier, x.stored, x.gap_epoch, x.is_acknowledged, x.has_write_in_doubt);
  }
  static std::size_t of(const entity_state& x) { return sum(x.version, x.bytes, x.lineage); }
  static std::size_t of(const shard_content& x) {
    return sum(x.shard, x.version, x.base, x.states, x.gap_epoch, x.history);
  }
  static std::size_t of(const claimed_shard& x) {
    return sum(x.shard, x.claim, x.version, x.won_by, x.base, x.is_replica, x.is_unused, x.history);
  }
  static std::size_t of(const granted_shard& x) {
    return sum(x.shard, x.claim, x.newest, x.has_orphans, x.is_unused);
  }
  static std::size_t of(const replicated_shard& x) { return sum(x.shard, x.version); }

  static std::size_t of(const shard_claim& x) { return sum(x.shards, x.members); }
  static std::size_t of(const shard_grant& x) { return sum(x.shards, x.contents, x.orphans); }
  static std::size_t of(const shard_snapshots& x) { return sum(x.number, x.shards); }
  static std::size_t of(const shard_change& x) {
    return sum(x.shard, x.version, x.key, x.state.has_value())
           + (x.state ? sum(*x.state, x.lineage) : 1); // An absent value takes one byte.
  }
  static std::size_t of(const replica_ack& x) { return sum(x.number, x.shards); }
  static std::size_t of(const shard_echo& x) { return sum(x.number, x.is_response); }
};

} // namespace

std::size_t serialized_size(const shard_message& message) {
  constexpr std::size_t index_bytes = 1;
  return index_bytes + std::visit([](const auto& body) { return wire_size::of(body); }, message);
}

} // namespace caf_gossip::test
