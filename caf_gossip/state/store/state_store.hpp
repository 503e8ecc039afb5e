/// The entries that all members have published, as far as this node knows them.
///
/// Every accepted entry gets an arrival number: the revision that it makes of the store. For each
/// peer one number is enough, the watermark. The peer may lack what arrived after it.
///
/// Watermarks are local, so they cannot tell what a peer has received from others. For that, the
/// store knows which sequence numbers of each owner it holds (`held_writes`). These ranges say
/// nothing about heartbeats, whose numbers anybody can make up, or about live host entries, which
/// deltas may omit. Invariant: but for the heartbeat, this node's entries arrive in the order of
/// their sequence numbers.
///
/// In a large cluster, a member without a heartbeat counts as having an empty one, for readers and
/// in the hash. So members that publish nothing have equal hashes without any exchange. The hash is
/// that of a store which has these heartbeats.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/signatures/node_signatures.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/state/event.hpp"
#include "caf_gossip/state/message.hpp"
#include "caf_gossip/state/metrics.hpp"
#include "caf_gossip/state/store/change_journal.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "caf_gossip/state/store/sequence_ranges.hpp"

namespace caf_gossip {

/// Bounds of the store.
struct state_limits {
  std::size_t value_bytes = 64U << 10U;
  /// Keys of one member, without tombstones and short entries under reserved keys.
  std::size_t keys = 1U << 17U;
  /// The bytes of one member and of all, as `entry_bytes` counts them. Short entries under reserved
  /// keys count for all members together only, and are never refused for it.
  std::size_t member_bytes = 48U << 20U;
  std::size_t bytes = 256U << 20U;

  /// The part of `bytes` that others cannot take from this node.
  [[nodiscard]] std::size_t own_bytes() const { return std::min(member_bytes, bytes / 16); }

  /// A tombstone that all peers have acknowledged is forgotten after the first time, any tombstone
  /// after the second one.
  duration tombstone_grace = std::chrono::seconds{20};
  duration tombstone_ttl = std::chrono::hours{24};
};

/// Bounds of one delta.
struct delta_limits {
  /// Exact. This node is one of them as soon as it has anything to say; with a bound of 1 it takes
  /// turns with the others.
  std::size_t members = 50;
  /// As `entry_bytes` counts them; at least twice the largest entry.
  std::size_t bytes = 256U << 10U;
  /// Heartbeats of other members that were only refreshed.
  std::size_t heartbeats = 8;
};

[[nodiscard]] inline state_limits store_limits(const config& cfg) {
  return {cfg.state_value_bytes_max,
          cfg.state_keys_max,
          cfg.state_member_bytes_max,
          cfg.state_bytes_max,
          10 * duration{cfg.gossip_request_timeout},
          cfg.tombstone_ttl};
}

/// Returns the bounds of a request or an answer.
[[nodiscard]] inline delta_limits message_limits(const config& cfg) {
  return {cfg.gossip_max_send, cfg.state_message_bytes_max};
}

/// Returns the bounds of a broadcast, which has to fit into one datagram.
[[nodiscard]] inline delta_limits broadcast_limits(const config& cfg) {
  constexpr std::size_t envelope_bytes = 200;
  return {cfg.gossip_max_send, cfg.datagram_bytes_max - envelope_bytes};
}

/// Entries in the order in which they arrived, each under a number that only grows.
///
/// Append is O(1) amortized, everything else O(log n). An erased entry leaves a gap. The log
/// removes its gaps when there are more of them than entries.
template <class T>
class arrival_log {
public:
  struct slot {
    std::uint64_t number = 0;
    /// nullptr after it was erased.
    const T* what = nullptr;
  };

  using iterator = typename std::deque<slot>::const_iterator;

  /// `number` must be greater than all before. The pointer must stay valid until `erase`.
  void append(std::uint64_t number, const T* what) { slots_.push_back({number, what}); }

  void erase(std::uint64_t number) {
    const auto found = find(number);
    if (found == slots_.end() || found->number != number || found->what == nullptr)
      return;
    found->what = nullptr;
    if (++gaps_ > slots_.size() / 2 + gaps_tolerated)
      compact();
  }

