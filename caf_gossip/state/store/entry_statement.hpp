/// What the owner of an entry signs.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "caf_gossip/base/signatures/node_signatures.hpp"
#include "caf_gossip/state/message.hpp"
#include "caf_gossip/state/store/key.hpp"

namespace caf_gossip {

/// Heartbeats come every second from every member, and each replaces the one before. A signature
/// would cost more than all the rest, and protect no more than a count of actors.
[[nodiscard]] inline bool needs_signature(std::string_view key) {
  return key != heartbeat_key;
}

[[nodiscard]] inline statement statement_of(const node_id& owner, std::uint64_t incarnation,
                                            std::string_view key, const gossip_key_value& entry) {
  statement result{"entry"};
  result.add(owner).add(incarnation).add(key).add(entry.sequence_number);
  result.add(std::uint64_t{entry.removed});
  result.add(std::string{entry.value.begin(), entry.value.end()});
  return result;
}

} // namespace caf_gossip
