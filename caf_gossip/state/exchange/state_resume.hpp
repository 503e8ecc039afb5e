/// Lets a rejoin cost the difference instead of the whole state.
///
/// When a node deletes the many entries of a member, it retains a copy that no reader or peer sees.
/// If that member becomes a peer again, the node asks it for the writes after the retained prefix.
/// The owner agrees if it is still the same process, and still has the tombstones since then.
/// The entries enter the store in slices after the last page, so a removed key does not return.
///
/// A copy is *resuming* while its owner is a peer. Invariant: `state_context::is_resuming` is true
/// exactly while some copy is resuming. Each copy is dropped within `retention`.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/state/exchange/delta_exchange.hpp"
#include "caf_gossip/state/message.hpp"
#include "caf_gossip/state/store/state_context.hpp"

namespace caf_gossip {

class state_resume final : public state_protocol {
public:
  /// A smaller state costs little more than the request for its difference.
  static constexpr std::size_t bytes_min = 16U << 10U;
  /// All copies together may take this part of `state-bytes-max`.
  static constexpr std::size_t share = 4;
  static constexpr std::chrono::minutes retention{10};
  /// This node resumes from so many of its last incarnations.
  static constexpr std::size_t incarnations_max = 8;

  state_resume(state_context& node, delta_exchange& exchange) : node_(node), exchange_(exchange) {}

  /// Call it before the store detaches a member, and then `fill` with each swept part.
  void retain(const node_id& id);
  void fill(const node_id& id, gossip_member_state entries, bool is_last);
  void changed(const peer_change& change) override;
  void restart() override;
  void clear() override;
  void tick();
  [[nodiscard]] time_point next_deadline() const override;

  struct resumed_slice {
    node_id owner;
    gossip_member_state entries;
    /// In the last slice, the sequence number up to which the entries are complete; else 0.
    std::uint64_t prefix = 0;
  };

  /// Takes a response whose entries were not merged.
  void answered(const node_id& id, const gossip_response& response);
  /// Returns the next entries to merge, if any are due.
  [[nodiscard]] std::optional<resumed_slice> take_slice();
  void failed(const node_id& id);
  /// Responds to a request with `retained_incarnation`.
  [[nodiscard]] gossip_response answer(const node_id& id, const gossip_request& request) const;

private:
  struct copy {
    std::uint64_t incarnation = 0;
    gossip_member_state entries;
    /// The entries are complete up to this sequence number.
    std::uint64_t prefix = 0;
    std::size_t bytes = 0;
    time_point expires_at{};
    bool is_resuming = false;
    /// The store has not swept all entries yet.
    bool is_filling = true;
    /// The last page has arrived.
    bool is_merging = false;
    /// Of the next request or slice; `never` while a request is pending, and unless it is resuming.
    time_point due = never;
    duration pause{};
    state_position after{};
    /// The owner's prefix in the first page.
    std::optional<std::uint64_t> owner_prefix = std::nullopt;
  };

  void start(copy& retained);
  void ask(const node_id& id, copy& retained);
  void update_context();

  state_context& node_;
  delta_exchange& exchange_;
  std::map<node_id, copy> copies_;
  /// Of this node, since its store was opened.
  std::deque<std::uint64_t> incarnations_;
};

} // namespace caf_gossip
