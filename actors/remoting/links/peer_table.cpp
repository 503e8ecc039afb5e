#include "actors/remoting/links/peer_table.hpp"

#include <cassert>
#include <string>
#include <utility>

#include "actors/cluster/serialization/node_identity.hpp"

namespace caf_gossip {

peer_table::peer_table(std::size_t clients_max, factory make_peer)
    : clients_max_(clients_max), make_peer_(std::move(make_peer)) {}

peer_table::peer_ptr peer_table::find_or_create(const caf::node_id& node) {
  const std::lock_guard guard{mutex_};
  return find_or_create_locked(node);
}

peer_table::peer_ptr peer_table::find_or_create_locked(const caf::node_id& node) {
  const auto known = peers_.find(node);
  return (known != peers_.end() ? known : peers_.emplace(node, make_peer_(node)).first)->second;
}

peer_table::peer_ptr peer_table::find(const caf::node_id& node) const {
  const std::lock_guard guard{mutex_};
  const auto known = peers_.find(node);
  return known == peers_.end() ? nullptr : known->second;
}

void peer_table::erase(const caf::node_id& node, const peer_connection& peer) {
  peer_ptr erased; // released without the lock
  const std::lock_guard guard{mutex_};
  if (const auto known = peers_.find(node); known != peers_.end() && known->second.get() == &peer) {
    erased = std::move(known->second);
    peers_.erase(known);
    clients_.erase(node);
  }
}

std::vector<peer_table::peer_ptr> peer_table::all() const {
  std::vector<peer_ptr> peers;
  const std::lock_guard guard{mutex_};
  peers.reserve(peers_.size());
  for (const auto& [node, peer] : peers_)
    peers.push_back(peer);
  return peers;
}

// -- clients --------------------------------------------------------------------------------------

expected<void> peer_table::check_client(const member_ref& client) const {
  const std::lock_guard guard{mutex_};
  return check_client_locked(client);
}

expected<void> peer_table::check_client_locked(const member_ref& client) const {
  const auto known = clients_.find(caf_node_of(client.id));
  if (known == clients_.end() && clients_.size() >= clients_max_)
    return fail(errc::limit_reached,
                "the member has reached gossip.clients-max = " + std::to_string(clients_max_));
  if (known != clients_.end() && known->second.who.incarnation > client.incarnation)
    return fail(errc::authority_conflict, "a newer client has the same gossip.node-id");
  return {};
}

peer_table::peer_ptr peer_table::admit(const net::caller& caller) {
  const auto node = caf_node_of(caller.who.id);
  const std::lock_guard guard{mutex_};
  if (caller.is_client && !check_client_locked(caller.who))
    return nullptr;
  auto peer = find_or_create_locked(node);
  if (caller.is_client)
    clients_.insert_or_assign(node, caller);
  assert(clients_.size() <= clients_max_);
  return peer;
}

bool peer_table::is_client(const caf::node_id& node, const peer_connection& peer) const {
  const std::lock_guard guard{mutex_};
  return clients_.contains(node) && peers_.at(node).get() == &peer;
}

std::vector<peer_table::peer_ptr>
peer_table::clients(const std::function<bool(const net::caller&)>& is_selected) const {
  std::vector<peer_ptr> selected;
  const std::lock_guard guard{mutex_};
  for (const auto& [node, caller] : clients_)
    if (is_selected(caller))
      selected.push_back(peers_.at(node));
  return selected;
}

} // namespace caf_gossip
