#include "caf_gossip/base/error_tags.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>
#include <utility>

namespace caf_gossip::detail {

namespace {

/// Ends a text with `sentence` and then `label`.
struct cause_tag {
  failure_cause cause;
  /// Nothing stands for each code for which `is_library_code` holds.
  std::optional<errc> code;
  std::string_view sentence;
  std::string_view label;
};

constexpr std::string_view rollout_tag = "; during a rollout, repeat the request later";

/// The first match counts.
/// With `constexpr std::array cause_tags{…}`, g++ 12 puts them into writable memory.
constexpr auto cause_tags = std::to_array<cause_tag>(
    {{failure_cause::conflict, {}, "", " [write_conflict]"},
     {failure_cause::store, {}, "", " [store_unavailable]"},
     {failure_cause::parked, errc::invalid_state,
      "the entity is parked, because its host has crashed during its reactivation; see gossipctl "
      "doctor",
      " [entity_failed]"},
     {failure_cause::handler, {}, "", " [entity_failed]"},
     {failure_cause::handler, errc::none, "", " [entity_failed]"},
     {failure_cause::handler, errc::entity_failed, "", " [entity_failed]"},
     {failure_cause::expired, errc::timeout, " for longer than request_age_max", ""},
     {failure_cause::deferred, errc::timeout,
      "the entity has deferred its response, and has not replied yet", ""},
     {failure_cause::receiver_exit, errc::not_started,
      "the actor terminated before it responded; it may have received the request", ""},
     {failure_cause::unknown_message, errc::wrong_interface, rollout_tag, ""},
     {failure_cause::unknown_message, errc::invalid_argument, rollout_tag, " [unreadable]"},
     {failure_cause::unreadable, errc::invalid_argument, "", " [unreadable]"},
     {failure_cause::unreadable, errc::entity_failed, "", " [unreadable]"},
     {failure_cause::key_mismatch, errc::invalid_argument,
      "the idempotency key was used for a different request; use one key per request", ""}});
/// It may stand anywhere in the text.
constexpr std::string_view failover_tag = " (with failover)";
constexpr std::string_view unknown_outcome_tag = "the outcome is unknown: ";

bool is_library_code(errc code) {
  return code != errc::none && code != errc::application_error && code != errc::entity_failed;
}

bool applies_to(const cause_tag& tag, errc code) {
  return tag.code ? tag.code == code : is_library_code(code);
}

template <class Predicate>
const cause_tag* first_tag(errc code, Predicate matches) {
  const auto* found = std::ranges::find_if(
      cause_tags, [&](const cause_tag& tag) { return applies_to(tag, code) && matches(tag); });
  return found != cause_tags.end() ? found : nullptr;
}

const cause_tag* tag_in(errc code, std::string_view text) {
  return first_tag(code, [text](const cause_tag& tag) {
    if (!text.ends_with(tag.label))
      return false;
    const auto rest = text.substr(0, text.size() - tag.label.size());
    return tag.cause == failure_cause::deferred ? rest == tag.sentence
                                                : rest.ends_with(tag.sentence);
  });
}

/// In other errors, the tag is ordinary text.
bool accepts_unknown_outcome_tag(errc code, failure_cause cause) {
  return (code == errc::invalid_state && cause == failure_cause::none)
         || implied_outcome(code, cause) == call_outcome::not_run;
}

void write_outcome(std::string& text, errc code, failure_cause cause, bool is_unknown) {
  const bool accepts_tag = accepts_unknown_outcome_tag(code, cause);
  if (text.starts_with(unknown_outcome_tag))
    text.insert(0, !is_unknown && accepts_tag ? " " : "");
  else if (is_unknown && accepts_tag)
    text.insert(0, unknown_outcome_tag);
}

void write_failover(std::string& text, bool awaits_failover) {
  if (awaits_failover && text.find(failover_tag) == std::string::npos)
    text += failover_tag;
  for (std::size_t at = 0;
       !awaits_failover && (at = text.find(failover_tag, at)) != std::string::npos;)
    text.insert(at + failover_tag.size() - 1, " ");
}

} // namespace

error to_tagged(const error& failure) {
  const auto code = failure.code;
  const auto* tag = first_tag(code, [&](const cause_tag& candidate) {
    return candidate.cause == failure.cause && candidate.cause != implied_cause(code);
  });
  const auto cause = tag != nullptr ? tag->cause : implied_cause(code);
  const bool is_unknown = failure.outcome == call_outcome::unknown;
  if (is_unknown && implied_outcome(code, cause) != call_outcome::unknown
      && !accepts_unknown_outcome_tag(code, cause))
    return to_tagged({errc::invalid_state, failure.text, failure_cause::none, call_outcome::unknown,
                      failure.awaits_failover});
  auto text = cause == failure_cause::deferred ? std::string{} : failure.text;
  write_outcome(text, code, cause, is_unknown);
  if (is_library_code(code))
    write_failover(text, failure.awaits_failover);
  if (tag != nullptr && !text.ends_with(tag->sentence))
    text += tag->sentence;
  const std::string label{tag != nullptr ? tag->label : ""};
  return {code, text + (tag_in(code, text + label) == tag ? "" : " ") + label};
}

error from_tagged(errc code, std::string text) {
  const auto* tag = tag_in(code, text);
  text.resize(text.size() - (tag != nullptr ? tag->label.size() : 0));
  error failure{code, std::move(text), tag != nullptr ? tag->cause : implied_cause(code)};
  if (accepts_unknown_outcome_tag(code, failure.cause)
      && failure.text.starts_with(unknown_outcome_tag))
    failure.outcome = call_outcome::unknown;
  failure.awaits_failover =
      is_library_code(code) && failure.text.find(failover_tag) != std::string::npos;
  return failure;
}

std::string untagged(std::string text) {
  return from_tagged(errc::invalid_state, std::move(text)).text;
}

} // namespace caf_gossip::detail
