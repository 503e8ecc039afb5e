/// A place for the files of a test.
#pragma once

#include <cstdlib>
#include <filesystem>
#include <stdexcept>
#include <string>
#include <system_error>

namespace caf_gossip::test {

/// A new folder, removed at the end with all that is in it. A process that outlives the test
/// cannot make its file again.
class temporary_folder {
public:
  temporary_folder() {
    if (::mkdtemp(path_.data()) == nullptr)
      throw std::runtime_error{"cannot make " + path_};
  }

  ~temporary_folder() {
    std::error_code failure;
    do
      std::filesystem::remove_all(path_, failure);
    while (failure == std::errc::directory_not_empty); // A file was made meanwhile.
  }

  temporary_folder(const temporary_folder&) = delete;
  temporary_folder& operator=(const temporary_folder&) = delete;

  /// Returns the path of a file in it.
  [[nodiscard]] std::string file(const std::string& name) const { return path_ + "/" + name; }

private:
  std::string path_ = std::filesystem::temp_directory_path() / "caf_gossip_XXXXXX";
};

} // namespace caf_gossip::test
