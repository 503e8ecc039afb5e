/// Sends the remote messages for one peer, and drives its `peer_lifecycle`.
///
/// The first message opens the connection, which all proxies share; until then messages are
/// buffered in order. When the peer is gone, all its proxies terminate and all requests to it fail.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include <caf/actor_control_block.hpp>
#include <caf/fwd.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/node_id.hpp>

#include "actors/remoting/delivery/inflight_requests.hpp"
#include "actors/remoting/delivery/link_updates.hpp"
#include "actors/remoting/flow/byte_count.hpp"
#include "actors/remoting/flow/reconnect_backoff.hpp"
#include "actors/remoting/flow/stuck_detector.hpp"
#include "actors/remoting/links/remoting_counters.hpp"
#include "caf_gossip/actor_directory.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/net/letter_stream.hpp"
#include "caf_gossip/planes/connection_usage.hpp"
#include "caf_gossip/planes/peer_lifecycle.hpp"

namespace caf_gossip {

class remoting;
class remote_proxy;
struct relay_frame;

/// Thread-safe: senders, reader threads and the directory call it. `mutex_` is held only around a
/// decision; serializing, writing and failing requests happen without it.
///
/// Invariant: `streams_` is empty exactly if `lifecycle_` has no connection.
class peer_connection : public std::enable_shared_from_this<peer_connection> {
public:
  /// Proxies of the peer's actors that messages may bring to this node.
  static constexpr std::size_t proxies_max = std::size_t{1} << 18U;
  /// So many proxies need a connection, which reports the exits of their actors.
  static constexpr std::size_t unconnected_proxies_max = 1024;
  /// Drain tokens that are held. Each of the two nodes needs one; more are released at once.
  static constexpr std::size_t drain_tokens_max = 16;
  /// So many buffered messages are flushed before the connections are read again.
  static constexpr std::size_t sent_at_once = 1024;

  peer_connection(std::shared_ptr<remoting> wire, caf::node_id node);

  /// CAF's id of the member.
  [[nodiscard]] const caf::node_id& node() const { return node_; }

  /// The member's id, for error messages. Empty until the first connection attempt.
  [[nodiscard]] node_id peer_id() const;
  void peer_id(const node_id& id);

  [[nodiscard]] peer_counters& counters() { return counters_; }

  /// Returns the one proxy of a remote actor. If the peer is gone, the proxy has terminated.
  caf::strong_actor_ptr proxy_of(std::uint64_t number, const actor_interface& interface);

  /// Transmits or buffers a message. If the peer leaves or is gone before the message is sent,
  /// `router` gets it back and must choose another actor.
  void send(const remote_proxy& target, caf::mailbox_element_ptr message,
            detail::execution_unit* ctx, caf::actor_control_block* router = nullptr);

  /// Connects, because a monitor or link needs the peer's exit signals.
  void demand_connection();
  /// Links or unlinks two actors. It takes no lock of CAF, and sends the update later, but before
  /// the exit signal of `local`.
  void update_link(std::uint64_t remote, caf::strong_actor_ptr local, bool is_linked);

  /// Sends a signal if there is a connection. An exit signal overtakes no message.
  void write(wire::letter signal, std::vector<char> content = {});
  /// The same for a client sync message (actors/remoting/clients/notes.hpp). It arrives, or the
  /// connection closes.
  void write_note(std::span<const std::uint8_t> note);
  /// Fails a request of a remote actor.
  void write_failure(std::uint64_t requester, caf::message_id response, const caf::error& reason);
  /// Reports to the peer that so many of its one-way messages were not delivered.
  void write_losses(std::uint64_t count, const caf::error& reason);

  // -- events of the lifecycle --------------------------------------------------------------------

