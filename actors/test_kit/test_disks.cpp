#include "actors/test_kit/test_disks.hpp"

#include <cerrno>
#include <cstdlib>
#include <string>
#include <system_error>
#include <vector>

#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/test_response.hpp"

namespace caf_gossip::detail {

namespace {

/// A node syncs each file that it saves, which costs nothing on the tmpfs /dev/shm.
std::vector<std::filesystem::path> disk_locations() {
  if (const char* chosen = std::getenv("TMPDIR"); chosen != nullptr && *chosen != '\0')
    return {chosen};
  return {"/dev/shm", "/tmp"};
}

std::filesystem::path make_disk_root() {
  std::string reason;
  for (const auto& parent : disk_locations()) {
    // A test may change its working directory.
    std::string name = std::filesystem::absolute(parent) / "caf_gossip_disks_XXXXXX";
    if (::mkdtemp(name.data()) != nullptr)
      return name;
    const std::error_code failure{errno, std::generic_category()};
    reason = in_quotes(parent.string()) + ": " + failure.message();
  }
  throw test_failure{"cannot create the hosts' disks in " + reason
                     + "; set TMPDIR to a writable directory"};
}

} // namespace

test_disks::test_disks() : root_(make_disk_root()) {}

test_disks::~test_disks() {
  std::error_code ignored;
  std::filesystem::remove_all(root_, ignored);
}

void test_disks::format(const node_id& host) const {
  try {
    std::filesystem::remove_all(path(host));
    std::filesystem::create_directory(path(host), root_); // With the permissions of `root_`.
  } catch (const std::filesystem::filesystem_error& failure) {
    throw test_failure{"cannot create the disk of " + host + ": " + failure.what()};
  }
}

} // namespace caf_gossip::detail
