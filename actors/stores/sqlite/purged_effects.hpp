/// Erases what the tables for groups hold of the entities whose tombstones are due: items, the
/// receipts that are `kept_until_purge`, and the responses in the other receipts, which it counts.
/// Internal to `sqlite_store`.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "actors/stores/sql/erasure_tables.hpp"
#include "actors/stores/sqlite/connection.hpp"
#include "actors/stores/sqlite/tombstones.hpp"
#include "caf_gossip/detail/group_support.hpp"
#include "caf_gossip/entities/receipt_hold.hpp"

namespace caf_gossip::sqlite_impl {

/// A tombstone has only the hash of its key, so this walks the keys of each table.
class purged_effects {
public:
  using hash_filter = detail::erasure_tables::hash_filter;

  purged_effects(connection& database, std::string_view type) : database_(database), type_(type) {}

  [[nodiscard]] bool is_done() const { return table_ == tables.size(); }

  /// Must be inside a transaction. The tables must exist.
  result<void> purge_page(const hash_filter& may_remove, std::size_t& receipts) {
    result<void> done;
    for (rows_left_ = tombstones::page_rows; done && rows_left_ > 0 && !is_done(); --rows_left_)
      done = purge_next_key(may_remove, receipts);
    return done;
  }

private:
  struct table_statements {
    const char* next_key;
    /// Gets the type, the key and a limit.
    const char* erase_or_count;
    bool has_hashes;
    bool counts;
    /// The statement also gets `kept_until_purge` and the time. It skips the entities that other
    /// rows name, because an open call may be repeated.
    bool ends_keys;
  };

  static constexpr std::array<table_statements, 4> tables{{
      {"SELECT min(key) FROM caf_gossip_items WHERE type = ?1 AND key >= ?2",
       "DELETE FROM caf_gossip_items WHERE rowid IN (SELECT rowid FROM caf_gossip_items WHERE type "
       "= ?1 AND key = ?2 LIMIT ?3)",
       false, false, false},
      {"SELECT min(key_hash) FROM caf_gossip_receipts WHERE type = ?1 AND key_hash >= ?2",
       "DELETE FROM caf_gossip_receipts WHERE rowid IN (SELECT rowid FROM caf_gossip_receipts "
       "WHERE type = ?1 AND key_hash = ?2 AND expires_at BETWEEN ?4 AND ?4 + ?5 LIMIT ?3)",
       true, false, true},
      {"SELECT min(key_hash) FROM caf_gossip_receipts WHERE type = ?1 AND key_hash >= ?2",
       "UPDATE caf_gossip_receipts SET value = x'' WHERE rowid IN (SELECT rowid FROM "
       "caf_gossip_receipts WHERE type = ?1 AND key_hash = ?2 AND length(value) > 0 LIMIT ?3)",
       true, false, false},
      {"SELECT min(key_hash) FROM caf_gossip_receipts WHERE type = ?1 AND key_hash >= ?2",
       "SELECT count(*) FROM (SELECT 1 FROM caf_gossip_receipts WHERE type = ?1 AND key_hash = ?2 "
       "LIMIT ?3)",
       true, true, false},
  }};

  result<void> purge_next_key(const hash_filter& may_remove, std::size_t& receipts) {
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
    if (!is_due.value_or(false) || (table.ends_keys && !may_remove(key)))
      return is_due.map([](bool) {});
    if (table.counts)
      return database_.query(table.erase_or_count, {type_, key, rows_left_})
          .map([&](const row& count) {
            receipts += static_cast<std::size_t>(count.front().integer);
            rows_left_ -= count.front().integer;
          });
    const auto erased = table.ends_keys
                            ? database_.execute(table.erase_or_count,
                                                {type_, key, rows_left_, detail::kept_until_purge,
                                                 database_.now_ms()})
                            : database_.execute(table.erase_or_count, {type_, key, rows_left_});
    return erased.map([&] {
      rows_left_ -= database_.changes();
      if (rows_left_ == 0) // The key may have more rows.
        after_ = previous;
    });
  }

  connection& database_;
  const std::string_view type_;
  std::size_t table_ = 0;
  std::optional<std::string> after_;
  std::int64_t rows_left_ = 0;
};

} // namespace caf_gossip::sqlite_impl
