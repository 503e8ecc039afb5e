/// The state of an entity as bytes and back. Whatever can be written can be read, exactly.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include <caf/fwd.hpp>

#include "actors/cluster/memory/scratch_buffer.hpp"
#include "actors/cluster/serialization/value_search.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/turn/entity_turn.hpp"

namespace caf_gossip {

class entity_body;
struct entity_kind_type;
struct value_trace;
class state_schema;

/// Fresh pages for a large state would cost more than serializing it. A thread uses the same buffer
/// for messages.
using state_buffer = scratch_buffer<std::size_t{4} << 20U>;

/// Like `state_schema::save`, but it also refuses a state that holds a message.
[[nodiscard]] expected<typed_bytes> save_checked_state(caf::actor_system& sys,
                                                       const state_schema& schema, void* state);

/// These need a portable state, and have the errors of `state_schema`.
[[nodiscard]] expected<typed_bytes> save_entity_state(entity_body& body,
                                                      const entity_kind_type& type);
[[nodiscard]] expected<state_view>
save_entity_state(entity_body& body, const entity_kind_type& type, std::vector<char>& buffer);
[[nodiscard]] expected<void> load_entity_state(entity_body& body, const entity_kind_type& type,
                                               const entity_record& record);

/// Returns the record as this release would save it, unless it has the version of `current`.
[[nodiscard]] std::string in_saved_version(const state_schema& schema, const std::string& record,
                                           state_type current);

/// Does the actor's state equal `state`? It may miss that for unordered containers.
[[nodiscard]] bool has_entity_state(entity_body& body, const entity_kind_type& type,
                                    const typed_bytes& state);
/// Loads `state` over a state that is in use. Returns false unless that has given exactly `state`.
[[nodiscard]] bool reset_entity_state(entity_body& body, const entity_kind_type& type,
                                      const typed_bytes& state);

/// Whether the state holds an actor handle or a message, and so cannot be saved.
[[nodiscard]] bool holds_handle_or_message(entity_body& body, const entity_kind_type& type);

using value_reader = std::function<caf::error(caf::deserializer&)>;

struct saved_value {
  std::string bytes;
  std::uint64_t fingerprint = 0;
};

/// A value that is still in the buffer into which it was serialized.
struct saved_view {
  std::string_view bytes;
  std::uint64_t fingerprint = 0;
  bool may_have_empty_bit_vector = false;

  [[nodiscard]] saved_value copy() const { return {std::string{bytes}, fingerprint}; }
};

/// Errors: invalid_argument, with the cause.
[[nodiscard]] expected<saved_value> save_state(const value_writer& write);
[[nodiscard]] expected<saved_view> save_state(const value_writer& write, std::vector<char>& buffer);

/// For a deeply nested state, `read` is called a second time, on a thread with a larger stack.
/// Errors: invalid_argument, unless the bytes are exactly one state.
[[nodiscard]] expected<void> load_state(const value_reader& read, std::string_view bytes,
                                        value_trace* trace = nullptr);

/// Also fails if the value has another known fingerprint, or CAF has refilled an empty bit vector.
/// `write` saves the loaded value.
[[nodiscard]] expected<void> load_exactly(const value_reader& read, const value_writer& write,
                                          std::string_view bytes, std::uint64_t fingerprint);

} // namespace caf_gossip
