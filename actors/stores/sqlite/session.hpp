/// An open SQLite file and the transactions on it. Internal to `sqlite_store`.
#pragma once

#include <chrono>
#include <cstddef>
#include <initializer_list>
#include <mutex>
#include <optional>
#include <random>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <tl/expected.hpp>

#include "actors/stores/sqlite/connection.hpp"
#include "actors/stores/sqlite/effect_tables.hpp"
#include "actors/stores/sqlite/entity_rows.hpp"
#include "actors/stores/sqlite/fenced_writer.hpp"
#include "actors/stores/sqlite/json_rows.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/store_records.hpp"
#include "caf_gossip/json_store.hpp"

namespace caf_gossip::sqlite_impl {

inline constexpr const char* begin_read = "BEGIN";
inline constexpr const char* begin_write = "BEGIN IMMEDIATE";

/// Thread-safe. A transaction takes `mutex_` and then the file's lock, and must not start another.
class session {
public:
  explicit session(std::string path) : path_(std::move(path)) {}

  /// Opens, creates or migrates the file, before all other calls.
  expected<void> connect();

  [[nodiscard]] const std::string& identity() const { return identity_; }
  [[nodiscard]] std::string description() const { return "SQLite file " + path_; }
  [[nodiscard]] bool is_utf16() const { return is_utf16_; }
  [[nodiscard]] detail::json_renderers& renderers() { return renderers_; }

  // Each of these runs its own transactions.

  template <class Body>
  expected<void> transact(const char* begin, const Body& body) {
    // The time spent waiting for other threads counts, so their timeouts do not add up.
    const auto deadline = connection::clock::now() + lock_timeout;
    const std::lock_guard guard{mutex_};
    database_.deadline(deadline);
    if (const auto done = database_.transact(begin, body); !done)
      return tl::unexpected<error>{to_error(done.error())};
    if (database_.take_log_pages() >= checkpoint_pages)
      checkpoint();
    return {};
  }

  /// One transaction, which ends at the first step that fails.
  template <class Items, class Step>
  expected<void> transact_each(const char* begin, const Items& items, const Step& step) {
    return transact(begin, [&]() -> result<void> {
      for (const auto& item : items)
        if (auto done = step(item); !done)
          return done;
      return {};
    });
  }

  /// Evaluates `predicate` without the write lock.
  template <class Predicate>
  expected<bool> read_flag(const Predicate& predicate) {
    bool holds = false;
    const auto read = [&] { return predicate().map([&](bool value) { holds = value; }); };
    return transact(begin_read, read).map([&] { return holds; });
  }

  /// Returns the first column of the first row.
  expected<std::optional<std::string>> query_value(const char* begin, const char* sql,
                                                   std::initializer_list<parameter> parameters);

  expected<void> prepare_groups();
  /// Migrates the tables for groups if they exist, and returns whether they do.
  expected<bool> prepare_existing_groups() {
    return read_flag([this] { return effects_.exist(); }).and_then([this](bool exist) {
      return (exist ? prepare_groups() : expected<void>{}).map([exist] { return exist; });
    });
  }

  /// Commits the writes or groups that are not refused yet, in one transaction after `prepare`.
  template <class Units, class Prepare>
  std::vector<write_result> write_each(const Units& units, std::vector<write_result> results,
                                       const Prepare& prepare) {
    json_rows json_table{database_};
    for (const auto& unit : units)
      json_table.render(renderers_, unit);
    expected<void> committed;
    // A trigger can roll back the whole transaction. Each repetition has one unit less.
    for (bool repeat = !units.empty(); repeat;) {
      repeat = false;
      committed = transact(begin_write, [&] {
        auto done = prepare().and_then([&] { return json_table.prepare_rendered(); });
        for (std::size_t i = 0; done && i < units.size(); ++i) {
          if (results[i].status == write_status::refused)
            continue;
          done = fenced_writer{database_, is_utf16_, json_table}.write(units[i], results[i]);
          repeat = !done && results[i].status == write_status::refused;
        }
        return done;
      });
    }
    for (auto& outcome : results)
      if (outcome.status == write_status::refused)
        outcome.reason.insert(0, description() + ": ");
      else if (!committed)
        outcome = {write_status::unknown, committed.error().text};
    return results;
  }

  /// Fills one value for each key by `read(key, value)`, in one snapshot.
  template <class Value, class Key, class Read>
  expected<std::vector<Value>> read_effects(std::span<const Key> keys, const Read& read) {
    std::vector<Value> values;
    const auto append = [&](const Key& key) { return read(key, values.emplace_back()); };
    return prepare_groups()
        .and_then([&] { return transact_each(begin_read, keys, append); })
        .map([&] { return std::move(values); });
  }

  // The statements of these must run within the body of a transaction.

  [[nodiscard]] connection& database() { return database_; }
  [[nodiscard]] effect_tables& effects() { return effects_; }
  [[nodiscard]] entity_rows rows_of(std::string_view type) { return {database_, type, is_utf16_}; }
  result<void> overwrite(const std::string& type, const std::string& key, const std::string& state);

private:
  /// How long a call waits for other writers: hundreds of commits.
  static constexpr std::chrono::seconds lock_timeout{2};
  /// Longer, because no caller retries `open`.
  static constexpr std::chrono::seconds open_timeout{10};
  /// SQLite's default.
  static constexpr int checkpoint_pages = 1000;

  /// Holds the write lock meanwhile. Beside other writers, a checkpoint never reaches the end of
  /// the log, and up to SQLite 3.51.2 it can lose commits (sqlite.org/wal.html#walresetbug).
  /// SQLite's blocking modes go on without that lock when they time out. The next commit repeats a
  /// failure.
  void checkpoint();

  [[nodiscard]] error to_error(const failure& cause) const;

  // Constant after `connect`.
  const std::string path_;
  std::string identity_;
  bool is_utf16_ = false;

  detail::json_renderers renderers_;

  std::mutex mutex_;
  connection database_;
  /// A connection cannot run a checkpoint within its own transaction.
  connection checkpointer_;
  effect_tables effects_{database_};
  std::random_device random_;
};

} // namespace caf_gossip::sqlite_impl
