/// Spreads an operator's `down` to all members, so that `doctor` stops reporting the death on each.
///
/// A notice is a key/value entry of the node that got the command: the prefix and the member's id,
/// with its incarnation as the value. Receivers remember it, so it may expire or leave with that
/// node.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

#include "actors/cluster/admin/event_log.hpp"
#include "actors/cluster/admin/lines/readable_value.hpp"
#include "actors/cluster/state/library_state.hpp"
#include "actors/cluster/time/clocks.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/state/event.hpp"
#include "caf_gossip/state_access.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip {

inline constexpr std::string_view down_notice_prefix = "caf.down/";
/// Long enough for members that are briefly unreachable.
inline constexpr std::chrono::hours down_notice_ttl{1};

/// Errors: those of `set_state`.
[[nodiscard]] inline expected<void> publish_down_notice(state_access& node, const node_id& id,
                                                        std::uint64_t incarnation) {
  return detail::library_state{node}.set_state(std::string{down_notice_prefix} + id,
                                               to_bytes(incarnation).value_or(byte_buffer{}),
                                               down_notice_ttl);
}

inline void log_given_up(event_log& log, const node_id& id) {
  const nlohmann::json line{{"event", "given_up"},
                            {"member", id},
                            {"text", id + " is permanently down: confirmed by an operator"},
                            {"at", time_of_day().time_since_epoch().count()}};
  log.add({"given_up", id, lines::to_text(line)});
}

/// Ignores updates that are no notices.
inline void apply_down_notice(event_log& log, const gossip_update& update) {
  if (update.removed || !update.key.starts_with(down_notice_prefix))
    return;
  const auto id = update.key.substr(down_notice_prefix.size());
  if (const auto incarnation = from_bytes<std::uint64_t>(update.value);
      incarnation && log.give_up_remotely(id, *incarnation))
    log_given_up(log, id);
}

} // namespace caf_gossip
