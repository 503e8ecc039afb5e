/// Lets the kernel close a TCP connection whose peer acknowledges no data for too long.
///
/// That is `TCP_USER_TIMEOUT`. But this option also replaces the number of keepalive probes, so a
/// single lost probe would close an idle connection. It is therefore set only from a write until
/// all data is acknowledged.
///
/// States: armed (at first) and disarmed. Invariant: armed while written data is unacknowledged.
/// Threads: the owner serializes the calls, and checks only while no write is in progress.
#pragma once

#include <chrono>

namespace caf_gossip::net {

class stall_timeout {
public:
  /// While armed, the owner calls `try_disarm` this often. Keepalive probes start much later.
  static constexpr std::chrono::seconds check_interval{5};

  /// Does not own the socket.
  stall_timeout(int socket, std::chrono::milliseconds limit);

  /// Call this before each write. Returns true if the timeout was disarmed: the checks must resume.
  [[nodiscard]] bool arm();
  /// Returns false, and stays armed, while data is unacknowledged.
  [[nodiscard]] bool try_disarm();

private:
  void set_option(std::chrono::milliseconds limit) const;

  const int socket_;
  const std::chrono::milliseconds limit_;
  bool is_armed_ = true;
};

} // namespace caf_gossip::net
