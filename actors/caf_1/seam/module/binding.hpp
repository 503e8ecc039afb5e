/// How the module is a part of an actor system of CAF 1.x. The header for 0.17 has the comments.
#pragma once

#include <caf/actor_system_module.hpp>
#include <caf/fwd.hpp>

namespace caf_gossip {
struct module_factory;
} // namespace caf_gossip

namespace caf_gossip::compat {

/// The module that `member_module` makes for this configuration gets the fields of `factory`.
void pass_to_module(caf::actor_system_config& cfg, const module_factory& factory);

/// CAF has no slot for other modules. That of the network manager belongs to `caf::net`, so this
/// uses the one of the legacy `caf::openssl`, and a system cannot have both.
class module_base : public caf::actor_system_module {
public:
  ~module_base() override;
  module_base(const module_base&) = delete;
  module_base& operator=(const module_base&) = delete;

  [[nodiscard]] id_t id() const final { return openssl_manager; }
  void* subtype_ptr() final { return this; }

protected:
  explicit module_base(caf::actor_system& sys);

  void bind(caf::actor_system_config& cfg, const std::string& actor_name);
  void on_started();

private:
  caf::actor_system& system_;
  bool is_bound_ = false;
};

} // namespace caf_gossip::compat
