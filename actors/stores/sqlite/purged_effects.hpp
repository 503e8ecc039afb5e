/// Erases what the tables for groups hold of the entities whose tombstones a purge is about to
/// remove: items, parked messages, and the responses in receipts. Internal to `sqlite_store`.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "actors/stores/sqlite/connection.hpp"
#include "actors/stores/sqlite/tombstones.hpp"
#include "caf_gossip/group_support.hpp"

namespace caf_gossip::sqlite_impl {

/// A tombstone has only the hash of its key, so this walks the keys of each table.
class purged_effects {
public:
  /// A message that is younger than `grace` was sent after the deletion, and stays.
  purged_effects(connection& database, std::string_view type, std::chrono::milliseconds grace)
      : database_(database),
        type_(type),
        sent_until_(database.time_of_day().time_since_epoch() / std::chrono::milliseconds{1}
                    - grace.count()) {}

  [[nodiscard]] bool is_done() const { return table_ == tables.size(); }
  [[nodiscard]] std::size_t discarded_messages() const { return discarded_; }

  /// Must be inside a transaction. The tables must exist.
  result<void> purge_page() {
    result<void> done;
    for (rows_left_ = page_rows; done && rows_left_ > 0 && !is_done(); --rows_left_)
      done = purge_next_key();
    return done;
  }

private:
  static constexpr std::int64_t page_rows = 1024;

  struct table_statements {
    const char* next_key;
    /// Gets the type, the key, `sent_until_` and a limit.
    const char* erase;
    bool has_hashes;
  };

  /// The inbox is first.
  static constexpr std::array<table_statements, 3> tables{{
      {"SELECT min(key) FROM caf_gossip_inbox WHERE type = ?1 AND key >= ?2",
       "DELETE FROM caf_gossip_inbox WHERE rowid IN (SELECT rowid FROM caf_gossip_inbox WHERE type "
       "= ?1 AND key = ?2 AND mark = 3 AND sent_at <= ?3 LIMIT ?4)",
       false},
      {"SELECT min(key) FROM caf_gossip_items WHERE type = ?1 AND key >= ?2",
       "DELETE FROM caf_gossip_items WHERE rowid IN (SELECT rowid FROM caf_gossip_items WHERE type "
       "= ?1 AND key = ?2 LIMIT ?4)",
       false},
      {"SELECT min(key_hash) FROM caf_gossip_receipts WHERE type = ?1 AND key_hash >= ?2",
       "UPDATE caf_gossip_receipts SET value = x'' WHERE rowid IN (SELECT rowid FROM "
       "caf_gossip_receipts WHERE type = ?1 AND key_hash = ?2 AND length(value) > 0 LIMIT ?4)",
       true},
  }};

  result<void> purge_next_key() {
    const auto& table = tables[table_];
    const auto next = database_.query(table.next_key, {type_, first_key_after(after_)});
    if (!next || next->front().is_null) {
      ++table_;
      after_.reset();
      return next.map([](const row&) {});
    }
    const auto& key = next->front().bytes;
    const auto previous = std::exchange(after_, key);
    const auto is_due =
        tombstones{database_, type_}.is_due(table.has_hashes ? key : detail::key_hash(key));
    if (!is_due.value_or(false))
      return is_due.map([](bool) {});
    return database_.execute(table.erase, {type_, key, sent_until_, rows_left_}).map([&] {
      discarded_ += table_ == 0 ? static_cast<std::size_t>(database_.changes()) : 0;
      rows_left_ -= database_.changes();
      if (rows_left_ == 0) // The key may have more rows.
        after_ = previous;
    });
  }

  connection& database_;
  const std::string_view type_;
  const std::int64_t sent_until_;
  std::size_t table_ = 0;
  std::optional<std::string> after_;
  std::int64_t rows_left_ = 0;
  std::size_t discarded_ = 0;
};

} // namespace caf_gossip::sqlite_impl
