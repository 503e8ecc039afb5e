// How `storage_queue` commits effects, and keeps a row untouched during a loan.
#include <cassert>
#include <memory>
#include <string>
#include <utility>

#include "caf_gossip/entities/storage/storage_queue.hpp"

namespace caf_gossip {

namespace {

/// Of all rows of a type.
constexpr std::size_t effect_bytes_max = 8 * detail::turn_effects::bytes_max;

} // namespace

void storage_queue::add_effects(shard_id shard, const std::string& key,
                                std::unique_ptr<detail::turn_effects> effects) {
  auto& target = shards_[shard].rows.at(key);
  assert(config_.has_effects() && target.write_due != never);
  effect_bytes_ += effects->bytes;
  if (target.effects)
    target.effects->append(std::move(*effects));
  else
    target.effects = std::move(effects);
  if (const auto lane = lane_for(operation::write, target);
      target.queued == operation::write && lane != target.lane) {
    auto place = schedule_of(target).extract(target.position);
    target.lane = lane;
    target.position = schedule_of(target).insert(std::move(place));
  }
}

expected<void> storage_queue::admit_effects(shard_id shard, const std::string& key) const {
  if (effect_bytes_ < detail::turn_effects::bytes_max)
    return {};
  const auto found = shards_[shard].rows.find(key);
  const bool is_row_full = found != shards_[shard].rows.end() && found->second.effects
                           && found->second.effects->bytes >= detail::turn_effects::bytes_max;
  if (!is_row_full && effect_bytes_ < effect_bytes_max)
    return {};
  return tl::unexpected<error>{config_.store_error(
      errc::limit_reached, "too many receipts and durable messages wait: " + delay_cause())};
}

void storage_queue::take_group(row_entry& entry, detail::write_request& request, time_point now) {
  auto& [key, target] = entry;
  target.is_group_in_doubt = target.sealed != nullptr;
  if (target.sealed) {
    begin_operation(entry);
    target.covered = target.sealed_at;
    // It differs only if an earlier write has landed late, so no attempt of this group can.
    target.sealed->change.row.expected_tag =
        placement_.find_state(target.shard, key)->lineage.stored;
  } else {
    target.sealed = std::move(target.effects);
    target.sealed->change.type = config_.type;
    target.sealed->change.row = next_write(entry, now).value();
    target.sealed_at = target.covered;
  }
  const auto& change = target.sealed->change;
  request.bytes += key.size() + change.row.state.size() + target.sealed->bytes;
  for (const auto& [name, value] : change.items)
    request.bytes += name.size() + (value ? value->size() : 0);
  request.effects += change.effect_count();
  request.groups.emplace_back(1, change);
}

void storage_queue::on_group_saved(row_entry& entry, storage_progress& progress) {
  const auto group = std::move(entry.second.sealed);
  effect_bytes_ -= group->bytes;
  if (!group->change.consumed.empty())
    progress.consumed.emplace_back(entry.first, group->change.consumed.size());
  for (auto& message : group->change.sent)
    progress.receivers.push_back(std::move(message.receiver));
}

void storage_queue::drop_effects(row& target) {
  for (auto* effects : {&target.effects, &target.sealed})
    if (const auto dropped = std::move(*effects))
      effect_bytes_ -= dropped->bytes;
}

void storage_queue::drop_state_with_effects(row_entry& entry) {
  auto& [key, target] = entry;
  if (placement_.find_state(target.shard, key)->lineage.is_acknowledged)
    actions_.emplace_back(
        entity_action::report_loss{{target.shard}, loss_cause::write_conflict, key});
  else
    actions_.emplace_back(entity_action::warn{
        "its shard has migrated before the store confirmed its last changes; none of them was "
        "acknowledged",
        key});
  drop_effects(target);
  placement_.erase_state(target.shard, key);
}

bool storage_queue::is_loading_items(shard_id shard, const std::string& key) const {
  return config_.has_effects() && shards_[shard].rows.at(key).in_flight == operation::load;
}

bool storage_queue::try_lend(shard_id shard, const std::string& key) {
  auto& target = entry_of(shard, key).second;
  target.use.set_lent(target.in_flight == operation::none && target.queued == operation::none
                      && target.write_due == never);
  return target.use.is_lent();
}

void storage_queue::end_loan(shard_id shard, const std::string& key, bool reloads, time_point now) {
  auto& entry = entry_of(shard, key);
  entry.second.use.end_loan(reloads);
  reschedule(entry, now);
}

} // namespace caf_gossip
