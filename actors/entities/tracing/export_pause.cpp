#include "actors/entities/tracing/export_pause.hpp"

#include <algorithm>
#include <charconv>
#include <system_error>

#include <curl/curl.h>

#include "caf_gossip/base/back_off.hpp"

namespace caf_gossip::detail {

duration parse_retry_after(const std::string& value, const std::string& date,
                           std::chrono::system_clock::time_point now) {
  constexpr std::int64_t seconds_max = std::chrono::seconds{export_retry_after_max}.count();
  std::int64_t seconds = 0;
  const auto code = std::from_chars(value.data(), value.data() + value.size(), seconds).ec;
  if (code == std::errc::result_out_of_range) {
    seconds = seconds_max;
  } else if (code != std::errc{}) {
    // CURLINFO_RETRY_AFTER would count on our clock. An invalid date is -1.
    const auto sent = curl_getdate(date.c_str(), nullptr);
    seconds = curl_getdate(value.c_str(), nullptr)
              - (sent < 0 ? std::chrono::system_clock::to_time_t(now) : sent);
  }
  return std::chrono::seconds{std::clamp<std::int64_t>(seconds, 0, seconds_max)};
}

duration export_pause(std::uint32_t attempt, duration retry_after, double random) {
  constexpr back_off backoff{std::chrono::milliseconds{250}, std::chrono::seconds{30}};
  const auto least = backoff.doubled(attempt - 1);
  // Nodes that got the same Retry-After must not return together either.
  const auto jitter_max = std::max(least / 2, retry_after / 10);
  return std::max(least, retry_after) + std::chrono::duration_cast<duration>(jitter_max * random);
}

} // namespace caf_gossip::detail
