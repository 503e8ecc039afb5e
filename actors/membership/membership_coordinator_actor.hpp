/// The membership core as an actor. It calls the core, sends through the shared transport,
/// publishes events, and arms one timer.
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include <caf/typed_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

#include "actors/actor_thread.hpp"
#include "actors/events/event_stream_actor.hpp"
#include "actors/membership/shared_view.hpp"
#include "actors/state/shared_gossiper.hpp"
#include "actors/type_ids.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/membership/membership_coordinator.hpp"
#include "caf_gossip/net/driver.hpp"

namespace caf_gossip {

/// The handle of users, and what the actors of this library send.
using membership_actor_handle = membership_coordinator_handle::extend<
    compat::signature<start_membership>, compat::signature<shut_down_membership>,
    compat::signature<leave_cluster, leave_finished>, compat::signature<seeds_looked_up>,
    compat::signature<follow_guide>, compat::signature<client_refused>,
    compat::signature<frames_arrived>, compat::signature<run_round>, compat::signature<core_tick>,
    compat::signature<enable_voting>, compat::signature<flush_topology>,
    compat::signature<remove_voter_seat>>;

struct membership_context {
  std::shared_ptr<net::transport> network;
  /// Holds the core of the node.
  std::shared_ptr<shared_gossiper> state;
  event_stream_actor_handle events;
  std::shared_ptr<shared_view> view;
  /// Returns the settings with another value, which is written as on the command line.
  expected<config> (*with_setting)(config, std::string_view name, std::string_view value) = nullptr;
  std::shared_ptr<actor_thread> thread = nullptr;
};

class membership_coordinator_actor : public apart<membership_actor_handle::base> {
public:
  membership_coordinator_actor(caf::actor_config& cfg, membership_context context);

  void on_exit() override;

protected:
  behavior_type make_behavior() override;

private:
  /// Lets `input` call the core, carries out the effects and returns what it returned.
  template <class Input>
  caf::result<void> drive(Input&& input);
  void drive();
  void drive_after(void (membership_coordinator::*input)(time_point));
  void carry_out(node_outcome what);
  caf::result<void> start(const start_membership& what);
  caf::result<void> shut_down();
  caf::result<void> remove_voter(const authority& address);
  caf::result<membership_metrics> metrics();
  caf::result<void> apply_foreign(const topology& update);
  caf::result<leave_finished> leave();
  void fail_leavers(const char* reason);
  std::vector<quarantine_view> quarantined();

  membership_context context_;
  unix_clock clock_;
  membership_coordinator& core_;
  net::driver driver_;
  std::vector<caf::typed_response_promise<leave_finished>> leavers_;
};

} // namespace caf_gossip
