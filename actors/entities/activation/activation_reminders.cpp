// How an `entity_activation` fires its reminders.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include <caf/actor_config.hpp>
#include <caf/make_actor.hpp>
#include <caf/sec.hpp>

#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/error.hpp"
#include "actors/messages/activation_signals.hpp"
#include "actors/serialization/reminder_codec.hpp"
#include "actors/type_ids.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/turn/reminder_rules.hpp"
#include "seam/mailbox.hpp"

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

  void on_response(caf::mailbox_element_ptr result, compat::execution_unit*) override {
    if (!result->content().match_elements<caf::error>())
      return;
    const auto& failure = result->content().get_as<caf::error>(0);
    is_unhandled = failure == caf::sec::unexpected_message;
    warn(is_unhandled ? "stays due, because no handler matches its message"
                      : "fired, and its handler failed: " + render_error(home_system(), failure));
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

wake_time wake_time_now(const shard_region& region) {
  return std::chrono::floor<std::chrono::milliseconds>(region.time_of_day()).count();
}

} // namespace

void entity_activation::announce_next_reminder(compat::execution_unit* ctx) {
  const auto now = wake_time_now(*region_);
  if (const auto next = next_reminder_time(turn_.header(), now);
      next != no_wake && due_reminder(turn_.header(), now, 0) != nullptr)
    region_->drive(ctx, [&](entity_core& core, time_point) { core.expect_reminder(key_, next); });
}

/// One turn fires one reminder. The core repeats the wakeup while the record stays due.
void entity_activation::on_wakeup(entity_body& body, caf::mailbox_element& signal,
                                  invocation& call) {
  auto& self = body.as_actor();
  const auto wakeup = signal.content().get_as<wakeup_signal>(0);
  if (first_message_ != nullptr)
    call.result = caf::invoke_message_result::skipped;
  if (first_message_ != nullptr || wakeup.now == no_wake || actor_control::has_called_quit(self))
    return;
  passivation_.note_delivery();
  const auto attempt = wakeup.attempt;
  // The signal may have waited in the mailbox.
  const auto now = std::max(wakeup.now, wake_time_now(*region_));
  const auto* due = is_draining_ ? nullptr : due_reminder(turn_.header(), now, attempt);
  if (due == nullptr)
    return;
  const auto fired = *due;
  announce_next_reminder(self.context());
  auto& sys = self.system();
  auto message = decode_reminder_message(sys, fired.message);
  const auto element = compat::make_element(nullptr, caf::make_message_id(),
                                            message ? std::move(*message) : caf::message{});
  const auto sink = compat::push_stage<reminder_result>(sys, *element, region_, key_, fired.name);
  const auto& outcome = *static_cast<reminder_result*>(sink->get());
  if (!message) {
    outcome.warn("stays due, because " + message.error().text);
    return;
  }
  advance_reminder(turn_.edit_header(), fired.name, now); // The handler may set it again.
  call_handler(body, *element, call);
  self.current_mailbox_element(&signal);
  if (call.result == caf::invoke_message_result::skipped || outcome.is_unhandled)
    (void)put_reminder(turn_.edit_header(), fired);
  else if (due_reminder(turn_.header(), now, 0) != nullptr)
    call.next_wakeup = {now, attempt};
}

} // namespace caf_gossip
