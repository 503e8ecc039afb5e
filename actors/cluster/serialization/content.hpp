/// Messages and values as bytes and back, in the format of CAF 0.17's binary serializer.
///
/// CAF's own classes cannot be used: they never end with an infinite number, and believe what they
/// read. A length takes memory before there are bytes for it, lists in lists use up the stack, and
/// an error inside of an inner message is forgotten. Those of CAF 1.x write type ids, which differ
/// between programs. Each version of CAF has its own definitions of the save and load functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <caf/expected.hpp>
#include <caf/fwd.hpp>
#include <caf/message.hpp>

#include "actors/cluster/serialization/content_bytes.hpp"
#include "actors/cluster/serialization/fingerprint.hpp"
#include "actors/cluster/serialization/list_counts.hpp"
#include "actors/cluster/serialization/message_types.hpp"
#include "actors/cluster/serialization/node_identity.hpp"
#include "caf_gossip/caf_version.hpp"

namespace caf_gossip {

class exposed_actors;

/// Replaces `to`. Handles of this node's actors get their numbers, which gives those away. Errors:
/// CAF's own, such as `unknown_type` for a type without a name; limit_reached as soon as the bytes
/// exceed `bytes_max`. `types` learns the message's types.
[[nodiscard]] caf::error save_content(caf::actor_system& sys, exposed_actors& own,
                                      const detail::message_content& values, std::vector<char>& to,
                                      message_types::trace* types = nullptr,
                                      std::size_t bytes_max = SIZE_MAX);

/// Reads bytes that may lie. An unknown number becomes an empty handle. Errors: `unknown_type`;
/// others if the bytes are no message, nest too deep, name an actor of this node by its id, or hold
/// what steers CAF itself (groups and its streams), or if CAF would change a bit vector
/// (list_counts.hpp).
[[nodiscard]] caf::expected<caf::message>
load_content(caf::actor_system& sys, caf::proxy_registry* proxies, exposed_actors& own,
             std::span<const char> from, message_types::trace* types = nullptr);

/// Returns the fingerprint that `save_content` would give.
[[nodiscard]] std::uint64_t fingerprint_of(caf::actor_system& sys,
                                           const detail::message_content& values);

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
  /// Whether CAF has passed blocks of bytes as CAF 0.17 does, the only one that wrote fingerprints
  /// of the first algorithm.
  bool has_blocks_of_caf_0_17 = false;

  /// False also if `stored` is no fingerprint, or one that cannot be computed here.
  [[nodiscard]] bool contradicts(std::uint64_t stored) const {
    if (stored >> 32U == fingerprint_builder::first_algorithm)
      return (has_blocks_of_caf_0_17 || !fingerprint.has_bytes())
             && stored != fingerprint.first_value();
    return fingerprint_builder::is_known(stored) && stored != fingerprint.value();
  }
};

[[nodiscard]] constexpr content_use use_of(value_kind kind) {
  return kind == value_kind::entity_state ? content_use::entity_state : content_use::value;
}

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

// -- for the definitions of these functions -------------------------------------------------------

/// Do the bytes begin with the id of this node, with any process id?
[[nodiscard]] bool begins_with_node(std::string_view bytes, const node_bytes& own);
/// A handle is a number and a node id.
[[nodiscard]] std::uint64_t number_at(std::span<const char> bytes, std::size_t offset);
void put_handle(std::span<char> bytes, std::size_t offset, std::uint64_t number,
                const node_bytes& node);

namespace content_errors {

[[nodiscard]] caf::error thrown(const std::string& text);
[[nodiscard]] caf::error too_long(std::size_t bytes_max);
[[nodiscard]] caf::error too_deep();
/// For a reader, which also counts the levels of a message.
[[nodiscard]] caf::error too_many_levels();
[[nodiscard]] caf::error too_many_elements();
[[nodiscard]] caf::error guessed_handle();

} // namespace content_errors

} // namespace caf_gossip
