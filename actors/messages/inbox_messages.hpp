/// An operator's requests about stored messages. They go to a `caf.gate` of `inbox_revision`.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "caf_gossip/dead_letters.hpp"
#include "caf_gossip/fields.hpp"

namespace caf_gossip {

/// The values travel.
enum class inbox_operation : std::uint8_t {
  list,
  count_types,
  retry,
  discard,
  delete_and_return,
  delete_and_discard,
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
CAF_GOSSIP_FIELDS(inbox_response, messages, types, changes)
CAF_GOSSIP_FIELDS(inbox_notice, type, keys, hold, calls)

} // namespace caf_gossip
