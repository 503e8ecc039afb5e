/// Little-endian numbers and length-prefixed strings, for the stored formats of entities.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace caf_gossip::detail {

template <class Number>
void append_number(std::string& bytes, Number value) {
  std::array<char, sizeof value> encoded{};
  for (std::size_t index = 0; index < encoded.size(); ++index)
    encoded[index] = static_cast<char>(static_cast<std::uint64_t>(value) >> (8 * index));
  bytes.append(encoded.data(), encoded.size());
}

inline void append_text(std::string& bytes, std::string_view text) {
  append_number(bytes, static_cast<std::uint32_t>(text.size()));
  bytes.append(text);
}

/// After the end of the bytes it returns zeros and empty texts.
class byte_reader {
public:
  explicit byte_reader(std::string_view bytes) : rest_(bytes) {}

  template <class Number>
  Number number() {
    std::uint64_t value = 0;
    const auto bytes = take(sizeof(Number));
    for (std::size_t index = 0; index < bytes.size(); ++index)
      value |= std::uint64_t{static_cast<unsigned char>(bytes[index])} << (8 * index);
    return static_cast<Number>(value);
  }
  std::string_view text() { return take(number<std::uint32_t>()); }
  std::string_view take(std::size_t count) {
    has_failed_ |= count > rest_.size();
    const auto taken = rest_.substr(0, has_failed_ ? 0 : count);
    rest_.remove_prefix(taken.size());
    return taken;
  }
  std::string_view rest() { return take(rest_.size()); }
  [[nodiscard]] bool has_failed() const { return has_failed_; }
  [[nodiscard]] bool is_complete() const { return !has_failed_ && rest_.empty(); }

private:
  std::string_view rest_;
  bool has_failed_ = false;
};

} // namespace caf_gossip::detail
