/// All decisions of one process about one entity type. Nodes and simulations run it.
///
/// Not thread-safe. Inputs append actions, which the shell takes and executes in order.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/activation/shard_host.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/entity_message.hpp"
#include "caf_gossip/entities/placement/founder_gate.hpp"
#include "caf_gossip/entities/placement/shard_placement.hpp"
#include "caf_gossip/entities/routing/shard_router.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entities/shard_message.hpp"
#include "caf_gossip/entities/storage/storage_queue.hpp"
#include "caf_gossip/entities/store_batch.hpp"
#include "caf_gossip/entities/store_port.hpp"
#include "caf_gossip/entities/store_records.hpp"
#include "caf_gossip/entities/turn/output_gate.hpp"
#include "caf_gossip/membership/event.hpp"
#include "caf_gossip/membership/partition_rule.hpp"
#include "caf_gossip/membership/snapshot.hpp"
#include "caf_gossip/membership/state_quorum.hpp"

namespace caf_gossip {

/// What a node knows of its cluster.
struct entity_view {
  std::shared_ptr<const membership_snapshot> membership;
  /// The members that respond to claims, including this node.
  std::vector<placement_member> reachable;
  /// It knows all members that were there before it.
  bool is_joined = false;
  /// What the hosts report of themselves. Only a core that `is_stopped` reads it.
  std::vector<entity_census> hosts{};
  /// The time of day minus the monotonic time.
  duration wall_offset{};
  /// Members that this node has blocked, unless they left gracefully. Filled only during a leave.
  std::vector<member_ref> blocked{};
  /// Only a core that `needs_majority` reads it.
  detail::state_gaps gaps{};

  /// Returns nullptr unless `membership` has this member.
  [[nodiscard]] const record* find_member(const node_id& id) const;
  /// Returns the reachable members that are alive and not leaving.
  [[nodiscard]] std::vector<placement_member> living() const;
};

class entity_core {
public:
  /// No other process has the same `seed`, which is not 0. The cores of one process share
  /// `host_wakeups`.
  entity_core(entity_config config, partition_policy in_partition, std::uint64_t seed,
              std::shared_ptr<detail::host_wakeups> host_wakeups = nullptr);
  entity_core(const entity_core&) = delete;
  entity_core& operator=(const entity_core&) = delete;

  [[nodiscard]] const entity_config& settings() const { return config_; }
  /// This process begins to host the type. Continues the work of its core `sender`, which has never
  /// hosted and gets no further input. Must be the first input.
  void take_over(entity_core& sender, time_point now);

  // -- members ------------------------------------------------------------------------------------

  /// Call it when the view has changed, and before each `tick`.
  void set_view(const entity_view& view, time_point now);
  /// Replaces `set_view` while the view is unchanged. Returns false if `set_view` is due anyway.
  [[nodiscard]] bool keep_view(duration wall_offset, time_point now);
  /// News of a join has arrived that the view does not have yet.
  void expect_growth(time_point now) { placement_.expect_growth(now); }
  /// After `tick`, pass the result of the first to the second of the process's other cores.
  [[nodiscard]] std::optional<std::uint64_t> take_settled_view() {
    return placement_.take_settled_view();
  }
  void follow_settled_view(std::uint64_t view, time_point now) {
    placement_.follow_settled_view(view);
    settle(now);
  }
  void observe(const member_status_changed& change) {
    partition_rule_.observe(change);
    host_.inboxes().crash_evidence().observe(change);
  }
  void receive(const member_ref& from, shard_message message, time_point now);
  /// The shards that this member refuses to run start without their lost states. Returns how many.
  std::size_t accept_loss(time_point now);
  /// For the membership, after each `set_view`.
  [[nodiscard]] const std::optional<detail::type_wish>& wish() const { return listing_.wish(); }
  /// This node leaves, and has `limit` for that. Activations and responses get the first half. An
  /// activation that does not react is abandoned after three quarters.
  void begin_leave(duration limit, time_point now) {
    host_.table().hurry_at(now + limit / 2, now + limit / 4 * 3);
    host_.work().begin_leave();
  }
  /// The leave has stalled, and ends after `rest`. The time of activations and responses is over.
  void hurry_leave(duration rest, time_point now) {
    if (const auto planned = host_.table().hurry_time(); planned != never && now < planned)
      host_.table().hurry_at(now, now + rest / 2);
  }
  /// Falls with each step of a handoff. A terminating activation can add a state, so it counts
  /// twice.
  [[nodiscard]] std::size_t handoff_backlog() const {
    return 2 * host_.table().size() + host_.table().states() + placement_.shards_held();
  }
  /// Does this member keep shards that another living host can still take over?
  [[nodiscard]] bool awaits_hosts() const {
    // A view that is kept for lack of states can still list this member as a host.
    const auto is_successor = [this](const placement_member& entry) {
      return entry.is_host && entry.member != standing_.self;
    };
    return standing_.may_run && std::ranges::any_of(standing_.living, is_successor)
           && !placement_.is_empty();
  }
  /// Counts the work that this leave has cut off, or is about to.
  [[nodiscard]] std::size_t unfinished_work() { return host_.work().unfinished(); }
  /// The time for the leave is over. Returns how many states are neither handed over nor saved.
  /// Without a successor, the store gets them for a last attempt.
  [[nodiscard]] std::size_t finish_leave();

