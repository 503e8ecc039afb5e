/// Reads and writes the state and the tag of an entity in an SQLite file. Internal to
/// `sqlite_store`.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include <sqlite3.h>
#include <tl/expected.hpp>

#include "caf_gossip/entities/store_records.hpp"
#include "caf_gossip/sqlite/connection.hpp"

namespace caf_gossip::sqlite_impl {

/// The rows of one entity type. All calls must be inside a transaction.
///
/// Format 1 stores a type as `CAST(type AS TEXT)`. In a UTF-16 file that cast maps different types
/// to one text. There, the first type that writes a key owns the row with that text, which older
/// nodes also use. Other types with the same text and key store their name as a BLOB. Until their
/// first write they read the state that the owner inherited from format 1, which may be theirs.
///
/// In all statements ?1 is the type, ?2 is the key, and ?3 tells whether the type is a BLOB.
class entity_rows {
public:
  struct entry {
    stored_state stored;
    /// Only fenced keys have a shard.
    std::optional<std::int64_t> shard;
    std::int64_t has_blob_kind = 0;
  };

  entity_rows(connection& database, std::string_view type, bool is_utf16)
      : database_(database), type_(type), is_utf16_(is_utf16) {}

  result<entry> read(std::string_view key, bool with_state) {
    if (!is_utf16_)
      return read_at(key, 0, with_state);
    return database_
        .query("SELECT inherited, EXISTS (SELECT 1 FROM caf_gossip_utf16_owners WHERE kind = ?1 "
               "AND key = ?2) FROM caf_gossip_utf16_owners WHERE kind = CAST(?1 AS TEXT) AND "
               "key = ?2 AND type != ?1",
               {type_, key})
        .and_then([&](const row& other_owner) -> result<entry> {
          if (other_owner.empty() || other_owner[1].integer != 0)
            return read_at(key, other_owner.empty() ? 0 : 1, with_state);
          const auto& inherited = other_owner[0];
          return entry{
              {inherited.bytes, inherited.is_null ? no_row : unfenced_tag(inherited.bytes)}, {}, 1};
        });
  }

  /// Replaces `current`, which `read` returned in this transaction. The tag `no_row` leaves
  /// a key without a tag row. After an error the caller must roll back.
  result<void> write(std::string_view key, const entry& current, std::string_view state,
                     write_tag tag, std::int64_t shard) {
    const auto blob = current.has_blob_kind;
    return claim(key, blob)
        .and_then([&] { return current.shard ? update_tag(key, blob, no_row) : result<void>{}; })
        .and_then(
            [&] { return state.empty() ? erase_state(key, blob) : put_state(key, blob, state); })
        .and_then([&]() -> result<void> {
          if (tag == no_row)
            return {};
          if (current.shard == shard) // Leaves the index page clean.
            return update_tag(key, blob, tag);
          return database_.execute(
              "REPLACE INTO caf_gossip_tags VALUES (iif(?3, ?1, CAST(?1 AS TEXT)), ?2, ?1, ?4, ?5)",
              {type_, key, blob, shard, static_cast<std::int64_t>(tag)});
        });
  }

  result<void> unfence(std::int64_t shard) {
    return database_.execute("DELETE FROM caf_gossip_tags WHERE type = ?1 AND shard = ?2",
                             {type_, shard});
  }

private:
  result<entry> read_at(std::string_view key, std::int64_t blob, bool with_state) {
    return database_
        .query("SELECT t.tag, t.shard, e.key IS NOT NULL, CASE WHEN ?4 OR t.tag IS NULL THEN "
               "e.state END FROM "
               "(SELECT 1) LEFT JOIN caf_gossip_tags t ON t.kind = iif(?3, ?1, CAST(?1 AS TEXT)) "
               "AND t.key = ?2 LEFT JOIN caf_gossip_entities e ON e.kind = iif(?3, ?1, CAST(?1 AS "
               "TEXT)) AND e.key = ?2",
               {type_, key, blob, std::int64_t{with_state ? 1 : 0}})
        .map([&](row&& found) {
          entry current{{std::move(found[3].bytes), no_row}, {}, blob};
          if (!found[0].is_null) {
            current.stored.tag = static_cast<write_tag>(found[0].integer);
            current.shard = found[1].integer;
          } else if (found[2].integer != 0) {
            current.stored.tag = unfenced_tag(current.stored.state);
          }
          return current;
        });
  }

  result<void> claim(std::string_view key, std::int64_t blob) {
    if (!is_utf16_)
      return {};
    return database_.execute(
        "INSERT OR IGNORE INTO caf_gossip_utf16_owners VALUES (iif(?3, ?1, CAST(?1 AS TEXT)), ?2, "
        "?1, (SELECT state FROM caf_gossip_entities WHERE kind = iif(?3, ?1, CAST(?1 AS TEXT)) "
        "AND key = ?2))",
        {type_, key, blob});
  }

  result<void> update_tag(std::string_view key, std::int64_t blob, write_tag tag) {
    return database_.execute("UPDATE caf_gossip_tags SET tag = ?4 WHERE kind = iif(?3, ?1, CAST(?1 "
                             "AS TEXT)) AND key = ?2",
                             {type_, key, blob, static_cast<std::int64_t>(tag)});
  }

  result<void> put_state(std::string_view key, std::int64_t blob, std::string_view state) {
    // REPLACE would delete the rows of other entities that violate an application's unique index.
    return database_
        .execute("INSERT INTO caf_gossip_entities (kind, key, state) VALUES (iif(?3, ?1, CAST(?1 "
                 "AS TEXT)), ?2, ?4) ON CONFLICT (kind, key) DO UPDATE SET state = excluded.state",
                 {type_, key, blob, state})
        .and_then([&] { return database_.changes() == 1 ? result<void>{} : ignored(); });
  }

  result<void> erase_state(std::string_view key, std::int64_t blob) {
    return database_
        .execute("DELETE FROM caf_gossip_entities WHERE kind = iif(?3, ?1, CAST(?1 AS TEXT)) AND "
                 "key = ?2",
                 {type_, key, blob})
        .and_then([&] {
          return database_.query("SELECT 1 FROM caf_gossip_entities WHERE kind = iif(?3, ?1, "
                                 "CAST(?1 AS TEXT)) AND key = ?2",
                                 {type_, key, blob});
        })
        .and_then([](const row& left) { return left.empty() ? result<void>{} : ignored(); });
  }

  static result<void> ignored() {
    return tl::unexpected<failure>{failure{SQLITE_CONSTRAINT, "a trigger ignored the write"}};
  }

  connection& database_;
  std::string_view type_;
  bool is_utf16_;
};

} // namespace caf_gossip::sqlite_impl
