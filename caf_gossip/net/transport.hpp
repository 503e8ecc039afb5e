/// The network as the rest of the library sees it: send frames, and poll what has arrived.
///
/// `send` and `poll` never block, and nothing calls back with data. Both directions are bounded.
/// What does not fit is refused or dropped, and counted.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/wire/codec.hpp"
#include "caf_gossip/wire/frame.hpp"

namespace caf_gossip::net {

/// Who polls what has arrived. Each inbox has its own queue, so that each reader gets its frames
/// straight from the I/O thread.
enum class inbox : std::uint8_t {
  /// The membership protocol. It also gets whatever belongs to an inbox that nobody reads.
  membership = 0,
  /// The key/value plane.
  state = 1,
  /// Answers to requests that neither of the two has sent.
  requests = 2,
  /// Whoever opens streams for actors. Without a reader this node accepts none.
  links = 3,
  /// The replicated tables.
  tables = 4,
};

inline constexpr std::size_t inbox_count = 5;

/// A frame with its target.
struct outbound {
  authority target;
  wire::frame message;
  channel via = channel::datagram;
  /// The frame is a request. The transport reports `errc::timeout` as a delivery_failed when no
  /// frame with the same correlation id arrives within the request timeout. The correlation id must
  /// not be 0.
  bool expects_reply = false;
  /// Where the answer to a request arrives, or its failure.
  inbox reply_to = inbox::membership;
  /// Who is meant; empty if that is unknown. See `transport::use_node_keys`.
  node_id receiver{};
};

/// Reports a frame that `send` has accepted and that failed later.
struct delivery_failed {
  authority target;
  /// The correlation id of the outbound; 0 when it had none.
  std::uint64_t correlation = 0;
  /// The text names the target. The code is one of these:
  /// * timeout: no answer to a request in time;
  /// * limit_reached or network_error: the cause is this host, whatever the target is;
  /// * connection_refused, for channel::new_stream only: the target refuses connections;
  /// * unreachable, for channel::new_stream only: no connection within the probe timeout;
  /// * send_failed: everything else (refused, reset, unresolvable, ...).
  error reason;

  friend bool operator==(const delivery_failed&, const delivery_failed&) = default;
};

/// Reports received frames that had no room since the last `poll`, because this process does not
/// read fast enough.
struct frames_dropped {
  std::size_t count = 0;

  friend bool operator==(const frames_dropped&, const frames_dropped&) = default;
};

/// The stream to a watched peer has ended (`transport::watch`). Its process may have died.
struct stream_ended {
  authority target;

  friend bool operator==(const stream_ended&, const stream_ended&) = default;
};

class tls_session;

/// A socket that nobody else uses any more, with its TLS session if it has one.
class released_socket {
public:
  explicit released_socket(int descriptor);
  released_socket(int descriptor, std::unique_ptr<tls_session> tls);
  ~released_socket();
  released_socket(const released_socket&) = delete;
  released_socket& operator=(const released_socket&) = delete;

  /// The caller has to close it.
  [[nodiscard]] int take() { return std::exchange(descriptor_, -1); }
  [[nodiscard]] std::unique_ptr<tls_session> take_tls();

private:
  int descriptor_;
  std::unique_ptr<tls_session> tls_;
};

/// Both sides have agreed by `link_hello` to use a stream for actors. Comes after the answer.
struct link_opened {
  /// Of their frames.
  std::uint64_t correlation = 0;
  /// The other side has called.
  bool is_accepted = false;
  std::shared_ptr<released_socket> socket;

