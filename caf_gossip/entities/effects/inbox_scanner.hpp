/// Finds the durable messages whose hints were lost, measures the backlog of the running shards,
/// and deletes expired receipts.
///
/// A *scan* reads all pages of one query. Each shard is scanned when it has started to run. The
/// interval doubles while nothing happens, so programs without durable messages pay little.
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <optional>
#include <string>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/effect_query.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip::detail {

struct inbox_backlog {
  /// Further entities with parked messages are listed when these have been resumed.
  static constexpr std::size_t listed_max = 10'000;

  inbox_size total{};
  /// The entity with the most waiting messages, and their number.
  std::string longest_key{};
  std::size_t longest = 0;
  std::map<std::string, std::size_t> parked{};
};

class inbox_scanner {
public:
  static constexpr std::chrono::seconds interval_min{1};
  static constexpr std::chrono::seconds interval_max{8};

  /// `config` must outlive this object.
  explicit inbox_scanner(const entity_config& config) : config_(config) {}

  void adopt(shard_id shard, time_point now);
  void release(shard_id shard);
  /// Messages flow, or a member may have crashed between a commit and its hints.
  void expect_messages(time_point now);
  /// Its messages may have crashed its previous owner.
  [[nodiscard]] bool is_unscanned(shard_id shard) const { return unscanned_[shard]; }

  [[nodiscard]] time_point next_deadline() const;
  void fill(effect_query& query, time_point now);
  void finish(const expected<effect_rows>& rows, time_point now);

  /// Of the last complete scan.
  [[nodiscard]] const inbox_backlog& backlog() const { return backlog_; }
  void forget_parked(const std::string& key) { backlog_.parked.erase(key); }

private:
  const entity_config& config_;
  shard_set running_;
  shard_set unscanned_;
  /// The next page of the present scan.
  std::optional<receiver_query> scan_;
  time_point scan_started_{};
  time_point next_scan_ = never;
  /// Scans take at most a fifth of the time, and pause after a failure.
  time_point paused_until_{};
  duration interval_ = interval_min;
  bool has_expired_receipts_ = false;
  inbox_backlog backlog_;
  inbox_backlog counting_;
};

} // namespace caf_gossip::detail
