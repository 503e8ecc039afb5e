// How an `entity_activation` is suspended while a transaction has its entity.
#include <algorithm>
#include <mutex>
#include <optional>
#include <string>

#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/serialization/state_codec.hpp"
#include "actors/serialization/state_schema.hpp"
#include "actors/type_ids.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "seam/actors.hpp"

namespace caf_gossip {

namespace {

/// A refused transaction leaves a row in its earlier version, which the actor has upgraded.
std::string in_saved_version(const state_schema& schema, const std::string& record,
                             state_type current) {
  auto stored = decode_record(record);
  if (record.empty() || !stored || stored->type.version == current.version)
    return record;
  const auto state = schema.format().construct().value_or(nullptr);
  if (!state || !schema.load(state.get(), stored->type, stored->state))
    return record;
  return schema.save(state.get())
      .map([&](const typed_bytes& saved) {
        stored->type = saved.type;
        return encode_record(*stored, saved.bytes);
      })
      .value_or(record);
}

} // namespace

void entity_activation::note_transaction(entity_body& body, caf::message_id request) {
  if (!is_in_handler())
    return;
  std::erase_if(transactions_,
                [&](auto id) { return !actor_control::awaits(body.as_actor(), id); });
  transactions_.push_back(request);
}

void entity_activation::suspend(entity_body& body) {
  auto& self = body.as_actor();
  std::unique_lock guard{mutex_};
  if (!machine_.may_lend(actor_control::has_called_quit(self)))
    return;
  auto result = turn().begin_loan();
  region_->decide([&](entity_core& core, time_point now) {
    if (result.needs_core)
      core.commit(key_, result, now);
    if (core.suspended(key_, now))
      machine_.lend();
  });
  guard.unlock();
  region_->execute(self.context());
  if (!machine_.is_lent())
    resume(body, std::nullopt);
}

void entity_activation::resume(entity_body& body, const std::optional<std::string>& record) {
  if (record) {
    const auto bytes = in_saved_version(*region_->type().schema, *record, turn().header().type);
    std::unique_lock guard{mutex_};
    const bool is_adopted = turn().adopt(bytes);
    guard.unlock();
    const auto stored = decode_record(bytes).value_or(entity_record{});
    if (!is_adopted
        || (!record->empty()
            && !reset_entity_state(body, region_->type(),
                                   {stored.type, std::string{stored.state}})))
      return terminate_lent(body);
  }
  machine_.end_loan(record.has_value());
  commit(nullptr, body.as_actor().context());
  compat::retry_urgent_messages(body.as_actor());
}

/// Its state may be stale, so it gets no last turn.
void entity_activation::terminate_lent(entity_body& body) {
  if (body.waits_for_answers())
    region_->reports().report_missed(
        key_, 1, "it had to restart after a transaction while it was waiting for a response");
  machine_.passivation().note_delivery();
  terminate(body.as_actor(), {});
  const std::lock_guard guard{mutex_};
  turn().abandon();
}

} // namespace caf_gossip
