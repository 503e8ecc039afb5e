/// One end of a connection that a third member relays.
///
/// States: opening (the handshake) -> standby -> active -> retired, and closed from each of the
/// first three. Only an active stream carries messages. A retired stream has handed both directions
/// over without loss, and passes `send` on to its successor.
///
/// Invariants: messages leave in the order of `send`; at most one window of payload is
/// unacknowledged; no message goes to the successor before the peer has delivered all earlier ones.
/// After the handshake, frames are encrypted in the order in which the hop takes them, and only an
/// authentic frame has an effect other than closing the stream. So a relay can only drop.
///
/// Threads: the thread that reads the hop calls `receive`; any thread may call the rest.
/// Lock order: this stream, then its successor, then a direct connection. Nothing is delivered
/// under the lock, and `send` never calls back into `peer_connection`.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <vector>

#include "actors/remoting/flow/byte_count.hpp"
#include "actors/remoting/relay/relay_codec.hpp"
#include "actors/remoting/relay/relay_frame.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/net/end_to_end_session.hpp"
#include "caf_gossip/net/letter_stream.hpp"
#include "caf_gossip/wire/codec.hpp"

namespace caf_gossip {

class peer_connection;

class relayed_stream final : public net::letter_stream {
public:
  enum class state : std::uint8_t { opening, standby, active, retired, closed };
  /// What a frame leaves for the router to do.
  enum class outcome : std::uint8_t {
    handled,
    /// The origin has proved its identity. Call `accept` or `refuse`.
    needs_admission,
    /// The frame is an authentic commit or fail_over.
    committed,
    /// The peer or the frame is not authentic, and the stream is closed.
    rejected,
  };

  struct setup {
    std::uint64_t circuit = 0;
    bool is_origin = false;
    /// The direct connection to the relay.
    std::shared_ptr<net::letter_stream> hop;
    std::weak_ptr<peer_connection> relay;
    std::weak_ptr<peer_connection> peer;
    std::size_t payload_bytes = relay_payload_bytes_min;
    std::size_t message_bytes_max = 0;
    /// The limit of the send queue, which also counts for `all_queued`.
    std::size_t queue_bytes_max = 0;
    std::shared_ptr<byte_count> all_queued;
    /// Reports a new state. It is called under the lock, so it may only post a message.
    std::function<void()> on_change;
  };

  relayed_stream(setup cfg, std::unique_ptr<net::end_to_end_session> session);

  expected<bool> send(wire::letter envelope, std::vector<char>& content) override;
  void flush() override;
  void later(std::function<void()> task) override { cfg_.hop->later(std::move(task)); }
  void close(const std::string& reason) override;
  [[nodiscard]] bool is_trusted() const override { return session_->is_trusted(); }
  [[nodiscard]] std::uint64_t backlog_progress() const override { return backlog_progress_; }

  /// The origin calls it after it has sent open.
  void start_handshake();
  /// Handles a frame other than open and offer.
  [[nodiscard]] outcome receive(const relay_frame& frame, std::span<const std::uint8_t> payload,
                                const relay_decoder::receiver& deliver);
  /// The target's response to an authenticated origin.
  void accept();
  void refuse(errc reason);
  /// Makes a standby stream active, and returns false in any other state. The origin passes the
  /// frame that tells the target.
  [[nodiscard]] bool activate(const relay_frame* commit = nullptr);
  /// Moves the outgoing direction to `successor`, in order. Only the first call counts.
  void hand_over(std::shared_ptr<net::letter_stream> successor);
  /// Sends a heartbeat, and whatever a full hop has refused before.
  void send_heartbeat();
  /// Keeps the relay's graceful leave waiting until this stream is retired or closed, or until
  /// `release_relay`.
  void delay_leave_of_relay(std::shared_ptr<void> token);
  void release_relay();

  /// Counts a timer tick. `silent_ticks` is the number of ticks since the last authentic frame.
  void tick() { ++silent_ticks_; }
  [[nodiscard]] unsigned silent_ticks() const { return silent_ticks_; }

  [[nodiscard]] const setup& cfg() const { return cfg_; }
  [[nodiscard]] state current_state() const { return state_; }
  [[nodiscard]] std::shared_ptr<net::letter_stream> successor() const;
  /// Why the target has refused the connection; `errc::none` if it has not.
  [[nodiscard]] errc refusal() const { return refusal_; }

private:
  /// The progress of handing the outgoing direction over.
  enum class handover : std::uint8_t { none, requested, draining, done };

  struct queued_message {
    relay_message msg;
    counted_bytes size;
  };

  void receive_control(const relay_frame& frame);
  void receive_data(const relay_decoder::receiver& deliver);

  // The caller holds the lock.
  outcome continue_handshake(std::span<const std::uint8_t> received);
  /// Returns false if the frame violates the protocol.
  [[nodiscard]] bool apply(const relay_frame& frame);
  /// Sends as much as the window allows. A full hop takes only urgent data. Returns whether the hop
  /// needs a flush.
  bool pump(bool is_urgent = false);
  void fill_payload();
  /// Queues `payload_`, with the result of `queue_frame`.
  expected<bool> send_payload(bool is_urgent);
  /// Sends an authenticated frame without data. Returns whether the hop took it.
  bool send_control(const relay_frame& frame);
  void move_queue_to_successor();
  void send_credit();
  void finish(state last);
  [[nodiscard]] bool is_finished() const { return state_ >= state::retired; }
  [[nodiscard]] std::size_t window_bytes() const { return relay_window_payloads * payload_bytes_; }

  const setup cfg_;
  /// The handshake and encryption need the lock. The thread that reads the hop decrypts.
  const std::unique_ptr<net::end_to_end_session> session_;
  const std::shared_ptr<byte_count> queued_bytes_;
  std::atomic<unsigned> silent_ticks_{0};
  /// The credits that have arrived while messages were queued.
  std::atomic<std::uint64_t> backlog_progress_{0};
  /// Written under the lock.
  std::atomic<state> state_;
  std::atomic<errc> refusal_{errc::none};
  /// These two belong to the thread that reads the hop.
  relay_decoder decoder_;
  wire::bytes plaintext_;

  mutable std::mutex mutex_;
  std::size_t payload_bytes_;
  std::deque<queued_message> queue_;
  /// The encrypted payload of the next data frame. It stays while the hop is full.
  std::vector<char> payload_;
  std::size_t unacknowledged_bytes_ = 0;
  /// Received, and not yet reported in a credit.
  std::size_t consumed_bytes_ = 0;
  handover handover_ = handover::none;
  bool has_peer_drained_ = false;
  std::shared_ptr<net::letter_stream> successor_;
  std::vector<std::shared_ptr<void>> leave_tokens_;
};

} // namespace caf_gossip
