/// When a failed export is repeated (OTLP, "OTLP/HTTP Throttling").
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::detail {

/// So one wrong response cannot stop the export for good.
inline constexpr std::chrono::minutes export_retry_after_max{5};

/// Reads seconds or a date (RFC 9110, 10.2.3). A date counts from the response's Date field
/// `date`, if that is valid, because the clocks may differ. An invalid value is 0.
[[nodiscard]] duration parse_retry_after(const std::string& value, const std::string& date,
                                         std::chrono::system_clock::time_point now);

/// Exponential backoff with jitter, and at least `retry_after`. Attempts count from 1, and `random`
/// is from 0 to 1.
[[nodiscard]] duration export_pause(std::uint32_t attempt, duration retry_after, double random);

} // namespace caf_gossip::detail
