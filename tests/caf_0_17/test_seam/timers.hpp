/// Whether a clock of this CAF version can be an `observed_clock`.
#pragma once

namespace caf_gossip::test {

inline constexpr bool has_observed_clock = true;

} // namespace caf_gossip::test
