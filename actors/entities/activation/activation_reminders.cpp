#include "actors/entities/activation/activation_reminders.hpp"

#include <atomic>
#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include <caf/actor_config.hpp>
#include <caf/make_actor.hpp>
#include <caf/sec.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/time/virtual_time.hpp"
#include "actors/entities/activation/actor_adapter.hpp"
#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/messages/activation_signals.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/serialization/reminder_codec.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "caf_gossip/entities/turn/reminder_rules.hpp"
#include "seam/mailbox.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

/// Takes what the handler of a reminder returns, or CAF's error if there is no handler.
class reminder_result final : public compat::response_stage {
public:
  reminder_result(caf::actor_config& cfg, std::shared_ptr<shard_region> region, std::string key,
                  std::string name)
      : compat::response_stage(cfg),
        region_(std::move(region)),
        key_(std::move(key)),
        name_(std::move(name)) {}

  void on_response(caf::mailbox_element_ptr result, detail::execution_unit*) override {
    if (!result->content().match_elements<caf::error>())
      return;
    const auto& failure = result->content().get_as<caf::error>(0);
    is_unhandled = failure == caf::sec::unexpected_message;
    warn(is_unhandled ? "stays due, because no handler matches its message"
                      : "fired, and its handler failed: " + render_error(home_system(), failure));
    if (is_unhandled)
      detail::report_test_defect(home_system(), region_->reports().label(key_)
                                                    + "no handler matches the reminder "
                                                    + in_quotes(name_));
  }
  void warn(const std::string& text) const {
    region_->reports().warn(key_, "the reminder " + in_quotes(name_) + " " + text);
  }

  std::atomic<bool> is_unhandled = false;

private:
  const std::shared_ptr<shard_region> region_;
  const std::string key_;
  const std::string name_;
};

} // namespace

void activation_reminders::announce_next_reminder(detail::execution_unit* ctx) {
  const auto now = std::chrono::floor<std::chrono::milliseconds>(region_.time_of_day()).count();
  if (const auto next = next_reminder_time(turn().header(), now);
      next != no_wake && due_reminder(turn().header(), now) != nullptr)
    activation_.drive(
        ctx, [&](entity_core& core, time_point) { core.expect_reminder(activation_.key(), next); });
}

void activation_reminders::wake(const caf::strong_actor_ptr& actor, entity_action::wake action,
                                detail::execution_unit* ctx) {
  await_worker(ctx);
  compat::enqueue(actor, nullptr, caf::make_message_id(),
                  caf::make_message(
                      wakeup_signal{action.now, std::move(action.postponed), action.handled_until}),
                  ctx);
}

void activation_reminders::await_worker(detail::execution_unit* ctx) {
  awaits_worker_ = true;
  if (activation_.is_in_turn()) // It may keep that worker for long.
    report_worker(ctx);
}

void activation_reminders::report_worker(detail::execution_unit* ctx) {
  if (awaits_worker_.exchange(false))
    activation_.drive(ctx, [this](entity_core& core, time_point now) {
      core.wakeup_started(activation_.key(), now);
    });
}

void activation_reminders::on_wakeup(entity_body& body, caf::mailbox_element& signal,
                                     const detail::actor_facts& facts, handler_call& call) {
  using step = detail::activation_machine::wakeup_step;
  auto& self = body.as_actor();
  const auto handle = [&](const reminder_entry& fired, wake_time now) {
    fire(body, fired, now, call);
    self.current_mailbox_element(&signal);
    return call.result != caf::invoke_message_result::skipped;
  };
  const auto& wakeup = signal.content().get_as<wakeup_signal>(0);
  const auto next = machine_.wake(wakeup.now, wakeup.postponed, wakeup.handled_until, facts,
                                  actor_adapter{self, region_}, std::cref(handle));
  if (next == step::skipped)
    call.result = caf::invoke_message_result::skipped;
  else if (next == step::deferred)
    compat::tell_after(caf::strong_actor_ptr{self.ctrl()}, detail::deferred_wakeup::delay_max,
                       wakeup_signal{no_wake});
}

void activation_reminders::fire(entity_body& body, const reminder_entry& fired, wake_time now,
                                handler_call& call) {
  auto& self = body.as_actor();
  auto& sys = self.system();
  auto message = decode_reminder_message(sys, fired.message);
  const auto element = compat::make_element(nullptr, caf::make_message_id(),
                                            message ? std::move(*message) : caf::message{});
  const auto sink = compat::push_stage<reminder_result>(sys, *element, region_.shared_from_this(),
                                                        activation_.key(), fired.name);
  const auto& outcome = *static_cast<reminder_result*>(sink->get());
  if (!message) {
    outcome.warn("stays due, because " + message.error().text);
    return;
  }
  machine_.begin_reminder(fired, now);
  activation_.trace().begin_reminder(self, fired.name);
  activation_.note_decoded(*element);
  activation_.call_handler(body, *element, call);
  if (call.result == caf::invoke_message_result::skipped || outcome.is_unhandled)
    machine_.keep_reminder(fired);
}

} // namespace caf_gossip
