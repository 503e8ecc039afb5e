/// The connections that this node relays for other members.
///
/// A relay has no queue of its own: it copies each frame into the send queue of the next hop, where
/// it counts against `gossip.network-bytes-max`. Invariant: in each direction a circuit has at most
/// one window of unacknowledged data, and a handshake of limited size. A circuit that exceeds
/// either, or whose frame the next hop refuses, is closed on both hops.
///
/// Thread-safe. Lock order: this table, then a direct connection.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <span>

#include "actors/remoting/relay/relay_frame.hpp"
#include "caf_gossip/net/letter_stream.hpp"

namespace caf_gossip {

class relay_circuits {
public:
  /// Enough for the only bridge between two groups of 32 members.
  static constexpr std::size_t circuits_max = 1024;

  struct statistics {
    std::uint64_t circuits = 0;
    std::uint64_t forwarded_bytes = 0;
    std::uint64_t unacknowledged_bytes = 0;
  };

  /// Adds a circuit and sends `offer` to the target. Returns false if the table is full, the number
  /// is in use, or the connection to the target refuses the frame.
  [[nodiscard]] bool open(const relay_frame& offer, std::span<const std::uint8_t> payload,
                          std::shared_ptr<net::letter_stream> origin,
                          std::shared_ptr<net::letter_stream> target);
  /// Returns false if the frame belongs to no circuit on the connection `from`.
  bool forward(const relay_frame& frame, std::span<const std::uint8_t> payload,
               const net::letter_stream* from);
  /// Closes all circuits that use this connection.
  void close_all(const net::letter_stream* hop);
  void clear();

  [[nodiscard]] statistics stats() const;

private:
  struct circuit {
    std::array<std::shared_ptr<net::letter_stream>, 2> hops;
    std::size_t window_bytes = 0;
    /// By the hop that the payload came from.
    std::array<std::size_t, 2> unacknowledged_bytes{};
    std::array<std::size_t, 2> handshake_bytes{};

    /// Counts a payload from the hop `in`. Returns false if it exceeds a limit.
    [[nodiscard]] bool admit(relay_frame_type type, std::size_t size, std::size_t in);
  };

  static void send_close(std::uint64_t number, const circuit& entry);

  mutable std::mutex mutex_;
  std::map<std::uint64_t, circuit> circuits_;
  std::uint64_t forwarded_bytes_ = 0;
};

} // namespace caf_gossip
