/// Passes updates on (SWIM 4.1: infection-style dissemination), and knows which peers have
/// everything.
///
/// An update is sent at once and a bounded number of times (base/gossip/broadcast_queue.hpp).
/// This reaches nearly all members. What is missing shows in the roster hash that every message
/// carries: a peer with the same hash has everything, a peer with another one is compared with
/// (reconciliation/reconciliation.hpp).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "caf_gossip/base/gossip/broadcast_queue.hpp"
#include "caf_gossip/membership/node/node_context.hpp"

namespace caf_gossip {

/// Bound of the estimated bytes of the records in one datagram.
inline constexpr std::size_t updates_bytes_max = 1100;

/// The same for another `datagram-bytes-max` than the default.
[[nodiscard]] inline std::size_t updates_bytes_for(const config& cfg) {
  constexpr std::size_t envelope_bytes = 1400 - updates_bytes_max;
  return cfg.datagram_bytes_max - envelope_bytes;
}

/// Peers that one round pings after `request_confirmations`. Their responses fit into the default
/// receive buffer of a socket.
inline constexpr std::size_t confirmations_per_round = 64;
/// A request ends after so many rounds, because its caller may have gone. A caller that still waits
/// repeats it with each progress.
inline constexpr std::size_t confirmation_rounds_max = 20;

class dissemination final : public protocol {
public:
  explicit dissemination(node_context& node) : node_(node), schedule_(node.cfg) {}

  void clear() override;

  // -- inputs ---------------------------------------------------------------------------------

  /// A member has changed, so everybody has to learn of it.
  void changed(const member_change& what) override;
  /// Another node sent an update that this node had already. This counts as a transmission.
  void received_again(member_slot about) { updates_.heard_again(about, transmissions()); }

  /// A peer reported the roster hash of this node.
  void confirm(const node_id& peer);

  /// Speeds up the rounds until all peers have confirmed. If every node did that unasked, each
  /// change would cost a message for each pair of members.
  void request_confirmations() { confirmation_rounds_ = confirmation_rounds_max; }

  /// Everybody else has this node's roster already, except for its own record.
  void announce_only_self();

  /// Sends the messages of one gossip round: to random peers that have not shown to have
  /// everything. Returns one of the peers that it asked for an answer.
  std::optional<node_id> round();

  /// Sends a burst of updates, if one is due.
  void tick();

  /// Publishes `confirmed` once whenever the last peer has caught up. A running reconciliation
  /// delays that.
  void publish_progress(bool is_reconciling);

  /// Returns updates for a message that goes to `target`, and counts them as sent. Those sent least
  /// often come first. What `target` itself has sent is not among them. They keep to
  /// `updates_bytes_max`, but there is at least one if there is any.
  shared_records take_updates(const node_id& target);

  // -- queries --------------------------------------------------------------------------------

  /// The peers are the active members without this node.
  [[nodiscard]] bool is_peer(const node_id& id) const { return peer_slot(id).has_value(); }
  [[nodiscard]] std::size_t peer_count() const;
  /// Returns the peers, sorted by id.
  [[nodiscard]] std::vector<member_ref> peers() const;
  /// Returns up to `count` random peers.
  [[nodiscard]] std::vector<member_ref> sample(std::size_t count) const;
  /// Peers that have everything.
  [[nodiscard]] std::size_t confirmed_count() const { return confirmed_; }
  [[nodiscard]] gossip_phase phase(bool is_reconciling) const;
  /// Updates that are still to be sent, and those about forgotten members that were not dropped
  /// yet.
  [[nodiscard]] std::size_t update_count() const { return updates_.size(); }
  /// How often one update is sent at the present size of the cluster.
  [[nodiscard]] std::uint32_t transmissions() const {
    return transmissions_of(node_.cfg.dissemination_retransmit, peer_count() + 1);
  }
  [[nodiscard]] time_point next_deadline() const override {
    return node_.may_gossip() && peer_count() > 0 ? schedule_.next_deadline() : never;
  }

private:
  void add(member_slot about, bool may_wait);
  void publish(const std::vector<member_ref>& reached);
  [[nodiscard]] std::optional<member_slot> peer_slot(const node_id& id) const;
  [[nodiscard]] bool is_peer(member_slot where) const;
  [[nodiscard]] bool is_confirmed(member_slot where) const;
  [[nodiscard]] std::vector<member_ref> sample_behind(std::size_t count) const;
  template <class Fits>
  [[nodiscard]] std::vector<member_ref> draw(std::size_t count, std::size_t fitting,
                                             const Fits& fits) const;

  node_context& node_;
  broadcast_schedule schedule_;
  /// By slot, so there is at most one update about each member, and no origin can crowd out
  /// another. If a slot is reused in the meantime, its new member is sent once too often.
  broadcast_queue<member_slot> updates_;
  /// Counts the updates. By slot: the count at which the peer reported this node's roster hash.
  std::uint32_t counter_ = 1;
  std::vector<std::uint32_t> confirmed_at_;
  std::size_t confirmed_ = 0;
  bool was_confirmed_ = false;
  std::size_t confirmation_rounds_ = 0;
  std::uint32_t counter_at_last_round_ = 0;
};

} // namespace caf_gossip
