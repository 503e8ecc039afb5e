#include "caf_gossip/entities/keyed_call.hpp"

#include <cstddef>

namespace caf_gossip::detail {

namespace {

constexpr std::size_t request_hash_bytes = sizeof(std::uint64_t);

} // namespace

std::string encode_receipt(const keyed_call& call, std::optional<std::string_view> response) {
  std::string receipt;
  for (std::size_t index = 0; index < request_hash_bytes; ++index)
    receipt.push_back(static_cast<char>(call.request_hash >> (8 * index)));
  if (response)
    receipt.append("=").append(*response);
  return receipt;
}

expected<std::string> read_receipt(const keyed_call& call, std::string_view receipt) {
  if (!receipt.starts_with(encode_receipt(call, std::nullopt)))
    return fail(errc::invalid_argument,
                "the idempotency key was used for a different request; use one key per request");
  if (receipt.size() == request_hash_bytes)
    return fail(errc::invalid_state,
                "the outcome is unknown: the handler has run and returned a promise, but its "
                "activation has ended without a response");
  return std::string{receipt.substr(request_hash_bytes + 1)};
}

expected<void> check_expiry(const keyed_call& call, wake_time now) {
  if (call.expires_at > now)
    return {};
  return fail(errc::invalid_argument, "the idempotency key has expired; raise key_lifetime, or "
                                      "compare the clocks of caller and host");
}

} // namespace caf_gossip::detail
