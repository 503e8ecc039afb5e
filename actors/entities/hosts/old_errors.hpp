/// Lets a reader without an earlier sample tell a host's old errors from its current errors.
///
/// An error counter that has not risen for `error_ages::old_age` travels under `caf.old_errors`,
/// in a map from the names of `health_fields` to numbers. A host without errors publishes nothing
/// there.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/census.hpp"

namespace caf_gossip {
class state_access;
} // namespace caf_gossip

namespace caf_gossip::detail {

using error_counts = std::map<std::string, std::uint64_t>;

/// The error counters of one type on this host. Pure.
class error_ages {
public:
  static constexpr std::chrono::minutes old_age{1};

  /// Returns whether a counter has risen. Then call it again after `old_age`.
  [[nodiscard]] bool update(const entity_census& stats, time_point now);
  [[nodiscard]] const error_counts& old_errors() const { return old_errors_; }

private:
  struct sample {
    std::uint64_t value = 0;
    time_point since{};
  };

  std::map<std::string, sample> latest_;
  error_counts old_errors_;
};

/// Writes only if they have changed.
void publish_old_errors(state_access& node, const std::string& type, const error_counts& counts);

/// Returns the hosts that have old errors. Their other numbers are 0.
[[nodiscard]] std::vector<entity_census> published_old_errors(const state_access& node);

} // namespace caf_gossip::detail
