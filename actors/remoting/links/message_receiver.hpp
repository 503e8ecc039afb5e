/// Delivers received messages to local actors, and responses to their requesters.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include <caf/actor_control_block.hpp>
#include <caf/error.hpp>
#include <caf/expected.hpp>
#include <caf/fwd.hpp>
#include <caf/message.hpp>
#include <caf/message_id.hpp>
#include <caf/node_id.hpp>

#include "actors/remoting/delivery/exposed_actors.hpp"
#include "actors/remoting/delivery/inflight_requests.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/wire/letter.hpp"
#include "seam/links/remote_streams.hpp"

namespace caf_gossip {

class lost_messages;
class peer_connection;
class message_codec;
class peer_table;
class proxy_table;
struct link_counters;

/// Immutable, so any reader thread may use it. The caller holds no lock.
///
/// Invariant: a request that is not delivered gets an error response, and a one-way message that is
/// not delivered is counted and reported.
class message_receiver {
public:
  struct dependencies {
    exposed_actors& exposed;
    inflight_requests& requests;
    proxy_table& proxies;
    peer_table& peers;
    const message_codec& codec;
    link_counters& counters;
    lost_messages& losses;
    compat::remote_streams& streams;
  };

  /// The sender and the receiver of the previous message on a connection. It keeps them alive, so
  /// the reader thread clears it after each read.
  struct route_cache {
    caf::strong_actor_ptr sender;
    std::uint64_t target_number = 0;
    exposed_actors::found target;
  };

  /// Unread messages of one actor take at most `mailbox_bytes_max`; see `byte_count::has_room`.
  message_receiver(dependencies node, std::size_t mailbox_bytes_max)
      : node_(node), mailbox_bytes_max_(mailbox_bytes_max) {}

  /// Returns the reason if a one-way message is lost.
  caf::error deliver(const wire::letter& envelope, peer_connection& peer,
                     detail::execution_unit& unit, route_cache& cache) const;

private:
  struct route {
    caf::message_id id;
    caf::strong_actor_ptr sender{};
    /// The cache or `request` keeps both alive.
    struct {
      caf::actor_control_block* who = nullptr;
      compat::unread_messages* waiting = nullptr;
    } target{};
    /// The request of this node that the message belongs to.
    std::optional<inflight_requests::request> request{};
    /// The sender's node, if the sender got no proxy.
    std::optional<caf::node_id> node_without_proxy{};
  };

  /// Fills an empty `path`. Returns false for a response to no request.
  [[nodiscard]] bool find_route(const wire::letter& envelope, const caf::node_id& peer,
                                route_cache& cache, route& path) const;
  [[nodiscard]] std::optional<inflight_requests::request>
  claim_request(caf::message_id number) const;
  [[nodiscard]] caf::expected<caf::message> read(const wire::letter& envelope, const route& path,
                                                 const peer_connection& peer) const;

  const dependencies node_;
  const std::size_t mailbox_bytes_max_;
};

} // namespace caf_gossip
