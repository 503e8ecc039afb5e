/// The shell of a `store_scheduler`: makes the calls to one store, on threads that may block.
///
/// All types with the same built-in store share one executor, which also serves their transactions.
/// A type with a store of the program has its own, with one thread, as the contract of
/// `entity_store` says. The transactions on such a store have a further executor.
///
/// Thread-safe. `mutex_` is a leaf; no store and no client is called under it.
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

#include <caf/actor.hpp>
#include <caf/fwd.hpp>

#include "actors/stores/store_backend.hpp"
#include "actors/stores/store_client.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/storage/store_scheduler.hpp"

namespace caf_gossip {

class store_executor : public std::enable_shared_from_this<store_executor> {
public:
  /// Between the claims of a built-in store.
  static constexpr std::chrono::seconds probe_interval{5};

  /// `threads` applies to a store of the program. A built-in store says how many it can use.
  store_executor(caf::actor_system& sys, std::shared_ptr<store_backend> backend,
                 std::size_t threads);

  /// Returns the workers. They keep this object alive until they get an exit message, and finish
  /// the jobs that were submitted before it.
  [[nodiscard]] std::vector<caf::actor> start();
  /// Both keep the client, like the store, until the last worker has terminated.
  [[nodiscard]] detail::store_client_id add(const std::shared_ptr<offering_client>& client);
  [[nodiscard]] detail::store_client_id
  add_coordinator(const std::shared_ptr<store_client>& client);
  void set_member_count(std::size_t members);
  void offer(detail::store_client_id client, detail::store_lane lane);
  void submit(detail::store_client_id client, detail::store_lane lane,
              detail::store_request request);
  /// The jobs of a lane run in order.
  void submit(detail::store_client_id client, std::function<void()> job,
              detail::store_lane lane = detail::store_lane::job);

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

  struct client_state {
    std::shared_ptr<store_client> client;
    /// The same client; null for a coordinator.
    offering_client* type = nullptr;
  };
  using client_list = std::vector<client_state>;

  void append(client_state client);
  [[nodiscard]] time_point now() const;
  [[nodiscard]] bool has_timer_for(time_point deadline) const;
  /// Unlocks, and wakes an idle worker unless one will start the next call in time.
  void wake_worker(std::unique_lock<std::mutex>& guard);
  /// Unlocks meanwhile.
  void call(detail::store_ticket& ticket, std::unique_lock<std::mutex>& guard);
  /// Takes the requests, executes them, and delivers the replies. `mutex_` must not be held.
  void exchange(detail::store_ticket& ticket, const client_list& clients);

  caf::actor_system& system_;
  /// Null after the last worker.
  std::shared_ptr<store_backend> backend_;
  const std::size_t threads_;

  std::mutex mutex_;
  detail::store_scheduler scheduler_;
  /// Copied on write, so that a call needs no lock for it.
  std::shared_ptr<const client_list> clients_ = std::make_shared<client_list>();
  std::map<detail::store_lane, std::deque<std::function<void()>>> jobs_;
  std::vector<worker_state> workers_;
  /// The last one is woken first, so a light load stays on one thread.
  std::vector<std::size_t> idle_;
  /// The worker that has been woken, and has not begun yet.
  std::optional<std::size_t> waking_;
};

} // namespace caf_gossip
