/// The receipts, inboxes and items in an SQLite file. Internal to `sqlite_store`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include <sqlite3.h>
#include <tl/expected.hpp>

#include "actors/stores/sqlite/connection.hpp"
#include "caf_gossip/detail/group_support.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/receipt_hold.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip::sqlite_impl {

/// All calls must be inside a transaction. In all statements ?1 is the type and ?2 the key.
/// Receipts outlive their entity, so they have only the hash of its key.
class effect_tables {
public:
  explicit effect_tables(connection& database) : database_(database) {}

  /// Fails if they have an unknown format.
  result<bool> exist() {
    const auto has_meta =
        database_.has_row("SELECT 1 FROM sqlite_master WHERE name = 'caf_gossip_group_meta'");
    if (!has_meta || !*has_meta)
      return has_meta.map([](bool) { return false; });
    return database_.query("SELECT max(format) FROM caf_gossip_group_meta")
        .and_then([](const row& meta) -> result<bool> {
          if (meta[0].integer == detail::group_format)
            return true;
          return tl::unexpected<failure>{
              failure{SQLITE_ERROR, detail::group_format_error(meta[0].integer)}};
        });
  }

  /// They exist and need no migration.
  result<bool> are_current() {
    return exist().and_then([&](bool is_created) -> result<bool> {
      if (!is_created)
        return false;
      return database_.has_row(outdated_sql).map([](bool is_outdated) { return !is_outdated; });
    });
  }

  /// Creates or migrates them. Another process may have done so before.
  result<void> create() {
    return exist().and_then([&](bool is_created) {
      return is_created ? migrate()
                        : database_.execute_script(create_sql).and_then([&] { return migrate(); });
    });
  }

  result<bool> conditions_hold(const entity_change& change) {
    for (const auto& [id, receipt] : change.added_receipts) {
      auto is_new = database_.has_row(
          "SELECT 1 WHERE ?4 > ?5 AND NOT EXISTS (SELECT 1 FROM caf_gossip_receipts WHERE type = "
          "?1 AND key_hash = ?2 AND id = ?3)",
          {change.type, detail::key_hash(change.row.key), id, receipt.expires_at,
           database_.now_ms()});
      if (!is_new || !*is_new)
        return is_new;
    }
    for (const auto& id : change.consumed) {
      auto is_present = database_.has_row(
          "SELECT 1 FROM caf_gossip_inbox WHERE type = ?1 AND key = ?2 AND position = ?3 AND "
          "sender_tag = ?4 AND (?5 = 0 OR mark = 0 AND evidence = 0 AND length(last_error) = 0)",
          {change.type, change.row.key, id.position, static_cast<std::int64_t>(id.sender_tag),
           std::int64_t{change.unmarked.contains(id)}});
      if (!is_present || !*is_present)
        return is_present;
    }
    return true;
  }

  /// The conditions must hold. After an error the caller must roll back.
  result<void> apply(const entity_change& change) {
    result<void> done;
    const auto run = [&](const char* sql, const auto&... values) {
      if (done)
        done = database_.execute(sql, {change.type, change.row.key, values...});
    };
    const auto change_row = [&](const char* sql, const auto&... values) {
      run(sql, values...);
      if (done && database_.changes() != 1)
        done = ignored_write();
    };
    for (const auto& [id, receipt] : change.added_receipts)
      change_row("INSERT INTO caf_gossip_receipts VALUES (?1, ?3, ?4, ?5, ?6)",
                 detail::key_hash(change.row.key), id, receipt.expires_at, receipt.value);
    for (const auto& [id, value] : change.updated_receipts)
      run("UPDATE caf_gossip_receipts SET value = ?5 WHERE type = ?1 AND key_hash = ?3 AND id = ?4",
          detail::key_hash(change.row.key), id, value);
    for (const auto& [id, expiry] : change.receipt_expiries)
      run("UPDATE caf_gossip_receipts SET expires_at = ?5 WHERE type = ?1 AND key_hash = ?3 AND "
          "id = ?4",
          detail::key_hash(change.row.key), id, expiry);
    for (const auto& id : change.consumed)
      change_row("DELETE FROM caf_gossip_inbox WHERE type = ?1 AND key = ?2 AND position = ?3",
                 id.position);
    for (const auto& message : change.sent)
      change_row("INSERT INTO caf_gossip_inbox (type, key, shard, sender_type, sender_key, "
                 "sender_tag, mark, payload, sent_at, context) "
                 "VALUES (?3, ?4, ?5, ?1, ?2, ?6, 0, ?7, ?8, nullif(?9, x''))",
                 message.receiver.type, message.receiver.key, std::int64_t{message.shard},
                 static_cast<std::int64_t>(change.row.tag), message.payload, database_.now_ms(),
                 message.context);
    if (detail::clears_items(change))
      run("DELETE FROM caf_gossip_items WHERE type = ?1 AND key = ?2");
    for (const auto& [name, value] : change.items)
      if (value)
        change_row(
            "INSERT INTO caf_gossip_items VALUES (?1, ?2, ?3, ?4) ON CONFLICT (type, key, name) DO "
            "UPDATE SET value = ?4",
            name, *value);
      else
        run("DELETE FROM caf_gossip_items WHERE type = ?1 AND key = ?2 AND name = ?3", name);
    return done;
  }

