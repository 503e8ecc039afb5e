#include "actors/entities/spans/traced_handle.hpp"

#include <set>
#include <string>
#include <typeinfo>
#include <utility>

#include <caf/actor_config.hpp>
#include <caf/exit_reason.hpp>
#include <caf/local_actor.hpp>
#include <caf/make_actor.hpp>

#include "actors/entities/ids/entity_ref.hpp"
#include "actors/entities/spans/entity_span.hpp"
#include "actors/entities/tracing/trace_data.hpp"
#include "actors/entities/tracing/trace_scope.hpp"
#include "seam/actors.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

namespace {

/// The target has no mailbox either, and reads the context from the sender's thread.
class traced_handle final : public compat::mailboxless_actor {
public:
  traced_handle(caf::actor_config& cfg, trace_binding binding)
      : compat::mailboxless_actor(cfg), binding_(std::move(binding)) {}

  [[nodiscard]] const trace_binding& binding() const { return binding_; }
  [[nodiscard]] const char* name() const override { return "caf_gossip.traced"; }
  [[nodiscard]] std::set<std::string> message_types() const override {
    return binding_.target->get()->message_types();
  }

private:
  void on_enqueue(caf::mailbox_element_ptr element, detail::execution_unit* ctx) override {
    const detail::trace_scope scope{binding_.context};
    const bool is_response = element->mid.is_response();
    binding_.target->enqueue(std::move(element), ctx);
    if (is_response) // The target is a `one_time_requester`, and other nodes know only this handle.
      cleanup(caf::exit_reason::normal, nullptr);
  }

  const trace_binding binding_;
};

/// A context from headers is sampled once, here, and may need a new trace.
trace_context with_root_span(caf::actor_system& sys, const trace_context& context) {
  if (const auto& data = detail::trace_data::of(context); data.span_id != 0 && !data.is_incoming)
    return context;
  const entity_span root{sys, context};
  root.describe("traced", "request", span_kind::internal);
  root.finish();
  return root.context();
}

} // namespace

caf::strong_actor_ptr detail::make_traced_handle(const caf::strong_actor_ptr& target,
                                                 const trace_context& context) {
  if (!target)
    return nullptr;
  if (const auto* entity = entity_binding_of(target))
    return make_entity_ref(
        {make_traced_handle(entity->entities, context), entity->id, entity->make_interface});
  auto& sys = *target->home_system;
  caf::actor_config cfg;
  return caf::make_actor<traced_handle, caf::strong_actor_ptr>(
      sys.next_actor_id(), sys.node(), &sys, cfg,
      trace_binding{without_trace(target), with_root_span(sys, context)});
}

const trace_binding* trace_binding_of(const caf::strong_actor_ptr& handle) {
  const auto* actor = handle ? handle->get() : nullptr;
  return actor != nullptr && typeid(*actor) == typeid(traced_handle)
             ? &static_cast<const traced_handle*>(actor)->binding()
             : nullptr;
}

caf::strong_actor_ptr without_trace(const caf::strong_actor_ptr& handle) {
  const auto* binding = trace_binding_of(handle);
  return binding != nullptr ? binding->target : handle;
}

trace_context context_for(const caf::strong_actor_ptr& handle) {
  const auto* binding = trace_binding_of(handle);
  return binding != nullptr ? binding->context : detail::trace_scope::current();
}

trace_context current_context(caf::local_actor* self) {
  const auto* message = self->current_mailbox_element();
  return context_for(message != nullptr ? compat::requester_of(message->sender) : nullptr);
}

} // namespace caf_gossip
