/// The gossiper as an actor: owns the lifecycle of a node and its periodic loop.
///
/// created → running → stopping → stopped → running ... The core has the steps of a start and of a
/// stop. This actor asks the transport and the membership for their parts, and answers the callers.
/// An exit signal stops the node, and then terminates the actor.
///
/// The core is shared. This actor lets time pass in it, hands it what the
/// network brings, and carries out what comes out of it, whoever called it. It sends and receives
/// through the shared transport; the transport actor opens and closes it.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <caf/typed_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/events/event_stream_actor.hpp"
#include "actors/cluster/membership/membership_coordinator_actor.hpp"
#include "actors/cluster/messages/type_ids.hpp"
#include "actors/cluster/state/actor_counter.hpp"
#include "actors/cluster/state/shared_gossiper.hpp"
#include "actors/cluster/threads/actor_thread.hpp"
#include "actors/cluster/threads/supervisor.hpp"
#include "actors/cluster/transport/transport_actor.hpp"
#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/config/shutdown_budget.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/planes/node_core.hpp"

namespace caf_gossip {

class entry_verifier;

/// The handle of users, and what the actors of this library send.
using gossiper_actor_handle =
    gossiper_handle::extend<compat::signature<autostart_gossip>, compat::signature<loop_tick>,
                            compat::signature<outcome_ready>, compat::signature<frames_arrived>>;

struct gossiper_context {
  config cfg;
  std::shared_ptr<net::transport> network;
  transport_handle transport;
  membership_actor_handle membership;
  /// Adds seeds to the message that starts the membership, and passes it on. May be nobody.
  caf::actor seed_finder;
  event_stream_actor_handle events;
  /// Returns a number for a new run of this node: greater than all before.
  std::function<std::uint64_t()> new_incarnation;
  /// The other members when this node ran last, because all seeds may be gone.
  std::vector<member_ref> known_members;
  std::shared_ptr<shared_gossiper> state;
  std::shared_ptr<actor_counter> counter;
  /// Gets `prepare_leave` before this node leaves. May be nobody.
  caf::actor directory;
  std::shared_ptr<actor_thread> thread = nullptr;
  std::shared_ptr<supervisor> supervision = std::make_shared<supervisor>();
  /// Gets `prepare_leave` after `directory`, whose drain may still write. May be nobody.
  caf::actor tables = nullptr;
  /// The signatures of `state`, if this node verifies any.
  std::shared_ptr<entry_verifier> verifier = nullptr;
};

class gossiper_actor : public apart<gossiper_actor_handle::base> {
public:
  gossiper_actor(caf::actor_config& cfg, gossiper_context context);

  void on_exit() override;

protected:
  behavior_type make_behavior() override;

private:
  /// The membership runs on the same thread, and has its turn after so long.
  static constexpr std::chrono::milliseconds turn{5};

  caf::result<void> start();
  caf::result<void> autostart();
  caf::result<void> join_autostart();
  void start_membership_at(const authority& bound);
  void started();
  void start_failed(const caf::error& why);
  caf::result<void> stop();
  void take(stop_step step);
  void hand_over(const shutdown_budget& budget);
  /// Has another actor do a step. The stop goes on if that fails, and reports it in the end.
  template <class... Answer, class Handle, class Message>
  void have_done(stop_step step, const Handle& by, milliseconds limit, Message what);
  /// The same for a part of a step, after which it calls `next`.
  template <class... Answer, class Handle, class Message>
  void request_then(const Handle& by, milliseconds limit, Message what,
                    const std::function<void()>& next);
  void done(stop_step step);
  void stopped();
  void report_leave(const expected<void>& result);
  void on_exit_signal(const caf::error& reason);
  /// After an exit signal: awaits a start, stops a running node, or terminates.
  void continue_exit();
  void unregister();

  [[nodiscard]] caf::result<state_metrics> metrics() const;
  void tick();
  void write_actor_counts();
  void receive();
  void feed(net::inbound& what);

  /// Lets `call` call the core and carries out what comes out of it.
  template <class Call>
  void drive(const Call& call) {
    carry_out(context_.state->step(std::cref(call)));
  }
  void carry_out(node_outcome what);

  gossiper_context context_;
  /// The node was started by `autostart`, and no `start_gossip` has come since.
  bool is_autostart_ = false;
  /// Who waits for the start: its caller, and a `start_gossip` that has come during the autostart.
  std::vector<void_promise> starting_;
  std::optional<void_promise> stopping_;
  caf::error stop_error_;
  /// Of an exit signal that waits for the node to stop.
  caf::error exit_reason_;
  /// Frames that had no time yet.
  std::deque<net::inbound> arrived_;
};

} // namespace caf_gossip
