/// An open SQLite file and the transactions on it. Internal to `sqlite_store`.
#pragma once

#include <chrono>
#include <cstddef>
#include <mutex>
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
#include "caf_gossip/detail/json_store.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip::sqlite_impl {

/// Has one connection for writes, and one for reads, which never waits for the file's write lock. A
/// read sees each commit that has returned, and only commits that are on disk. A database without a
/// write-ahead log, as in memory, reads on the connection for writes.
///
/// Thread-safe. The lock order is `writer_`, the file's write lock, `own_reader_`. A transaction
/// must not start another.
class session {
public:
  explicit session(std::string path) : path_(std::move(path)) {}

  /// Opens, creates or migrates the file, before all other calls.
  expected<void> connect(bool allow_other_users);

  [[nodiscard]] const std::string& identity() const { return identity_; }
  [[nodiscard]] std::string description() const { return "SQLite file " + path_; }
  [[nodiscard]] bool is_utf16() const { return is_utf16_; }
  [[nodiscard]] detail::json_renderers& renderers() { return renderers_; }

  [[nodiscard]] bool has_own_reader() const { return reader_ == &own_reader_; }

  // Each of these runs its own transactions.

  /// `body` must use `database()`.
  template <class Body>
  expected<void> write(const Body& body) {
    const auto guard = writer_.lock();
    if (const auto done = database().transact(begin_write, body); !done)
      return tl::unexpected<error>{to_error(done.error())};
    if (database().take_log_pages() >= checkpoint_pages)
      checkpoint();
    return {};
  }

  /// `body` must use only the connection that it gets.
  template <class Body>
  expected<void> read(const Body& body) {
    const auto guard = reader_->lock();
    return reader_->database.transact("BEGIN", [&] { return body(reader_->database); })
        .map_error([this](const failure& cause) { return to_error(cause); });
  }

  /// Both run one transaction, which ends at the first step that fails.
  template <class Items, class Step>
  expected<void> write_all(const Items& items, const Step& step) {
    return write([&] { return for_each(items, step); });
  }
  template <class Items, class Step>
  expected<void> read_all(const Items& items, const Step& step) {
    return read([&](connection& reader) {
      return for_each(items, [&](const auto& item) { return step(reader, item); });
    });
  }

  /// Returns the value of `query(connection)`.
  template <class Value, class Query>
  expected<Value> read_value(const Query& query) {
    Value value{};
    const auto keep = [&](Value found) { value = std::move(found); };
    return read([&](connection& reader) { return query(reader).map(keep); }).map([&] {
      return std::move(value);
    });
  }

  /// Do the tables for groups exist?
  expected<bool> has_groups() {
    return read_value<bool>([](connection& reader) { return effect_tables{reader}.exist(); });
  }
  expected<void> prepare_groups();
  /// Migrates the tables for groups if they exist, and returns whether they do.
  expected<bool> prepare_existing_groups() {
    return has_groups().and_then([this](bool exist) {
      return (exist ? prepare_groups() : expected<void>{}).map([exist] { return exist; });
    });
  }

  /// Commits the writes or groups that are not refused yet, in one transaction after `prepare`.
  template <class Units, class Prepare>
  std::vector<write_result> write_each(const Units& units, std::vector<write_result> results,
                                       const Prepare& prepare) {
    json_rows json_table{database()};
    for (const auto& unit : units)
      json_table.render(renderers_, unit);
    expected<void> committed;
    // A trigger can roll back the whole transaction. Each repetition has one unit less.
    for (bool repeat = !units.empty(); repeat;) {
      repeat = false;
      committed = write([&] {
        auto done = prepare().and_then([&] { return json_table.prepare_rendered(); });
        for (std::size_t i = 0; done && i < units.size(); ++i) {
          if (results[i].status == write_status::refused)
            continue;
          done = fenced_writer{database(), is_utf16_, json_table}.write(units[i], results[i]);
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

  /// Fills one value for each key by `fill(connection, key, value)`, in one snapshot.
  template <class Value, class Key, class Fill>
  expected<std::vector<Value>> read_effects(std::span<const Key> keys, const Fill& fill) {
    std::vector<Value> values;
    const auto append = [&](connection& reader, const Key& key) {
      return fill(reader, key, values.emplace_back());
    };
    return prepare_groups().and_then([&] { return read_all(keys, append); }).map([&] {
      return std::move(values);
    });
  }

  [[nodiscard]] entity_rows rows_of(connection& source, std::string_view type) const {
    return {source, type, is_utf16_};
  }

  // The statements of these must run within the body of a write.

  [[nodiscard]] connection& database() { return writer_.database; }
  result<void> overwrite(const std::string& type, const std::string& key, const std::string& state);

private:
  static constexpr const char* begin_write = "BEGIN IMMEDIATE";
  /// How long a call waits for other writers: hundreds of commits.
  static constexpr std::chrono::seconds lock_timeout{2};
  /// Longer, because no caller retries `open`.
  static constexpr std::chrono::seconds open_timeout{10};
  /// How long a checkpoint waits for this store's own read, while all writers wait for it.
  static constexpr std::chrono::milliseconds reader_timeout{20};
  /// SQLite's default.
  static constexpr int checkpoint_pages = 1000;

  struct shared_connection {
    /// The time spent waiting for other threads counts, so their timeouts do not add up.
    [[nodiscard]] std::unique_lock<std::timed_mutex> lock() {
      const auto deadline = connection::clock::now() + lock_timeout;
      std::unique_lock{turnstile}.unlock();
      std::unique_lock guard{mutex};
      database.deadline(deadline);
      return guard;
    }

    /// A checkpoint holds it while it waits for `mutex`, which constant reads would never yield.
    std::mutex turnstile;
    std::timed_mutex mutex;
    connection database;
  };

  template <class Items, class Step>
  static result<void> for_each(const Items& items, const Step& step) {
    for (const auto& item : items)
      if (auto done = step(item); !done)
        return done;
    return {};
  }

  result<void> open_reader();

  /// Holds the write lock meanwhile. Beside other writers, a checkpoint never reaches the end of
  /// the log, and up to SQLite 3.51.2 it can lose commits (sqlite.org/wal.html#walresetbug).
  /// SQLite's blocking modes go on without that lock when they time out. The next commit repeats a
  /// failure. It also pauses our reads, whose snapshots would keep the log from starting over.
  void checkpoint();

  [[nodiscard]] error to_error(const failure& cause) const;

  // Constant after `connect`.
  const std::string path_;
  std::string identity_;
  bool is_utf16_ = false;
  shared_connection* reader_ = &writer_;

  detail::json_renderers renderers_;

  /// Closes last, and so runs the final checkpoint.
  shared_connection writer_;
  shared_connection own_reader_;
  /// A connection cannot run a checkpoint within its own transaction.
  connection checkpointer_;
  std::random_device random_;
};

} // namespace caf_gossip::sqlite_impl
