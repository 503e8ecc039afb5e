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
};

/// What hosts note on a message to find and park poison. The values are stored.
enum class message_mark : std::uint8_t {
  none = 0,
  /// Its handler is about to run: beside others, or alone.
  suspected = 1,
  isolated = 2,
  parked = 3,
};

struct mark_change {
  row_id receiver;
  /// Nothing selects all parked messages of the receiver.
  std::optional<inbox_id> id{};
  message_mark mark = message_mark::none;
};

struct inbox_message {
  inbox_id id;
  row_id sender;
  std::string payload;
  message_mark mark = message_mark::none;

  friend bool operator==(const inbox_message&, const inbox_message&) = default;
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
};

/// Commits wholly or not at all.
using commit_group = std::vector<entity_change>;

/// A row with its items, from one snapshot.
struct stored_entity {
  stored_state row;
  std::map<std::string, std::string> items{};

  friend bool operator==(const stored_entity&, const stored_entity&) = default;
};

struct inbox_query {
  row_id receiver;
  /// Their messages are left out, and do not count for the limits.
  std::vector<row_id> skipped_senders{};
};

struct inbox_size {
  /// Without the parked messages.
  std::size_t waiting = 0;
  std::size_t parked = 0;

  friend bool operator==(const inbox_size&, const inbox_size&) = default;
};

/// Bounds what is read of each inbox.
struct inbox_limits {
  std::size_t messages = 256;
  /// Of the payloads. The first message may exceed it.
  std::size_t bytes = std::size_t{256} << 10U;
};

/// Selects one page of the entities whose inbox is not empty, in any order that is the same for all
/// calls.
struct receiver_query {
  std::string type;
  std::bitset<4096> shards;
  /// The last key of the previous page.
  std::optional<std::string> after_key{};
  std::size_t limit = 1024;
};

} // namespace caf_gossip
