/// When a stored message or an open call becomes a finding.
#pragma once

#include <chrono>

namespace caf_gossip::detail {

/// With the longest pause between scans, `doctor` knows within 30 s.
inline constexpr std::chrono::seconds old_message{15};
/// A message that succeeds in its first retries is no finding.
inline constexpr std::chrono::seconds long_delay{5};

} // namespace caf_gossip::detail
