/// The state of an entity as bytes and back. Whatever can be written can be read, exactly.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include <caf/fwd.hpp>

#include "actors/links/list_counts.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/entity_record.hpp"

namespace caf_gossip {

class entity_body;
struct entity_kind_type;

struct typed_bytes {
  state_type type;
  std::string bytes;
};

/// Both need a portable state, and have the errors of `state_schema`.
[[nodiscard]] expected<typed_bytes> save_entity_state(entity_body& body,
                                                      const entity_kind_type& type);
[[nodiscard]] expected<void> load_entity_state(entity_body& body, const entity_kind_type& type,
                                               const entity_record& record);

/// Errors: invalid_argument, with the cause.
[[nodiscard]] expected<std::string>
save_state(const std::function<caf::error(caf::serializer&)>& write, list_counts* lists = nullptr);

/// Whether `write` writes a `caf::message` or an error's context, which `save_state` would omit.
[[nodiscard]] bool holds_message(caf::actor_system& sys,
                                 const std::function<caf::error(caf::serializer&)>& write);

/// For a deeply nested state, `read` is called a second time, on a thread with a larger stack.
/// Errors: invalid_argument, unless the bytes are exactly one state.
[[nodiscard]] expected<void> load_state(const std::function<caf::error(caf::deserializer&)>& read,
                                        std::string_view bytes, list_counts* lists = nullptr);

} // namespace caf_gossip
