/// The frames of relayed connections (docs/internals/wire-format.md, "Relayed connections").
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/net/end_to_end_session.hpp"
#include "caf_gossip/net/letter_stream.hpp"
#include "caf_gossip/wire/letter.hpp"

namespace caf_gossip {

/// Messages for this target number, which no actor has, are relay frames.
inline constexpr std::uint64_t relay_target = 6;

/// The limits of the payload size that the three nodes of a relayed connection agree on. The upper
/// one is the longest content that a direct connection sends in one piece, and so in order.
inline constexpr std::size_t relay_payload_bytes_min = 1024;
inline constexpr std::size_t relay_payload_bytes_max = std::size_t{64} << 10U;
/// A sender may have this many full payloads unacknowledged: at most 1 MiB.
inline constexpr std::size_t relay_window_payloads = 16;
/// Each payload after the handshake ends with an authentication tag, which counts for its size.
inline constexpr std::size_t relay_tag_bytes = net::end_to_end_session::tag_bytes;

enum class relay_frame_type : std::uint8_t {
  /// With circuit 0 it belongs to the direct connection. Value: 1 in a reply; to a client, the
  /// ticks for which it has been silent; else 0.
  heartbeat = 0,
  /// Origin to relay, and relay to target. Value: the proposed payload size.
  open = 1,
  offer = 2,
  /// Target to origin, after the handshake. Value: the agreed payload size.
  accept = 3,
  /// The origin starts to use the circuit. Value: a circuit that the origin has lost, or 0.
  commit = 4,
  /// The same, after the origin has closed a silent direct connection.
  fail_over = 5,
  data = 6,
  /// Value: the number of payload bytes that the receiver has consumed since the last credit.
  credit = 7,
  /// No data follows: the sender continues on another connection once `drained` arrives.
  drain = 8,
  drained = 9,
  /// Value: the `errc` with which the target refuses an offer, else 0.
  close = 10,
  /// The next bytes of the end-to-end handshake, at most `relay_payload_bytes_min`.
  handshake = 11,
  /// These belong to a connection between nodes with `compact_messages`, and have circuit 0
  /// (`connection_usage`). A relayed connection carries them as messages in its data. Value of the
  /// first two: the number of the ping.
  ping = 12,
  pong = 13,
  close_request = 14,
  close_accept = 15,
  close_refuse = 16,
};

/// The header of a frame. It travels in fields of `wire::letter`, so a payload needs no extra room.
struct relay_frame {
  relay_frame_type type = relay_frame_type::heartbeat;
  /// A random number that the origin chooses. It is the same on both hops.
  std::uint64_t circuit = 0;
  std::uint64_t value = 0;
};

[[nodiscard]] inline bool is_relay_frame(const wire::letter& msg) {
  return msg.target == relay_target && msg.kind == wire::letter_kind::message;
}

[[nodiscard]] inline relay_frame relay_frame_of(const wire::letter& msg) {
  return {static_cast<relay_frame_type>(msg.reason), msg.message_id, msg.category};
}

/// Queues a frame on a connection, with the result of `letter_stream::send`. A full
/// connection refuses its own heartbeats, requests for a circuit, and data unless `is_urgent`.
/// Every other frame arrives, or the connection closes.
inline expected<bool> queue_frame(net::letter_stream& hop, const relay_frame& frame,
                                  std::vector<char>& payload, bool is_urgent = false) {
  wire::letter msg{wire::letter_kind::message, relay_target};
  msg.reason = static_cast<std::uint8_t>(frame.type);
  msg.message_id = frame.circuit;
  msg.category = frame.value;
  msg.is_last = frame.circuit == 0 && frame.type >= relay_frame_type::close_request;
  msg.is_notice =
      is_urgent || msg.is_last
      || (frame.circuit != 0 && frame.type != relay_frame_type::data
          && frame.type != relay_frame_type::open && frame.type != relay_frame_type::offer);
  return hop.send(msg, payload);
}

/// Queues and flushes a frame. Returns whether the connection took it.
inline bool send_frame(net::letter_stream& hop, const relay_frame& frame,
                       std::vector<char> payload = {}) {
  const auto needs_flush = queue_frame(hop, frame, payload);
  if (needs_flush.value_or(false))
    hop.flush();
  return needs_flush.has_value();
}

} // namespace caf_gossip
