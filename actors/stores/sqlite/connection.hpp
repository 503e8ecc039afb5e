/// A connection to an SQLite file, with cached statements. Internal to `sqlite_store`.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <variant>
#include <vector>

#include <sqlite3.h>
#include <tl/expected.hpp>

namespace caf_gossip::sqlite_impl {

struct failure {
  /// SQLite's primary result code.
  int code = SQLITE_ERROR;
  std::string message;
};

template <class T>
using result = tl::expected<T, failure>;

inline result<void> ignored_write() {
  return tl::unexpected<failure>{failure{SQLITE_CONSTRAINT, "a trigger ignored the write"}};
}

/// Bytes are bound as a BLOB.
using parameter = std::variant<std::string_view, std::int64_t>;

struct column {
  bool is_null = true;
  std::int64_t integer = 0;
  std::string bytes;
};

/// Empty if the statement returned no row.
using row = std::vector<column>;

/// The least BLOB above `key`, or the least of all.
inline std::string first_key_after(const std::optional<std::string>& key) {
  return key ? *key + '\0' : "";
}

inline std::int64_t to_limit(std::size_t limit) {
  return static_cast<std::int64_t>(std::min<std::uint64_t>(limit, INT64_MAX));
}

/// Not thread-safe. No statement stays active between calls, so locks are held only by `transact`.
class connection {
public:
  using clock = std::chrono::steady_clock;

  connection() = default;
  connection(const connection&) = delete;
  connection& operator=(const connection&) = delete;

  ~connection() {
    for (const auto& [sql, statement] : statements_)
      sqlite3_finalize(statement);
    sqlite3_close(handle_);
  }

  result<void> open(const std::string& path) {
    // With a shared cache, which the program may have enabled, a write would lock out our reads.
    constexpr int flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_PRIVATECACHE;
    if (const int code = sqlite3_open_v2(path.c_str(), &handle_, flags, nullptr); code != SQLITE_OK)
      return last_failure(code);
    sqlite3_busy_handler(handle_, on_busy, this);
    return {};
  }

  /// Turns SQLite's automatic checkpoints off, and tracks the size of the log instead.
  void track_log() { sqlite3_wal_hook(handle_, on_commit, this); }
  /// The pages in the log after this connection's last commit; 0 without one since the last call.
  [[nodiscard]] int take_log_pages() { return std::exchange(log_pages_, 0); }

  /// Later calls wait for the locks of other connections until `deadline`.
  void deadline(clock::time_point deadline) { deadline_ = deadline; }

  /// The clock of leases, receipts and purges.
  std::function<std::chrono::system_clock::time_point()> time_of_day = [] {
    return std::chrono::system_clock::now();
  };
  [[nodiscard]] std::int64_t now_ms() const {
    return time_of_day().time_since_epoch() / std::chrono::milliseconds{1};
  }

  /// Sleeps before the next attempt to get a lock, or returns false after the deadline. SQLite's
  /// own handler sleeps up to 100 ms, in which other processes commit hundreds of times.
  [[nodiscard]] bool back_off(int attempt) const {
    if (clock::now() >= deadline_)
      return false;
    std::this_thread::sleep_for(std::chrono::microseconds{50} * std::min(attempt + 1, 10));
    return true;
  }

  /// Passes rows to `visit` until that returns false. `sql` must outlive the connection.
  template <class Visit, class Parameters = std::initializer_list<parameter>>
  result<void> scan(const char* sql, const Parameters& parameters, const Visit& visit) {
    auto*& statement = statements_[sql];
    int code = statement != nullptr ? SQLITE_OK
                                    : sqlite3_prepare_v2(handle_, sql, -1, &statement, nullptr);
    int index = 0;
    for (const auto& value : parameters)
      if (code == SQLITE_OK)
        code = bind(statement, ++index, value);
    result<bool> wants_more = true;
    if (code != SQLITE_OK)
      wants_more = last_failure(code);
    while (wants_more && *wants_more)
      if (code = sqlite3_step(statement); code == SQLITE_ROW)
        wants_more = read_row(statement).map(visit);
      else if (code == SQLITE_DONE)
        wants_more = false;
      else
        wants_more = last_failure(code);
    if (code = sqlite3_reset(statement); code != SQLITE_OK && wants_more)
      return last_failure(code);
    return wants_more.map([](bool) {});
  }

