#include "caf_gossip/net/asio/port_guard.hpp"

#include <unistd.h>

namespace caf_gossip::net {

port_guard::port_guard(const transport_config& cfg, counters& numbers)
    : cfg_(cfg), counters_(numbers) {
  if (cfg.keyring_file.empty() && !cfg.certificates.any() && !cfg.insecure)
    owners_.emplace();
}

expected<void> port_guard::check_support(const std::vector<tcp::endpoint>& bound) {
  if (!owners_)
    return {};
  for (const auto& own : bound) {
    const udp::endpoint datagrams{own.address(), own.port()};
    if (owners_->of_listener(own) != socket_owner::trusted
        || owners_->of_datagram_socket(datagrams, datagrams) != socket_owner::trusted)
      return fail(errc::invalid_config,
                  "refusing to listen without keys: this system does not tell which user owns a "
                  "socket at "
                      + own.address().to_string()
                      + ", so any local user could join and modify the cluster. Give all nodes "
                        "the same gossip.security-keyring-file, or set "
                        "gossip.security-insecure=true");
  }
  return {};
}

bool port_guard::may_accept(const tcp::socket& accepted) {
  if (!owners_)
    return true;
  boost::system::error_code failure;
  const auto local = accepted.local_endpoint(failure);
  const auto remote = accepted.remote_endpoint(failure);
  return !failure && allows(owners_->of_connection(local, remote));
}

expected<void> port_guard::check_server(const tcp::socket& connected) {
  if (!owners_)
    return {};
  boost::system::error_code failure;
  const auto local = connected.local_endpoint(failure);
  const auto remote = connected.remote_endpoint(failure);
  if (failure)
    return fail(errc::send_failed, failure.message());
  const bool is_local = is_local_connection(local, remote);
  if (may_call(is_local))
    return {};
  // A connection has no owner until it is accepted, and its listener may close after that.
  auto owner = is_local ? owners_->of_listener(remote) : socket_owner::unknown;
  if (owner == socket_owner::unknown)
    owner = owners_->of_connection(local, remote);
  if (allows(owner))
    return {};
  return fail(errc::send_failed,
              "without a cluster key, this node connects only to processes of its own user or root "
              "on this host; give all nodes the same gossip.security-keyring-file, or set "
              "gossip.security-insecure=true");
}

bool port_guard::may_receive(const udp::endpoint& local, const udp::endpoint& source) {
  if (!owners_)
    return true;
  const auto owner = look_up_peer(local, source);
  return allows(owner) || (owner == socket_owner::unknown && known_peers_.contains(source));
}

bool port_guard::may_send(const udp::endpoint& local, const udp::endpoint& destination) {
  return !owners_ || may_call(without_mapping(destination.address()).is_loopback())
         || allows(look_up_peer(local, destination));
}

socket_owner port_guard::look_up_peer(const udp::endpoint& local, const udp::endpoint& peer) {
  const auto owner = owners_->of_datagram_socket(local, peer);
  if (owner == socket_owner::other_user)
    known_peers_.erase(peer);
  if (owner == socket_owner::trusted && !known_peers_.contains(peer)) {
    if (known_peers_.size() >= known_peers_max)
      known_peers_.clear(); // Each peer returns with its next datagram.
    known_peers_.insert(peer);
  }
  return owner;
}

bool port_guard::allows(socket_owner owner) {
  counters_[&transport_stats::other_users_refused] += owner == socket_owner::other_user ? 1 : 0;
  return owner == socket_owner::trusted;
}

bool port_guard::may_call(bool is_local) const {
  return cfg_.is_client && (!is_local || ::geteuid() == 0);
}

} // namespace caf_gossip::net
