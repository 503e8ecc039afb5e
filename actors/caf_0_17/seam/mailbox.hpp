/// Mailbox elements of CAF 0.17: their marks, and the stages that a response passes.
#pragma once

#include <typeinfo>
#include <utility>

#include <caf/actor_config.hpp>
#include <caf/actor_control_block.hpp>
#include <caf/actor_system.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/make_actor.hpp>
#include <caf/message.hpp>
#include <caf/message_id.hpp>
#include <caf/system_messages.hpp>

#include "actors/cluster/memory/recycled.hpp"
#include "seam/actors.hpp"
#include "seam/type_tests.hpp"

namespace caf_gossip::compat {

/// An element that holds a `caf::message`.
class message_element : public caf::mailbox_element {
public:
  message_element(caf::strong_actor_ptr from, caf::message_id id, caf::message&& content)
      : caf::mailbox_element(std::move(from), id, {}), content_(std::move(content)) {}

  caf::type_erased_tuple& content() override { return content_; }
  const caf::type_erased_tuple& content() const override { return content_; }
  caf::message move_content_to_message() override { return std::move(content_); }
  caf::message copy_content_to_message() const override { return content_; }

private:
  caf::message content_;
};

class unmarked_message final : public message_element, public recycled<unmarked_message> {
public:
  using message_element::message_element;
};

[[nodiscard]] inline caf::mailbox_element_ptr
make_element(caf::strong_actor_ptr sender, caf::message_id id, caf::message content) {
  return caf::mailbox_element_ptr{new unmarked_message(std::move(sender), id, std::move(content))};
}

/// Sends without a check of the types. `receiver` is any handle, or a pointer to an actor.
template <class Handle>
void enqueue(const Handle& receiver, caf::strong_actor_ptr sender, caf::message_id id,
             caf::message content, detail::execution_unit* ctx) {
  receiver->enqueue(std::move(sender), id, std::move(content), ctx);
}

[[nodiscard]] inline caf::message take_content(caf::mailbox_element& element) {
  return element.move_content_to_message();
}
[[nodiscard]] inline caf::message copy_content(const caf::mailbox_element& element) {
  return element.copy_content_to_message();
}

// -- marks ----------------------------------------------------------------------------------------

class passed_message : public message_element {
public:
  passed_message(caf::strong_actor_ptr from, caf::message_id id, caf::message&& content,
                 bool may_be_seen)
      : message_element(std::move(from), id, std::move(content)), may_be_seen_(may_be_seen) {}

  [[nodiscard]] bool may_be_seen() const { return may_be_seen_; }

private:
  const bool may_be_seen_;
};

class trailing_message final : public passed_message {
public:
  using passed_message::passed_message;
};

/// A message that this library passes on in the name of its sender.
[[nodiscard]] inline caf::mailbox_element_ptr make_passed(caf::strong_actor_ptr sender,
                                                          caf::message_id id, caf::message content,
                                                          bool may_be_seen) {
  return caf::mailbox_element_ptr{
      new passed_message(std::move(sender), id, std::move(content), may_be_seen)};
}

/// Overtakes nothing that this process has sent to the node of its receiver, whoever has sent it.
[[nodiscard]] inline caf::mailbox_element_ptr make_trailing(caf::strong_actor_ptr sender,
                                                            caf::message content) {
  return caf::mailbox_element_ptr{
      new trailing_message(std::move(sender), caf::make_message_id(), std::move(content), false)};
}

/// A `dynamic_cast` compares the names of all base classes, so each thread remembers the last type
/// with either result.
[[nodiscard]] inline const passed_message* as_passed(const caf::mailbox_element& element) {
  thread_local const std::type_info* last_passed = nullptr;
  thread_local const std::type_info* last_other = nullptr;
  const auto* const type = &typeid(element);
  if (type != last_passed && type != last_other)
    (dynamic_cast<const passed_message*>(&element) != nullptr ? last_passed : last_other) = type;
  return type == last_passed ? static_cast<const passed_message*>(&element) : nullptr;
}

[[nodiscard]] inline bool is_trailing(const caf::mailbox_element& element) {
  return typeid(element) == typeid(trailing_message);
}

/// Returns the `may_be_seen` of a passed message, and `otherwise` for any other.
[[nodiscard]] inline bool is_marked_as_seen(const caf::mailbox_element& element, bool otherwise) {
  const auto* passed = as_passed(element);
  return passed == nullptr ? otherwise : passed->may_be_seen();
}

// -- stages ---------------------------------------------------------------------------------------

/// What a response needs besides the `sender` and `mid` of its request.
using stage_list = caf::mailbox_element::forwarding_stack;

[[nodiscard]] inline const stage_list& stages_of(const caf::mailbox_element& element) {
  return element.stages;
}
[[nodiscard]] inline stage_list take_stages(caf::mailbox_element& element) {
  return std::exchange(element.stages, {});
}
inline void set_stages(caf::mailbox_element& element, stage_list stages) {
  element.stages = std::move(stages);
}

/// Does the response pass an actor before it reaches the requester?
[[nodiscard]] inline bool has_stages(const caf::mailbox_element& element) {
  return !element.stages.empty();
}

/// The actor that the `sender` of an element stands for.
[[nodiscard]] inline const caf::strong_actor_ptr&
requester_of(const caf::strong_actor_ptr& sender) {
  return sender; // NOLINT(bugprone-return-const-ref-from-parameter): callers pass a member
}

/// Gets the response to one request before the earlier stages and the requester do.
class response_stage : public mailboxless_actor {
public:
  using mailboxless_actor::mailboxless_actor;

