/// The cause and the effect of a failed entity request, as values.
///
/// An `error` carries its cause as a suffix of its text. Nodes of every release pass a text on
/// unchanged, whereas they do not know a new code, and misread a longer error context. Only these
/// functions write or read the suffixes.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip::detail {

enum class failure_cause : std::uint8_t {
  /// The code says all that is known.
  none,
  conflict,
  store,
  /// A turn has failed, or the entity could not start, or has dropped the request.
  handler,
  application,
  parked,
  /// The request was shed for its age.
  expired,
  /// A living host has reported that the receiver has terminated.
  receiver_exit,
  /// The idempotency key has the receipt of a different request.
  key_mismatch,
  /// This release cannot read the arguments, or the state of a participant.
  unreadable,
};

enum class call_outcome : std::uint8_t {
  not_run,
  rolled_back,
  committed,
  /// The error is final, but does not tell whether the library or a handler has made it.
  refused,
  /// The request may have taken effect, or may still do so.
  unknown,
};

/// Ends the text if the host does not know the message. It is on the wire.
inline constexpr const char* rollout_hint = "; during a rollout, repeat the request later";

struct entity_failure {
  errc code = errc::none;
  failure_cause cause = failure_cause::none;
  call_outcome effect = call_outcome::unknown;
  /// For people only; without the suffix.
  std::string text{};
  /// It has the form in which an entity or a keyed handle reports a possible commit.
  bool is_commit_in_doubt = false;
  /// `text` ends with `rollout_hint`.
  bool has_rollout_hint = false;

  friend bool operator==(const entity_failure&, const entity_failure&) = default;
};

/// If `text` itself ends like a suffix, it gets a trailing space, so that it sets no cause.
[[nodiscard]] error encode_failure(errc code, failure_cause cause, std::string text = {});
[[nodiscard]] entity_failure decode_failure(const error& failure, bool was_delivered = true);

/// Returns an error whose effect is `unknown`, whatever the encoded `text` says of the last
/// attempt.
[[nodiscard]] error unknown_outcome(errc code, const std::string& text);

/// Returns a value that converts to any `expected<T>`.
[[nodiscard]] tl::unexpected<error> fail_with(errc code, failure_cause cause,
                                              std::string text = {});

/// For people: without the tag of its cause.
[[nodiscard]] inline std::string untagged(std::string_view text) {
  return decode_failure({errc::none, std::string{text}}).text;
}

} // namespace caf_gossip::detail
