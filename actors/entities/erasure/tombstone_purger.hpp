/// Runs the purges that operators request. Docs: operate/erasure.md.
#pragma once

#include <atomic>
#include <chrono>
#include <future>
#include <map>
#include <optional>
#include <string>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/erasure.hpp"

namespace caf_gossip {
class cluster;
class entity_types;
} // namespace caf_gossip

namespace caf_gossip::detail {

/// Runs one purge at a time, on a temporary thread. Not thread-safe.
class tombstone_purger {
public:
  /// Longer than a host is likely to be frozen, and short enough for a daily purge.
  static constexpr std::chrono::hours default_grace{12};

  tombstone_purger() = default;
  tombstone_purger(const tombstone_purger&) = delete;
  tombstone_purger& operator=(const tombstone_purger&) = delete;
  /// Waits for the current page of a built-in store, or for the whole purge of another store.
  ~tombstone_purger() { is_cancelled_ = true; }

  /// Starts to enable erasure and to purge. After an error, the store is unchanged.
  [[nodiscard]] expected<void> start(const cluster& node, const entity_types& types,
                                     const std::string& type,
                                     std::optional<std::chrono::seconds> grace);

  /// Returns the outcome of the type's last purge, or nothing while that runs. Errors:
  /// state_not_found, and those of the store.
  [[nodiscard]] expected<std::optional<purge_report>> outcome(const std::string& type) const;

private:
  std::atomic<bool> is_cancelled_ = false;
  /// At most one for each hosted type. Declared last, because its destructor joins the thread.
  std::map<std::string, std::shared_future<expected<purge_report>>> purges_;
};

} // namespace caf_gossip::detail
