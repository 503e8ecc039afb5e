/// Decides which shards of one entity type this member owns, and keeps their states and replicas.
///
/// All members compute the same owner from the same membership view. Views differ for moments, so a
/// new owner starts only when every living member that it or they know has granted its claim. An
/// owner hands a shard over only when its own view names the claimant. So two members with a living
/// member in common never run the same shard. Rules: docs/protocol/entities.md.
///
/// A shard goes through these phases on its owner:
///
///     wanted -> claimed -> owned: unreplicated -> unconfirmed -> running -> draining
///
/// A change of replicas makes a running shard unreplicated and unconfirmed again.
///
/// Invariants (see `holds_invariants`):
/// * A shard is at most one of claimed and owned, and at most one of running and draining.
/// * Running, unreplicated, unconfirmed and announcing shards are owned.
/// * A draining shard that is not owned is *revoked*: another member may already run it.
/// * The last owner keeps its states until a successor is confirmed to have started from them.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/placement/placement_member.hpp"
#include "caf_gossip/entities/placement/shard_ancestry.hpp"
#include "caf_gossip/entities/placement/shard_owners.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entities/shard_message.hpp"
#include "caf_gossip/entities/state_lineage.hpp"

namespace caf_gossip {

class shard_placement {
public:
  /// Shards that a rebalance migrates to one member at a time, so that most entities keep running.
  /// The shards of a host that leaves or is gone are all claimed at once.
  static constexpr std::size_t migrating_max = 128;
  /// In one `replica_ack`.
  static constexpr std::size_t acknowledged_changes_max = 256;
  /// A message with states is sent when it has this many bytes. A shard is never split.
  static constexpr std::size_t batch_bytes = std::size_t{1} << 20U;
  /// Batches of states in transit to one member.
  static constexpr std::size_t window_batches = 8;
  /// Messages from members that this node does not know yet. Older ones are dropped and resent.
  static constexpr std::size_t early_max = 64;
  /// The length of `shard_content::history`.
  static constexpr std::size_t history_max = 4;
  /// The first activation in a shard waits at most this long until all members know of the use.
  static constexpr std::chrono::milliseconds announce_limit{250};
  /// An owner announces its shards together. A shard waits at most this long for the others' grants
  /// and replicas.
  static constexpr std::chrono::milliseconds batch_delay_max{10};

  /// `config` and `actions` must outlive this object. `runs_one_side`: at most one side of a
  /// partition runs, so the owners of a shard form one chain.
  shard_placement(const entity_config& config, entity_actions& actions, bool runs_one_side = false);

  /// Responds for a member that does not know this entity type. `members` is that member's view.
  [[nodiscard]] static std::optional<shard_message>
  respond_without_shards(const member_ref& from, const shard_message& message,
                         const std::vector<placement_member>& members);

  // -- inputs; call `proceed` after them ----------------------------------------------------------

  /// `members` are all living members, and include `self` once this node has joined. `may_run` is
  /// false on a side of a partition that has to stop.
  void set_members(const std::vector<placement_member>& members,
                   const std::optional<member_ref>& self, bool may_run);
  void receive(const member_ref& from, shard_message message);
  /// A message or response waits for this shard, so it goes before other shards.
  void prioritize(shard_id shard);
  /// Tells all members that a crash of this member can lose changes of a running shard from now on.
  /// Returns false until they know.
  bool announce_use(shard_id shard, time_point now);
  /// Sets and replicates a state of a running or draining shard.
  void set_state(shard_id shard, const std::string& key, std::string bytes, state_lineage lineage);
  void erase_state(shard_id shard, const std::string& key);
  /// Replicates a change without effect. Its acknowledgment proves that the replicas know of no
  /// later owner.
  void probe_replicas(shard_id shard);
  /// A draining shard has no activations and no buffered responses left.
  void drained(shard_id shard);
  /// The store accepts unconditional writes to these shards now.
  void unfenced(const std::vector<shard_id>& shards);
  void tick(time_point now);

  /// Sends what follows from the inputs. Returns the shards whose phase or replicas have advanced.
  [[nodiscard]] std::vector<shard_id> proceed(time_point now);
  /// Returns the shards that wait for `unfenced`, each once.
  [[nodiscard]] std::vector<shard_id> take_unfence_requests() {
    return std::exchange(unfence_requests_, {});
  }
  [[nodiscard]] time_point next_deadline() const;

  // -- queries ------------------------------------------------------------------------------------

