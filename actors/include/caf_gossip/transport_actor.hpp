/// A typed actor that exchanges FlatBuffers frames over Boost.Asio. Its messages stay within one
/// process. Docs: reference/transport-actor.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/fwd.hpp>
#include <caf/type_id.hpp>
#include <caf/typed_actor.hpp>

#include "caf_gossip/actor_handles.hpp"
#include "caf_gossip/any_actor.hpp"
#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/detail/type_ids.hpp"
#include "caf_gossip/messages.hpp"
#include "caf_gossip/net/transport.hpp"
#include "caf_gossip/wire/frame.hpp"

namespace caf_gossip {

/// Encodes and sends a frame. The response comes when the operating system has taken the frame.
/// Errors: send_failed with the target and the reason, limit_reached for a full queue,
/// invalid_argument for a frame that no receiver would decode, and those of `net::delivery_failed`.
struct transmit_frame {
  authority target;
  wire::frame frame;
  channel via = channel::stream;
};

/// Makes a local actor the only subscriber. Errors: invalid_argument.
struct subscribe_frames {
  any_actor subscriber = caf::strong_actor_ptr{};
  /// The frames that the subscriber has been sent and has not handled.
  std::size_t in_flight_max = 64;
};

/// Further frames wait for the next subscriber.
struct unsubscribe_frames {};

/// A request to the subscriber. Its empty response, as from a `void` handler, admits the next
/// frame.
struct frame_received {
  wire::frame frame;
  /// The frames that a full queue has dropped, and that no earlier message has reported.
  std::uint64_t dropped = 0;
};

struct get_transport_counters {};

struct transport_counters {
  net::transport_stats network;
  std::uint64_t frames_handled = 0;
  /// The subscriber has responded with an error or a value, or has terminated.
  std::uint64_t frames_rejected = 0;
  /// Sent to the present subscriber, and not yet handled.
  std::uint64_t frames_in_flight = 0;
};

/// Spawns a transport actor with its own sockets and I/O thread, which needs no cluster module. It
/// closes its port when it is terminated, or when its last handle is gone.
[[nodiscard]] transport_handle spawn_transport(caf::actor_system& sys,
                                               net::transport_config cfg = {});
/// The same on another transport, which has not been started. Returns null for null.
[[nodiscard]] transport_handle spawn_transport_on(caf::actor_system& sys,
                                                  std::shared_ptr<net::transport> network);

} // namespace caf_gossip

CAF_BEGIN_TYPE_ID_BLOCK(caf_gossip_transport, ::caf_gossip::end_type_id - 16)

CAF_ADD_TYPE_ID(caf_gossip_transport, (caf_gossip::transmit_frame))
CAF_ADD_TYPE_ID(caf_gossip_transport, (caf_gossip::subscribe_frames))
CAF_ADD_TYPE_ID(caf_gossip_transport, (caf_gossip::unsubscribe_frames))
CAF_ADD_TYPE_ID(caf_gossip_transport, (caf_gossip::frame_received))
CAF_ADD_TYPE_ID(caf_gossip_transport, (caf_gossip::get_transport_counters))
CAF_ADD_TYPE_ID(caf_gossip_transport, (caf_gossip::transport_counters))

CAF_END_TYPE_ID_BLOCK(caf_gossip_transport)

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::transmit_frame)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::subscribe_frames)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::unsubscribe_frames)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::frame_received)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::get_transport_counters)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::transport_counters)
