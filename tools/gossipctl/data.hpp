/// The commands of gossipctl for replicated tables.
#pragma once

#include <optional>
#include <string>

#include "tools/gossipctl/client.hpp"

namespace caf_gossip::tools {

struct table_arguments {
  std::string name;
  /// A key, or the prefix of a list. After "hex:" it gives the bytes in hexadecimal.
  std::string key;
  std::string value;
  bool is_value_hex = false;
  /// The node checks it, because CLI11 would wrap a negative number.
  std::string amount = "1";
  std::optional<unsigned> ttl_seconds;
  /// Unset means a majority of the replicas.
  std::optional<unsigned> members;
  unsigned seconds = 5;
};

/// These throw what `node::ask` throws, and `usage_error`.
void list_tables(const node& at);
/// Holds one page at a time.
void list_rows(const node& at, const table_arguments& arguments);
void show_row(const node& at, const table_arguments& arguments);
/// With a time to live, it inserts the key into an expiring set.
void put_row(const node& at, const table_arguments& arguments);
void erase_row(const node& at, const table_arguments& arguments);
void add_count(const node& at, const table_arguments& arguments);
void force_load(const node& at, const table_arguments& arguments);

} // namespace caf_gossip::tools
