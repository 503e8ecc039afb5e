/// What each kind of table reads, writes, merges and sweeps. The replica decides when.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/tables/table_state.hpp"

namespace caf_gossip::data {

/// A key as a reader sees it.
struct entry {
  std::string key;
  /// In a map.
  std::string value;
  type_tag type = 0;
  std::uint64_t version = 0;
  /// In a set.
  unix_time expiry{};
  /// In counters.
  std::uint64_t total = 0;

  friend bool operator==(const entry&, const entry&) = default;
};

/// A part of a listing, in no useful order.
struct entry_page {
  std::vector<entry> entries;
  /// `scan_end` after the last page.
  scan_cursor next = scan_end;
};

/// Narrows a page of a listing.
struct entry_filter {
  std::string_view prefix{};
  /// The page ends with the hash bucket that reaches this number, so it may have a few more.
  std::size_t entries_max = SIZE_MAX;
};

/// A page of a listing or a subscription ends with the key that reaches this footprint.
inline constexpr std::size_t entry_page_bytes = std::size_t{256} << 10U;

/// Returns milliseconds since 1970, within the bounds of a stamp.
[[nodiscard]] std::uint64_t to_stamp(unix_time time);

/// What all replicas of a table are known to have passed. Only that may be forgotten.
struct settled_writes {
  /// Has each replica seen this write, and has this replica all that they wrote before?
  std::function<bool(dot)> covers;
  /// No replica will write at an earlier time of day, and this replica has all earlier writes.
  unix_time wall{};
};

// -- reads ----------------------------------------------------------------------------------------

[[nodiscard]] bool has_element(const table_state& state, std::string_view key, unix_time wall);
/// Saturates at the highest number.
[[nodiscard]] std::uint64_t total_of(const table_state& state, std::string_view key,
                                     unix_time wall);
[[nodiscard]] std::optional<entry> find_entry(const table_state& state, std::string_view key,
                                              unix_time wall);
[[nodiscard]] entry_page list_entries(const table_state& state, scan_cursor from, unix_time wall,
                                      const entry_filter& filter = {});

// -- writes ---------------------------------------------------------------------------------------
// Errors: invalid_argument, limit_reached. Nothing has changed then.

/// Writes a tombstone if there is no value. Also fails with invalid_state if a value would replace
/// a value of another type.
[[nodiscard]] expected<void> write_value(table_state& state, std::string_view key,
                                         std::optional<std::string_view> value, type_tag type,
                                         unix_time wall);
[[nodiscard]] expected<void> write_element(table_state& state, std::string_view key,
                                           unix_time expiry, unix_time wall);
/// May also fold the key's older cells, even if it fails. Only then does it call `settled`.
[[nodiscard]] expected<void> write_increment(table_state& state, std::string_view key,
                                             std::uint64_t amount, std::optional<unix_time> expiry,
                                             unix_time wall, std::size_t replicas,
                                             const std::function<settled_writes()>& settled);

// -- replication ----------------------------------------------------------------------------------

/// Returns the rows that `item` competes with or, if it is a base, folds.
[[nodiscard]] std::vector<const stored_row*> displaced_by(const table_state& state,
                                                          const row& item);

/// Merges a row that the vector does not cover.
void merge_row(table_state& state, const row& item);

/// Prunes tombstones, drops expired rows and folds counters, in one of `rounds_per_sweep` parts of
/// the table. Without a trusted `wall` it only prunes.
void sweep(table_state& state, unsigned part, std::optional<unix_time> wall,
           const settled_writes& settled);

} // namespace caf_gossip::data
