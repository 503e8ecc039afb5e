/// The durable requests that an entity waits for, and the callers that wait for the entity. They
/// are a part of its record, so they cost no row and need no activation. Many tokens move to items
/// (token_items.hpp).
///
/// Invariants:
/// * Requests and tokens have distinct numbers in [`first_number`, `next_number`), and never 0.
/// * Without a request or token, all fields have their defaults. The next range then starts at a
///   random number, so a recreated entity takes no response that is meant for its predecessor.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip::detail {

using call_number = std::uint64_t;

/// The expiry of a receipt while its reply token is open.
inline constexpr wake_time held_until_released = (wake_time{1} << 62U) - 1;

/// For operators.
struct awaited_request {
  call_number number = 0;
  row_id receiver{};
  /// The types of the request's values.
  std::string label{};
  wake_time since = 0;

  friend bool operator==(const awaited_request&, const awaited_request&) = default;
};

/// The values are stored.
enum class caller_kind : std::uint8_t {
  /// Waits in a host's memory, if at all.
  ordinary = 0,
  keyed = 1,
  durable = 2,
  /// A durable caller whose request was consumed while its handler's promise was open.
  promised = 3,
};

struct waiting_caller {
  caller_kind kind = caller_kind::ordinary;
  wake_time since = 0;

  // Of a durable request.
  row_id entity{};
  call_number request = 0;
  std::string context{};

  // Of a keyed request.
  std::string receipt_id{};
  /// The receipt up to its response.
  std::string receipt_prefix{};
  /// As the caller has asked for it.
  wake_time expires_at = 0;

  /// The trace context of the durable request or message. The reply continues that trace.
  std::string trace{};

  friend bool operator==(const waiting_caller&, const waiting_caller&) = default;
};

using token_map = std::map<call_number, waiting_caller>;

[[nodiscard]] std::string encode_token(const waiting_caller& caller);
[[nodiscard]] std::optional<waiting_caller> decode_token(std::string_view bytes);

/// What tokens use of the limits of `open_calls`.
struct token_totals {
  std::uint64_t count = 0;
  std::uint64_t bytes = 0;
  std::uint64_t trace_bytes = 0;

  void add(const waiting_caller& caller);
  void remove(const waiting_caller& caller);

  friend bool operator==(const token_totals&, const token_totals&) = default;
};

struct open_calls {
  /// Further requests are only counted, so that a wide fan-out keeps the record small.
  static constexpr std::size_t described_max = 16;
  /// An activation loads all tokens, and a deletion refuses them in one commit.
  static constexpr std::size_t tokens_max = 10'000;
  static constexpr std::size_t token_bytes_max = std::size_t{4} << 20U;
  /// Further tokens lose their trace contexts, because tracing must fail no request.
  static constexpr std::size_t trace_bytes_max = std::size_t{1} << 20U;

  call_number first_number = 0;
  call_number next_number = 0;
  std::uint64_t request_count = 0;
  std::vector<awaited_request> requests{};
  /// Only those in the record.
  token_map tokens{};
  token_totals in_items{};

  [[nodiscard]] bool empty() const { return request_count == 0 && token_count() == 0; }
  [[nodiscard]] std::uint64_t token_count() const { return tokens.size() + in_items.count; }
  [[nodiscard]] bool awaits(call_number request) const {
    return request_count > 0 && request >= first_number && request < next_number;
  }
  [[nodiscard]] bool has_room_for(const waiting_caller& caller) const;

  /// `seed` is a random number.
  call_number add_request(awaited_request request, std::uint64_t seed);
  call_number add_token(waiting_caller caller, std::uint64_t seed);
  void remove_request(call_number request);
  /// The token must be in the record.
  waiting_caller remove_token(call_number token);

  [[nodiscard]] std::string encode() const;
  [[nodiscard]] static std::optional<open_calls> decode(std::string_view bytes);

  friend bool operator==(const open_calls&, const open_calls&) = default;
};

/// Reads only the start of what `open_calls::encode` has returned.
[[nodiscard]] bool has_open_requests(std::string_view bytes);

} // namespace caf_gossip::detail
