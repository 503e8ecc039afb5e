#include "caf_gossip/base/failure_cause.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

namespace caf_gossip::detail {

namespace {

struct cause_suffix {
  failure_cause cause;
  /// `none` matches each code but `application_error` and `entity_failed`, which are causes.
  errc code;
  std::string_view text;
};

/// These strings are on the wire and in receipts. The first match counts.
/// With `constexpr std::array cause_suffixes{…}`, g++ 12 puts them into writable memory.
constexpr auto cause_suffixes = std::array{
    cause_suffix{failure_cause::conflict, errc::none, " [write_conflict]"},
    cause_suffix{failure_cause::store, errc::none, " [store_unavailable]"},
    cause_suffix{failure_cause::parked, errc::invalid_state,
                 "the entity is parked, because its host has crashed during its reactivation; see "
                 "gossipctl doctor [entity_failed]"},
    cause_suffix{failure_cause::handler, errc::none, " [entity_failed]"},
    cause_suffix{failure_cause::handler, errc::entity_failed, " [entity_failed]"},
    cause_suffix{failure_cause::expired, errc::timeout, " for longer than request_age_max"},
    cause_suffix{failure_cause::receiver_exit, errc::not_started,
                 "the actor terminated before it responded; it may have received the request"},
    cause_suffix{failure_cause::unreadable, errc::invalid_argument, " [unreadable]"},
    cause_suffix{failure_cause::unreadable, errc::entity_failed, " [unreadable]"},
    cause_suffix{failure_cause::key_mismatch, errc::invalid_argument,
                 "the idempotency key was used for a different request; use one key per request"}};
constexpr std::string_view unknown_outcome_prefix = "the outcome is unknown: ";
constexpr std::string_view entity_label_prefix = "entity ";

failure_cause cause_of_code(errc code) {
  return code == errc::application_error   ? failure_cause::application
         : code == errc::entity_failed     ? failure_cause::handler
         : code == errc::write_conflict    ? failure_cause::conflict
         : code == errc::store_unavailable ? failure_cause::store
                                           : failure_cause::none;
}

const cause_suffix* find_cause_suffix(errc code, std::string_view text) {
  const bool is_cause = code == errc::application_error || code == errc::entity_failed;
  for (const auto& suffix : cause_suffixes)
    if ((suffix.code == errc::none ? !is_cause : suffix.code == code)
        && text.ends_with(suffix.text))
      return &suffix;
  return nullptr;
}

call_outcome effect_after_delivery(const entity_failure& failure) {
  using enum call_outcome;
  constexpr std::array doubtful_codes{
      errc::timeout,     errc::network_error, errc::not_started,       errc::already_stopped,
      errc::send_failed, errc::unreachable,   errc::connection_refused};
  const bool is_doubtful = std::ranges::count(doubtful_codes, failure.code) > 0;
  const bool says_unknown = failure.text.starts_with(unknown_outcome_prefix);
  switch (failure.cause) {
    case failure_cause::none:
      return is_doubtful || (says_unknown && failure.code == errc::invalid_state) ? unknown
                                                                                  : refused;
    case failure_cause::handler:
      return is_doubtful ? unknown : rolled_back;
    case failure_cause::application:
      return committed;
    case failure_cause::parked:
    case failure_cause::expired:
    case failure_cause::unreadable:
      return says_unknown ? unknown : not_run;
    case failure_cause::conflict:
    case failure_cause::store:
    case failure_cause::receiver_exit:
    case failure_cause::key_mismatch:
      break;
  }
  return unknown;
}

bool is_commit_in_doubt(const entity_failure& failure) {
  constexpr std::array codes{errc::timeout, errc::invalid_state, errc::limit_reached};
  const bool has_library_prefix = failure.text.starts_with(entity_label_prefix)
                                  || failure.text.starts_with(unknown_outcome_prefix);
  return failure.effect == call_outcome::unknown && has_library_prefix
         && std::ranges::count(codes, failure.code) > 0;
}

} // namespace

error encode_failure(errc code, failure_cause cause, std::string text) {
  if (const auto* suffix = std::ranges::find(cause_suffixes, cause, &cause_suffix::cause);
      suffix != cause_suffixes.end())
    text += suffix->text;
  else if (find_cause_suffix(code, text) != nullptr)
    text += ' ';
  return {code, std::move(text)};
}

entity_failure decode_failure(const error& failure, bool was_delivered) {
  entity_failure decoded{failure.code, cause_of_code(failure.code), call_outcome::not_run,
                         failure.text};
  if (const auto* suffix = find_cause_suffix(failure.code, failure.text)) {
    decoded.cause = suffix->cause;
    decoded.text.resize(failure.text.size() - suffix->text.size());
  }
  if (was_delivered)
    decoded.effect = effect_after_delivery(decoded);
  decoded.is_commit_in_doubt = is_commit_in_doubt(decoded);
  decoded.has_rollout_hint = decoded.text.ends_with(rollout_hint);
  return decoded;
}

error unknown_outcome(errc code, const std::string& text) {
  // Programs of every release take the cause `handler` for a rollback.
  const auto* suffix = find_cause_suffix(errc::entity_failed, text);
  return {code, std::string{unknown_outcome_prefix} + text + (suffix != nullptr ? "." : "")};
}

tl::unexpected<error> fail_with(errc code, failure_cause cause, std::string text) {
  return tl::unexpected<error>{encode_failure(code, cause, std::move(text))};
}

} // namespace caf_gossip::detail