  void clear() {
    slots_.clear();
    gaps_ = 0;
  }

  /// Returns the first slot above `number`. Slots may be gaps.
  [[nodiscard]] iterator after(std::uint64_t number) const {
    return std::upper_bound(slots_.begin(), slots_.end(), number,
                            [](std::uint64_t n, const slot& s) { return n < s.number; });
  }
  [[nodiscard]] iterator end() const { return slots_.end(); }

  [[nodiscard]] const T* at(std::uint64_t number) const {
    const auto found = number == 0 ? slots_.end() : after(number - 1);
    return found == slots_.end() || found->number != number ? nullptr : found->what;
  }

private:
  static constexpr std::size_t gaps_tolerated = 64;

  typename std::deque<slot>::iterator find(std::uint64_t number) {
    return std::lower_bound(slots_.begin(), slots_.end(), number,
                            [](const slot& s, std::uint64_t n) { return s.number < n; });
  }

  void compact() {
    std::erase_if(slots_, [](const slot& s) { return s.what == nullptr; });
    slots_.shrink_to_fit();
    gaps_ = 0;
  }

  std::deque<slot> slots_;
  std::size_t gaps_ = 0;
};

class delta_builder;
class state_ranges;

struct state_delta {
  gossip_state state;
  /// The watermark of a peer that has merged this.
  std::uint64_t up_to = 0;
  /// Number of entries that the peer lacks. Refreshed heartbeats do not count.
  std::size_t entries = 0;
  /// The same as `up_to` for the entries of this node, and the last sequence number among these;
  /// 0 = there are none above the watermark.
  std::uint64_t own_up_to = 0;
  std::uint64_t own_last = 0;
  /// An entry had no room.
  bool is_full = false;
};

namespace detail {

/// The place of an entry starts with so many bits of its owner's hash. The rest depends on its key.
inline constexpr unsigned owner_bits = 16;
inline constexpr auto key_mask = ~std::uint64_t{0} >> owner_bits;

} // namespace detail

/// The peer that a delta is for.
struct delta_target {
  node_id id;
  /// Entries with this mark came from the peer and are not sent back.
  std::uint32_t source = 0;
  std::uint64_t watermark = 0;
  /// The last message held entries of this node only: now the others come first.
  bool others_turn = false;
  /// Only the entries of this node count, and `watermark` is about these.
  bool is_own_only = false;
  /// Live host entries do not count (direct_broadcast.hpp).
  bool omits_host_entries = false;
  /// Except for those of this member.
  std::string_view confirmed_host{};
  /// Heartbeats that were implied do not count. A peer that implies none gets them from their
  /// owners, or by a comparison.
  bool omits_implied_heartbeats = false;

  // -- only with the summary of a peer -----------------------------------------------------------

  /// Sorted by owner. A delta ends before the first entry of an owner that is not listed.
  const std::vector<held_writes>* held = nullptr;
  /// Replaces `watermark` for the entries of this node.
  std::optional<std::uint64_t> own_watermark = std::nullopt;
  std::size_t own_bytes_max = std::numeric_limits<std::size_t>::max();
  /// `held` is too old for the entries of others that have arrived after this revision.
  std::uint64_t held_at = std::numeric_limits<std::uint64_t>::max();
};

/// This node lacks entries of an owner, because they exceed a limit.
struct state_refusal {
  /// Grows with each refused entry.
  std::uint64_t count = 0;
  /// Of the last one. It names the setting.
  std::string reason;
};

/// How many received entries were accepted or not, since construction.
struct merge_counts {
  std::uint64_t accepted = 0;
  std::uint64_t stale = 0;
  std::uint64_t refused = 0;
};

/// Entries of a detached member that the store has deleted.
struct swept_entries {
  /// The live entries, as removed and without a time.
  std::vector<gossip_update> removals;
  /// With tombstones, and without the heartbeat.
  gossip_member_state entries;
  bool is_last = false;
};

/// Selects the live entries under a key, or under all keys that begin with it.
struct entry_query {
  std::string_view key;
  bool is_prefix = false;
  bool is_own_only = false;
  /// Leaves out the entries that have changed after this revision.
  std::uint64_t revision_max = std::numeric_limits<std::uint64_t>::max();
};

/// A part of a long read, which takes about a millisecond at most.
struct entry_page {
  /// Tombstones count too.
  static constexpr std::size_t entries_max = 1024;
  /// The last value may exceed it.
  static constexpr std::size_t bytes_max = 1U << 20U;

