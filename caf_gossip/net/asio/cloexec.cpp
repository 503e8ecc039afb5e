#include "caf_gossip/net/asio/cloexec.hpp"

#include <sys/socket.h>
#include <unistd.h>

namespace caf_gossip::net {

int open_descriptor(int family, int type, int protocol) {
  return ::socket(family, type | SOCK_CLOEXEC, protocol);
}

int accept_descriptor(int listening) {
  return ::accept4(listening, nullptr, nullptr, SOCK_CLOEXEC);
}

void close_descriptor(int descriptor) {
  ::close(descriptor);
}

} // namespace caf_gossip::net
