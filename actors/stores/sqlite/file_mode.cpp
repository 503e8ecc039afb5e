#include "actors/stores/sqlite/file_mode.hpp"

#include <sys/stat.h>

#include <filesystem>
#include <system_error>

namespace caf_gossip::sqlite_impl {

void create_private_file(const std::string& path) {
  // Not `open`: closing a descriptor releases the locks that other threads hold on the file.
  if (path != ":memory:" && !path.starts_with("file:"))
    (void)::mknod(path.c_str(), S_IFREG | S_IRUSR | S_IWUSR | S_IRGRP, 0);
}

result<void> exclude_other_users(const std::string& file_name) {
  namespace fs = std::filesystem;
  if (file_name.empty())
    return {};
  for (const auto* suffix : {"", "-wal", "-shm", "-journal"}) {
    const auto file = file_name + suffix;
    std::error_code problem;
    const auto status = fs::status(file, problem);
    if (!fs::is_regular_file(status)
        || (status.permissions() & fs::perms::others_all) == fs::perms::none)
      continue;
    fs::permissions(file, fs::perms::others_all, fs::perm_options::remove, problem);
    if (problem && problem != std::errc::no_such_file_or_directory)
      return tl::unexpected<failure>{
          failure{SQLITE_PERM, "other users have access, and the mode cannot be changed ("
                                   + problem.message() + "); run as its owner: chmod o= " + file
                                   + ", or set sqlite_options::allow_other_users"}};
  }
  return {};
}

} // namespace caf_gossip::sqlite_impl
