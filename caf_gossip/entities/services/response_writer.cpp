#include "caf_gossip/entities/services/response_writer.hpp"

#include <cassert>

#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entities/storage/store_scheduler.hpp"
#include "caf_gossip/entities/storage/tag_order.hpp"

namespace caf_gossip::detail {

void response_writer::clear() {
  ready_.clear();
  in_doubt_.clear();
  tag_.reset();
}

void response_writer::loaded(std::optional<write_tag> tag, time_point now) {
  tag_ = tag;
  if (!tag)
    backoff_.failed(now, store_scheduler::retry_min, 0);
}

commit_group response_writer::take_group(const row_id& queue, std::size_t shards,
                                         std::uint64_t random_bits) {
  assert(commit_due() != never);
  entity_change change{queue.type, {queue.key, {}, *tag_}};
  tag_ = change.row.tag = tag_after(*tag_, random_bits);
  change.row.shard = shard_of(queue.key, shards);
  change.is_asynchronous = true;
  std::size_t bytes = 0;
  do {
    const auto& [call, response] = *committing_.insert(ready_.extract(ready_.begin())).position;
    change.consumed.insert(call);
    change.is_asynchronous &= response.may_be_lost;
    if (response.needs_unmarked)
      change.unmarked.insert(call);
    if (!response.message.payload.empty())
      bytes += change.sent.emplace_back(response.message).payload.size();
  } while (!ready_.empty() && bytes < group_bytes && single_commits_ == 0);
  single_commits_ -= single_commits_ > 0 ? 1U : 0U;
  commit_group group;
  group.push_back(std::move(change));
  return group;
}

response_writer::response_map response_writer::committed(write_status status, time_point now) {
  assert(!committing_.empty());
  auto responses = std::exchange(committing_, {});
  if (status == write_status::done) {
    backoff_.succeeded();
    return responses;
  }
  loaded(std::nullopt, now);
  if (status == write_status::refused && responses.size() == 1)
    return responses;
  if (status == write_status::refused)
    single_commits_ = responses.size();
  in_doubt_.merge(responses);
  return {};
}

std::optional<outbox_message> response_writer::resolve(inbox_id call, bool is_open) {
  auto response = in_doubt_.extract(call);
  if (response && !is_open)
    return std::move(response.mapped().message);
  if (response && !response.mapped().needs_unmarked)
    ready_.insert(std::move(response));
  return std::nullopt;
}

} // namespace caf_gossip::detail
