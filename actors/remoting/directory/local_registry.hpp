/// The actors that this node has published. Each name of an actor is one entry in this node's part
/// of the cluster's state, so it spreads by gossip, and is gone everywhere when the node is.
///
/// Threads: any. `mutex_` is a leaf: the index, the state and the exposed actors are called without
/// it.
///
/// Invariant: each entry of `published_` has its key in `keys_`, under its actor and name. `keys_`
/// has further entries only while `publish` is writing them.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <caf/actor_control_block.hpp>
#include <caf/fwd.hpp>

#include "actors/cluster/state/shared_gossiper.hpp"
#include "actors/remoting/directory/name_index.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "caf_gossip/base/config/config.hpp"

namespace caf_gossip {

class local_registry : public std::enable_shared_from_this<local_registry> {
public:
  /// Runs a call in the directory actor, later. Any thread may call it.
  using executor = std::function<void(std::function<void()>)>;
  /// Do accepted registrations have keys to publish, and at least as many as are free?
  using key_claims = std::function<bool(std::size_t free_keys)>;
  using failure_handler = std::function<void(const std::string& name, const error&)>;

  /// An actor that was published when the node stopped.
  struct parked_actor {
    std::string name;
    caf::weak_actor_ptr actor;
    actor_interface interface;
  };

  /// Without `wire`, `publish` must not be called.
  local_registry(const config& cfg, std::shared_ptr<name_index> index,
                 std::shared_ptr<shared_gossiper> state, std::shared_ptr<remoting> wire);

  /// Both before the first `publish`.
  void run_in(executor post) { post_ = std::move(post); }
  void set_key_claims(key_claims are_claimed) { are_claimed_ = std::move(are_claimed); }

  /// Keeps a key from other names whenever no local actor has this name.
  void reserve_key(const std::string& name);
  [[nodiscard]] std::size_t reserved_keys() const;

  /// Checks that a later `publish` of `name` would find a key that is neither used nor claimed.
  /// Errors: limit_reached.
  [[nodiscard]] expected<void> check_free_key(const std::string& name,
                                              const actor_interface& interface) const;

  /// Publishes a local actor until it terminates. Errors: limit_reached, authority_conflict;
  /// nothing has changed then.
  expected<void> publish(const std::string& name, const caf::strong_actor_ptr& actor,
                         const actor_interface& interface, transaction_marks marks = {});
  /// Errors: actor_not_found.
  expected<void> withdraw(std::string_view name, const caf::strong_actor_ptr& actor);
  /// Drops a name and the handles that peers have of its actor, without notifying them.
  void release(const std::string& name, caf::actor_id actor);
  /// Returns the actors whose names begin with `prefix`.
  [[nodiscard]] std::vector<caf::strong_actor_ptr> with_prefix(std::string_view prefix) const;

  // -- the life of the node -----------------------------------------------------------------------

  /// Writes all entries to the state again. Returns the parked actors, for the caller to publish.
  [[nodiscard]] std::vector<parked_actor> on_node_started(const member_ref& self,
                                                          const failure_handler& on_failure);
  /// From now on peers learn of no new name.
  void begin_drain() { is_draining_ = true; }
  void end_drain() { is_draining_ = false; }
  [[nodiscard]] bool is_draining() const { return is_draining_; }
  /// Removes the selected entries from the state. On this node the actors keep their names.
  void hide_from_peers(const std::function<bool(const listed_actor&)>& is_selected);
  /// The node has stopped. Holds the actors that the actor system waits for only weakly, so that
  /// they terminate when nothing else refers to them.
  void park();
  /// The program terminates. Releases and returns all actors but those of this library.
  [[nodiscard]] std::vector<caf::strong_actor_ptr> release_user_actors();
  void clear();

private:
  struct publication {
    published_actor entry;
    listed_actor_ptr listed;
  };

  /// The state checks its limits only while the node runs, and does not know the claims.
  /// `is_in_keys` says that `publish` has taken a key for the entry, which may replace a tombstone.
  [[nodiscard]] expected<void> check_capacity(const published_actor& entry, bool is_in_keys) const;
  expected<void> write(const std::string& key, const published_actor& entry);
  void watch_exit(const caf::strong_actor_ptr& actor);
  void on_actor_exit(caf::actor_id id, const caf::error& reason);
  /// The caller of these three holds the lock. The first two follow each change of `published_`.
  void count_added(const published_actor& entry);
  void count_removed(const published_actor& entry);
  [[nodiscard]] std::string take_key(std::string_view name);

  const std::shared_ptr<name_index> index_;
  const std::shared_ptr<shared_gossiper> state_;
  const std::shared_ptr<remoting> wire_;
  const std::size_t keys_max_;
  const std::size_t bytes_max_;
  key_claims are_claimed_;
  executor post_;
  std::atomic<bool> is_draining_ = false;

  mutable std::mutex mutex_;
  member_ref self_;
  /// By their keys in the state.
  std::map<std::string, publication> published_;
  /// An upper bound of what `published_` takes in the state.
  std::size_t published_bytes_ = 0;
  /// The names of `reserve_key`, each with the number of its actors, and how many have none.
  std::map<std::string, std::size_t> reserved_names_;
  std::size_t reserved_keys_ = 0;
  /// The directory actor may publish the gate after the first names of the program.
  bool has_gate_ = false;
  std::map<std::pair<caf::actor_id, std::string>, std::string> keys_;
  /// The actors that `watch_exit` has been called for.
  std::set<caf::actor_id> watched_;
  /// Keys that are no longer in use, the oldest first.
  std::deque<std::string> free_keys_;
  std::uint64_t last_key_ = 0;
  std::vector<parked_actor> parked_;
  /// The last withdrawn entry of each actor, with its key. Peers may still monitor the actor.
  std::map<caf::actor_id, std::pair<std::string, published_actor>> withdrawn_;
};

} // namespace caf_gossip
