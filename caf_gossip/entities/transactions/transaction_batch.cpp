#include "caf_gossip/entities/transactions/transaction_batch.hpp"

#include <algorithm>
#include <cassert>
#include <iterator>
#include <utility>

#include "caf_gossip/entities/call_queue_key.hpp"
#include "caf_gossip/entities/request_format.hpp"
#include "caf_gossip/entities/storage/tag_order.hpp"

namespace caf_gossip::detail {

void transaction_batch::add_row(const row_id& entity, const stored_state& stored) {
  if (const auto [entry, is_new] = rows_.try_emplace(entity); is_new)
    entry->second.change = {entity.type, {entity.key, stored.state, stored.tag}};
}

void transaction_batch::remove_row(const row_id& entity) {
  if (const auto found = rows_.find(entity);
      found != rows_.end() && found->second.parent == nullptr)
    rows_.erase(found);
}

transaction_batch::row& transaction_batch::root_of(row& member) {
  if (member.parent == nullptr)
    member.parent = &member;
  auto* root = &member;
  for (; root->parent != root; root = root->parent)
    root->parent = root->parent->parent;
  return *root;
}

expected<std::string> transaction_batch::run(transaction_call& call) {
  std::vector<row*> used;
  std::vector<std::optional<entity_record>> records;
  for (const auto& participant : call.participants) {
    const auto& bytes = used.emplace_back(&rows_.at(participant))->change.row.state;
    auto record = decode_record(bytes);
    if (!record)
      return tl::unexpected<error>{record.error()};
    records.push_back(bytes.empty() ? std::nullopt : std::optional{std::move(*record)});
  }
  records.resize(call.entity_count());
  auto output = call.run(records);
  if (!output)
    return tl::unexpected<error>{output.error()};
  assert(output->changes.empty() || output->changes.size() == records.size());
  for (std::size_t index = 0; index < output->changes.size(); ++index) {
    auto& [state, sent] = output->changes[index];
    auto& change = used[index]->change;
    std::ranges::move(sent, std::back_inserter(change.sent));
    if (!state)
      continue;
    auto header = records[index].value_or(entity_record{});
    header.type = state->type;
    const auto mark = crash_mark_of(change.row.state);
    change.row.state = encode_record(header, state->bytes);
    set_crash_mark(change.row.state, mark);
  }
  if (const auto& request = call.queued) {
    auto& queue = used.back()->change;
    queue.consumed.insert(request->id);
    // The receipt needs no copy of the response.
    queue.sent.push_back({request->sender, 0,
                          response_to(request->payload, std::exchange(output->response, {})),
                          request->context});
  }
  auto& root = root_of(*used.front());
  for (auto* member : used)
    root_of(*member).parent = &root;
  used.front()->change.added_receipts[call.key.id] = {encode_receipt(call.key, output->response),
                                                      call.key.expires_at};
  return std::move(output->response);
}

std::vector<commit_group> transaction_batch::take_groups(std::size_t shards,
                                                         random_source& random) {
  std::vector<commit_group> groups;
  for (auto& [id, member] : rows_) {
    assert(member.parent != nullptr);
    auto& group = root_of(member).group;
    if (!group) {
      group = groups.size();
      groups.emplace_back();
    }
    auto& write = member.change.row;
    write.tag = tag_after(write.expected_tag, random.bits());
    write.shard = shard_of(write.key, shards);
    write.wake_at = wake_times_of(write.state).stored();
    if (is_call_queue(write.key))
      for (auto& response : member.change.sent)
        response.shard = shard_of(response.receiver.key, shards);
    groups[*group].push_back(std::move(member.change));
  }
  return groups;
}

std::size_t transaction_batch::group_of(const transaction_call& call) {
  return root_of(rows_.at(call.participants.front())).group.value();
}

} // namespace caf_gossip::detail
