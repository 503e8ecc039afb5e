#include "caf_gossip/net/asio/socket_owners.hpp"

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstddef>
#include <cstring>
#include <limits>
#include <sstream>
#include <string>

#include "caf_gossip/net/asio/cloexec.hpp"
#include "caf_gossip/net/text_file.hpp"

namespace caf_gossip::net {

namespace {

namespace asio = boost::asio;

/// The same in every network namespace. With it, a lookup also finds sockets bound to that device.
constexpr std::uint32_t loopback_interface = 1;

/// 100 000 sockets. In a longer list, no owner is found.
constexpr std::size_t socket_table_bytes_max = std::size_t{16} << 20U;

struct diag_request {
  nlmsghdr header;
  inet_diag_req_v2 body;
};

/// The kernel truncates the attributes that follow.
struct diag_response {
  nlmsghdr header;
  union {
    inet_diag_msg body;
    /// In NLMSG_DONE: 0, or a negative `errno`.
    int status;
  };
};

/// See "Unmapped user and group IDs" in user_namespaces(7).
std::optional<std::uint32_t> find_unmapped_user() {
  std::istringstream ranges{read_raw_file("/proc/self/uid_map").value_or("")};
  std::uint64_t mapped = 0;
  for (std::uint64_t inside = 0, outside = 0, count = 0; ranges >> inside >> outside >> count;)
    mapped += count;
  if (mapped == std::numeric_limits<std::uint32_t>::max())
    return std::nullopt;
  std::uint32_t user = 0;
  std::istringstream{read_raw_file("/proc/sys/kernel/overflowuid").value_or("65534")} >> user;
  return user;
}

void copy_address(const asio::ip::address& address, void* field) {
  const auto copy = [field](const auto& bytes) { std::memcpy(field, bytes.data(), bytes.size()); };
  if (address.is_v4())
    copy(address.to_v4().to_bytes());
  else
    copy(address.to_v6().to_bytes());
}

diag_request make_diag_request(bool is_tcp, std::uint32_t sequence) {
  diag_request request{};
  request.header = {sizeof request, SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST, sequence, 0};
  request.body.sdiag_family = AF_INET;
  request.body.sdiag_protocol = is_tcp ? IPPROTO_TCP : IPPROTO_UDP;
  return request;
}

std::optional<diag_response> call_sock_diag(int netlink, const diag_request& request) {
  if (netlink < 0 || ::send(netlink, &request, sizeof request, MSG_DONTWAIT) < 0)
    return std::nullopt;
  // The kernel has queued its response when `send` returns. Only root can send us another message.
  diag_response response{};
  while (::recv(netlink, &response, sizeof response, MSG_DONTWAIT) >= 0)
    if (response.header.nlmsg_seq == request.header.nlmsg_seq)
      return response;
  return std::nullopt;
}

std::vector<std::uint32_t> read_socket_tables(const socket_query& query) {
  // Not /proc/net, which the mount option `subset=pid` hides. An IPv6 socket may carry IPv4.
  const std::string path = query.is_tcp ? "/proc/self/net/tcp" : "/proc/self/net/udp";
  return find_socket_users(read_raw_file(path, socket_table_bytes_max).value_or("")
                               + read_raw_file(path + "6", socket_table_bytes_max).value_or(""),
                           query);
}

template <class Endpoint>
socket_query make_socket_query(const Endpoint& socket, const Endpoint& peer) {
  return {socket.protocol().protocol() == IPPROTO_TCP, without_mapping(socket.address()),
          socket.port(), without_mapping(peer.address()), peer.port()};
}

} // namespace

bool is_local_connection(const asio::ip::tcp::endpoint& local,
                         const asio::ip::tcp::endpoint& remote) {
  return without_mapping(remote.address()).is_loopback() || remote.address() == local.address();
}

socket_owners::socket_owners()
    : netlink_(open_descriptor(AF_NETLINK, SOCK_DGRAM, NETLINK_SOCK_DIAG)),
      unmapped_user_(find_unmapped_user()),
      has_tcp_diag_(has_sock_diag(true)),
      has_udp_diag_(has_sock_diag(false)) {}

socket_owners::~socket_owners() {
  if (netlink_ >= 0)
    close_descriptor(netlink_);
}

/// A lookup fails with ENOENT both without the module and without the socket. A dump of no sockets
/// fails only without the module.
bool socket_owners::has_sock_diag(bool is_tcp) {
  auto request = make_diag_request(is_tcp, ++sequence_);
  request.header.nlmsg_flags |= NLM_F_DUMP;
  const auto response = call_sock_diag(netlink_, request);
  return response && response->header.nlmsg_type == NLMSG_DONE && response->status == 0;
}

std::vector<std::uint32_t> socket_owners::ask_sock_diag(const socket_query& query) {
  auto request = make_diag_request(query.is_tcp, ++sequence_);
  if (query.address.is_v6())
    request.body.sdiag_family = AF_INET6;
  auto& id = request.body.id;
  // For UDP, the kernel expects the source and destination of a datagram to the socket.
  (query.is_tcp ? id.idiag_sport : id.idiag_dport) = htons(query.port);
  (query.is_tcp ? id.idiag_dport : id.idiag_sport) = htons(query.peer_port);
  copy_address(query.address, query.is_tcp ? id.idiag_src : id.idiag_dst);
  copy_address(query.peer_address, query.is_tcp ? id.idiag_dst : id.idiag_src);
  id.idiag_if = loopback_interface;
  id.idiag_cookie[0] = id.idiag_cookie[1] = INET_DIAG_NOCOOKIE;
  const auto response = call_sock_diag(netlink_, request);
  if (!response || response->header.nlmsg_type != SOCK_DIAG_BY_FAMILY)
    return {};
  // A socket that is closed, or not yet accepted, has no inode, and may be reported as root's.
  // For a missing connection, the kernel returns a listener at its address.
  const auto& found = response->body;
  if (found.idiag_inode == 0 || (query.is_connection() && found.idiag_state == TCP_LISTEN))
    return {};
  return {found.idiag_uid};
}

socket_owner socket_owners::find(const socket_query& query) {
  const bool has_diag = query.is_tcp ? has_tcp_diag_ : has_udp_diag_;
  const auto users = has_diag ? ask_sock_diag(query) : read_socket_tables(query);
  for (const auto user : users)
    if (user == unmapped_user_ || (user != 0 && user != ::geteuid()))
      return socket_owner::other_user;
  return users.empty() ? socket_owner::unknown : socket_owner::trusted;
}

socket_owner socket_owners::of_connection(const tcp::endpoint& local, const tcp::endpoint& remote) {
  return find(make_socket_query(remote, local));
}

socket_owner socket_owners::of_listener(const tcp::endpoint& address) {
  return find(make_socket_query(address, tcp::endpoint{address.address(), 0}));
}

socket_owner socket_owners::of_datagram_socket(const udp::endpoint& local,
                                               const udp::endpoint& remote) {
  return find(make_socket_query(remote, local));
}

} // namespace caf_gossip::net
