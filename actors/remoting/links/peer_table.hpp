/// The peers of this node: the members whose actors it uses, and the clients connected to it.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <vector>

#include <caf/node_id.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/net/letter_stream.hpp"

namespace caf_gossip {

class peer_connection;

/// Thread-safe. Its mutex is a leaf: under it only `factory` and the predicate of `clients` run.
///
/// Invariants: each client has a peer, and there are at most `clients_max` clients.
class peer_table {
public:
  using peer_ptr = std::shared_ptr<peer_connection>;
  using factory = std::function<peer_ptr(const caf::node_id&)>;

  peer_table(std::size_t clients_max, factory make_peer);

  [[nodiscard]] peer_ptr find_or_create(const caf::node_id& node);
  [[nodiscard]] peer_ptr find(const caf::node_id& node) const;
  /// Does nothing if the node has another peer by now.
  void erase(const caf::node_id& node, const peer_connection& peer);
  [[nodiscard]] std::vector<peer_ptr> all() const;

  /// Errors: limit_reached; authority_conflict if a newer client has the same id.
  [[nodiscard]] expected<void> check_client(const member_ref& client) const;
  /// Returns the peer for an inbound connection, or null for a client that fails `check_client`.
  [[nodiscard]] peer_ptr admit(const net::caller& caller);
  [[nodiscard]] bool is_client(const caf::node_id& node, const peer_connection& peer) const;
  [[nodiscard]] std::vector<peer_ptr>
  clients(const std::function<bool(const net::caller&)>& is_selected) const;

private:
  [[nodiscard]] expected<void> check_client_locked(const member_ref& client) const;
  [[nodiscard]] peer_ptr find_or_create_locked(const caf::node_id& node);

  const std::size_t clients_max_;
  const factory make_peer_;
  mutable std::mutex mutex_;
  std::map<caf::node_id, peer_ptr> peers_;
  std::map<caf::node_id, net::caller> clients_;
};

} // namespace caf_gossip