  result<void> read_receipt(const receipt_key& key, std::optional<stored_receipt>& receipt) {
    return database_
        .query("SELECT value, expires_at FROM caf_gossip_receipts WHERE type = ?1 AND key_hash = "
               "?2 AND id = ?3",
               {key.entity.type, detail::key_hash(key.entity.key), key.id})
        .map([&](row&& found) {
          if (!found.empty())
            receipt = {std::move(found[0].bytes), found[1].integer};
        });
  }

  /// The tables need not exist.
  result<bool> has_expired_receipts() {
    return exist().and_then([&](bool is_created) -> result<bool> {
      if (!is_created)
        return false;
      return database_.has_row(
          "SELECT 1 FROM caf_gossip_receipts WHERE expires_at <= ? UNION ALL SELECT 1 FROM "
          "caf_gossip_receipts WHERE expires_at >= ? AND expires_at < ? LIMIT 1",
          {database_.now_ms(), hold::first, hold::due_at(database_.now_ms())});
    });
  }

  result<void> delete_expired_receipts(std::size_t limit, std::size_t& deleted) {
    return database_
        .execute("DELETE FROM caf_gossip_receipts WHERE rowid IN (SELECT rowid FROM "
                 "caf_gossip_receipts WHERE expires_at <= ? ORDER BY expires_at LIMIT ?)",
                 {database_.now_ms(), to_limit(limit)})
        .and_then([&] {
          deleted = static_cast<std::size_t>(database_.changes());
          const auto now = database_.now_ms();
          return database_.execute(check_holds_sql,
                                   {hold::first, hold::due_at(now), to_limit(limit - deleted),
                                    hold::position_mask, hold::due_at(now + hold::recheck_ms),
                                    now + hold::grace_ms});
        })
        .map([&] { deleted += static_cast<std::size_t>(database_.changes()); });
  }

  result<void> read_items(const row_id& entity, std::map<std::string, std::string>& items) {
    return database_.scan("SELECT name, value FROM caf_gossip_items WHERE type = ?1 AND key = ?2",
                          {entity.type, entity.key}, [&](row&& found) {
                            items.emplace_hint(items.end(), std::move(found[0].bytes),
                                               std::move(found[1].bytes));
                            return true;
                          });
  }

private:
  using hold = detail::receipt_hold;

  /// `bases` has the distinct upper bits of the positions, which a hold lacks.
  static constexpr const char* check_holds_sql = R"(
WITH RECURSIVE bases(base) AS (
  SELECT (SELECT min(position) FROM caf_gossip_inbox) & ~?4
  UNION ALL
  SELECT (SELECT min(position) FROM caf_gossip_inbox WHERE position > base + ?4) & ~?4
  FROM bases WHERE base IS NOT NULL)
UPDATE caf_gossip_receipts SET expires_at = iif(
  EXISTS (SELECT 1 FROM bases CROSS JOIN caf_gossip_inbox ON position = base + (expires_at & ?4)),
  ?5 + (expires_at & ?4), ?6)
WHERE rowid IN (SELECT rowid FROM caf_gossip_receipts WHERE expires_at >= ?1 AND expires_at < ?2
                ORDER BY expires_at LIMIT ?3))";

  static constexpr const char* create_sql = R"(
