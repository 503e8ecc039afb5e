#include "actors/entities/node/entity_services.hpp"

#include "actors/cluster/admin/metric_writer.hpp"
#include "actors/cluster/module/exit_watchdog.hpp"
#include "actors/cluster/time/observed_clock.hpp"
#include "actors/entities/admin/entity_findings.hpp"
#include "actors/entities/admin/entity_metrics.hpp"
#include "actors/entities/admin/entity_routes.hpp"
#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/messages/entity_messages.hpp"
#include "actors/entities/module/node_tracer.hpp"
#include "actors/entities/timer_admission.hpp"
#include "actors/entities/types/entity_types.hpp"
#include "actors/remoting/module/remoting_extension.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/tracing.hpp"

namespace caf_gossip {

CAF_GOSSIP_FIELDS(tracing_metrics, spans_exported, spans_dropped, spans_truncated,
                  traces_rate_limited, headers_malformed, contexts_dropped)

void load(caf::actor_system_config& cfg) {
  load_module(cfg, {make_asio_transport, actor_extensions()});
}

extension_factory actor_extensions(letters_factory letters) {
  return [letters = std::move(letters)](cluster_module& owner, extension_list& extensions) {
    const auto types = std::make_shared<entity_types>();
    auto remoting = std::make_unique<remoting_extension>(owner, letters, types);
    auto entities = std::make_unique<entity_services>(owner, *remoting, types);
    extensions.push_back(std::move(remoting));
    extensions.push_back(std::move(entities));
  };
}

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

void entity_services::init(caf::actor_system_config&) {
  tracer_ = detail::make_node_tracer(owner_.system(), owner_.status().value_or(config{}));
}

void entity_services::start() {
  if (auto* const clock = dynamic_cast<observed_clock*>(&owner_.system().clock()))
    clock->set_observer(observe_timer);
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

// -- for operators --------------------------------------------------------------------------------

std::vector<admin_route> entity_services::routes() {
  return entity_routes(owner_.system(), *types_);
}

void entity_services::write_metrics(std::string& text) const {
  const auto node = cluster::of(owner_.system());
  metric_writer{text, "tracing"}.write_fields(tracing_metrics_of(node));
  text += entity_metrics_text(node, *types_);
}

void entity_services::diagnose(std::vector<finding>& findings, bool is_poll) {
  diagnose_entities(owner_.system(), host_window_, is_poll, findings);
}

std::optional<std::string> entity_services::describe(const gossip_update& update) const {
  if (update.key == entity_stats_key)
    if (const auto census = from_bytes<entity_census>(update.value))
      return std::to_string(census->running) + " active entities";
  if (update.key == entity_health_key)
    if (const auto text = health_text(update.value))
      return without_controls(*text);
  if (update.key == entity_faults_key)
    if (const auto findings = findings_in(update.value))
      return std::to_string(findings->size()) + " findings";
  if (update.key == host_profile_key || update.key == required_profile_key
      || update.key == candidate_profile_key)
    if (const auto profile = from_bytes<host_profile>(update.value))
      return without_controls(
          "key type " + profile->key_type
          + (profile->store == store_kind::none ? "" : ", " + profile->store_name));
  return std::nullopt;
}

} // namespace caf_gossip
