#include "seam/mailbox.hpp"

#include <mutex>
#include <vector>

#include <caf/attachable.hpp>

#include "seam/messages.hpp"

namespace caf_gossip::compat {

namespace {

/// The stages of all actor systems that have outlived their handlers. `mutex` is a leaf.
struct surviving_stages {
  std::mutex mutex;
  std::vector<caf::weak_actor_ptr> all;

  void drop_expired() {
    std::erase_if(all, [](const caf::weak_actor_ptr& stage) { return stage->strong_refs == 0; });
  }
};

/// Never destroyed, because an actor system may be a static object.
surviving_stages& survivors() {
  static auto* const result = new surviving_stages;
  return *result;
}

} // namespace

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

void response_stage::keep_passing_observers() {
  pass_observers_on();
  auto& stages = survivors();
  const std::lock_guard guard{stages.mutex};
  if (stages.all.size() == stages.all.capacity()) { // Most stages expire long before the next poll.
    stages.drop_expired();
    stages.all.reserve(2 * stages.all.size());
  }
  stages.all.emplace_back(ctrl());
}

void poll_stages(const caf::actor_system& sys) {
  std::vector<caf::strong_actor_ptr> alive;
  std::unique_lock guard{survivors().mutex};
  survivors().drop_expired();
  for (const auto& stage : survivors().all)
    if (stage->home_system == &sys)
      alive.push_back(stage.lock());
  guard.unlock();
  for (const auto& stage : alive)
    if (stage)
      response_stage::of(stage)->pass_observers_on();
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
