/// Spreads an operator's `down` to all members.
///
/// A notice is a key/value entry of the node that got the command: the prefix and the member's id,
/// with its incarnation as the value. Receivers record it in their list of deaths, so it may expire
/// or leave with that node.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

#include "actors/cluster/state/library_state.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"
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

} // namespace caf_gossip
