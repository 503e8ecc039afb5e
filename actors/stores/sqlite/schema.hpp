/// Creates or migrates the tables of an SQLite file, and identifies the file. Internal to
/// `sqlite_store`.
#pragma once

#include <sys/stat.h>

#include <array>
#include <cstdint>
#include <cstdio>
#include <string>

#include <sqlite3.h>
#include <tl/expected.hpp>

#include "actors/stores/sql/feed_tables.hpp"
#include "actors/stores/sqlite/connection.hpp"

namespace caf_gossip::sqlite_impl {

/// Files without `caf_gossip_meta` have format 1. `PRAGMA user_version` belongs to the application.
inline constexpr std::int64_t format_version = 3;

/// Nodes that know only format 1 keep using `caf_gossip_entities`, so that table must not change.
/// The triggers reject their writes to fenced keys. `entity_rows` passes the triggers by setting
/// the tag to 0 within its transaction.
inline constexpr const char* upgrade_to_format_2 = R"(
CREATE TABLE IF NOT EXISTS caf_gossip_entities (
  kind TEXT NOT NULL, key BLOB NOT NULL, state BLOB NOT NULL, PRIMARY KEY (kind, key));
CREATE TABLE IF NOT EXISTS caf_gossip_tags (
  kind TEXT NOT NULL, key BLOB NOT NULL, type BLOB NOT NULL, shard INTEGER NOT NULL,
  tag INTEGER NOT NULL, PRIMARY KEY (kind, key)) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS caf_gossip_tags_by_shard ON caf_gossip_tags (type, shard);
CREATE TABLE IF NOT EXISTS caf_gossip_utf16_owners (
  kind TEXT NOT NULL, key BLOB NOT NULL, type BLOB NOT NULL, inherited BLOB,
  PRIMARY KEY (kind, key));
CREATE TABLE IF NOT EXISTS caf_gossip_leases (
  name BLOB NOT NULL PRIMARY KEY, holder BLOB NOT NULL, token INTEGER NOT NULL,
  expires_us INTEGER NOT NULL);
CREATE TRIGGER IF NOT EXISTS caf_gossip_fence_insert BEFORE INSERT ON caf_gossip_entities
WHEN (SELECT tag FROM caf_gossip_tags WHERE kind = NEW.kind AND key = NEW.key) != 0 BEGIN
  SELECT RAISE(ABORT, 'this entity is fenced by a newer caf_gossip node; when no newer node is running, run: DELETE FROM caf_gossip_tags');
END;
CREATE TRIGGER IF NOT EXISTS caf_gossip_fence_update BEFORE UPDATE ON caf_gossip_entities
WHEN (SELECT tag FROM caf_gossip_tags WHERE kind = OLD.kind AND key = OLD.key) != 0
  OR (SELECT tag FROM caf_gossip_tags WHERE kind = NEW.kind AND key = NEW.key) != 0 BEGIN
  SELECT RAISE(ABORT, 'this entity is fenced by a newer caf_gossip node; when no newer node is running, run: DELETE FROM caf_gossip_tags');
END;
CREATE TRIGGER IF NOT EXISTS caf_gossip_fence_delete BEFORE DELETE ON caf_gossip_entities
WHEN (SELECT tag FROM caf_gossip_tags WHERE kind = OLD.kind AND key = OLD.key) != 0 BEGIN
  SELECT RAISE(ABORT, 'this entity is fenced by a newer caf_gossip node; when no newer node is running, run: DELETE FROM caf_gossip_tags');
END;
CREATE TABLE IF NOT EXISTS caf_gossip_meta AS
  SELECT 2 AS format, lower(hex(randomblob(16))) AS id;
)";

/// `header` is the plain record header of a fenced key, which nodes of format 1 must not see. Wake
/// times have their own table, because they must outlast the fence.
inline constexpr const char* upgrade_to_format_3 = R"(
ALTER TABLE caf_gossip_tags ADD COLUMN header BLOB NOT NULL DEFAULT x'';
CREATE TABLE caf_gossip_wakeups (
  kind TEXT NOT NULL, key BLOB NOT NULL, type BLOB NOT NULL, shard INTEGER NOT NULL,
  wake_at INTEGER NOT NULL, PRIMARY KEY (kind, key)) WITHOUT ROWID;
