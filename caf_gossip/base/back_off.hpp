/// How pauses grow while attempts fail.
#pragma once

#include <algorithm>
#include <cstdint>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip {

/// The bounds of a pause that doubles. The caller keeps the pause, often one for each member.
struct back_off {
  duration least{};
  /// Does not count where it is below `least`.
  duration most{};

  /// Returns the pause that follows `last`; 0 = there was none.
  [[nodiscard]] constexpr duration after(duration last) const {
    return std::max(least, std::min(2 * last, most));
  }

  /// Returns the pause that comes so many `times` after the least one.
  [[nodiscard]] constexpr duration doubled(std::uint32_t times) const {
    auto pause = least;
    for (; times > 0 && pause < most; --times)
      pause = after(pause);
    return pause;
  }
};

} // namespace caf_gossip
