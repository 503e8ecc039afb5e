#include "actors/entities/tracing/export_pause.hpp"

#include <algorithm>
#include <charconv>
#include <ctime>
#include <iomanip>
#include <locale>
#include <optional>
#include <sstream>

#include "caf_gossip/base/back_off.hpp"

namespace caf_gossip::detail {

namespace {

/// A recipient must accept all three formats of RFC 9110, 5.6.7.
std::optional<std::time_t> parse_http_date(const std::string& text) {
  for (const char* format :
       {"%a, %d %b %Y %H:%M:%S GMT;", "%A, %d-%b-%y %H:%M:%S GMT;", "%a %b %e %H:%M:%S %Y;"}) {
    // Without the ';', `get_time` may accept a truncated date.
    std::istringstream input{text + ';'};
    input.imbue(std::locale::classic());
    if (std::tm fields{}; input >> std::get_time(&fields, format))
      return ::timegm(&fields);
  }
  return std::nullopt;
}

} // namespace

duration parse_retry_after(const std::string& value, const std::string& date,
                           std::chrono::system_clock::time_point now) {
  constexpr std::int64_t seconds_max = std::chrono::seconds{export_retry_after_max}.count();
  std::int64_t seconds = 0;
  if (const auto end = parse_http_date(value))
    seconds = *end - parse_http_date(date).value_or(std::chrono::system_clock::to_time_t(now));
  else if (std::from_chars(value.data(), value.data() + value.size(), seconds).ec
           == std::errc::result_out_of_range)
    seconds = seconds_max;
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
