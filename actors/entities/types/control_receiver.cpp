#include "actors/entities/types/control_receiver.hpp"

#include <optional>
#include <utility>
#include <variant>

#include <caf/event_based_actor.hpp>

#include "actors/entities/hosts/control_channel.hpp"
#include "actors/entities/hosts/entity_peers.hpp"
#include "actors/entities/hosts/host_directory.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "seam/sending.hpp"

namespace caf_gossip::detail {

void control_receiver::receive(std::uint8_t format, const std::string& bytes) {
  if (auto bundle = format == control_channel::bundle_format ? decode_bundle(bytes) : std::nullopt)
    receive(std::move(*bundle));
  else if (const auto* services = entity_services::of(gate_.system()))
    ++services->directory()->wire()->counters().messages_refused;
}

void control_receiver::receive(control_bundle bundle) {
  const auto* services = entity_services::of(gate_.system());
  if (services == nullptr)
    return;
  auto& channel = services->entities().control();
  const bool is_batch = bundle.entries.size() > 1;
  if (is_batch)
    channel.begin_batch();
  for (auto& entry : bundle.entries) {
    const auto region = services->entities().find(entry.type);
    if (!region) {
      if (!bystander_.receive({entry.type, bundle.from, std::move(entry.message)},
                              gate_.clock().now()))
        ++services->directory()->wire()->counters().messages_refused;
      if (!std::exchange(is_response_due_, true))
        compat::tell(caf::strong_actor_ptr{gate_.ctrl()},
                     caf::make_message(caf::tick_atom{}, false));
      continue;
    }
    // The changes that have already arrived get one acknowledgment.
    const bool defers =
        std::holds_alternative<shard_change>(entry.message) && !gate_.mailbox().empty();
    bool is_first = false;
    region->decide([&](entity_core& core, time_point now) {
      is_first = core.pending_actions() == 0;
      core.receive(bundle.from, std::move(entry.message), now);
    });
    if (!defers)
      region->execute(gate_.context());
    else if (is_first)
      compat::tell(caf::strong_actor_ptr{gate_.ctrl()},
                   caf::make_message(control_header{entry.type, {}}, caf::flush_atom{}));
  }
  if (is_batch)
    channel.end_batch(gate_.context());
}

void control_receiver::respond_as_bystander(bool is_retry) {
  (is_retry ? is_retry_due_ : is_response_due_) = false;
  const auto node = cluster::of(gate_.system());
  // If the module runs now, `node` has found it too.
  const auto* services = entity_services::of(gate_.system());
  if (services == nullptr || bystander_.is_empty())
    return;
  auto& types = services->entities();
  const auto view = current_entity_view(node, *services->directory(), {});
  const host_directory hosts{services->directory()->index()};
  const member_ref self{view.membership->self.id, view.membership->self.incarnation, {}};
  const auto is_known = [&](const std::string& type) { return types.find(type) != nullptr; };
  bool needs_flush = false;
  for (auto& response : bystander_.respond(view.living(), is_known, gate_.clock().now()))
    if (const auto gate = hosts.member(response.peer.id))
      needs_flush |=
          types.control().send(*gate, response.type,
                               {self, response.peer, std::move(response.message)}, gate_.context());
  if (needs_flush)
    types.control().flush(gate_.context());
  if (!bystander_.is_empty() && !std::exchange(is_retry_due_, true))
    compat::send_after(&gate_, &gate_, claim_bystander::retry_interval, caf::tick_atom{}, true);
}

} // namespace caf_gossip::detail
