/// The kind of a `caf::error` as it travels and is stored, whatever the version of CAF.
#pragma once

#include <cstdint>
#include <string_view>

namespace caf_gossip {

/// The numbers are those of CAF 0.17, where a category is an atom. Code 0 is no error.
struct error_number {
  std::uint8_t code = 0;
  std::uint64_t category = 0;
};

/// The characters of an atom, by their six-bit codes.
inline constexpr std::string_view atom_alphabet =
    " 0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz";
inline constexpr std::size_t atom_length_max = 10;

[[nodiscard]] constexpr bool fits_into_atom(std::string_view text) {
  return text.size() <= atom_length_max
         && text.find_first_not_of(atom_alphabet) == std::string_view::npos;
}

/// Returns the value of the atom with this text, which must fit.
[[nodiscard]] constexpr std::uint64_t atom_number(std::string_view text) {
  std::uint64_t number = 0xF;
  for (const char letter : text)
    number = number << 6U | atom_alphabet.find(letter);
  return number;
}

inline constexpr std::uint64_t gossip_category = atom_number("gossip");
inline constexpr std::uint64_t exit_category = atom_number("exit");
/// The exit reason of an actor that an exception has terminated.
inline constexpr error_number unhandled_exception{1, exit_category};

} // namespace caf_gossip
