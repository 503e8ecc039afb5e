/// Decides which members this node exchanges state with: its peers.
///
/// Every member is a peer unless its incarnation is blocked: it has left on purpose, it gave no
/// sign of life for `heartbeat_expiration`, or an operator asked for it. What a blocked incarnation
/// has published is forgotten, and refused from others too.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/state/event.hpp"
#include "caf_gossip/state/liveness/member_heartbeat.hpp"
#include "caf_gossip/state/store/state_context.hpp"

namespace caf_gossip {

struct blocked_member {
  node_id id;
  /// This incarnation and all before it.
  std::uint64_t incarnation = 0;
  block_reason reason = block_reason::requested;
  time_point since{};

  friend bool operator==(const blocked_member&, const blocked_member&) = default;
};

/// A block applies to an incarnation and all before it. The list forgets it after `retention`, or
/// when there are too many. An incarnation that returns after that is no member any more, and is
/// refused for that reason.
class block_list {
public:
  block_list(std::size_t entries_max, duration retention)
      : entries_max_(entries_max), retention_(retention) {}

  /// Adds an entry. An entry that covers the incarnation already stays, but a block replaces
  /// `removed`. When the list is full, the oldest entry makes room and is counted. Returns whether
  /// the list has changed.
  bool add(const blocked_member& who);
  std::optional<blocked_member> remove(const node_id& id);
  /// Drops the entries that are older than the retention.
  void expire(time_point now);
  void clear();

  /// Returns the entry that applies to this incarnation; nullptr when there is none.
  [[nodiscard]] const blocked_member* find(const node_id& id, std::uint64_t incarnation) const;
  /// Returns the entry of a member for any incarnation, unless its reason is `removed`.
  [[nodiscard]] const blocked_member* find_blocked(const node_id& id) const;
  /// Returns all entries but the `removed` ones, sorted by id.
  [[nodiscard]] std::vector<blocked_member> list() const;
  [[nodiscard]] std::size_t size() const { return entries_.size(); }
  [[nodiscard]] std::uint64_t dropped() const { return dropped_; }

private:
  void erase(std::map<node_id, blocked_member>::iterator where);

  std::size_t entries_max_;
  duration retention_;
  std::map<node_id, blocked_member> entries_;
  std::set<std::pair<time_point, node_id>> by_age_;
  std::uint64_t dropped_ = 0;
};

class member_liveness final : public state_protocol {
public:
  /// `listener` is told of every change of the peers.
  member_liveness(state_context& node, peer_listener& listener)
      : node_(node),
        listener_(listener),
        blocked_(node.cfg.tombstones_max, node.cfg.tombstone_ttl) {}

  // -- notices ----------------------------------------------------------------------------------

  /// The membership has these members. This node itself is left out.
  void set_members(const std::vector<member_ref>& members);
  /// A member has given a sign of life. Returns whether this incarnation of it is a peer.
  bool heard(const member_ref& who);
  /// A peer has changed an entry. The reserved keys mean something here.
  void entry_changed(const gossip_update& what);
  /// This process was asleep for that long and could hear nobody (Lifeguard 3).
  void was_asleep(duration asleep);

  // -- once per round ---------------------------------------------------------------------------

  /// Blocks the peers whose heartbeat has expired, then those that have left.
  void block_absent();
  /// Forgets old blocks. Members whose block was forgotten are peers again.
  void expire_blocks();

  // -- requests of an operator ------------------------------------------------------------------

  /// Blocks the present incarnations of these members. Errors: unknown_authority (no such member),
  /// invalid_argument (this node itself). Nobody is blocked then.
  expected<void> block(const std::vector<node_id>& ids);
  /// Errors: unknown_authority (not blocked).
  expected<void> unblock(const node_id& id);

  // -- this node's heartbeat --------------------------------------------------------------------

  /// Errors: those of encode_heartbeat, and invalid_argument when the counts take more than
  /// `state_value_bytes_max`. The last counts stay then.
  expected<void> set_actor_counts(const member_heartbeat& counts);
  [[nodiscard]] const byte_buffer& own_heartbeat() const { return own_heartbeat_; }

  void clear() override;

  // -- queries ----------------------------------------------------------------------------------

  /// Returns errc::none for a peer under this incarnation, blocked or stale_incarnation for an
  /// incarnation to refuse, and unknown_authority for one that the membership has not announced.
  [[nodiscard]] errc refusal_of(const node_id& id, std::uint64_t incarnation) const;
  /// Tells whether exactly this incarnation is blocked because its heartbeat had expired.
  [[nodiscard]] bool has_expired(const member_ref& who) const;
  [[nodiscard]] const block_list& blocks() const { return blocked_; }
  /// Sorted by id.
  [[nodiscard]] std::vector<member_ref> peers() const;
  void add_to(state_metrics& result) const override;

private:
  struct member {
    member_ref ref;
    bool is_peer = false;
    /// Its last heartbeat could not be decoded, which was reported.
    bool is_heartbeat_bad = false;
    /// When it became a peer, or when it gave its last sign of life.
    time_point last_sign{};
  };

  void admit(member& who);
  void exclude(member& who, block_reason reason);
  void block_expired();
  member* find_peer(const node_id& id);

  state_context& node_;
  peer_listener& listener_;
  /// All members but this node, the blocked ones too.
  std::map<node_id, member> members_;
  std::size_t peer_count_ = 0;
  block_list blocked_;
  /// Peers that have published `gracefully_left` since the last round.
  std::set<node_id> left_;
  /// No peer's heartbeat can expire before this moment.
  time_point nobody_expires_until_{};
  byte_buffer own_heartbeat_ = encode_heartbeat({}).value();
};

} // namespace caf_gossip
