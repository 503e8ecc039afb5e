/// Sends changed entries to a few random peers at once, without waiting for the next round.
///
/// Each peer sends them on in the same way, so that all members have them after a few network
/// latencies. What is lost on the way comes with the rounds.
///
/// A steady writer in a small zone pushes its entries instead (write_pusher.hpp).
///
/// Only the owner of an entry broadcasts it to other zones, and only once. Its receivers there pass
/// it on within their zones.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/gossip/broadcast_queue.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/state/exchange/delta_exchange.hpp"
#include "caf_gossip/state/exchange/direct_broadcast.hpp"
#include "caf_gossip/state/exchange/write_pusher.hpp"
#include "caf_gossip/state/message.hpp"
#include "caf_gossip/state/store/state_context.hpp"
#include "caf_gossip/state/store/state_store.hpp"

namespace caf_gossip {

/// The entries that have changed and are still to be sent.
///
/// The newest go first. After many changes at once the next one does not wait for the others, which
/// the rounds bring in large messages.
class entry_broadcasts {
public:
  /// At this bound the entry with the most transmissions makes room, and of several the oldest.
  static constexpr std::size_t broadcasts_max = 8192;

  void add(const node_id& owner, const std::string& stored_key);

  void remove(const node_id& owner, const std::string& stored_key) {
    queue_.heard_again({owner, stored_key}, 0);
  }

  /// Another node has sent the same version.
  void heard_again(const node_id& owner, const std::string& stored_key, std::uint32_t limit) {
    queue_.heard_again({owner, stored_key}, limit);
  }

  /// Returns the entries to send to a peer that lacks them: of at most `limits.members` owners and
  /// with at most `limits.bytes`, but at least one if there is any. Owners take turns, also to be
  /// the first, so that one that writes much does not delay the others. Removes the entries that
  /// were sent `transmissions` times by now.
  gossip_state take(const state_store& store, const delta_target& target,
                    const delta_limits& limits, std::uint32_t transmissions);

  void clear() { queue_.clear(); }
  [[nodiscard]] bool empty() const { return queue_.empty(); }
  [[nodiscard]] bool has_untransmitted() const { return queue_.has_untransmitted(); }
  [[nodiscard]] std::size_t size() const { return queue_.size(); }
  /// Entries that had to make room before they were sent. The rounds bring them.
  [[nodiscard]] std::uint64_t deferred() const { return deferred_; }

private:
  using entry_id = std::pair<node_id, std::string>;
  using turns = std::vector<std::deque<const entry_id*>>;

  [[nodiscard]] turns turns_by_owner();

  broadcast_queue<entry_id, broadcast_order::newest_first> queue_;
  /// The owner that came first in the last message.
  node_id last_first_;
  std::uint64_t deferred_ = 0;
};

class state_broadcaster final : public state_protocol {
public:
  state_broadcaster(state_context& node, delta_exchange& exchange)
      : node_(node),
        exchange_(exchange),
        schedule_(node.cfg),
        direct_(node, exchange),
        pusher_(node, exchange) {}

  /// The peers in each other zone that get an entry from its owner. With two, one lost datagram or
  /// one dead peer does not make the zone wait for a round.
  static constexpr std::size_t receivers_per_zone = 2;

  // -- notices ----------------------------------------------------------------------------------

  /// An entry has changed in the store. Heartbeats are not broadcast.
  void entry_changed(const node_id& owner, const std::string& stored_key);
  /// An entry has arrived that the other peers get directly too. The rounds confirm that.
  void direct_entry_received() { schedule_.catch_up(); }
  /// This node has got its first peers.
  void first_peers_known() { pusher_.start_over(); }
  /// Sends the host entries of this node to all peers if the cluster has just become large.
  void members_known();
  /// See `delta_exchange::confirm_host_entries`.
  void confirm_host_entries();
  void restart() override;
  /// A message with these entries of one member has arrived, and is not merged yet. What this node
  /// has in the same version is known to others, and sent less often therefore. The first heartbeat
  /// of a member travels with the rounds, which go to the whole fan-out again.
  void entries_received(const node_id& owner, const gossip_member_state& entries);

  // -- time -------------------------------------------------------------------------------------

  /// Sends one datagram each to `gossip_fan_out` random peers, if a burst is due. When this node
  /// has changed more than datagrams can carry soon, it sends deltas before the next round.
  /// Returns the fan-out of these deltas; 0 = none were due.
  std::uint32_t tick();
  /// Runs a periodic round: deltas to as many peers as the time since the last change asks for.
  /// Returns that number.
  std::uint32_t run_round();
  [[nodiscard]] time_point next_deadline() const override {
    return std::min({schedule_.next_deadline(), direct_.next_deadline(), pusher_.next_deadline()});
  }

  void clear() override;

  void add_to(state_metrics& result) const override {
    result.broadcasts_deferred = queue_.deferred() + crossing_.deferred();
  }

private:
  std::uint32_t send_deltas(std::uint32_t count);
  /// Returns whether `crossing_` has made progress.
  bool send_to_other_zones();
  /// How often one update is sent at the present size of the zone.
  [[nodiscard]] std::uint32_t transmissions() const {
    return transmissions_of(node_.cfg.dissemination_retransmit, exchange_.local_size() + 1);
  }

  state_context& node_;
  delta_exchange& exchange_;
  entry_broadcasts queue_;
  /// The entries of this node that the other zones have not been sent yet.
  entry_broadcasts crossing_;
  broadcast_schedule schedule_;
  detail::direct_broadcast direct_;
  write_pusher pusher_;
  /// The host entries that this node has written.
  std::set<std::string> host_keys_;
  bool was_direct_ = false;
  /// Changes of this node since deltas were last sent.
  std::size_t own_changes_ = 0;
};

} // namespace caf_gossip
