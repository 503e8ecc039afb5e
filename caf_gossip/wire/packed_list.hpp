/// Lists of number tuples in which a field takes one byte if it resembles that of the previous
/// tuple. FlatBuffers has only numbers of fixed width. schemas/data.fbs defines the encoding.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace caf_gossip::wire {

template <std::size_t Fields>
using packed_tuple = std::array<std::uint64_t, Fields>;

template <std::size_t Fields>
class packed_writer {
public:
  void add(const packed_tuple<Fields>& tuple) {
    for (std::size_t field = 0; field < Fields; ++field) {
      const auto difference = tuple[field] - previous_[field];
      auto code = (difference << 1U) ^ (0 - (difference >> 63U));
      for (; code >= 0x80; code >>= 7U)
        bytes_.push_back(static_cast<std::uint8_t>(code | 0x80U));
      bytes_.push_back(static_cast<std::uint8_t>(code));
    }
    previous_ = tuple;
  }

  [[nodiscard]] std::span<const std::uint8_t> bytes() const { return bytes_; }

private:
  packed_tuple<Fields> previous_{};
  std::vector<std::uint8_t> bytes_;
};

/// Passes each tuple to `take`. Returns false if `take` does, or if the bytes end within a tuple.
template <std::size_t Fields, class Take>
[[nodiscard]] bool read_packed(std::span<const std::uint8_t> input, const Take& take) {
  packed_tuple<Fields> tuple{};
  for (std::size_t position = 0; position < input.size();) {
    for (auto& field : tuple) {
      std::uint64_t code = 0;
      for (unsigned shift = 0;; shift += 7) {
        if (position == input.size() || shift >= 64)
          return false;
        const std::uint64_t byte = input[position++];
        code |= (byte & 0x7fU) << shift;
        if (byte < 0x80)
          break;
      }
      field += (code >> 1U) ^ (0 - (code & 1U));
    }
    if (!take(tuple))
      return false;
  }
  return true;
}

} // namespace caf_gossip::wire
