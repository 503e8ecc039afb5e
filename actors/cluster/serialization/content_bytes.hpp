/// The numbers, strings and lists of the content format. The serializers of both CAF versions
/// write and read through these two classes.
///
/// A number travels as its bits, the highest first. A length has seven bits in each byte, the
/// lowest first, and the eighth bit says that more follow.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "actors/cluster/serialization/fingerprint.hpp"
#include "actors/cluster/serialization/long_double_text.hpp"
#include "caf_gossip/net/stack_end.hpp"

namespace caf_gossip {

/// How much stack writing the state of an entity may use.
inline constexpr std::size_t state_writer_stack_bytes_max = std::size_t{4} << 20U;

template <class T>
concept plain_number = std::is_arithmetic_v<T> && !std::is_same_v<T, long double>;

template <plain_number T>
using number_bytes = std::array<char, sizeof(T)>;

/// Compilers do not turn `std::reverse` into one instruction.
template <std::size_t Size>
[[nodiscard]] std::array<char, Size> in_other_order(std::array<char, Size> bytes) {
  if constexpr (std::endian::native != std::endian::little || Size == 1)
    return bytes;
  else if constexpr (Size == 2)
    return {bytes[1], bytes[0]};
  else if constexpr (Size == 4)
    return std::bit_cast<decltype(bytes)>(__builtin_bswap32(std::bit_cast<std::uint32_t>(bytes)));
  else
    return std::bit_cast<decltype(bytes)>(__builtin_bswap64(std::bit_cast<std::uint64_t>(bytes)));
}

/// Elements of all lists together that a reader accepts. A byte of `std::vector<bool>` counts nine
/// times, and empty types have no bytes.
[[nodiscard]] constexpr std::size_t elements_max(std::size_t bytes) {
  return 9 * bytes + (std::size_t{1} << 16U);
}

/// The `write` functions add to the fingerprint, and return false at a limit. The `put` functions
/// do neither.
class content_output {
public:
  /// Replaces `bytes`, which may have spare bytes at its end until this object is destroyed.
  content_output(std::vector<char>& bytes, content_use use, std::size_t bytes_max)
      : bytes_(bytes), use_(use), bytes_max_(bytes_max) {}
  ~content_output() { trim(); }
  content_output(const content_output&) = delete;
  content_output& operator=(const content_output&) = delete;

  [[nodiscard]] std::span<char> bytes() { return {bytes_.data(), size_}; }
  [[nodiscard]] fingerprint_builder& fingerprint() { return fingerprint_; }
  /// May a list bypass the serializer? In a message, the serializer of CAF 0.17 searches the
  /// numbers for actor handles. A list that is nested too deeply must cause the serializer's error.
  [[nodiscard]] bool takes_whole_lists() const {
    return use_ == content_use::entity_state && !is_too_deep();
  }
  [[nodiscard]] bool is_too_long() const { return is_too_long_ || size_ > bytes_max_; }
  [[nodiscard]] bool has_too_many_elements() const { return elements_ > elements_max(size_); }
  /// Only a state has this limit.
  [[nodiscard]] bool is_too_deep() const {
    const auto here = net::stack_position();
    return use_ == content_use::entity_state
           && std::max(here, bottom_) - std::min(here, bottom_) > std::min<std::uintptr_t>(
                  state_writer_stack_bytes_max, (bottom_ - net::stack_end()) / 2);
  }

  template <plain_number T>
  [[nodiscard]] bool write(T number) {
    fingerprint_.add_value<T>();
    return has_room_for(1) && (put(number), true);
  }

  [[nodiscard]] bool write(long double number) {
    fingerprint_.add_value<long double>();
    return has_room_for(1) && (put(long_double_text(number, use_)), true);
  }

  template <class Char>
  [[nodiscard]] bool write(std::basic_string_view<Char> text) {
    fingerprint_.add_value<std::basic_string<Char>>();
    if (!has_room_for(1 + text.size()))
      return false;
    if constexpr (sizeof(Char) == 1) {
      put(text);
    } else {
      put_length(text.size());
      for (const Char unit : text)
        put(unit);
    }
    return true;
  }

  /// The beginning of a list.
  void write_length(std::size_t size) {
    put_length(size);
    fingerprint_.add_list();
    elements_ += use_ == content_use::entity_state ? size : 0;
  }

  [[nodiscard]] bool write_raw(const void* data, std::size_t size) {
    fingerprint_.add_bytes(size);
    if (!has_room_for(size))
      return false;
    put_raw(static_cast<const char*>(data), size);
    return true;
  }

