/// Sends the writes of a steady writer directly to each peer of a small zone.
///
/// An epidemic broadcast is fast despite losses, but delivers each entry several times. So it
/// carries only occasional writes, and those of the library. When a program keeps writing, its node
/// pushes batches over TCP instead, which no receiver forwards.
#pragma once

#include <chrono>
#include <cstdint>
#include <string_view>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/state/exchange/delta_exchange.hpp"
#include "caf_gossip/state/store/state_context.hpp"

namespace caf_gossip {

class write_pusher {
public:
  /// So many writes in a row are broadcast: about one datagram. A node regains one of them for each
  /// `quiet_rounds` between its writes.
  static constexpr int broadcast_writes = 8;
  static constexpr int quiet_rounds = 5;
  /// After so many pushes in a row, pushes are `pause` apart. A request with its response takes
  /// about 600 bytes, so a busy writer has to collect entries.
  static constexpr int prompt_pushes = 16;
  static constexpr std::chrono::milliseconds pause{200};
  /// After its last write, a node pushes so often to peers that stay behind. Then the rounds do.
  static constexpr std::uint32_t attempts_max = 5;

  write_pusher(state_context& node, delta_exchange& exchange) : node_(node), exchange_(exchange) {}

  /// This node has written an entry. Returns whether a push carries it.
  [[nodiscard]] bool take(std::string_view stored_key);
  /// No peer has the entries of this node. Pushes them if they are many.
  void start_over();
  void tick();
  void clear();
  [[nodiscard]] time_point next_deadline() const { return due_; }

private:
  void schedule();

  state_context& node_;
  delta_exchange& exchange_;
  /// Two leaky buckets, each as the time at which it is empty (the generic cell rate algorithm).
  time_point writes_drained_{};
  time_point pushes_drained_{};
  time_point last_push_{};
  time_point due_ = never;
  std::uint32_t attempts_left_ = 0;
  std::uint64_t user_writes_ = 0;
};

} // namespace caf_gossip
