/// The texts that carry the fields of an error in receipts, and from the relays of 0.8.0.
#include "caf_gossip/base/error_tags.hpp"

#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/base/failure_cause.hpp"

namespace caf_gossip::test {

namespace {

using detail::from_tagged;
using detail::to_tagged;
using enum failure_cause;
using enum call_outcome;

const std::string parked_text =
    "the entity is parked, because its host has crashed during its reactivation; see gossipctl "
    "doctor";
const std::string hint = "x; during a rollout, repeat the request later";

/// An error, and the label that releases append to its text.
const std::vector<std::pair<error, std::string>> released{
    {{errc::invalid_state, "entity x", conflict, unknown}, " [write_conflict]"},
    {{errc::limit_reached, "entity x", store, unknown}, " [store_unavailable]"},
    {{errc::timeout, "x (with failover): y", store, unknown, true}, " [store_unavailable]"},
    {{errc::timeout, "x (with failover): y", none, unknown, true}, ""},
    {{errc::none, "x", handler, rolled_back}, " [entity_failed]"},
    {{errc::not_started, "x", handler, unknown}, " [entity_failed]"},
    {{errc::invalid_state, parked_text, parked, not_run}, " [entity_failed]"},
    {{errc::timeout, "x for longer than request_age_max", expired, not_run}, ""},
    {{errc::timeout, "the outcome is unknown: x for longer than request_age_max", expired, unknown},
     ""},
    {{errc::timeout, "the entity has deferred its response, and has not replied yet", deferred,
      unknown},
     ""},
    {{errc::not_started,
      "the actor terminated before it responded; it may have received the request", receiver_exit,
      unknown},
     ""},
    {{errc::invalid_argument,
      "the idempotency key was used for a different request; use one key per request", key_mismatch,
      unknown},
     ""},
    {{errc::invalid_argument, "x", unreadable, not_run}, " [unreadable]"},
    {{errc::entity_failed, "x", unreadable, not_run}, " [unreadable]"},
    {{errc::invalid_argument, hint, unknown_message, refused}, " [unreadable]"},
    {{errc::wrong_interface, hint, unknown_message, refused}, ""},
    {{errc::invalid_state, "the outcome is unknown: x", none, unknown}, ""},
    {{errc::entity_failed, "x", handler, rolled_back}, ""},
    {{errc::application_error, "x", application, committed}, ""},
    {{errc::invalid_state, "x", none, refused}, ""},
    {{errc::timeout, "x", none, unknown}, ""}};

/// What a reader of the tags concludes, without the text.
error conclusion_from(const error& failure) {
  const auto tagged = to_tagged(failure);
  auto result = from_tagged(tagged.code, tagged.text);
  result.text.clear();
  return result;
}

} // namespace

BOOST_AUTO_TEST_SUITE(error_tags)

BOOST_AUTO_TEST_CASE(reads_and_writes_the_released_texts) {
  for (const auto& [failure, label] : released) {
    BOOST_TEST((from_tagged(failure.code, failure.text + label) == failure), failure.text + label);
    BOOST_TEST(to_tagged(failure).text == failure.text + label);
  }
  BOOST_TEST(detail::untagged("x [entity_failed]") == "x");
}

BOOST_AUTO_TEST_CASE(the_conclusion_is_the_same_for_any_wording) {
  std::vector<std::string> texts{"", "other words", "x (with failover) (with failover)"};
  for (const auto& [failure, label] : released)
    texts.push_back(failure.text + label);
  for (auto [failure, label] : released) {
    auto wanted = failure;
    wanted.text.clear();
    for (const auto& text : texts) {
      failure.text = text;
      BOOST_TEST((conclusion_from(failure) == wanted), to_string(to_tagged(failure)));
    }
  }
}

BOOST_AUTO_TEST_CASE(an_unknown_outcome_stays_unknown_for_each_code_and_cause) {
  for (std::uint8_t code = 0; code < errc_count; ++code)
    for (std::uint8_t cause = 0; cause <= static_cast<std::uint8_t>(in_progress); ++cause) {
      const error failure{errc{code}, "x [entity_failed]", failure_cause{cause}, unknown};
      BOOST_TEST((conclusion_from(failure).outcome == unknown), to_string(to_tagged(failure)));
    }
}

BOOST_AUTO_TEST_CASE(the_last_attempt_does_not_settle_an_unknown_outcome) {
  for (const auto& [failure, label] : released) {
    const auto doubt = detail::as_in_doubt(failure);
    const bool names_store = failure.cause == store || failure.cause == conflict;
    BOOST_TEST((doubt.outcome == unknown && doubt.cause == (names_store ? failure.cause : none)));
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
