/// Anti-entropy by deltas: sends each peer what it has not acknowledged yet.
///
/// Every peer has a watermark: the revision of this node's store up to which it has everything. An
/// answer or an equal hash moves the watermark. So the entries of a lost request are sent again. A
/// peer has one pending request at a time. The other protocols send through this one.
///
/// Sending everything above the watermark would waste most bytes, because a peer has usually got
/// those entries from others. In a zone of 50 members, each write would reach a member up to 49
/// times. So every request and response has a summary, and a round takes two steps. The first step
/// asks which sequence numbers of each owner the peer holds, say 1 to 40 of the owner's 42. The
/// second step sends the writes 41 and 42.
///
/// Invariant: a peer whose last response had a refusal is no holder, whatever its watermark.
///
/// Rounds, answers and `sample_behind` leave out remote peers, which are those in other zones.
/// `zone_exchange` decides what these get.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "caf_gossip/base/envelope.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/random.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/state/metrics.hpp"
#include "caf_gossip/state/store/state_context.hpp"
#include "caf_gossip/state/store/state_store.hpp"

namespace caf_gossip {

/// A peer, and the marks that tell which entries it has.
struct peer_source {
  member_ref peer;
  /// Entries with this mark are not sent back to the peer. 0 = there are none.
  std::uint32_t source = 0;
  /// The peer has everything up to this revision.
  std::uint64_t watermark = 0;
};

class delta_exchange final : public state_protocol {
public:
  /// What a request asks for besides what the peer has to say anyway.
  enum class question : std::uint8_t {
    nothing,
    comparison,
    page,
    offer,
    host_repair,
    /// A step of a round.
    held,
    push,
    retry,
    resume,
  };

  /// Up to so many peers in its zone, a steady writer pushes to each. Each costs five requests a
  /// second and a connection.
  static constexpr std::size_t push_peers_max = 64;

  /// A request that is not pending any more.
  struct ended_request {
    peer_source to;
    question asked = question::nothing;
    /// It was not answered, or it was rejected.
    bool has_failed = false;
    /// Its delta ended below the store's revision, so the peer may lack further entries.
    bool has_rest = false;
    /// The owners that a step has asked about, and the revision at which its round began; 0 = it
    /// was the last step.
    std::vector<std::uint64_t> owners{};
    std::uint64_t began_at = 0;
    /// It had as many entries as fit.
    bool was_full = false;
  };

  delta_exchange(state_context& node, std::uint64_t seed) : node_(node), random_(seed) {}

  // -- notices ----------------------------------------------------------------------------------

  /// A new peer has acknowledged nothing.
  void changed(const peer_change& what) override;
  void restart() override;
  void clear() override;

  /// A peer has shown the hash of its store. An equal one acknowledges everything. Returns whether
  /// the peer has acknowledged everything.
  bool hash_received(const node_id& id, std::uint64_t state_hash);
  /// This node has accepted a request of a peer, which will accept requests too. Returns the mark
  /// for the entries of the peer.
  std::uint32_t request_received(const node_id& id);
  /// Takes the summary of a request or response, after its entries were merged.
  void request_merged(const node_id& id, const state_summary& summary);
  void response_merged(const node_id& id, const state_summary& summary);

  // -- what is sent -----------------------------------------------------------------------------

