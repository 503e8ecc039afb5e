/// The wire format of keyed requests, transactions and notices.
#pragma once

#include <cstdint>
#include <string>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/detail/fields.hpp"
#include "caf_gossip/entities/entity_notice.hpp"
#include "caf_gossip/entities/keyed_call.hpp"

namespace caf_gossip {

/// One attempt. It gets a `keyed_response`, or an error that no handler has returned.
struct keyed_request {
  std::string id;
  std::int64_t expires_at = 0;
  bool needs_lookup = false;
  /// As a reminder stores it; for an entity without the entity's id.
  std::string message;

  [[nodiscard]] detail::keyed_call call() const {
    return {id, hash_bytes(message.data(), message.size()), expires_at, needs_lookup};
  }
};

/// The result of `encode_response`. No retry can change it.
struct keyed_response {
  std::string response;
};

/// Follows the `keyed_request` of a durable request to a transaction; needs `durable_requests`. The
/// `keyed_response` is empty after the commit, and otherwise a refusal that the queue has to send.
struct call_origin {
  /// The identity of the caller's store.
  std::string database;
  std::string caller_type;
  std::string caller_key;
  /// The `inbox_id` of the request, and its payload without the values.
  std::int64_t position = 0;
  std::uint64_t sender_tag = 0;
  std::string payload;
};

CAF_GOSSIP_FIELDS(call_origin, database, caller_type, caller_key, position, sender_tag, payload)
CAF_GOSSIP_FIELDS(keyed_request, id, expires_at, needs_lookup, message)
CAF_GOSSIP_FIELDS(keyed_response, response)

namespace detail {
/// `encode_notice_suffix` has the other fields of these two.
template <class Inspector>
auto inspect(Inspector& f, loan_ref& loan) {
  return inspect_fields(f, "loan_ref", "key, number", loan.key, loan.number);
}
template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, entity_notice& notice) {
  return inspect_fields(f, "entity_notice", "hinted, released, borrowed, granted, relayed_for",
                        notice.hinted, notice.released, notice.borrowed, notice.granted,
                        notice.relayed_for);
}
} // namespace detail

} // namespace caf_gossip
