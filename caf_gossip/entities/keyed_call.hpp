/// A request with an idempotency key, and the receipt that records its response.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip::detail {

/// The first byte of an id.
inline constexpr char chosen_key_prefix = 'k';
inline constexpr char derived_key_prefix = 'd';
inline constexpr char generated_key_prefix = 'g';

/// Another caller, or another run of the calling handler, can send the same key. A failure leaves
/// no receipt, so it does not prove that such a key has no effect.
[[nodiscard]] inline bool is_shared_key(std::string_view id) {
  return id.starts_with(chosen_key_prefix) || id.starts_with(derived_key_prefix);
}

struct keyed_call {
  /// Unique for one entity.
  std::string id;
  std::uint64_t request_hash = 0;
  wake_time expires_at = 0;
  /// It is a retry, or its caller has chosen the key. Otherwise only its commit checks the receipt.
  bool needs_lookup = false;
  /// Differs between releases that declare other versions of their message types.
  std::uint8_t generation = 0;
  /// The request cannot be compared with a receipt of another generation, so its key decides alone.
  bool has_upgrades = false;
  /// Of the same request, as other releases encode it.
  std::vector<std::uint64_t> equivalent_hashes{};
  /// Equal requests can have different bytes, so the upper half of `request_hash` covers the
  /// content, and the lower half the bytes. Either proves a match.
  bool has_hash_table = false;
};

/// Without a response the receipt says that the handler has returned a promise.
[[nodiscard]] std::string encode_receipt(const keyed_call& call,
                                         std::optional<std::string_view> response);

/// Returns the stored response. No retry can change an error: invalid_argument for the receipt of
/// another request, and invalid_state for a receipt that has no response or cannot be compared.
[[nodiscard]] expected<std::string> read_receipt(const keyed_call& call, std::string_view receipt);

/// Is it the receipt of this request, without a response?
[[nodiscard]] bool is_pending(const keyed_call& call, std::string_view receipt);

/// The store would refuse an expired receipt. Errors: invalid_argument.
[[nodiscard]] expected<void> check_expiry(const keyed_call& call, wake_time now);

/// Is replayed while a reply token holds the receipt. It is the only replay that a caller retries.
[[nodiscard]] inline error response_deferred() {
  return {errc::timeout, "the entity has deferred its response, and has not replied yet",
          failure_cause::deferred};
}

[[nodiscard]] inline error call_in_progress() {
  return {errc::invalid_state, "an earlier request with this key has not finished",
          failure_cause::in_progress};
}

} // namespace caf_gossip::detail
