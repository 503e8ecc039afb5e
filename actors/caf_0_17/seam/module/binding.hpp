/// How the module is a part of an actor system of CAF 0.17.
#pragma once

#include <caf/actor_system.hpp>

namespace caf_gossip::compat {

/// It uses the slot of the network manager, which CAF 0.17.6 as packaged leaves empty; a system
/// cannot have both this module and CAF's own experimental network manager.
class module_base : public caf::actor_system::module {
public:
  [[nodiscard]] id_t id() const final { return network_manager; }
  void* subtype_ptr() final { return this; }

protected:
  explicit module_base(caf::actor_system&) {}

  /// Adds the library's types and factories. `init` calls it.
  static void bind(caf::actor_system_config& cfg, const std::string& actor_name);
  /// The module's actors are running.
  void on_started() {}
};

} // namespace caf_gossip::compat
