/// The values that a `conditional_store` reads and writes.
#pragma once

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>

namespace caf_gossip {

/// Identifies one write, like an ETag. The library chooses tags at random and never uses a tag for
/// two different states. A store only compares tags for equality, and must keep all 64 bits.
using write_tag = std::uint64_t;

/// The tag of a key that has never been written.
inline constexpr write_tag no_row = 0;

/// The tags between `no_row` and this one belong to rows that were written without a condition.
/// Only `sqlite_store` has such rows. Writes have this tag or a higher one.
inline constexpr write_tag first_write_tag = write_tag{1} << 62U;

namespace detail {

/// Hosts derive the higher tags from the row's previous tag. Imports choose a tag up to this one.
inline constexpr write_tag last_unordered_tag = (write_tag{1} << 63U) - 1;

/// After a type's n-th purge, its keys without a row load with this tag plus n instead of `no_row`.
inline constexpr write_tag first_epoch_tag = write_tag{0xE} << 60U;

[[nodiscard]] constexpr bool is_epoch_tag(write_tag tag) {
  return tag >> 32U == first_epoch_tag >> 32U;
}

/// Which cluster fires the reminders of an entity type.
struct type_claim {
  /// The cluster whose claim has not expired.
  std::string holder;
  /// The cluster that was last refused, if that was within its term and it is not `holder`;
  /// otherwise empty. A refused cluster finds its own name here.
  std::string rival;
  /// Bytes that change with each renewal of the holder's claim.
  std::string expiry{};

  friend bool operator==(const type_claim&, const type_claim&) = default;
};

} // namespace detail

/// Returns the tag of a row that was written without a condition. It follows from the state, so an
/// unconditional write changes it too (FNV-1a).
[[nodiscard]] constexpr write_tag unfenced_tag(std::string_view state) {
  std::uint64_t hash = 0xcbf29ce484222325U;
  for (const char byte : state)
    hash = (hash ^ static_cast<unsigned char>(byte)) * 0x100000001b3U;
  return 1 + hash % (first_write_tag - 1);
}

/// The row of one entity. An empty state with a tag other than `no_row` is a tombstone.
struct stored_state {
  std::string state;
  write_tag tag = no_row;

  friend bool operator==(const stored_state&, const stored_state&) = default;
};

/// When an entity has to be activated without a message: milliseconds since the Unix epoch.
using wake_time = std::int64_t;

inline constexpr wake_time no_wake = std::numeric_limits<wake_time>::max();

/// The times from the first of these up to the second mean that the entity has to be activated
/// whenever its shard gets a new owner. A store treats them like all others.
inline constexpr wake_time wake_on_adoption = 0;
inline constexpr wake_time first_reminder_time = wake_time{1} << 32U;

/// A compare-and-set on the row of one entity.
struct store_write {
  /// The entity id as bytes. It may be empty, long, and contain any byte.
  std::string key;
  /// An empty state deletes the entity: the row stays as a tombstone with the new tag.
  std::string state;
  /// The write applies only if the row has this tag.
  write_tag expected_tag = no_row;
  /// The row's tag after the write. Never `no_row`.
  write_tag tag = no_row;
  /// The shard of the key, below 4096.
  std::uint16_t shard = 0;
  /// Is stored with the state, for `load_wakeups`.
  wake_time wake_at = no_wake;

  friend bool operator==(const store_write&, const store_write&) = default;
};

enum class write_status : std::uint8_t {
  /// The row durably has the write's tag, through this call or an earlier attempt.
  done,
  /// The row has neither the expected tag nor the write's tag. Nothing was written.
  conflict,
  /// The store does not accept this key or state, and a retry would fail too. Nothing was written.
  refused,
  /// The write may have been committed, may be committed later, or never. It is safe to retry.
  unknown,
};

struct write_result {
  write_status status = write_status::unknown;
  /// The cause of `refused` and `unknown`, for logs and error messages.
  std::string reason{};

  friend bool operator==(const write_result&, const write_result&) = default;
};

/// A row that has a wake time.
struct wakeup {
  wake_time wake_at = wake_on_adoption;
  std::string key;

  friend bool operator==(const wakeup&, const wakeup&) = default;
};

/// Selects one page of the rows that have a wake time. The order is by wake time, and within equal
/// times any order of the keys that is the same for all calls.
struct wakeup_query {
  /// Only rows of these shards.
  std::bitset<4096> shards;
  /// The range of wake times, both inclusive.
  wake_time from = wake_on_adoption;
  wake_time until = wake_on_adoption;
  /// If set, rows with the time `from` must follow this key: the last one of the previous page.
  std::optional<std::string> after_key{};
  std::size_t limit = 0;
};

} // namespace caf_gossip
