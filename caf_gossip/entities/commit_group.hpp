/// The values that a `transactional_store` reads and writes. All strings are bytes, and may be
/// empty or long.
#pragma once

#include <bitset>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip {

/// Names the row of an entity.
struct row_id {
  std::string type;
  std::string key;

  friend auto operator<=>(const row_id&, const row_id&) = default;
};

/// Records that a request has taken effect. It outlives the deletion of its entity.
struct stored_receipt {
  std::string value;
  /// Milliseconds since the Unix epoch, by the database's clock.
  std::int64_t expires_at = 0;

  friend bool operator==(const stored_receipt&, const stored_receipt&) = default;
};

struct receipt_key {
  row_id entity;
  std::string id;
};

/// Identifies a durable message. After a failover or a restore, the database can assign a position
/// again, but not with the same tag.
struct inbox_id {
  /// Increases in the order in which one entity has sent its messages.
  std::int64_t position = 0;
  /// The tag of the sender's write.
  write_tag sender_tag = no_row;

  friend auto operator<=>(const inbox_id&, const inbox_id&) = default;
};

struct outbox_message {
  row_id receiver;
  /// `shard_of(receiver.key, shard_count)`.
  std::uint16_t shard = 0;
  std::string payload;
  /// The trace context; empty if untraced. A store may drop it, which ends the trace.
  std::string context{};
};

/// What hosts note on a message to find and park poison. The values are stored.
enum class message_mark : std::uint8_t {
  none = 0,
  /// Its handler is about to run: beside others, or alone.
  suspected = 1,
  isolated = 2,
  parked = 3,
};

/// The failed attempts to handle a message.
struct message_failure {
  /// The library's stores cut a longer text.
  static constexpr std::size_t text_bytes_max = 512;

  std::uint32_t attempts = 0;
  /// An empty text keeps the last error.
  std::string text{};
  /// What hosts have concluded from the attempts. Opaque to the store.
  std::int64_t evidence = 0;

  friend bool operator==(const message_failure&, const message_failure&) = default;
};

struct mark_change {
  row_id receiver;
  /// Nothing selects all parked messages of the receiver, and resets attempts and evidence.
  std::optional<inbox_id> id{};
  message_mark mark = message_mark::none;
  /// Is stored with the message `id`. A store may ignore it.
  std::optional<message_failure> failure{};
  /// The mark must also survive a crash or a failover of the database. A store may ignore it.
  bool is_durable = false;
};

struct inbox_message {
  inbox_id id;
  row_id sender;
  std::string payload;
  message_mark mark = message_mark::none;
  /// Milliseconds since the Unix epoch, by the database's clock; 0 if unknown. Not compared.
  std::int64_t sent_at = 0;
  /// From the last `mark_change::failure`.
  std::uint32_t attempts = 0;
  std::string last_error{};
  std::int64_t evidence = 0;
  /// From `outbox_message::context`. Not compared.
  std::string context{};

  /// Has a failure ever been stored? An operator's retry resets the attempts, but keeps the text.
  [[nodiscard]] bool has_failed() const { return !last_error.empty(); }

  friend bool operator==(const inbox_message& left, const inbox_message& right) {
    return left.id == right.id && left.sender == right.sender && left.payload == right.payload
           && left.mark == right.mark && left.attempts == right.attempts
           && left.last_error == right.last_error && left.evidence == right.evidence;
  }
};

/// A write with its effects. The write changes the tag, so the tag fences the entity's receipts,
/// consumed messages and items too.
struct entity_change {
  std::string type;
  store_write row;
  /// By id. Condition: the entity has no such receipt, and the new receipt has not expired.
  std::map<std::string, stored_receipt> added_receipts{};
  /// New values of earlier receipts, by id. An absent receipt stays absent.
  std::map<std::string, std::string> updated_receipts{};
  /// Leave the entity's inbox. Condition: they are in it.
  std::set<inbox_id> consumed{};
  /// Enter the inboxes of their receivers, in this order.
  std::vector<outbox_message> sent{};
  /// Erases all items before `items` applies. A write that deletes the entity always does.
  bool clears_items = false;
  /// By name. No value erases the item.
  std::map<std::string, std::optional<std::string>> items{};
  /// About how many items `clears_items` erases, so that a store can allow the time for that.
  std::size_t cleared_items = 0;
  /// New expiries for some of the `updated_receipts`, by id. A store that ignores them never
  /// deletes the receipts of reply tokens.
  std::map<std::string, std::int64_t> receipt_expiries{};
  /// Some of `consumed`. Condition: they have no mark, evidence or last error. Only the library's
  /// stores get it.
  std::set<inbox_id> unmarked{};
  /// The store need not wait for the disk or a standby, if every later commit that waits makes this
  /// one durable too. A store may ignore it.
  bool is_asynchronous = false;

