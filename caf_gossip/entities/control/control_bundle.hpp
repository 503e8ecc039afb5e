/// The control messages of several entity types for one member, and their compact encoding.
///
/// The shards of a message mostly agree in their fields, and so do the messages of types with the
/// same hosts. So each field is a run-length encoded column, and a column that equals the one of
/// the previous message of its kind is left out. docs/internals/wire-format.md has the format.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/entities/shard_message.hpp"

namespace caf_gossip::detail {

struct control_bundle {
  /// Of all lists and messages together. Runs expand, so the size of the input bounds nothing.
  static constexpr std::size_t items_max = std::size_t{1} << 18U;

  struct entry {
    std::string type;
    shard_message message;

    friend bool operator==(const entry&, const entry&) = default;
  };

  /// Without its address.
  member_ref from;
  std::vector<entry> entries;

  friend bool operator==(const control_bundle&, const control_bundle&) = default;
};

/// Tombstones must be packed (placement/tombstones.hpp).
[[nodiscard]] std::string encode_bundle(const control_bundle& bundle);

/// Returns nothing if the bytes are malformed, or hold more than `items_max` items.
[[nodiscard]] std::optional<control_bundle> decode_bundle(std::string_view bytes);

} // namespace caf_gossip::detail
