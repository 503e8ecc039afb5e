/// The values with which `cluster` lists, retries and discards stored durable messages. Docs:
/// operate/dead-letters.md.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "caf_gossip/detail/fields.hpp"
#include "caf_gossip/entity_inspection.hpp"

namespace caf_gossip {

/// Selects one page of the durable messages to one entity type. All conditions must hold.
struct message_query {
  static constexpr std::uint32_t page_size_max = 1000;

  std::string type;
  /// The receiver, as in `listed_entity::text`.
  std::optional<std::string> id{};
  /// One message of that receiver.
  std::optional<std::int64_t> position{};
  bool selects_parked = true;
  bool selects_waiting = false;
  /// As in `listed_message`. Empty = any.
  std::string message_type{};
  /// Empty for the first page, then the `next` of the previous page. Any page may be short or
  /// empty; `next` is empty only after the last page.
  std::string cursor{};
  std::uint32_t page_size = 100;
  std::chrono::milliseconds timeout = default_inspection_timeout;
  /// For a discard: the text with which it refuses durable requests.
  std::string reason{};
};

struct listed_message {
  /// The receiver. Ids are text, as in `listed_entity::text`.
  std::string id;
  std::int64_t position = 0;
  std::string sender_type{};
  std::string sender_id{};
  /// The types of its values.
  std::string message_type{};
  bool is_parked = false;
  /// It is on its way back to the entity that has sent it.
  bool is_returned = false;
  /// By the database's clock. Nothing if the send time was not recorded.
  std::optional<std::int64_t> age_ms{};
  std::uint32_t attempts = 0;
  std::string last_error{};
  std::uint64_t bytes = 0;
  /// A JSON array of its values. If it is empty, `content_problem` says why.
  std::string content{};
  std::string content_problem{};
  /// "message", "event", "returned", "request", "withdrawal", "report" (of interrupted work),
  /// "response" or "refusal". The last two have the values that the caller's handler gets.
  std::string kind{};
  /// Of a request, like `content`.
  std::string context{};
  /// Of a call to a service: the key that the service gets.
  std::string idempotency_key{};
};

struct message_page {
  /// The messages of one receiver are adjacent, and ordered by position.
  std::vector<listed_message> messages{};
  std::string next{};
};

struct message_type_count {
  std::string message_type;
  std::uint64_t waiting = 0;
  std::uint64_t parked = 0;
  std::uint64_t reminders = 0;
};

struct message_type_page {
  /// Only of this page; add up the pages.
  std::vector<message_type_count> types{};
  std::string next{};
};

struct message_changes {
  std::uint64_t retried = 0;
  std::uint64_t discarded = 0;
  /// Only by a deletion: the messages that went back to their senders, and those that were parked
  /// there instead, because an operator has deleted the sender.
  std::uint64_t returned = 0;
  std::uint64_t parked = 0;
  std::string next{};
  /// The durable requests among the discarded and returned messages. Their callers get `refused`.
  std::uint64_t refused_requests = 0;
  /// The reports of interrupted work that a deletion has discarded, also of the work that it has
  /// interrupted itself. `discarded` includes them.
  std::uint64_t discarded_reports = 0;
};

/// What a deletion does with the messages from other entities in the entity's inbox.
enum class inbox_disposal : std::uint8_t { return_to_senders, discard };

CAF_GOSSIP_FIELDS(message_query, type, id, position, selects_parked, selects_waiting, message_type,
                  cursor, page_size, timeout, reason)
CAF_GOSSIP_FIELDS(listed_message, id, position, sender_type, sender_id, message_type, is_parked,
                  is_returned, age_ms, attempts, last_error, bytes, content, content_problem, kind,
                  context, idempotency_key)
CAF_GOSSIP_FIELDS(message_type_count, message_type, waiting, parked, reminders)

/// With `CAF_GOSSIP_FIELDS`, a variable would shadow the type `returned`.
template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, message_changes& changes) {
  return inspect_fields(
      f, "message_changes",
      "retried, discarded, returned, parked, next, refused_requests, discarded_reports",
      changes.retried, changes.discarded, changes.returned, changes.parked, changes.next,
      changes.refused_requests, changes.discarded_reports);
}

} // namespace caf_gossip
