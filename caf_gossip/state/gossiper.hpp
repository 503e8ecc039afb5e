/// The core of the key/value plane: what members publish, in every member's hands.
///
/// It decides who may say what, puts it into the store, and tells its protocols what has changed:
///
/// - liveness: which members state is exchanged with (heartbeats, blocks, members that left)
/// - broadcasts: changed entries to a few random peers at once, or those of a steady writer to all
/// - exchange: deltas to peers in rounds, until they have acknowledged everything
/// - transfer: the state of all members to a node that has just come
/// - resume: only the difference to the entries that a node had before a rejoin
/// - removal: the entries of a member that is gone, in slices
/// - retry: the entries that this node has refused, when it may have room for them
/// - repair: comparison with peers whose stores stay different
/// - zones: digests instead of deltas to peers in other zones
/// - mirror: the store of a member to a client, which has no peers
///
/// A value in, value out state machine: inputs take `now`, and their effects come out of
/// `take_outcome`. See docs/guide/sharing-state.md.
#pragma once

#include <chrono>
#include <cstdint>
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
#include "caf_gossip/base/rate_limit.hpp"
#include "caf_gossip/base/signatures/node_signatures.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/state/consensus/consensus.hpp"
#include "caf_gossip/state/event.hpp"
#include "caf_gossip/state/exchange/delta_exchange.hpp"
#include "caf_gossip/state/exchange/first_transfer.hpp"
#include "caf_gossip/state/exchange/member_removal.hpp"
#include "caf_gossip/state/exchange/pending_states.hpp"
#include "caf_gossip/state/exchange/state_broadcaster.hpp"
#include "caf_gossip/state/exchange/state_resume.hpp"
#include "caf_gossip/state/gossiper_state.hpp"
#include "caf_gossip/state/liveness/member_liveness.hpp"
#include "caf_gossip/state/message.hpp"
#include "caf_gossip/state/mirror/state_mirror.hpp"
#include "caf_gossip/state/repair/host_entry_repair.hpp"
#include "caf_gossip/state/repair/refusal_retry.hpp"
#include "caf_gossip/state/repair/state_repair.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "caf_gossip/state/store/state_context.hpp"
#include "caf_gossip/state/store/state_store.hpp"
#include "caf_gossip/state/zones/zone_exchange.hpp"

namespace caf_gossip {

/// The longest time to live of a key.
inline constexpr std::chrono::hours state_ttl_max{24 * 365};

/// Calls of users return not_started or already_stopped unless the gossiper runs. Nothing has
/// changed then.
class gossiper : private peer_listener {
public:
  /// Has no side effects. `cfg` must be valid; `seed` decides the choice of targets. With
  /// `signatures` members sign what they publish, and nobody else can write it.
  explicit gossiper(const config& cfg, std::uint64_t seed = 0, unix_clock clock = {},
                    std::shared_ptr<const node_signatures> signatures = nullptr);
  virtual ~gossiper() = default;
  gossiper(const gossiper&) = delete;
  gossiper& operator=(const gossiper&) = delete;

  // -- lifecycle --------------------------------------------------------------------------------

  /// Begins the loop with an empty store; the first round is due one interval later. Errors:
  /// already_started (running or stopping: the running loop is not disturbed).
  expected<void> start(const node_id& self, time_point now);
  /// Sets incarnation and address of this node. A new incarnation keeps what this node has
  /// published and forgets what it has received.
  void set_self(const member_ref& self, time_point now);
  /// Refuses new work, and sends the leave announcement to `gossip_fan_out` peers, each until it
  /// has all that this node published or a request to it fails. The loop runs until `finish_stop`.
  /// Errors: not_started, already_stopped (also while stopping).
  expected<void> begin_stop(time_point now);
  /// Tells whether every request was answered or has failed.
  [[nodiscard]] bool is_idle() const { return exchange_.pending_requests() == 0; }
  /// Ends the loop and forgets everything. Errors: invalid_state unless stopping.
  expected<void> finish_stop();
  /// Goes back to stopped after a start that failed halfway.
  void abandon_start();

  [[nodiscard]] gossiper_state state() const { return state_; }
  /// Errors: not_started (never started), already_stopped (stopping or stopped).
  [[nodiscard]] expected<void> require_running() const;

