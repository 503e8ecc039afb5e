/// Reads all rows of an SQLite store for a copy.
#pragma once

#include <cstddef>
#include <functional>
#include <initializer_list>
#include <set>
#include <string>

#include "actors/stores/sqlite/connection.hpp"
#include "tools/gossip_store/copied_row.hpp"
#include "tools/gossip_store/sqlite_file.hpp"

namespace caf_gossip::tools {

/// Locks the file exclusively while it lives. Failures throw `std::runtime_error`.
class sqlite_source {
public:
  using row_visitor = std::function<void(copied_row)>;

  explicit sqlite_source(std::string path);

  /// The order is the same for each call. `visit` may throw.
  void for_each_row(const row_visitor& visit);

private:
  [[nodiscard]] std::set<std::string> read_types();
  void read_states(const std::string& type, const row_visitor& visit);
  /// The first `string_count` columns are strings, and the others are numbers.
  void read_table(row_kind kind, std::size_t string_count, const char* sql,
                  const row_visitor& visit);
  void scan(const char* sql, std::initializer_list<sqlite_impl::parameter> parameters,
            const std::function<void(sqlite_impl::row&)>& visit);

  sqlite_file file_;
  std::set<std::string> types_;
};

} // namespace caf_gossip::tools
