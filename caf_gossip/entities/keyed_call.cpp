#include "caf_gossip/entities/keyed_call.hpp"

#include <algorithm>
#include <cstddef>

#include "caf_gossip/entities/failure_cause.hpp"

namespace caf_gossip::detail {

namespace {

constexpr std::size_t request_hash_bytes = sizeof(std::uint64_t);

/// It precedes the response. 0.5.0 writes '=', and reads any byte.
char generation_byte(const keyed_call& call) {
  return static_cast<char>('=' + call.generation);
}

/// One half stands for the program's types, and the other for the request's. If only one differs,
/// an unrelated type has changed, or the request has other types.
bool is_other_generation(const keyed_call& call, char stored) {
  const auto changed = static_cast<unsigned>(stored - '=') ^ call.generation;
  return (changed & 0xf0U) != 0 && (changed & 0x0fU) != 0;
}

bool has_request_hash(const keyed_call& call, std::string_view receipt) {
  const auto matches = [&](std::uint64_t hash) {
    return receipt.starts_with(encode_receipt({"", hash}, std::nullopt));
  };
  return matches(call.request_hash) || std::ranges::any_of(call.equivalent_hashes, matches);
}

} // namespace

std::string encode_receipt(const keyed_call& call, std::optional<std::string_view> response) {
  std::string receipt;
  for (std::size_t index = 0; index < request_hash_bytes; ++index)
    receipt.push_back(static_cast<char>(call.request_hash >> (8 * index)));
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
  if (!is_key_enough && !has_request_hash(call, receipt))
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
         && (call.has_upgrades || has_request_hash(call, receipt));
}

expected<void> check_expiry(const keyed_call& call, wake_time now) {
  if (call.expires_at > now)
    return {};
  return fail(errc::invalid_argument, "the idempotency key has expired; raise key_lifetime, or "
                                      "compare the clocks of caller and host");
}

} // namespace caf_gossip::detail
