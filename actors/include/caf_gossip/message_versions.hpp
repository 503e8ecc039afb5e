/// Versions for the types in durable messages, reminders, keyed requests and their responses. Docs:
/// guide/serialization.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include <caf/message.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/detail/serializable.hpp"
#include "caf_gossip/detail/state_class.hpp"
#include "caf_gossip/state_conversion.hpp"
#include "caf_gossip/state_versions.hpp"

namespace caf_gossip {

/// The first three are as in `entity_options` for states.
struct message_options {
  std::uint32_t version = 0;
  std::vector<state_conversion> upgrades{};
  std::optional<state_conversion> downgrade{};
  /// The version of the values that were stored without one. By default that is version 0, with
  /// those added fields that their fingerprint shows. Set it if the type changed before its first
  /// declaration, or if a message waits because it can be decoded as two versions with different
  /// results.
  std::optional<std::uint32_t> assumed_version{};
};

namespace detail {

/// Returns the address of a message's value, or null if that has another type.
using value_locator = void* (*)(const caf::message&, std::size_t index);

[[nodiscard]] expected<void> declare_message(const state_class& type, value_locator locate,
                                             const message_options& options);

} // namespace detail

/// Stores the values of `T` in messages as states are stored: with a version, and without added
/// fields that have their defaults. It applies to the whole process, so call it at the start of
/// `main`. The conversions are kept until the process exits.
///
/// A host finds a message's version by decoding it with and without each added field. So a load
/// callback in `inspect` may see wrong values, and should return an error instead of aborting. A
/// later release can repeat a keyed request of an earlier release. A caller that cannot read the
/// response gets `invalid_state` with an unknown outcome.
///
/// Repeating a declaration has no effect. Errors: invalid_argument, for conversions that do not
/// fit; invalid_state, if the process has declared other versions, or has stored or read a `T`.
template <class T>
[[nodiscard]] expected<void> message_versions(const message_options& options = {}) {
  static_assert(serializable_element<T>,
                "a message type needs an `inspect` and a default constructor");
  static_assert(!std::is_arithmetic_v<T> && !std::is_same_v<T, std::string>,
                "numbers and strings have no versions; wrap the value in a struct");
  const auto locate = [](const caf::message& values, std::size_t index) -> void* {
    return values.match_element<T>(index) ? const_cast<T*>(&values.get_as<T>(index)) : nullptr;
  };
  return detail::declare_message(class_of_state<T>, locate, options);
}

} // namespace caf_gossip
