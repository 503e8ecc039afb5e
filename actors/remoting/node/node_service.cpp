#include "actors/remoting/node/node_service.hpp"

#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/message_handler.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/remoting/delivery/inline_dispatcher.hpp"
#include "actors/remoting/messages/topic_messages.hpp"
#include "actors/remoting/messages/type_ids.hpp"
#include "actors/remoting/topics/topic_channel.hpp"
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

caf::behavior spawn_service(caf::event_based_actor* self,
                            const std::shared_ptr<remote_spawner>& spawner) {
  return {[self, spawner](spawn_at_gate& request) {
    return to_result(spawner->spawn(request, self->context()));
  }};
}

class node_service final : public apart<caf::event_based_actor>, public has_fallback_thread {
public:
  node_service(caf::actor_config& cfg, node_service_context context)
      : apart(cfg, std::move(context.thread)),
        spawn_service_(caf::actor_cast<caf::strong_actor_ptr>(
            system().spawn<caf::hidden + caf::lazy_init>(spawn_service, context.spawner))),
        topics_(std::move(context.topics)),
        upper_(std::move(context.upper)),
        directory_actor_(std::move(context.directory_actor)) {}

  [[nodiscard]] actor_thread* fallback_thread() const override { return own_thread(); }

  void on_exit() override {
    compat::send_exit(spawn_service_);
    topics_.reset();
  }

protected:
  caf::behavior make_behavior() override {
    caf::message_handler handlers{
        [this](const farewell& request) -> caf::result<void> {
          if (const auto receiver = directory_actor_.lock())
            return compat::delegate(this, caf::actor_cast<directory_actor_handle>(receiver),
                                    request);
          return {};
        },
        [this](const client_subscription& request) {
          return to_result(subscribe_client(*topics_, request));
        },
    };
    return handlers.or_else(std::exchange(upper_, nullptr)->gate_handlers(this));
  }

  void on_enqueue(caf::mailbox_element_ptr element, detail::execution_unit* ctx) override {
    // Unlike a delegated request, the element still counts toward the limit of this mailbox.
    if (element->content().match_elements<spawn_at_gate>())
      spawn_service_->enqueue(std::move(element), ctx);
    else if (inline_dispatcher::is_inline(ctx))
      // NOLINTNEXTLINE(bugprone-parent-virtual-call): `intercepting` has called this function
      caf::event_based_actor::enqueue(std::move(element), ctx);
    else
      apart::on_enqueue(std::move(element), ctx);
  }

private:
  const caf::strong_actor_ptr spawn_service_;
  std::shared_ptr<topic_registry> topics_;
  /// Until `make_behavior`.
  std::shared_ptr<const upper_layer> upper_;
  const caf::weak_actor_ptr directory_actor_;
};

} // namespace

caf::strong_actor_ptr spawn_node_service(caf::actor_system& sys, node_service_context context) {
  return caf::actor_cast<caf::strong_actor_ptr>(
      sys.spawn<node_service, caf::hidden>(std::move(context)));
}

} // namespace caf_gossip
