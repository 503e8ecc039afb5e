/// How the rows of entity types become the batches of their store.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "caf_gossip/entities/turn_effects.hpp"

namespace caf_gossip::detail {

/// A store has at most one call in flight for each lane. Rows whose last operation has failed have
/// lanes of their own, so that they delay no others.
enum class store_lane : std::uint8_t {
  load,
  /// Reads only the tags.
  check,
  write,
  load_retry,
  check_retry,
  write_retry,
  /// All attempts of the groups with so many effects that they would delay the other writes.
  bulk,
  poll,
  /// Tests whether this host can use the store.
  probe,
  /// Any other call. It does not overlap with a write.
  job,
  /// A job that may overlap with writes.
  background_job,
  /// An `effect_query` for receipts, one for inboxes, and one in the background.
  receipt,
  lookup,
  scan,
  /// The reads and the writes of a transaction coordinator, which sizes and retries them itself.
  round,
  commit,
  /// The writes of call queues, which read in `round`. A coordinator writes the same rows, so the
  /// two cannot share a call.
  respond,
};

inline constexpr std::size_t row_operation_count = 3;
inline constexpr std::size_t row_lane_count = 2 * row_operation_count + 1;
inline constexpr std::size_t store_lane_count = static_cast<std::size_t>(store_lane::respond) + 1;

[[nodiscard]] constexpr std::size_t index_of(store_lane lane) {
  return static_cast<std::size_t>(lane);
}
[[nodiscard]] constexpr bool has_rows(store_lane lane) {
  return index_of(lane) < row_lane_count;
}
[[nodiscard]] constexpr bool has_jobs(store_lane lane) {
  return lane == store_lane::job || lane == store_lane::background_job;
}
[[nodiscard]] constexpr bool has_query(store_lane lane) {
  return lane == store_lane::receipt || lane == store_lane::lookup || lane == store_lane::scan;
}
[[nodiscard]] constexpr bool has_transactions(store_lane lane) {
  return lane == store_lane::round || lane == store_lane::commit || lane == store_lane::respond;
}
[[nodiscard]] constexpr bool is_retry(store_lane lane) {
  return lane >= store_lane::load_retry && lane <= store_lane::write_retry;
}
/// Returns `load`, `check` or `write` for a lane of rows, and any other lane itself.
[[nodiscard]] constexpr store_lane first_attempts_of(store_lane lane) {
  if (lane == store_lane::bulk)
    return store_lane::write;
  return is_retry(lane) ? static_cast<store_lane>(index_of(lane) - row_operation_count) : lane;
}
[[nodiscard]] constexpr store_lane retries_of(store_lane lane) {
  if (lane == store_lane::bulk)
    return lane;
  return static_cast<store_lane>(index_of(first_attempts_of(lane)) + row_operation_count);
}

struct batch_size {
  std::size_t rows = 0;
  std::size_t bytes = 0;
  /// The rows and their effects.
  std::size_t work = rows;

  [[nodiscard]] bool reaches(batch_size limit) const {
    return rows >= limit.rows || bytes >= limit.bytes || work >= limit.work;
  }
};

/// The items of the loaded rows that have some, by key.
using loaded_items = std::map<std::string, item_map>;

} // namespace caf_gossip::detail
