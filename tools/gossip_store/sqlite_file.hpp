/// An SQLite store that only this program has open.
#pragma once

#include <string>
#include <type_traits>
#include <utility>

#include "actors/stores/sqlite/connection.hpp"

namespace caf_gossip::tools {

/// Locks the file exclusively while it lives. Failures throw `std::runtime_error`.
class sqlite_file {
public:
  /// Fails if another connection has the file open. Migrates an older format, as a host would.
  explicit sqlite_file(std::string path);

  [[nodiscard]] sqlite_impl::connection& database() { return database_; }
  [[nodiscard]] bool is_utf16() const { return is_utf16_; }
  [[nodiscard]] bool has_effects() const { return has_effects_; }
  [[nodiscard]] bool has_feed();

  template <class T>
  T require(sqlite_impl::result<T> outcome) const {
    if (!outcome)
      refuse(explain(outcome.error()));
    if constexpr (!std::is_void_v<T>)
      return std::move(*outcome);
  }
  [[noreturn]] void refuse(const std::string& reason) const;

private:
  [[nodiscard]] std::string explain(const sqlite_impl::failure& cause) const;

  const std::string path_;
  sqlite_impl::connection database_;
  bool is_utf16_ = false;
  bool has_effects_ = false;
};

} // namespace caf_gossip::tools
