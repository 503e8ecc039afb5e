/// The membership core as an actor. It calls the core, sends through the shared transport,
/// publishes events, and arms one timer.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include <caf/typed_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

#include "actors/cluster/events/event_stream_actor.hpp"
#include "actors/cluster/membership/shared_view.hpp"
#include "actors/cluster/messages/type_ids.hpp"
#include "actors/cluster/state/shared_gossiper.hpp"
#include "actors/cluster/threads/actor_thread.hpp"
#include "caf_gossip/base/rate_limit.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/membership/membership_coordinator.hpp"
#include "caf_gossip/net/driver.hpp"

namespace caf_gossip {

/// The handle of users, and what the actors of this library send.
using membership_actor_handle = membership_coordinator_handle::extend<
    compat::signature<start_membership>, compat::signature<shut_down_membership>,
    compat::signature<leave_cluster, leave_finished>, compat::signature<seeds_looked_up>,
    compat::signature<follow_upstream>, compat::signature<client_refused>,
    compat::signature<frames_arrived>, compat::signature<run_round>, compat::signature<core_tick>,
    compat::signature<enable_voting>, compat::signature<flush_topology>,
    compat::signature<remove_voter>, compat::signature<change_labels>,
    compat::signature<directory_call>, compat::signature<announce_tables>>;

/// How the voters get into the state directory.
struct voter_storage {
  detail::saved_voters last;
  /// Blocks, reports its own failures, and skips a number below one that it has saved.
  std::function<void(std::uint64_t number, const detail::saved_voters&)> save;
  /// Runs each `directory_call` on a thread that may block.
  caf::actor worker;
};

struct membership_context {
  std::shared_ptr<net::transport> network;
  /// Holds the core of the node.
  std::shared_ptr<shared_gossiper> state;
  event_stream_actor_handle events;
  std::shared_ptr<shared_view> view;
  /// Returns the settings with another value, which is written as on the command line.
  expected<config> (*with_setting)(config, std::string_view name, std::string_view value) = nullptr;
  std::shared_ptr<actor_thread> thread = nullptr;
  std::optional<voter_storage> voters{};
  bool has_actors = false;
};

class membership_coordinator_actor : public apart<membership_actor_handle::base> {
public:
  membership_coordinator_actor(caf::actor_config& cfg, membership_context context);

  void on_exit() override;
  /// For a `directory_call` of this actor: lets `input` call the core, and carries out the effects.
  void drive_after(const std::function<void(membership_coordinator&, time_point)>& input);

protected:
  behavior_type make_behavior() override;

private:
  /// Lets `input` call the core, carries out the effects and returns what it returned.
  template <class Input>
  caf::result<void> drive(Input&& input);
  void drive();
  void report_descriptor_shortage(time_point now);
  void carry_out(node_outcome what);
  void save_voters(detail::saved_voters voters);
  void write_unsaved_voters();
  caf::result<void> start(const start_membership& what);
  caf::result<void> shut_down();
  caf::result<membership_metrics> metrics();
  caf::result<void> apply_foreign(const topology& update);
  caf::result<leave_finished> leave();
  void fail_leavers(const char* reason);
  std::vector<quarantine_view> quarantined();

  membership_context context_;
  unix_clock clock_;
  membership_coordinator& core_;
  net::driver driver_;
  std::uint64_t reported_shortages_;
  /// A listener retries twenty times a second.
  rate_limit shortage_reports_{1, std::chrono::minutes{1}};
  std::vector<caf::typed_response_promise<leave_finished>> leavers_;
  /// One write is in flight at a time, and only the newest voters wait for it.
  std::optional<detail::saved_voters> unsaved_voters_;
  bool is_saving_voters_ = false;
  std::uint64_t voter_writes_ = 0;
};

} // namespace caf_gossip
