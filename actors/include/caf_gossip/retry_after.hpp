/// How the provider of a service reports a rate limit. Docs: guide/services.md.
#pragma once

#include <chrono>
#include <concepts>
#include <string>

#include <caf/error.hpp>

#include "caf_gossip/detail/fields.hpp"

namespace caf_gossip {

/// Pauses all calls of the service, and then repeats this call.
struct retry_after {
  /// A longer delay than a day counts as a day, and one that is not positive as 1 s.
  std::chrono::milliseconds delay{};
  /// Operators see it as the call's last error.
  std::string text{};

  friend bool operator==(const retry_after&, const retry_after&) = default;
};

CAF_GOSSIP_FIELDS(retry_after, delay, text)

namespace detail {
[[nodiscard]] caf::error retry_after_to_error(const retry_after& pause);
} // namespace detail

/// For a typed handler or a promise. It is a template, so that `to_caf({...})` still takes an
/// `error`.
template <std::same_as<retry_after> RetryAfter>
[[nodiscard]] caf::error to_caf(const RetryAfter& pause) {
  return detail::retry_after_to_error(pause);
}

} // namespace caf_gossip
