#include "actors/test_kit/strict_mode.hpp"

#include <algorithm>
#include <utility>

#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/messages/activation_signals.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "caf_gossip/entities/work_report.hpp"
#include "caf_gossip/test_response.hpp"
#include "seam/actors.hpp"
#include "seam/entities/entity_envelope.hpp"
#include "seam/entities/unread_messages.hpp"
#include "seam/test_kit/virtual_system.hpp"

namespace caf_gossip::detail {

namespace {

struct unread_inputs {
  /// The region passes its own inputs to the next activation, but this message would be lost.
  bool has_direct_message = false;
  wake_time wakeup = no_wake;
};

unread_inputs unread_inputs_of(caf::scheduled_actor& self) {
  unread_inputs unread;
  compat::for_each_unread(self, [&](caf::mailbox_element& element) {
    if (entity_envelope::in(element) != nullptr)
      return;
    const auto& content = element.content();
    if (content.match_elements<wakeup_signal>())
      unread.wakeup = std::min(unread.wakeup, content.get_as<wakeup_signal>(0).now);
    else if (content.match_elements<durable_signal>()) // Otherwise it is a late result or a permit.
      unread.has_direct_message |= content.get_as<durable_signal>(0).message == nullptr;
    else if (!content.match_elements<suspend_signal>())
      unread.has_direct_message = true;
  });
  return unread;
}

} // namespace

bool strict_mode::is_passivating(entity_body& entity) const {
  return passivating_.contains(entity.as_actor().address());
}

void strict_mode::after_job(entity_body& entity) {
  auto& self = entity.as_actor();
  const auto passivation = passivating_.extract(self.address());
  if (!passivation) {
    try_passivate(entity, false);
  } else if (self.alive()) {
    refusing_.insert(self.address());
  } else if (passivation.mapped() != no_wake) { // The region would repeat it only after a backoff.
    const auto& activation = *entity_activation::of(&self).value();
    activation.weak_region().lock()->drive(nullptr, [&](entity_core& core, time_point) {
      core.expect_reminder(activation.key(), passivation.mapped());
    });
  }
}

bool strict_mode::passivate_postponed() {
  const auto entities = std::exchange(postponed_, {});
  for (const auto& actor : entities)
    try_passivate(dynamic_cast<entity_body&>(*actor->get()), true);
  return !entities.empty();
}

void strict_mode::try_passivate(entity_body& entity, bool is_cluster_idle) {
  auto& self = entity.as_actor();
  auto& activation = *entity_activation::of(&self).value();
  auto& machine = activation.machine();
  if (machine.phase() != machine_phase::serving || is_passivating(entity))
    return;
  const auto unread = unread_inputs_of(self);
  // A remembered entity would start again at once.
  if (refusing_.contains(self.address()) || activation.region().config().remember
      || !machine.passivation().has_taken_input() || entity.waits_for_answers()
      || compat::has_streams(self) || unread.has_direct_message)
    return;
  if (!is_cluster_idle && machine.turn().has_open_work()) {
    postponed_.emplace_back(self.ctrl());
    return;
  }
  passivating_.emplace(self.address(), unread.wakeup);
  activation.passivate(self.ctrl(), {activation.key(), passivation_mode::at_once}, nullptr);
}

void strict_mode::check_failing(shard_region& region) {
  std::vector<delay_example> failures;
  region.decide([&](const entity_core& core, time_point) {
    const auto& delivery = core.delivery();
    // The other reasons are outages and backpressure, which a correct program meets too.
    for (const auto reason : {delay_reason::handler_failed, delay_reason::unknown_message,
                              delay_reason::receiver_unavailable})
      for (const auto& [id, example] : delivery.delayed[static_cast<std::size_t>(reason)].examples)
        if (reported_positions_.insert(id.position).second)
          failures.push_back(example);
  });
  for (const auto& failure : failures)
    report(region.reports().label(failure.key) + "a durable message from type "
           + printable(failure.sender_type) + " is failing: " + failure.last_error);
}

void strict_mode::check_messages(const std::vector<std::shared_ptr<shard_region>>& regions,
                                 test_database& database) {
  for (const auto& region : regions)
    check_failing(*region);
  for (const auto& message : database.parked_messages()) {
    // The owner has reported interrupted work itself.
    if (is_work_report(message.payload) || !reported_positions_.insert(message.position).second)
      continue;
    const auto region = std::ranges::find(regions, message.type, &shard_region::name);
    report((region != regions.end() ? (*region)->reports().label(message.key)
                                    : "entity type " + printable(message.type) + ": ")
           + "a durable message is parked: " + message.last_error);
  }
}

void strict_mode::report(const std::string& defect) {
  if (++defects_ <= listed_max)
    listing_.append(defects_ == 1 ? "" : "\n    ").append(defect);
}

void strict_mode::throw_defects() {
  if (defects_ > listed_max)
    listing_ += "\n    and " + std::to_string(defects_ - listed_max) + " more";
  if (std::exchange(defects_, 0) > 0)
    throw test_failure{"strict mode: " + std::exchange(listing_, {})};
}

} // namespace caf_gossip::detail
