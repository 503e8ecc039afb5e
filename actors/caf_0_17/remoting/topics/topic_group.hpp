/// Offers topics as CAF groups: `sys.groups().get("cluster", "orders")`. Nothing else depends on
/// groups.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include <caf/group.hpp>
#include <caf/group_module.hpp>

namespace caf_gossip {

class topic_registry;

/// Thread-safe. CAF compares groups by address, so a name has at most one group at a time.
class topic_module final : public caf::group_module {
public:
  topic_module(caf::actor_system& sys, std::shared_ptr<topic_registry> registry)
      : caf::group_module(sys, "cluster"), registry_(std::move(registry)) {}

  caf::expected<caf::group> get(const std::string& topic) override;
  caf::error load(caf::deserializer& source, caf::group& storage) override;
  void stop() override;
  [[nodiscard]] std::size_t size() const {
    const std::lock_guard guard{mutex_};
    return groups_.size();
  }

private:
  const std::shared_ptr<topic_registry> registry_;
  mutable std::mutex mutex_;
  std::map<std::string, caf::group> groups_;
  /// At this size the groups without a holder are removed. An actor holds the groups it has joined.
  std::size_t sweep_at_ = 0;
};

} // namespace caf_gossip
