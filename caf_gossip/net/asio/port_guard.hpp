/// Restricts a port without keys or certificates to the user of this process and root.
#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/net/asio/socket_owners.hpp"
#include "caf_gossip/net/queues/counters.hpp"

namespace caf_gossip::net {

/// It checks both directions, because another user can listen at the address of a seed or of a
/// member that has exited. Runs on the I/O thread.
class port_guard {
public:
  using tcp = boost::asio::ip::tcp;
  using udp = boost::asio::ip::udp;

  /// The reason that a refused node gets.
  static constexpr const char* refusal_text =
      "this node has no cluster key, and so accepts only its own user and root; run as that user, "
      "or give all nodes the same gossip.security-keyring-file";

  /// With keys, certificates or `insecure`, it allows everything. It keeps both references.
  port_guard(const transport_config& cfg, counters& numbers);

  /// Errors: invalid_config if the kernel does not name the owner of this node's sockets at
  /// `bound`.
  [[nodiscard]] expected<void> check_support(const std::vector<tcp::endpoint>& bound);

  [[nodiscard]] bool may_accept(const tcp::socket& accepted);
  /// For a connection that this node has opened. Errors: send_failed.
  [[nodiscard]] expected<void> check_server(const tcp::socket& connected);

  /// A peer may exit right after its last datagram, such as an acknowledgment. So a source without
  /// a socket is allowed if its last known owner was trusted.
  [[nodiscard]] bool may_receive(const udp::endpoint& local, const udp::endpoint& source);
  [[nodiscard]] bool may_send(const udp::endpoint& local, const udp::endpoint& destination);

private:
  /// More than the nodes that run on one host.
  static constexpr std::size_t known_peers_max = 4096;

  /// Also updates `known_peers_`.
  [[nodiscard]] socket_owner look_up_peer(const udp::endpoint& local, const udp::endpoint& peer);
  /// Counts the sockets of other users.
  [[nodiscard]] bool allows(socket_owner owner);
  /// A client hosts nothing, and root may use the nodes of any user.
  [[nodiscard]] bool may_call(bool is_local) const;

  const transport_config& cfg_;
  counters& counters_;
  /// Empty if everything is allowed.
  std::optional<socket_owners> owners_;
  /// The UDP addresses whose last known owner was trusted.
  std::set<udp::endpoint> known_peers_;
};

} // namespace caf_gossip::net
