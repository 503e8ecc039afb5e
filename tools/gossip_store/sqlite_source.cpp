#include "tools/gossip_store/sqlite_source.hpp"

#include <cstdint>
#include <exception>
#include <utility>

#include "actors/stores/sqlite/entity_rows.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip::tools {

namespace {

// In a UTF-16 file (?1), `kind` can lack the last byte of the type's name.
constexpr const char* source_types_sql = R"(
SELECT type FROM caf_gossip_tags UNION SELECT type FROM caf_gossip_wakeups
UNION SELECT type FROM caf_gossip_utf16_owners UNION SELECT type FROM caf_gossip_key_types
UNION SELECT CAST(kind AS BLOB) FROM caf_gossip_entities WHERE NOT ?1)";

// Hosts find only the keys that are BLOBs.
constexpr const char* source_keys_sql = R"(
SELECT key FROM caf_gossip_entities WHERE kind = CAST(?1 AS TEXT) AND key >= x''
UNION SELECT key FROM caf_gossip_tags WHERE kind = CAST(?1 AS TEXT)
UNION SELECT key FROM caf_gossip_wakeups WHERE kind = CAST(?1 AS TEXT)
UNION SELECT key FROM caf_gossip_utf16_owners WHERE kind = CAST(?1 AS TEXT) ORDER BY 1)";

} // namespace

sqlite_source::sqlite_source(std::string path) : file_(std::move(path)) {
  types_ = read_types();
}

void sqlite_source::for_each_row(const row_visitor& visit) {
  read_table(row_kind::key_type, 2, "SELECT type, key_type FROM caf_gossip_key_types ORDER BY type",
             visit);
  // Only the names of claims and epochs contain a tab.
  read_table(row_kind::lease, 1,
             "SELECT name, token FROM caf_gossip_leases WHERE NOT instr(name, x'09') ORDER BY name",
             visit);
  for (const auto& type : types_)
    read_states(type, visit);
  if (file_.require(file_.database().has_row(
          "SELECT 1 FROM sqlite_master WHERE name = 'caf_gossip_tombstones'"))) {
    read_table(row_kind::epoch, 1,
               "SELECT substr(name, 11), token, expires_us / 1000 FROM caf_gossip_leases "
               "WHERE substr(name, 1, 10) = CAST('caf.epoch\t' AS BLOB) ORDER BY name",
               visit);
    read_table(row_kind::erased_key, 2,
               "SELECT type, key_hash, tag, stamp FROM caf_gossip_tombstones ORDER BY 1, 2", visit);
  }
  if (!file_.has_effects())
    return;
  read_table(row_kind::item, 4,
             "SELECT type, key, name, value FROM caf_gossip_items ORDER BY 1, 2, 3", visit);
  read_table(row_kind::receipt, 4,
             "SELECT type, key_hash, id, value, expires_at FROM caf_gossip_receipts "
             "ORDER BY 1, 2, 3",
             visit);
  read_table(
      row_kind::message, 7,
      "SELECT type, key, sender_type, sender_key, payload, last_error, context, position, shard, "
      "sender_tag, mark, sent_at, attempts, evidence FROM caf_gossip_inbox ORDER BY position",
      visit);
  if (!file_.has_feed())
    return;
  read_table(row_kind::feed, 0, "SELECT start_position, start_stamp FROM caf_gossip_feed_meta",
             visit);
  read_table(row_kind::event, 4,
             "SELECT type, key, context, payload, position, stamp, batch_end, time_ms, "
             "inbox_position, is_deletion FROM caf_gossip_events ORDER BY position",
             visit);
  read_table(row_kind::follower, 4,
             "SELECT name, source_type, target_type, target_key, position, stamp, is_dropped FROM "
             "caf_gossip_followers ORDER BY name",
             visit);
}

std::set<std::string> sqlite_source::read_types() {
  std::set<std::string> types;
  scan(source_types_sql, {std::int64_t{file_.is_utf16() ? 1 : 0}},
       [&](sqlite_impl::row& found) { types.insert(found[0].bytes); });
  std::set<std::string> kinds;
  for (const auto& type : types)
    for (const auto& kind : file_.require(
             file_.database().query("SELECT hex(?1), hex(CAST(?2 AS TEXT))", {type, type})))
      kinds.insert(kind.bytes);
  scan("SELECT hex(kind) FROM caf_gossip_entities GROUP BY kind", {}, [&](sqlite_impl::row& found) {
    if (!kinds.contains(found[0].bytes))
      file_.refuse("this UTF-16 file lacks the exact name of the entity type x'" + found[0].bytes
                   + "'; start and stop a current host of that type, and copy again");
  });
  return types;
}

void sqlite_source::read_states(const std::string& type, const row_visitor& visit) {
  sqlite_impl::entity_rows rows{file_.database(), type, file_.is_utf16()};
  scan(source_keys_sql, {type}, [&](sqlite_impl::row& found) {
    const auto& key = found[0].bytes;
    auto entry = file_.require(rows.read(key, true));
    const auto wake_row = file_.require(file_.database().query(
        "SELECT wake_at FROM caf_gossip_wakeups WHERE kind = iif(?3, ?1, CAST(?1 AS TEXT)) AND "
        "key = ?2",
        {type, key, entry.has_blob_kind}));
    auto tag = entry.written_tag();
    if (tag == no_row && wake_row.empty()) // In a UTF-16 file, the key belongs to another type.
      return;
    if (tag < first_write_tag) // PostgreSQL has no unfenced rows.
      tag += first_write_tag;
    copied_row state{row_kind::state,
                     {type, key},
                     {entry.shard.value_or(shard_of(key, shard_count)),
                      static_cast<std::int64_t>(tag),
                      wake_row.empty() ? no_wake : wake_row[0].integer}};
    state.strings.push_back(std::move(entry.stored.state));
    visit(std::move(state));
  });
}

void sqlite_source::read_table(row_kind kind, std::size_t string_count, const char* sql,
                               const row_visitor& visit) {
  scan(sql, {}, [&](sqlite_impl::row& found) {
    copied_row row{kind};
    for (auto& column : found)
      if (row.strings.size() < string_count)
        row.strings.push_back(std::move(column.bytes));
      else
        row.numbers.push_back(column.integer);
    visit(std::move(row));
  });
}

void sqlite_source::scan(const char* sql, std::initializer_list<sqlite_impl::parameter> parameters,
                         const std::function<void(sqlite_impl::row&)>& visit) {
  std::exception_ptr thrown; // The connection must first reset its statement.
  file_.require(file_.database().scan(sql, parameters, [&](sqlite_impl::row&& found) {
    try {
      visit(found);
    } catch (...) {
      thrown = std::current_exception();
    }
    return !thrown;
  }));
  if (thrown)
    std::rethrow_exception(thrown);
}

} // namespace caf_gossip::tools
