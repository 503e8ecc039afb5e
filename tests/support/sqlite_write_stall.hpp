/// A write lock on an SQLite file, for which the writes of a store wait without their timeout.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <string_view>

#include <boost/test/unit_test.hpp>
#include <sqlite3.h>

#include "caf_gossip/sqlite_store.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/sqlite_client.hpp"

namespace caf_gossip::test {

/// Only one may exist at a time.
class sqlite_write_stall {
public:
  /// Returns a store whose writes can be stalled.
  static std::shared_ptr<entity_store> open(const std::string& path) {
    const auto add_trace = +[](sqlite3* handle, const char**, const sqlite3_api_routines*) {
      return sqlite3_trace_v2(handle, SQLITE_TRACE_STMT, on_statement, nullptr);
    };
    sqlite3_auto_extension(reinterpret_cast<void (*)()>(add_trace));
    const auto store = caf_gossip::sqlite_store::open(path);
    sqlite3_reset_auto_extension();
    return store.value();
  }

  explicit sqlite_write_stall(const std::string& path) : locker_(path) {
    BOOST_REQUIRE(eventually([&] { return locker_.run_script("BEGIN IMMEDIATE"); }));
    is_locked = true;
  }
  sqlite_write_stall(const sqlite_write_stall&) = delete;
  sqlite_write_stall& operator=(const sqlite_write_stall&) = delete;
  ~sqlite_write_stall() {
    locker_.run_script("ROLLBACK");
    is_locked = false;
  }

  [[nodiscard]] static bool has_waiting_write() { return is_locked && waiting > 0; }

private:
  static int on_statement(unsigned, void*, void*, void* sql) {
    if (std::string_view{static_cast<const char*>(sql)} == "BEGIN IMMEDIATE") {
      ++waiting;
      if (!eventually([] { return !is_locked; }))
        is_locked = false; // The test hangs behind this write.
      --waiting;
    }
    return 0;
  }

  static inline std::atomic<bool> is_locked = false;
  static inline std::atomic<int> waiting = 0;
  sqlite_client locker_;
};

} // namespace caf_gossip::test