  // -- messages -----------------------------------------------------------------------------------

  /// This process sends to an entity.
  void send(std::string key, std::unique_ptr<entity_payload> payload, time_point now);
  /// A message from another process, or an own message that has come back.
  void receive(entity_message message, time_point now);
  /// Returns the messages that go back to the origin before the acknowledgment; nothing if the
  /// origin has to ask again.
  [[nodiscard]] std::optional<std::vector<entity_message>> recall(const message_recall& request);
  void recall_acknowledged(std::uint64_t number, time_point now);
  /// This process is not empty until its messages so far have reached their entities, because no
  /// other process can recall them.
  void await_delivery(time_point now) { router_.await_delivery(now); }
  /// With a reason, the messages of this process fail instead of being sent.
  void set_refusal(std::optional<error> reason, time_point now) {
    router_.set_refusal(std::move(reason), now);
  }
  /// See `shard_router::may_resend`.
  [[nodiscard]] bool may_resend(const std::string& key, const member_ref* owner) const {
    return router_.may_resend(shard_of(key, config_.shards), owner);
  }
  /// The shell cannot deliver a message.
  void reject(entity_message message, error reason) {
    host_.buffer().reject(std::move(message), std::move(reason));
  }

  // -- activations, from `activate` until `reaped` ------------------------------------------------

  /// Records the change of a turn, and holds its outputs until all changes so far are as durable as
  /// the settings demand. Takes the record and the outputs out of `result`.
  void commit(const std::string& key, turn_result& result, time_point now);
  /// The activation takes no further message, and has half of `wait` to terminate.
  void retire(const std::string& key, time_point now) { host_.retire(key, now); }
  /// Could the shard still migrate if the entity's record had this many bytes?
  [[nodiscard]] bool fits_into_shard(const std::string& key, std::size_t bytes) {
    return host_.table().fits_into_shard(key, bytes);
  }
  /// An earlier reminder of the entity may stay due, and must not delay the one at this time.
  void expect_reminder(const std::string& key, wake_time due) {
    host_.wakeups().expect_reminder(key, due);
  }
  /// An activation with a pending wakeup or durable message has got a worker.
  void wakeup_started(const std::string& key, time_point now);
  /// The activation is not idle, or cannot give up its state. Returns false if it has to terminate
  /// all the same.
  [[nodiscard]] bool cancel_passivation(const std::string& key, time_point now);
  /// A `reap` action follows.
  void terminated(const std::string& key) { host_.table().terminated(key); }
  /// The successor gets the unread messages.
  void reaped(const std::string& key, std::vector<entity_message> unread, time_point now);
  /// Instead of `reaped`, after a transaction: the shell has a successor with the same index, which
  /// needs no load and no `activate`. Returns false, and does nothing, if that may not run.
  [[nodiscard]] bool restart(const std::string& key, std::vector<entity_message>& unread,
                             time_point now);