  std::vector<gossip_update> entries;
  /// The next page follows this entry; nothing after the last page.
  std::optional<entry_name> end;
};

class state_store {
public:
  state_store(const state_limits& limits, unix_clock clock,
              std::shared_ptr<const node_signatures> signatures = nullptr)
      : limits_(limits), clock_(clock), signatures_(std::move(signatures)) {}

  // -- members ----------------------------------------------------------------------------------

  /// Empties the store and makes this node its only member. Revisions continue.
  void open(const node_id& self);
  /// Sets the incarnation of this node. All peers need its entries again.
  void set_incarnation(std::uint64_t incarnation);
  void clear();
  /// Adds a member without entries. Forgets another incarnation of it.
  void admit(const node_id& id, std::uint64_t incarnation);
  /// Removes a member with all its entries. Returns its live entries as removed, without a time.
  /// Does nothing for this node itself.
  std::vector<gossip_update> forget(const node_id& id);

  /// `forget` in steps. This one hides another member's entries, whatever their number, from all
  /// readers, peers and limits. Sweep until `is_last` before the same id is detached again.
  void detach(const node_id& id);
  /// Deletes up to `count` entries of a detached member.
  [[nodiscard]] swept_entries sweep(const node_id& id, std::size_t count);
  /// Deletes those of its entries that these later entries would replace.
  [[nodiscard]] swept_entries sweep_keys(const node_id& id, const gossip_member_state& later);

  // -- entries of this node (stored keys, see key.hpp) ------------------------------------------

  /// Sets an entry. Its sequence number is one more than that of the last write. A plain key
  /// replaces the map under it. Errors: invalid_argument (value too large), limit_reached,
  /// invalid_state (an entry of a map under a key with a plain value).
  expected<void> set_own(std::string_view key, byte_buffer value, time_point now);
  /// Removes an entry, or the map under a plain key, with one write. Returns whether there was one.
  bool remove_own(std::string_view key, time_point now);

  // -- entries of others ------------------------------------------------------------------------

  /// Accepts the entries that are newer than those in the store, in the order in which the owner
  /// wrote them. Appends one update for each (S2.5). The member must be admitted under this
  /// incarnation.
  void merge(const node_id& id, const gossip_member_state& remote, std::uint32_t source,
             time_point now, std::vector<gossip_update>& updates);

  /// Compares the entries of this node with those that another member has of it. Where the other
  /// member has a newer one, or a key that this node does not have, this node writes again with a
  /// higher sequence number. A key above the limits only raises that number. A heartbeat raises the
  /// number of heartbeats only, because anybody can make one up. Returns the number of such
  /// entries.
  std::uint64_t resolve_own(const gossip_member_state& remote, time_point now);

  /// Removes an entry without a tombstone. Returns it as removed if it was live.
  std::optional<gossip_update> drop(const node_id& id, const std::string& stored_key);

  // -- held writes ------------------------------------------------------------------------------

  /// Returns the hash of a known member's id and incarnation.
  [[nodiscard]] std::uint64_t owner_hash(const node_id& id) const { return members_.at(id).hash; }
  /// Returns what this node holds of an owner; no ranges for an unknown owner.
  [[nodiscard]] held_writes held_of(std::uint64_t owner) const;
  /// This node holds these writes of another member. No range reaches beyond the last write that
  /// this node has seen, so no peer can make it miss later writes.
  void add_held(std::uint64_t owner, sequence_range range);
  /// Adds the ranges of a peer for each owner of which it has the same live entries.
  void adopt_held(const std::vector<held_writes>& theirs);
  /// Returns what this node holds of the owners whose entries the peer may lack, the oldest entry
  /// first, up to `count` owners.
  [[nodiscard]] std::vector<held_writes> held_of_lacking(const delta_target& target,
                                                         std::size_t count) const;
  [[nodiscard]] std::size_t bytes_of(const node_id& id) const { return members_.at(id).bytes; }
  /// Returns the highest sequence number of this node's tombstones that it has forgotten.
  [[nodiscard]] std::uint64_t own_collected() const { return self_->collected; }
  [[nodiscard]] bool signs() const { return signatures_ != nullptr; }