  /// Returns the first row.
  result<row> query(const char* sql, std::initializer_list<parameter> parameters = {}) {
    row first;
    const auto keep = [&](row&& found) {
      first = std::move(found);
      return false;
    };
    return scan(sql, parameters, keep).map([&] { return std::move(first); });
  }

  result<bool> has_row(const char* sql, std::initializer_list<parameter> parameters = {}) {
    return query(sql, parameters).map([](const row& found) { return !found.empty(); });
  }

  result<void> execute(const char* sql, std::initializer_list<parameter> parameters = {}) {
    return query(sql, parameters).map([](const row&) {});
  }

  /// Runs several statements without parameters.
  result<void> execute_script(const char* sql) {
    if (const int code = sqlite3_exec(handle_, sql, nullptr, nullptr, nullptr); code != SQLITE_OK)
      return last_failure(code);
    return {};
  }

  /// Runs `begin`, then `body`, which returns a `result<void>`. Commits if both succeed.
  template <class Body>
  result<void> transact(const char* begin, const Body& body) {
    const rollback_guard guard{handle_};
    return execute(begin).and_then(body).and_then([this] { return execute("COMMIT"); });
  }

  /// Some errors roll the whole transaction back.
  [[nodiscard]] bool in_transaction() const { return sqlite3_get_autocommit(handle_) == 0; }

  /// The absolute path without symbolic links. Empty for a database in memory.
  [[nodiscard]] std::string file_name() const {
    const char* name = sqlite3_db_filename(handle_, "main");
    return name != nullptr ? name : "";
  }

  /// The number of rows that the last statement changed, without those changed by triggers.
  [[nodiscard]] int changes() const { return sqlite3_changes(handle_); }

private:
  /// Releases the file's locks after errors and exceptions.
  struct rollback_guard {
    explicit rollback_guard(sqlite3* database) : handle(database) {}
    rollback_guard(const rollback_guard&) = delete;
    rollback_guard& operator=(const rollback_guard&) = delete;

    ~rollback_guard() {
      if (sqlite3_get_autocommit(handle) == 0)
        sqlite3_exec(handle, "ROLLBACK", nullptr, nullptr, nullptr);
    }

    sqlite3* handle;
  };

  static int on_busy(void* self, int attempt) {
    return static_cast<const connection*>(self)->back_off(attempt) ? 1 : 0;
  }

  static int on_commit(void* self, sqlite3*, const char*, int pages) {
    static_cast<connection*>(self)->log_pages_ = pages;
    return SQLITE_OK;
  }

  static int bind(sqlite3_stmt* statement, int index, const parameter& value) {
    const auto* bytes = std::get_if<std::string_view>(&value);
    if (bytes == nullptr)
      return sqlite3_bind_int64(statement, index, std::get<std::int64_t>(value));
    if (bytes->empty()) // A null pointer would bind NULL.
      return sqlite3_bind_zeroblob(statement, index, 0);
    return sqlite3_bind_blob64(statement, index, bytes->data(), bytes->size(), nullptr);
  }

  result<row> read_row(sqlite3_stmt* statement) const {
    row columns(static_cast<std::size_t>(sqlite3_column_count(statement)));
    for (int index = 0; auto& value : columns) {
      const int type = sqlite3_column_type(statement, index);
      value.is_null = type == SQLITE_NULL;
      if (type == SQLITE_INTEGER)
        value.integer = sqlite3_column_int64(statement, index);
      const void* bytes = type == SQLITE_TEXT ? sqlite3_column_text(statement, index)
                                              : sqlite3_column_blob(statement, index);
      if (bytes != nullptr)
        value.bytes.assign(static_cast<const char*>(bytes),
                           static_cast<std::size_t>(sqlite3_column_bytes(statement, index)));
      else if (sqlite3_errcode(handle_) == SQLITE_NOMEM)
        return last_failure(SQLITE_NOMEM);
      ++index;
    }
    return columns;
  }

  [[nodiscard]] tl::unexpected<failure> last_failure(int code) const {
    return tl::unexpected<failure>{failure{code, sqlite3_errmsg(handle_)}};
  }

  sqlite3* handle_ = nullptr;
  clock::time_point deadline_;
  int log_pages_ = 0;
  std::map<const char*, sqlite3_stmt*> statements_;
};

} // namespace caf_gossip::sqlite_impl
