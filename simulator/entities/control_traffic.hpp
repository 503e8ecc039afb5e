/// Counts the messages by which simulated hosts place and replicate shards.
#pragma once

#include <cstddef>
#include <cstdint>

namespace caf_gossip::test {

struct control_traffic {
  /// An estimate for the frame, the actor addresses and the headers of TCP and IP.
  static constexpr std::size_t envelope_bytes = 150;

  std::uint64_t messages = 0;
  std::uint64_t bytes = 0;

  void count(std::size_t bundle_bytes) {
    ++messages;
    bytes += envelope_bytes + bundle_bytes;
  }
};

} // namespace caf_gossip::test
