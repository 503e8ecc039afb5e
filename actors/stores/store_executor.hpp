/// The shell of a `store_scheduler`: makes the calls to one store, on threads that may block.
///
/// All types with the same built-in store share one executor. A type with a store of the program
/// has its own, with one thread, as the contract of `entity_store` says.
///
/// Thread-safe. `mutex_` is a leaf; no store and no client is called under it.
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include <caf/actor.hpp>
#include <caf/fwd.hpp>

#include "actors/stores/store_client.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/storage/store_scheduler.hpp"
#include "caf_gossip/entity_store.hpp"

namespace caf_gossip {

class store_executor : public std::enable_shared_from_this<store_executor> {
public:
  /// Between the claims of a built-in store.
  static constexpr std::chrono::seconds probe_interval{5};

  store_executor(caf::actor_system& sys, std::shared_ptr<entity_store> store, std::string cluster);

  [[nodiscard]] static bool is_shared(const entity_store& store);

  /// Returns the workers. They keep this object alive until they get an exit message, and finish
  /// the jobs that were submitted before it.
  [[nodiscard]] std::vector<caf::actor> start();
  /// Keeps the client, like the store, until the last worker has terminated.
  [[nodiscard]] detail::store_client_id add(std::shared_ptr<store_client> client);
  void set_member_count(std::size_t members);
  void offer(detail::store_client_id client, detail::store_lane lane);
  /// Jobs run in order, and never beside a write.
  void submit(detail::store_client_id client, std::function<void()> job);

  // -- for the workers ----------------------------------------------------------------------------

  /// Makes calls until none is due. Returns when the worker has to call again, or `never`.
  [[nodiscard]] time_point work(std::size_t worker);
  void retire(std::size_t worker);

private:
  struct worker_state {
    caf::actor handle;
    /// It calls `work` by then.
    time_point timer = never;
  };

  [[nodiscard]] time_point now() const;
  [[nodiscard]] bool has_timer_for(time_point deadline) const;
  /// Unlocks, and wakes an idle worker unless one will start the next call in time.
  void wake_worker(std::unique_lock<std::mutex>& guard);
  /// Unlocks meanwhile.
  void call(detail::store_ticket& ticket, std::unique_lock<std::mutex>& guard);

  caf::actor_system& system_;
  std::shared_ptr<entity_store> store_;
  const std::string cluster_;

  std::mutex mutex_;
  detail::store_scheduler scheduler_;
  std::vector<std::shared_ptr<store_client>> clients_;
  std::deque<std::function<void()>> jobs_;
  std::vector<worker_state> workers_;
  /// The last one is woken first, so a light load stays on one thread.
  std::vector<std::size_t> idle_;
  /// The worker that has been woken, and has not begun yet.
  std::optional<std::size_t> waking_;
};

} // namespace caf_gossip
