/// The actors of the whole cluster by name, as one node knows them.
///
/// What this node publishes stands in its own part of the cluster's state, so it spreads like
/// everything there, and is gone everywhere when the node is. Reads are local.
///
/// The calls of users may come from any thread. Those of the directory actor (directory_actor.hpp)
/// follow the members, and come from that actor only.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <caf/actor_control_block.hpp>
#include <caf/fwd.hpp>

#include "actors/directory/member_monitors.hpp"
#include "actors/directory/name_index.hpp"
#include "actors/directory/published_actor.hpp"
#include "actors/entities/entity_types.hpp"
#include "actors/links/actor_wire.hpp"
#include "actors/state/shared_gossiper.hpp"

namespace caf_gossip {

class actor_directory : public std::enable_shared_from_this<actor_directory> {
public:
  /// Carries out a call in the directory actor, later.
  using executor = std::function<void(std::function<void()>)>;

  /// Without `wire` all calls of users return `disabled`.
  actor_directory(caf::actor_system& sys, const node_id& self,
                  std::shared_ptr<shared_gossiper> state, std::shared_ptr<actor_wire> wire);

  // -- for users ----------------------------------------------------------------------------------

  /// Errors: disabled, saying why.
  [[nodiscard]] expected<void> require_enabled() const;
  /// Errors: invalid_state on a client, which cannot do `what`.
  [[nodiscard]] expected<void> require_member(std::string_view what) const;
  /// Errors: already_stopped, after it has dismissed `who`, when the program ends.
  expected<void> require_open(const caf::strong_actor_ptr& who) const;

  /// Publishes an actor of this system under a name of 1 to 255 printable bytes, until it ends.
  /// Others learn of it while this node runs. Errors: disabled, invalid_argument, limit_reached,
  /// invalid_state (client); nothing has changed then.
  expected<void> publish(const std::string& name, const caf::strong_actor_ptr& who,
                         const actor_interface& interface);
  /// Errors: disabled, actor_not_found.
  expected<void> withdraw(std::string_view name, const caf::strong_actor_ptr& who);

  /// Returns an actor with this name, if there is one of this node that one. Errors: disabled,
  /// actor_not_found, wrong_interface.
  [[nodiscard]] expected<caf::strong_actor_ptr> find(std::string_view name,
                                                     const actor_interface& wanted) const;
  /// Returns all of them that have the interface.
  [[nodiscard]] expected<std::vector<caf::strong_actor_ptr>>
  find_all(std::string_view name, const actor_interface& wanted) const;

  /// Errors: disabled, invalid_argument, limit_reached.
  expected<void> watch(const std::string& name, const caf::strong_actor_ptr& who);
  void unwatch(const caf::actor_addr& who) { index_.unwatch(who); }

  /// Works without `wire` too. Errors: those of `member_monitors`.
  expected<void> monitor(const node_id& member, const caf::strong_actor_ptr& who);
  [[nodiscard]] member_monitors& monitors() { return monitors_; }

  /// Calls `then` when there is an actor with this name, or when `limit` has passed.
  void await(const std::string& name, duration limit, name_index::call then);

  [[nodiscard]] bool is_client() const { return is_client_; }
  /// Has this node begun to leave? Its actors go on working.
  [[nodiscard]] bool is_leaving() const { return is_leaving_; }

  [[nodiscard]] name_index& index() { return index_; }
  [[nodiscard]] actor_metrics metrics() const;
  /// Publishes a `gossip_input_refused`.
  void report(std::string what, std::string why);

  /// The program ends: dismisses (ending.hpp) and forgets the actors that it has published, and
  /// those that watch names or members. So it does with all that come later. `except` are the
  /// actors of this library.
  void dismiss(const std::vector<caf::strong_actor_ptr>& except);

  // -- for the directory actor: a node leaves -----------------------------------------------------

  /// Another node wants to use actors of this one. Errors: already_stopped when this node leaves,
  /// authority_conflict for a client with the id of a member, invalid_state on a client,
  /// stale_incarnation while an earlier run of the caller counts as the member.
  expected<void> let_in(const net::caller& guest);
  /// Lets nobody in any more. Returns the links to all who may use actors of this member: those
  /// that are connected, whoever has called, or soon will be. If there are any, the names are
  /// withdrawn everywhere else.
  std::vector<std::shared_ptr<member_link>> begin_leave();
  /// Goes back to normal, for the next start.
  void finish_leave() { is_leaving_ = false; }
  /// Sends no more requests to the members with this node, all if it is none, and forgets their
  /// names for `why`. `open` is kept until their answers have come.
  void part_from(const caf::node_id& node, actor_down_cause why, const std::shared_ptr<void>& open);
  /// The managers of singletons on this node.
  [[nodiscard]] std::vector<caf::strong_actor_ptr> singleton_managers() const;
  /// Lets others forget the actors of this node that fulfil this. Here they keep their names.
  void withdraw_elsewhere(const std::function<bool(const listed_actor&)>& is_wanted);

