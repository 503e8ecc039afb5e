/// One incarnation of a node of a `test_cluster`.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/cluster/time/virtual_time.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/test_kit/virtual_world.hpp"
#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/cluster.hpp"
#include "seam/test_kit/virtual_system.hpp"

namespace caf_gossip::detail {

/// States: running, killed, terminated. A killed process keeps its actor system, because the test
/// may hold handles of its actors. Terminate all processes of a world before destroying any.
class test_process {
public:
  test_process(virtual_world& world, const node_id& name, const authority& address,
               const std::function<void(caf::actor_system_config&)>& configure, test_hooks hooks);

  [[nodiscard]] caf::actor_system& system() { return *system_; }
  [[nodiscard]] cluster facade() { return cluster::of(*system_); }
  [[nodiscard]] bool is_running() const { return !config_.is_killed; }
  [[nodiscard]] std::vector<std::shared_ptr<shard_region>> regions();
  [[nodiscard]] bool has_loaded_tables();
  /// Empty if the process has none.
  [[nodiscard]] std::filesystem::path state_dir() const;

  /// Returns when this process has more to do than heartbeats and polls that find nothing.
  [[nodiscard]] time_point next_work();

  /// Closes its connections, unlocks its state directory, and runs none of its actors any more.
  void kill();
  void terminate();

private:
  virtual_world& world_;
  driven_config config_;
  std::optional<virtual_system> system_;
};

} // namespace caf_gossip::detail
