/// Follows the members for the directory, opens connections, and lets time pass for those who wait.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>

#include <caf/actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/actor_thread.hpp"
#include "actors/clients/client_guide.hpp"
#include "actors/clients/client_links.hpp"
#include "actors/clients/client_subscriptions.hpp"
#include "actors/directory/actor_directory.hpp"
#include "actors/events/event_stream_actor.hpp"
#include "actors/links/relay/route_supervisor.hpp"
#include "actors/membership/shared_view.hpp"
#include "caf_gossip/base/config/config.hpp"

namespace caf_gossip {

struct directory_context {
  config cfg;
  std::shared_ptr<actor_directory> directory;
  std::shared_ptr<shared_gossiper> state;
  event_stream_actor_handle events;
  std::shared_ptr<const shared_view> view;
  caf::actor membership;
  std::shared_ptr<actor_thread> thread = nullptr;
};

class directory_actor : public in_turn<directory_actor_handle::base> {
public:
  directory_actor(caf::actor_config& cfg, directory_context context);

  void on_exit() override;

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
  void connect(const std::shared_ptr<member_link>& link, time_point give_up_at);
  [[nodiscard]] std::optional<member_ref> member_at(const caf::node_id& node) const;
  void retry(const std::shared_ptr<member_link>& link, time_point give_up_at, const error& why);

  // -- leaving ------------------------------------------------------------------------------------
  /// Returns something to keep. `then` is called in this actor when nobody keeps it any more, or at
  /// the deadline.
  std::shared_ptr<void> until_released(std::function<void()> then);
  std::shared_ptr<void> until_released(std::function<void()> then, time_point deadline);
  /// This node leaves.
  caf::result<void> prepare(const prepare_leave& what);
  void hand_over_singletons(const std::shared_ptr<void>& open);
  void hand_over_entities(std::chrono::milliseconds limit, const std::shared_ptr<void>& open);
  void say_farewell(std::chrono::milliseconds limit, const std::shared_ptr<void>& open);
  /// The node of the sender leaves.
  caf::result<void> part(const farewell& what);

  caf::result<caf::strong_actor_ptr> await(const await_actor& what);
  caf::result<caf::strong_actor_ptr> spawn(const spawn_on_member& what);
  void tick();
  void report_losses();

  directory_context context_;
  caf::strong_actor_ptr gate_;
  /// A node that reaches the actors of others has one of the two.
  std::optional<client_guide> guide_;
  std::optional<client_links> follower_;
  /// Only on a client.
  std::optional<client_subscriptions> subscriptions_;
  /// Empty if this node does not use relays.
  std::optional<route_supervisor> routes_;
  /// This node, while it runs.
  std::optional<member_ref> self_;
};

} // namespace caf_gossip
