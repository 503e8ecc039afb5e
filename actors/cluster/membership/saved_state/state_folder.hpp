/// A folder that belongs to one process at a time, with files that are either old or new.
#pragma once

#include <cstddef>
#include <filesystem>
#include <string>
#include <string_view>
#include <utility>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

/// The secret of a node that signs.
inline constexpr std::string_view key_file_name = "identity.key";
/// The process that uses the folder holds an `flock` on this file.
inline constexpr std::string_view lock_file_name = "lock";

class state_folder {
public:
  static constexpr int set_aside_max = 100;
  /// Only journals are larger.
  static constexpr std::size_t file_bytes_max = 1U << 20U;

  /// Makes the folder if there is none, for its owner only, and keeps it for this object. Errors:
  /// invalid_state if another one has it; invalid_config if it cannot be used, with the reason.
  static expected<state_folder> open(const std::filesystem::path& where);

  /// Returns the text of a file, an empty one if there is none. Errors: invalid_state.
  [[nodiscard]] expected<std::string> read(std::string_view name,
                                           std::size_t bytes_max = file_bytes_max) const;

  /// Replaces a file. After a crash at any moment it has the old text or the new one. Errors:
  /// invalid_state; the old text stands then.
  expected<void> write(std::string_view name, std::string_view text) const;

  /// Appends to a file that exists, and syncs it. Errors: invalid_state; the file may then end with
  /// a part of the text.
  expected<void> append(std::string_view name, std::string_view text) const;

  /// Gives a file that is of no use the ending ".unusable", so that nothing is lost. Earlier ones
  /// get numbers; the last number is used again.
  void set_aside(std::string_view name) const;

  /// The same for a file that stays in use until it is replaced: it gets that name as a second one.
  void keep_aside(std::string_view name) const;

  /// Identifies this directory by inode and creation time, which a rename keeps and a copy of the
  /// files does not. Empty if the file system records no creation time.
  [[nodiscard]] std::string fingerprint() const;

  [[nodiscard]] const std::filesystem::path& path() const { return path_; }

private:
  /// Closes a file at the end of its scope.
  struct file {
    int number;

    explicit file(int opened) : number(opened) {}
    file(file&& other) noexcept : number(std::exchange(other.number, -1)) {}
    ~file();
  };

  /// Frees the name with the ending ".unusable", and returns it.
  [[nodiscard]] std::string free_aside_name(std::string_view name) const;

  state_folder(std::filesystem::path where, int lock) : path_(std::move(where)), lock_(lock) {}

  std::filesystem::path path_;
  file lock_;
};

} // namespace caf_gossip