  friend bool operator==(const link_opened&, const link_opened&) = default;
};

/// What `poll` returns. The frames of one sender keep their order.
using inbound =
    std::variant<wire::frame, delivery_failed, frames_dropped, stream_ended, link_opened>;

/// Counters since construction; they only grow.
struct transport_stats {
  std::uint64_t frames_sent = 0;
  std::uint64_t bytes_sent = 0;
  std::uint64_t frames_received = 0;
  std::uint64_t bytes_received = 0;
  /// Frames not accepted by `decode`, by cause.
  std::array<std::uint64_t, wire::decode_error_count> decode_errors{};
  /// Well-formed frames of another cluster.
  std::uint64_t wrong_cluster = 0;
  /// Frames that no key of this cluster fits: strangers made them, or somebody changed them. Also
  /// frames that their sender has not sent, or not to this node, and connections without a
  /// certificate that counts.
  std::uint64_t wrong_key = 0;
  /// Frames with the right key that have come before.
  std::uint64_t repeated = 0;
  /// Sends refused at once: queue full, frame too large, target malformed, stopped.
  std::uint64_t sends_refused = 0;
  /// Deliveries that failed later.
  std::uint64_t deliveries_failed = 0;
  /// Received frames dropped because the inbound queue was full, of frames or of bytes.
  std::uint64_t inbound_dropped = 0;
  /// Connections refused or closed because a bound was reached.
  std::uint64_t connections_refused = 0;
  /// Datagrams and connections of addresses that have sent more than
  /// `stranger_bytes_per_second_max` without a valid frame.
  std::uint64_t strangers_refused = 0;
  /// Connections closed for a half frame or for silence.
  std::uint64_t connections_timed_out = 0;
  /// Datagrams among the frames sent and received.
  std::uint64_t datagrams_sent = 0;
  std::uint64_t datagrams_received = 0;
  /// Connections opened to others and accepted from others.
  std::uint64_t connections_opened = 0;
  std::uint64_t connections_accepted = 0;
  /// Refusals sent to other clusters and newer protocols; fewer than those seen, see
  /// `rejects_per_second_max`.
  std::uint64_t rejects_sent = 0;
  /// Frames not yet sent, requests not yet answered and frames not yet polled when `stop` came.
  std::uint64_t discarded_at_stop = 0;
  /// Connections open now (a gauge).
  std::uint64_t connections_open = 0;
  /// Sends by channel::new_stream among `sends_refused` because `probes_max` were under way.
  std::uint64_t probes_refused = 0;
  /// Look-ups of host names that were begun, and those refused because of `host_names_max`.
  std::uint64_t lookups = 0;
  std::uint64_t lookups_refused = 0;
  /// Without keys: connections and datagrams from or to the sockets of other users.
  std::uint64_t other_users_refused = 0;

  friend bool operator==(const transport_stats&, const transport_stats&) = default;
};

/// The files with which a node proves who it is by TLS 1.3, in PEM format.
struct certificate_files {
  /// The certificate of this node, followed by those between it and its authority. It names the
  /// hosts that the node speaks for.
  std::string own;
  /// Its private key, without a password.
  std::string key;
  /// The certificates of the authorities whose word counts.
  std::string authorities;

