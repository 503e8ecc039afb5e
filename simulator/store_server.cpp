#include "simulator/store_server.hpp"

#include <algorithm>

namespace caf_gossip::test {

store_server::verdict store_server::admit(const scheduled_store::call& call, bool is_cancelable,
                                          time_point now) {
  if (is_down)
    return {call_deadline, true};
  duration work = call_time;
  bool is_locked = false;
  bool is_damaged = false;
  for (const auto& part : call.parts) {
    for (const auto& key : part.rows.keys) {
      work += row_time;
      is_damaged |= key == damaged_row;
    }
    for (const auto& write : part.rows.writes) {
      work += write_time;
      is_damaged |= write.key == damaged_row;
      is_locked |= write.key == locked_row;
    }
  }
  if (is_locked)
    work += lock_timeout;
  const bool fails = is_locked || is_damaged;
  auto& session = *std::ranges::min_element(sessions_);
  const auto start = std::max(session, now);
  const time_point deadline = now + call_deadline;
  session = start + work;
  if (session <= deadline)
    return {session - now, fails};
  if (!is_cancelable && !fails)
    return {call_deadline, true, session};
  session = std::max(start, deadline);
  return {call_deadline, true};
}

} // namespace caf_gossip::test
