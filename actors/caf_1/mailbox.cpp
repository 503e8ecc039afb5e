#include "seam/mailbox.hpp"

#include <caf/attachable.hpp>

#include "seam/messages.hpp"

namespace caf_gossip::compat {

caf::message take_content(caf::mailbox_element& element) {
  if (element_mark::of(element).bytes == 0 || element.payload.unique())
    return std::move(element.payload);
  return splice({}, std::move(element.payload), 0);
}

void response_stage::pass_observers_on() {
  const auto& requester = requester_of(previous_);
  if (!requester)
    return;
  auto observers = exclusive_critical_section([this] { return std::move(attachables_head_); });
  while (observers) {
    auto rest = std::move(observers->next);
    requester->get()->attach(std::exchange(observers, std::move(rest)));
  }
}

/// The result of a handler for an anonymous message is no response for CAF.
void response_stage::on_enqueue(caf::mailbox_element_ptr element, execution_unit* ctx) {
  if (previous_ && !element->mid.is_response()) {
    pass_observers_on();
    previous_->enqueue(std::move(element), ctx);
    return;
  }
  element->sender = previous_;
  element->mid = request_;
  on_response(std::move(element), ctx);
}

void response_stage::on_unreachable() {
  if (attachables_head_ != nullptr)
    pass_observers_on();
  mailboxless_actor::on_unreachable();
}

} // namespace caf_gossip::compat
