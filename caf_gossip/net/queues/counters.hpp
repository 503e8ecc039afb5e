/// The counters behind `transport_stats`. One thread raises them while others read them.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <bit>
#include <cstdint>
#include <numeric>

#include "caf_gossip/net/transport.hpp"
#include "caf_gossip/wire/codec.hpp"

namespace caf_gossip::net {

/// Each number is exact. Two numbers of one snapshot may be a moment apart.
class counters {
public:
  using number = std::atomic<std::uint64_t>;

  /// Returns the counter of a field. The compiler computes its place.
  number& operator[](std::uint64_t transport_stats::*field) { return numbers_[places.*field]; }

  void count(wire::decode_error what) {
    ++numbers_[places.decode_errors[static_cast<std::size_t>(what)]];
  }

  [[nodiscard]] transport_stats snapshot() const {
    fields result{};
    std::copy(numbers_.begin(), numbers_.end(), result.begin());
    return std::bit_cast<transport_stats>(result);
  }

private:
  using fields = std::array<std::uint64_t, sizeof(transport_stats) / sizeof(std::uint64_t)>;

  /// Each field holds its own place in `numbers_`.
  static constexpr transport_stats places = [] {
    fields result{};
    std::iota(result.begin(), result.end(), std::uint64_t{0});
    return std::bit_cast<transport_stats>(result);
  }();

  std::array<number, std::tuple_size_v<fields>> numbers_{};
};

} // namespace caf_gossip::net
