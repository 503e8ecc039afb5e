/// What all sockets of this library share: their clock, the meaning of their errors, how long they
/// believe in a silent host, and one port at several addresses.
#pragma once

#include <boost/system/error_code.hpp>

#include <chrono>
#include <cstdint>
#include <functional>

#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/net/asio/addresses.hpp"

namespace caf_gossip::net {

/// Reads the monotonic clock.
inline time_point now() {
  return std::chrono::steady_clock::now();
}

/// Returns limit_reached for a lack of descriptors, ports or memory here, network_error when this
/// host does not let anything out (a local rule forbids it, the interface is down), and none for
/// what may be the fault of the other side or of the way there, such as a missing route.
[[nodiscard]] errc own_cause(const boost::system::error_code& failure);

/// The code for a message that was not sent.
[[nodiscard]] errc code_of(const boost::system::error_code& failure);

/// The kernel asks an idle connection for the first time after so many seconds of silence.
inline constexpr int silence_until_asked = 60;

/// Lets the kernel end a TCP connection 90 s after the last sign of the other host. Without this it
/// takes more than two hours. Other sockets stay as they are.
void end_when_host_is_lost(int socket);

/// Makes a TCP socket refuse writes while it holds so many bytes that it has not sent yet. Bytes in
/// flight do not count, so this does not limit the throughput.
void limit_unsent_bytes(int socket, int bytes);

/// Has a listening socket a connection to accept?
[[nodiscard]] bool does_anybody_wait(int socket);

/// Opens something at an address and a port, and closes all of it again.
struct port_opener {
  /// Port 0 = any that is free; it gets the one that was taken.
  std::function<boost::system::error_code(const boost::asio::ip::address& at, std::uint16_t& port)>
      open;
  std::function<void()> close_all;
};

/// Opens the same port at each of the addresses, and returns it. Leaves out those that this host
/// does not have: "localhost" usually has one of IPv6, also where there is no IPv6. `where` says
/// which port and who is meant. Errors: network_error; nothing is open then.
[[nodiscard]] expected<std::uint16_t> open_everywhere(const authority& where, const addresses& all,
                                                      const port_opener& opener);

} // namespace caf_gossip::net
