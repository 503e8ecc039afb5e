/// The fingerprint of a serialized value: a hash of the types of its parts, in their order. It is
/// stored with entity states, so the result for a value must never change. Docs:
/// internals/serialization.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <type_traits>
#include <utility>

namespace caf_gossip {

/// The writer and the reader of a value each compute it while they run the program's `inspect`. So
/// no code of the program runs on data that the program has not made.
class fingerprint_builder {
public:
  /// The upper half of each fingerprint.
  static constexpr std::uint64_t algorithm = 0x66700002;
  /// Stored states may still carry it. It differs only in how it counts bytes.
  static constexpr std::uint64_t first_algorithm = 0x66700001;

  /// False for 0, which bare states have, and for fingerprints of other algorithms.
  [[nodiscard]] static constexpr bool is_known(std::uint64_t fingerprint) {
    return fingerprint >> 32U == algorithm;
  }

  /// `T` is one of CAF's primitive types. The sign of a byte does not count, because that of `char`
  /// depends on the platform.
  template <class T>
  void add_value() {
    if constexpr (std::is_integral_v<T> && sizeof(T) == 1)
      count_bytes(1, 0x11);
    else if constexpr (std::is_integral_v<T>)
      add((std::is_signed_v<T> ? 0x20 : 0x10) + sizeof(T));
    else if constexpr (std::is_floating_point_v<T>)
      add(std::is_same_v<T, long double> ? 0x30 : 0x30 + sizeof(T));
    else
      add(0x40 + sizeof(typename T::value_type));
  }
  void add_list() { add(0x50); }
  void add_message() { add(0x60); }
  /// A block of bytes equals as many single ones, because the versions of CAF differ in that.
  void add_bytes(std::size_t size) {
    if (size > 0)
      count_bytes(size, 0x70);
  }

  [[nodiscard]] std::uint64_t value() const {
    return algorithm << 32U | (bytes_ == 0 ? hash_ : mixed(hash_, bytes_ << 8U)) >> 32U;
  }

  /// The result of `first_algorithm`. If `has_bytes`, it depends on the version of CAF.
  [[nodiscard]] std::uint64_t first_value() const {
    return first_algorithm << 32U | first_hash_ >> 32U;
  }
  [[nodiscard]] bool has_bytes() const { return bytes_ > 0 || hash_ != first_hash_; }

private:
  static std::uint64_t mixed(std::uint64_t hash, std::uint64_t part) {
    return (hash ^ hash >> 29U ^ part) * 0x9e3779b97f4a7c15U;
  }

  void add(std::uint64_t part) {
    hash_ = mixed(hash_, std::exchange(bytes_, 0) << 8U | part);
    first_hash_ = mixed(first_hash_, part);
  }

  void count_bytes(std::size_t size, std::uint64_t first_part) {
    bytes_ += size;
    first_hash_ = mixed(first_hash_, first_part);
  }

  std::uint64_t hash_ = 1;
  std::uint64_t first_hash_ = 1;
  /// Since the last other part.
  std::uint64_t bytes_ = 0;
};

} // namespace caf_gossip
