/// Carries out the steps of `graceful_shutdown`, and responds to the drain requests of peers.
///
/// Threads: only the actor that is passed to the constructor. There are no locks. That actor calls
/// `poll` after `begin`, and after each call that it runs for `post`.
///
/// Invariant: after `poll`, promises are open exactly while the machine is not idle.
#pragma once

#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include <caf/fwd.hpp>
#include <caf/node_id.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/remoting/directory/local_registry.hpp"
#include "actors/remoting/directory/remote_registry.hpp"
#include "actors/remoting/extension/upper_layer.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "actors/remoting/messages/type_ids.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/planes/graceful_shutdown.hpp"

namespace caf_gossip {

class shutdown_driver {
public:
  /// All of them outlive the driver.
  struct dependencies {
    directory_actor_handle::base& self;
    remoting& wire;
    local_registry& local;
    remote_registry& remote;
    const upper_layer& upper;
    local_registry::executor post;
    bool is_client = false;
  };

  explicit shutdown_driver(dependencies deps) : deps_(std::move(deps)) {}

  /// Fulfils `promise` when this node may leave. Errors: invalid_state, when entity states were
  /// lost.
  void begin(const drain_limits& limits, void_promise promise);
  /// Carries out the steps that are due. Returns the next deadline.
  time_point poll();

  /// `peer` leaves: sends it no more requests, and fulfils `promise` when those in flight have
  /// completed.
  void on_drain_request(const caf::node_id& peer, void_promise promise);

private:
  using task_id = graceful_shutdown::task_id;

  [[nodiscard]] drain_sample sample() const;
  void execute(shutdown_step step);
  void begin_handovers();
  void drain_peers();
  void stop_singletons();
  void finish();
  void complete_later(task_id task);
  /// Connections and entity subscriptions hold a token while they are busy. Returns a token that
  /// posts `on_release` when its last copy is gone.
  [[nodiscard]] std::shared_ptr<void> make_token(std::function<void()> on_release) const;
  [[nodiscard]] std::shared_ptr<void> token_for(task_id task);

  const dependencies deps_;
  graceful_shutdown core_;
  drain_limits limits_;
  std::vector<void_promise> promises_;
  expected<void> result_;
};

} // namespace caf_gossip
