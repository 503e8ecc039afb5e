/// The end of a log line about a traced message.
#pragma once

#include <string>
#include <string_view>

namespace caf_gossip::detail {

inline constexpr std::string_view trace_id_label = " trace_id=";

/// `context` is an `outbox_message::context`, which is empty or starts with its W3C `traceparent`.
[[nodiscard]] inline std::string trace_suffix_of(std::string_view context) {
  return context.starts_with("00-") ? std::string{trace_id_label}.append(context.substr(3, 32))
                                    : "";
}

} // namespace caf_gossip::detail
