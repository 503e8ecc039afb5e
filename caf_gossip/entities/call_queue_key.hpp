/// The reserved keys of the inboxes that hold open calls. No entity runs for such a key.
///
/// A service has one queue, in an entity type of its own. A transaction has one in each entity type
/// that calls it.
#pragma once

#include <string>
#include <string_view>

#include "caf_gossip/base/text/type_label.hpp"

namespace caf_gossip::detail {

/// It is stored. No string or integer id has it, and no other id has it by accident.
inline constexpr std::string_view call_queue_prefix = "\xff\xff\xff\xff\x0f!caf_gossip.calls!";

/// Without a transaction, the queue of a service, or that of a type's interrupted keyed calls.
[[nodiscard]] inline std::string call_queue_key(std::string_view transaction = {}) {
  return std::string{call_queue_prefix}.append(transaction);
}

[[nodiscard]] constexpr bool is_call_queue(std::string_view key) {
  return key.starts_with(call_queue_prefix);
}

/// Returns the argument of `call_queue_key`.
[[nodiscard]] constexpr std::string_view transaction_of_queue(std::string_view key) {
  return key.substr(call_queue_prefix.size());
}

} // namespace caf_gossip::detail