  /// Returns the member that should own the shard; nullptr without hosts.
  [[nodiscard]] const member_ref* owner(shard_id shard) const;
  /// Returns that owner if it can take inherited messages; otherwise nullptr.
  [[nodiscard]] const member_ref* heir(shard_id shard) const;
  /// Returns a member that has not granted this member's claim yet; otherwise nullptr.
  [[nodiscard]] const member_ref* awaited_member(shard_id shard) const;
  [[nodiscard]] const member_ref* own_member() const { return view_.self ? &*view_.self : nullptr; }
  /// Should this member own the shard?
  [[nodiscard]] bool is_wanted(shard_id shard) const { return phases_.wanted[shard]; }
  [[nodiscard]] bool runs_any() const { return phases_.running.any(); }
  [[nodiscard]] bool has_hosts() const { return host_count() > 0; }
  [[nodiscard]] bool has_peers() const { return !peers_.empty(); }
  [[nodiscard]] bool is_running(shard_id shard) const { return phases_.running[shard]; }
  [[nodiscard]] bool is_draining(shard_id shard) const { return phases_.draining[shard]; }
  [[nodiscard]] bool is_revoked(shard_id shard) const {
    return phases_.draining[shard] && !phases_.owned[shard];
  }
  [[nodiscard]] const shard_content& content(shard_id shard) const {
    return shards_[shard].content;
  }
  /// Returns nullptr if there is none. Changes through the pointer are not replicated.
  [[nodiscard]] entity_state* find_state(shard_id shard, const std::string& key);
  /// Do all replicas have this many changes, and do all members know the replicas?
  [[nodiscard]] bool is_replicated(shard_id shard, std::uint64_t changes) const;
  /// Would all states survive a crash of this member now, without a store?
  [[nodiscard]] bool is_redundant() const;
  [[nodiscard]] std::size_t host_count() const { return owners_.host_count(); }
  [[nodiscard]] bool runs_one_side() const { return runs_one_side_; }
  /// This member owns no shards, and keeps no states that another host can still take over.
  [[nodiscard]] bool is_empty() const;
  /// Returns the states that no successor is known to have, and no living owner.
  [[nodiscard]] std::vector<const entity_states*> states_not_handed_over() const;
  /// About the bytes that these states take in a message.
  [[nodiscard]] static std::size_t byte_size(const entity_states& states);
  void add_to(entity_stats& stats) const;
  /// Counts the tombstones that newer ones have displaced.
  [[nodiscard]] std::uint64_t tombstones_dropped() const { return tombstones_dropped_; }

private:
  struct replica {
    member_ref member;
    /// The first change that it lacks; 0 = it needs a snapshot.
    std::uint64_t next = 0;
  };

  /// Why this member has the content of a shard.
  enum class role : std::uint8_t {
    /// Another member is responsible for the content.
    none,
    replica,
    /// It owns or owned the shard, and no successor is known to have started from the content.
    source,
    /// The content is obsolete, and is dropped when the shard has drained.
    obsolete,
  };

  struct shard_entry {
    shard_content content;
    role held_as = role::none;
    /// The number of the pending claim, and of the claim that made this member the owner.
    std::uint32_t claim = 0;
    std::uint32_t won_by = 0;
    /// Claims that this member has granted since it last learned of an owner.
    std::uint32_t open_grants = 0;
    /// The newest version that any member has reported, and whether its owner never used the shard.
    shard_version newest;
    bool is_newest_unused = false;
    /// The first version that only the present replicas have.
    shard_version replicated_since;
    /// The changes of the own epoch that all replicas had. No later change was acknowledged.
    std::uint64_t replicated_changes = 0;
    std::vector<replica> replicas;
  };

  /// States that the newest owner did not start from, and the claim that they were last sent for.
  struct orphans {
    entity_states states;
    entity_states tombstones;
    member_ref sent_to;
    std::uint32_t claim = 0;
  };

  struct peer {
    member_ref member;
    bool is_legacy = false;
    /// The own claims that were sent to it, and that it has granted.
    shard_set asked;
    shard_set granted;
    /// Its replicas that lack changes, and those of them that need a snapshot.
    shard_set lagging;
    shard_set needs_snapshot;
    /// The numbers of the snapshot batches in transit, and the bytes granted since the last echo.
    std::deque<std::uint32_t> snapshots_in_transit;
    std::size_t granted_bytes = 0;
    /// The pending echo (0 = none), and the claims and replicas without progress since then.
    std::uint32_t echo = 0;
    /// When that echo is repeated. The interval doubles, so that a slow member can catch up.
    time_point echo_due{};
    duration echo_interval{};
    shard_set unanswered;
    shard_set stalled;
    /// Its claims that are not granted yet, and the members that it knows.
    std::map<shard_id, claimed_shard> pending_claims;
    std::vector<std::uint64_t> known_members;
  };

  struct view {
    std::optional<member_ref> self;
    bool may_run = false;
    /// Of all members, sorted.
    std::vector<std::uint64_t> hashes;
    std::string own_zone{};
  };

  struct phases {
    shard_set wanted;
    /// Wanted shards whose last owner is no host any more.
    shard_set abandoned;
    shard_set prioritized;
    shard_set claimed;
    shard_set owned;
    shard_set unreplicated;
    shard_set unconfirmed;
    shard_set running;
    shard_set draining;
    /// Shards whose current claim or announcement has gone to no member yet.
    shard_set unsent;
    /// Owned shards that were announced as used, and those whose announcement is not confirmed.
    shard_set used;
    shard_set announcing;
    /// Shards that a legacy member claims: the store is being unfenced, or has been.
    shard_set unfencing;
    shard_set unfenced;
  };

