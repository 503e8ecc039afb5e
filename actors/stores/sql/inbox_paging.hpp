/// The unbounded calls of `transactional_store`, for stores that implement the bounded calls.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/transactional_store.hpp"

namespace caf_gossip::detail {

expected<std::vector<std::vector<inbox_message>>>
load_inboxes_of(transactional_store& store, std::span<const inbox_query> queries,
                inbox_limits limits);

expected<std::vector<inbox_size>> count_messages_of(transactional_store& store,
                                                    std::span<const row_id> receivers);

expected<std::vector<std::vector<std::string>>>
list_receivers_of(transactional_store& store, std::span<const receiver_query> queries);

/// A change, limited to the positions from `first` to `last`.
struct ranged_mark {
  const mark_change* change = nullptr;
  std::int64_t first = 0;
  std::int64_t last = 0;
  /// Whether `attempts` and `evidence` are written.
  bool sets_attempts = false;
  std::int64_t attempts = 0;
  std::int64_t evidence = 0;
  /// Empty keeps the stored text.
  std::string_view last_error{};
};

using mark_writer = std::function<expected<void>(std::span<const ranged_mark>)>;

/// Splits the changes without an id into calls of `write` that each examine a bounded number of
/// rows. They go first, so they select no message that another of the changes parks.
expected<void> mark_in_pages(transactional_store& store, std::span<const mark_change> changes,
                             const mark_writer& write);

} // namespace caf_gossip::detail
