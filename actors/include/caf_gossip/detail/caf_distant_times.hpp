/// Keeps distant time points right in the JSON of a state. CAF 1.x prints them through 64 bits of
/// nanoseconds, which overflow in 2262. All other output stays as it is. Docs:
/// guide/readable-state.md.
#pragma once

#include "caf_gossip/caf_version.hpp"

/// @cond
#if CAF_GOSSIP_CAF_1

#  include <chrono>
#  include <string>

#  include <caf/chrono.hpp>
#  include <caf/detail/print.hpp>

namespace caf_gossip::detail {

/// Returns false, and appends nothing, if the time is within CAF's range.
bool append_distant_time(std::string& text,
                         std::chrono::sys_time<std::chrono::duration<long double>> time);

} // namespace caf_gossip::detail

// Always inlined, for the same reason as in caf_fallbacks.hpp.
#  define CAF_GOSSIP_DISTANT_TIME(unit)                                                            \
    template <>                                                                                    \
    [[gnu::always_inline]] inline void caf::detail::print(                                         \
        std::string& text, std::chrono::sys_time<std::chrono::unit> time) {                        \
      if (!::caf_gossip::detail::append_distant_time(text, time))                                  \
        caf::chrono::print(text, std::chrono::sys_time<std::chrono::nanoseconds>{time});           \
    }

CAF_GOSSIP_DISTANT_TIME(microseconds)
CAF_GOSSIP_DISTANT_TIME(milliseconds)
CAF_GOSSIP_DISTANT_TIME(seconds)
CAF_GOSSIP_DISTANT_TIME(minutes)
CAF_GOSSIP_DISTANT_TIME(hours)
CAF_GOSSIP_DISTANT_TIME(days)

#  undef CAF_GOSSIP_DISTANT_TIME

#endif
/// @endcond
