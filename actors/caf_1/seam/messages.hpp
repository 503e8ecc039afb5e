/// The values of a message of CAF 1.x, without their static types. The header for 0.17 has the
/// comments.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include <caf/error.hpp>
#include <caf/fwd.hpp>
#include <caf/message.hpp>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip::compat {

inline constexpr std::string_view registration_call = "CAF_ADD_TYPE_ID";
inline constexpr std::string_view registration_name = "CAF_ADD_TYPE_ID";
inline constexpr std::string_view unserializable_advice =
    "it is only for messages within one process; send a type that has an inspect";

/// Returns the values of `first`, followed by those of `second` from the index `begin` on. A
/// message cannot share a part of another one, so they are copied. They are moved out of an
/// argument that is their only owner.
[[nodiscard]] caf::message splice(caf::message first, caf::message second, std::size_t begin);

[[nodiscard]] inline caf::message concat(const caf::message& first, const caf::message& second) {
  return splice(first, second, 0);
}
[[nodiscard]] inline caf::message without_first(const caf::message& values) {
  return splice({}, values, 1);
}
[[nodiscard]] inline caf::message concat_copies(const caf::message& first,
                                                const caf::message& second) {
  return splice(first, second, 0);
}

[[nodiscard]] inline const void* identity_of(const caf::message& values) {
  return values.cptr();
}

[[nodiscard]] inline bool is_shared(const caf::message& values) {
  return !values.unique();
}

[[nodiscard]] std::vector<std::string_view> registered_names(const caf::actor_system& sys);

[[nodiscard]] expected<std::string> wire_name_at(const caf::actor_system& sys,
                                                 const caf::message& values, std::size_t index);
[[nodiscard]] caf::message default_value_named(const caf::actor_system& sys,
                                               const std::string& name);

[[nodiscard]] caf::error save_at(const caf::message& values, std::size_t index,
                                 caf::serializer& sink);
[[nodiscard]] caf::error load_at(caf::message& values, std::size_t index,
                                 caf::deserializer& source);

} // namespace caf_gossip::compat
