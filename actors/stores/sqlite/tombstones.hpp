/// The tombstones of a type with erasure in an SQLite file. Internal to `sqlite_store`. Docs:
/// internals/decisions/0058-purges-advance-an-epoch.md.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/stores/sqlite/connection.hpp"
#include "caf_gossip/detail/group_support.hpp"
#include "caf_gossip/entities/erasure/erasure_search.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip::sqlite_impl {

/// A key without a state, of a type with erasure.
struct erased_key {
  std::uint64_t epoch = 0;
  /// `no_row` without a tombstone.
  write_tag tag = no_row;
  /// The epoch from which the tombstone loads like an absent key; 0 until a purge has seen it.
  std::uint64_t stamp = 0;

  [[nodiscard]] write_tag loaded_tag() const {
    const bool is_absent = tag == no_row || (stamp != 0 && stamp <= epoch);
    return is_absent && epoch != 0 ? detail::first_epoch_tag + epoch : tag;
  }

  [[nodiscard]] bool accepts(write_tag expected_tag) const {
    if (expected_tag != no_row && !detail::is_epoch_tag(expected_tag))
      return expected_tag == tag;
    const auto loaded_in = expected_tag == no_row ? 0 : expected_tag - detail::first_epoch_tag;
    return tag == no_row ? loaded_in == epoch || loaded_in + 1 == epoch
                         : stamp != 0 && stamp <= loaded_in;
  }
};

/// All calls must be inside a transaction. The epoch and the time of the last purge are a row of
/// `caf_gossip_leases`, because each file has that table.
class tombstones {
public:
  /// A page holds the write lock for some milliseconds.
  static constexpr std::int64_t page_rows = 1024;

  /// How far the stamping has come.
  struct cursor {
    std::optional<std::string> after_key{};
    bool is_done = false;
  };

  tombstones(connection& database, std::string_view type) : database_(database), type_(type) {}

  /// The file must be in UTF-8.
  result<void> enable() {
    return database_.execute_script(create_sql).and_then([&] {
      return database_.execute("INSERT OR IGNORE INTO caf_gossip_leases VALUES (?, x'', 0, 0)",
                               {epoch_name()});
    });
  }

  /// The calls below need it.
  result<bool> is_enabled() {
    return database_.has_row("SELECT 1 FROM caf_gossip_leases WHERE name = ?", {epoch_name()});
  }

  result<void> read(std::string_view key, erased_key& erased) {
    return database_
        .query("SELECT tag, stamp FROM caf_gossip_tombstones WHERE type = ?1 AND key_hash = ?2",
               {type_, detail::key_hash(key)})
        .map([&](const row& found) {
          if (!found.empty())
            erased = {erased.epoch, static_cast<write_tag>(found[0].integer),
                      static_cast<std::uint64_t>(found[1].integer)};
        });
  }

  /// Replaces the key's tag row by a tombstone.
  result<void> add(std::string_view key, write_tag tag) {
    return database_
        .execute("DELETE FROM caf_gossip_tags WHERE kind = CAST(?1 AS TEXT) AND key = ?2",
                 {type_, key})
        .and_then([&] {
          return database_.execute("REPLACE INTO caf_gossip_tombstones VALUES (?1, ?2, ?3, 0)",
                                   {type_, detail::key_hash(key), static_cast<std::int64_t>(tag)});
        });
  }

  result<void> remove(std::string_view key) {
    return database_.execute(remove_sql, {type_, detail::key_hash(key)});
  }

  /// Leaves `epoch` unchanged if it is too early.
  result<void> advance_epoch(std::chrono::milliseconds grace, std::int64_t& epoch) {
    return database_
        .query("UPDATE caf_gossip_leases SET token = token + 1, expires_us = ?2 WHERE name = ?1 "
               "AND (?2 - expires_us) / 1000 >= ?3 RETURNING token",
               {epoch_name(), now_us(), std::int64_t{grace.count()}})
        .map([&](const row& advanced) { epoch = advanced.empty() ? epoch : advanced[0].integer; });
  }

  result<detail::row_status> status_of(std::string_view key, std::int64_t epoch) {
    return database_.query(status_sql, {type_, key, detail::key_hash(key), epoch})
        .map([](const row& found) { return static_cast<detail::row_status>(found[0].integer); });
  }

  result<bool> is_due(std::string_view key_hash) {
    return database_.has_row("SELECT 1 FROM caf_gossip_tombstones, caf_gossip_leases WHERE type = "
                             "?1 AND key_hash = ?2 AND name = ?3 AND stamp > 0 AND stamp < token",
                             {type_, key_hash, epoch_name()});
  }

  result<void> stamp_page(cursor& position) {
    const auto epoch = extend_purge();
    position.is_done = true;
    if (!epoch || epoch->empty())
      return epoch.map([](const row&) {});
    return erase_earlier_keys(position)
        .and_then([&] {
          return database_.execute(stamp_sql, {type_, (*epoch)[0].integer, page_rows});
        })
        .map([&] { position.is_done = position.is_done && database_.changes() < page_rows; });
  }

  /// Appends the hash of each tombstone, and whether it is due in `epoch`.
  result<void> list_page(std::string_view after_hash, std::int64_t epoch, std::vector<row>& page) {
    return extend_purge().and_then([&](const row&) {
      return database_.scan(list_sql, {type_, after_hash, epoch, page_rows}, [&](row&& found) {
        page.push_back(std::move(found));
        return true;
      });
    });
  }