  // -- refused entries --------------------------------------------------------------------------

  /// By owner. An item stays until `end_refusal`, or until its owner is forgotten.
  [[nodiscard]] const std::map<node_id, state_refusal>& refusals() const { return refusals_; }
  /// This node has all entries of the owner again.
  void end_refusal(const node_id& id) { refusals_.erase(id); }
  void end_refusals() { refusals_.clear(); }
  /// Do all these places belong to an owner with a refusal?
  [[nodiscard]] bool is_refused(const hash_range& places) const;
  /// Returns all other places, sorted.
  [[nodiscard]] std::vector<hash_range> unrefused_places() const;

  // -- what to send -----------------------------------------------------------------------------

  /// Returns what a peer may lack: entries of this node first, then the others in the order of
  /// their arrival. `heartbeat_cursor` is the member whose refreshed heartbeat was sent last; it
  /// moves on.
  [[nodiscard]] state_delta delta_for(const delta_target& target, const delta_limits& limits,
                                      node_id& heartbeat_cursor) const;

  /// Adds the entries that follow a position, until there is no room. Returns where the rest
  /// begins, or nothing when there is none.
  [[nodiscard]] std::optional<state_position> add_page(state_position from,
                                                       delta_builder& to) const;

  /// May the peer lack any entry?
  [[nodiscard]] bool has_delta_for(const delta_target& target) const;
  /// Returns the places of a known member, with the sum of all live entries there.
  [[nodiscard]] hash_range range_of(const node_id& owner) const;

  // -- tombstones -------------------------------------------------------------------------------

  /// Forgets old tombstones. `acknowledged_by_all` is the lowest watermark of all peers.
  void collect(std::uint64_t acknowledged_by_all, time_point now);
  /// Returns the arrival number up to which tombstones are older than half of `tombstone_grace`,
  /// and so will soon wait for acknowledgments only; 0 = there is no such tombstone.
  [[nodiscard]] std::uint64_t last_aged_tombstone(time_point now) const;

  // -- for readers that keep a copy -------------------------------------------------------------

  /// See `change_journal::take`.
  [[nodiscard]] store_changes take_changes(bool keeps_recording) {
    return journal_.take(keeps_recording);
  }
  /// Returns nullptr unless readers see a value under this stored key.
  [[nodiscard]] const byte_buffer* live_value(const node_id& id, std::string_view stored_key) const;

  /// Takes owner, stored key and `live_value`. Returns whether to continue.
  using entry_visitor = std::function<bool(const node_id&, const std::string&, const byte_buffer*)>;
  /// Visits the entries under a key or prefix that follow `after`. Returns the entry at which
  /// `visit` has stopped, or nothing at the end.
  [[nodiscard]] std::optional<entry_name> scan(std::string_view key, bool is_prefix,
                                               const entry_name& after,
                                               const entry_visitor& visit) const;
  /// Returns the entries that follow `after`, by owner and key. Each has at most the revision
  /// `query.revision_max`.
  [[nodiscard]] entry_page read_page(const entry_query& query, const entry_name& after) const;

  // -- queries ----------------------------------------------------------------------------------

  /// Returns the values of all members under a key.
  [[nodiscard]] gossip_values get(std::string_view key) const;
  /// Returns one value, or a map encoded as one value. Returns nothing for an unknown member or
  /// key.
  [[nodiscard]] std::optional<gossip_key_value> get(const node_id& id, std::string_view key) const;
  [[nodiscard]] std::optional<byte_buffer> get_map_entry(const node_id& id, std::string_view key,
                                                         std::string_view map_key) const;
  /// Returns the map of one member; an empty one for a plain value and for an unknown key.
  [[nodiscard]] std::map<std::string, byte_buffer> get_map(const node_id& id,
                                                           std::string_view key) const;
  /// Returns the live entries under a key, or under all keys that begin with it, as updates.
  [[nodiscard]] std::vector<gossip_update> read_updates(std::string_view key, bool is_prefix) const;
  /// Returns a hash of the members and of their live entries under a key. It copies no value.
  [[nodiscard]] std::uint64_t fingerprint(std::string_view key) const;
  /// Returns an entry as it is stored; nullptr when there is none.
  [[nodiscard]] const gossip_key_value* find(const node_id& id, std::string_view stored_key) const;
  /// The same, but nullptr also when the peer has it: as its owner or its source, or because it has
  /// acknowledged it.
  [[nodiscard]] const gossip_key_value* find_lacking(const delta_target& peer, const node_id& id,
                                                     std::string_view stored_key) const;

