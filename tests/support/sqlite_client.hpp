/// Plain SQL on an SQLite file, as an operator or a node of format 1 runs it.
#pragma once

#include <initializer_list>
#include <string>

#include <sqlite3.h>

namespace caf_gossip::test {

/// The statements and their binding are exactly those of `sqlite_store` at 7245f65.
class sqlite_client {
public:
  explicit sqlite_client(const std::string& path, const std::string& encoding = "UTF-8") {
    sqlite3_open(path.c_str(), &file_);
    sqlite3_busy_timeout(file_, 2000);
    run("PRAGMA encoding = '" + encoding + "'");
    run("PRAGMA journal_mode = WAL");
    run("CREATE TABLE IF NOT EXISTS caf_gossip_entities (kind TEXT NOT NULL, key BLOB NOT NULL, "
        "state BLOB NOT NULL, PRIMARY KEY (kind, key))");
  }

  sqlite_client(const sqlite_client&) = delete;
  sqlite_client& operator=(const sqlite_client&) = delete;
  ~sqlite_client() { sqlite3_close(file_); }

  std::string load(const std::string& kind, const std::string& key) {
    return run("SELECT state FROM caf_gossip_entities WHERE kind = CAST(? AS TEXT) AND key = ?",
               {kind, key});
  }

  std::string save(const std::string& kind, const std::string& key, const std::string& state) {
    return run("REPLACE INTO caf_gossip_entities VALUES (CAST(? AS TEXT), ?, ?)",
               {kind, key, state});
  }

  std::string remove(const std::string& kind, const std::string& key) {
    return run("DELETE FROM caf_gossip_entities WHERE kind = CAST(? AS TEXT) AND key = ?",
               {kind, key});
  }

  bool run_script(const char* sql) {
    return sqlite3_exec(file_, sql, nullptr, nullptr, nullptr) == SQLITE_OK;
  }

  /// Returns the first value of the result, or the error message.
  std::string run(const std::string& sql, std::initializer_list<std::string> blobs = {}) {
    sqlite3_stmt* statement = nullptr;
    if (sqlite3_prepare_v2(file_, sql.c_str(), -1, &statement, nullptr) != SQLITE_OK)
      return sqlite3_errmsg(file_);
    for (int index = 0; const auto& blob : blobs)
      sqlite3_bind_blob64(statement, ++index, blob.data(), blob.size(), nullptr);
    std::string result;
    if (const int code = sqlite3_step(statement); code == SQLITE_ROW) {
      const auto* bytes = static_cast<const char*>(sqlite3_column_blob(statement, 0));
      result.assign(bytes, bytes + sqlite3_column_bytes(statement, 0));
    } else if (code != SQLITE_DONE) {
      result = sqlite3_errmsg(file_);
    }
    sqlite3_finalize(statement);
    return result;
  }

private:
  sqlite3* file_ = nullptr;
};

} // namespace caf_gossip::test