  /// Both nodes may open a connection at the same time; this node writes to the first.
  void on_connected(const std::shared_ptr<net::letter_stream>& stream);
  /// This connection has broken, or any if it is null. All connections close, and the requests in
  /// flight fail. The next message connects again. A client is gone, because it cannot be dialed.
  void on_connection_lost(const net::letter_stream* broken = nullptr);
  /// Removes a relayed stream that has handed its traffic over to `successor`. No request fails.
  /// Returns false, and changes nothing, while buffered messages are still being sent.
  [[nodiscard]] bool retire(const net::letter_stream& stream, const net::letter_stream& successor);
  /// Closes the connection if the peer's signing key is no longer trusted.
  void drop_untrusted();
  /// The connection attempt has failed, and so do the buffered messages. The next one tries again.
  void on_connect_failed(const caf::error& reason);
  /// One of the two nodes leaves. Sends no new requests, and holds `token` until the requests in
  /// flight have completed.
  void drain(std::shared_ptr<void> token);
  /// A remote actor has terminated.
  void on_exit(std::uint64_t number, const caf::error& reason);
  /// Gossip reports that a remote actor has terminated. With a connection this only records
  /// `reason`, because the exit signal arrives in order, behind the actor's last messages.
  void on_exit_via_gossip(std::uint64_t number, const caf::error& reason);
  /// An actor is no longer published. Returns its buffered messages to their routers.
  void withdrawn(std::uint64_t target);
  /// Closes the connections, and refuses later ones. All messages fail with `reason`.
  void block(const caf::error& reason);
  /// The peer is gone.
  void close();

  /// A request has got its response, or has failed.
  void on_request_completed(const inflight_requests::request& request);
  /// `requester` no longer waits for responses of `target`.
  void abandon(const caf::actor_control_block* requester, std::uint64_t target);

  /// Each proxy counts itself.
  void add_proxy();
  void remove_proxy() { --proxies_; }
  [[nodiscard]] bool has_room_for_proxy() const { return proxies_ < proxies_max; }

  /// Is there a connection, or a buffered message?
  [[nodiscard]] bool is_in_use() const;
  /// Has any proxy monitors or links, or is a link yet to be sent?
  [[nodiscard]] bool is_monitored() const;
  /// Has an actor ever sent a message to the peer?
  [[nodiscard]] bool has_sent() const;
  /// The earliest time for the next connection attempt.
  [[nodiscard]] time_point paused_until() const;
  [[nodiscard]] bool is_connecting() const;
  [[nodiscard]] bool is_connected() const;
  [[nodiscard]] bool is_blocked() const;
  /// Returns no error unless it is blocked.
  [[nodiscard]] caf::error block_reason() const;
  [[nodiscard]] bool is_draining() const;
  /// Counts the requests that `drain` waits for.
  [[nodiscard]] std::size_t requests_in_flight() const { return in_flight_; }
  /// Returns the stream that this node writes to, or nothing.
  [[nodiscard]] std::shared_ptr<net::letter_stream> first_stream() const;
  [[nodiscard]] std::vector<std::shared_ptr<net::letter_stream>> streams() const;
  /// Returns the first stream that is not relayed, or the direct stream `wanted`; else nothing.
  [[nodiscard]] std::shared_ptr<net::letter_stream>
  direct_stream(const net::letter_stream* wanted = nullptr) const;

  // -- for relaying (relay/) ----------------------------------------------------------------------

  /// The member's gate has arrived, so it understands relay frames, pings, and the handshake that
  /// closes an idle connection. That stays true while the member leaves.
  void enable_relaying(const member_ref& member);
  /// Returns the member if it understands relay frames. No other node may be sent any.
  [[nodiscard]] std::optional<member_ref> relay_identity() const;
  /// `silent_ticks` counts the calls of `count_silence` since bytes last arrived on a direct
  /// stream, as long as the peer owes a heartbeat or a pong.
  void on_bytes_received(const net::letter_stream* stream);
  void count_silence();
  /// Something other than heartbeats travels on the connection, or is about to.
  void on_use() { is_used_.store(true, std::memory_order_relaxed); }
  /// Counts the silence, and starts to close an idle connection. `is_host`: this node hosts
  /// entities.
  void tick(bool is_host);
  /// If so, `defer_ping` may replace `tick`.
  [[nodiscard]] bool needs_first_ping();
  void defer_ping() { silent_ticks_ = 1; }
  [[nodiscard]] bool is_stalled() const { return silent_ticks_ > 0 && in_flight_ > 0; }
  /// Sends a heartbeat or a ping on each stream that needs one.
  void send_heartbeats();
  /// Handles a frame without a circuit. `from` is a direct or a relayed stream.
  void on_connection_frame(const relay_frame& frame, net::letter_stream& from);
  [[nodiscard]] unsigned silent_ticks() const { return silent_ticks_; }
  /// A client shows that by its first ping.
  [[nodiscard]] bool understands_pings() const;
  /// Calls `access` under the lock.
  template <class Access>
  auto with_stuck_detector(const Access& access) {
    const std::lock_guard guard{mutex_};
    return access(stuck_);
  }

private:
  struct buffered_message {
    std::uint64_t target = 0;
    caf::mailbox_element_ptr message;
    caf::strong_actor_ptr router;
    counted_bytes size;
    /// Stands in place of a message, for an action that must not overtake the buffer.
    std::function<void()> deferred = nullptr;
  };
  using idle_stage = detail::connection_usage::stage;
  using lifecycle = peer_lifecycle<buffered_message>;

