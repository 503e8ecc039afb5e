#include "actors/entities/shares/own_share.hpp"

#include "actors/cluster/state/library_state.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "caf_gossip/cluster.hpp"
#include "seam/sending.hpp"

namespace caf_gossip::detail {

expected<published_share> own_share::update(caf::actor_system& sys, const change& edit) {
  auto node = cluster::of(sys);
  const auto* services = entity_services::of(sys);
  if (services == nullptr || !services->status())
    return fail(errc::not_started, "this node is not running");
  const auto& cfg = *services->status();
  const published_share standard;
  std::unique_lock guard{mutex_};
  const auto previous = share_.value_or(published_share{cfg.host_weight, cfg.host_share_capped});
  auto next = previous;
  if (edit)
    edit(next);
  if (previous == standard && next == standard)
    return next;
  bool has_published = false;
  if (node.get<published_share>(share_key, cfg.node_id).value_or(standard) != next) {
    const auto written =
        next == standard
            ? detail::library_state{node}.remove_state(share_key)
            : to_bytes(next).and_then([&](byte_buffer&& bytes) {
                return detail::library_state{node}.set_state(share_key, std::move(bytes));
              });
    if (!written && written.error().code == errc::limit_reached)
      return fail(errc::limit_reached,
                  "this host cannot publish its weight: " + written.error().text);
    has_published = written.has_value();
  }
  share_ = next;
  guard.unlock();
  if (has_published) // Subscriptions report only the changes of other members.
    for (const auto& type : services->entities().all())
      compat::tell(type.manager, caf::tick_atom{});
  return next;
}

} // namespace caf_gossip::detail
