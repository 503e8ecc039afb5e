/// Messages and values as bytes and back, in the format of CAF's binary serializer.
///
/// CAF's own classes cannot be used: they never end with an infinite number, and believe what they
/// read. A length takes memory before there are bytes for it, lists in lists use up the stack, and
/// an error inside of an inner message is forgotten.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include <caf/expected.hpp>
#include <caf/fwd.hpp>
#include <caf/message.hpp>
#include <caf/type_erased_tuple.hpp>

#include "actors/links/fingerprint.hpp"
#include "actors/links/list_counts.hpp"
#include "actors/links/message_types.hpp"

namespace caf_gossip {

class exposed_actors;

/// Replaces `to`. Handles of this node's actors get their numbers, which gives those away. Errors:
/// CAF's own, such as `unknown_type` for a type without a name; limit_reached as soon as the bytes
/// exceed `bytes_max`. `types` learns the message's types.
[[nodiscard]] caf::error save_content(caf::execution_unit& unit, exposed_actors& own,
                                      const caf::type_erased_tuple& values, std::vector<char>& to,
                                      message_types::trace* types = nullptr,
                                      std::size_t bytes_max = SIZE_MAX);

/// Reads bytes that may lie. An unknown number becomes an empty handle. Errors: `unknown_type`;
/// others if the bytes are no message, nest too deep, name an actor of this node by its id, or hold
/// what steers CAF itself (groups and its streams), or if CAF would change a bit vector
/// (list_counts.hpp).
[[nodiscard]] caf::expected<caf::message> load_content(caf::execution_unit& unit,
                                                       exposed_actors& own,
                                                       std::span<const char> from,
                                                       message_types::trace* types = nullptr);

/// Returns the fingerprint that `save_content` would give.
[[nodiscard]] std::uint64_t fingerprint_of(caf::execution_unit& unit,
                                           const caf::type_erased_tuple& values);

enum class value_kind : std::uint8_t {
  /// CAF's own deserializer can read it. Any node may have written it, so reading has tight limits.
  gossiped,
  /// Keeps every number exactly. The writer refuses what a reader with enough stack could not read.
  entity_state,
};

/// What a writer or reader has seen of a value.
struct value_trace {
  list_counts lists;
  fingerprint_builder fingerprint;
};

/// How much stack writing the state of an entity may use.
inline constexpr std::size_t state_writer_stack_bytes_max = std::size_t{4} << 20U;

/// The same for a value, which can hold neither handles nor messages (`no_context`).
[[nodiscard]] caf::error save_value(const std::function<caf::error(caf::serializer&)>& write,
                                    std::vector<char>& to, value_kind kind = value_kind::gossiped,
                                    value_trace* trace = nullptr);

/// Returns how many bytes are left over.
[[nodiscard]] caf::expected<std::size_t>
load_value(const std::function<caf::error(caf::deserializer&)>& read, std::span<const char> from,
           value_kind kind = value_kind::gossiped, value_trace* trace = nullptr);

/// Has a load given elements to a `std::vector<bool>` that was empty? `write` saves the result.
[[nodiscard]] bool
has_refilled_bit_vector(const list_counts& loaded,
                        const std::function<caf::error(caf::serializer&)>& write);

} // namespace caf_gossip
