/// Makes errors that have a cause or an unknown outcome, and derives errors from them.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip::detail {

/// Ends the text of an error whose cause is `unknown_message`.
inline constexpr const char* rollout_hint = "; during a rollout, repeat the request later";

/// Returns a value that converts to any `expected<T>`.
[[nodiscard]] inline tl::unexpected<error> fail_with(errc code, failure_cause cause,
                                                     std::string text) {
  return tl::unexpected<error>{error{code, std::move(text), cause}};
}

/// Keeps the other fields, which a new error from the code and the text would lose.
[[nodiscard]] inline error with_prefix(std::string_view prefix, error failure) {
  failure.text.insert(0, prefix);
  return failure;
}

/// Returns a timeout for a request that may have committed, whatever its `last` attempt says.
[[nodiscard]] inline error as_in_doubt(error last) {
  const bool is_kept = last.cause == failure_cause::conflict || last.cause == failure_cause::store;
  return {errc::timeout, std::move(last.text), is_kept ? last.cause : failure_cause::none,
          call_outcome::unknown, last.awaits_failover};
}

/// Returns an error whose outcome is unknown, and whose text says so.
[[nodiscard]] inline error unknown_outcome(error failure) {
  failure.outcome = call_outcome::unknown;
  return with_prefix("the outcome is unknown: ", std::move(failure));
}
[[nodiscard]] inline error unknown_outcome(errc code, std::string text) {
  return unknown_outcome({code, std::move(text)});
}

} // namespace caf_gossip::detail
