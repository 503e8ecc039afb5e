/// Asks the kernel which user owns the other end of a local connection or datagram.
#pragma once

#include <utility>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/udp.hpp>

#include <cstdint>
#include <optional>
#include <vector>

#include "caf_gossip/net/asio/socket_table.hpp"

namespace caf_gossip::net {

enum class socket_owner : std::uint8_t {
  /// The effective user of this process, or root.
  trusted,
  /// Also a user who has no id in this user namespace.
  other_user,
  /// The socket is closed or not in this network namespace, or the kernel does not respond.
  unknown,
};

/// Are both ends of a connection in this network namespace? A connection to an address of this
/// host has that address as its source.
[[nodiscard]] bool is_local_connection(const boost::asio::ip::tcp::endpoint& local,
                                       const boost::asio::ip::tcp::endpoint& remote);

/// Each call is one hash lookup in the kernel (sock_diag(7)), and never blocks. Where sock_diag is
/// missing or forbidden, as in gVisor, a call reads the lists in /proc/net instead. Nothing is
/// cached, because another user can bind a port as soon as it is free. Not thread-safe.
class socket_owners {
public:
  using tcp = boost::asio::ip::tcp;
  using udp = boost::asio::ip::udp;

  /// Takes one descriptor, so that lookups still work when the process has run out of descriptors.
  socket_owners();
  ~socket_owners();

  socket_owners(const socket_owners&) = delete;
  socket_owners& operator=(const socket_owners&) = delete;

  /// The owner of the socket at `remote` that is connected to `local`.
  [[nodiscard]] socket_owner of_connection(const tcp::endpoint& local, const tcp::endpoint& remote);
  /// The owner of the socket that accepts connections at `address`.
  [[nodiscard]] socket_owner of_listener(const tcp::endpoint& address);
  /// The owner of the socket that receives the datagrams from `local` to `remote`.
  [[nodiscard]] socket_owner of_datagram_socket(const udp::endpoint& local,
                                                const udp::endpoint& remote);

private:
  [[nodiscard]] socket_owner find(const socket_query& query);
  [[nodiscard]] bool has_sock_diag(bool is_tcp);
  /// Returns at most one user id.
  [[nodiscard]] std::vector<std::uint32_t> ask_sock_diag(const socket_query& query);

  /// Negative if netlink is not available.
  const int netlink_;
  /// The id that the kernel reports for all users outside this user namespace, if there are any.
  const std::optional<std::uint32_t> unmapped_user_;
  std::uint32_t sequence_ = 0;
  /// Each protocol has its own kernel module.
  const bool has_tcp_diag_;
  const bool has_udp_diag_;
};

} // namespace caf_gossip::net
