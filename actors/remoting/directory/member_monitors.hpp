/// Which members are there, and which actors want to know when one of them is gone.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <mutex>
#include <vector>

#include <caf/actor_control_block.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/membership/event.hpp"
#include "caf_gossip/planes/member_runs.hpp"

namespace caf_gossip {

/// Thread-safe. Nothing but messages is sent under the lock.
class member_monitors {
public:
  /// All monitors of members together.
  static constexpr std::size_t monitors_max = 4096;

  /// Is there room for one more? Errors: limit_reached, invalid_argument (no actor).
  expected<void> check(const caf::strong_actor_ptr& who);

  /// Sends `who` one `node_down` when the member is gone; at once if there is no such member.
  /// Errors: as above.
  expected<void> monitor(const node_id& member, const caf::strong_actor_ptr& who);

  /// Tells those who monitor a member that is gone.
  void follow(const member_status_changed& what);
  /// Calls a function of the runs, under the lock.
  template <class Call>
  auto ask(Call what) {
    const std::lock_guard guard{mutex_};
    return std::invoke(what, runs_);
  }

  /// Forgets all who monitor members, and returns them.
  std::vector<caf::strong_actor_ptr> release();

private:
  std::mutex mutex_;
  member_runs runs_;
  std::multimap<node_id, caf::strong_actor_ptr> monitors_;
};

} // namespace caf_gossip
