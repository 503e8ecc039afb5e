/// What an entity type asks a `transactional_store` in the lanes `lookup` and `scan`.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/commit_group.hpp"

namespace caf_gossip::detail {

/// As in `conditional_store::acquire_lease`.
struct lease_call {
  std::string name;
  std::string holder;
  /// Nothing releases the lease.
  std::optional<std::chrono::milliseconds> term{};
};

/// The shell executes the leases, and then the other parts in this order. It stops at the first
/// failure. Only counts and the expiry fail by themselves.
struct effect_query {
  static constexpr std::size_t expired_receipts_max = 4096;

  std::vector<receipt_key> receipts{};
  std::vector<mark_change> marks{};
  /// With the default `inbox_limits`.
  std::vector<inbox_query> inboxes{};
  std::optional<receiver_query> receivers{};
  std::vector<count_query> counted{};
  bool deletes_expired_receipts = false;
  std::size_t expiry_limit = expired_receipts_max;
  /// A refusal skips the later leases.
  std::vector<lease_call> leases{};
};

struct effect_rows {
  std::vector<std::optional<stored_receipt>> receipts{};
  std::vector<inbox_page> inboxes{};
  receiver_page receivers{};
  /// Empty after a `count_failure`.
  std::vector<inbox_count> counted{};
  std::size_t deleted_receipts = 0;
  std::optional<error> count_failure{};
  std::optional<error> expiry_failure{};
  bool is_lease_refused = false;

  [[nodiscard]] bool has_failure() const { return count_failure || expiry_failure; }
};

/// Compares send times, of which 0 is unknown.
[[nodiscard]] constexpr bool is_sent_earlier(std::int64_t sent_at, std::int64_t other) {
  return sent_at != 0 && (other == 0 || sent_at < other);
}

} // namespace caf_gossip::detail