  /// For `push_stage`.
  void stand_in_for(const caf::mailbox_element& request) { requester_ = request.sender; }

protected:
  /// The `sender` that the request had before this stage.
  [[nodiscard]] const caf::strong_actor_ptr& requester() const { return requester_; }
  /// The element has the `sender`, `mid` and stages that the request had before this stage.
  virtual void on_response(caf::mailbox_element_ptr response, detail::execution_unit* ctx) = 0;

private:
  void on_enqueue(caf::mailbox_element_ptr response, detail::execution_unit* ctx) final {
    on_response(std::move(response), ctx);
  }

  caf::strong_actor_ptr requester_;
};

/// Creates a `response_stage` for a request, and returns it.
template <class Stage, class... Arguments>
caf::strong_actor_ptr push_stage(caf::actor_system& sys, caf::mailbox_element& request,
                                 Arguments&&... arguments) {
  caf::actor_config cfg;
  auto stage = caf::make_actor<Stage, caf::strong_actor_ptr>(
      sys.next_actor_id(), sys.node(), &sys, cfg, std::forward<Arguments>(arguments)...);
  static_cast<Stage*>(stage->get())->stand_in_for(request);
  return request.stages.emplace_back(std::move(stage));
}

/// Reverses `push_stage`. Returns false if a promise has taken the stage.
[[nodiscard]] inline bool pop_stage(caf::mailbox_element& request,
                                    const caf::strong_actor_ptr& stage) {
  if (request.stages.empty() || request.stages.back() != stage)
    return false;
  request.stages.pop_back();
  return true;
}

/// A handshake takes the stages for the further actors of its pipeline.
[[nodiscard]] inline bool opens_stream(const caf::mailbox_element& element) {
  return holds_only<caf::open_stream_msg>(element.content());
}

/// Does a stream pass this message through `consume`? Those of CAF 0.17 have their own queues.
[[nodiscard]] inline bool is_stream_message(const caf::mailbox_element&) {
  return false;
}

/// Sends the error for an exception to the sender of a one-way message, if CAF would.
inline void report_exception(const caf::strong_actor_ptr& /*stage*/, const caf::error&,
                             detail::execution_unit*) {}

/// Gives one actor the same `current_sender()` for all messages of a sender, whatever their stages.
/// Only for that actor's thread.
class sender_table {
public:
  /// Before the handler. `stage` is from `push_stage`, or is null and may be set.
  void present(caf::actor_system&, caf::mailbox_element&, caf::strong_actor_ptr& /*stage*/) {}
  /// After the handler, and before `pop_stage`.
  void release(caf::mailbox_element&, const caf::strong_actor_ptr& /*stage*/, bool /*is_skipped*/) {
  }
  /// The actor terminates.
  void clear() {}
};

/// If `needs_polling`: lets the stages that an actor has stored follow their requesters.
inline void poll_stages(const caf::actor_system&) {}

/// Sends a response to the last of `stages`. Returns false, and does nothing, if there is none.
[[nodiscard]] inline bool pass_to_stage(const caf::strong_actor_ptr& requester,
                                        caf::message_id request, stage_list& stages,
                                        caf::message& content, detail::execution_unit* ctx) {
  if (stages.empty())
    return false;
  const auto next = std::move(stages.back());
  stages.pop_back();
  next->enqueue(
      caf::make_mailbox_element(requester, request, std::move(stages), std::move(content)), ctx);
  return true;
}

} // namespace caf_gossip::compat
