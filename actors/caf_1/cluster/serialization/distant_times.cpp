#include <array>
#include <chrono>
#include <cstdio>
#include <string>

#include "caf_gossip/detail/caf_distant_times.hpp"

bool caf_gossip::detail::append_distant_time(
    std::string& text, std::chrono::sys_time<std::chrono::duration<long double>> time) {
  namespace chrono = std::chrono;
  using chrono::sys_days, chrono::year;
  if (chrono::abs(time.time_since_epoch()) < chrono::nanoseconds::max())
    return false;
  if (time < sys_days{year{1} / 1 / 1} || time >= sys_days{year{10'000} / 1 / 1}) {
    text += time < sys_days{} ? "-Infinity" : "Infinity";
    return true;
  }
  const auto exact = chrono::round<chrono::microseconds>(time);
  const chrono::year_month_day date{chrono::floor<chrono::days>(exact)};
  const chrono::hh_mm_ss rest{exact - sys_days{date}};
  std::array<char, 96> digits{};
  (void)std::snprintf(
      digits.data(), digits.size(), "%04d-%02u-%02uT%02d:%02d:%02d.%06dZ", int{date.year()},
      unsigned{date.month()}, unsigned{date.day()}, static_cast<int>(rest.hours().count()),
      static_cast<int>(rest.minutes().count()), static_cast<int>(rest.seconds().count()),
      static_cast<int>(rest.subseconds().count()));
  text += digits.data();
  return true;
}
