#include "actors/entities/types/gate_handlers.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include <caf/event_based_actor.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/entities/inspection/host_reports.hpp"
#include "actors/entities/messages/entity_messages.hpp"
#include "actors/entities/messages/inspection_messages.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/services/call_reports.hpp"
#include "actors/entities/shares/share_commands.hpp"
#include "actors/entities/types/control_receiver.hpp"
#include "caf_gossip/entities/entity_core.hpp"

namespace caf_gossip {

namespace {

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

std::shared_ptr<shard_region> addressed_region(caf::event_based_actor* gate,
                                               const control_header& header) {
  const auto* found = entity_services::of(gate->system());
  return found != nullptr ? found->entities().find(header.type) : nullptr;
}

caf::message_handler operator_handlers(caf::event_based_actor* gate) {
  return {[=](const report_request& x) { return execute_at_gate<host_report>(gate, x); },
          [=](const stats_request& x) { return execute_at_gate<stats_response>(gate, x); },
          [=](const resume_request& x) { return execute_at_gate<change_count>(gate, x); },
          [=](const pause_request& x) { return execute_at_gate<change_count>(gate, x); },
          [=](const accept_loss_request& x) { return execute_at_gate<change_count>(gate, x); },
          [=](const share_request& x) {
            return to_result(detail::execute_share_request(gate->system(), x));
          },
          [=](const calls_request& x) { return execute_at_gate<calls_response>(gate, x); },
          [=](const attempts_request& x) { return execute_at_gate<attempts_response>(gate, x); },
          [=](const inbox_notice& x) { return execute_at_gate<inbox_response>(gate, x); },
          [=](const inbox_request& x) { return delegate_inspection(gate, x.store_of, x); },
          [=](const detail::feed_request& x) { return delegate_inspection(gate, x.store_of, x); },
          [=](const json_request& x) { return delegate_inspection(gate, x.type, x); },
          [=](const key_batch_request& x) { return delegate_inspection(gate, x.type, x); },
          [=](const describe_entity& x) { return delegate_inspection(gate, x.entity.type, x); },
          [=](const delete_entity& x) { return delegate_inspection(gate, x.entity.type, x); }};
}

} // namespace

caf::message_handler entity_handlers(caf::event_based_actor* gate) {
  const auto receiver = std::make_shared<detail::control_receiver>(*gate);
  using header_ref = const control_header&;
  const caf::message_handler control{
      [=](std::uint8_t format, const std::string& bytes) { receiver->receive(format, bytes); },
      [=](caf::tick_atom, bool is_retry) { receiver->respond_as_bystander(is_retry); },
      [=](header_ref header, const message_recall& request) {
        if (const auto region = addressed_region(gate, header))
          region->recall(request, gate->current_sender(), gate->context());
      },
      [=](header_ref header, recall_ack ack) {
        if (const auto region = addressed_region(gate, header))
          region->drive(gate->context(), [&](entity_core& core, time_point now) {
            core.recall_acknowledged(ack.number, now);
          });
      },
      [=](header_ref header, detail::entity_notice& notice, const std::string& suffix) {
        if (const auto region = addressed_region(gate, header);
            region && decode_notice_suffix(suffix, notice))
          region->receive(header.from, notice, gate->context());
      },
      [=](header_ref header, caf::flush_atom) {
        if (const auto region = addressed_region(gate, header))
          region->execute(gate->context());
      }};
  return control.or_else(operator_handlers(gate));
}

} // namespace caf_gossip