  // -- wakeups ------------------------------------------------------------------------------------

  void set_wakeups_paused(bool is_paused) { host_.set_wakeups_paused(is_paused); }
  /// Without a key, all parked entities. Returns how many.
  std::size_t resume_parked(const std::optional<std::string>& key, time_point now);
  [[nodiscard]] std::vector<parked_entity> parked() const { return host_.parked(); }
  /// Leaves out the entities that only have parked messages.
  [[nodiscard]] std::vector<parked_entity> parked_by_crashes() const {
    return host_.parked_by_crashes();
  }

  // -- durable messages and loans -----------------------------------------------------------------

  /// May an entity of this type send another durable message? Errors: limit_reached.
  [[nodiscard]] expected<void> admit_durable(const std::string& sender,
                                             const row_id& receiver) const {
    return host_.inboxes().admit_durable(sender, receiver);
  }
  /// A transaction has committed messages of entities of this type.
  void note_sent(std::vector<row_id> receivers, time_point now);
  /// Before `reaped`: a successor would do no better, so a durable message has failed.
  void failed_to_start(const std::string& key, const error& reason, time_point now) {
    host_.inboxes().failed_to_start(key, reason, now);
    host_.loans().failed_to_start(key, detail::factory_status::failed, reason.text);
  }
  /// Before `terminated`: the factory has quit, or has returned no behavior.
  void factory_declined(const std::string& key) {
    host_.loans().failed_to_start(key, detail::factory_status::declined, {});
  }
  [[nodiscard]] const detail::inbox_backlog& backlog() const { return host_.inboxes().backlog(); }
  [[nodiscard]] const detail::delivery_report& delivery() const { return host_.inboxes().report(); }
  [[nodiscard]] bool is_delivering_to(const std::string& key) const {
    return host_.inboxes().has_work(key);
  }
  /// See `entity_action::deliver_durable::is_suspect`.
  void durable_awaits(const std::string& key, time_point now);
  void durable_continues(const std::string& key, time_point now);
  /// See `entity_action::deliver_durable::may_overtake`. It causes no action.
  void durable_queued(const std::string& key, time_point now) {
    host_.inboxes().inboxes().queued(key, now);
  }
  /// An operator has changed the entity's messages in the store.
  void reread_inbox(const std::string& key, time_point now);
  /// No durable message of the entity starts before `until`, or before `reread_inbox` with its key.
  /// Returns `inbox_table::in_progress`, or 0 if the shard does not run here. A call queue holds
  /// only the `calls` with these positions.
  [[nodiscard]] std::optional<std::int64_t> hold_inbox(const std::string& key,
                                                       std::span<const std::int64_t> calls,
                                                       time_point until, time_point now);
  void finish_call(const entity_action::start_call& call, detail::attempt_outcome outcome,
                   time_point now);
  [[nodiscard]] std::vector<detail::call_report> calls() const {
    return host_.inboxes().calls().reports();
  }
  [[nodiscard]] detail::service_delay delay_of_service(time_point now) const {
    return host_.inboxes().calls().delay(now);
  }
  [[nodiscard]] std::vector<detail::planned_attempt>
  planned_attempts(std::span<const std::int64_t> positions, time_point now) const {
    return host_.inboxes().calls().plans(positions, now);
  }
  /// Sends each part of the notice to the owner of its entity.
  void notify_owners(detail::entity_notice notice, time_point now);
  void receive(const member_ref& from, const detail::entity_notice& notice, time_point now);
  /// See `entity_action::suspend`. If it returns false, the loan is over: finish the turn.
  [[nodiscard]] bool suspended(const std::string& key, time_point now);

  // -- the store ----------------------------------------------------------------------------------

  /// After `offer`. Unless the request has no rows, `on_reply` must follow.
  [[nodiscard]] detail::store_request take_request(detail::store_lane lane, detail::batch_size room,
                                                   time_point now);
  void on_reply(detail::store_lane lane, detail::store_reply reply, time_point now);

  // -- time, actions and queries ------------------------------------------------------------------

