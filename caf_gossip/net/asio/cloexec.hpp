/// Opens sockets that child processes do not inherit.
///
/// Asio opens and accepts sockets without close-on-exec. A child would keep the node's port and
/// connections open after the node's death. Setting the flag afterwards would race with a `fork` in
/// another thread.
#pragma once

#include <boost/system/error_code.hpp>

#include <cerrno>

namespace caf_gossip::net {

/// These two return a descriptor, or -1 with `errno` set.
[[nodiscard]] int open_descriptor(int family, int type, int protocol);
[[nodiscard]] int accept_descriptor(int listening);
void close_descriptor(int descriptor);

/// Gives `socket` the result of one of the two.
template <class Socket, class Protocol>
[[nodiscard]] boost::system::error_code adopt_descriptor(Socket& socket, const Protocol& protocol,
                                                         int descriptor) {
  if (descriptor < 0)
    return {errno, boost::system::system_category()};
  boost::system::error_code failure;
  socket.assign(protocol, descriptor, failure);
  if (failure)
    close_descriptor(descriptor);
  return failure;
}

/// Replaces `socket.open(protocol)`, for sockets and acceptors.
template <class Socket, class Protocol>
[[nodiscard]] boost::system::error_code open_cloexec(Socket& socket, const Protocol& protocol) {
  return adopt_descriptor(socket, protocol,
                          open_descriptor(protocol.family(), protocol.type(), protocol.protocol()));
}

/// Accepts a connection of a non-blocking listening socket.
template <class Socket, class Protocol>
[[nodiscard]] boost::system::error_code accept_cloexec(int listening, Socket& socket,
                                                       const Protocol& protocol) {
  return adopt_descriptor(socket, protocol, accept_descriptor(listening));
}

} // namespace caf_gossip::net
