/// Adds entities and tracing to the cluster module, and gives them what they need from their node.
#pragma once

#include <memory>

#include "actors/cluster/module/module.hpp"

namespace caf_gossip {

class actor_directory;
class entity_types;
class remoting_extension;
class topic_registry;

namespace detail {
class tracer;
} // namespace detail

/// Each version of CAF defines it. Registers the message types of remoting and entities.
void add_actor_types(caf::actor_system_config& cfg);

/// The accessors are thread-safe. It lives as long as the scheduler of its actor system.
class entity_services final : public extension {
public:
  entity_services(cluster_module& owner, const remoting_extension& remoting,
                  std::shared_ptr<entity_types> types);

  /// Returns nullptr before the module starts, after it has stopped, and after `load_cluster`
  /// alone.
  [[nodiscard]] static entity_services* of(caf::actor_system& sys);

  [[nodiscard]] const expected<config>& status() const { return owner_.status(); }
  [[nodiscard]] const std::shared_ptr<actor_directory>& directory() const { return directory_; }
  [[nodiscard]] const std::shared_ptr<topic_registry>& topics() const { return topics_; }
  [[nodiscard]] const std::shared_ptr<shared_gossiper>& state() const { return owner_.state(); }
  [[nodiscard]] entity_types& entities() const { return *types_; }
  [[nodiscard]] const auto& membership() const { return owner_.membership(); }
  [[nodiscard]] const auto& view() const { return owner_.view(); }
  [[nodiscard]] const auto& event_stream() const { return owner_.event_stream(); }
  [[nodiscard]] const auto& service_thread() const { return owner_.service_thread(); }
  /// Never null.
  [[nodiscard]] const std::shared_ptr<detail::tracer>& tracer() const { return tracer_; }
  /// Terminates an actor when the module stops.
  void add(caf::actor actor) { owner_.add(std::move(actor)); }
  /// Terminates such an actor now.
  void retire(const caf::actor& actor) const { owner_.retire(actor); }

private:
  void init(caf::actor_system_config& cfg) override;
  void stop(stop_phase phase) override;
  [[nodiscard]] std::optional<not_ready_reason> why_not_ready() const override;
  [[nodiscard]] expected<void> await_admission(std::chrono::milliseconds limit) const override;

  cluster_module& owner_;
  /// These two are members of the remoting extension.
  const std::shared_ptr<actor_directory>& directory_;
  const std::shared_ptr<topic_registry>& topics_;
  const std::shared_ptr<entity_types> types_;
  std::shared_ptr<detail::tracer> tracer_;
};

} // namespace caf_gossip
