#include "simulator/entities/effects/group_store.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>

namespace caf_gossip::test {

std::vector<expected<stored_state>> group_store::table::load(const std::vector<std::string>& keys) {
  std::vector<expected<stored_state>> rows(keys.size(), fail(errc::timeout, "no response"));
  if (!store_.happens(100))
    for (std::size_t index = 0; index < keys.size(); ++index)
      rows[index] = store_.load({type_, keys[index]});
  return rows;
}

expected<std::vector<write_tag>> group_store::table::check(const std::vector<std::string>& keys) {
  expected<std::vector<write_tag>> tags;
  for (const auto& key : keys)
    tags->push_back(store_.load({type_, key}).tag);
  return store_.happens(100) ? fail(errc::timeout, "no response") : tags;
}

std::vector<write_result> group_store::table::write(const std::vector<store_write>& writes) {
  std::vector<write_result> results;
  results.reserve(writes.size());
  for (const auto& row : writes)
    results.push_back(store_.commit({{type_, row}}));
  return results;
}

stored_state group_store::load(const row_id& entity) {
  meter.charge(1);
  auto row = entities[entity].row;
  if (epoch_ > 0 && (row.tag == no_row || (stamps_.contains(entity) && stamps_[entity] <= epoch_)))
    row.tag = detail::first_epoch_tag + epoch_;
  return row;
}

bool group_store::accepts(const row_id& entity, write_tag expected_tag) {
  const auto tag = entities[entity].row.tag;
  if (expected_tag != no_row && !detail::is_epoch_tag(expected_tag))
    return tag == expected_tag;
  const auto loaded_in = expected_tag == no_row ? 0 : expected_tag - detail::first_epoch_tag;
  if (tag == no_row)
    return loaded_in + 1 >= epoch_;
  return stamps_.contains(entity) && stamps_[entity] <= loaded_in;
}

std::uint64_t group_store::advance_epoch() {
  ++epoch_;
  for (const auto& [id, entity] : entities)
    if (entity.row.tag != no_row && entity.row.state.empty())
      stamps_.try_emplace(id, epoch_ + 1);
  return epoch_;
}

detail::row_status group_store::status_of(const row_id& entity, std::uint64_t epoch) const {
  const auto found = entities.find(entity);
  if (found == entities.end() || found->second.row.tag == no_row)
    return detail::row_status::absent;
  if (!found->second.row.state.empty())
    return detail::row_status::live;
  const bool is_old = stamps_.contains(entity) && stamps_.at(entity) <= epoch;
  return is_old ? detail::row_status::old_tombstone : detail::row_status::new_tombstone;
}

std::vector<row_id> group_store::due_tombstones(std::uint64_t epoch) const {
  std::vector<row_id> due;
  for (const auto& [entity, stamp] : stamps_)
    if (stamp < epoch)
      due.push_back(entity);
  return due;
}

bool group_store::has_receipt(const row_id& entity) const {
  const auto first = receipts.lower_bound({entity, ""});
  return first != receipts.end() && first->first.first == entity;
}

void group_store::remove_tombstone(const row_id& entity) {
  if (stamps_.erase(entity) == 0) // A duplicate has written it meanwhile.
    return;
  entities[entity] = {};
  ++purged;
  for (const auto& group : std::exchange(first_writes_[entity], {}))
    try_commit(group);
}

void group_store::purge() {
  advance_epoch();
  if (purges_blindly)
    for (const auto& entity : due_tombstones(epoch_))
      remove_tombstone(entity);
}

void group_store::begin_commit(const commit_group& group, time_point until) {
  for (const auto& change : group)
    inboxes.reserve(change.row.tag, change.sent.size(), until);
}

write_result group_store::commit(const commit_group& group) {
  for (const auto& change : group)
    meter.charge(1 + change.added_receipts.size() + change.updated_receipts.size()
                 + change.consumed.size() + change.sent.size() + change.items.size());
  if (meter.is_overdue())
    return {write_status::unknown, "timed out"};
  if (has_purges && happens(20))
    for (auto left = 1 + world_.random().below(3); left > 0; --left)
      purge();
  if (has_faults && group.front().row.tag % 199 == 0) // A repetition is refused too.
    return {write_status::refused, "violates a constraint"};
  if (!happens(40))
    return {try_commit(group)};
  if (happens(3)) {
    try_commit(group);
  } else if (happens(2)) {
    const time_point when =
        world_.now() + std::chrono::milliseconds{world_.random().below(happens(4) ? 3000 : 150)};
    begin_commit(group, when);
    world_.at(when, [this, group] { try_commit(group); });
  }
  return {write_status::unknown, "connection closed"};
}

bool group_store::meets_conditions(const entity_change& change) {
  const row_id entity{change.type, change.row.key};
  for (const auto& [id, receipt] : change.added_receipts)
    if (receipts.contains({entity, id}) || receipt.expires_at <= clock_())
      return false;
  for (const auto& id : change.consumed)
    if (!inboxes.contains(entity, id)
        || (change.unmarked.contains(id) && !inboxes.is_unmarked(entity, id)))
      return false;
  return accepts(entity, change.row.expected_tag);
}

write_status group_store::try_commit(const commit_group& group) {
  for (const auto& change : group)
    if (entities[{change.type, change.row.key}].row.tag == change.row.tag)
      return write_status::done;
  for (const auto& change : group)
    if (!meets_conditions(change))
      return write_status::conflict;
  for (const auto& change : group) {
    if (change.row.expected_tag == no_row || detail::is_epoch_tag(change.row.expected_tag))
      first_writes_[{change.type, change.row.key}].push_back(group);
    apply(change);
  }
  on_commit(group);
  return write_status::done;
}

void group_store::apply(const entity_change& change) {
  const row_id entity{change.type, change.row.key};
  auto& [row, items] = entities[entity];
  row = {change.row.state, change.row.tag};
  stamps_.erase(entity);
  wakeups_[change.type].apply(change.row);
  if (change.clears_items || row.state.empty())
    items.clear();
  for (const auto& [name, value] : change.items)
    if (value)
      items[name] = *value;
    else
      items.erase(name);
  for (const auto& [id, receipt] : change.added_receipts)
    receipts[{entity, id}] = receipt;
  for (const auto& [id, value] : change.updated_receipts)
    if (const auto found = receipts.find({entity, id}); found != receipts.end())
      found->second.value = value;
  for (const auto& [id, expiry] : change.receipt_expiries)
    if (const auto found = receipts.find({entity, id}); found != receipts.end())
      found->second.expires_at = expiry;
  for (const auto& id : change.consumed)
    inboxes.erase(entity, id);
  for (const auto& message : change.sent)
    inboxes.insert(entity, row.tag, message, clock_());
}

bool group_store::call_lease(const detail::lease_call& call) {
  auto& [holder, expiry] = leases_[call.name];
  if (holder != call.holder && expiry > world_.now())
    return !call.term;
  holder = call.holder;
  expiry = call.term ? world_.now() + *call.term : time_point{};
  return true;
}

expected<detail::effect_rows> group_store::look_up(const detail::effect_query& query) {
  detail::effect_rows rows;
  for (const auto& call : query.leases)
    rows.is_lease_refused = rows.is_lease_refused || !call_lease(call);
  for (const auto& [entity, id] : query.receipts) {
    const auto found = receipts.find({entity, id});
    rows.receipts.push_back(found == receipts.end() ? std::nullopt : std::optional{found->second});
  }
  for (const auto& change : query.marks)
    inboxes.mark(change);
  if (happens(100))
    return fail(errc::timeout, "no response");
  if (happens(300))
    inboxes.fail_over();
  for (const auto& inbox : query.inboxes)
    rows.inboxes.push_back(inboxes.read(inbox));
  if (query.receivers)
    rows.receivers = inboxes.scan(*query.receivers);
  if (!query.counted.empty() && happens(50))
    rows.count_failure = error{errc::timeout, "no response"};
  else
    for (const auto& inbox : query.counted)
      rows.counted.push_back(inboxes.count(inbox));
  if (query.deletes_expired_receipts)
    std::erase_if(receipts, [&, now = clock_()](const auto& item) {
      const bool is_deleted =
          item.second.expires_at <= now && rows.deleted_receipts < query.expiry_limit;
      rows.deleted_receipts += is_deleted ? 1U : 0U;
      return is_deleted;
    });
  meter.charge(query.receipts.size() + rows.deleted_receipts);
  return rows;
}

} // namespace caf_gossip::test
