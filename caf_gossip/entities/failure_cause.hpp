/// The precise cause of a failed entity request, beside the error code that programs compare.
///
/// The cause travels as the suffix " [name]" of the error's text. Nodes of every release pass a
/// text on unchanged, whereas they do not know a new code, and misread a longer error context.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

namespace detail {
inline constexpr std::string_view parked_text =
    "the entity is parked, because its host has crashed during its reactivation; see gossipctl "
    "doctor";
/// Ends the text of a request that was shed for its age.
inline constexpr std::string_view expired_text = " for longer than request_age_max";
} // namespace detail

[[nodiscard]] inline std::string with_cause(errc cause, std::string text) {
  text.append(" [").append(to_string(cause)).append("]");
  return text;
}

[[nodiscard]] inline std::optional<errc> cause_in(std::string_view text) {
  for (const auto cause : {errc::write_conflict, errc::store_unavailable, errc::entity_failed})
    if (text.ends_with(']') && text.ends_with(with_cause(cause, {})))
      return cause;
  return std::nullopt;
}

} // namespace caf_gossip
