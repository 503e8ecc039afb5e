/// Logs the faults of one entity type on this host, and turns them into findings for `doctor`.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <caf/fwd.hpp>

#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/monitoring/request_counters.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/trace_context.hpp"
#include "seam/entities/message_signature.hpp"

namespace caf_gossip {

class region_reports;

enum class entity_fault : std::uint8_t {
  stuck,
  handler_failed,
  unhandled,
  mailbox_full,
  slow,
  expired,
  old_queue,
  refused_write,
};

inline constexpr std::size_t entity_fault_count = 8;
static_assert(entity_fault_count == static_cast<std::size_t>(entity_fault::refused_write) + 1);

/// Returns nothing for a failure that does not point at its entity.
[[nodiscard]] std::optional<entity_fault> fault_of(request_failure kind);

struct stuck_entity {
  std::string key;
  compat::message_signature message;
  duration elapsed{};
  /// Otherwise its handler is running.
  bool is_blocked = false;
  trace_context trace{};
};

struct host_notices {
  std::vector<parked_entity> parked;
  bool are_wakeups_paused = false;
  /// Another cluster uses this type in the same database. It fires the reminders if `has_claim`
  /// is false.
  std::string rival_cluster;
  bool has_claim = true;
  /// Of the `delivery_monitor` and the feed.
  std::vector<finding> delivery{};
  /// Why the probe of the store fails.
  std::string store_failure{};
};

/// The findings are gossiped, so a fault that continues keeps its text.
///
/// Thread-safe. `mutex_` is a leaf; ids are printed and lines are logged outside it.
class entity_faults {
public:
  /// A turn of this length is slow or stuck, and a message that has waited this long is old.
  static constexpr std::chrono::seconds slow_turn{1};
  static constexpr std::chrono::seconds stuck_turn{5};
  static constexpr std::chrono::seconds old_message{3};
  /// A finding stays this long after its last occurrence, so that a periodic check sees it.
  static constexpr std::chrono::seconds hold{60};
  /// The same for a share of the requests and for queueing, which pass by themselves.
  static constexpr std::chrono::seconds load_hold{10};
  /// An outage of the store stays longer than the queueing that it has caused.
  static constexpr std::chrono::seconds outage_hold{20};
  /// Entities that are named for each kind of fault. The metrics count all of them.
  static constexpr std::size_t named_max = 3;
  /// For each kind of fault. The next line counts those that were suppressed.
  static constexpr std::size_t log_lines_max = 5;
  static constexpr std::chrono::seconds log_interval{10};
  /// Fewer recent failures of one cause are no finding, whatever their share.
  static constexpr std::uint64_t failures_min = 10;

  /// All references must outlive this object.
  entity_faults(caf::actor_system& sys, region_reports& reports, bool has_age_limit)
      : system_(sys), reports_(reports), has_age_limit_(has_age_limit) {}

  /// Logs the fault, and holds a finding. `message` may be null.
  void report(entity_fault fault, const std::string& key, std::string_view text,
              const compat::message_signature* message, time_point now);
  void log(entity_fault fault, const std::string& key, std::string_view text,
           const compat::message_signature* message, time_point now);
  /// Only logs, because the finding lasts exactly as long as the entity is stuck.
  void log_stuck(const stuck_entity& entity, time_point now);
  /// Keeps an example for `check_shares`.
  void note_failure(request_failure kind, const std::string& key, std::string_view text,
                    time_point now);
  /// Holds a finding for each cause with a high share of the recent requests.
  void check_shares(const request_counters& recent, time_point now);

  /// `oldest` are the first of `stuck_count` entities. The most urgent findings come first.
  [[nodiscard]] std::vector<finding> findings(std::span<const stuck_entity> oldest,
                                              std::size_t stuck_count, const host_notices& notices,
                                              time_point now);
  /// Will a finding expire?
  [[nodiscard]] bool is_holding();

private:
  struct occurrence {
    std::string key;
    std::string text;
    std::optional<compat::message_signature> message{};
    time_point until{};
  };

  struct log_budget {
    time_point interval_end{};
    std::size_t lines = 0;
    std::uint64_t suppressed = 0;
  };

  struct failure_share {
    /// 0 without a finding.
    std::uint64_t percent = 0;
    occurrence example;
  };

  struct held_findings {
    std::array<std::vector<occurrence>, entity_fault_count> by_fault;
    std::array<failure_share, request_failure_names.size()> shares;
    occurrence outage;
  };

  [[nodiscard]] held_findings unexpired(const std::string& store_failure, time_point now);
  [[nodiscard]] std::string describe(std::string_view text,
                                     const compat::message_signature* message) const;
  [[nodiscard]] std::string describe(const occurrence& fault) const;
  /// For `finding::entities`. Empty unless `key` is that of an entity.
  [[nodiscard]] std::set<std::string> ids_of(const std::string& key) const;
  [[nodiscard]] std::string advice_for(entity_fault fault) const;
  [[nodiscard]] finding finding_of(entity_fault fault, const occurrence& named) const;
  /// A share takes the first of the named entities that fail alike as its example.
  void add_shares(held_findings& held, std::vector<finding>& result) const;
  void add_notices(const host_notices& notices, std::vector<finding>& result) const;

  caf::actor_system& system_;
  region_reports& reports_;
  const bool has_age_limit_;

  std::mutex mutex_;
  held_findings held_;
  std::array<log_budget, entity_fault_count> budgets_;
  /// By `request_failure`.
  std::array<occurrence, request_failure_names.size()> last_failures_;
};

} // namespace caf_gossip
