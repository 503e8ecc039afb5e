#include "actors/entities/ids/entity_ref.hpp"

#include <set>
#include <string>
#include <utility>

#include <caf/actor_config.hpp>
#include <caf/make_actor.hpp>
#include <caf/system_messages.hpp>

#include "actors/remoting/delivery/passed_message.hpp"
#include "seam/actors.hpp"
#include "seam/mailbox.hpp"
#include "seam/messages.hpp"

namespace caf_gossip {

namespace {

/// Forwards on the sender's thread, so its messages stay in order with those to the type's handle.
class entity_ref_actor final : public compat::mailboxless_actor {
public:
  entity_ref_actor(caf::actor_config& cfg, detail::entity_binding binding)
      : compat::mailboxless_actor(cfg), binding_(std::move(binding)) {}

  [[nodiscard]] const detail::entity_binding& binding() const { return binding_; }
  [[nodiscard]] const char* name() const override { return "caf_gossip.entity_ref"; }
  [[nodiscard]] std::set<std::string> message_types() const override {
    return binding_.make_interface(home_system());
  }

private:
  void on_enqueue(caf::mailbox_element_ptr element, detail::execution_unit* ctx) override {
    if (element->content().match_elements<caf::exit_msg>())
      return; // An entity outlives the actors that are linked to its handle.
    const bool is_seen = may_be_seen(*element);
    auto content = compat::concat_copies(binding_.id, compat::take_content(*element));
    auto forwarded =
        compat::make_passed(element->sender, element->mid, std::move(content), is_seen);
    compat::set_stages(*forwarded, compat::take_stages(*element));
    binding_.entities->enqueue(std::move(forwarded), ctx);
  }

  const detail::entity_binding binding_;
};

} // namespace

caf::strong_actor_ptr detail::make_entity_ref(entity_binding binding) {
  if (!binding.entities)
    return nullptr;
  auto& sys = *binding.entities->home_system;
  caf::actor_config cfg;
  return caf::make_actor<entity_ref_actor, caf::strong_actor_ptr>(sys.next_actor_id(), sys.node(),
                                                                  &sys, cfg, std::move(binding));
}

const detail::entity_binding* entity_binding_of(const caf::strong_actor_ptr& handle) {
  const auto* ref = handle ? dynamic_cast<const entity_ref_actor*>(handle->get()) : nullptr;
  return ref != nullptr ? &ref->binding() : nullptr;
}

} // namespace caf_gossip