  /// Sends deltas to `count` random peers out of those that may lack something.
  void send_round(std::uint32_t count);
  /// Sends a peer the entries of this node that it lacks. Returns false when it lacks none, or is
  /// no peer any more.
  bool send_rest(const node_id& id);
  /// Sends a peer the next delta at once, if it lacks something and no request is pending.
  void send_more(const node_id& id);
  /// After the response to a step: sends what the peer has reported to lack.
  void send_next_step(const ended_request& ended, const gossip_response& response);
  /// This node has written an entry that the next `push` will carry.
  void expect_push() { has_unpushed_ = true; }
  /// Sends each peer in this zone the entries of this node that it lacks. Returns whether any does.
  bool push();
  /// After a response: sends what has waited for it.
  void send_waiting(const ended_request& ended);
  /// Sends a request without entries, for its summary. Only for a peer that `is_free`.
  void send_summary(const node_id& id);
  /// Sends a request for the peer's own entries. Only for a peer that `is_free`.
  void send_fetch(const node_id& id, state_position after, state_summary summary, question asked);
  /// Sends a request that does not move the watermark. Only for a peer of `find_ready`.
  void send_comparison(const node_id& id, gossip_request what);
  /// The same for the request of a `state_offer`.
  void send_offer(const node_id& id, gossip_request offer);
  /// The same for a request of `host_entry_repair`.
  void send_host_repair(const node_id& id, gossip_request body);
  /// From now on deltas carry the host entries of this node, so that `holders` covers them.
  void confirm_host_entries();
  [[nodiscard]] bool confirms_host_entries() const { return confirms_host_entries_; }
  void own_host_entry_changed() { last_host_revision_ = node_.store.revision(); }
  /// Asks for a page, and sends what the peer lacks with it. Only for a peer that `is_free`.
  void ask_for_page(const node_id& id, state_position after);
  /// Sends entries in a datagram, which nobody answers.
  void send_broadcast(const member_ref& target, gossip_state entries);
  /// Returns what a peer lacks, as the answer to its request.
  gossip_response answer(const node_id& id, const state_summary& summary);
  /// Completes the summary of a response.
  void summarize(const node_id& id, gossip_response& response) const;
  /// A peer has everything up to this revision, unless an answer gets lost.
  void acknowledged(const node_id& id, std::uint64_t revision);
  /// The same for the entries of this node only.
  void acknowledged_own(const node_id& id, std::uint64_t revision);
  /// A remote peer gets the entries of all members, and not only those of this node, until it has
  /// acknowledged this revision.
  void require_all(const node_id& id, std::uint64_t revision);

  // -- answers ----------------------------------------------------------------------------------

  // Both return nothing, and count it, when no such request is pending. They emit a
  // gossip_request_failed for a request that has failed.

  /// A request was answered; `rejected` is the answer's.
  std::optional<ended_request> answered(std::uint64_t token, errc rejected);
  /// A request will not be answered.
  std::optional<ended_request> failed(std::uint64_t token, const error& why);

  // -- choices ----------------------------------------------------------------------------------

  /// Returns up to `fan_out` random peers out of all.
  std::set<node_id> sample_peers();
  /// Returns up to `fan_out` random peers out of those that may lack something.
  std::vector<peer_source> sample_behind();
  /// Returns up to `count` random peers of each other zone. Their watermarks are about the entries
  /// of this node.
  std::vector<peer_source> sample_each_zone(std::size_t count);

  // -- queries ----------------------------------------------------------------------------------

  [[nodiscard]] std::size_t size() const { return peers_.size(); }
  /// Do host entries travel by `direct_broadcast`? With fewer peers an epidemic costs little, and
  /// with more their owner would send too much.
  [[nodiscard]] bool omits_host_entries() const {
    constexpr std::size_t peers_min = 10;
    constexpr std::size_t peers_max = 2000;
    return size() >= peers_min && size() <= peers_max && node_.cfg.dissemination_bursts > 0;
  }
  /// Stays true when the cluster shrinks, because its watermarks have passed host entries.
  [[nodiscard]] bool has_omitted_host_entries() const {
    return has_omitted_host_entries_ || omits_host_entries();
  }
  /// Is this zone small enough for pushes? A node without peers may yet join a large zone.
  [[nodiscard]] bool can_push() const {
    return size() > 0 && local_size() <= push_peers_max && node_.cfg.dissemination_bursts > 0;
  }
  [[nodiscard]] bool has_unpushed() const { return has_unpushed_; }
  /// Returns the number of peers in the zone of this node.
  [[nodiscard]] std::size_t local_size() const { return peers_.size() - remote_count_; }
  /// Returns what the next delta for a peer starts from. Only for a peer.
  [[nodiscard]] delta_target target_of(const node_id& id) const { return target_of(peers_.at(id)); }
  /// Returns the revision up to which a peer has the entries of all members. Only for a peer.
  [[nodiscard]] std::uint64_t watermark_of(const node_id& id) const {
    return peers_.at(id).watermark;
  }
  [[nodiscard]] std::size_t pending_requests() const { return pending_.size(); }
  void add_to(state_metrics& result) const override { result.in_flight = pending_.size(); }
  [[nodiscard]] peer_source source_of(const node_id& id) const;
  /// Returns a peer that a request may be sent to now: none is pending, and it has not rejected one
  /// lately.
  [[nodiscard]] std::optional<peer_source> find_ready(const node_id& id) const;
  [[nodiscard]] std::vector<node_id> peers() const;
  /// Is no request pending to this peer? False for one that is no peer.
  [[nodiscard]] bool is_free(const node_id& id) const;
  /// Returns the revision up to which all peers have everything.
  [[nodiscard]] std::uint64_t acknowledged_by_all() const;
  [[nodiscard]] state_holders holders() const;
  /// Returns the peers that lack entries of this node because of their limits.
  [[nodiscard]] std::vector<node_id> refusing_peers() const;

private:
  struct peer {
    member_ref ref;
    /// Never reused.
    std::uint32_t source = 0;
    /// The peer has everything up to this revision.
    std::uint64_t watermark = 0;
    /// The pending request; 0 = none.
    std::uint64_t token = 0;
    /// A peer that rejects requests is asked less and less often.
    time_point next_try{};
    duration try_pause{};
    /// With a bound of one member per message, this node and the others take turns.
    bool others_turn = false;
    /// Its zone, if that is not the zone of this node.
    std::optional<std::string> remote_zone;
    /// It has the entries of this node up to this revision, at least.
    std::uint64_t own_watermark = 0;
    /// See `require_all`.
    std::uint64_t required = 0;
    /// The revision at which the peer last showed an equal hash.
    std::uint64_t equal_at = 0;
    /// The writes of this node that its last response has listed.
    sequence_ranges own_held{};
    /// When to ask whether it still refuses entries of this node; `never` = it refuses none.
    time_point refusal_poll = never;
    /// `own_held` is from a response without `is_loading`.
    bool has_reported = false;
    /// The last request to it has failed.
    bool has_failed = false;
    /// These wait for the response to the pending request.
    bool is_push_due = false;
    bool is_round_due = false;

