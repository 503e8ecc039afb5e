/// The fingerprint of a serialized value: a hash of the types of its parts, in their order. It is
/// stored with entity states, so the result for a value must never change. Docs: serialization.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <type_traits>

namespace caf_gossip {

/// The writer and the reader of a value each compute it while they run the program's `inspect`. So
/// no code of the program runs on data that the program has not made.
class fingerprint_builder {
public:
  /// The upper half of each fingerprint.
  static constexpr std::uint64_t algorithm = 0x66700001;

  /// False for 0, which 7245f65 stores and sends, and for fingerprints of other algorithms.
  [[nodiscard]] static constexpr bool is_known(std::uint64_t fingerprint) {
    return fingerprint >> 32U == algorithm;
  }

  /// `T` is one of CAF's primitive types. The sign of a byte does not count, because that of `char`
  /// depends on the platform.
  template <class T>
  void add_value() {
    if constexpr (std::is_integral_v<T>)
      add((std::is_signed_v<T> && sizeof(T) > 1 ? 0x20 : 0x10) + sizeof(T));
    else if constexpr (std::is_floating_point_v<T>)
      add(std::is_same_v<T, long double> ? 0x30 : 0x30 + sizeof(T));
    else
      add(0x40 + sizeof(typename T::value_type));
  }
  void add_list() { add(0x50); }
  void add_message() { add(0x60); }
  void add_bytes(std::size_t size) {
    if (size > 0)
      add(0x70);
  }

  [[nodiscard]] std::uint64_t value() const { return algorithm << 32U | hash_ >> 32U; }

private:
  void add(std::uint64_t part) { hash_ = (hash_ ^ hash_ >> 29U ^ part) * 0x9e3779b97f4a7c15U; }

  std::uint64_t hash_ = 1;
};

} // namespace caf_gossip
