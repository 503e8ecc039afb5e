#include <cstddef>
#include <memory>
#include <mutex>
#include <utility>

#include <caf/action.hpp>
#include <caf/ref_counted.hpp>
#include <caf/system_messages.hpp>

#include "actors/caf_1/entities/delayed_message.hpp"
#include "actors/entities/timer_admission.hpp"
#include "caf_gossip/entities/turn/timer_ledger.hpp"

namespace caf_gossip {

namespace {

/// Pending while it has its element, then fired or revoked. Thread-safe. The lock covers the
/// delivery, and precedes that of `actor_renewal`.
class message_timer final : public caf::ref_counted,
                            public caf::action::impl,
                            public detail::revocable_timer {
public:
  message_timer(caf::strong_actor_ptr receiver, caf::mailbox_element_ptr element)
      : receiver_(std::move(receiver)), element_(std::move(element)) {}

  resume_result resume(caf::scheduler*, std::size_t) override {
    caf::strong_actor_ptr receiver; // Its destructor runs without the lock.
    const std::lock_guard guard{mutex_};
    receiver.swap(receiver_);
    if (receiver)
      receiver->enqueue(std::move(element_), nullptr);
    return done;
  }

  bool revoke() override {
    caf::strong_actor_ptr receiver;
    caf::mailbox_element_ptr element;
    const std::lock_guard guard{mutex_};
    receiver.swap(receiver_);
    element.swap(element_);
    return is_revoked_ |= element != nullptr;
  }
  bool is_revoked() const override {
    const std::lock_guard guard{mutex_};
    return is_revoked_;
  }

  void dispose() override { revoke(); }
  bool disposed() const noexcept override {
    const std::lock_guard guard{mutex_};
    return !receiver_;
  }
  caf::action::state current_state() const noexcept override {
    return disposed() ? caf::action::state::disposed : caf::action::state::scheduled;
  }
  void ref_disposable() const noexcept override { ref(); }
  void deref_disposable() const noexcept override { deref(); }

private:
  mutable std::mutex mutex_;
  caf::strong_actor_ptr receiver_;
  caf::mailbox_element_ptr element_;
  bool is_revoked_ = false;
};

} // namespace

bool sees_timer_messages(caf::actor_control_block& self) {
  return can_read_delayed_messages(self);
}

/// If an entity sends itself a message, this replaces the action. If that timer continues a pending
/// timer, it also gets the pending timer's deadline.
bool observe_timer(time_point& due, caf::action& action) {
  auto* const self = observing_actor();
  auto element = self != nullptr ? copy_delayed_message(action, *self) : nullptr;
  if (!element || element->content().match_elements<caf::timeout_msg>())
    return true;
  const auto& message = *element;
  const caf::strong_actor_ptr receiver{self};
  auto* const timer = new message_timer{receiver, std::move(element)};
  action = caf::action{caf::action::impl_ptr{timer, false}};
  const auto deadline =
      admit_entity_timer(due, receiver, message, {std::make_shared<caf::action>(action), timer});
  due = deadline.value_or(due);
  return deadline.has_value();
}

} // namespace caf_gossip
