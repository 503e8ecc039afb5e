/// An operator's requests about stored messages.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "caf_gossip/dead_letters.hpp"
#include "caf_gossip/detail/fields.hpp"
#include "caf_gossip/entities/call_attempt.hpp"
#include "caf_gossip/entities/services/call_report.hpp"

namespace caf_gossip {

namespace detail {

struct queue_status {
  /// Of its inbox, as in a `message_query`.
  std::string type;
  std::string id;
  /// "service", "transaction", or without a name "keyed".
  std::string kind;
  std::string name;
  call_report calls{};
  std::uint64_t parked = 0;
  std::int64_t oldest_seconds = 0;
};

struct next_attempt {
  /// Of its inbox.
  std::string type;
  planned_attempt plan{};
};

struct entity_wait {
  /// For people, such as "service card".
  std::string peer;
  /// Milliseconds since the Unix epoch.
  std::int64_t since = 0;
  std::string message_type{};
};

/// The lists may be shorter than the counts.
struct entity_waits {
  std::uint64_t request_count = 0;
  std::uint64_t caller_count = 0;
  std::vector<entity_wait> requests{};
  std::vector<entity_wait> callers{};
};

CAF_GOSSIP_FIELDS(call_report, key, open, failing, running, overdue, oldest_position,
                  oldest_sent_at, oldest_error, completed, failed_attempts, overflows)
CAF_GOSSIP_FIELDS(queue_status, type, id, kind, name, calls, parked, oldest_seconds)
CAF_GOSSIP_FIELDS(planned_attempt, key, position, is_running, due_in_ms)
CAF_GOSSIP_FIELDS(next_attempt, type, plan)
CAF_GOSSIP_FIELDS(entity_wait, peer, since, message_type)
CAF_GOSSIP_FIELDS(entity_waits, request_count, caller_count, requests, callers)

} // namespace detail

struct calls_request {};

struct calls_response {
  std::vector<detail::queue_status> queues;
};

struct attempts_request {
  /// Empty = all types.
  std::string type;
  /// As in `planned_attempt`.
  std::vector<std::int64_t> positions;
};

struct attempts_response {
  std::vector<detail::next_attempt> attempts;
};

/// The values travel.
enum class inbox_operation : std::uint8_t {
  list,
  count_types,
  retry,
  discard,
  delete_and_return,
  delete_and_discard,
  describe_waits,
};

/// Asks for an `inbox_response`.
struct inbox_request {
  inbox_operation operation = inbox_operation::list;
  message_query query{};
  /// Only for a deletion, as in `entity_selector`.
  std::string key_type{};
  /// The hosted type whose store is used. It differs from `query.type` if that has no host.
  std::string store_of{};

  [[nodiscard]] bool is_deletion() const {
    return operation == inbox_operation::delete_and_return
           || operation == inbox_operation::delete_and_discard;
  }
};

[[nodiscard]] inline inbox_request deletion_request(const delete_entity& request,
                                                    inbox_disposal inbox) {
  return {inbox == inbox_disposal::discard ? inbox_operation::delete_and_discard
                                           : inbox_operation::delete_and_return,
          {.type = request.entity.type, .id = request.entity.id, .timeout = request.timeout},
          request.entity.key_type};
}

struct inbox_response {
  std::vector<listed_message> messages{};
  std::vector<message_type_count> types{};
  /// Its `next` is the cursor of every operation.
  message_changes changes{};
  detail::entity_waits waits{};
};

/// Goes to the owner of these entities. The `inbox_response` to a hold lists the messages in
/// progress, each with its key as `id`, and the position that `entity_core::hold_inbox` returns.
struct inbox_notice {
  std::string type;
  std::vector<std::string> keys{};
  /// How long the owner starts none of their durable messages. 0: their inboxes have changed in the
  /// store, and any hold ends.
  std::chrono::milliseconds hold{};
  /// In a call queue, the hold covers only these positions.
  std::vector<std::int64_t> calls{};
};

CAF_GOSSIP_FIELDS(inbox_request, operation, query, key_type, store_of)
CAF_GOSSIP_FIELDS(inbox_response, messages, types, changes, waits)
CAF_GOSSIP_FIELDS(calls_request)
CAF_GOSSIP_FIELDS(calls_response, queues)
CAF_GOSSIP_FIELDS(attempts_request, type, positions)
CAF_GOSSIP_FIELDS(attempts_response, attempts)
CAF_GOSSIP_FIELDS(inbox_notice, type, keys, hold, calls)

} // namespace caf_gossip