  /// Returns the id of this node. Only after `open`.
  [[nodiscard]] const node_id& self() const { return self_->id; }
  [[nodiscard]] bool has_member(const node_id& id) const { return members_.count(id) > 0; }
  /// Returns 0 for members that are not admitted.
  [[nodiscard]] std::uint64_t incarnation_of(const node_id& id) const;
  [[nodiscard]] std::vector<node_id> members() const;
  /// Returns owner and stored key of all entries but the tombstones.
  [[nodiscard]] std::set<std::pair<node_id, std::string>> keys() const;

  [[nodiscard]] std::uint64_t revision() const { return revision_; }
  /// Raises the revision for a change that readers see but that is not one of entries.
  void bump() { ++revision_; }
  [[nodiscard]] std::uint64_t own_sequence() const { return last_own_.sequence; }
  /// Returns the arrival number of the last entry of this node that peers need.
  [[nodiscard]] std::uint64_t last_own_arrival() const { return last_own_.arrival; }
  [[nodiscard]] std::uint64_t hash() const { return all_.hash; }
  /// Returns the hash that messages carry. It is never 0, which would mean "not said".
  [[nodiscard]] std::uint64_t wire_hash() const {
    return std::max<std::uint64_t>(all_.hash + (implies_heartbeats_ ? all_.implied_hash : 0), 1);
  }
  /// The same without implied heartbeats, for a client that copies the entries.
  [[nodiscard]] std::uint64_t mirror_hash() const { return std::max<std::uint64_t>(all_.hash, 1); }
  /// True from so many members on, until `clear`.
  static constexpr std::size_t large_cluster = 16;
  [[nodiscard]] bool implies_heartbeats() const { return implies_heartbeats_; }
  [[nodiscard]] std::size_t own_keys() const { return self_ != nullptr ? self_->keys : 0; }
  [[nodiscard]] std::size_t entries() const { return all_.entries; }
  [[nodiscard]] std::size_t bytes() const { return all_.bytes; }
  [[nodiscard]] std::size_t tombstones() const { return tombstones_.size(); }
  [[nodiscard]] const merge_counts& counts() const { return counts_; }
  void add_to(state_metrics& result) const;

private:
  friend class delta_builder;
  friend class state_ranges;

  struct member;

  /// There is one for each entry in the cluster, so the next three fields fill the gap behind `kv`.
  struct stored {
    [[no_unique_address]] gossip_key_value kv;
    /// Hashes ask for it all the time.
    bool is_heartbeat = false;
    /// An empty heartbeat of another member, which has replaced an implied one.
    bool was_implied = false;
    std::uint32_t source = 0;
    member* owner = nullptr;
    std::uint64_t arrival = 0;
  };

  using entry_map = std::map<std::string, stored, std::less<>>;
  using item = entry_map::value_type;

  struct member {
    node_id id;
    std::uint64_t incarnation = 0;
    /// The hash of id and incarnation.
    std::uint64_t hash = 0;
    entry_map entries;
    /// Keys and bytes that count for the limits of a member: those of all but the reserved keys.
    std::size_t keys = 0;
    std::size_t bytes = 0;
    /// The sum of the hashes of its live entries, and their number.
    std::uint64_t sum = 0;
    std::size_t live = 0;
    /// The highest sequence number of its tombstones that this node has forgotten.
    std::uint64_t collected = 0;
    /// `sum` without the heartbeat.
    std::uint64_t value_sum = 0;
    /// The highest sequence number that this node has seen, without heartbeats.
    std::uint64_t highest = 0;
    /// Only for another member. Invariant: no range reaches beyond `highest`.
    sequence_ranges held{};
    /// The revision of `detach`; 0 for a member. The logs list its entries until they are swept.
    std::uint64_t detached_at = 0;
  };