  /// A whole list at once. A serializer of CAF would make a virtual call for each element.
  template <plain_number T>
  [[nodiscard]] bool write_list(const std::vector<T>& numbers) {
    write_length(numbers.size());
    if constexpr (sizeof(T) == 1)
      return write_raw(numbers.data(), numbers.size());
    if (!has_room_for(numbers.size() * sizeof(T)))
      return false;
    auto* next = extend(numbers.size() * sizeof(T));
    auto fingerprint = fingerprint_; // A member could be changed by each write of bytes.
    for (const T number : numbers) {
      fingerprint.add_value<T>();
      std::memcpy(std::exchange(next, next + sizeof(T)), bytes_for(number).data(), sizeof(T));
    }
    fingerprint_ = fingerprint;
    return true;
  }

  template <plain_number T>
  void put(T number) {
    const auto bytes = bytes_for(number);
    std::memcpy(extend(sizeof(T)), bytes.data(), sizeof(T));
  }

  void put(std::string_view text) {
    put_length(text.size());
    put_raw(text.data(), text.size());
  }

  /// A message begins with this, followed by its values.
  void put_type_names(std::string_view names) {
    put(std::uint16_t{0});
    put(names);
  }

private:
  /// In a value, -0.0 becomes 0.0: equal entity ids need equal bytes, and the oldest nodes read
  /// shared values with CAF's deserializer, which misreads -0.0.
  template <plain_number T>
  [[nodiscard]] number_bytes<T> bytes_for(T number) const {
    const bool is_zero = number == 0 && use_ == content_use::value;
    return in_other_order(std::bit_cast<number_bytes<T>>(is_zero ? T{} : number));
  }

  void put_length(std::size_t size) {
    for (; size > 0x7fU; size >>= 7U)
      *extend(1) = static_cast<char>((size & 0x7fU) | 0x80U);
    *extend(1) = static_cast<char>(size);
  }

  bool has_room_for(std::size_t size) {
    is_too_long_ |= size_ + size > bytes_max_;
    return !is_too_long_;
  }

  /// A call of `vector::insert` would cost several times as much as copying a number.
  char* extend(std::size_t size) {
    if (size > bytes_.size() - size_) [[unlikely]]
      bytes_.resize(size_ + std::max(size, growth_bytes));
    return bytes_.data() + std::exchange(size_, size_ + size);
  }

  void put_raw(const char* data, std::size_t size) {
    if (size <= growth_bytes) {
      std::copy_n(data, size, extend(size));
      return;
    }
    trim(); // `extend` would clear the memory first.
    bytes_.insert(bytes_.end(), data, data + size);
    size_ += size;
  }

  void trim() { bytes_.erase(bytes_.begin() + static_cast<std::ptrdiff_t>(size_), bytes_.end()); }

  static constexpr std::size_t growth_bytes = 256;

  std::vector<char>& bytes_;
  /// What has been written; at most `bytes_.size()`.
  std::size_t size_ = 0;
  const content_use use_;
  const std::size_t bytes_max_;
  bool is_too_long_ = false;
  std::size_t elements_ = 0;
  fingerprint_builder fingerprint_;
  const std::uintptr_t bottom_ = net::stack_position();
};

/// Reads bytes that may lie. The `read` functions add to the fingerprint, the `take` functions do
/// not. Both return false if the bytes run out.
class content_input {
public:
  /// Levels of a message, with itself.
  static constexpr std::size_t depth_max = 64;
  /// Values of the state may nest deeper, as far as this and half of the thread's stack allow. A
  /// level takes up to 8 KiB with the address sanitizer.
  static constexpr std::uintptr_t stack_bytes_max = std::uintptr_t{1} << 20U;
  /// Of one list. CAF 0.17 takes the memory for a list of bytes before it reads them.
  static constexpr std::size_t elements_beyond_bytes_max = std::size_t{1} << 24U;

  content_input(std::span<const char> bytes, content_use use)
      : rest_(bytes.data(), bytes.size()), use_(use), elements_left_(elements_max(bytes.size())) {}

  [[nodiscard]] std::string_view rest() const { return rest_; }
  void skip_rest() { rest_ = {}; }
  [[nodiscard]] fingerprint_builder& fingerprint() { return fingerprint_; }

  template <plain_number T>
  [[nodiscard]] bool read(T& number) {
    fingerprint_.add_value<T>();
    return take(number);
  }

  [[nodiscard]] bool read(long double& number) {
    fingerprint_.add_value<long double>();
    std::string_view text;
    return take(text) && (number = parse_long_double(std::string{text}, use_), true);
  }

