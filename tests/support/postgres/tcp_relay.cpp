#include "tests/support/postgres/tcp_relay.hpp"

#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string_view>
#include <utility>

namespace caf_gossip::test {

namespace {

sockaddr_in loopback_address(int port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(static_cast<std::uint16_t>(port));
  return address;
}

} // namespace

int bind_loopback(std::string& port) {
  const int socket = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const int enabled = 1;
  auto address = loopback_address(0);
  socklen_t size = sizeof address;
  if (::setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &enabled, sizeof enabled) != 0
      || ::bind(socket, reinterpret_cast<sockaddr*>(&address), size) != 0
      || ::getsockname(socket, reinterpret_cast<sockaddr*>(&address), &size) != 0)
    throw std::runtime_error{"cannot bind a port of 127.0.0.1"};
  port = std::to_string(ntohs(address.sin_port));
  return socket;
}

tcp_relay::tcp_relay(const std::string& target_port) : listener_(bind_loopback(port_)) {
  ::listen(listener_, 64);
  if (target_port.empty())
    return;
  thread_ = std::thread{[this, target = loopback_address(std::stoi(target_port))] {
    for (int client = 0; (client = ::accept4(listener_, nullptr, nullptr, SOCK_CLOEXEC)) >= 0;) {
      const int server = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
      if (::connect(server, reinterpret_cast<const sockaddr*>(&target), sizeof target) == 0)
        forward(client, server);
      ::close(server);
      ::close(client);
    }
  }};
}

tcp_relay::~tcp_relay() {
  ::shutdown(listener_, SHUT_RDWR);
  if (thread_.joinable())
    thread_.join();
  ::close(listener_);
}

void tcp_relay::forward(int client, int server) {
  std::array<pollfd, 3> sockets{{{client, POLLIN, 0}, {server, POLLIN, 0}, {listener_, 0, 0}}};
  std::array<char, 65536> buffer{};
  bool was_response = false;
  while (::poll(sockets.data(), sockets.size(), -1) > 0 && sockets[2].revents == 0) {
    const bool is_response = sockets[0].revents == 0;
    if (is_response && is_stalled_) {
      sockets[1].fd = -1;
      continue;
    }
    const auto received = ::recv(is_response ? server : client, buffer.data(), buffer.size(), 0);
    if (received <= 0)
      return;
    if (!std::exchange(was_response, is_response) && is_response)
      ++round_trips_;
    const std::string_view bytes{buffer.data(), static_cast<std::size_t>(received)};
    // The server flushes a short response once, after the commit.
    const bool is_write = bytes.find("INSERT 0 1") != std::string_view::npos
                          || bytes.find("UPDATE 1") != std::string_view::npos
                          || bytes.find("group_results") != std::string_view::npos;
    if (is_response && is_write && cuts_ > 0) {
      --cuts_;
      return;
    }
    if (::send(is_response ? client : server, bytes.data(), bytes.size(), MSG_NOSIGNAL) < 0)
      return;
  }
}

} // namespace caf_gossip::test
