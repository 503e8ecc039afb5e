/// Explains what is wrong with the path of an SQLite file. Internal to `sqlite_store`.
#pragma once

#include <algorithm>
#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>

#include <sqlite3.h>

#include "actors/stores/sqlite/connection.hpp"

namespace caf_gossip::sqlite_impl {

/// Returns why `path` is probably not the intended file, or null. SQLite would create an empty
/// store there. An existing file is accepted under any name. No reason quotes the path, because a
/// connection string can contain a password.
[[nodiscard]] inline const char* find_path_defect(std::string_view path) {
  const auto contains = [&](auto part) { return path.find(part) != std::string_view::npos; };
  const auto has_at_edge = [&](auto part) {
    return path.starts_with(part) || path.ends_with(part);
  };
  if (path.empty()) // SQLite would use a temporary file.
    return "the store needs the path of a file";
  if (std::error_code ignored; !contains('\0') && std::filesystem::exists(path, ignored))
    return nullptr;
  if (std::ranges::any_of(path, [](unsigned char byte) { return byte < ' '; }))
    return "the SQLite path contains a line break or another control character; remove it";
  if (has_at_edge(' ') || has_at_edge("\u00a0") || has_at_edge("\u200b") || has_at_edge("\ufeff"))
    return "the SQLite path starts or ends with whitespace or a byte order mark; remove it";
  if (path.front() == path.back() && (has_at_edge('"') || has_at_edge('\'')))
    return "the SQLite path is quoted; remove the quotes";
  if ((contains("://") && !path.starts_with("file:")) || path.starts_with("sqlite:")
      || path.starts_with("jdbc:") || path.starts_with("Data Source=") || contains("password=")
      || contains("dbname=") || (path.starts_with("host=") && !contains('/')))
    return "expected the path of an SQLite file, not a URL or a connection string";
  return nullptr;
}

/// SQLite reports most causes only as "unable to open database file".
[[nodiscard]] inline failure explain_open_failure(const std::string& path, failure cause) {
  namespace fs = std::filesystem;
  if ((cause.code != SQLITE_CANTOPEN && cause.code != SQLITE_READONLY) || path.starts_with("file:"))
    return cause;
  std::error_code problem;
  const auto directory = fs::absolute(path, problem).parent_path();
  if (fs::is_directory(path, problem))
    cause.message += ": the path is a directory; append a file name";
  else if (problem && problem != std::errc::no_such_file_or_directory)
    cause.message += ": " + problem.message();
  else if (!fs::exists(directory, problem))
    cause.message += ": the directory " + directory.string() + " does not exist"
                     + (path.starts_with('~') ? "; only a shell expands '~'" : "");
  else
    cause.message += "; check that this user can write the file and its directory";
  return cause;
}

} // namespace caf_gossip::sqlite_impl
