/// Every error this library returns, and the value that carries one.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <tl/expected.hpp>

namespace caf_gossip {

/// The numeric values travel in refusals and inside `caf::error`: append only, never renumber.
enum class errc : std::uint8_t {
  /// Not an error. CAF reserves code 0 for it.
  none = 0,
  /// `start` on something that runs. The running instance is not disturbed.
  already_started = 1,
  /// A call that needs a running node came before `start`. Nothing changed.
  not_started = 2,
  /// A call came after `stop`. Nothing changed; `start` makes a new incarnation.
  already_stopped = 3,
  /// A setting is out of its bounds; the text names field, value and what is allowed. Nothing
  /// was started.
  invalid_config = 4,
  /// The one member that was asked for has no such key. Nothing changed.
  state_not_found = 5,
  /// No answer within the limit. The request may or may not have been carried out.
  timeout = 6,
  /// The operating system of this host refused a socket operation; the text says which. A start
  /// leaves nothing running; a message was not sent, whoever it was for, and counted.
  network_error = 7,
  /// The call does not fit the mode or state of the node; the text names the state. Nothing
  /// changed.
  invalid_state = 8,
  /// The transition matrix forbids the change of status. Status and version are unchanged and the
  /// refusal is recorded.
  invalid_transition = 9,
  /// No member is known at that authority or under that id. Nothing changed.
  unknown_authority = 10,
  /// Another live member holds the authority or the id. Nothing changed; pick another or wait.
  authority_conflict = 11,
  /// The authority or the id is in quarantine; the text gives reason and expiry. Nothing changed.
  quarantined = 12,
  /// A message could not be handed to the network; the text says why. It was counted.
  send_failed = 13,
  /// A topology update contradicts itself or came while the view is not started. The view is
  /// unchanged.
  invalid_topology = 14,
  /// The feature is switched off by configuration. Nothing changed.
  disabled = 15,
  /// The peer belongs to another cluster. Nothing was merged.
  wrong_cluster = 16,
  /// The peer speaks a newer major version of the protocol, or its release is too old. Nothing was
  /// merged.
  wrong_protocol = 17,
  /// The sender runs under an incarnation that has been replaced. Start again with a higher one.
  stale_incarnation = 18,
  /// A table, queue or message is at its bound; the text names it. What did not fit was counted.
  limit_reached = 19,
  /// The receiver has the member on its block list. Nothing was merged.
  blocked = 20,
  /// An argument is out of its bounds; the text names it and what is allowed. Nothing changed.
  invalid_argument = 21,
  /// The host said that nobody listens at that authority.
  connection_refused = 22,
  /// No connection came about in time: the host or the way to it is gone.
  unreachable = 23,
  /// No actor is published under that name.
  actor_not_found = 24,
  /// The actor does not have the interface that was asked for; the text names both.
  wrong_interface = 25,
  /// What is said of a node was not signed by it, or its key may not come into the cluster. Nothing
  /// was merged.
  not_authentic = 26,

  // The codes of `refused` after `withdraw`. 0.6.0 reads them as reserved codes.

  /// No attempt of the call has begun, and none will.
  withdrawn = 62,
  /// An attempt of the call may have taken effect, or may still do so.
  outcome_unknown = 63,

  // The requester derives these from a `caf::error`: see `from_caf` and `cause_of`.

