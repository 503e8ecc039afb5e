#include "caf_gossip/entities/keyed_call.hpp"

#include <algorithm>
#include <cstddef>

#include "caf_gossip/base/failure_cause.hpp"
#include "caf_gossip/entities/byte_codec.hpp"

namespace caf_gossip::detail {

namespace {

constexpr std::size_t request_hash_bytes = sizeof(std::uint64_t);

/// It precedes the response. The receipts of 0.5.0 have '='.
char generation_byte(const keyed_call& call) {
  return static_cast<char>('=' + call.generation);
}

/// One half stands for the program's types, and the other for the request's. If only one differs,
/// an unrelated type has changed, or the request has other types.
bool is_other_generation(const keyed_call& call, char stored) {
  const auto changed = static_cast<unsigned>(stored - '=') ^ call.generation;
  return (changed & 0xf0U) != 0 && (changed & 0x0fU) != 0;
}

bool is_same_request(const keyed_call& call, std::string_view receipt) {
  byte_reader reader{receipt};
  const auto stored = reader.number<std::uint64_t>();
  if (reader.has_failed())
    return false;
  if (stored == call.request_hash || std::ranges::count(call.equivalent_hashes, stored) > 0)
    return true;
  const auto has_same_bytes = [stored](std::uint64_t hash) {
    return ((hash ^ stored) & UINT32_MAX) == 0;
  };
  return call.has_hash_table
         && (stored >> 32U == call.request_hash >> 32U
             || std::ranges::any_of(call.equivalent_hashes, has_same_bytes));
}

} // namespace

std::string encode_receipt(const keyed_call& call, std::optional<std::string_view> response) {
  std::string receipt;
  append_number(receipt, call.request_hash);
  if (response)
    receipt.append(1, generation_byte(call)).append(*response);
  return receipt;
}

expected<std::string> read_receipt(const keyed_call& call, std::string_view receipt) {
  if (receipt.empty())
    return tl::unexpected<error>{unknown_outcome(
        errc::invalid_state, "the request has run, but a purge has erased its response")};
  const bool has_other_generation =
      receipt.size() > request_hash_bytes && is_other_generation(call, receipt[request_hash_bytes]);
  const bool is_key_enough =
      call.has_upgrades && (has_other_generation || receipt.size() == request_hash_bytes);
  if (!is_key_enough && !is_same_request(call, receipt))
    return has_other_generation
               ? tl::unexpected<error>{unknown_outcome(
                   errc::invalid_state, "a release with other message versions has used the "
                                        "idempotency key, for this request or a different request")}
               : fail_with(errc::invalid_argument, failure_cause::key_mismatch,
                           std::string{call.has_hash_table
                                           ? "unless only the order of a hash table differs, "
                                           : ""}
                               + "the idempotency key was used for a different request; use one "
                                 "key per request");
  if (receipt.size() == request_hash_bytes)
    return tl::unexpected<error>{
        unknown_outcome(errc::invalid_state, "the handler has run and returned a promise, but its "
                                             "activation has ended without a response")};
  return std::string{receipt.substr(request_hash_bytes + 1)};
}

bool is_pending(const keyed_call& call, std::string_view receipt) {
  return receipt.size() == request_hash_bytes
         && (call.has_upgrades || is_same_request(call, receipt));
}

expected<void> check_expiry(const keyed_call& call, wake_time now) {
  if (call.expires_at > now)
    return {};
  return fail(errc::invalid_argument, "the idempotency key has expired; raise key_lifetime, or "
                                      "compare the clocks of caller and host");
}

} // namespace caf_gossip::detail
