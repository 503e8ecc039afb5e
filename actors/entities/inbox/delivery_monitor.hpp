/// Turns what a core knows about its durable messages and evictions into statistics and findings.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/messages/inbox_messages.hpp"
#include "actors/entities/monitoring/sliding_window.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/activation/activation_table.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/entities/inbox/delivery_report.hpp"
#include "caf_gossip/entities/services/saturation_meter.hpp"

namespace caf_gossip {
class entity_core;
} // namespace caf_gossip

namespace caf_gossip::detail {

struct sampled_inbox {
  std::string key;
  bool has_parked = false;
};

struct delivery_sample {
  delivery_report delivery{};
  eviction_report evictions{};
  duration oldest_age{};
  /// The inbox with the oldest waiting message, and the longest inbox if it has over a tenth of
  /// `inbox_max`. The first is unset unless the host is still delivering from that inbox.
  std::optional<sampled_inbox> oldest{};
  std::optional<sampled_inbox> longest{};
  /// The receiver of a parked message, and the last error of that message if it is known.
  std::optional<std::string> parked_key{};
  std::string parked_error{};
  std::string scan_failure{};
  bool is_paused = false;
  /// The reports of interrupted work among the parked messages, an entity that has a report, and
  /// the text of that report if it is known.
  std::size_t interrupted = 0;
  std::optional<std::string> interrupted_key{};
  std::string interrupted_error{};
  std::vector<queue_status> queues{};
  service_delay service{};
  /// The oldest waiting message is an open call.
  bool is_oldest_call = false;
};

[[nodiscard]] delivery_sample sample_deliveries(const entity_core& core, std::size_t inbox_max,
                                                duration time_of_day, time_point now);

/// Returns the command of `gossipctl` that lists a type's messages or a service's calls.
[[nodiscard]] std::string listing_command(const std::string& type, bool is_parked = false);

/// Makes one finding for each cause. Findings are gossiped, so they contain no changing numbers;
/// `doctor` adds those from the statistics. Has no clock and no lock.
class delivery_monitor {
public:
  static constexpr std::chrono::seconds period{10};
  /// Premature evictions in one to two periods.
  static constexpr std::uint64_t thrashing_min = 10;

  using id_printer = std::function<std::string(const std::string& key)>;

  /// `print_id` is for the texts of findings, and `format_id` for `finding::entities`.
  delivery_monitor(id_printer print_id, id_printer format_id, time_point now)
      : print_id_(std::move(print_id)), format_id_(std::move(format_id)), start_(now) {}

  /// Completes `stats`, which has the type and the counts of the backlog.
  [[nodiscard]] std::vector<finding> update(const delivery_sample& sample, entity_census& stats,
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
  /// Adds the entity to `found.entities`, and returns "entity ID" for `found.what`.
  [[nodiscard]] std::string name_entity(const std::string& key, finding& found) const;
  [[nodiscard]] std::string example_text(const delayed_messages& delayed, finding& found) const;
  void add_delays(const delivery_sample& sample, const entity_census& stats, time_point now,
                  std::vector<finding>& findings) const;
  /// Reports an old message or a long inbox, unless a finding already has its cause.
  void add_backlog(const delivery_sample& sample, const entity_census& stats,
                   std::vector<finding>& findings) const;

  const id_printer print_id_;
  const id_printer format_id_;
  const time_point start_;
  counts totals_;
  sliding_window<counts> window_{period};
  bool is_changing_ = false;
};

} // namespace caf_gossip::detail
