/// Counts the messages by which simulated hosts place and replicate shards.
#pragma once

#include <cstddef>
#include <cstdint>

#include "caf_gossip/entities/shard_message.hpp"

namespace caf_gossip::test {

/// The size of a message as CAF serializes it, without the envelope.
[[nodiscard]] std::size_t serialized_size(const shard_message& message);

struct control_traffic {
  /// An estimate for the frame, the actor addresses, the type names and the `control_header`.
  static constexpr std::size_t envelope_bytes = 150;

  std::uint64_t messages = 0;
  std::uint64_t bytes = 0;

  void count(const shard_message& message) {
    ++messages;
    bytes += envelope_bytes + serialized_size(message);
  }
};

} // namespace caf_gossip::test
