/// Reads and writes the state, tag and wake time of an entity in an SQLite file. Internal to
/// `sqlite_store`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <tl/expected.hpp>

#include "actors/stores/sqlite/connection.hpp"
#include "actors/stores/sqlite/tombstones.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip::sqlite_impl {

/// The rows of one entity type. All calls must be inside a transaction.
///
/// Format 1 stores a type as `CAST(type AS TEXT)`. In a UTF-16 file that cast maps different types
/// to one text. There, the first type that writes a key owns the row with that text.
/// Other types with the same text and key store their name as a BLOB. Until their
/// first write they read the state that the owner inherited from format 1, which may be theirs.
///
/// In all statements ?1 is the type, ?2 is the key, and ?3 tells whether the type is a BLOB,
/// unless the statement has no such case.
class entity_rows {
public:
  struct entry {
    stored_state stored;
    /// Only fenced keys have a shard.
    std::optional<std::int64_t> shard;
    std::int64_t has_blob_kind = 0;
    /// The key is not fenced, but its type has erasure, so the next write must fence it.
    bool needs_fence = false;
    std::optional<erased_key> erased{};

    [[nodiscard]] write_tag written_tag() const { return erased ? erased->tag : stored.tag; }
    [[nodiscard]] bool accepts(write_tag expected_tag) const {
      return erased ? erased->accepts(expected_tag) : stored.tag == expected_tag;
    }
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

  /// Replaces `current`, which `read` returned in this transaction. The tag `no_row` leaves a key
  /// without a tag row, and drops a plain header. After an error the caller must roll back.
  result<void> write(const store_write& change, const entry& current) {
    const std::string_view key = change.key;
    const auto header = std::string_view{change.state}.substr(0, plain_header_size(change.state));
    const auto state = std::string_view{change.state}.substr(header.size());
    const auto blob = current.has_blob_kind;
    const std::int64_t shard = change.shard;
    const auto erases = change.state.empty() && change.wake_at == no_wake
                            ? tombstones{database_, type_}.is_enabled()
                            : false;
    return erases
        .and_then([&](bool) {
          return current.needs_fence ? add_tag_row(change, current) : claim(key, blob);
        })
        .and_then(
            [&] { return current.shard ? update_tag(key, blob, no_row, header) : result<void>{}; })
        .and_then(
            [&] { return state.empty() ? erase_state(key, blob) : put_state(key, blob, state); })
        .and_then([&] {
          const bool is_new = current.erased || current.stored.tag == no_row;
          return is_new && change.wake_at == no_wake ? result<void>{} : set_wakeup(change, blob);
        })
        .and_then([&]() -> result<void> {
          if (change.tag == no_row)
            return {};
          if (*erases)
            return tombstones{database_, type_}.add(key, change.tag);
          if (current.shard == shard || current.needs_fence) // Leaves the index page clean.
            return update_tag(key, blob, change.tag, header);
          return database_.execute(
              "REPLACE INTO caf_gossip_tags VALUES (iif(?3, ?1, CAST(?1 AS TEXT)), ?2, ?1, ?4, ?5, "
              "?6)",
              {type_, key, blob, shard, static_cast<std::int64_t>(change.tag), header});
        });
  }

  /// Appends the page to `page`, which must be empty.
  result<void> read_wakeups(const wakeup_query& query, std::vector<wakeup>& page) {
    const auto shards = query.shards.to_string(); // The highest shard comes first.
    wakeup start{query.from, first_key_after(query.after_key)};
    while (page.size() < query.limit) {
      const auto next = database_.query(
          "SELECT wake_at, key FROM caf_gossip_wakeups INDEXED BY caf_gossip_wakeups_by_time WHERE "
          "type = ?1 AND (wake_at, key) >= (?3, ?2) AND wake_at <= ?4 AND substr(?5, -1 - shard, "
          "1) = x'31' ORDER BY wake_at, key LIMIT 1",
          {type_, start.key, start.wake_at, query.until, shards});
      if (!next || next->empty())
        return next.map([](const row&) {});
      page.push_back({(*next)[0].integer, (*next)[1].bytes});
      start = {page.back().wake_at, first_key_after(page.back().key)};
    }
    return {};
  }

  /// Appends the page to `keys`, which must be empty.
  result<void> read_keys(std::optional<std::string> after, std::size_t limit,
                         std::vector<std::string>& keys) {
    while (keys.size() < limit) {
      const auto next = database_.query(is_utf16_ ? next_utf16_key_sql : next_key_sql,
                                        {type_, first_key_after(after)});
      if (!next || next->empty())
        return next.map([](const row&) {});
      after = (*next)[0].bytes;
      if (is_utf16_) {
        const auto current = read(*after, true);
        if (!current)
          return tl::unexpected<failure>{current.error()};
        if (current->stored.state.empty())
          continue;
      }
      keys.push_back(*after);
    }
    return {};
  }

private:
  static constexpr const char* next_key_sql =
      "SELECT key FROM caf_gossip_entities WHERE kind = CAST(?1 AS TEXT) AND key >= ?2 AND "
      "length(state) > 0 ORDER BY key LIMIT 1";
  /// The key may belong to another type with the same text.
  static constexpr const char* next_utf16_key_sql =
      "SELECT key FROM caf_gossip_entities WHERE kind = CAST(?1 AS TEXT) AND key >= ?2 UNION ALL "
      "SELECT key FROM caf_gossip_entities WHERE kind = ?1 AND key >= ?2 UNION ALL SELECT key FROM "
      "caf_gossip_utf16_owners WHERE kind = CAST(?1 AS TEXT) AND key >= ?2 ORDER BY 1 LIMIT 1";

