/// What the core of an entity type asks its shell to do.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/entity_message.hpp"
#include "caf_gossip/entities/entity_notice.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entities/shard_message.hpp"
#include "caf_gossip/entities/store_batch.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip {

/// Identifies an activation until it has terminated, so the shell needs no second table of keys.
/// Indexes count from 0 and are reused.
using activation_index = std::uint32_t;

enum class loss_cause : std::uint8_t {
  /// The owner and the replicas are gone.
  members_gone,
  /// A merge has dropped one of two diverged states.
  split_brain,
  /// The store has a state that another owner wrote.
  write_conflict,
  /// The store has an earlier state than it had before.
  store_rollback,
};

enum class passivation_mode : std::uint8_t {
  /// Only if it has nothing to do, and has had no message of its own. Otherwise it calls
  /// `cancel_passivation`.
  if_idle,
  /// After its mailbox, and the responses to its requests.
  drain,
  /// After the responses to its requests. It leaves the delivered messages unread.
  finish,
  at_once,
};

namespace entity_action {

struct send_control {
  member_ref from;
  member_ref to;
  shard_message message;
  /// How long it may wait for other messages to the same member.
  duration delay_max{};
};

struct forward {
  member_ref to;
  entity_message message;
};

/// Must not overtake forwarded messages.
struct recall {
  member_ref from;
  message_recall request;
};

/// No entity has seen the message, and none will.
struct reject {
  entity_message message;
  error reason;
};

/// The state is empty for a new entity.
struct activate {
  std::string key;
  std::string state;
  activation_index index = 0;
  /// An earlier record that this member knew of may have had subscriptions.
  bool was_subscribed = false;
  /// Null if there are none.
  std::unique_ptr<detail::item_map> items{};
};

struct deliver {
  entity_message message;
  activation_index index = 0;
};

/// The activation is to run, and to fire a reminder that is due at `now`. Call `wakeup_started` as
/// soon as it runs, and commit a `wakeup_outcome`.
struct wake {
  std::string key;
  wake_time now = 0;
  /// Reminders that have failed, and wait for their retry.
  std::vector<detail::reminder_id> postponed{};
  activation_index index = 0;
  /// The responses that were stored before this time are handled. An entity with open requests
  /// fires no later reminder.
  wake_time handled_until = 0;
};

/// Run one turn with `entity_turn::consume`, unless the activation terminates first.
struct deliver_durable {
  std::string key;
  /// Null in response to `durable_continues`.
  std::shared_ptr<const inbox_message> message;
  /// Its turn may send to full inboxes. Otherwise two full inboxes could block each other.
  bool is_retry = false;
  /// The action permits one turn. Call `durable_awaits` while the message waits for a response, and
  /// `durable_continues` to ask for the next turn.
  bool is_suspect = false;
  /// Call `wakeup_started` as soon as the activation has a worker.
  bool reports_start = false;
  activation_index index = 0;
  /// It may run before the requests in the mailbox. Otherwise call `durable_queued` if there are
  /// any.
  bool may_overtake = false;
};

/// A keyed request has a receipt. No retry can change this response.
struct replay {
  std::unique_ptr<entity_payload> request;
  expected<std::string> response;
};

/// After the messages in its mailbox, the activation is to commit `entity_turn::begin_loan` and
/// call `suspended`, in one step. It then reacts only to `resume` and `passivation_mode::at_once`.
struct suspend {
  std::string key;
  activation_index index = 0;
  /// Otherwise an activation that has no actor yet may terminate instead.
  bool starts = false;
};

/// Pass a record to `entity_turn::adopt`, and finish the turn.
struct resume {
  std::string key;
  /// Nothing if the row is unchanged.
  std::optional<std::string> record;
  activation_index index = 0;
};

/// `to` may be this member. Its core gets the notice, and its coordinator the grants.
struct notify {
  member_ref to;
  std::unique_ptr<detail::entity_notice> notice;
};

/// Pass the keys as hints to `notify_owners` of that type, if this process has its core.
struct hint {
  std::string type;
  std::vector<std::string> keys;
};

/// Make one attempt of a call to a service or a transaction, and pass its outcome to `finish_call`.
/// Only a blocking attempt must have an outcome.
struct start_call {
  /// The key of its queue.
  std::string queue;
  std::shared_ptr<const inbox_message> request;
  std::uint64_t attempt = 0;
};

/// The activation is to terminate. A later action may ask for a faster mode.
struct passivate {
  std::string key;
  passivation_mode mode = passivation_mode::drain;
  /// It is not reactivated: it has been idle, or its place is needed.
  bool is_forgotten = false;
  activation_index index = 0;
};

/// The activation does not react, and its shard can wait no longer. Commit its last finished turn
/// and call `terminated`, unless it terminates just now. Nothing that it does later may count.
struct abandon {
  std::string key;
  /// Otherwise an activation stays if that turn lacks some of its state.
  bool is_leaving = false;
  activation_index index = 0;
};

/// A shard no longer runs here. Comes before its grant.
struct release_shard {
  shard_id shard = 0;
  /// Another member may already run it.
  bool is_revoked = false;
};

/// Follows the last `deliver` for a terminated activation. Call `reaped` or `restart`.
struct reap {
  std::string key;
  activation_index index = 0;
};

/// With a failure, the requester gets that error instead of the response.
struct respond {
  std::unique_ptr<entity_payload> payload;
  std::optional<error> failure{};
  /// Since when it has waited for the store or the replicas.
  time_point held_since = never;
};

/// Rows wait in this lane. Call `take_request` once, when the store's scheduler says so.
struct offer {
  detail::store_lane lane = detail::store_lane::load;
};

/// The node has stopped, and needs no results. It follows the writes in flight.
struct write_finally {
  std::vector<store_write> writes;
};

/// Submit it as a `poll_request`. The query is too large for this variant.
struct poll {
  std::shared_ptr<const wakeup_query> query;
};

struct report_loss {
  std::vector<shard_id> shards;
  loss_cause cause = loss_cause::members_gone;
  /// The entity, if only one is affected.
  std::optional<std::string> key{};
};

/// These shards have begun to refuse requests, because no member has their states. Unlike
/// `report_loss` it is not final: a member with a copy may return.
struct report_refusal {
  std::size_t shards = 0;
  /// Says what ends the refusal.
  std::string remedy;
};

/// For the log: a problem of the store or, with a key, of one entity.
struct warn {
  std::string text;
  std::optional<std::string> key{};
  /// The store has refused a write of `key`.
  bool is_refusal = false;
  /// The payload of a `work_report` of `key`, or empty.
  std::string report{};
  /// The encoded trace context of the first traced turn that a refusal fails, or empty.
  std::string trace{};
};

/// This side of a partition has to stop, or may run again.
struct report_side {
  bool may_run = false;
};

using any = std::variant<send_control, forward, recall, reject, activate, deliver, wake, passivate,
                         abandon, release_shard, reap, respond, offer, write_finally, poll,
                         report_loss, warn, report_side, deliver_durable, replay, suspend, resume,
                         notify, hint, start_call, report_refusal>;

} // namespace entity_action

/// To be executed in order.
using entity_actions = std::vector<entity_action::any>;

} // namespace caf_gossip
