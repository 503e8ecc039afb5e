/// Dispatches relay frames: to the relayed connections that end at this node, and to those that it
/// relays for others. It decides who may open one; `connector` decides when.
///
/// Invariants: every hop is a direct connection between members, so a route has one relay; a frame
/// counts only on the hop that its circuit was opened on; nothing that a relay says about the
/// origin has an effect before the end-to-end handshake has confirmed it.
///
/// Thread-safe after `start`. The lock guards the table only, and no other lock is taken under it.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "actors/remoting/links/relayed_stream.hpp"
#include "actors/remoting/relay/relay_circuits.hpp"
#include "actors/remoting/relay/relay_codec.hpp"
#include "actors/remoting/relay/relay_frame.hpp"
#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/net/end_to_end_session.hpp"
#include "caf_gossip/net/letter_stream.hpp"
#include "caf_gossip/net/secret_numbers.hpp"

namespace caf_gossip {

class remoting;
class peer_connection;

class relay_router {
public:
  using link_ptr = std::shared_ptr<peer_connection>;
  using stream_ptr = std::shared_ptr<relayed_stream>;
  /// Delivers a message that has arrived from a member through a relay.
  using receiver = std::function<void(const wire::letter&, const link_ptr&)>;

  /// Relayed connections that end at this node, including attempts.
  static constexpr std::size_t streams_max = 4096;
  /// Unfinished handshakes on one direct connection, so that one relay cannot fill the table.
  static constexpr std::size_t handshakes_per_hop_max = 128;

  /// Returns the address that the member list has for a member. Any thread may call it.
  using address_lookup = std::function<authority(const node_id&)>;

  /// Any thread may call the functions.
  struct setup {
    /// If false, this node refuses all circuits and only replies to heartbeats.
    bool is_enabled = false;
    std::size_t message_bytes_max = 0;
    std::function<member_ref()> self;
    /// The admission check of a direct connection.
    std::function<expected<void>(const net::caller&)> admit;
    /// Asks for a direct connection to a member that another member cannot reach.
    std::function<void(const link_ptr&)> dial;
    /// Reports that a relayed connection has a new state. It may only post a message.
    std::function<void()> on_change;
  };

  explicit relay_router(remoting& wire) : wire_(wire) {}

  /// Call these two before the first connection.
  void use_credentials(net::node_credentials credentials, address_lookup address_of) {
    credentials_ = std::move(credentials);
    address_of_ = std::move(address_of);
  }
  void start(setup cfg) { cfg_ = std::move(cfg); }
  /// Call it after the last connection has closed.
  void stop();

  /// Asks `relay` for a connection to `target`. Does nothing without a direct connection to the
  /// relay, or if the table is full.
  void open(const link_ptr& relay, const link_ptr& target);
  /// Activates a standby stream and gives it to its link. The origin passes the frame to send.
  void attach(const stream_ptr& stream, const relay_frame* commit = nullptr);
  /// Removes a retired or closed stream from its link and from the table.
  void reap(const stream_ptr& stream);

  /// Handles a frame that has arrived on the direct connection `hop` of the link `from`.
  void receive(const wire::letter& msg, const link_ptr& from, const net::letter_stream* hop,
               const receiver& deliver);
  void on_hop_closed(const net::letter_stream* hop);
  /// The member `relay` leaves. The connections through it keep `token` until they have moved.
  void on_relay_leaving(const peer_connection& relay, const std::shared_ptr<void>& token);

  /// False on a client.
  [[nodiscard]] bool is_enabled() const { return cfg_.is_enabled; }
  [[nodiscard]] std::vector<stream_ptr> streams() const;
  /// How many relayed connections have become active at this node.
  [[nodiscard]] std::uint64_t opened() const { return opened_; }
  [[nodiscard]] relay_circuits::statistics circuit_stats() const { return circuits_.stats(); }

private:
  /// The payload of open and offer. The addresses are empty.
  struct route {
    member_ref origin;
    member_ref target;
  };
  using hop_ptr = std::shared_ptr<net::letter_stream>;

  /// A relay handles open, and a target handles offer. The caller sends close after an error.
  [[nodiscard]] bool relay(const wire::letter& msg, const link_ptr& from, const hop_ptr& hop);
  [[nodiscard]] bool handle_offer(const wire::letter& msg, const link_ptr& from,
                                  const hop_ptr& hop);
  /// Handles a frame of a circuit that ends at this node.
  void receive_at_end(const wire::letter& msg, const stream_ptr& stream, const receiver& deliver);
  void admit(relayed_stream& stream, peer_connection& origin);
  void commit(const stream_ptr& stream, const relay_frame& frame);
  [[nodiscard]] std::optional<route> route_in(const wire::letter& msg, const peer_connection& from);
  /// Returns the link to exactly this incarnation, if it understands relay frames.
  [[nodiscard]] link_ptr link_to(const member_ref& member) const;
  /// Returns nothing if a limit is reached or the table has this circuit.
  stream_ptr add(const relay_frame& frame, const hop_ptr& hop, const link_ptr& relay,
                 const link_ptr& peer);
  [[nodiscard]] stream_ptr find(std::uint64_t circuit) const;
  [[nodiscard]] std::size_t payload_bytes(std::uint64_t proposed) const;

  remoting& wire_;
  setup cfg_;
  net::node_credentials credentials_;
  address_lookup address_of_;
  relay_circuits circuits_;
  const net::secret_numbers numbers_;
  std::atomic<std::uint64_t> attempts_{0};
  std::atomic<std::uint64_t> opened_{0};
  mutable std::mutex mutex_;
  std::map<std::uint64_t, stream_ptr> streams_;
};

} // namespace caf_gossip