  /// Whoever names one file wants TLS, and needs all of them.
  [[nodiscard]] bool any() const { return !own.empty() || !key.empty() || !authorities.empty(); }
};

/// Returns the addresses of a host name as numbers. May block, and is called by threads that may
/// outlive the transport. Errors: network_error.
using host_lookup = std::function<expected<std::vector<std::string>>(const std::string& host)>;

/// Limits and deadlines of a transport.
struct transport_config {
  /// Frames of other clusters are answered with a reject and counted.
  std::string cluster_name = "caf-gossip";
  /// The file with the secret keys of the cluster (`read_keyring`). Every frame is encrypted and
  /// authenticated then, and strangers get no answer. Empty = none.
  std::string keyring_file;
  /// Every stream is encrypted then, and both sides have to show a certificate. Without keys,
  /// nothing is sent by datagram.
  certificate_files certificates;
  /// Without keys or certificates, the transport binds to other addresses than loopback, and talks
  /// to other users than its own and root, only if this is true.
  bool insecure = false;
  /// A transport that is bound to all interfaces names the address from which these are reached.
  /// Its host stays unspecified if this host has no way to any other.
  std::vector<authority> others;
  std::size_t frame_bytes_max = 1U << 20U;
  std::size_t datagram_bytes_max = 1400;
  /// Frames that were received and not polled, and their bytes on the wire. A single frame is
  /// always taken, here and below.
  std::size_t inbound_frames_max = 8192;
  std::size_t inbound_bytes_max = std::size_t{64} << 20U;
  /// Bytes of frames that are not complete, on all connections together. When there are more, the
  /// transport closes the connection without a valid frame that holds most of them, or else the one
  /// that brought the last ones.
  std::size_t partial_bytes_max = std::size_t{64} << 20U;
  /// Frames that `send` has accepted and that were not written, for one peer and for all.
  std::size_t outbound_frames_per_peer_max = 1024;
  std::size_t outbound_bytes_per_peer_max = std::size_t{8} << 20U;
  std::size_t outbound_bytes_max = std::size_t{128} << 20U;
  std::size_t peers_max = 4096;
  /// Connections accepted from others. When there are more, the transport closes one that is not
  /// needed, or else the new one. It prefers those that never brought a valid frame, and those from
  /// an address that has very many.
  std::size_t connections_max = 1024;
  /// What one address may send before it has brought a valid frame that names this run of the node,
  /// by datagram and by stream. Holds with keys or certificates only.
  std::uint64_t stranger_bytes_per_second_max = std::uint64_t{4} << 20U;
  /// Requests that wait for their answer.
  std::size_t requests_max = 65536;
  /// Refusals per second on one connection. Datagrams are not refused but ignored.
  std::uint32_t rejects_per_second_max = 10;
  std::chrono::milliseconds request_timeout{2000};
  std::chrono::milliseconds connect_timeout{2000};
  /// Streams opened for one frame each (channel::new_stream), from its `send` to its outcome.
  std::size_t probes_max = 96;
  /// Time to open such a stream, from when the address of its target is known.
  std::chrono::milliseconds probe_timeout{500};
  /// Time for a started frame to become complete, in both directions, and for a new connection to
  /// bring its first valid frame.
  std::chrono::milliseconds frame_timeout{5000};
  /// The side that opened a connection closes it after this time without traffic, unless it watches
  /// the peer. The other side closes it only if it needs the place for another one.
  std::chrono::milliseconds idle_timeout{30000};
  /// After a failed connection attempt the next one waits this long, doubled up to the maximum.
  std::chrono::milliseconds backoff_min{100};
  std::chrono::milliseconds backoff_max{5000};
  /// How long a frame waits until the name of its host is looked up. The look-up goes on after
  /// that, and later frames need not wait for it.
  std::chrono::milliseconds lookup_timeout{2000};
  /// Host names whose addresses are remembered or being looked up.
  std::size_t host_names_max = 4096;
  /// Looks up host names. Empty = as the system does it.
  host_lookup look_up;
  /// Without keys, a client may still connect to other hosts, and a client of root to any user.
  bool is_client = false;
};

/// What a network does all the time, for a thread that has other work too.
class event_loop {
public:
  virtual ~event_loop() = default;
  /// Handles what comes until then; earlier ends do no harm. Returns false when the loop has ended.
  virtual bool run_until(time_point when) = 0;
  /// Lets `run_until` return, from any thread.
  virtual void wake() = 0;
};

/// A thread that runs event loops.
class loop_runner {
public:
  virtual ~loop_runner() = default;
  /// Runs `what` from now on. One at a time.
  virtual void begin(event_loop& what) = 0;
  /// Returns when it has ended, and is not used any more.
  virtual void await_end() = 0;
};

/// How often this process could not open or accept a socket, because no file descriptor was free.
[[nodiscard]] std::uint64_t descriptor_shortages();

/// Gets the outcome of `transport::send_confirmed`. It must not block, throw or call the transport.
using send_callback = std::function<void(const expected<void>&)>;

class node_keys;

class transport {
public:
  virtual ~transport() = default;

  // -- lifecycle --------------------------------------------------------------------------------

  /// Binds to `where` (port 0: the kernel chooses) and starts to accept. Returns the bound
  /// authority; for all interfaces, see `transport_config::others`. Blocks while the system looks
  /// up a host name. Errors: network_error (address in use, not available, unresolvable),
  /// invalid_config (a bad keyring file, or none where one is needed), already_started. Nothing
  /// keeps running after an error. May be called again after `stop`.
  virtual expected<authority> start(const authority& where) = 0;

  /// Waits until every accepted frame was handed to the operating system or has failed. Returns
  /// false when `limit` passed before. Call it to get the last frames out before `stop`.
  virtual bool flush(std::chrono::milliseconds /*limit*/) { return true; }

  /// Stops accepting and sending, closes everything and returns when no thread of this object
  /// runs any more. The port can be bound again at once. Harmless when not started. Whatever was
  /// not sent, not answered or not polled is discarded and counted.
  virtual void stop() = 0;

  // Transports that override these functions keep the arguments.
  // NOLINTBEGIN(performance-unnecessary-value-param)

