/// Which messages the mailbox of an activation takes, and which requests are no longer run.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/entity_config.hpp"

namespace caf_gossip::detail {

/// Plain CAF never drops a local message, so programs send bursts without flow control. Their limit
/// is this many times higher, and only stops a runaway sender.
inline constexpr std::size_t local_limit_factor = 64;

/// What the content of a local message counts against the byte limits of mailboxes and shards.
[[nodiscard]] constexpr std::size_t counted_local_bytes(std::size_t content_bytes) {
  return (content_bytes + local_limit_factor - 1) / local_limit_factor;
}

/// Unread messages, and the counted bytes of their contents.
struct mailbox_load {
  /// What a message takes in memory besides its content.
  static constexpr std::size_t overhead = 256;

  std::size_t messages = 0;
  std::size_t bytes = 0;

  [[nodiscard]] std::size_t memory() const { return bytes + messages * overhead; }
};

/// Returns why a mailbox has no room for a further message. `type_memory` is that of all
/// mailboxes of the type. When these are nearly full, each keeps a small share, so that stuck
/// entities fail only their own callers.
[[nodiscard]] std::optional<error> mailbox_overflow(const entity_config& config, mailbox_load own,
                                                    std::size_t type_memory);

/// Returns why a request is rejected when it arrives. Expired requests leave the mailbox only in a
/// turn, so they would pile up until then. `waited` is the time since the first request that no
/// turn has followed.
[[nodiscard]] std::optional<error> arrival_expiry(const entity_config& config, mailbox_load own,
                                                  duration waited);

/// Returns why nobody waits any more for a request that has spent this time on its host.
/// `has_caller_ended` is only called for an old request.
template <class HasCallerEnded>
[[nodiscard]] std::optional<error> request_expiry(const entity_config& config, duration waited,
                                                  const HasCallerEnded& has_caller_ended) {
  if (config.request_age_max && waited > *config.request_age_max)
    return error{errc::timeout, "the request has waited for longer than request_age_max",
                 failure_cause::expired};
  // A caller that terminates right after its request may still want the effect.
  if (waited > config.wait && has_caller_ended())
    return error{errc::timeout, "the request's caller has terminated while the request waited"};
  return std::nullopt;
}

} // namespace caf_gossip::detail