  void buffer_or_send(const remote_proxy& target, caf::mailbox_element_ptr message,
                      detail::execution_unit* ctx, caf::actor_control_block* router);
  /// Carries out any decision but `buffer`, and releases the lock under which it was made.
  void carry_out(std::unique_lock<std::mutex>& guard, send_decision decision, std::uint64_t target,
                 caf::mailbox_element_ptr message, detail::execution_unit* ctx,
                 caf::actor_control_block* router);
  /// `stream` is that of the decision: on a later one, the message would be out of order.
  void transmit(std::uint64_t target, const caf::mailbox_element& message,
                detail::execution_unit* ctx, const std::shared_ptr<net::letter_stream>& stream);
  void count_sent(std::size_t content_bytes);
  /// Returns the id that the message travels with.
  expected<caf::message_id> track_request(std::uint64_t target,
                                          const caf::mailbox_element& message);
  /// `stream` has become the first one. Sends the buffer, and renews monitors and links.
  void start_sending(const std::shared_ptr<net::letter_stream>& stream);
  void flush_buffer(const std::shared_ptr<net::letter_stream>& stream);
  /// Returns whether `action` waits for a flush. The caller holds the lock.
  bool defer(std::function<void()> action);
  void send_link_updates(net::letter_stream& stream);

  void give_up(std::uint64_t target, const caf::mailbox_element& message, const caf::error& reason);
  /// Also fails the peer's request if the message is its response.
  void reject(std::uint64_t target, const caf::mailbox_element& message, const caf::error& reason);
  void reject(const lifecycle::entries& messages, const caf::error& reason);
  void requeue(std::uint64_t target, caf::mailbox_element_ptr message,
               const caf::strong_actor_ptr& router);
  void requeue(lifecycle::entries messages);
  void fail(const std::vector<inflight_requests::request>& requests, const caf::error& reason);

  /// Keeps `token` until no request is in flight.
  void hold_until_drained(std::shared_ptr<void> token);
  void release_if_drained();
  /// After a connection loss. Returns whether any proxy remains.
  bool release_unused_proxies();

  // The caller of these three holds the lock, which `close_idle` releases.
  /// Returns `usage_`, after it has learned of all calls of `on_use`.
  detail::connection_usage& usage();
  [[nodiscard]] bool pause_if_unused();
  void close_idle(std::unique_lock<std::mutex>& guard);

  const std::shared_ptr<remoting> wire_;
  const caf::node_id node_;
  const std::shared_ptr<byte_count> buffered_bytes_;
  link_updates link_updates_{proxies_max};
  std::atomic<unsigned> silent_ticks_{0};
  std::atomic<bool> is_used_{false};
  /// True at least while `stuck_` awaits bytes. It saves the readers the lock.
  std::atomic<bool> awaits_bytes_{false};
  std::atomic<std::uint64_t> transmissions_ended_{0};
  std::atomic<std::size_t> in_flight_{0};
  std::atomic<std::size_t> proxies_{0};
  peer_counters counters_;

  mutable std::mutex mutex_;
  lifecycle lifecycle_;
  detail::connection_usage usage_;
  detail::stuck_detector stuck_;
  bool may_idle_ = false;
  /// A sender transmits without the lock, and may be preempted for any time.
  std::uint64_t transmissions_begun_ = 0;
  node_id peer_id_;
  bool has_sent_ = false;
  caf::error block_reason_;
  std::vector<std::shared_ptr<net::letter_stream>> streams_;
  /// Opened during the current close handshake. They stay open, because the peer may use them.
  std::set<const net::letter_stream*> late_streams_;
  std::optional<member_ref> relay_identity_;
  /// Both nodes may leave at once.
  std::vector<std::shared_ptr<void>> drain_tokens_;
  detail::reconnect_backoff backoff_;
};

} // namespace caf_gossip
