/// Parses the kernel's lists of sockets: /proc/net/tcp, tcp6, udp and udp6 (proc_net(5)).
#pragma once

#include <utility>

#include <boost/asio/ip/address.hpp>

#include <cstdint>
#include <string_view>
#include <vector>

namespace caf_gossip::net {

/// Returns the IPv4 address for an IPv4-mapped address, and any other address unchanged.
[[nodiscard]] boost::asio::ip::address without_mapping(const boost::asio::ip::address& address);

/// Selects the sockets at `address` and `port`.
struct socket_query {
  bool is_tcp = true;
  /// Neither address is IPv4-mapped.
  boost::asio::ip::address address;
  std::uint16_t port = 0;
  boost::asio::ip::address peer_address;
  /// For TCP, 0 selects a listener.
  std::uint16_t peer_port = 0;

  [[nodiscard]] bool is_connection() const { return is_tcp && peer_port != 0; }
};

/// Returns the user id of each socket that `query` may mean. A listener or UDP socket also matches
/// by a wildcard address. Skips malformed lines, and sockets that no process has open.
[[nodiscard]] std::vector<std::uint32_t> find_socket_users(std::string_view table,
                                                           const socket_query& query);

} // namespace caf_gossip::net
