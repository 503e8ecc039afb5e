/// The cluster-wide actor registry, as one node knows it. Reads are local.
///
/// This class checks the calls of users. `local_registry` and `remote_registry` fill the
/// `name_index` that lookups read.
///
/// Threads: any, except where a function says otherwise. It has no lock of its own.
///
/// Invariant: after `close` it holds no actor of the user. Each call that adds an actor checks
/// `require_open` afterwards, and removes the actor again.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <caf/actor_control_block.hpp>
#include <caf/fwd.hpp>

#include "actors/cluster/state/shared_gossiper.hpp"
#include "actors/remoting/directory/local_registry.hpp"
#include "actors/remoting/directory/member_monitors.hpp"
#include "actors/remoting/directory/name_index.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "actors/remoting/directory/remote_registry.hpp"
#include "actors/remoting/directory/zone_preference.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/rate_limit.hpp"

namespace caf_gossip {

class actor_directory {
public:
  using executor = local_registry::executor;
  /// Terminates an actor because the program does. Any thread may call it.
  using terminator = std::function<void(const caf::strong_actor_ptr&)>;
  /// Prints a line to standard error if the node has no log. After `close`, the log's writer may be
  /// gone, so it also writes to the log. Any thread may call it.
  using loss_printer = std::function<void(const std::string& text, bool is_closed)>;

  /// Without `wire` all calls of users return `disabled`.
  actor_directory(const config& cfg, std::shared_ptr<shared_gossiper> state,
                  std::shared_ptr<remoting> wire, terminator terminate, zone_preference own_zone,
                  loss_printer print);

  // -- for users ----------------------------------------------------------------------------------

  /// Errors: disabled.
  [[nodiscard]] expected<void> require_enabled() const;
  /// Errors: invalid_state on a client, which cannot do `action`.
  [[nodiscard]] expected<void> require_member(std::string_view action) const;
  /// Does the index have the actors of the other members? Before that, "none" is no answer.
  [[nodiscard]] bool knows_cluster() const { return state_->is_whole(); }
  /// Errors: not_started unless `knows_cluster`.
  [[nodiscard]] expected<void> require_joined() const;
  /// Errors: already_stopped after `close`; `actor` is terminated then.
  expected<void> require_open(const caf::strong_actor_ptr& actor) const;

  /// Publishes an actor of this system under a name of 1 to 255 printable bytes, until it
  /// terminates. Errors: disabled, invalid_argument, limit_reached, invalid_state (client); nothing
  /// has changed then.
  expected<void> publish(const std::string& name, const caf::strong_actor_ptr& actor,
                         const actor_interface& interface, transaction_marks marks = {});
  /// Errors: disabled, actor_not_found.
  expected<void> withdraw(std::string_view name, const caf::strong_actor_ptr& actor);

  /// Prefers an actor of this node, then one in its zone. Errors: disabled, actor_not_found,
  /// wrong_interface.
  [[nodiscard]] expected<caf::strong_actor_ptr> find(std::string_view name,
                                                     const actor_interface& wanted) const;
  /// Returns the actors with this name that have the interface. Errors: disabled, not_started.
  [[nodiscard]] expected<std::vector<caf::strong_actor_ptr>>
  find_all(std::string_view name, const actor_interface& wanted) const;

  /// Errors: disabled, invalid_argument, limit_reached.
  expected<void> watch(const std::string& name, const caf::strong_actor_ptr& watcher);
  void unwatch(const caf::actor_addr& watcher) { index_->unwatch(watcher); }
  /// Works without `wire` too. Errors: those of `member_monitors`.
  expected<void> monitor(const node_id& member, const caf::strong_actor_ptr& watcher);

  /// Calls `then` when an actor has this name, when `limit` has passed, or at `close`.
  void await(const std::string& name, duration limit, name_index::call then);
  /// The error for a wait that has ended without an actor: already_stopped after `close`, otherwise
  /// `code`.
  [[nodiscard]] error not_published(errc code, std::string_view name,
                                    std::chrono::milliseconds limit) const;

  /// Publishes a `gossip_input_refused`.
  void report(std::string subject, std::string reason);
  /// The same for a fault that loses messages, and that no caller gets as an error. Also prints it,
  /// at a limited rate.
  void report_loss(std::string subject, std::string reason);
  /// The caller limits the rate.
  void print_loss(const std::string& text) const { print_(text, is_closed_); }

  [[nodiscard]] bool is_client() const { return is_client_; }
  /// Has this node begun to drain? Its actors keep running.
  [[nodiscard]] bool is_leaving() const { return local_->is_draining(); }
  [[nodiscard]] bool is_closed() const { return is_closed_; }

  /// The program terminates: ends all waits, and terminates the published actors and those that
  /// watch names or members. `except` are the actors of this library.
  void close(const std::vector<caf::strong_actor_ptr>& except);

  // -- its parts ----------------------------------------------------------------------------------

  [[nodiscard]] const zone_preference& own_zone() const { return own_zone_; }
  [[nodiscard]] name_index& index() { return *index_; }
  [[nodiscard]] member_monitors& monitors() { return *monitors_; }
  [[nodiscard]] local_registry& local() { return *local_; }
  /// Only for the directory actor.
  [[nodiscard]] remote_registry& remote() { return remote_; }
  [[nodiscard]] const std::shared_ptr<remoting>& wire() const { return wire_; }

  // -- only for the directory actor ---------------------------------------------------------------

  /// Before any call of a user.
  void run_in(const executor& post);
  /// Publishes everything again.
  void on_node_started(const member_ref& self);
  /// Releases all actors and connections.
  void clear();

private:
  const std::shared_ptr<shared_gossiper> state_;
  const std::shared_ptr<remoting> wire_;
  const terminator terminate_;
  const zone_preference own_zone_;
  const loss_printer print_;
  /// Guarded by the lock of `state_`. Thousands of topics can fail for one cause.
  rate_limit printed_reports_{5, std::chrono::seconds{10}};
  const bool is_client_;
  const std::shared_ptr<name_index> index_ = std::make_shared<name_index>();
  const std::shared_ptr<member_monitors> monitors_ = std::make_shared<member_monitors>();
  const std::shared_ptr<local_registry> local_;
  remote_registry remote_;
  executor post_;
  std::atomic<bool> is_closed_ = false;
};

/// Errors: invalid_argument unless a name has 1 to 255 printable bytes.
[[nodiscard]] expected<void> check_actor_name(std::string_view name);

/// Returns what is wrong when an actor has not the interface that is wanted.
[[nodiscard]] expected<void> check_interface(std::string_view name, const actor_interface& has,
                                             const actor_interface& wanted);

} // namespace caf_gossip
