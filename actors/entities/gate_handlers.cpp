#include "actors/entities/gate_handlers.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>

#include <caf/event_based_actor.hpp>

#include "actors/directory/actor_directory.hpp"
#include "actors/directory/published_actor.hpp"
#include "actors/entities/entity_services.hpp"
#include "actors/entities/entity_types.hpp"
#include "actors/entities/inspection/host_reports.hpp"
#include "actors/entities/region/entity_peers.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/shares/share_commands.hpp"
#include "actors/error.hpp"
#include "actors/messages/entity_messages.hpp"
#include "actors/messages/inspection_messages.hpp"
#include "actors/type_ids.hpp"
#include "caf_gossip/cluster.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

void receive_control(caf::event_based_actor* gate, const cluster& node,
                     const entity_services& services, const control_header& header,
                     shard_message message) {
  if (const auto region = services.entities().find(header.type)) {
    // The changes that have already arrived get one acknowledgment.
    const bool defers = std::holds_alternative<shard_change>(message) && !gate->mailbox().empty();
    bool is_first = false;
    region->decide([&](entity_core& core, time_point now) {
      is_first = core.pending_actions() == 0;
      core.receive(header.from, std::move(message), now);
    });
    if (!defers)
      region->execute(gate->context());
    else if (is_first)
      compat::tell(caf::strong_actor_ptr{gate->ctrl()},
                   caf::make_message(header, caf::flush_atom{}));
    return;
  }
  auto& directory = *services.directory();
  const auto view = current_entity_view(node, directory, header.type);
  const auto gates = directory.index().find(gate_name);
  const auto sender = std::ranges::find_if(
      *gates, [&](const auto& listed) { return listed->member.id == header.from.id; });
  const auto& self = view.membership->self;
  if (auto response = shard_placement::respond_without_shards(header.from, message, view.living());
      response && sender != gates->end())
    send_control(**sender, header.type,
                 {{self.id, self.incarnation, {}}, header.from, std::move(*response)},
                 gate->context());
}

/// Lets the region manager respond to the current request of the gate.
template <class Request>
caf::response_promise delegate_inspection(caf::event_based_actor* gate, const std::string& type,
                                          const Request& request) {
  auto promise = gate->make_response_promise();
  const auto* found = entity_services::of(gate->system());
  if (const auto manager = found ? found->entities().hosting_manager(type) : caf::actor{})
    promise.delegate(manager, request);
  else
    promise.deliver(to_caf({errc::actor_not_found, "this node does not host the entity type"}));
  return promise;
}

template <class Response, class Request>
caf::result<Response> execute_at_gate(caf::event_based_actor* gate, const Request& request) {
  const auto* found = entity_services::of(gate->system());
  if (found == nullptr)
    return to_caf({errc::already_stopped, "this node is terminating"});
  return to_result(execute_on_host(found->entities(), request, gate->context()));
}

} // namespace

caf::message_handler entity_handlers(caf::event_based_actor* gate) {
  const auto receive = [=](const control_header& header, shard_message message) {
    const auto node = cluster::of(gate->system());
    // If the module runs now, `node` has found it too.
    if (const auto* found = entity_services::of(gate->system()))
      receive_control(gate, node, *found, header, std::move(message));
  };
  const auto receive_bare = [receive](const control_header& header, shard_message message) {
    add_legacy_lineages(message);
    receive(header, std::move(message));
  };
  const auto region_of = [gate](const control_header& header) {
    const auto* found = entity_services::of(gate->system());
    return found ? found->entities().find(header.type) : nullptr;
  };
  using header_ref = const control_header&;
  return {
      [=](header_ref header, extended_shard_message& x) { receive(header, std::move(x.message)); },
      [=](header_ref header, const message_recall& request) {
        if (const auto region = region_of(header))
          region->recall(request, gate->current_sender(), gate->context());
      },
      [=](header_ref header, recall_ack ack) {
        if (const auto region = region_of(header))
          region->drive(gate->context(), [&](entity_core& core, time_point now) {
            core.recall_acknowledged(ack.number, now);
          });
      },
      [=](header_ref header, const detail::entity_notice& notice) {
        if (const auto region = region_of(header))
          region->receive(header.from, notice, gate->context());
      },
      [=](header_ref header, caf::flush_atom) {
        if (const auto region = region_of(header))
          region->execute(gate->context());
      },
      [=](header_ref header, shard_change& x) { receive_bare(header, std::move(x)); },
      [=](header_ref header, replica_ack& x) { receive_bare(header, std::move(x)); },
      [=](header_ref header, shard_claim& x) { receive_bare(header, std::move(x)); },
      [=](header_ref header, shard_grant& x) { receive_bare(header, std::move(x)); },
      [=](header_ref header, shard_snapshots& x) { receive_bare(header, std::move(x)); },
      [=](header_ref header, const shard_echo& x) { receive_bare(header, x); },
      [=](const report_request& x) { return execute_at_gate<host_report>(gate, x); },
      [=](const stats_request& x) { return execute_at_gate<stats_response>(gate, x); },
      [=](const resume_request& x) { return execute_at_gate<change_count>(gate, x); },
      [=](const pause_request& x) { return execute_at_gate<change_count>(gate, x); },
      [=](const share_request& x) {
        return to_result(detail::execute_share_request(gate->system(), x));
      },
      [=](const json_request& x) { return delegate_inspection(gate, x.type, x); },
      [=](const key_batch_request& x) { return delegate_inspection(gate, x.type, x); },
      [=](const describe_entity& x) { return delegate_inspection(gate, x.entity.type, x); },
      [=](const delete_entity& x) { return delegate_inspection(gate, x.entity.type, x); }};
}

} // namespace caf_gossip
