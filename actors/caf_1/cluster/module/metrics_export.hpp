/// Copies a node's metrics into CAF's registry, so that CAF's own exporter shows them.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include <caf/fwd.hpp>
#include <caf/telemetry/metric_registry.hpp>

namespace caf_gossip {

/// The metrics have the Prometheus names that they have at /metrics. Not thread-safe.
class metrics_export {
public:
  explicit metrics_export(caf::telemetry::metric_registry& registry) : registry_(registry) {}

  /// Takes the counters and gauges of a text of metrics_text.hpp. A gauge that the text no longer
  /// has becomes 0.
  void update(std::string_view text);

private:
  struct family {
    std::string_view help;
    std::string_view type;
  };

  void add_sample(const family& of, std::string_view line);

  caf::telemetry::metric_registry& registry_;
  /// Whether the present text has them.
  std::map<caf::telemetry::dbl_gauge*, bool> gauges_;
};

/// Spawns an actor that updates the registry of the system each second. The module is running.
[[nodiscard]] caf::actor spawn_metrics_export(caf::actor_system& sys);

} // namespace caf_gossip
