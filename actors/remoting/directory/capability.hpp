/// Which messages between actors a node understands, by the revision that its gate announces.
#pragma once

#include <array>
#include <cstdint>
#include <string>

namespace caf_gossip {

/// Each value is the first revision with that capability.
enum class capability : std::uint8_t {
  none = 0,
  relaying = 1,
  /// Control messages with extensions, typed states and host profiles.
  control_extensions = 1,
  /// Lists, describes and deletes entities.
  entity_commands = 1,
  /// Keyed requests, durable messages and loans.
  effects = 2,
  json_states = 2,
  /// Bundles of control messages, compact relay frames, weights, and statistics on request.
  compact_messages = 3,
  /// An operator's requests about stored messages, open calls and the feed.
  inbox_commands = 4,
  /// Durable requests, and the events that followers get.
  durable_requests = 4,
  /// Recognizes a repeated keyed request whose hash table has another order.
  equivalent_hashes = 4,
  /// An owner runs the factory of a new participant, and a coordinator names the cause
  /// `unreadable`.
  participant_factories = 4,
  /// Regions and coordinators take a trace context beside a message.
  trace_contexts = 4,
  /// Reads reply tokens in items, and lists the contexts of open requests.
  token_items = 5,
  /// Reports when the open calls have their next attempts.
  next_attempts = 5,
  /// A service applies withdrawals, and a caller knows the codes of their refusals.
  withdrawals = 5,
  /// Continues a follower whose held sources are set aside.
  set_aside_sources = 5,
};

/// By revision: the last release that has no later one. No release has revision 2.
inline constexpr std::array earlier_releases{"0.3.0", "0.4.0", "0.4.0", "0.5.0", "0.6.0"};

/// The revision of this node.
inline constexpr std::uint8_t remoting_revision = earlier_releases.size();

[[nodiscard]] constexpr bool supports(std::uint8_t revision, capability needed) {
  return revision >= static_cast<std::uint8_t>(needed);
}

/// Returns a version such as "0.5.0". `needed` must not be `none`.
[[nodiscard]] inline std::string last_release_without(capability needed) {
  return earlier_releases.at(static_cast<std::uint8_t>(needed) - 1U);
}

} // namespace caf_gossip
