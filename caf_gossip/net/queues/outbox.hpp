/// Frames on their way from the threads that send to the I/O thread, and the bounds that make a
/// send fail at once.
///
/// Frames of the membership leave first, and the last places of each bound are kept for them; see
/// plane_queue.hpp.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <utility>

#include "caf_gossip/net/queues/counters.hpp"
#include "caf_gossip/net/queues/plane_queue.hpp"
#include "caf_gossip/net/queues/send_receipt.hpp"
#include "caf_gossip/net/transport.hpp"

namespace caf_gossip::net {

/// An encoded frame with its target.
struct queued_frame {
  authority target;
  wire::bytes data;
  std::uint64_t correlation = 0;
  channel via = channel::datagram;
  bool expects_reply = false;
  plane from = plane::membership;
  /// Its place in the request table, given by the I/O thread; 0 = none.
  std::uint64_t request = 0;
  /// Where its failure arrives and, for a request, its answer.
  inbox reply_to = inbox::membership;
  /// The stream belongs to the actors when this frame was written.
  bool opens_link = false;
  /// Null unless the sender waits for the outcome.
  std::shared_ptr<send_receipt> receipt{};
};

/// Checks what every transport checks before it sends a frame, and returns it as bytes. Errors:
/// send_failed naming the target and what is wrong: nobody can reach the target, a request has no
/// correlation id, the frame is longer than `cfg.frame_bytes_max`, or `unpolled` failed deliveries
/// are as many as frames may wait.
[[nodiscard]] expected<queued_frame> to_frame(const outbound& what, const transport_config& cfg,
                                              std::size_t unpolled);

/// A frame takes a place of its target from `push` until `release`. The target takes a place among
/// the peers from its first frame until `forget`. Frames by channel::new_stream have separate
/// places, so that a peer which reads nothing can still be probed.
class outbox {
public:
  outbox(transport_config cfg, counters& numbers) : cfg_(std::move(cfg)), counters_(numbers) {}

  /// Starts to accept. `wake` is called at most once per `take`; it must only post.
  void open(std::function<void()> wake);

  /// Refuses everything from now on, forgets all places and does not call `wake` again. Returns
  /// how many accepted frames were not taken.
  std::size_t close();

  /// Errors: limit_reached naming the bound, or send_failed when the transport does not run.
  expected<void> push(queued_frame what);

  /// What has come since the last `take`.
  struct handover {
    std::deque<queued_frame> frames;
    std::optional<std::set<authority>> watched;
    /// A frame was refused because there were too many peers.
    bool is_crowded = false;
  };
  [[nodiscard]] handover take();

  /// Hands over the peers to watch (`transport::watch`); those of the last call count.
  void watch(std::set<authority> peers);

  /// Gives back the place of a frame that was written or has failed.
  void release(const queued_frame& what);

  /// Gives back the place of a request that has its outcome.
  void release_request();

  /// Gives back the place of a stream that was opened for one frame.
  void release_probe();

  /// Gives up the place of a peer. Returns false when frames to it are still under way.
  bool forget(const authority& target);

  /// Does so for all targets that are no peers. Answers to accepted connections leave such places.
  void forget_others(const std::function<bool(const authority&)>& is_peer);

  /// Waits until nothing is under way. Returns false when `limit` passed before.
  bool wait_until_empty(std::chrono::milliseconds limit);

private:
  expected<void> admit(const queued_frame& what);
  expected<void> take_place(const queued_frame& what);
  [[nodiscard]] expected<void> check_bytes(const queued_frame& what, const load& peer) const;
  void wake();

  const transport_config cfg_;
  counters& counters_;
  std::mutex mutex_;
  std::condition_variable empty_;
  std::function<void()> wake_;
  bool open_ = false;
  bool woken_ = false;
  bool crowded_ = false;
  plane_queue<queued_frame> frames_;
  std::optional<std::set<authority>> watched_;
  /// Accepted frames that were not released: by target without probes, and all.
  std::map<authority, load> peers_;
  load under_way_;
  std::size_t requests_ = 0;
  std::size_t probes_ = 0;
};

} // namespace caf_gossip::net
