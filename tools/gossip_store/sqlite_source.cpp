#include "tools/gossip_store/sqlite_source.hpp"

#include <cstdint>
#include <exception>
#include <filesystem>
#include <stdexcept>
#include <type_traits>
#include <utility>

#include <sqlite3.h>

#include "actors/stores/sqlite/effect_tables.hpp"
#include "actors/stores/sqlite/entity_rows.hpp"
#include "actors/stores/sqlite/path_check.hpp"
#include "actors/stores/sqlite/schema.hpp"
#include "caf_gossip/base/text/printable.hpp"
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

void sqlite_source::refuse(const std::string& reason) const {
  throw std::runtime_error{"SQLite file " + in_quotes(path_) + ": " + reason};
}

template <class T>
T sqlite_source::require(sqlite_impl::result<T> outcome) const {
  if (!outcome)
    refuse(outcome.error().code == SQLITE_BUSY
               ? "it is in use; stop all hosts, and close other programs that have it open"
               : sqlite_impl::explain_open_failure(path_, outcome.error()).message);
  if constexpr (!std::is_void_v<T>)
    return std::move(*outcome);
}

sqlite_source::sqlite_source(std::string path) : path_(std::move(path)) {
  if (const auto* defect = sqlite_impl::find_path_defect(path_))
    throw std::runtime_error{defect};
  if (!std::filesystem::exists(path_))
    refuse("it does not exist");
  require(database_.open(path_));
  // With WAL, even an idle connection holds a shared lock, which conflicts with this mode.
  require(database_.execute_script("PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE; COMMIT"));
  if (!require(database_.has_row("SELECT 1 FROM sqlite_master WHERE name = 'caf_gossip_entities'")))
    refuse("it contains no caf_gossip store");
  require(sqlite_impl::migrate(database_));
  sqlite_impl::effect_tables effects{database_};
  has_effects_ = require(effects.exist());
  if (has_effects_)
    require(database_.transact("BEGIN", [&] { return effects.create(); }));
  is_utf16_ = require(database_.query("PRAGMA encoding")).at(0).bytes != "UTF-8";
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
  if (require(
          database_.has_row("SELECT 1 FROM sqlite_master WHERE name = 'caf_gossip_tombstones'"))) {
    read_table(row_kind::epoch, 1,
               "SELECT substr(name, 11), token, expires_us / 1000 FROM caf_gossip_leases "
               "WHERE substr(name, 1, 10) = CAST('caf.epoch\t' AS BLOB) ORDER BY name",
               visit);
    read_table(row_kind::erased_key, 2,
               "SELECT type, key_hash, tag, stamp FROM caf_gossip_tombstones ORDER BY 1, 2", visit);
  }
  if (!has_effects_)
    return;
  read_table(row_kind::item, 4,
             "SELECT type, key, name, value FROM caf_gossip_items ORDER BY 1, 2, 3", visit);
  read_table(row_kind::receipt, 4,
             "SELECT type, key_hash, id, value, expires_at FROM caf_gossip_receipts "
             "ORDER BY 1, 2, 3",
             visit);
  read_table(row_kind::message, 5,
             "SELECT type, key, sender_type, sender_key, payload, position, shard, sender_tag, "
             "mark FROM caf_gossip_inbox ORDER BY position",
             visit);
}

std::set<std::string> sqlite_source::read_types() {
  std::set<std::string> types;
  scan(source_types_sql, {std::int64_t{is_utf16_ ? 1 : 0}},
       [&](sqlite_impl::row& found) { types.insert(found[0].bytes); });
  std::set<std::string> kinds;
  for (const auto& type : types)
    for (const auto& kind :
         require(database_.query("SELECT hex(?1), hex(CAST(?2 AS TEXT))", {type, type})))
      kinds.insert(kind.bytes);
  scan("SELECT hex(kind) FROM caf_gossip_entities GROUP BY kind", {}, [&](sqlite_impl::row& found) {
    if (!kinds.contains(found[0].bytes))
      refuse("this UTF-16 file lacks the exact name of the entity type x'" + found[0].bytes
             + "'; start and stop a current host of that type, and copy again");
  });
  return types;
}

void sqlite_source::read_states(const std::string& type, const row_visitor& visit) {
  sqlite_impl::entity_rows rows{database_, type, is_utf16_};
  scan(source_keys_sql, {type}, [&](sqlite_impl::row& found) {
    const auto& key = found[0].bytes;
    auto entry = require(rows.read(key, true));
    const auto wake_row = require(database_.query(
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
  require(database_.scan(sql, parameters, [&](sqlite_impl::row&& found) {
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
