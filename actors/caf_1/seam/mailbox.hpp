/// Mailbox elements of CAF 1.x: their marks, and the stages that a response passes. The header for
/// 0.17 has the comments.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <unordered_map>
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
             caf::message content, detail::execution_unit* ctx) {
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
/// makes their handles equal, passes other messages on to the requester, and terminates with it.
///
/// Pointers are equal only for one object. So while an actor holds a stage, that stage is the
/// *stand-in* for later messages of the same requester, and routes their responses by message id. A
/// one-way message gets a request id, because its result would look like any other message.
class response_stage : public mailboxless_actor {
public:
  using mailboxless_actor::mailboxless_actor;

  /// Returns nullptr for any other actor.
  [[nodiscard]] static response_stage* of(const caf::strong_actor_ptr& actor) {
    return actor && actor->get()->getf(is_stage_flag) ? static_cast<response_stage*>(actor->get())
                                                      : nullptr;
  }

  /// Before any other thread knows this actor.
  void stand_in_for(caf::mailbox_element& request);
  [[nodiscard]] const caf::strong_actor_ptr& previous() const { return previous_; }

protected:
  [[nodiscard]] const caf::strong_actor_ptr& requester() const { return previous_; }
  virtual void on_response(caf::mailbox_element_ptr response, detail::execution_unit* ctx) = 0;

private:
  friend class sender_table;
  friend bool pop_stage(caf::mailbox_element& request, const caf::strong_actor_ptr& stage);
  friend void report_exception(const caf::strong_actor_ptr& stage, const caf::error& reason,
                               detail::execution_unit* ctx);
  friend void poll_stages(const caf::actor_system& sys);

  /// CAF's own flags are in the lower bits.
  static constexpr int is_stage_flag = 1 << 29;

  void on_enqueue(caf::mailbox_element_ptr element, detail::execution_unit* ctx) final;
  void on_unreachable() final;
  void force_close_mailbox() final { is_unreachable_ = true; }
  bool add_backlink(caf::abstract_actor* other) final;

  [[nodiscard]] caf::strong_actor_ptr take_later_stage(caf::message_id id);
  /// Monitors the requester and pins this stand-in while it has monitors, links or addresses.
  void follow_requester();
  void set_pinned(bool is_pinned);

  caf::strong_actor_ptr previous_;
  caf::message_id request_;
  /// The id that the handler sees.
  caf::message_id presented_;
  std::atomic<bool> is_unreachable_ = false;
  std::atomic<bool> is_monitoring_ = false;
  /// A `sender_table` has it.
  std::atomic<bool> is_listed_ = false;

  /// A leaf.
  std::mutex stage_mutex_;
  /// By request id. A request that an actor delegates to itself has several.
  std::multimap<std::uint64_t, caf::strong_actor_ptr> later_stages_;
  caf::strong_actor_ptr pin_;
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

inline bool pop_stage(caf::mailbox_element& request, const caf::strong_actor_ptr& stage) {
  if (request.sender != stage)
    return false;
  request.sender = response_stage::of(stage)->previous();
  request.mid = response_stage::of(stage)->request_;
  return true;
}

[[nodiscard]] inline bool opens_stream(const caf::mailbox_element&) {
  return false;
}

[[nodiscard]] inline bool is_stream_message(const caf::mailbox_element& element) {
  if (element.payload.size() != 1)
    return false;
  switch (element.payload.type_at(0)) {
    case caf::type_id_v<caf::stream_open_msg>:
    case caf::type_id_v<caf::stream_ack_msg>:
    case caf::type_id_v<caf::stream_demand_msg>:
    case caf::type_id_v<caf::stream_batch_msg>:
    case caf::type_id_v<caf::stream_cancel_msg>:
    case caf::type_id_v<caf::stream_close_msg>:
    case caf::type_id_v<caf::stream_abort_msg>:
      return true;
    default:
      return false;
  }
}

void report_exception(const caf::strong_actor_ptr& stage, const caf::error& reason,
                      detail::execution_unit* ctx);

class sender_table {
public:
  void present(caf::actor_system& sys, caf::mailbox_element& element, caf::strong_actor_ptr& stage);
  void release(caf::mailbox_element& element, const caf::strong_actor_ptr& stage, bool is_skipped);
  void clear();

private:
  /// By requester: the stand-ins that have outlived a handler. Expired entries are dropped whenever
  /// the table has doubled.
  std::unordered_map<const caf::actor_control_block*, caf::weak_actor_ptr> stand_ins_;
  std::size_t sweep_size_ = 0;
  /// Of the running handler, if an earlier message has created it.
  caf::strong_actor_ptr reused_;
};

void poll_stages(const caf::actor_system& sys);

[[nodiscard]] inline bool pass_to_stage(const caf::strong_actor_ptr&, caf::message_id, stage_list&,
                                        caf::message&, detail::execution_unit*) {
  return false;
}

} // namespace caf_gossip::compat