CREATE INDEX caf_gossip_wakeups_by_time ON caf_gossip_wakeups (type, wake_at, key, shard);
CREATE TRIGGER caf_gossip_cancel_wakeup AFTER DELETE ON caf_gossip_entities BEGIN
  DELETE FROM caf_gossip_wakeups WHERE kind = OLD.kind AND key = OLD.key;
END;
CREATE TABLE caf_gossip_key_types (type BLOB NOT NULL PRIMARY KEY, key_type TEXT NOT NULL);
UPDATE caf_gossip_meta SET format = 3;
)";

/// Returns 0 if `caf_gossip_meta` is empty.
inline result<std::int64_t> read_format(connection& database) {
  return database.query("SELECT 1 FROM sqlite_master WHERE name = 'caf_gossip_meta'")
      .and_then([&](const row& found) -> result<std::int64_t> {
        if (found.empty())
          return 1;
        return database.query("SELECT format FROM caf_gossip_meta").map([](const row& meta) {
          return meta.empty() ? 0 : meta[0].integer;
        });
      });
}

/// Needs the write lock. Another process may have upgraded the file before.
inline result<void> upgrade(connection& database) {
  return read_format(database).and_then([&](std::int64_t format) {
    auto done = format == 1 ? database.execute_script(upgrade_to_format_2) : result<void>{};
    return done && (format == 1 || format == 2) ? database.execute_script(upgrade_to_format_3)
                                                : done;
  });
}

/// Switches to write-ahead logging, in which readers do not wait for the writer.
inline result<void> enable_wal(connection& database) {
  // SQLite skips the busy handler when two connections switch at once.
  for (int attempt = 0;; ++attempt) {
    auto done = database.execute("PRAGMA journal_mode = WAL");
    if (done || done.error().code != SQLITE_BUSY || !database.back_off(attempt))
      return done;
  }
}

/// Brings the file to `format_version` and returns its random id. Takes the write lock only if the
/// file needs the migration.
inline result<std::string> migrate(connection& database) {
  return enable_wal(database)
      .and_then([&] { return database.execute("PRAGMA synchronous = FULL"); })
      .and_then([&] { return read_format(database); })
      .and_then([&](std::int64_t format) -> result<void> {
        if (format >= format_version)
          return {};
        return database.transact("BEGIN IMMEDIATE", [&] { return upgrade(database); });
      })
      .and_then([&] { return database.query("SELECT format, id FROM caf_gossip_meta"); })
      .and_then([](const row& meta) -> result<std::string> {
        if (!meta.empty() && meta[0].integer == format_version)
          return meta[1].bytes;
        return tl::unexpected<failure>{
            failure{SQLITE_ERROR, "the file has format " + (meta.empty() ? "none" : meta[0].bytes)
                                      + ", expected " + std::to_string(format_version)
                                      + "; upgrade caf_gossip on this node"}};
      });
}

/// Tells a file from its copies, which have the same random id. Processes share data only if they
/// share the kernel, the file, and the log beside the file. The directory and the base name stand
/// for the log, because a hard link or a bind mount of the file alone gets another log.
inline std::string file_location(const std::string& file_name) {
  if (file_name.empty())
    return "memory";
  std::string location;
  if (auto* const boot_id = std::fopen("/proc/sys/kernel/random/boot_id", "re")) { // close-on-exec
    std::array<char, 36> uuid{};
    location.assign(uuid.data(), std::fread(uuid.data(), 1, uuid.size(), boot_id));
    std::fclose(boot_id);
  }
  const auto base_name = file_name.rfind('/') + 1;
  for (const auto& path : {file_name.substr(0, base_name), file_name})
    if (struct stat status{}; ::stat(path.c_str(), &status) == 0)
      location += ":" + std::to_string(status.st_dev) + "." + std::to_string(status.st_ino);
  return location + ":" + file_name.substr(base_name);
}

/// Fails if they have an unknown format.
inline result<bool> has_feed_tables(connection& database) {
  auto exist = database.has_row("SELECT 1 FROM sqlite_master WHERE name = 'caf_gossip_feed_meta'");
  if (!exist.value_or(false))
    return exist;
  return database.query("SELECT max(format) FROM caf_gossip_feed_meta")
      .and_then([](const row& meta) -> result<bool> {
        if (meta[0].integer == detail::feed_format)
          return true;
        return tl::unexpected<failure>{
            failure{SQLITE_ERROR, detail::feed_format_error(meta[0].integer)}};
      });
}

} // namespace caf_gossip::sqlite_impl
