/// What keeps the followers and the expiry of this host from working, for `doctor` and the metrics.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "actors/cluster/extension/finding.hpp"

namespace caf_gossip::detail {

struct feed_follower;

struct feed_fault {
  enum class kind : std::uint8_t { stopped_follower, failing_expiry };

  kind cause = kind::stopped_follower;
  /// The hosted entity type that reports it.
  std::string type;
  finding description;

  friend bool operator==(const feed_fault&, const feed_fault&) = default;
};

/// For a follower that the program follows, and whose row is inactive or invalid. `start` is the
/// position of the last expired event.
[[nodiscard]] finding describe_stopped(const feed_follower& stored, std::int64_t start);

/// Thread-safe; calls nothing under `mutex_`.
class feed_faults {
public:
  /// Replaces those of the store with this identity.
  void set(const std::string& database, std::vector<feed_fault> faults);
  [[nodiscard]] std::vector<feed_fault> all() const;

private:
  mutable std::mutex mutex_;
  std::map<std::string, std::vector<feed_fault>> by_database_;
};

} // namespace caf_gossip::detail
