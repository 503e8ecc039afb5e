/// Follows the members for the directory, opens connections, and runs the timers of the directory,
/// of clients, of relays and of the graceful shutdown.
#pragma once

#include <memory>
#include <optional>

#include <caf/actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/cluster/events/event_stream_actor.hpp"
#include "actors/cluster/membership/shared_view.hpp"
#include "actors/cluster/state/shared_gossiper.hpp"
#include "actors/cluster/threads/actor_thread.hpp"
#include "actors/remoting/clients/client_links.hpp"
#include "actors/remoting/clients/client_subscriptions.hpp"
#include "actors/remoting/clients/client_upstream.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/extension/upper_layer.hpp"
#include "actors/remoting/flow/dial_queue.hpp"
#include "actors/remoting/links/route_supervisor.hpp"
#include "actors/remoting/messages/directory_messages.hpp"
#include "actors/remoting/node/remote_spawner.hpp"
#include "actors/remoting/shutdown/shutdown_driver.hpp"
#include "actors/remoting/topics/topic_registry.hpp"
#include "caf_gossip/base/config/config.hpp"

namespace caf_gossip {

struct directory_context {
  config cfg;
  std::shared_ptr<actor_directory> directory;
  std::shared_ptr<upper_layer> upper;
  std::shared_ptr<topic_registry> topics;
  std::shared_ptr<shared_gossiper> state;
  event_stream_actor_handle events;
  std::shared_ptr<const shared_view> view;
  caf::actor membership;
  std::shared_ptr<actor_thread> thread = nullptr;
  std::shared_ptr<actor_counter> counter;
  std::shared_ptr<actor_thread> service_thread = nullptr;
};

/// May this node or client connect? Any thread may call it. Errors: already_stopped while this node
/// drains, authority_conflict for a client with the id of a member, invalid_state on a client,
/// stale_incarnation while an earlier incarnation of the peer counts as the member,
/// wrong_protocol for a member whose release is too old.
[[nodiscard]] expected<void> admit_peer(actor_directory& directory, const net::caller& peer);

class directory_actor : public apart<directory_actor_handle::base> {
public:
  directory_actor(caf::actor_config& cfg, directory_context context);

  void on_exit() override;
  /// Terminates the actors that other nodes have spawned here. Only for a `directory_call`.
  void dismiss_spawned();

protected:
  behavior_type make_behavior() override;

private:
  // -- this node ----------------------------------------------------------------------------------
  void observe_links(const actor_directory::executor& post);
  void observe_topics(const actor_directory::executor& post);
  void open();
  void started();

  // -- members ------------------------------------------------------------------------------------
  void follow(const member_status_changed& what);
  void follow(const gossip_update& update);
  void stopped();

  // -- connections --------------------------------------------------------------------------------
  void start_relaying(const actor_directory::executor& post);
  [[nodiscard]] time_point start_dials();
  void connect(const std::shared_ptr<peer_connection>& link, time_point give_up_at);
  [[nodiscard]] std::optional<member_ref> member_at(const peer_connection& link) const;
  void retry(const std::shared_ptr<peer_connection>& link, time_point give_up_at, const error& why);

  // -- graceful shutdown --------------------------------------------------------------------------
  caf::result<void> begin_shutdown(const prepare_leave& request);
  /// The node of the sender leaves.
  caf::result<void> on_drain_request();

  caf::result<caf::strong_actor_ptr> await(const await_actor& what);
  caf::result<caf::strong_actor_ptr> spawn(const spawn_on_member& what);
  void tick();
  void report_losses();

  directory_context context_;
  /// These three are empty on a node without remote actors.
  caf::strong_actor_ptr gate_;
  std::shared_ptr<remote_spawner> spawner_;
  std::optional<shutdown_driver> shutdown_;
  /// A node that reaches the actors of others has one of the two.
  std::optional<client_upstream> upstream_;
  std::optional<client_links> client_links_;
  /// Only on a client.
  std::optional<client_subscriptions> subscriptions_;
  detail::dial_queue<std::shared_ptr<peer_connection>> dials_;
  /// Empty if this node does not use relays.
  std::optional<route_supervisor> routes_;
  /// This node, while it runs.
  std::optional<member_ref> self_;
};

} // namespace caf_gossip
