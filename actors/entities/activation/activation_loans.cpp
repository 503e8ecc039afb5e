#include "actors/entities/activation/activation_loans.hpp"

#include <algorithm>

#include "actors/entities/activation/actor_adapter.hpp"
#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/serialization/state_codec.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "seam/actors.hpp"

namespace caf_gossip {

void activation_loans::note_transaction(entity_body& body, caf::message_id request) {
  if (!activation_.is_in_handler() && entity_activation::running() != &activation_)
    return;
  machine_.note_transaction();
  std::erase_if(transactions_,
                [&](auto id) { return !actor_control::awaits(body.as_actor(), id); });
  transactions_.push_back(request);
}

bool activation_loans::awaits_transaction(const caf::scheduled_actor& self) const {
  return std::ranges::any_of(transactions_,
                             [&](caf::message_id id) { return actor_control::awaits(self, id); });
}

void activation_loans::suspend(entity_body& body) {
  auto& self = body.as_actor();
  auto guard = activation_.lock();
  if (!machine_.may_lend(actor_control::has_called_quit(self)))
    return;
  machine_.passivation().note_signal();
  auto result = turn().begin_loan();
  region_.decide([&](entity_core& core, time_point now) {
    if (result.needs_core)
      core.commit(activation_.key(), result, now);
    if (core.suspended(activation_.key(), now))
      machine_.lend();
  });
  guard.unlock();
  region_.execute(self.context());
  if (!machine_.is_lent())
    resume(body, std::nullopt);
}

void activation_loans::resume(entity_body& body, const std::optional<std::string>& record) {
  if (record) {
    const auto bytes = in_saved_version(*region_.type().schema, *record, turn().header().type);
    auto guard = activation_.lock();
    const bool is_adopted = turn().adopt(bytes);
    guard.unlock();
    const auto stored = decode_record(bytes).value_or(entity_record{});
    const typed_bytes state{stored.type, std::string{stored.state}};
    const bool has_changed = !record->empty() && !has_entity_state(body, region_.type(), state);
    if (!is_adopted
        || (has_changed
            && (!load_entity_state(body, region_.type(), stored)
                || !has_entity_state(body, region_.type(), state))))
      return terminate_lent(body);
    if (has_changed)
      machine_.note_change(actor_adapter{body.as_actor(), region_},
                           actor_control::is_awaiting(body.as_actor()));
  }
  machine_.end_loan(record.has_value());
  activation_.commit(nullptr, body.as_actor().context());
  compat::retry_urgent_messages(body.as_actor());
}

void activation_loans::terminate_lent(entity_body& body) {
  if (body.waits_for_answers())
    region_.reports().report_missed(
        activation_.key(), 1,
        "it had to restart after a transaction while it was waiting for a response");
  machine_.passivation().note_delivery();
  activation_.termination().terminate(body.as_actor(), {});
  const auto guard = activation_.lock();
  turn().abandon();
}

} // namespace caf_gossip
