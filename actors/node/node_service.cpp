#include "actors/node/node_service.hpp"

#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/message_handler.hpp>

#include "actors/entities/gate_handlers.hpp"
#include "actors/error.hpp"
#include "actors/messages/topic_messages.hpp"
#include "actors/topics/topic_channel.hpp"
#include "actors/type_ids.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

/// Makes this member the gateway of a client for one topic.
expected<void> subscribe_client(topic_registry& topics, const client_subscription& request) {
  if (!topics.directory())
    return fail(errc::already_stopped, "this node is terminating");
  if (!request.inbox || request.inbox->node() == topics.system().node())
    return fail(errc::invalid_argument, "expected an actor of the client as the subscriber");
  return topics.channel(request.topic).and_then([&](const auto& channel) {
    return channel->subscribe_client(request.inbox);
  });
}

caf::behavior node_service(caf::event_based_actor* self, const node_service_context& context) {
  caf::message_handler handlers{
      [self, weak = context.directory_actor](const farewell& request) -> caf::result<void> {
        if (const auto receiver = weak.lock())
          return compat::delegate(self, caf::actor_cast<directory_actor_handle>(receiver), request);
        return {};
      },
      [self, spawner = context.spawner](spawn_at_gate& request) {
        return to_result(spawner->spawn(request, self->context()));
      },
      [topics = context.topics](const client_subscription& request) {
        return to_result(subscribe_client(*topics, request));
      },
  };
  return handlers.or_else(entity_handlers(self));
}

} // namespace

caf::strong_actor_ptr spawn_node_service(caf::actor_system& sys, node_service_context context) {
  return caf::actor_cast<caf::strong_actor_ptr>(
      sys.spawn<caf::hidden>(node_service, std::move(context)));
}

} // namespace caf_gossip
