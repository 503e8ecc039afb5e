/// How the module is a part of an actor system of CAF 0.17.
#pragma once

#include <memory>

#include <caf/actor_system.hpp>

namespace caf_gossip {

class topic_registry;

namespace compat {

/// It uses the slot of the network manager, which CAF 0.17.6 as packaged leaves empty; a system
/// cannot have both this module and CAF's own experimental network manager.
class module_base : public caf::actor_system::module {
public:
  ~module_base() override;
  module_base(const module_base&) = delete;
  module_base& operator=(const module_base&) = delete;

  [[nodiscard]] id_t id() const final { return network_manager; }
  void* subtype_ptr() final { return this; }

protected:
  explicit module_base(caf::actor_system& sys) : system_(sys) {}

  /// Adds the library's types and factories. `init` calls it.
  void bind(caf::actor_system_config& cfg, const std::shared_ptr<topic_registry>& topics);
  /// The module's actors are running.
  void on_started() {}

private:
  caf::actor_system& system_;
  /// Where this module has added a group module. The configuration may outlive it.
  caf::actor_system_config* configuration_ = nullptr;
};

} // namespace compat

} // namespace caf_gossip