  /// Returns false if the entity has a receipt.
  result<bool> remove_due(std::string_view key_hash, bool has_receipt_table) {
    return database_
        .execute(has_receipt_table ? remove_without_receipts_sql : remove_sql, {type_, key_hash})
        .map([&] { return database_.changes() == 1; });
  }

private:
  /// Earlier releases would take an erased key for one that was never written. `entity_rows` passes
  /// the triggers by adding a tag row with the tag 0 first.
  static constexpr const char* create_sql = R"(
CREATE TABLE IF NOT EXISTS caf_gossip_tombstones (
  type BLOB NOT NULL, key_hash BLOB NOT NULL, tag INTEGER NOT NULL, stamp INTEGER NOT NULL,
  PRIMARY KEY (type, key_hash)) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS caf_gossip_tombstones_by_stamp ON caf_gossip_tombstones (type, stamp);
CREATE TRIGGER IF NOT EXISTS caf_gossip_guard_tags BEFORE INSERT ON caf_gossip_tags
WHEN NEW.tag != 0 AND NOT EXISTS (SELECT 1 FROM caf_gossip_tags WHERE kind = NEW.kind AND key = NEW.key) BEGIN
  SELECT RAISE(ABORT, 'erasure needs a caf_gossip newer than 0.4.0') FROM caf_gossip_leases
  WHERE name = CAST('caf.epoch' || char(9) || NEW.kind AS BLOB);
END;
CREATE TRIGGER IF NOT EXISTS caf_gossip_guard_entities BEFORE INSERT ON caf_gossip_entities
WHEN NOT EXISTS (SELECT 1 FROM caf_gossip_tags WHERE kind = NEW.kind AND key = NEW.key) BEGIN
  SELECT RAISE(ABORT, 'erasure needs a caf_gossip newer than 0.4.0') FROM caf_gossip_leases
  WHERE name = CAST('caf.epoch' || char(9) || NEW.kind AS BLOB);
END;
)";
  static constexpr const char* stamp_sql = R"(
UPDATE caf_gossip_tombstones SET stamp = ?2 + 1 WHERE type = ?1 AND key_hash IN (
  SELECT key_hash FROM caf_gossip_tombstones WHERE type = ?1 AND stamp = 0 LIMIT ?3))";
  static constexpr const char* list_sql = R"(
SELECT key_hash, stamp > 0 AND stamp < ?3 FROM caf_gossip_tombstones
WHERE type = ?1 AND key_hash > ?2 ORDER BY key_hash LIMIT ?4)";
  static constexpr const char* remove_sql =
      "DELETE FROM caf_gossip_tombstones WHERE type = ?1 AND key_hash = ?2";
  static constexpr const char* remove_without_receipts_sql = R"(
DELETE FROM caf_gossip_tombstones WHERE type = ?1 AND key_hash = ?2
  AND NOT EXISTS (SELECT 1 FROM caf_gossip_receipts WHERE type = ?1 AND key_hash = ?2))";
  /// A tag without a state is a tombstone from before `enable`.
  static constexpr const char* status_sql = R"(
SELECT coalesce(
  (SELECT 1 FROM caf_gossip_entities WHERE kind = CAST(?1 AS TEXT) AND key = ?2),
  (SELECT iif(length(header) = 0, 2, 1) FROM caf_gossip_tags WHERE kind = CAST(?1 AS TEXT) AND key = ?2),
  (SELECT iif(stamp BETWEEN 1 AND ?4, 3, 2) FROM caf_gossip_tombstones WHERE type = ?1 AND key_hash = ?3),
  0))";
  static constexpr const char* tags_sql = R"(
SELECT key, tag, length(header) = 0
  AND NOT EXISTS (SELECT 1 FROM caf_gossip_entities WHERE kind = t.kind AND key = t.key)
  AND NOT EXISTS (SELECT 1 FROM caf_gossip_wakeups WHERE kind = t.kind AND key = t.key)
FROM caf_gossip_tags t WHERE kind = CAST(?1 AS TEXT) AND key >= ?2 ORDER BY key LIMIT ?3)";

  [[nodiscard]] std::int64_t now_us() const {
    const auto now = database_.time_of_day().time_since_epoch();
    return std::chrono::floor<std::chrono::microseconds>(now).count();
  }

  [[nodiscard]] std::string epoch_name() const { return "caf.epoch\t" + std::string{type_}; }

  /// The next grace period starts now. Returns the present epoch.
  result<row> extend_purge() {
    return database_.query(
        "UPDATE caf_gossip_leases SET expires_us = ?2 WHERE name = ?1 RETURNING token",
        {epoch_name(), now_us()});
  }

  /// Finds the tombstones from before `enable` in the next page of tags.
  result<void> erase_earlier_keys(cursor& position) {
    std::vector<row> page;
    auto done = database_.scan(tags_sql, {type_, first_key_after(position.after_key), page_rows},
                               [&](row&& found) {
                                 page.push_back(std::move(found));
                                 return true;
                               });
    for (const auto& found : page)
      if (done && found[2].integer != 0)
        done = add(found[0].bytes, static_cast<write_tag>(found[1].integer));
    if (!page.empty())
      position.after_key = page.back()[0].bytes;
    position.is_done = std::cmp_less(page.size(), page_rows);
    return done;
  }

  connection& database_;
  std::string_view type_;
};

} // namespace caf_gossip::sqlite_impl
