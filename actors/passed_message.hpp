/// Messages on their way through routers and handles, and whether an actor can have seen them.
#pragma once

#include <utility>

#include <caf/actor_control_block.hpp>
#include <caf/actor_system.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/message.hpp>
#include <caf/message_id.hpp>

#include "actors/error.hpp"

namespace caf_gossip {

/// A message that this library passes on in the name of its sender.
class passed_message : public caf::mailbox_element {
public:
  passed_message(caf::strong_actor_ptr from, caf::message_id id, caf::message content,
                 bool may_be_seen)
      : caf::mailbox_element(std::move(from), id, {}),
        content_(std::move(content)),
        may_be_seen_(may_be_seen) {}

  caf::type_erased_tuple& content() override { return content_; }
  const caf::type_erased_tuple& content() const override { return content_; }
  caf::message move_content_to_message() override { return std::move(content_); }
  caf::message copy_content_to_message() const override { return content_; }

  [[nodiscard]] bool may_be_seen() const { return may_be_seen_; }

private:
  caf::message content_;
  const bool may_be_seen_;
};

/// Overtakes nothing that this process has sent to the node of its receiver, whoever has sent it.
class trailing_message final : public passed_message {
public:
  [[nodiscard]] static caf::mailbox_element_ptr make(caf::strong_actor_ptr from,
                                                     caf::message what) {
    return caf::mailbox_element_ptr{
        new trailing_message(std::move(from), caf::make_message_id(), std::move(what), false)};
  }

private:
  using passed_message::passed_message;
};

/// Can an actor see this request, even if it goes no further from here?
[[nodiscard]] inline bool may_be_seen(const caf::mailbox_element& what) {
  if (!what.stages.empty())
    return true; // An entity may have delegated it.
  if (const auto* passed = dynamic_cast<const passed_message*>(&what))
    return passed->may_be_seen();
  // It has not come from the wire in this form, so an actor here has delegated it.
  return what.sender && what.sender->node() != what.sender->home_system->node();
}

/// Fails a request that goes no further, as `not_delivered` unless it may be seen.
inline void turn_back(const caf::mailbox_element& what, const caf::error& why) {
  fail_request(what.sender, what.mid, may_be_seen(what) ? why : as_not_delivered(why));
}

/// Sends an answer where CAF would: to the next stage of the request, or else to its asker.
inline void answer_request(const caf::strong_actor_ptr& asker, caf::message_id request,
                           caf::mailbox_element::forwarding_stack stages,
                           caf::strong_actor_ptr from, caf::message what,
                           caf::execution_unit* ctx) {
  if (!stages.empty()) {
    const auto next = std::move(stages.back());
    stages.pop_back();
    next->enqueue(caf::make_mailbox_element(asker, request, std::move(stages), std::move(what)),
                  ctx);
  } else if (asker && (request.is_request() || !what.empty())) {
    asker->enqueue(std::move(from), request.response_id(), std::move(what), ctx);
  }
}

} // namespace caf_gossip