  /// How many receipts, messages and items the store has to write or delete.
  [[nodiscard]] std::size_t effect_count() const {
    return added_receipts.size() + updated_receipts.size() + consumed.size() + sent.size()
           + items.size() + cleared_items;
  }
};

/// Commits wholly or not at all.
using commit_group = std::vector<entity_change>;

/// A row with its items, from one snapshot.
struct stored_entity {
  stored_state row;
  std::map<std::string, std::string> items{};

  friend bool operator==(const stored_entity&, const stored_entity&) = default;
};

/// A position up to which no further message can commit. Only the store knows such positions,
/// because a message can commit after one with a higher position. Its holder may lower it.
struct inbox_cursor {
  std::int64_t position = 0;
  /// A store ignores a cursor from another history, such as before a failover or a restore.
  std::uint64_t history = 0;

  friend bool operator==(const inbox_cursor&, const inbox_cursor&) = default;
};

/// Bounds what is read of each inbox.
struct inbox_limits {
  std::size_t messages = 256;
  /// Of the payloads. The first message may exceed it.
  std::size_t bytes = std::size_t{256} << 10U;
};

struct inbox_query {
  row_id receiver;
  /// Their messages are left out, and do not count for the `inbox_limits`.
  std::vector<row_id> skipped_senders{};

  // Only for `read_inboxes`.

  /// The store may leave out the messages up to here.
  inbox_cursor after{};
  /// Returns parked messages too, without their payloads.
  bool with_parked = false;
  /// How many messages the store examines, including those that it leaves out. At least 1.
  std::size_t rows_max = 256;
  /// Replaces the limits of the call. Not even the first message may exceed these.
  std::optional<inbox_limits> limits{};
  /// Replaces `after`: the store must leave out exactly the messages before this position. The
  /// page's `next` then has no meaning.
  std::optional<std::int64_t> from_position{};
  /// Returns parked messages like the others. A store may ignore it.
  bool with_parked_payloads = false;
  /// The reader causes outside effects before it commits, so a failover must not lose the messages.
  /// The read waits for that if necessary.
  bool needs_confirmation = false;
};

struct inbox_page {
  /// By position.
  std::vector<inbox_message> messages{};
  /// All messages up to here were examined. It lags behind while earlier commits are running.
  inbox_cursor next{};
  /// A limit has ended the page, which may even be empty.
  bool has_more = false;
  /// The size of the next payload, if the limit on bytes has ended the page.
  std::size_t next_bytes = 0;
  /// The store keeps `mark_change::failure`.
  bool has_details = false;
};

struct inbox_size {
  /// Without the parked messages.
  std::size_t waiting = 0;
  std::size_t parked = 0;
  /// The parked reports of interrupted work. A store may leave it at 0.
  std::size_t interrupted = 0;

  friend bool operator==(const inbox_size&, const inbox_size&) = default;
};

/// Selects the first `rows_max` messages behind the position `after`.
struct count_query {
  row_id receiver;
  std::int64_t after = 0;
  /// At least 1.
  std::size_t rows_max = 1024;
};

struct inbox_count {
  inbox_size size{};
  /// The earliest known `sent_at` of the waiting messages among them, or 0.
  std::int64_t oldest_sent_at = 0;
  /// Set if the count has stopped at `rows_max`: the `after` that continues it.
  std::optional<std::int64_t> resume_after{};
};

/// Selects one page of the entities whose inbox is not empty, in any order that is the same for all
/// calls.
struct receiver_query {
  std::string type;
  std::bitset<4096> shards;
  /// The last key of the previous page.
  std::optional<std::string> after_key{};
  std::size_t limit = 1024;
  /// Only for `scan_receivers`: the type has no message up to here.
  inbox_cursor floor{};
};

struct found_receiver {
  std::string key;
  /// The first message of its inbox is known to be parked.
  bool is_first_parked = false;
};

struct receiver_page {
  std::vector<found_receiver> receivers{};
  /// The `after_key` of the next page, unless this is the last. Any page may be empty.
  std::optional<std::string> resume_after{};
  /// No key in the range of this page, of any shard, has a message up to here.
  inbox_cursor floor{};
};

} // namespace caf_gossip
