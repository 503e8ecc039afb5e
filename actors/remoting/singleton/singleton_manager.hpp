/// Runs the one actor of a name if singleton_rule.hpp wants this node to.
///
/// Every node that offers the actor has a manager, and publishes it in the directory. With a store,
/// lease_rule.hpp must allow it too. All state belongs to the manager actor, which never blocks.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include <caf/behavior.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/events/event_stream_actor.hpp"
#include "actors/cluster/membership/seat_requests.hpp"
#include "actors/remoting/singleton/lease_client.hpp"
#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/membership/lease_rule.hpp"
#include "caf_gossip/membership/lease_store_rule.hpp"
#include "caf_gossip/membership/singleton_rule.hpp"
#include "caf_gossip/singleton.hpp"

namespace caf_gossip {

class actor_directory;

/// Errors: invalid_argument.
[[nodiscard]] expected<void> check_singleton_name(const std::string& name);

/// `needs_token`: the factory takes a fencing token. Errors: invalid_argument.
[[nodiscard]] expected<void> check_lease_options(const singleton_options& options,
                                                 bool needs_token);

[[nodiscard]] partition_policy singleton_policy(const config& settings,
                                                const singleton_options& options);

class singleton_manager : public caf::event_based_actor {
public:
  /// Publishes the running actor with its name and interface.
  using publisher = std::function<expected<void>(const caf::actor&)>;

  singleton_manager(caf::actor_config& cfg, std::string name, fenced_singleton_factory make,
                    const singleton_options& how, const caf_gossip::config& settings,
                    event_stream_actor_handle events, publisher publish,
                    std::weak_ptr<actor_directory> directory, seat_requests seats,
                    std::shared_ptr<const shared_view> view);

  void on_exit() override;
  [[nodiscard]] const char* name() const override { return "caf_gossip.singleton_manager"; }

protected:
  caf::behavior make_behavior() override;

private:
  /// This node leaves: ends the actor before others start theirs.
  caf::result<void> end();
  void look();
  void want_majority(bool is_wanted);
  void update_state_gaps(const membership_snapshot& membership);
  /// Publishes this manager when the node has joined.
  void offer();
  void run();
  void on_terminated(const caf::error& reason);
  void on_failure(std::string reason);
  void publish_failure();
  /// Publishes this node's store, and returns whether it may hold the lease.
  bool compare_lease_stores(const membership_snapshot& membership);
  void follow_lease(bool is_wanted);
  void on_store_response(lease_rule::store_call call, const lease_client::result& outcome);
  void stop_actor();
  void kill_actor();
  void report(std::string reason);
  [[nodiscard]] singleton_part part_of(const std::string& name) const {
    return name == name_ ? singleton_part::runs : singleton_part::offers;
  }

  cluster node_;
  const event_stream_actor_handle stream_;
  const std::string name_;
  fenced_singleton_factory make_;
  const publisher publish_;
  const std::weak_ptr<actor_directory> directory_;
  const seat_requests seats_;
  const std::shared_ptr<const shared_view> view_;
  singleton_rule rule_;
  /// The membership holds a roll call for this singleton.
  bool wants_majority_ = false;
  const std::chrono::milliseconds lease_duration_;
  lease_rule lease_;
  lease_store_rule lease_stores_;
  /// Null without a store.
  std::unique_ptr<lease_client> store_;
  /// The log has reported a failed store call, and no acquisition has got a response since.
  bool is_store_failing_ = false;
  /// The last signal that the running actor has got under a lease.
  lease_rule::actor_order signalled_ = lease_rule::actor_order::none;
  /// This manager has sent the running actor an exit signal, so its end is no failure.
  bool is_stopping_ = false;
  std::string last_failure_;
  /// What `doctor` shows.
  std::optional<std::string> published_failure_;
  bool is_offering_ = false;
  bool has_reported_offer_ = false;
  bool is_published_ = false;
  caf::actor running_;
  /// Who waits until the actor has ended and its lease is released.
  std::optional<void_promise> handed_over_;
};

} // namespace caf_gossip
