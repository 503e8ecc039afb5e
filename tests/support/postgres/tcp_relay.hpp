/// Network faults between a test and its own server on loopback.
#pragma once

#include <atomic>
#include <string>
#include <thread>

namespace caf_gossip::test {

/// Returns a TCP socket that is bound to a free port of 127.0.0.1, and sets `port`. Until it
/// listens, a server with `SO_REUSEADDR` can use the port, and the kernel gives it to nobody else.
int bind_loopback(std::string& port);

/// Forwards one connection at a time to a port of 127.0.0.1. Thread-safe.
class tcp_relay {
public:
  /// With an empty `target_port` the relay is a black hole: clients connect and get no response.
  explicit tcp_relay(const std::string& target_port);
  tcp_relay(const tcp_relay&) = delete;
  tcp_relay& operator=(const tcp_relay&) = delete;
  ~tcp_relay();

  [[nodiscard]] const std::string& port() const { return port_; }

  /// Closes the connection in place of the next `count` responses to a write.
  void cut_after_commits(int count) { cuts_ = count; }

  /// Stops reading from the server, as a frozen client does.
  void stall_responses() { is_stalled_ = true; }

  /// How often the server has begun a response.
  [[nodiscard]] int round_trips() const { return round_trips_; }

private:
  void forward(int client, int server);

  std::string port_;
  int listener_;
  std::atomic<int> cuts_ = 0;
  std::atomic<bool> is_stalled_ = false;
  std::atomic<int> round_trips_ = 0;
  std::thread thread_;
};

} // namespace caf_gossip::test
