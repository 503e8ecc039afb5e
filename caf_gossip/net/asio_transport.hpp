/// The transport over TCP and UDP.
///
/// Listens with both on one port. Frames go by datagram when they may and fit, else over one
/// stream per target, which is opened by the first frame and closed when idle. An answer goes
/// back over the stream that its request came on, as long as that is open. One thread does all
/// input and output.
#pragma once

#include <memory>

#include "caf_gossip/net/transport.hpp"

namespace caf_gossip::net {

class certificates;

/// All members may be called from any thread, with two exceptions: `on_arrival` only before
/// `start`, and each inbox is read by one thread at a time.
///
/// Beyond what `transport` promises:
/// * Each frame that was accepted and not written gives one `delivery_failed`. Each request has
///   exactly one outcome: an answer, a failure, or `errc::timeout`.
/// * When a connection attempt fails, all frames that wait for it fail. Frames of the next
///   `backoff_min` (doubled up to `backoff_max`) fail too, without another attempt.
/// * When a peer closes a connection, the frames that wait for it are sent over a new one. They
///   fail if the closed connection has never carried a frame.
/// * Frames by channel::new_stream do not depend on any of that. The side that opened their stream
///   closes it.
/// * Nobody notices a lost datagram, except by the timeout of its request.
/// * A stream is closed when its bytes cannot be followed (wrong magic, too large, newer major
///   version). It stays open when a whole frame has invalid contents.
/// * Host names are looked up in the background, each once for all frames, and their addresses are
///   remembered. `start` waits for at most `connect_timeout` for a name server, and `stop` does not
///   wait for it.
/// * It listens at all addresses of its host name that this host has.
class asio_transport final : public transport {
public:
  explicit asio_transport(transport_config cfg = {});

  ~asio_transport() override;

  asio_transport(const asio_transport&) = delete;
  asio_transport& operator=(const asio_transport&) = delete;

  /// Returns the host as given with the port that was bound.
  expected<authority> start(const authority& where) override;
  bool flush(std::chrono::milliseconds limit) override;
  void stop() override;
  void start_in_background(const authority& where,
                           std::function<void(expected<authority>)> done) override;
  void stop_in_background(std::chrono::milliseconds flush_for, std::function<void()> done) override;
  expected<void> send(outbound what) override;
  void send_confirmed(outbound frame, const send_callback& done) override;
  using transport::poll;
  void watch(std::set<authority> peers) override;
  void use_node_keys(std::shared_ptr<node_keys> keys) override;
  void run_in(std::shared_ptr<loop_runner> thread) override;
  expected<void> reload_keys() override;
  [[nodiscard]] std::uint64_t keys_removed() const override;
  void add_name(const std::string& address, const std::string& name) override;
  std::vector<inbound> poll(inbox whose) override;
  void on_arrival(inbox whose, std::function<void()> wake) override;
  [[nodiscard]] transport_stats stats() const override;

  /// For connections that the library secures outside this transport. Usable after `start`.
  [[nodiscard]] const certificates& tls() const;

private:
  class implementation;

  std::unique_ptr<implementation> implementation_;
};

} // namespace caf_gossip::net
