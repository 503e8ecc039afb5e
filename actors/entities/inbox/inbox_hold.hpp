/// Keeps the owners of entities from starting durable messages that an operator is about to remove.
///
/// Removing a message that is *in progress*, from the start of its handler to its commit, would
/// make that commit conflict, and roll back the entity's later turns.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <caf/actor.hpp>
#include <caf/fwd.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"

namespace caf_gossip {
class shard_region;
} // namespace caf_gossip

namespace caf_gossip::detail {

/// Serves one request. Only the handlers of the `region_manager` call it.
class inbox_hold : public std::enable_shared_from_this<inbox_hold> {
public:
  /// A hold outlasts the crash of the requesting host by at most this long.
  static constexpr std::chrono::milliseconds duration_max = std::chrono::minutes{1};

  /// The positions of messages, by receiver. An empty set selects the whole inbox.
  using selection = std::map<std::string, std::set<std::int64_t>>;

  struct obstacle {
    /// 0 if any message of the inbox may be in progress.
    std::int64_t position = 0;
    error reason;
  };
  /// By receiver. No other selected message runs until the hold ends.
  using obstacles = std::map<std::string, obstacle>;
  using completion = std::function<void(const obstacles&)>;

  /// The references must outlive this object.
  inbox_hold(caf::event_based_actor& manager, shard_region& region, selection messages,
             std::chrono::milliseconds length);

  /// Calls `finish` once no selected message is in progress, or soon after `patience`.
  void acquire(duration patience, completion finish);

  /// Ends the holds of these inboxes, and lets their owners read them again.
  static void release(shard_region& region, const std::set<std::string>& keys);

private:
  void poll();
  void request_hold(const caf::actor& gate, const std::vector<std::string>& keys);
  void conclude_poll();

  caf::event_based_actor& manager_;
  shard_region& region_;
  const selection messages_;
  const std::chrono::milliseconds length_;
  time_point deadline_{};
  duration request_timeout_min_{};
  /// Doubles with each poll.
  duration pause_ = std::chrono::milliseconds{20};
  completion finish_;
  /// Of the current poll.
  obstacles obstacles_;
  std::size_t open_requests_ = 0;
};

} // namespace caf_gossip::detail
