/// What the actors of this node and those of other members send each other.
///
/// Messages travel as letters (letter.hpp) over streams of the cluster's own port. An actor can be
/// reached from another node if this one has given it away (exposed_actors.hpp).
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include <caf/actor_control_block.hpp>
#include <caf/actor_system.hpp>
#include <caf/node_id.hpp>

#include "actors/remoting/delivery/exposed_actors.hpp"
#include "actors/remoting/delivery/inflight_requests.hpp"
#include "actors/remoting/extension/upper_layer.hpp"
#include "actors/remoting/flow/byte_count.hpp"
#include "actors/remoting/links/message_codec.hpp"
#include "actors/remoting/links/message_receiver.hpp"
#include "actors/remoting/links/peer_connection.hpp"
#include "actors/remoting/links/peer_table.hpp"
#include "actors/remoting/links/proxy_table.hpp"
#include "actors/remoting/links/remoting_counters.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/net/letter_stream.hpp"
#include "seam/links/remote_streams.hpp"

namespace caf_gossip {

class relay_router;

/// Owns the parts of remoting, accepts connections, and dispatches what they receive.
///
/// Thread-safe, with no lock of its own. Lock order: CAF's lock of an actor; a proxy's; the proxy
/// table's; `link_updates`' for sending; a peer's; then any one of the leaves, which are the peer
/// table, the exposed actors, the requests and a connection's send queue.
class remoting final : public std::enable_shared_from_this<remoting> {
public:
  /// The number of the actor that answers for a node (`gate_name`), on every node.
  static constexpr std::uint64_t gate_number = 1;
  /// Messages for this number, which no actor gets, are notes (actors/remoting/clients/notes.hpp).
  static constexpr std::uint64_t note_number = 4;
  /// Those for this one say how many messages of this node another one has lost, and why.
  static constexpr std::uint64_t losses_number = 5;

  /// Begins to connect a link, later.
  using connector = std::function<void(const std::shared_ptr<peer_connection>&)>;

  /// Messages for one actor that it has not looked at, and those that wait for one connection, take
  /// at most `waiting_bytes_max`; see `byte_count::has_room`.
  remoting(caf::actor_system& sys, std::shared_ptr<net::letter_network> network,
           message_rules rules, std::size_t waiting_bytes_max, std::size_t clients_max = 0,
           node_id self = {},
           std::size_t message_bytes_max = net::letter_config{}.message_bytes_max);
  ~remoting();

  /// Those that somebody still holds take at most `waiting_bytes_max`.
  using note = std::shared_ptr<const std::vector<std::uint8_t>>;
  using note_reader = std::function<void(const std::shared_ptr<peer_connection>&, const note&)>;

  /// Before `start`: who gets the notes, and who learns that some link has another state. Any
  /// thread calls them.
  void observe(note_reader read, std::function<void()> changed);

  /// Lets others call. `may_come` says why they may not.
  void start(connector connect, std::function<expected<void>(const net::caller&)> may_come);
  /// Ends all connections, which come back if somebody needs them.
  void connect_again();
  /// Does what CAF gives no occasion for: frees the monitors and links of terminated actors. With
  /// CAF 1.x it also connects to the nodes of newly monitored proxies, and frees the messages that
  /// have been read. Returns when to call it again. For one thread.
  [[nodiscard]] time_point poll(time_point now);
  static constexpr std::chrono::seconds poll_interval{1};
  /// Ends all connections, handles and threads.
  void stop();

  /// Returns the link to a member; a new one if there is none.
  std::shared_ptr<peer_connection> peer_of(const caf::node_id& node) {
    return peers_.find_or_create(node);
  }
  /// Nothing if there is none.
  [[nodiscard]] std::shared_ptr<peer_connection> find_peer(const caf::node_id& node) const {
    return peers_.find(node);
  }
  void forget(const peer_connection& peer) { peers_.erase(peer.node(), peer); }
  /// Opens a stream for a link, unless another one is faster. `failed` gets the reason if none
  /// comes about.
  void call(const member_ref& whom, const std::shared_ptr<peer_connection>& link,
            std::function<void(const error&)> failed);
  /// See `letter_network::probe`.
  void probe(const member_ref& member, net::letter_network::probed done) {
    network_->probe(member, std::move(done));
  }

