/// One run of the network: the sockets on one port, and the peers.
#pragma once

#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include <array>
#include <memory>
#include <optional>
#include <span>
#include <thread>

#include "caf_gossip/base/random.hpp"
#include "caf_gossip/net/asio/bound_port.hpp"
#include "caf_gossip/net/asio/connection_table.hpp"
#include "caf_gossip/net/asio/host_names.hpp"
#include "caf_gossip/net/asio/peer_table.hpp"
#include "caf_gossip/net/asio/port_guard.hpp"
#include "caf_gossip/net/keys/node_keys.hpp"
#include "caf_gossip/net/keys/sealer.hpp"
#include "caf_gossip/net/queues/counters.hpp"
#include "caf_gossip/net/queues/identity.hpp"
#include "caf_gossip/net/queues/inbound_queue.hpp"
#include "caf_gossip/net/queues/queue_accounting.hpp"

namespace caf_gossip::net {

/// What outlives a run: settings, numbers, keys and both queues.
struct lasting_parts {
  explicit lasting_parts(transport_config settings)
      : cfg(std::move(settings)),
        name(cfg.cluster_name),
        seals(cfg.keyring_file),
        proofs(cfg.certificates),
        incoming(cfg.inbound_frames_max, cfg.inbound_bytes_max),
        outgoing(cfg, numbers) {}

  const transport_config cfg;
  counters numbers;
  identity name;
  /// May be null.
  std::shared_ptr<node_keys> members;
  sealer seals;
  certificates proofs;
  inbound_queue incoming;
  outbox outgoing;
};

/// All private functions run on one thread. An engine is started and stopped once.
class engine final : stream_listener, datagram_listener, peer_host, event_loop {
public:
  explicit engine(lasting_parts& parts);

  ~engine() override;

  /// Binds TCP and UDP to one port, starts to work and opens the outbox. Without a `thread` it
  /// starts its own.
  expected<authority> start(const authority& where, loop_runner* thread);

  /// Closes the outbox and everything else, and returns when no thread works on it any more.
  void stop();

private:
  // -- start and stop ---------------------------------------------------------------------------

  expected<std::uint16_t> bind(const authority& where);
  expected<void> begin(loop_runner* thread);
  bool run_until(time_point when) override;
  void wake() override;
  void close_all();

  // -- outgoing ---------------------------------------------------------------------------------

  void drain_outbox();
  void dispatch(queued_frame what, time_point now);

  // -- incoming ---------------------------------------------------------------------------------

  /// Do datagrams prove who has sent them, as far as anything has to?
  [[nodiscard]] bool trusts_datagrams() const {
    return parts_.seals.is_on() || !parts_.proofs.are_used();
  }
  /// Decodes a frame and puts it into its inbox, or refuses it. `from` is null for a datagram.
  void receive(std::span<const std::uint8_t> data, stream_connection* from,
               const boost::asio::ip::address& source);
  void on_not_opened(sealer::refusal why, stream_connection* from);
  bool is_genuine(const sealer::opened& data, wire::frame* what, stream_connection* from);
  void refuse(const wire::frame& what, stream_connection* from);
  void refuse_host(const wire::frame& what, stream_connection& from);
  void refuse_user(const wire::frame& request, stream_connection& from);
  /// They have sent bytes with a newer major version.
  void refuse_version(stream_connection* from);
  /// Both sides have agreed to use the stream for actors.
  void give_to_actors(stream_connection& which, std::uint64_t correlation);
  void remember_route(const wire::frame& what, const stream_connection& from);
  void arm_request_timer();

  // -- stream_listener --------------------------------------------------------------------------

  bool on_bytes(stream_connection& from, std::size_t bytes) override {
    return connections_.may_bring(from, bytes);
  }
  void on_frame(stream_connection& from, std::span<const std::uint8_t> data) override;
  void on_broken(stream_connection& from, wire::decode_error why) override;
  void on_untrusted(stream_connection&) override { ++parts_.numbers[&transport_stats::wrong_key]; }
  void on_held(stream_connection& by, std::size_t bytes) override { connections_.holds(by, bytes); }
  void on_written(stream_connection& to, const queued_frame& what) override;
  void on_closed(stream_connection& which, const std::string& reason, bool timed_out,
                 std::deque<queued_frame> unsent) override;
  std::span<std::uint8_t> scratch() override { return scratch_; }

  // -- datagram_listener ------------------------------------------------------------------------

  bool may_receive(const port_guard::udp::endpoint& local,
                   const port_guard::udp::endpoint& source) override {
    return guard_.may_receive(local, source);
  }
  bool may_send(const port_guard::udp::endpoint& local,
                const port_guard::udp::endpoint& destination) override {
    return guard_.may_send(local, destination);
  }
  void on_datagram(std::span<const std::uint8_t> data,
                   const boost::asio::ip::udp::endpoint& from) override;
  void on_datagram_written(const queued_frame& what) override;
  void on_failed(const queued_frame& what, const error& why) override;

  // -- peer_host --------------------------------------------------------------------------------

  boost::asio::io_context& io() override { return io_; }
  const transport_config& cfg() const override { return parts_.cfg; }
  host_names& names() override { return names_; }
  random_source& random() override { return random_; }
  expected<void> check_server(const boost::asio::ip::tcp::socket& connected) override {
    return guard_.check_server(connected);
  }
  std::shared_ptr<stream_connection> adopt(boost::asio::ip::tcp::socket connected,
                                           const authority& target) override {
    return connections_.opened(std::move(connected), target);
  }
  bool send_datagram(queued_frame& what, const boost::asio::ip::address& to) override {
    return port_.send_datagram(what, to);
  }
  void on_turn_done() override;

  lasting_parts& parts_;
  random_source random_;
  // Before everything that has handlers in it, so that it is destroyed after them.
  boost::asio::io_context io_{1};
  queue_accounting accounting_;
  reply_routes routes_;
  stranger_limit strangers_;
  port_guard guard_;
  connection_table connections_;
  bound_port port_;
  host_names names_;
  peer_table peers_;
  boost::asio::steady_timer request_timer_;
  time_point request_timer_armed_ = never;
  bool stopping_ = false;
  /// Null when it does not run, or when `own_thread_` does the work.
  loop_runner* thread_ = nullptr;
  std::array<std::uint8_t, 65536> scratch_;
  std::thread own_thread_;
};

} // namespace caf_gossip::net