  result<entry> read_at(std::string_view key, std::int64_t blob, bool with_state) {
    return database_
        .query("SELECT t.tag, t.shard, e.key IS NOT NULL, CASE WHEN ?4 OR t.tag IS NULL THEN "
               "e.state END, t.header, CASE WHEN t.tag IS NULL THEN (SELECT token FROM "
               "caf_gossip_leases WHERE name = CAST('caf.epoch\t' || ?1 AS BLOB)) END FROM "
               "(SELECT 1) LEFT JOIN caf_gossip_tags t ON t.kind = iif(?3, ?1, CAST(?1 AS TEXT)) "
               "AND t.key = ?2 LEFT JOIN caf_gossip_entities e ON e.kind = iif(?3, ?1, CAST(?1 AS "
               "TEXT)) AND e.key = ?2",
               {type_, key, blob, std::int64_t{with_state ? 1 : 0}})
        .and_then([&](row&& found) -> result<entry> {
          entry current{{std::move(found[3].bytes), no_row}, {}, blob, !found[5].is_null};
          if (!found[0].is_null) {
            current.stored.tag = static_cast<write_tag>(found[0].integer);
            current.shard = found[1].integer;
            if (with_state)
              current.stored.state.insert(0, found[4].bytes);
          } else if (found[2].integer != 0) {
            current.stored.tag = unfenced_tag(current.stored.state);
          } else if (current.needs_fence) {
            erased_key erased{static_cast<std::uint64_t>(found[5].integer)};
            if (const auto done = tombstones{database_, type_}.read(key, erased); !done)
              return tl::unexpected<failure>{done.error()};
            current.stored.tag = erased.loaded_tag();
            current.erased = erased;
          }
          return current;
        });
  }

  /// The row has the tag 0, and replaces any tombstone.
  result<void> add_tag_row(const store_write& change, const entry& current) {
    return database_
        .execute("INSERT INTO caf_gossip_tags VALUES (CAST(?1 AS TEXT), ?2, ?1, ?3, 0, x'')",
                 {type_, change.key, std::int64_t{change.shard}})
        .and_then([&] {
          return current.written_tag() == no_row ? result<void>{}
                                                 : tombstones{database_, type_}.remove(change.key);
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

  result<void> update_tag(std::string_view key, std::int64_t blob, write_tag tag,
                          std::string_view header) {
    return database_.execute(
        "UPDATE caf_gossip_tags SET tag = ?4, header = ?5 WHERE kind = iif(?3, "
        "?1, CAST(?1 AS TEXT)) AND key = ?2",
        {type_, key, blob, static_cast<std::int64_t>(tag), header});
  }

  /// Changes no page if the wake time stays the same.
  result<void> set_wakeup(const store_write& change, std::int64_t blob) {
    if (change.wake_at == no_wake)
      return database_.execute(
          "DELETE FROM caf_gossip_wakeups WHERE kind = iif(?3, ?1, CAST(?1 AS TEXT)) AND key = ?2",
          {type_, change.key, blob});
    return database_.execute(
        "INSERT INTO caf_gossip_wakeups VALUES (iif(?3, ?1, CAST(?1 AS TEXT)), ?2, ?1, ?4, ?5) ON "
        "CONFLICT (kind, key) DO UPDATE SET shard = ?4, wake_at = ?5 WHERE shard != ?4 OR wake_at "
        "!= ?5",
        {type_, change.key, blob, std::int64_t{change.shard}, change.wake_at});
  }

  result<void> put_state(std::string_view key, std::int64_t blob, std::string_view state) {
    // REPLACE would delete the rows of other entities that violate an application's unique index.
    return database_
        .execute("INSERT INTO caf_gossip_entities (kind, key, state) VALUES (iif(?3, ?1, CAST(?1 "
                 "AS TEXT)), ?2, ?4) ON CONFLICT (kind, key) DO UPDATE SET state = excluded.state",
                 {type_, key, blob, state})
        .and_then([&] { return database_.changes() == 1 ? result<void>{} : ignored_write(); });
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
        .and_then([](const row& left) { return left.empty() ? result<void>{} : ignored_write(); });
  }

  connection& database_;
  std::string_view type_;
  bool is_utf16_;
};

} // namespace caf_gossip::sqlite_impl
