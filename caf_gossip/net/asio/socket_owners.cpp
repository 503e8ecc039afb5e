#include "caf_gossip/net/asio/socket_owners.hpp"

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstring>
#include <limits>
#include <sstream>

#include "caf_gossip/net/asio/cloexec.hpp"
#include "caf_gossip/net/text_file.hpp"

namespace caf_gossip::net {

namespace {

namespace asio = boost::asio;

/// The same in every network namespace. With it, a lookup also finds sockets bound to that device.
constexpr std::uint32_t loopback_interface = 1;

struct diag_request {
  nlmsghdr header;
  inet_diag_req_v2 body;
};

/// The kernel truncates the attributes that follow.
struct diag_response {
  nlmsghdr header;
  inet_diag_msg body;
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

} // namespace

asio::ip::address without_mapping(const asio::ip::address& address) {
  if (address.is_v6() && address.to_v6().is_v4_mapped())
    return asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6());
  return address;
}

socket_owners::socket_owners()
    : netlink_(open_descriptor(AF_NETLINK, SOCK_DGRAM, NETLINK_SOCK_DIAG)),
      unmapped_user_(find_unmapped_user()) {}

socket_owners::~socket_owners() {
  if (netlink_ >= 0)
    close_descriptor(netlink_);
}

template <class Endpoint>
std::optional<socket_owners::socket_entry> socket_owners::find(const Endpoint& source,
                                                               const Endpoint& destination) {
  const auto source_address = without_mapping(source.address());
  diag_request request{};
  request.header = {sizeof request, SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST, ++sequence_, 0};
  request.body.sdiag_family = source_address.is_v4() ? AF_INET : AF_INET6;
  request.body.sdiag_protocol = static_cast<std::uint8_t>(source.protocol().protocol());
  auto& id = request.body.id;
  id.idiag_sport = htons(source.port());
  id.idiag_dport = htons(destination.port());
  copy_address(source_address, id.idiag_src);
  copy_address(without_mapping(destination.address()), id.idiag_dst);
  id.idiag_if = loopback_interface;
  id.idiag_cookie[0] = id.idiag_cookie[1] = INET_DIAG_NOCOOKIE;
  if (::send(netlink_, &request, sizeof request, MSG_DONTWAIT) < 0)
    return std::nullopt;
  // The kernel has queued its response when `send` returns. Only root can send us another message.
  diag_response response{};
  do {
    if (::recv(netlink_, &response, sizeof response, MSG_DONTWAIT) < 0)
      return std::nullopt;
  } while (response.header.nlmsg_seq != sequence_);
  // A socket that is closed, or not yet accepted, has no inode, and may be reported as root's.
  if (response.header.nlmsg_type != SOCK_DIAG_BY_FAMILY || response.body.idiag_inode == 0)
    return std::nullopt;
  return socket_entry{response.body.idiag_uid, response.body.idiag_state == TCP_LISTEN};
}

socket_owner socket_owners::classify(const std::optional<socket_entry>& entry) const {
  if (!entry || entry->user == unmapped_user_)
    return socket_owner::unknown;
  return entry->user == 0 || entry->user == ::geteuid() ? socket_owner::trusted
                                                        : socket_owner::other_user;
}

socket_owner socket_owners::of_connection(const tcp::endpoint& local, const tcp::endpoint& remote) {
  // Without such a connection, the kernel returns a listener at `remote`.
  const auto entry = find(remote, local);
  return entry && entry->is_listening ? socket_owner::unknown : classify(entry);
}

socket_owner socket_owners::of_listener(const tcp::endpoint& address) {
  return classify(find(address, tcp::endpoint{address.address(), 0})); // No connection has port 0.
}

socket_owner socket_owners::of_datagram_socket(const udp::endpoint& local,
                                               const udp::endpoint& remote) {
  return classify(find(local, remote)); // For UDP, the kernel expects the datagram's addresses.
}

} // namespace caf_gossip::net
