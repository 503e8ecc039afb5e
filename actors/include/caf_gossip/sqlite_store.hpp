/// States of entities in a file of SQLite, which the nodes of one host share. Only programs that
/// include this header need SQLite: they link `SQLite::SQLite3`, or `-lsqlite3`.
#pragma once

#include <initializer_list>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

#include <sqlite3.h>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entity_options.hpp"

namespace caf_gossip {

/// Thread-safe. All errors are `invalid_state`, with the file and what SQLite says.
class sqlite_store final : public entity_store {
public:
  /// Opens the file, or makes it. It may have other tables besides `caf_gossip_entities`.
  [[nodiscard]] static expected<std::shared_ptr<entity_store>> open(const std::string& path) {
    const std::shared_ptr<sqlite_store> result{new sqlite_store(path)};
    return result->connect().map([&] { return std::shared_ptr<entity_store>{result}; });
  }

  ~sqlite_store() override {
    for (const auto& [text, statement] : statements_)
      sqlite3_finalize(statement);
    sqlite3_close(file_);
  }

  expected<std::string> load(const std::string& kind, const std::string& key) override {
    return ask("SELECT state FROM caf_gossip_entities WHERE kind = CAST(? AS TEXT) AND key = ?",
               {kind, key});
  }

  expected<void> save(const std::string& kind, const std::string& key,
                      const std::string& state) override {
    return run("REPLACE INTO caf_gossip_entities VALUES (CAST(? AS TEXT), ?, ?)",
               {kind, key, state});
  }

  expected<void> remove(const std::string& kind, const std::string& key) override {
    return run("DELETE FROM caf_gossip_entities WHERE kind = CAST(? AS TEXT) AND key = ?",
               {kind, key});
  }

  expected<void> save_all(const std::string& kind,
                          const std::map<std::string, std::string>& states) override {
    const std::lock_guard guard{mutex_};
    auto done = run("BEGIN IMMEDIATE")
                    .and_then([&] { return entity_store::save_all(kind, states); })
                    .and_then([&] { return run("COMMIT"); });
    if (!done)
      (void)run("ROLLBACK");
    return done;
  }

private:
  using values = std::initializer_list<std::string_view>;

  explicit sqlite_store(std::string path) : path_(std::move(path)) {}

  expected<void> connect() {
    constexpr int other_writers_ms = 2000;
    // SQLite would take a file that vanishes.
    if (path_.empty())
      return fail(errc::invalid_state, "the store needs the path of a file");
    if (sqlite3_open(path_.c_str(), &file_) != SQLITE_OK)
      return tl::unexpected<error>{last_error()};
    sqlite3_busy_timeout(file_, other_writers_ms);
    // Readers need not wait for writers then. It fails while another node does the same.
    (void)run("PRAGMA journal_mode = WAL");
    return run("CREATE TABLE IF NOT EXISTS caf_gossip_entities (kind TEXT NOT NULL, key BLOB NOT "
               "NULL, state BLOB NOT NULL, PRIMARY KEY (kind, key))");
  }

  expected<void> run(const char* text, values arguments = {}) {
    return ask(text, arguments).map([](const std::string&) {});
  }

  /// Returns the first value of the result; an empty one if there is none.
  expected<std::string> ask(const char* text, values arguments) {
    const std::lock_guard guard{mutex_};
    auto*& statement = statements_[text];
    int code =
        statement != nullptr ? SQLITE_OK : sqlite3_prepare_v2(file_, text, -1, &statement, nullptr);
    int place = 0;
    for (const auto one : arguments)
      if (code == SQLITE_OK)
        code = sqlite3_bind_blob64(statement, ++place, one.data(), one.size(), nullptr);
    if (code == SQLITE_OK)
      code = sqlite3_step(statement);
    expected<std::string> result;
    if (code == SQLITE_ROW) {
      const auto* bytes = static_cast<const char*>(sqlite3_column_blob(statement, 0));
      result = std::string(bytes, bytes + sqlite3_column_bytes(statement, 0));
    } else if (code != SQLITE_DONE) {
      result = tl::unexpected<error>{last_error()};
    }
    sqlite3_reset(statement);
    return result;
  }

  [[nodiscard]] error last_error() const {
    return {errc::invalid_state, "the store " + path_ + ": " + sqlite3_errmsg(file_)};
  }

  const std::string path_;
  std::recursive_mutex mutex_;
  sqlite3* file_ = nullptr;
  std::map<std::string_view, sqlite3_stmt*> statements_;
};

} // namespace caf_gossip
