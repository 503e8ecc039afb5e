#include "actors/entities/admin/entity_admin.hpp"

#include "actors/cluster/admin/metric_writer.hpp"
#include "actors/entities/admin/entity_findings.hpp"
#include "actors/entities/admin/entity_metrics.hpp"
#include "actors/entities/admin/entity_routes.hpp"
#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/messages/entity_messages.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/tracing.hpp"

namespace caf_gossip {

CAF_GOSSIP_FIELDS(tracing_metrics, spans_exported, spans_dropped, spans_truncated,
                  traces_rate_limited, headers_malformed, contexts_dropped)

std::vector<admin_route> entity_admin::routes() {
  return entity_routes(owner_.system(), *types_);
}

void entity_admin::write_metrics(std::string& text) const {
  const auto node = cluster::of(owner_.system());
  metric_writer{text, "tracing"}.write_fields(tracing_metrics_of(node));
  text += entity_metrics_text(node, *types_);
}

void entity_admin::diagnose(std::vector<finding>& findings, bool is_poll) {
  diagnose_entities(owner_.system(), host_window_, is_poll, findings);
}

std::optional<std::string> entity_admin::describe(const gossip_update& update) const {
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
