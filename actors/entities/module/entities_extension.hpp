/// Adds entities and tracing to the cluster module.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/cluster/admin/doctor_window.hpp"
#include "actors/cluster/extension/extension.hpp"
#include "actors/cluster/module/module.hpp"
#include "actors/entities/entity_services.hpp"
#include "actors/entities/types/entity_types.hpp"
#include "actors/remoting/module/remoting_extension.hpp"

namespace caf_gossip {

/// Makes the extensions of the full library.
[[nodiscard]] extension_factory actor_extensions(letters_factory letters = make_letters);

class entities_extension final : public extension, public entity_services {
public:
  entities_extension(cluster_module& owner, const remoting_extension& remoting,
                     std::shared_ptr<entity_types> types)
      : owner_(owner), remoting_(remoting), types_(std::move(types)) {}

  [[nodiscard]] const expected<config>& status() const override { return owner_.status(); }
  [[nodiscard]] const std::shared_ptr<actor_directory>& directory() const override {
    return remoting_.directory();
  }
  [[nodiscard]] const std::shared_ptr<topic_registry>& topics() const override {
    return remoting_.topics();
  }
  [[nodiscard]] const std::shared_ptr<shared_gossiper>& state() const override {
    return owner_.state();
  }
  [[nodiscard]] entity_types& entities() const override { return *types_; }
  [[nodiscard]] const event_stream_actor_handle& event_stream() const override {
    return owner_.event_stream();
  }
  [[nodiscard]] const std::shared_ptr<actor_thread>& service_thread() const override {
    return owner_.service_thread();
  }
  [[nodiscard]] const std::shared_ptr<detail::tracer>& tracer() const override { return tracer_; }
  void add(caf::actor actor) override { owner_.add(std::move(actor)); }

  void init(caf::actor_system_config& cfg) override;
  void start() override;
  void stop(stop_phase phase) override;
  [[nodiscard]] std::optional<hindrance> why_not_ready() const override;
  [[nodiscard]] std::vector<admin_route> routes() override;
  void write_metrics(std::string& text) const override;
  void diagnose(std::vector<finding>& findings, bool is_poll) override;
  [[nodiscard]] std::optional<std::string> describe(const gossip_update& update) const override;

private:
  [[nodiscard]] cluster node() const { return cluster::of(owner_.system()); }

  cluster_module& owner_;
  const remoting_extension& remoting_;
  const std::shared_ptr<entity_types> types_;
  std::shared_ptr<detail::tracer> tracer_;
  doctor_window<std::vector<entity_stats>> host_window_;
};

} // namespace caf_gossip
