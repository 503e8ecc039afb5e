#include "actors/entities/node/entity_services.hpp"

#include "actors/cluster/module/exit_watchdog.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/node/node_tracer.hpp"
#include "actors/remoting/module/remoting_extension.hpp"
#include "caf_gossip/cluster.hpp"

namespace caf_gossip {

entity_services::entity_services(cluster_module& owner, const remoting_extension& remoting,
                                 std::shared_ptr<entity_types> types)
    : owner_(owner),
      directory_(remoting.directory()),
      topics_(remoting.topics()),
      types_(std::move(types)) {}

entity_services* entity_services::of(caf::actor_system& sys) {
  const auto* owner = cluster_module::of(sys);
  return owner == nullptr ? nullptr : owner->find<entity_services>();
}

void entity_services::init(caf::actor_system_config& cfg) {
  add_actor_types(cfg);
  tracer_ = detail::make_node_tracer(owner_.system(), owner_.status().value_or(config{}));
}

void entity_services::stop(stop_phase phase) {
  switch (phase) {
    case stop_phase::dismiss_users:
      return types_->close();
    case stop_phase::release_objects: // The sink may refer to objects of `main`.
      owner_.watchdog()->enter("waiting for the span sink to return");
      return tracer_->set_sink({});
    case stop_phase::end_actors:
    case stop_phase::network_stopped:
      return;
    case stop_phase::threads_stopped:
      owner_.watchdog()->enter("exporting the last spans");
      return tracer_->stop();
  }
}

std::optional<not_ready_reason> entity_services::why_not_ready() const {
  return types_->why_not_ready(cluster::of(owner_.system()));
}

expected<void> entity_services::await_admission(std::chrono::milliseconds limit) const {
  return types_->await_admission(limit);
}

} // namespace caf_gossip