  /// Does what `start` does without blocking the caller. `done` gets the result on any thread, even
  /// before this returns. Calls in the background are carried out in order.
  virtual void start_in_background(const authority& where,
                                   std::function<void(expected<authority>)> done) {
    done(start(where));
  }

  /// Calls `flush(flush_for)` and `stop` without blocking the caller, then `done` on any thread.
  virtual void stop_in_background(std::chrono::milliseconds flush_for, std::function<void()> done) {
    static_cast<void>(flush(flush_for));
    stop();
    done();
  }

  /// From now on frames to known nodes prove who has sent them and to whom (frame_proof.hpp). If
  /// `keys` require signatures, frames of known nodes without that proof are not accepted. Call it
  /// before `start`. Without effect on a transport that never leaves the process.
  virtual void use_node_keys(std::shared_ptr<node_keys> /*keys*/) {}

  /// From the next `start` on, input and output happen in that thread and not in one of their own:
  /// nobody has to be woken for a frame. Without effect on a transport without a thread.
  virtual void run_in(std::shared_ptr<loop_runner> /*thread*/) {}

  // NOLINTEND(performance-unnecessary-value-param)

  /// Reads the file with the keys again, from any thread. Errors: invalid_config; the keys of
  /// before stay in use. Without effect on a transport without keys.
  virtual expected<void> reload_keys() { return {}; }

  /// How often a key of the cluster was taken away while this object lived. What was agreed on with
  /// such a key may not go on.
  [[nodiscard]] virtual std::uint64_t keys_removed() const { return 0; }

  /// From now on a certificate for `name` also counts for `address`, which was looked up by that
  /// name. Keeps the last 1 024 addresses. May be called at any time, from any thread.
  virtual void add_name(const std::string& /*address*/, const std::string& /*name*/) {}

  // -- frames -----------------------------------------------------------------------------------

  /// Hands a frame to the network. Never blocks. Errors: send_failed with the reason, or
  /// limit_reached naming the bound; the frame was not queued then. A frame that fails later comes
  /// out of `poll` as delivery_failed.
  ///
  /// A frame by channel::new_stream uses no existing stream, waits for no other frame and no
  /// back-off, and its failure harms no other frame. Its stream ends with its outcome.
  ///
  /// Frames of the membership leave before those of the key/value plane. Each plane keeps its own
  /// order. An eighth of the places and bytes is kept for the membership (limit_reached).
  virtual expected<void> send(outbound what) = 0;

  /// Keeps the streams to these peers open even if nothing is sent, and reports their ends to the
  /// membership. This replaces the peers of the last call. It opens no stream: a frame by
  /// channel::stream does. Without effect on a transport without streams.
  // NOLINTNEXTLINE(performance-unnecessary-value-param): transports that override it keep them
  virtual void watch(std::set<authority> /*peers*/) {}

  /// Returns what has arrived in an inbox since the last call, empty when nothing has. Never
  /// blocks, and may be called in every state. One thread at a time reads an inbox.
  virtual std::vector<inbound> poll(inbox whose) = 0;

  /// Reads the inbox of the membership.
  std::vector<inbound> poll() { return poll(inbox::membership); }

  /// Makes an inbox available and sets what is called, from any thread, when it stops being empty.
  /// `wake` must not block and not call back into the transport. Call it before `start`.
  virtual void on_arrival(inbox whose, std::function<void()> wake) = 0;

  /// Returns the deltas that have arrived with their senders' authorities. Everything else stays
  /// for `poll`. Not to be mixed with a concurrent `poll`.
  std::vector<std::pair<authority, delta>> poll_deltas();

  [[nodiscard]] virtual transport_stats stats() const = 0;

  /// Like `send`, and calls `done` once, on any thread: when the frame is written, or with the
  /// reason why it is not. A one-way frame then causes no `delivery_failed`. Unless a transport
  /// overrides this, `done` gets the result of `send`.
  virtual void send_confirmed(outbound frame, const send_callback& done) {
    done(send(std::move(frame)));
  }

protected:
  /// Returns what an inbox has, with what `poll_deltas` has left of it in front.
  std::vector<inbound> behind_left_over(inbox whose, std::vector<inbound> fresh);

private:
  std::vector<inbound> left_over_;
};

} // namespace caf_gossip::net
