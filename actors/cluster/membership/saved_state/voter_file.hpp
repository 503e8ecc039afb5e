/// The file `voters.json` in the state directory.
#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "actors/cluster/membership/saved_state/state_folder.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/membership/members/saved_voters.hpp"

namespace caf_gossip {

/// Thread-safe.
class voter_file {
public:
  static constexpr std::string_view name = "voters.json";

  voter_file(std::shared_ptr<const state_folder> folder, std::string cluster_name, node_id id);

  /// Returns no voters if there is no file, or if it belongs to another node or cluster. Errors:
  /// invalid_state, if the file is unreadable or corrupt; a corrupt file is set aside.
  [[nodiscard]] expected<detail::saved_voters> load() const;

  /// Blocks until the disk has the voters. Does nothing after a call with a higher `number`.
  /// Errors: invalid_state; the file is set aside then, because an outdated set is worse than none.
  expected<void> save(std::uint64_t number, const detail::saved_voters& voters);

private:
  const std::shared_ptr<const state_folder> folder_;
  const std::string cluster_name_;
  const node_id id_;
  std::mutex mutex_;
  std::uint64_t last_number_ = 0;
};

} // namespace caf_gossip
