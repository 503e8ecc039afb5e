/// The keys of the key/value plane: which are allowed, and how the store names the entries of a
/// map.
///
/// An entry of a map is an entry like any other. Its stored key consists of the key of the map, a
/// separator that no key may contain, and the key within the map. So all entries of a map lie
/// together.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/state/event.hpp"

namespace caf_gossip {

/// The counts of actors per kind that every member publishes; see member_heartbeat.hpp.
inline constexpr std::string_view heartbeat_key = "heartbeat";

/// A member publishes this key when it leaves on purpose.
inline constexpr std::string_view gracefully_left_key = "gracefully_left";

/// A member publishes its actors in this map. Only the directory of actors writes it.
inline constexpr std::string_view actors_key = "caf.actors";

/// Users cannot write the keys with this prefix.
inline constexpr std::string_view library_key_prefix = "caf.";

/// ASCII "unit separator".
inline constexpr char map_separator = '\x1f';

/// Tells whether only the gossiper itself writes a key: its heartbeat or its leave.
[[nodiscard]] bool is_reserved_key(std::string_view key);

/// Tells whether a stored key is neither reserved nor of the library.
[[nodiscard]] inline bool is_user_entry(std::string_view stored) {
  return !is_reserved_key(stored) && !stored.starts_with(library_key_prefix);
}

/// Errors: invalid_argument unless `key` has 1 to `key_bytes_max` bytes, no control characters,
/// and is neither reserved nor `actors_key`.
[[nodiscard]] expected<void> check_key(std::string_view key);

/// The same for a map's key and a key within it, which together have one byte less. A key within a
/// map may be named like a reserved key.
[[nodiscard]] expected<void> check_map_key(std::string_view key, std::string_view map_key);

/// Tells whether this library could have written a key that came from another member: a key, a
/// reserved key, or an entry of a map under a key that is not reserved.
[[nodiscard]] bool is_wire_key(std::string_view key);

/// Returns the key under which the store has an entry of a map.
[[nodiscard]] std::string map_entry_key(std::string_view key, std::string_view map_key);

/// Returns the key under which the store has the entry that an update is about.
[[nodiscard]] std::string stored_key_of(const gossip_update& what);

/// Returns the key under which the store has a plain value. Errors: those of check_key.
[[nodiscard]] expected<std::string> to_stored_key(std::string_view key);
/// The same for an entry of a map. Errors: those of check_map_key.
[[nodiscard]] expected<std::string> to_stored_key(std::string_view key, std::string_view map_key);

/// For the result of `to_stored_key`. Errors: invalid_argument for `library_key_prefix`.
[[nodiscard]] expected<std::string> require_user_key(std::string stored);

/// Tells whether a stored key belongs to the map under `key`.
[[nodiscard]] bool is_entry_of(std::string_view stored, std::string_view key);

/// Tells whether a stored key is `key` or belongs to its map, or else begins with the prefix `key`.
[[nodiscard]] inline bool is_under(std::string_view stored, std::string_view key, bool is_prefix) {
  return is_prefix ? stored.starts_with(key) : stored == key || is_entry_of(stored, key);
}

/// A stored key in the form that users know.
struct split_key {
  std::string_view key;
  /// Nothing for a plain value.
  std::optional<std::string_view> map_key;
};

/// Splits at the first separator. The views point into `stored`.
[[nodiscard]] split_key split(std::string_view stored);

namespace detail {

/// Under `actors_key`, the map key of a shard region starts with this.
inline constexpr char region_key_mark = 'e';

/// Does the entry describe an entity host? See direct_broadcast.hpp.
[[nodiscard]] bool is_host_entry(std::string_view stored_key);

} // namespace detail

} // namespace caf_gossip
