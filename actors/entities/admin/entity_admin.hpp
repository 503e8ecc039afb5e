/// Adds the routes, metrics and findings of entities and tracing to the admin endpoint.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/cluster/admin/doctor_window.hpp"
#include "actors/cluster/module/module.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "caf_gossip/entities/census.hpp"

namespace caf_gossip {

class entity_admin final : public extension {
public:
  entity_admin(cluster_module& owner, std::shared_ptr<const entity_types> types)
      : owner_(owner), types_(std::move(types)) {}

private:
  [[nodiscard]] std::vector<admin_route> routes() override;
  void write_metrics(std::string& text) const override;
  void diagnose(std::vector<finding>& findings, bool is_poll) override;
  [[nodiscard]] std::optional<std::string> describe(const gossip_update& update) const override;

  cluster_module& owner_;
  const std::shared_ptr<const entity_types> types_;
  doctor_window<std::vector<entity_census>> host_window_;
};

} // namespace caf_gossip