  [[nodiscard]] static std::vector<const gossip_member_state::value_type*>
  newer_than(const entry_map& mine, const gossip_member_state& received);

  /// Of the entries of this node.
  struct own_numbers {
    std::uint64_t sequence = 0;
    /// That of its heartbeat, or a higher one that somebody has made up.
    std::uint64_t heartbeat = 0;
    std::uint64_t arrival = 0;
  };

  struct totals {
    std::uint64_t hash = 0;
    /// The sum of `implied_hash_of` the members without a heartbeat.
    std::uint64_t implied_hash = 0;
    std::size_t entries = 0;
    std::size_t bytes = 0;
  };

  enum class merge_result : std::uint8_t { accepted, stale, refused };

  /// Keys and bytes of the entries that a write replaces.
  struct footprint {
    std::size_t keys = 0;
    std::size_t bytes = 0;
  };

  /// Appends an update if the entry was accepted.
  merge_result accept(member& owner, const std::string& key, const gossip_key_value& what,
                      std::uint32_t source, time_point now, std::vector<gossip_update>& updates);
  void refuse(member& owner, std::uint64_t sequence, std::string reason);
  void note_write(member& owner, std::uint64_t sequence);
  [[nodiscard]] const member* member_with(std::uint64_t hash) const;
  [[nodiscard]] footprint replaced_by(member& owner, entry_map::iterator at, std::string_view key,
                                      std::uint64_t sequence) const;
  [[nodiscard]] expected<void> fits(const member& owner, const footprint& replaced,
                                    const std::string& key, const byte_buffer& value,
                                    bool is_removal) const;
  /// Puts an entry into the store. Every write of this node and of others ends here.
  const item& apply(member& owner, entry_map::iterator at, std::string_view key,
                    gossip_key_value what, std::uint32_t source, time_point now);
  void publish_own(std::string_view key, byte_buffer value, bool removed, time_point now);
  [[nodiscard]] std::uint64_t next_number(std::string_view key);
  [[nodiscard]] const node_signatures* signatures_for(std::string_view key) const;
  void sign_own(std::string_view key, gossip_key_value& what) const;
  [[nodiscard]] bool is_signed(const member& owner, std::string_view key,
                               const gossip_key_value& what) const;
  /// `is_visible` is false if the entry itself stays the same for readers.
  void record_change(const item& entry, bool is_visible);
  entry_map::iterator sweep_entry(entry_map::iterator entry, swept_entries& result);
  void finish_sweep(const member& owner, swept_entries& result);
  void drop_map(member& owner, entry_map::iterator plain);
  entry_map::iterator erase(entry_map::iterator which);
  void account(const item& what, bool added);
  void list(item& what, time_point now);
  void unlist(const item& what);
  void set_hash(member& of, std::uint64_t incarnation);
  void drop_hash(const member& of);
  [[nodiscard]] static std::uint64_t version_of(const item& what);
  [[nodiscard]] static std::uint64_t key_hash_of(const item& what);
  [[nodiscard]] static std::uint64_t implied_hash_of(const member& owner);
  [[nodiscard]] static std::uint64_t hash_of(const item& what);
  [[nodiscard]] gossip_update update_of(const item& what, unix_time at) const;
  void read_updates(const member& of, std::string_view key, bool is_prefix,
                    std::vector<gossip_update>& to) const;
  [[nodiscard]] static bool is_shadowed(const member& owner, std::string_view key,
                                        std::uint64_t sequence);
  [[nodiscard]] static bool is_live_plain(const member& owner, std::string_view key);
  [[nodiscard]] static bool is_live(const item& what);
  template <class Visit>
  std::optional<entry_name> scan_items(const entry_query& query, const entry_name& after,
                                       const Visit& visit) const;
  template <class Visit>
  static void visit_live(const member& of, std::string_view key, bool is_prefix,
                         const Visit& visit);
  [[nodiscard]] std::optional<gossip_key_value> read(const member& of, std::string_view key) const;
  [[nodiscard]] const member* member_of(const node_id& id) const;
  [[nodiscard]] const stored* find_stored(const node_id& id, std::string_view stored_key) const;
  void add_heartbeats(delta_builder& to, const delta_limits& limits, node_id& cursor) const;