  // -- notices of the membership ----------------------------------------------------------------

  /// Sets the members in other zones than this node, with their zones. Call it before the topology
  /// that adds them.
  void set_remote_zones(std::map<node_id, std::string> zones) {
    node_.remote_zones = std::move(zones);
  }
  /// Sets the members. What other incarnations than these have published is forgotten, and refused
  /// from now on.
  void set_topology(const std::vector<member_ref>& members, time_point now);
  /// This node has formed its cluster (true), or has joined another one since. Whoever forms a
  /// cluster lacks nothing. Comes before the topology.
  void formed_cluster(bool is_founder, time_point now);
  /// A frame of a member has arrived, with the hash of its store; 0 = none.
  void heard(const member_ref& who, std::uint64_t state_hash, time_point now);
  /// So many calls of `heard` were left out.
  void missed(std::uint64_t signs) { node_.counted.signs_dropped += signs; }
  /// The failure detector takes a member for alive: a sign of life, and the end of a block that was
  /// put on it because its heartbeat had expired.
  void confirm_alive(const member_ref& who, time_point now);
  /// From now on writes fail with authority_conflict for this reason; empty = no longer.
  void exclude(std::string why) { excluded_ = std::move(why); }

  // -- writes of users --------------------------------------------------------------------------

  /// Errors as in gossiper_interface. With `ttl` the key is removed by itself after that time,
  /// unless it is set again; 1 ms to `state_ttl_max`.
  expected<void> set_state(std::string_view key, byte_buffer value, time_point now,
                           std::optional<milliseconds> ttl = {}) {
    return set_entry(to_stored_key(key).and_then(require_user_key), std::move(value), now, ttl);
  }
  expected<void> set_map_state(std::string_view key, std::string_view map_key, byte_buffer value,
                               time_point now, std::optional<milliseconds> ttl = {}) {
    return set_entry(to_stored_key(key, map_key).and_then(require_user_key), std::move(value), now,
                     ttl);
  }
  /// Removes a value, or a whole map. Removing what is not there changes nothing.
  expected<void> remove_state(std::string_view key, time_point now) {
    return remove_entry(to_stored_key(key).and_then(require_user_key), now);
  }
  expected<void> remove_map_state(std::string_view key, std::string_view map_key, time_point now) {
    return remove_entry(to_stored_key(key, map_key).and_then(require_user_key), now);
  }

  /// The same for stored keys (key.hpp), or the error instead of one. Only the library
  /// calls them, for keys that users cannot write.
  expected<void> set_entry(const expected<std::string>& stored, byte_buffer value, time_point now,
                           std::optional<milliseconds> ttl = {});
  expected<void> remove_entry(const expected<std::string>& stored, time_point now);

  /// Sets what the next heartbeats say. Errors as in member_liveness; also before the start.
  expected<void> set_actor_counts(const member_heartbeat& counts) {
    return liveness_.set_actor_counts(counts);
  }
  /// Emits a gossip_input_refused about something that this node's own code did wrong.
  void report(std::string what, std::string reason, time_point now);

  // -- reads of users ---------------------------------------------------------------------------

  /// Returns what every member has under a key; members without it are left out.
  [[nodiscard]] expected<gossip_values> get_state(std::string_view key) const;
  /// Errors: unknown_authority (no such member), state_not_found.
  [[nodiscard]] expected<gossip_key_value> get_state(const node_id& member,
                                                     std::string_view key) const;
  /// Returns one entry of a map of this node; nothing when there is none.
  [[nodiscard]] expected<std::optional<byte_buffer>> get_map_state(std::string_view key,
                                                                   std::string_view map_key) const;
  /// Returns the keys within a map of this node, sorted.
  [[nodiscard]] expected<std::vector<std::string>> get_map_keys(std::string_view key) const;
  [[nodiscard]] expected<merged_map> get_merged_map(std::string_view key) const;
  /// The same for one key within the map. Its cost does not depend on the size of the map.
  [[nodiscard]] expected<merged_map> get_merged_map(std::string_view key,
                                                    std::string_view map_key) const;
  /// Returns the values of all members that are not blocked, this node included, under some keys.
  [[nodiscard]] std::vector<member_values>
  values_of_active(const std::vector<std::string>& keys) const;
  /// Returns what is stored under a key, or under all keys that begin with it, as updates.
  [[nodiscard]] std::vector<gossip_update> read_updates(std::string_view key,
                                                        bool is_prefix) const {
    return node_.store.read_updates(key, is_prefix);
  }