CREATE TABLE caf_gossip_receipts (
  type BLOB NOT NULL, key_hash BLOB NOT NULL, id BLOB NOT NULL, expires_at INTEGER NOT NULL,
  value BLOB NOT NULL, PRIMARY KEY (type, key_hash, id));
CREATE INDEX caf_gossip_receipts_by_expiry ON caf_gossip_receipts (expires_at);
CREATE TABLE caf_gossip_inbox (
  position INTEGER PRIMARY KEY AUTOINCREMENT, type BLOB NOT NULL, key BLOB NOT NULL,
  shard INTEGER NOT NULL, sender_type BLOB NOT NULL, sender_key BLOB NOT NULL,
  sender_tag INTEGER NOT NULL, mark INTEGER NOT NULL, payload BLOB NOT NULL);
CREATE INDEX caf_gossip_inbox_by_receiver ON caf_gossip_inbox (type, key);
CREATE TABLE caf_gossip_items (
  type BLOB NOT NULL, key BLOB NOT NULL, name BLOB NOT NULL, value BLOB NOT NULL,
  PRIMARY KEY (type, key, name));
CREATE TABLE caf_gossip_group_meta AS SELECT 1 AS format;
)";

  /// The first tables of format 1 had no marks, and had plain keys in their receipts. Those of
  /// 0.5.0 lack the details of messages. Returns the name of a missing column.
  static constexpr const char* outdated_sql = R"(
SELECT CASE WHEN name = 'caf_gossip_receipts' THEN 'key_hash'
            WHEN NOT instr(sql, 'mark') THEN 'mark'
            WHEN NOT instr(sql, 'sent_at') THEN 'sent_at' ELSE 'context' END FROM sqlite_master
WHERE (name = 'caf_gossip_inbox'
       AND NOT (instr(sql, 'mark') AND instr(sql, 'sent_at') AND instr(sql, 'context')))
  OR (name = 'caf_gossip_receipts' AND NOT instr(sql, 'key_hash')))";

  /// Reads no row. Hosts of 0.5.0 name their columns, so they can still use the table.
  static constexpr const char* add_details_sql = R"(
ALTER TABLE caf_gossip_inbox ADD COLUMN attempts INTEGER NOT NULL DEFAULT 0;
ALTER TABLE caf_gossip_inbox ADD COLUMN evidence INTEGER NOT NULL DEFAULT 0;
ALTER TABLE caf_gossip_inbox ADD COLUMN last_error BLOB NOT NULL DEFAULT x'';
)";

  result<void> migrate() {
    for (;;) {
      const auto missing = database_.query(outdated_sql);
      if (!missing || missing->empty())
        return missing.map([](const row&) {});
      if (auto done = add_column((*missing)[0].bytes); !done)
        return done;
    }
  }

  /// Waiting messages get the present time. SQLite allows only a constant default here.
  result<void> add_details() {
    return database_.has_row("SELECT 1 FROM caf_gossip_inbox").and_then([&](bool has_messages) {
      const auto sql = "ALTER TABLE caf_gossip_inbox ADD COLUMN sent_at INTEGER NOT NULL DEFAULT "
                       + std::to_string(has_messages ? database_.now_ms() : 0) + ";"
                       + add_details_sql;
      return database_.execute_script(sql.c_str());
    });
  }

  result<void> add_column(const std::string& name) {
    if (name == "key_hash")
      return hash_receipt_keys();
    if (name == "sent_at")
      return add_details();
    if (name == "context")
      return database_.execute_script("ALTER TABLE caf_gossip_inbox ADD COLUMN context BLOB");
    return database_.execute_script(
        "ALTER TABLE caf_gossip_inbox ADD COLUMN mark INTEGER NOT NULL DEFAULT 0");
  }

  result<void> hash_receipt_keys() {
    auto done = database_.execute_script("ALTER TABLE caf_gossip_receipts RENAME key TO key_hash");
    for (std::int64_t last = 0; done;) {
      const auto next = database_.query(
          "SELECT rowid, key_hash FROM caf_gossip_receipts WHERE rowid > ? ORDER BY rowid", {last});
      if (!next || next->empty())
        return next.map([](const row&) {});
      last = (*next)[0].integer;
      done = database_.execute("UPDATE caf_gossip_receipts SET key_hash = ? WHERE rowid = ?",
                               {detail::key_hash((*next)[1].bytes), last});
    }
    return done;
  }

  connection& database_;
};

} // namespace caf_gossip::sqlite_impl
