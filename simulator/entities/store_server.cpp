#include "simulator/entities/store_server.hpp"

#include <algorithm>
#include <string>
#include <variant>
#include <vector>

namespace caf_gossip::test {

store_server::verdict store_server::admit(const scheduled_store::call& call, bool is_cancelable,
                                          time_point now) {
  if (is_down)
    return {call_deadline, true};
  duration work = call_time;
  bool is_locked = false;
  bool is_damaged = false;
  const auto read = [&](const std::vector<std::string>& keys) {
    for (const auto& key : keys) {
      work += row_time;
      is_damaged |= key == damaged_row;
    }
  };
  for (const auto& exchange : call.exchanges) {
    if (const auto* load = std::get_if<detail::load_request>(&exchange.request))
      read(load->keys);
    if (const auto* check = std::get_if<detail::check_request>(&exchange.request))
      read(check->keys);
    const auto* batch = std::get_if<detail::write_request>(&exchange.request);
    if (batch == nullptr)
      continue;
    for (const auto& write : batch->writes) {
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
