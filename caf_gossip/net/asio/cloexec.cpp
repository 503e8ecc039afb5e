#include "caf_gossip/net/asio/cloexec.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include <atomic>

#include "caf_gossip/net/transport.hpp"

namespace caf_gossip::net {

namespace {

std::atomic<std::uint64_t> shortage_count = 0;

int count_shortage(int descriptor) {
  if (descriptor < 0 && (errno == EMFILE || errno == ENFILE))
    ++shortage_count;
  return descriptor;
}

} // namespace

std::uint64_t descriptor_shortages() {
  return shortage_count;
}

int open_descriptor(int family, int type, int protocol) {
  return count_shortage(::socket(family, type | SOCK_CLOEXEC, protocol));
}

int accept_descriptor(int listening) {
  return count_shortage(::accept4(listening, nullptr, nullptr, SOCK_CLOEXEC));
}

void close_descriptor(int descriptor) {
  ::close(descriptor);
}

} // namespace caf_gossip::net