  // -- for readers that keep a copy -------------------------------------------------------------

  [[nodiscard]] const state_store& store() const { return node_.store; }
  /// Includes the writes of this node. See `change_journal::take`.
  [[nodiscard]] store_changes take_changes(bool keeps_recording) {
    return node_.store.take_changes(keeps_recording);
  }

  // -- members ----------------------------------------------------------------------------------

  /// Blocks the incarnations that these ids have now; a member that is blocked already keeps its
  /// first block. Errors as in member_liveness.
  expected<void> block_members(const std::vector<node_id>& ids, time_point now);
  /// Errors: unknown_authority (not blocked). Its state comes back with the next exchanges.
  expected<void> unblock_member(const node_id& id, time_point now);
  [[nodiscard]] bool is_blocked(const node_id& id) const {
    return liveness_.blocks().find_blocked(id) != nullptr;
  }
  /// Returns the ids of the blocked members, sorted.
  [[nodiscard]] expected<std::vector<node_id>> blocked_members() const;
  /// Returns the same with incarnation, reason and time.
  [[nodiscard]] std::vector<blocked_member> blocks() const { return liveness_.blocks().list(); }
  /// Returns the members that state is exchanged with, sorted by id.
  [[nodiscard]] std::vector<member_ref> peers() const { return liveness_.peers(); }

  // -- network ----------------------------------------------------------------------------------

  /// Answers a request of another node. The answer's `rejected` is errc::none, unknown_authority,
  /// stale_incarnation, blocked, limit_reached, not_started, already_stopped, not_authentic or
  /// invalid_argument.
  gossip_response receive(const envelope& head, const gossip_request& what, time_point now);
  /// Takes a request without a correlation id, which is not answered.
  void receive_broadcast(const envelope& head, const gossip_request& what, time_point now);
  /// Whether this node takes state from the sender of `head`, which may be blocked or outdated.
  [[nodiscard]] bool accepts_sender(const envelope& head) const;
  /// A request of this node was answered. An answer to no pending request is counted, not merged.
  void answered(std::uint64_t token, const gossip_response& what, time_point now);
  /// A request of this node will not be answered.
  void failed(std::uint64_t token, const error& why, time_point now);

  /// The way of the state to clients. Only while the gossiper runs.
  [[nodiscard]] state_mirror& mirror(time_point now) {
    node_.advance(now);
    return mirror_;
  }
  [[nodiscard]] const state_mirror& mirror() const { return mirror_; }
  [[nodiscard]] bool is_client() const { return caf_gossip::is_client(node_.cfg); }

  // -- time and effects -------------------------------------------------------------------------

  /// Does what is due. Rounds are due at start + k * interval, however late they run. A round that
  /// was missed is left out.
  void tick(time_point now);
  [[nodiscard]] time_point next_deadline() const;
  /// When the next entry of this node reaches its time to live.
  [[nodiscard]] time_point next_expiry() const { return expiries_.next(); }
  [[nodiscard]] bool is_round_due(time_point now) const { return now >= next_round_; }
  [[nodiscard]] gossiper_outcome take_outcome() { return std::exchange(node_.outcome, {}); }
  [[nodiscard]] bool has_outcome() const { return !node_.outcome.empty(); }

  // -- queries ----------------------------------------------------------------------------------

