/// The actors that other members have published, and the connection that reaches each member.
///
/// Threads: only the directory actor. There are no locks.
///
/// Invariants: each peer has a connection object, and is the incarnation that `member_runs` counts
/// as reached. The index has exactly the remote actors that are listed here.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include <caf/node_id.hpp>

#include "actors/remoting/directory/member_monitors.hpp"
#include "actors/remoting/directory/name_index.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "caf_gossip/membership/event.hpp"
#include "caf_gossip/planes/member_runs.hpp"
#include "caf_gossip/state/event.hpp"

namespace caf_gossip {

class remote_registry {
public:
  /// Without `wire` it only passes changes of members to `monitors`.
  remote_registry(std::shared_ptr<name_index> index, std::shared_ptr<member_monitors> monitors,
                  std::shared_ptr<remoting> wire)
      : index_(std::move(index)), monitors_(std::move(monitors)), wire_(std::move(wire)) {}

  /// Returns the connection to an incarnation of a member; nullptr if a newer one is known.
  std::shared_ptr<peer_connection> add_peer(const node_id& id, std::uint64_t incarnation);
  /// Returns nullptr for a member that has published nothing.
  [[nodiscard]] std::shared_ptr<peer_connection> link_to(const node_id& id) const;

  /// Another member has changed what it publishes. If that shows a revision below
  /// `remoting_revision_min`, it blocks the member's connection, and fails with wrong_protocol.
  [[nodiscard]] expected<void> entry_changed(const gossip_update& update);
  /// Returns false if the change concerns a replaced incarnation.
  bool member_changed(const member_status_changed& change);

  /// Sends no more requests to `node`, or to any peer if it is none, and removes the names of its
  /// actors with `cause`. Holds `token` until the requests in flight have completed.
  void drain(const caf::node_id& node, actor_down_cause cause, const std::shared_ptr<void>& token);
  /// Closes a connection that belongs to no member.
  void abandon(peer_connection& link);
  /// Closes the connections to all members and clients.
  void clear();

private:
  struct peer {
    std::shared_ptr<peer_connection> link;
    /// By their keys in the state.
    std::map<std::string, listed_actor_ptr> listed;
  };

  /// Removes a replaced incarnation. Returns whether the input counts.
  bool apply(const node_id& id, member_runs::verdict verdict);
  void remove_peer(const node_id& id);
  void set_actor(const gossip_update& update, peer& owner, const published_actor& entry);
  void remove_actor(peer& owner, const std::string& key, actor_down_cause cause);

  const std::shared_ptr<name_index> index_;
  const std::shared_ptr<member_monitors> monitors_;
  const std::shared_ptr<remoting> wire_;
  std::map<node_id, peer> peers_;
};

} // namespace caf_gossip