  [[nodiscard]] std::vector<std::shared_ptr<peer_connection>> peers() const { return peers_.all(); }
  void changed() const { changed_(); }

  /// Returns the links to the clients that are connected to this node.
  [[nodiscard]] std::vector<std::shared_ptr<peer_connection>> clients() const;
  [[nodiscard]] bool is_client(const peer_connection& peer) const {
    return peers_.is_client(peer.node(), peer);
  }
  /// Ends the connections of the clients that fulfil this.
  void dismiss_clients(const std::function<bool(const net::caller&)>& is_meant);

  [[nodiscard]] caf::actor_system& system() { return system_; }
  [[nodiscard]] std::size_t waiting_bytes_max() const { return waiting_bytes_max_; }
  /// What waits for the connections to all members.
  [[nodiscard]] const std::shared_ptr<byte_count>& unsent() const { return unsent_; }
  [[nodiscard]] exposed_actors& exposed() { return *exposed_; }
  [[nodiscard]] inflight_requests& requests() { return requests_; }
  [[nodiscard]] proxy_table& proxies() { return proxies_; }
  [[nodiscard]] relay_router& relays() { return *relays_; }
  [[nodiscard]] compat::remote_streams& streams() { return streams_; }
  [[nodiscard]] link_counters& counters() { return counters_; }
  [[nodiscard]] lost_messages& losses() { return lost_; }
  /// A message goes no further: counts it, and tells whoever has to know.
  void give_up(const caf::mailbox_element& what, const caf::error& why);
  void connect(const std::shared_ptr<peer_connection>& link) const;

  [[nodiscard]] const message_rules& rules() const { return rules_; }
  [[nodiscard]] const message_codec& codec() const { return codec_; }
  caf::error encode(const detail::message_content& content, std::vector<char>& bytes) const {
    return codec_.encode(content, bytes);
  }
  [[nodiscard]] caf::expected<caf::message> decode(std::span<const char> bytes) const {
    return codec_.decode(bytes);
  }

  /// Does what a letter says. Returns the reason if it is a message without an answer that is lost.
  caf::error receive(const wire::letter& what, const std::shared_ptr<peer_connection>& from,
                     detail::execution_unit& unit, message_receiver::route_cache& routes);

private:
  /// Called with the lock of the proxy table. Returns null to refuse the proxy.
  caf::strong_actor_ptr make_proxy(const caf::node_id& node, std::uint64_t number);

  [[nodiscard]] expected<void> check_caller(const net::caller& guest) const;
  std::shared_ptr<net::letter_reader> come(const net::caller& guest,
                                           const std::shared_ptr<net::letter_stream>& stream);
  void take_note(const wire::letter& what, const std::shared_ptr<peer_connection>& from);
  void take_losses(const wire::letter& what, peer_connection& peer);

  /// Returns when to call it again.
  time_point sweep_observers(time_point now);
  caf::error reason_in(const wire::letter& end);
  void watch(std::uint64_t whom, const std::shared_ptr<peer_connection>& from);
  void change_link(const wire::letter& what, const caf::node_id& from);

  caf::actor_system& system_;
  const std::shared_ptr<net::letter_network> network_;
  const message_rules rules_;
  const std::size_t waiting_bytes_max_;
  const std::shared_ptr<exposed_actors> exposed_;
  const std::unique_ptr<relay_router> relays_;
  inflight_requests requests_;
  peer_table peers_;
  proxy_table proxies_;
  link_counters counters_;
  lost_messages lost_;
  compat::remote_streams streams_{*this};
  const message_codec codec_;
  const message_receiver receiver_;
  time_point next_poll_{};
  time_point next_sweep_{};
  connector connect_;
  note_reader read_note_ = [](const auto&, const auto&) {};
  std::function<void()> changed_ = [] {};
  const std::shared_ptr<byte_count> note_bytes_ = std::make_shared<byte_count>();
  const std::shared_ptr<byte_count> unsent_ = std::make_shared<byte_count>();
};

} // namespace caf_gossip
