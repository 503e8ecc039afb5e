/// What the core knows of stored trace contexts: their id for a log line, and their loss.
#pragma once

#include <string>
#include <string_view>

#include "caf_gossip/base/text/trace_label.hpp"

namespace caf_gossip::detail {

/// Replaces a context that exceeds a limit, so that the message's receiver can count the loss.
inline constexpr std::string_view dropped_context = "-";

/// `context` is an `outbox_message::context`, which is empty, is `dropped_context`, or starts with
/// its W3C `traceparent`.
[[nodiscard]] inline std::string trace_suffix_of(std::string_view context) {
  return context.starts_with("00-") ? std::string{trace_id_label}.append(context.substr(3, 32))
                                    : "";
}

} // namespace caf_gossip::detail
