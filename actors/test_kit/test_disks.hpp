/// The state directories of the hosts of a `test_cluster`.
#pragma once

#include <filesystem>

#include "caf_gossip/base/member_ref.hpp"

namespace caf_gossip::detail {

/// Owns a temporary directory, with a subdirectory for each host. Calls throw `test_failure`.
class test_disks {
public:
  test_disks();
  ~test_disks();
  test_disks(const test_disks&) = delete;
  test_disks& operator=(const test_disks&) = delete;

  [[nodiscard]] std::filesystem::path path(const node_id& host) const { return root_ / host; }
  /// Gives the host a new, empty directory at its `path`.
  void format(const node_id& host) const;

private:
  std::filesystem::path root_;
};

} // namespace caf_gossip::detail