  /// Another owner has the entity, or has changed it in the store.
  write_conflict = 64,
  /// The entity's store has failed, or has not responded in time.
  store_unavailable = 65,
  /// The entity's handler threw, or its turn was rolled back, or the entity could not start.
  entity_failed = 66,
  /// The receiver has responded with an error of the application.
  application_error = 67,
};

/// Each code is below this number, so it is the size of a table by code. The codes without an
/// enumerator are reserved, and have names like "reserved_27".
inline constexpr std::uint8_t errc_count = static_cast<std::uint8_t>(errc::application_error) + 1;

namespace detail {

/// Number of the codes that the protocols exchange and count, `none` included.
inline constexpr std::uint8_t protocol_errc_count = 27;

} // namespace detail

/// Returns a unique lower-case name; "unknown" from `errc_count` on.
[[nodiscard]] std::string_view to_string(errc code);

/// Returns the code of a number read from outside, or nothing from `errc_count` on.
[[nodiscard]] std::optional<errc> to_errc(std::uint8_t value);

/// Why a request has failed, where the code does not say it. The numbers travel: append only.
enum class failure_cause : std::uint8_t {
  /// The code says all that is known.
  none,
  /// Another owner has the entity, or has changed it in the store.
  conflict,
  /// The store has failed, or has not responded in time.
  store,
  /// A turn has failed, or the entity could not start, or has dropped the request.
  handler,
  /// The receiver has responded with an error of its own.
  application,
  /// The entity is parked.
  parked,
  /// The request was shed for its age.
  expired,
  /// A living host has reported that the receiver has terminated.
  receiver_exit,
  /// The idempotency key has the receipt of a different request.
  key_mismatch,
  /// The coordinator cannot read the arguments of a transaction, or the state of a participant.
  unreadable,
  /// The host lacks a type or the handler for a keyed request, as during a rollout.
  unknown_message,
  /// The handler has committed a reply token for this key, and has not replied yet.
  deferred,
  /// An earlier request with this key has not finished.
  in_progress,
};

/// Whether a failed request has committed at its last receiver. The numbers travel.
enum class call_outcome : std::uint8_t {
  not_run,
  rolled_back,
  committed,
  /// The error is final, but does not tell whether the library or a handler has made it.
  refused,
  /// The request may have taken effect, or may still do so.
  unknown,
};

namespace detail {

[[nodiscard]] constexpr failure_cause implied_cause(errc code) {
  return code == errc::application_error   ? failure_cause::application
         : code == errc::entity_failed     ? failure_cause::handler
         : code == errc::write_conflict    ? failure_cause::conflict
         : code == errc::store_unavailable ? failure_cause::store
                                           : failure_cause::none;
}

[[nodiscard]] constexpr call_outcome implied_outcome(errc code, failure_cause cause) {
  const bool is_doubtful = code == errc::timeout || code == errc::network_error
                           || code == errc::not_started || code == errc::already_stopped
                           || code == errc::send_failed || code == errc::unreachable
                           || code == errc::connection_refused || code == errc::outcome_unknown;
  switch (cause) {
    case failure_cause::none:
    case failure_cause::unknown_message:
    case failure_cause::in_progress:
      return is_doubtful ? call_outcome::unknown : call_outcome::refused;
    case failure_cause::handler:
      return is_doubtful ? call_outcome::unknown : call_outcome::rolled_back;
    case failure_cause::application:
      return call_outcome::committed;
    case failure_cause::parked:
    case failure_cause::expired:
    case failure_cause::unreadable:
      return call_outcome::not_run;
    case failure_cause::conflict:
    case failure_cause::store:
    case failure_cause::receiver_exit:
    case failure_cause::key_mismatch:
    case failure_cause::deferred:
      break;
  }
  return call_outcome::unknown;
}

} // namespace detail

/// A text for people, and the other fields for programs. An omitted field follows from the fields
/// before it.
struct error {
  errc code = errc::none;
  std::string text;
  failure_cause cause = detail::implied_cause(code);
  /// It assumes that the request was delivered; see `not_delivered`.
  call_outcome outcome = detail::implied_outcome(code, cause);
  /// The request has waited for a store with standby servers, whose outage is likely to end.
  bool awaits_failover = false;

  friend bool operator==(const error&, const error&) = default;
};

/// Returns "code: text".
[[nodiscard]] std::string to_string(const error& what);

template <class T>
using expected = tl::expected<T, error>;

/// Returns a value that converts to any `expected<T>`.
[[nodiscard]] inline tl::unexpected<error> fail(errc code, std::string text) {
  return tl::unexpected<error>{error{code, std::move(text)}};
}

} // namespace caf_gossip
