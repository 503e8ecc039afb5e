/// Notices when one of the node's own actors terminates before the node does, and keeps the result
/// of the node's last leave.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include <caf/actor_control_block.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/membership/readiness.hpp"

namespace caf_gossip {

/// No actor is restarted, because its state is lost. The first failure is final for the process.
///
/// Thread-safe. `mutex_` is a leaf.
class supervisor : public std::enable_shared_from_this<supervisor> {
public:
  /// Is called in the thread of each actor that fails.
  using failure_handler = std::function<void(caf::actor_id failed, const std::string& reason)>;

  void start(failure_handler handler);
  /// `name` defaults to that of the actor.
  void watch(const caf::strong_actor_ptr& actor, std::string name = {});
  /// The library terminates this actor on purpose.
  void release(caf::actor_id actor);
  /// The same for all actors, also for later ones.
  void stop();
  void set_leave_result(expected<void> result);

  [[nodiscard]] bool is_stopped() const;
  [[nodiscard]] std::optional<not_ready_reason> failure() const;
  /// Errors: invalid_state after a `failure`; otherwise the error of the last leave.
  [[nodiscard]] expected<void> result() const;

private:
  void terminated(caf::actor_id actor, const std::string& reason);

  mutable std::mutex mutex_;
  failure_handler handler_;
  std::set<caf::actor_id> watched_;
  std::optional<not_ready_reason> failure_;
  expected<void> leave_result_;
  bool is_stopped_ = false;
};

} // namespace caf_gossip
