/// Variable-length integers (LEB128) and strings, for control bundles and state deltas.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace caf_gossip::detail {

inline void append_varint(std::string& bytes, std::uint64_t number) {
  for (; number >= 0x80U; number >>= 7U)
    bytes += static_cast<char>(number | 0x80U);
  bytes += static_cast<char>(number);
}

inline void append_sized(std::string& bytes, std::string_view content) {
  append_varint(bytes, content.size());
  bytes += content;
}

/// After a failure, it returns zeros and empty strings.
class byte_source {
public:
  byte_source() = default;
  explicit byte_source(std::string_view bytes) : rest_(bytes) {}

  std::uint64_t varint() {
    std::uint64_t number = 0;
    for (unsigned shift = 0; shift < 64 && !rest_.empty(); shift += 7) {
      const auto digit = static_cast<unsigned char>(rest_.front());
      rest_.remove_prefix(1);
      number |= std::uint64_t{digit & 0x7fU} << shift;
      if (digit < 0x80U)
        return number;
    }
    fail();
    return 0;
  }

  std::string_view sized() {
    const auto size = varint();
    if (size > rest_.size())
      fail();
    const auto content = rest_.substr(0, static_cast<std::size_t>(size));
    rest_.remove_prefix(content.size());
    return content;
  }

  void fail() {
    rest_ = {};
    has_failed_ = true;
  }
  [[nodiscard]] bool has_failed() const { return has_failed_; }
  [[nodiscard]] bool is_exhausted() const { return rest_.empty(); }

private:
  std::string_view rest_;
  bool has_failed_ = false;
};

} // namespace caf_gossip::detail
