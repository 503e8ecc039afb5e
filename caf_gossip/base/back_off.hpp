/// How pauses grow while attempts fail.
#pragma once

#include <algorithm>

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
};

} // namespace caf_gossip
