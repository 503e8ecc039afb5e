/// The types of a message of CAF 0.17, for reports that outlive the message.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <typeinfo>

#include <caf/atom.hpp>
#include <caf/fwd.hpp>
#include <caf/type_erased_tuple.hpp>
#include <caf/type_nr.hpp>

#include "caf_gossip/caf_version.hpp"

namespace caf_gossip::compat {

/// Trivially copyable. It describes the first `values_max` values.
struct message_signature {
  static constexpr std::size_t values_max = 4;

  /// `atom` is active if the value's number is that of atoms.
  union type_or_atom {
    const std::type_info* type = nullptr;
    caf::atom_value atom;
  };

  std::array<type_or_atom, values_max> values{};
  /// CAF's numbers of built-in types; 0 for other types.
  std::array<std::uint16_t, values_max> numbers{};
  std::size_t size = 0;
};

[[nodiscard]] inline message_signature signature_of(const detail::message_content& content) {
  message_signature result;
  result.size = content.size();
  for (std::size_t index = 0; index < std::min(result.size, result.values.size()); ++index) {
    const auto [number, type] = content.type(index);
    result.numbers[index] = number;
    if (number == caf::type_nr<caf::atom_value>::value)
      result.values[index].atom = content.get_as<caf::atom_value>(index);
    else
      result.values[index].type = type;
  }
  return result;
}

/// Returns a text like "('add', i32)".
[[nodiscard]] std::string to_text(const caf::actor_system& sys, const message_signature& signature);

/// `signature` is one of the `message_types()` of a typed actor.
[[nodiscard]] bool matches_signature(const caf::actor_system& sys, const caf::message& content,
                                     std::string_view signature);

} // namespace caf_gossip::compat