  [[nodiscard]] const member_ref& self() const { return node_.self; }
  /// Rounds since construction.
  [[nodiscard]] std::uint64_t ticks() const { return rounds_; }
  /// Grows with every change that a reader could see: of values, members and blocks.
  [[nodiscard]] std::uint64_t revision() const { return node_.store.revision(); }
  /// Returns the number of this node's writes, heartbeats included.
  [[nodiscard]] std::uint64_t own_sequence() const { return node_.store.own_sequence(); }
  /// Equal hashes mean equal values; of a heartbeat its content counts. 0 while not running.
  [[nodiscard]] std::uint64_t state_hash() const {
    return is_active() ? node_.store.wire_hash() : 0;
  }
  /// Changes whenever the result of `values_of_active` for these keys does.
  [[nodiscard]] std::uint64_t fingerprint(const std::vector<std::string>& keys) const;
  /// The hash that clients compare.
  [[nodiscard]] std::uint64_t mirror_hash() const { return node_.store.mirror_hash(); }
  [[nodiscard]] state_holders holders() const { return exchange_.holders(); }
  /// The peers that are no holders because entries of this node exceed their limits.
  [[nodiscard]] std::vector<node_id> refusing_peers() const { return exchange_.refusing_peers(); }
  /// The members of which this node lacks entries because of its limits.
  [[nodiscard]] const std::map<node_id, state_refusal>& refusals() const {
    return node_.store.refusals();
  }
  /// Makes `holders` cover the host entries of this node in a large cluster, which costs traffic.
  void confirm_host_entries() { broadcasts_.confirm_host_entries(); }
  [[nodiscard]] bool confirms_host_entries() const { return exchange_.confirms_host_entries(); }
  /// Has this node had the state of all members since this incarnation of it came?
  [[nodiscard]] bool is_whole() const { return transfer_.is_whole() || mirror_.is_whole(); }
  [[nodiscard]] std::uint64_t entries() const { return node_.store.entries(); }
  /// The keys that count against `state_keys_max`.
  [[nodiscard]] std::size_t own_keys() const { return node_.store.own_keys(); }
  /// Returns how many a member has whose state this node receives; 0 = unknown.
  [[nodiscard]] std::uint64_t entries_expected() const { return transfer_.expected(); }
  [[nodiscard]] state_metrics metrics() const;
  /// Returns one entry of any member's map.
  [[nodiscard]] std::optional<byte_buffer> map_entry_of(const node_id& member, std::string_view key,
                                                        std::string_view map_key) const {
    return node_.store.get_map_entry(member, key, map_key);
  }

private:
  [[nodiscard]] bool is_running() const { return state_ == gossiper_state::running; }
  /// Running or stopping: there is a store, and other nodes may ask for it.
  [[nodiscard]] bool is_active() const {
    return is_running() || state_ == gossiper_state::stopping;
  }
  [[nodiscard]] expected<void> require_writable() const;
  void run_round();
  template <class Self, class Call>
  static void each_protocol(Self& of, const Call& call);
  void changed(const peer_change& what) override;
  void remove_own(const std::string& stored);
  void expire_at(const std::string& stored, time_point deadline);

  [[nodiscard]] errc refusal_of(const envelope& head, const gossip_request& what) const;
  bool merge_request(const envelope& head, const gossip_request& what);
  gossip_response answer(const envelope& head, const gossip_request& what);
  void go_on(const delta_exchange::ended_request& after, const gossip_response& what);
  void request_failed(const delta_exchange::ended_request& which);
  void continue_leave();

  /// Which of the merged entries other members may lack too, so that this node forwards them.
  enum class forwarding : std::uint8_t { none, of_library, all };

  [[nodiscard]] static forwarding forwarding_for(const state_summary& summary) {
    return summary.is_direct ? forwarding::of_library : forwarding::all;
  }
  std::uint64_t merge(const gossip_state& remote, std::uint32_t source, forwarding forwarded);
  void merge_member(const node_id& id, const gossip_member_state& remote, std::uint32_t source,
                    forwarding forwarded);
  void merge_resumed();
  void merge_response(const delta_exchange::ended_request& ended, const gossip_response& response);

  state_context node_;
  member_liveness liveness_;
  delta_exchange exchange_;
  state_broadcaster broadcasts_;
  first_transfer transfer_;
  state_resume resume_;
  member_removal removal_;
  refusal_retry retry_;
  state_repair repair_;
  detail::host_entry_repair host_repair_;
  zone_exchange zones_;
  state_mirror mirror_;
  pending_states pending_;

  gossiper_state state_ = gossiper_state::created;
  /// While this node stops: the peers that the leave announcement still has to reach.
  std::set<node_id> unreached_;
  /// Why this node may not write; empty = it may.
  std::string excluded_;
  time_point next_round_ = never;
  std::uint64_t rounds_ = 0;
  /// Entries of this node that are removed by themselves.
  named_deadlines expiries_;
  /// Of requests that have to be answered.
  sender_limit requests_;
};

} // namespace caf_gossip
