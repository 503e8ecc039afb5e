/// Tracks which keys each subscriber has yet to see.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/tables/row_rules.hpp"

namespace caf_gossip::data {

using subscription_id = std::uint64_t;

/// The current state of some keys, including this node's own changes. A key may be reported
/// although it has not changed. An expiry is reported up to a sweep late.
struct change_batch {
  /// A snapshot begins, so the subscriber discards what it has.
  bool starts_snapshot = false;
  /// No snapshot is under way after this batch.
  bool is_loaded = false;
  std::vector<entry> changed;
  std::vector<std::string> removed;
};

/// A subscription holds keys and no values, so the changes of a slow subscriber coalesce. When it
/// holds too many keys, it starts over with a snapshot.
class subscriptions {
public:
  explicit subscriptions(const table_limits& limits) : limits_(limits) {}

  /// Errors: limit_reached.
  [[nodiscard]] expected<subscription_id> add(bool with_snapshot);
  void remove(subscription_id id) { all_.erase(id); }
  void on_change(std::string_view key);
  /// Returns nothing if the subscriber is up to date or unknown.
  [[nodiscard]] std::optional<change_batch> next_batch(subscription_id id, const table_state& state,
                                                       unix_time wall);

  [[nodiscard]] std::size_t size() const { return all_.size(); }
  [[nodiscard]] std::uint64_t restarts() const { return restarts_; }

private:
  struct subscription {
    /// 0 before a snapshot, and `scan_end` after it.
    scan_cursor cursor = 0;
    std::set<std::string, std::less<>> keys;
    std::size_t bytes = 0;

    [[nodiscard]] bool has_batch() const { return cursor != scan_end || !keys.empty(); }
  };

  table_limits limits_;
  std::map<subscription_id, subscription> all_;
  subscription_id last_id_ = 0;
  std::uint64_t restarts_ = 0;
};

} // namespace caf_gossip::data