    [[nodiscard]] std::uint64_t has_own_up_to() const { return std::max(watermark, own_watermark); }
    [[nodiscard]] bool gets_own_only() const { return remote_zone && watermark >= required; }
  };

  struct request {
    node_id to;
    /// The watermark that an answer stands for.
    std::uint64_t up_to = 0;
    question asked = question::nothing;
    bool has_rest = false;
    /// `up_to` is about the entries of this node only.
    bool is_own_only = false;
    /// The same as `up_to` for `own_watermark`.
    std::uint64_t own_up_to = 0;
    std::vector<std::uint64_t> owners{};
    std::uint64_t began_at = 0;
    bool was_full = false;
  };

  [[nodiscard]] peer* find(const node_id& id);
  [[nodiscard]] delta_target target_of(const peer& target) const;
  [[nodiscard]] state_delta delta_for(const delta_target& target);
  [[nodiscard]] envelope head_for(const member_ref& target, std::uint64_t correlation) const;
  bool send_delta(peer& target);
  [[nodiscard]] bool leaves_own_to_push(const peer& target) const {
    return has_unpushed_ && !target.has_failed;
  }
  [[nodiscard]] delta_target target_with_own(const peer& target,
                                             std::vector<held_writes>& held) const;
  bool start_round(peer& target);
  bool send_step(peer& target, std::vector<held_writes> known, std::uint64_t began_at,
                 bool is_first);
  void send_push(peer& target);
  request& send_own(peer& target, state_delta delta, state_summary summary, question asked);
  void stamp(const peer& target, state_summary& summary) const;
  [[nodiscard]] bool has_heartbeat() const;
  void send(peer& target, gossip_request what, std::uint64_t up_to, question asked);
  void postpone(peer& from) const;
  static void accepted(peer& by);
  std::optional<request> take_pending(std::uint64_t token);
  ended_request fail(const request& what, const error& why);

  state_context& node_;
  random_source random_;
  std::map<node_id, peer> peers_;
  std::size_t remote_count_ = 0;
  /// See `expect_push`.
  bool has_unpushed_ = false;
  bool has_omitted_host_entries_ = false;
  bool confirms_host_entries_ = false;
  /// Of the last change of a host entry of this node.
  std::uint64_t last_host_revision_ = 0;
  /// Requests that were neither answered nor failed yet, by token. Each leaves the table once, so a
  /// late or a doubled answer finds none.
  std::map<std::uint64_t, request> pending_;
  /// Never 0 in a request, and never used again.
  std::uint64_t last_token_ = 0;
  std::uint32_t last_source_ = 0;
  /// The member whose refreshed heartbeat was sent last.
  node_id heartbeat_cursor_;
};

} // namespace caf_gossip