  void tick(time_point now);
  [[nodiscard]] time_point next_deadline() const;
  /// The same without the periodic polls of the store, the clock and the membership.
  [[nodiscard]] time_point next_work() const;
  [[nodiscard]] bool has_activation(const std::string& key) const {
    return host_.table().contains(key);
  }
  /// As if `idle` had passed for this entity, which need not be active.
  void passivate_if_idle(const std::string& key, time_point now) {
    host_.passivate_if_idle(key, now);
  }
  [[nodiscard]] std::size_t pending_actions() const { return actions_.size(); }
  [[nodiscard]] entity_actions take_actions();
  /// Reuses the memory of an emptied list, unless it has space for more than this many actions.
  static constexpr std::size_t recycled_actions_max = 64;
  void recycle_actions(entity_actions emptied);

  /// Returns the member that runs an entity, or will; nullptr without hosts.
  [[nodiscard]] const member_ref* owner(const std::string& key) const {
    return placement_.owner(shard_of(key, config_.shards));
  }
  /// Is this node on a side of a partition that may not keep running?
  [[nodiscard]] bool is_stopped() const { return !standing_.may_run; }
  [[nodiscard]] bool needs_majority() const {
    return partition_rule_.policy() == partition_policy::majority;
  }
  /// Waiting longer would not help a leaving node to lose less.
  [[nodiscard]] bool is_empty() const;
  /// It has states that are lost unless another host takes them over.
  [[nodiscard]] bool needs_successor() const;
  /// Returns up to `limit` ids from the shard `first` on, and in that shard from `after` on. With a
  /// store these are only the ids with unsaved states.
  [[nodiscard]] local_keys list_keys(shard_id first, const std::optional<std::string>& after,
                                     std::size_t limit) const {
    return host_.table().list_keys(first, after, limit);
  }
  [[nodiscard]] entity_census stats() const;
  [[nodiscard]] detail::eviction_report evictions() const { return host_.table().evictions(); }
  /// The buffered messages whose senders expect no response.
  [[nodiscard]] std::size_t buffered_one_way() const;
  /// Returns an entity whose row keeps failing while at most a few others do; otherwise nullptr.
  [[nodiscard]] const std::string* failing_row() const { return storage_.failing_row(); }

private:
  /// What follows from a view.
  struct standing {
    std::optional<member_ref> self;
    std::vector<placement_member> living;
    std::set<member_ref> present;
    bool may_run = true;

    friend bool operator==(const standing&, const standing&) = default;
  };

  [[nodiscard]] bool lacks_states(const entity_view& view,
                                  const std::vector<placement_member>& living, time_point now);
  void decide_side(const entity_view& view, standing& next, time_point now);
  [[nodiscard]] bool is_listed_type() const {
    return needs_majority() && config_.refuses_lost_shards();
  }
  /// Counts the shards that this host would own but for a gap.
  [[nodiscard]] std::size_t shards_in_gap() const;
  void follow_listing(const entity_view& view, standing& next);
  [[nodiscard]] bool may_run(const entity_view& view, std::size_t living, time_point now);
  [[nodiscard]] error stopped_error() const;
  /// Lets the parts react to each other until nothing changes any more.
  void settle(time_point now);

  const entity_config config_;
  entity_actions actions_;
  shard_placement placement_;
  output_gate gate_;
  storage_queue storage_;
  detail::shard_host host_;
  shard_router router_;
  partition_rule partition_rule_;
  detail::founder_gate founder_gate_;
  detail::state_quorum state_quorum_;
  detail::host_listing listing_;
  standing standing_;
  /// As of the last view in which this side had to stop.
  std::string stop_reason_;
  /// `entity_census::has_run` at the last `set_view`.
  bool has_run_ = false;
  /// A blocked member is still in the cluster, so this node is not the last one.
  bool has_blocked_peer_ = false;
  /// Since then the partition rule has let this side run.
  time_point allowed_since_ = never;
  time_point awaits_states_since_ = never;
  time_point next_poll_ = never;
  /// The last input, and the last one that has changed the view or the phase of a shard.
  time_point last_input_{};
  time_point last_progress_{};
};

} // namespace caf_gossip