  template <class Char>
  [[nodiscard]] bool read(std::basic_string<Char>& text) {
    fingerprint_.add_value<std::basic_string<Char>>();
    std::size_t size = 0;
    if (!take_length(size) || size > rest_.size() / sizeof(Char))
      return false;
    if constexpr (sizeof(Char) == 1) {
      text = rest_.substr(0, size);
      rest_.remove_prefix(size);
    } else {
      text.resize(size);
      for (Char& unit : text)
        (void)take(unit);
    }
    return true;
  }

  /// The beginning of a list.
  [[nodiscard]] bool read_length(std::size_t& size) {
    if (!take_length(size) || size > elements_left_
        || (use_ != content_use::entity_state && size > rest_.size() + elements_beyond_bytes_max))
      return false;
    elements_left_ -= size;
    fingerprint_.add_list();
    return true;
  }

  [[nodiscard]] bool read_raw(void* data, std::size_t size) {
    fingerprint_.add_bytes(size);
    return take_raw(data, size);
  }

  /// A whole list at once.
  template <plain_number T>
  [[nodiscard]] bool read_list(std::vector<T>& numbers) {
    std::size_t size = 0;
    fingerprint_.add_list();
    if (!take_length(size) || size > rest_.size() / sizeof(T))
      return false;
    const auto* next = rest_.data();
    rest_.remove_prefix(size * sizeof(T));
    if constexpr (sizeof(T) == 1) { // `resize` would clear the memory first.
      fingerprint_.add_bytes(size);
      numbers.assign(next, next + size);
    } else {
      numbers.resize(size);
      auto fingerprint = fingerprint_;
      for (T& number : numbers) {
        number_bytes<T> bytes;
        std::memcpy(bytes.data(), std::exchange(next, next + sizeof(T)), sizeof(T));
        number = std::bit_cast<T>(in_other_order(bytes));
        fingerprint.add_value<T>();
      }
      fingerprint_ = fingerprint;
    }
    return true;
  }

  template <plain_number T>
  [[nodiscard]] bool take(T& number) {
    number_bytes<T> bytes{};
    if (!take_raw(bytes.data(), bytes.size()))
      return false;
    number = std::bit_cast<T>(in_other_order(bytes));
    return true;
  }

  [[nodiscard]] bool take(std::string_view& text) {
    std::size_t size = 0;
    if (!take_length(size) || size > rest_.size())
      return false;
    text = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return true;
  }

  /// The beginning of a message. `names` is empty unless `number` is 0.
  [[nodiscard]] bool take_type_names(std::uint16_t& number, std::string_view& names) {
    return take(number) && (number != 0 || take(names));
  }

  [[nodiscard]] bool has_stack() const { return fits_stack(stack_used()); }

  /// A list or a nested message begins. Returns false if it is nested too deeply.
  [[nodiscard]] bool enter() {
    const auto used = stack_used();
    if (!fits_stack(used))
      return false;
    if (use_ != content_use::message)
      return true;
    // CAF 0.17 does not tell the end of a list of bits or of an empty message, but the stack does.
    while (depth_ > 0 && levels_[depth_ - 1] >= used)
      --depth_;
    if (depth_ == levels_.size())
      return false;
    levels_[depth_++] = static_cast<std::uint32_t>(used);
    return true;
  }
  void leave() { depth_ -= depth_ > 0 ? 1 : 0; }

private:
  [[nodiscard]] std::uintptr_t stack_used() const {
    const auto here = net::stack_position();
    return std::max(here, bottom_) - std::min(here, bottom_);
  }

  [[nodiscard]] bool fits_stack(std::uintptr_t used) const {
    return used <= (bottom_ - net::stack_end()) / 2
           && (use_ == content_use::entity_state || used <= stack_bytes_max);
  }

  bool take_raw(void* data, std::size_t size) {
    if (size > rest_.size())
      return false;
    std::copy_n(rest_.begin(), size, static_cast<char*>(data));
    rest_.remove_prefix(size);
    return true;
  }

  bool take_length(std::size_t& size) {
    size = 0;
    std::uint8_t next = 0;
    for (unsigned shift = 0; shift < 32 && take(next); shift += 7) {
      size |= std::size_t{next & 0x7fU} << shift;
      if (next <= 0x7fU)
        return true;
    }
    return false;
  }

  std::string_view rest_;
  const content_use use_;
  std::size_t elements_left_;
  fingerprint_builder fingerprint_;
  const std::uintptr_t bottom_ = net::stack_position();
  /// How much stack was used when each open level inside of the message began. Only the first
  /// `depth_` are initialized.
  std::array<std::uint32_t, depth_max - 1> levels_;
  std::size_t depth_ = 0;
};

} // namespace caf_gossip
