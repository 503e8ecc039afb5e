// The actions of a `shard_region` for keyed requests, durable messages and loans.
#include <utility>

#include "actors/cluster/errors/error.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/hosted_activation.hpp"
#include "actors/entities/region/region_features.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/region/traced_envelope.hpp"
#include "actors/entities/serialization/stored_messages.hpp"
#include "actors/remoting/delivery/passed_message.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"
#include "seam/entities/entity_envelope.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

namespace {

template <class Signal>
void signal_activation(const caf::strong_actor_ptr& actor, Signal signal,
                       detail::execution_unit* ctx) {
  if (actor)
    compat::enqueue(actor, nullptr, caf::make_message_id(), caf::make_message(std::move(signal)),
                    ctx);
}

} // namespace

void shard_region::receive(const member_ref& from, const detail::entity_notice& notice,
                           detail::execution_unit* ctx) {
  features_.loans_granted(name_, notice.granted);
  drive(ctx, [&](entity_core& core, time_point at) { core.receive(from, notice, at); });
}

void shard_region::run(entity_action::replay& action, const action_context& context) {
  const bool is_deferred =
      !action.response && action.response.error().cause == failure_cause::deferred;
  trace_replay(*this, *action.request);
  answer_request(static_cast<entity_envelope&>(*action.request).element(), nullptr,
                 is_deferred ? caf::make_message(to_caf(action.response.error()))
                             : caf::make_message(keyed_response{
                                 response_or_error(system_, std::move(action.response))}),
                 context.unit);
}

void shard_region::run(entity_action::deliver_durable& action, const action_context& context) {
  const auto cause =
      action.message ? load_context(*this, action.message->context) : trace_context{};
  if (auto& unstarted = entities_[action.index]; !unstarted.is_started && action.message) {
    unstarted.activation->set_trace_cause(cause, never);
    unstarted.is_started =
        unstarted.activation->consume_without_actor(*action.message, context.unit);
  }
  const auto& entity = start(action.index, context.unit);
  if (action.reports_start && entity.actor)
    entity.activation->await_worker(context.unit);
  durable_signal signal{std::move(action.message), action.is_retry, nullptr, action.is_suspect};
  if (entity.actor && signal.message && entity.activation->has_unread_requests()) {
    if (action.may_overtake)
      entity.activation->let_overtake(signal);
    else
      decide([&](entity_core& core, time_point at) { core.durable_queued(action.key, at); });
  }
  signal_activation(entity.actor, std::move(signal), context.unit);
}

void shard_region::run(entity_action::suspend& action, const action_context& context) {
  if (action.starts)
    start(action.index, context.unit);
  if (auto& entity = entities_[action.index]; std::exchange(entity.is_started, true))
    signal_activation(entity.actor, suspend_signal{}, context.unit);
  else
    entity.activation->close_without_actor(context.unit);
}

void shard_region::run(entity_action::resume& action, const action_context& context) {
  signal_activation(entities_[action.index].actor, resume_signal{std::move(action.record)},
                    context.unit);
}

void shard_region::run(entity_action::notify& action, const action_context& context) {
  const member_ref self{own_id(), 0, {}};
  if (action.to.id == self.id)
    return receive(self, *action.notice, context.unit);
  const auto* gate = context.to.gates.find(action.to.id);
  if (gate == nullptr)
    return;
  const control_header header{name_, self};
  auto suffix = encode_notice_suffix(*action.notice);
  compat::enqueue((*gate)->handle(), nullptr, caf::make_message_id(),
                  caf::make_message(header, std::move(*action.notice), std::move(suffix)),
                  context.unit);
}

void shard_region::run(entity_action::start_call& action, const action_context&) {
  features_.start_call(*this, std::move(action));
}

void shard_region::run(entity_action::hint& action, const action_context& context) {
  if (action.type == detail::feed_receiver_type)
    features_.events_committed(store().identity());
  else if (const auto receivers = module_.entities().find(action.type))
    receivers->drive(context.unit, [&](entity_core& core, time_point at) {
      core.notify_owners({.hinted = std::move(action.keys)}, at);
    });
}

} // namespace caf_gossip
