#include "simulator/effects/group_store.hpp"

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

void group_store::purge() {
  ++epoch_;
  for (auto& [id, entity] : entities) {
    if (entity.row.tag == no_row || !entity.row.state.empty()
        || stamps_.try_emplace(id, epoch_ + 1).first->second >= epoch_)
      continue;
    entity = {};
    stamps_.erase(id);
    ++purged;
    for (const auto& group : std::exchange(first_writes_[id], {}))
      try_commit(group);
  }
}

write_result group_store::commit(const commit_group& group) {
  if (has_purges && happens(20))
    for (auto left = 1 + world_.random().below(3); left > 0; --left)
      purge();
  if (has_faults && group.front().row.tag % 199 == 0) // A repetition is refused too.
    return {write_status::refused, "violates a constraint"};
  if (!happens(40))
    return {try_commit(group)};
  if (happens(3))
    try_commit(group);
  else if (happens(2))
    world_.at(world_.now()
                  + std::chrono::milliseconds{world_.random().below(happens(4) ? 3000 : 150)},
              [this, group] { try_commit(group); });
  return {write_status::unknown, "connection closed"};
}

bool group_store::meets_conditions(const entity_change& change) {
  const row_id entity{change.type, change.row.key};
  for (const auto& [id, receipt] : change.added_receipts)
    if (receipts.contains({entity, id}) || receipt.expires_at <= clock_())
      return false;
  for (const auto& id : change.consumed)
    if (!inboxes_[entity].contains(id))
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
  for (const auto& id : change.consumed)
    inboxes_[entity].erase(id);
  for (const auto& message : change.sent) {
    last_message_ = {last_message_.position + 1, row.tag};
    inboxes_[message.receiver][last_message_] = {last_message_, entity, message.payload};
    inbox_shards_[message.receiver] = message.shard;
  }
}

void group_store::mark(const mark_change& change) {
  for (auto& [id, message] : inboxes_[change.receiver])
    if (change.id ? id == *change.id : message.mark == message_mark::parked) {
      message.mark = change.mark;
      if (change.mark == message_mark::parked)
        on_parked(message);
    }
}

inbox_size group_store::count(const row_id& receiver) {
  inbox_size size;
  for (const auto& [id, message] : inboxes_[receiver])
    ++(message.mark == message_mark::parked ? size.parked : size.waiting);
  return size;
}

expected<detail::effect_rows> group_store::look_up(const detail::effect_query& query) {
  detail::effect_rows rows;
  for (const auto& [entity, id] : query.receipts) {
    const auto found = receipts.find({entity, id});
    rows.receipts.push_back(found == receipts.end() ? std::nullopt : std::optional{found->second});
  }
  for (const auto& change : query.marks)
    mark(change);
  if (happens(100))
    return fail(errc::timeout, "no response");
  for (const auto& inbox : query.inboxes) {
    auto& page = rows.inboxes.emplace_back().messages;
    for (const auto& [id, message] : inboxes_[inbox.receiver])
      if (message.mark != message_mark::parked && page.size() < inbox_limits{}.messages
          && std::ranges::count(inbox.skipped_senders, message.sender) == 0)
        page.push_back(message);
  }
  if (const auto& scan = query.receivers)
    for (const auto& [receiver, messages] : inboxes_)
      if (!messages.empty() && receiver.type == scan->type && scan->shards[inbox_shards_[receiver]]
          && receiver.key > scan->after_key && !rows.receivers.resume_after) {
        rows.receivers.receivers.push_back(
            {receiver.key, messages.begin()->second.mark == message_mark::parked});
        if (rows.receivers.receivers.size() >= scan->limit)
          rows.receivers.resume_after = receiver.key;
      }
  for (const auto& inbox : query.counted)
    rows.counted.push_back({count(inbox.receiver)});
  if (query.deletes_expired_receipts)
    rows.deleted_receipts = std::erase_if(
        receipts, [now = clock_()](const auto& item) { return item.second.expires_at <= now; });
  return rows;
}

} // namespace caf_gossip::test
