#include "caf_gossip/net/asio/stall_timeout.hpp"

#include <linux/sockios.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <cassert>
#include <utility>

namespace caf_gossip::net {

stall_timeout::stall_timeout(int socket, std::chrono::milliseconds limit)
    : socket_(socket), limit_(limit) {
  set_option(limit_);
}

bool stall_timeout::arm() {
  if (std::exchange(is_armed_, true))
    return false;
  set_option(limit_);
  return true;
}

bool stall_timeout::try_disarm() {
  assert(is_armed_);
  int unacknowledged_bytes = 0;
  if (::ioctl(socket_, SIOCOUTQ, &unacknowledged_bytes) == 0 && unacknowledged_bytes > 0)
    return false;
  set_option({});
  is_armed_ = false;
  return true;
}

void stall_timeout::set_option(std::chrono::milliseconds limit) const {
  const auto value = static_cast<int>(limit.count());
  (void)::setsockopt(socket_, IPPROTO_TCP, TCP_USER_TIMEOUT, &value, sizeof value);
}

} // namespace caf_gossip::net