  // -- for the directory actor --------------------------------------------------------------------

  void run_in(executor post) { post_ = std::move(post); }
  /// This node has begun to run: publishes everything again.
  void node_started(const member_ref& self);
  /// All other members are gone for this node.
  void node_stopped();
  /// This node does not run. Lets go of the actors that the actor system waits for, so that they
  /// end when nobody else holds them. The others are published again by `node_started`.
  void let_go();
  /// Returns the link to a member, which ends with it. Nothing if it has been replaced.
  std::shared_ptr<member_link> meet(const node_id& who, std::uint64_t incarnation);
  /// Another member has changed what it publishes.
  void entry_changed(const gossip_update& what);
  /// Returns false if this is about a run that has been replaced.
  bool follow(const member_status_changed& what);
  /// No member is behind this link.
  void give_up(member_link& link);
  /// Lets others reach an actor that this node has spawned for one of them. The actor system does
  /// not wait for it: it ends with the module. Returns its number.
  std::uint64_t host(const caf::strong_actor_ptr& who);
  /// Ends everything that refers to this object.
  void clear();

  [[nodiscard]] entity_types& entities() { return entities_; }
  [[nodiscard]] const std::shared_ptr<actor_wire>& wire() const { return wire_; }
  /// Returns the link to a member. Nothing if it has published nothing.
  [[nodiscard]] std::shared_ptr<member_link> link_to(const node_id& who) const;

private:
  struct publication {
    published_actor what;
    listed_actor_ptr listed;
  };

  struct parked_actor {
    std::string name;
    caf::weak_actor_ptr who;
    actor_interface interface;
  };

  struct other_member {
    std::shared_ptr<member_link> link;
    /// By their keys in the state.
    std::map<std::string, listed_actor_ptr> listed;
  };

  expected<void> write(const std::string& key, const published_actor& what);
  /// Forgets an actor of this node without a word to other nodes.
  void release(const std::string& key);
  /// Calls `own_actor_ended` when the actor has ended.
  void tell_end(const caf::strong_actor_ptr& of);
  void own_actor_ended(caf::actor_id id, const caf::error& reason);
  /// The caller holds the lock.
  [[nodiscard]] std::string take_key();
  /// Does what the verdict says, and returns whether what was told counts.
  bool heed(const node_id& who, member_runs::verdict what);
  void forget(const node_id& who);
  void set_actor(const gossip_update& told, other_member& of, const published_actor& what);
  void remove_actor(other_member& of, const std::string& key, actor_down_cause why);

  caf::actor_system& system_;
  const std::shared_ptr<shared_gossiper> state_;
  const std::shared_ptr<actor_wire> wire_;
  const bool is_client_;
  name_index index_;
  member_monitors monitors_;
  entity_types entities_;
  executor post_;

  std::atomic<bool> is_leaving_ = false;
  std::atomic<bool> is_dismissed_ = false;

  mutable std::mutex mutex_;
  member_ref self_;
  /// By their keys in the state.
  std::map<std::string, publication> own_;
  /// The actors among them with their names, and the keys of these.
  std::map<std::pair<caf::actor_id, std::string>, std::string> names_of_;
  /// Those that `tell_end` follows.
  std::set<caf::actor_id> followed_;
  /// Keys that stand for no actor any more, the oldest first.
  std::deque<std::string> free_keys_;
  std::uint64_t last_key_ = 0;
  /// What `let_go` has forgotten.
  std::vector<parked_actor> parked_;
  /// Those that have no name any more, with the key of the last. Others may still monitor them.
  std::map<caf::actor_id, std::pair<std::string, published_actor>> withdrawn_;
  /// Actors that this node has spawned for others.
  std::map<caf::actor_id, caf::weak_actor_ptr> hosted_;
  std::map<node_id, other_member> others_;
};

/// Errors: invalid_argument unless a name has 1 to 255 printable bytes.
[[nodiscard]] expected<void> check_actor_name(std::string_view name);

/// Returns what is wrong when an actor has not the interface that is wanted.
[[nodiscard]] expected<void> check_interface(std::string_view name, const actor_interface& has,
                                             const actor_interface& wanted);

} // namespace caf_gossip
