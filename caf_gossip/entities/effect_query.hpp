/// What an entity type asks a `transactional_store` in the lanes `lookup` and `scan`.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/entities/commit_group.hpp"

namespace caf_gossip::detail {

/// The shell executes the parts in this order, and stops at the first failure.
struct effect_query {
  static constexpr std::size_t expired_receipts_max = 4096;

  std::vector<receipt_key> receipts{};
  std::vector<mark_change> marks{};
  /// With the default `inbox_limits`.
  std::vector<inbox_query> inboxes{};
  /// Lists one page of receivers, and counts their messages.
  std::optional<receiver_query> receivers{};
  std::vector<row_id> counted{};
  bool deletes_expired_receipts = false;
};

struct effect_rows {
  std::vector<std::optional<stored_receipt>> receipts{};
  std::vector<std::vector<inbox_message>> inboxes{};
  std::vector<std::pair<std::string, inbox_size>> receivers{};
  std::vector<inbox_size> counted{};
  std::size_t deleted_receipts = 0;
};

} // namespace caf_gossip::detail
