/// An operator's access to the durable messages and counters of a built-in store.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/commit_group.hpp"

namespace caf_gossip::detail {

struct inbox_position {
  std::string key;
  std::int64_t position = std::numeric_limits<std::int64_t>::min();
};

/// Selects messages in the store's order of receivers, and then by position.
struct inbox_range {
  std::string type;
  std::optional<inbox_position> after{};
  /// Only the receiver of `after`.
  bool is_one_inbox = false;
  bool selects_parked = true;
  bool selects_waiting = true;
  /// At least 1. A page ends with the message that reaches a limit.
  inbox_limits limits{1000, std::size_t{4} << 20U};
  /// Bounds the rows that one call examines, also those that it does not select. At least 1.
  std::size_t examined_max = 2000;
};

struct inbox_row {
  /// Of the receiver.
  std::string key;
  inbox_id id{};
  row_id sender{};
  std::string payload{};
  bool is_parked = false;
  std::optional<std::int64_t> age_ms{};
  std::uint32_t attempts = 0;
  std::string last_error{};
  /// As in `inbox_message`.
  std::int64_t sent_at = 0;

  /// As in `inbox_message`.
  [[nodiscard]] bool has_failed() const { return !last_error.empty(); }
};

/// Both times are milliseconds of the database's clock. A `sent_at` of 0 is unknown.
[[nodiscard]] inline std::optional<std::int64_t> message_age(std::int64_t sent_at,
                                                             std::int64_t now) {
  return sent_at == 0 ? std::nullopt : std::optional{std::max<std::int64_t>(now - sent_at, 0)};
}

struct inbox_rows {
  std::vector<inbox_row> rows{};
  /// Nothing at the end of the range.
  std::optional<inbox_position> next{};
  std::size_t bytes = 0;

  /// Takes a row that is number `examined` in the range. The page is complete once `next` is set.
  void add(const inbox_range& range, std::size_t examined, inbox_row row) {
    inbox_position position{row.key, row.id.position};
    if (row.is_parked ? range.selects_parked : range.selects_waiting)
      bytes += rows.emplace_back(std::move(row)).payload.size();
    if (examined >= range.examined_max || rows.size() >= range.limits.messages
        || bytes >= range.limits.bytes)
      next = std::move(position);
  }
};

struct inbox_edit {
  /// The statements contain these numbers.
  enum class action : std::uint8_t {
    /// Removes the mark, and resets the attempts.
    retry = 0,
    discard = 1,
    /// These move the message to its sender's inbox, with the payload of `row`.
    send_back = 2,
    park_at_sender = 3,
  };

  inbox_row row;
  action change = action::retry;
  /// Leaves the message alone unless it is still parked.
  bool needs_parked = false;

  [[nodiscard]] bool goes_back() const { return change >= action::send_back; }
  [[nodiscard]] std::string_view error_at_sender() const {
    return change == action::park_at_sender ? "returned by a deletion, but this entity is deleted "
                                              "too; a retry creates the entity"
                                            : "";
  }
};

/// Records that an operator has deleted an entity whose messages may still return. It is stored as
/// a receipt that never expires, so earlier releases keep it, and `gossip_store` copies it.
struct deletion_marker {
  /// No request has this id.
  static constexpr std::string_view receipt_id = "!deleted";
  static constexpr std::int64_t first_version = std::int64_t{1} << 62U;
  /// Messages that a deletion examines to prove that it needs no marker.
  static constexpr std::int64_t examined_max = 2000;
  /// Markers for which a purge reads all messages once.
  static constexpr std::int64_t page_size = 8192;

  /// The receipt's expiry. The first deletion adds its time, and each further deletion 1.
  std::int64_t version = first_version;
  std::string key_hash{};

  /// Comparable to `inbox_row::sent_at`.
  [[nodiscard]] std::int64_t deleted_at() const { return version - first_version; }
};

/// Entries that a store has dropped from its full in-memory tables.
struct store_evictions {
  std::uint64_t deadlines = 0;
  std::uint64_t inbox_floors = 0;
};

/// Thread-safe. It must not outlive its store. The cost of a call does not grow with the backlog,
/// and no call creates the tables for groups.
class inbox_admin {
public:
  virtual ~inbox_admin() = default;

  /// Does not call the database.
  [[nodiscard]] virtual store_evictions evictions() const { return {}; }

  /// Returns up to `limit` entity types that have messages.
  virtual expected<std::vector<std::string>> list_types(const std::set<std::string>& excluded,
                                                        std::size_t limit) = 0;
  /// Returns all types that a host has registered, sorted, and without their former names.
  virtual expected<std::vector<std::string>> list_entity_types() = 0;

  virtual expected<inbox_rows> read(const inbox_range& range) = 0;

  /// Applies the edits durably, in one transaction and in their order. Returns for each edit
  /// whether it has found its message. A commit that consumes a removed message conflicts.
  virtual expected<std::vector<bool>> edit(const std::string& type,
                                           std::span<const inbox_edit> edits) = 0;

  /// Stores a marker, unless the database provably holds no message from the entity.
  virtual expected<void> add_marker(const row_id& entity) = 0;
  /// Returns one page, by version and hash.
  virtual expected<std::vector<deletion_marker>> list_markers(const std::string& type,
                                                              const deletion_marker& after) = 0;
  /// Skips a marker whose version has changed.
  virtual expected<void> remove_markers(const std::string& type,
                                        std::span<const deletion_marker> markers) = 0;
};

} // namespace caf_gossip::detail
