/// Turns what a core knows about its durable messages and evictions into statistics and findings.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "actors/entities/region/published_stats.hpp"
#include "actors/entities/region/sliding_window.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/activation/activation_table.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/entities/effects/delivery_report.hpp"

namespace caf_gossip::detail {

struct delivery_sample {
  delivery_report delivery{};
  eviction_report evictions{};
  /// The receiver of the oldest waiting message, and that message's age.
  std::string oldest_key{};
  duration oldest_age{};
  std::string scan_failure{};
};

/// Has no clock and no lock. Findings are gossiped, so their numbers grow in powers of two.
class delivery_monitor {
public:
  /// With the longest pause between scans, `doctor` knows within 30 s.
  static constexpr std::chrono::seconds old_message{15};
  /// A message that succeeds in its first retries is no finding.
  static constexpr std::chrono::seconds long_delay{5};
  static constexpr std::chrono::seconds period{10};
  /// Premature evictions in one to two periods.
  static constexpr std::uint64_t thrashing_min = 10;

  using id_printer = std::function<std::string(const std::string& key)>;

  delivery_monitor(id_printer print_id, time_point now)
      : print_id_(std::move(print_id)), start_(now) {}

  /// Completes `stats`, which has the type and the counts of the backlog.
  [[nodiscard]] std::vector<finding> update(const delivery_sample& sample, entity_stats& stats,
                                            time_point now);
  /// Whether time alone can change the last result.
  [[nodiscard]] bool is_changing() const { return is_changing_; }

private:
  struct counts {
    std::uint64_t delivered = 0;
    std::uint64_t premature_evictions = 0;

    void clear() { *this = {}; }
  };

  [[nodiscard]] counts recent_counts(const delivery_sample& sample, time_point now);
  void add_delays(const delivery_report& report, const std::string& type, time_point now,
                  std::vector<finding>& findings);

  const id_printer print_id_;
  const time_point start_;
  counts totals_;
  sliding_window<counts> window_{period};
  /// The example for each `delay_reason`, and until when it stays.
  std::array<std::pair<std::string, time_point>, delay_reason_count> examples_;
  bool is_changing_ = false;
};

} // namespace caf_gossip::detail
