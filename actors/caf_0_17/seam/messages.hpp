/// The values of a message of CAF 0.17, without their static types.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <caf/error.hpp>
#include <caf/fwd.hpp>
#include <caf/message.hpp>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip::compat {

/// For error texts: how a program makes a type known, and how it names the type.
inline constexpr std::string_view registration_call = "cfg.add_message_type<T>(name)";
inline constexpr std::string_view registration_name = "add_message_type";
inline constexpr std::string_view unserializable_advice =
    "register it on every node with cfg.add_message_type<T>(name)";

/// The result may share the values with the arguments.
[[nodiscard]] inline caf::message concat(const caf::message& first, const caf::message& second) {
  return caf::message::concat(first, second);
}
[[nodiscard]] inline caf::message without_first(const caf::message& values) {
  return values.drop(1);
}
/// A handler may change the values of this result in place.
[[nodiscard]] caf::message concat_copies(const caf::message& first, const caf::message& second);

/// Is equal for copies of one message.
[[nodiscard]] inline const void* identity_of(const caf::message& values) {
  return values.cvals().get();
}

/// Does another message share the values? Not for an empty message.
[[nodiscard]] inline bool is_shared(const caf::message& values) {
  return !values.cvals()->unique();
}

/// The names under which the program has registered types. They live as long as the system.
[[nodiscard]] std::vector<std::string_view> registered_names(const caf::actor_system& sys);

/// Returns the name with which a value's type travels. The error's text is the C++ type.
[[nodiscard]] expected<std::string> wire_name_at(const caf::actor_system& sys,
                                                 const caf::message& values, std::size_t index);
/// Returns one default value of that type; an empty message if the name is unknown.
[[nodiscard]] caf::message default_value_named(const caf::actor_system& sys,
                                               const std::string& name);

[[nodiscard]] inline caf::error save_at(const caf::message& values, std::size_t index,
                                        caf::serializer& sink) {
  return values.save(index, sink);
}
[[nodiscard]] inline caf::error load_at(caf::message& values, std::size_t index,
                                        caf::deserializer& source) {
  return values.load(index, source);
}

} // namespace caf_gossip::compat