  [[nodiscard]] bool holds_invariants() const;
  void forget_unused_shards();
  [[nodiscard]] peer* find_peer(const member_ref& member);
  void send(const peer& to, shard_message message);

  // shard_placement.cpp: own claims
  void claim_more();
  void withdraw_claim(shard_id shard);
  void renew_claim(shard_id shard);
  [[nodiscard]] shard_set awaiting_grants() const;
  [[nodiscard]] shard_set ungranted_by(const peer& other) const;
  /// Returns the shards whose announcement waits for the rest of its batch.
  [[nodiscard]] shard_set hold_announcements(time_point now);
  void send_to_peers(time_point now);
  void send_claims(peer& to, const shard_set& shards);
  [[nodiscard]] shard_set granted_by_all(shard_set shards) const;
  void note_version(shard_id shard, shard_version version, bool is_unused);
  [[nodiscard]] std::uint64_t next_epoch(const shard_entry& entry) const;
  void take_ownership(const shard_set& shards);
  void start_running(shard_id shard);
  void finish_announcement(shard_id shard);
  void drain(shard_id shard);
  void revoke(shard_id shard);
  void disown(shard_id shard);
  void drop_content(shard_id shard);
  void send_echo(peer& to);
  void on(peer& from, shard_grant& grant);
  void on(peer& from, const shard_echo& echo);

  // shard_orphans.cpp: older copies
  /// Keeps the changes that the owner of `epoch` may lack as orphans.
  void supersede(shard_id shard, std::uint64_t epoch, const detail::shard_ancestry& successor);
  void add_orphans(shard_id shard, entity_states states, entity_states tombstones);
  /// Merges the orphans of a shard into its content.
  void adopt_orphans(shard_id shard);
  void merge_orphans(shard_id shard, orphans source, entity_states& states,
                     entity_states& tombstones);
  void adopt_if_newer(shard_content&& incoming);

  // shard_grants.cpp: the claims of others
  void on(peer& from, shard_claim& claim);
  void send_grants(peer& to);
  /// Both return whether this member agrees now: to a claimant, and to an owner.
  bool release_to(const peer& claimant, shard_id shard);
  bool confirm_owner(const peer& sender, const claimed_shard& claim);
  [[nodiscard]] bool is_owned_by_peer(shard_id shard) const;
  /// Adds what this member has of a shard. Returns about how many bytes that is.
  std::size_t add_content(const peer& claimant, const claimed_shard& claim, shard_grant& grant);

  // shard_replication.cpp
  [[nodiscard]] replica* replica_at(const peer& holder, shard_id shard);
  void renew_replicas(shard_id shard);
  void update_replication(shard_id shard);
  void send_snapshots(peer& to);
  void replicate(shard_change change);
  void apply_change(shard_change change);
  [[nodiscard]] replicated_shard version_held(shard_id shard) const;
  void on(peer& from, shard_snapshots& snapshots);
  void on(peer& from, shard_change& change);
  void on(peer& from, const replica_ack& ack);
  /// Joins the acknowledgment that the driver has not taken yet, if that is the last action.
  void acknowledge_change(const peer& owner, shard_id shard);

  /// The low bits of an epoch are those of `member_hash` of its owner.
  static constexpr std::uint64_t epoch_step = std::uint64_t{1} << 24U;
  [[nodiscard]] static std::uint64_t member_hash(const member_ref& member);
  [[nodiscard]] static std::vector<std::uint64_t>
  sorted_hashes(const std::vector<placement_member>& members);

  const entity_config& config_;
  entity_actions& actions_;
  const bool runs_one_side_;
  view view_;
  detail::shard_owners owners_;
  bool has_had_peers_ = false;
  std::uint64_t tombstones_dropped_ = 0;
  phases phases_;
  std::vector<shard_entry> shards_;
  std::map<shard_id, orphans> orphans_;
  /// Shards in which a merge has dropped acknowledged changes, until that is reported.
  shard_set forked_;
  std::map<node_id, peer> peers_;
  std::deque<std::pair<member_ref, shard_message>> early_;
  /// When each announcement stops waiting, in order.
  std::deque<std::pair<time_point, shard_id>> announcements_;
  std::vector<shard_id> unfence_requests_;
  /// What `proceed` returns next.
  std::vector<shard_id> advanced_;
  /// Any peer may need claims or snapshots. That is the slowest path of `proceed`.
  bool is_dirty_ = false;
  /// A claim or grant has arrived.
  bool has_claim_input_ = false;
  /// A message was sent that needs a response.
  bool expects_response_ = false;
  /// Of claims, snapshots and echoes.
  std::uint32_t last_number_ = 0;
  time_point next_echo_ = never;
  /// When the held announcements leave.
  time_point batch_due_ = never;
};

} // namespace caf_gossip
