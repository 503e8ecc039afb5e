/// Mailbox elements of CAF 1.x: their marks, and the stages that a response passes. The header for
/// 0.17 has the comments.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>

#include <caf/actor_config.hpp>
#include <caf/actor_control_block.hpp>
#include <caf/actor_system.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/make_actor.hpp>
#include <caf/message.hpp>
#include <caf/message_id.hpp>

#include "seam/actors.hpp"

namespace caf_gossip::compat {

[[nodiscard]] inline caf::mailbox_element_ptr
make_element(caf::strong_actor_ptr sender, caf::message_id id, caf::message content) {
  return caf::make_mailbox_element(std::move(sender), id, std::move(content));
}

template <class Handle>
void enqueue(const Handle& receiver, caf::strong_actor_ptr sender, caf::message_id id,
             caf::message content, execution_unit* ctx) {
  receiver->enqueue(make_element(std::move(sender), id, std::move(content)), ctx);
}

/// The result no longer counts as unread (counted_message.hpp).
[[nodiscard]] caf::message take_content(caf::mailbox_element& element);
[[nodiscard]] inline caf::message copy_content(const caf::mailbox_element& element) {
  return element.payload;
}

// -- marks ----------------------------------------------------------------------------------------

/// An element has no virtual destructor, so it cannot have subclasses. Its mark is a negative
/// `enqueue_time`, which CAF writes and reads only inside of a mailbox.
struct element_mark {
  enum class kind : std::uint8_t { none, unseen, seen, trailing };

  kind is = kind::none;
  /// The size of the content on the wire.
  std::size_t bytes = 0;

  [[nodiscard]] static element_mark of(const caf::mailbox_element& element) {
    const auto ticks = element.enqueue_time.time_since_epoch().count();
    const auto number = ticks < 0 ? static_cast<std::size_t>(-ticks) : 0;
    return {static_cast<kind>(number % 4), number / 4};
  }

  void put_on(caf::mailbox_element& element) const {
    using clock = std::chrono::steady_clock;
    const auto number = static_cast<clock::rep>(4 * bytes + static_cast<std::size_t>(is));
    element.enqueue_time = clock::time_point{clock::duration{-number}};
  }

  [[nodiscard]] static kind passed(bool may_be_seen) {
    return may_be_seen ? kind::seen : kind::unseen;
  }
};

[[nodiscard]] inline caf::mailbox_element_ptr make_passed(caf::strong_actor_ptr sender,
                                                          caf::message_id id, caf::message content,
                                                          bool may_be_seen) {
  auto element = make_element(std::move(sender), id, std::move(content));
  element_mark{element_mark::passed(may_be_seen)}.put_on(*element);
  return element;
}

[[nodiscard]] inline caf::mailbox_element_ptr make_trailing(caf::strong_actor_ptr sender,
                                                            caf::message content) {
  auto element = make_element(std::move(sender), caf::make_message_id(), std::move(content));
  element_mark{element_mark::kind::trailing}.put_on(*element);
  return element;
}

[[nodiscard]] inline bool is_trailing(const caf::mailbox_element& element) {
  return element_mark::of(element).is == element_mark::kind::trailing;
}

[[nodiscard]] inline bool is_marked_as_seen(const caf::mailbox_element& element, bool otherwise) {
  const auto kind = element_mark::of(element).is;
  return kind == element_mark::kind::none ? otherwise : kind == element_mark::kind::seen;
}

// -- stages ---------------------------------------------------------------------------------------

/// An element has no stages. Instead a stage takes the place of the sender.
struct stage_list {
  [[nodiscard]] static bool empty() { return true; }
};

[[nodiscard]] inline stage_list stages_of(const caf::mailbox_element&) {
  return {};
}
[[nodiscard]] inline stage_list take_stages(caf::mailbox_element&) {
  return {};
}
inline void set_stages(caf::mailbox_element&, stage_list) {}

/// A handler sees it as `current_sender()`. So it has the id and the node of the requester, which
/// makes their handles equal, and it passes other messages, monitors and links on to the requester.
class response_stage : public mailboxless_actor {
public:
  using mailboxless_actor::mailboxless_actor;

  /// Returns nullptr for any other actor.
  [[nodiscard]] static response_stage* of(const caf::strong_actor_ptr& actor) {
    return actor && actor->get()->getf(is_stage_flag) ? static_cast<response_stage*>(actor->get())
                                                      : nullptr;
  }

  /// Before any other thread knows this actor.
  void stand_in_for(const caf::mailbox_element& request) {
    previous_ = request.sender;
    request_ = request.mid;
    setf(is_stage_flag);
  }
  [[nodiscard]] const caf::strong_actor_ptr& previous() const { return previous_; }

  void pass_observers_on();
  /// The stage outlives the handler, so it may get monitors later. `poll_stages` passes those on.
  void keep_passing_observers();

protected:
  virtual void on_response(caf::mailbox_element_ptr response, execution_unit* ctx) = 0;

private:
  /// CAF's own flags are in the lower bits.
  static constexpr int is_stage_flag = 1 << 29;

  void on_enqueue(caf::mailbox_element_ptr element, execution_unit* ctx) final;
  void on_unreachable() final;

  caf::strong_actor_ptr previous_;
  caf::message_id request_;
};

[[nodiscard]] inline bool has_stages(const caf::mailbox_element& element) {
  return response_stage::of(element.sender) != nullptr;
}

[[nodiscard]] inline const caf::strong_actor_ptr&
requester_of(const caf::strong_actor_ptr& sender) {
  const auto* actor = &sender;
  for (const response_stage* stage = nullptr; (stage = response_stage::of(*actor)) != nullptr;)
    actor = &stage->previous();
  return *actor;
}

template <class Stage, class... Arguments>
caf::strong_actor_ptr push_stage(caf::actor_system& sys, caf::mailbox_element& request,
                                 Arguments&&... arguments) {
  caf::actor_config cfg;
  const auto& sender = request.sender;
  auto stage = caf::make_actor<Stage, caf::strong_actor_ptr>(
      sender ? sender->id() : sys.next_actor_id(), sender ? sender->node() : sys.node(), &sys, cfg,
      std::forward<Arguments>(arguments)...);
  static_cast<Stage*>(stage->get())->stand_in_for(request);
  return request.sender = std::move(stage);
}

[[nodiscard]] inline bool pop_stage(caf::mailbox_element& request,
                                    const caf::strong_actor_ptr& stage) {
  if (request.sender != stage)
    return false;
  request.sender = response_stage::of(stage)->previous();
  return true;
}

inline void release_stage(caf::strong_actor_ptr& stage) {
  if (stage && stage->strong_refs > 1)
    response_stage::of(stage)->keep_passing_observers();
  stage = nullptr;
}

void poll_stages(const caf::actor_system& sys);

[[nodiscard]] inline bool pass_to_stage(const caf::strong_actor_ptr&, caf::message_id, stage_list&,
                                        caf::message&, execution_unit*) {
  return false;
}

} // namespace caf_gossip::compat
