#include "actors/entities/inbox/rollback_repair.hpp"

#include <string>
#include <utility>
#include <vector>

#include "actors/entities/region/shard_region.hpp"
#include "caf_gossip/detail/batching_store.hpp"
#include "caf_gossip/entities/message_kind.hpp"

namespace caf_gossip::detail {

namespace {

/// A table without send times has no errors either, so it would make poison look like such a row.
bool is_parked_by_rollback(const inbox_row& row) {
  return row.age_ms && !row.has_failed() && rules_of(row.payload).is_unknown_to_0_5;
}

expected<void> resume_rolled_back(shard_region& region, inbox_range& range) {
  const auto inboxes = region.store().traits().batching->inboxes();
  return inboxes->read(range).and_then([&](inbox_rows page) -> expected<void> {
    range.after = std::move(page.next);
    std::vector<inbox_edit> edits;
    for (auto& row : page.rows)
      if (is_parked_by_rollback(row))
        edits.push_back({std::move(row), inbox_edit::action::retry, true});
    if (edits.empty())
      return {};
    return inboxes->edit(range.type, edits).map([&](const std::vector<bool>&) {
      region.reports().warn(std::to_string(edits.size())
                            + " durable requests and responses that an earlier release has parked "
                              "are resumed; later messages may have overtaken them");
    });
  });
}

} // namespace

void rollback_repair::poll(std::uint64_t parked_messages) {
  if (is_due_ && !is_running_ && parked_messages > 0) {
    is_due_ = false;
    repair_page(std::make_shared<inbox_range>(
        inbox_range{.type = region_.name(), .selects_waiting = false}));
  }
}

void rollback_repair::repair_page(const std::shared_ptr<inbox_range>& range) {
  is_running_ = true;
  jobs_.run([&region = region_, range] { return resume_rolled_back(region, *range); },
            [this, range](const expected<void>& result) {
              is_running_ = false;
              is_due_ |= !result;
              if (result && range->after)
                repair_page(range);
            });
}

} // namespace caf_gossip::detail
