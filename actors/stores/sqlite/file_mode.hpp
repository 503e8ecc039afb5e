/// Keeps other users out of an SQLite file. Internal to `sqlite_store`.
#pragma once

#include <string>

#include "actors/stores/sqlite/connection.hpp"

namespace caf_gossip::sqlite_impl {

/// Creates a missing file with mode 640, less the umask. SQLite would create it with 644, and
/// another user could open it before a `chmod`. Leaves errors to the open that follows.
void create_private_file(const std::string& path);

/// Removes the permissions of others from an open database and its logs. SQLite gives new logs the
/// mode of the database. `file_name` is empty for a database in memory.
[[nodiscard]] result<void> exclude_other_users(const std::string& file_name);

} // namespace caf_gossip::sqlite_impl
