#include "caf_gossip/entities/keyed_call.hpp"

#include <algorithm>
#include <cstddef>

#include "caf_gossip/entities/byte_codec.hpp"
#include "caf_gossip/entities/failure_cause.hpp"

namespace caf_gossip::detail {

namespace {

constexpr std::size_t request_hash_bytes = sizeof(std::uint64_t);

/// Stands for generation 0, and tells that the writer ignores the order of hash tables. No request
/// has this generation, because its program's half would not be 0.
constexpr unsigned plain_generation = 1;
/// An `unordered_request_hash` is this tag, the dialect, and the content.
constexpr std::uint64_t unordered_tag = 0xa75c;
constexpr unsigned unordered_content_bits = 40;

/// It precedes the response. 0.5.0 writes '=', and reads any byte.
char generation_byte(const keyed_call& call) {
  if (call.legacy_hash)
    return '=';
  return static_cast<char>('=' + (call.generation == 0 ? plain_generation : call.generation));
}

/// One half stands for the program's types, and the other for the request's. If only one differs,
/// an unrelated type has changed, or the request has other types.
bool is_other_generation(const keyed_call& call, char stored) {
  const auto generation = static_cast<unsigned>(stored - '=');
  const auto changed = (generation == plain_generation ? 0 : generation) ^ call.generation;
  return (changed & 0xf0U) != 0 && (changed & 0x0fU) != 0;
}

bool may_be_same_request(const keyed_call& call, std::string_view receipt) {
  byte_reader reader{receipt};
  const auto stored = reader.number<std::uint64_t>();
  if (reader.has_failed())
    return false;
  if (stored == call.request_hash || std::ranges::count(call.equivalent_hashes, stored) > 0)
    return true;
  if (!call.has_hash_table)
    return false;
  if (reader.rest().starts_with('=')) // The hash covers the tables in an unknown order.
    return true;
  const auto scheme = stored >> unordered_content_bits;
  return scheme >> 8U == unordered_tag ? scheme != call.request_hash >> unordered_content_bits
                                       : receipt.size() == request_hash_bytes;
}

} // namespace

std::uint64_t unordered_request_hash(std::uint64_t content, std::uint8_t dialect) {
  return (unordered_tag << 8U | dialect) << unordered_content_bits
         | content >> (64 - unordered_content_bits);
}

std::string encode_receipt(const keyed_call& call, std::optional<std::string_view> response) {
  std::string receipt;
  append_number(receipt, call.legacy_hash.value_or(call.request_hash));
  if (response)
    receipt.append(1, generation_byte(call)).append(*response);
  return receipt;
}

expected<std::string> read_receipt(const keyed_call& call, std::string_view receipt) {
  if (receipt.empty())
    return fail(errc::invalid_state,
                "the request has taken effect, but a purge has erased its response");
  const bool has_other_generation =
      receipt.size() > request_hash_bytes && is_other_generation(call, receipt[request_hash_bytes]);
  const bool is_key_enough =
      call.has_upgrades && (has_other_generation || receipt.size() == request_hash_bytes);
  if (!is_key_enough && !may_be_same_request(call, receipt))
    return has_other_generation ? tl::unexpected<error>{unknown_outcome(
               errc::invalid_state, "a release with other message versions has used the "
                                    "idempotency key, for this request or a different request")}
                                : fail_with(errc::invalid_argument, failure_cause::key_mismatch);
  if (receipt.size() == request_hash_bytes)
    return tl::unexpected<error>{
        unknown_outcome(errc::invalid_state, "the handler has run and returned a promise, but its "
                                             "activation has ended without a response")};
  return std::string{receipt.substr(request_hash_bytes + 1)};
}

bool is_pending(const keyed_call& call, std::string_view receipt) {
  return receipt.size() == request_hash_bytes
         && (call.has_upgrades || may_be_same_request(call, receipt));
}

expected<void> check_expiry(const keyed_call& call, wake_time now) {
  if (call.expires_at > now)
    return {};
  return fail(errc::invalid_argument, "the idempotency key has expired; raise key_lifetime, or "
                                      "compare the clocks of caller and host");
}

} // namespace caf_gossip::detail