  state_limits limits_;
  unix_clock clock_;
  std::shared_ptr<const node_signatures> signatures_;
  std::map<node_id, member> members_;
  std::map<node_id, member> detached_;
  std::multimap<std::uint64_t, const member*> by_hash_;
  member* self_ = nullptr;
  arrival_log<item> own_log_;
  arrival_log<item> log_;
  /// The times at which the tombstones arrived, by arrival number.
  std::map<std::uint64_t, time_point> tombstones_;
  std::uint64_t revision_ = 0;
  own_numbers last_own_;
  totals all_;
  bool implies_heartbeats_ = false;
  merge_counts counts_;
  std::map<node_id, state_refusal> refusals_;
  change_journal journal_;
};

/// Collects entries for a peer within the bounds of one message.
class delta_builder {
public:
  using item = state_store::item;

  delta_builder(const delta_target& target, const delta_limits& limits, std::uint64_t top)
      : target_(target), limits_(limits) {
    delta_.up_to = delta_.own_up_to = top;
  }

  /// Add what the peer lacks in the order of arrival, until a bound is reached.
  void add_own(const arrival_log<item>& log, std::size_t bytes_max);
  void add_others(const arrival_log<item>& log, std::size_t bytes_max);

  /// Tells whether the peer lacks any entry of the log.
  [[nodiscard]] bool has_any(const arrival_log<item>& log) const {
    return std::any_of(log.after(target_.watermark), log.end(),
                       [this](const auto& slot) { return is_lacking(slot.what); });
  }

  /// Adds one entry. Returns false when it does not fit into `bytes_max`.
  bool add(const item& what, std::size_t bytes_max) {
    const auto& owner = *what.second.owner;
    auto& members = delta_.state.members;
    auto found = members.lower_bound(owner.id);
    const bool is_first = found == members.end() || found->first != owner.id;
    const auto size = entry_bytes(what.first, what.second.kv.value)
                      + (is_first ? owner.id.size() + member_overhead : 0);
    if (bytes_ + size > bytes_max || (is_first && members.size() >= limits_.members))
      return false;
    if (is_first)
      found = members.emplace_hint(found, owner.id, gossip_state::member{owner.incarnation, {}});
    if (found->second.entries.emplace(what.first, what.second.kv).second)
      bytes_ += size;
    return true;
  }

  /// The same with the bound of the whole message.
  bool add(const item& what) { return add(what, limits_.bytes); }

  /// A peer does not need its own entries.
  [[nodiscard]] bool is_for(const state_store::member& owner) const {
    return owner.id != target_.id;
  }
  [[nodiscard]] state_delta& delta() { return delta_; }

  /// May the peer lack this entry of a log? False for a gap.
  [[nodiscard]] bool is_lacking(const item* what) const {
    return what != nullptr && what->second.owner->detached_at == 0 && is_for(*what->second.owner)
           && (what->second.source == 0 || what->second.source != target_.source)
           && !(target_.omits_implied_heartbeats && what->second.was_implied)
           && !(target_.omits_host_entries && !what->second.kv.removed
                && detail::is_host_entry(what->first)
                && what->second.owner->id != target_.confirmed_host)
           && !is_held(*what);
  }

  /// Has the peer reported that it holds this entry?
  [[nodiscard]] bool is_held(const item& entry) const;
  /// Do the ranges of `held_writes` say anything about this entry?
  [[nodiscard]] static bool is_numbered(const item& entry) {
    return !entry.second.is_heartbeat
           && (entry.second.kv.removed || !detail::is_host_entry(entry.first));
  }

private:
  /// Adds an entry that the peer may lack, or ends the delta before it and returns false.
  bool add_next(const item& entry, std::size_t bytes_max, bool is_in_time);

  /// Bytes that a member takes in a message besides its id and its entries.
  static constexpr std::size_t member_overhead = 64;

  const delta_target& target_;
  delta_limits limits_;
  state_delta delta_;
  std::size_t bytes_ = 0;
};

} // namespace caf_gossip
