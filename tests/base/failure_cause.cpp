/// How the cause of a failure is encoded, and what it says of the request's effect.
#include "caf_gossip/base/failure_cause.hpp"

#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

using cause = detail::failure_cause;
using detail::call_outcome;
using detail::decode_failure;
using detail::encode_failure;

/// The texts are those of 0.5.0.
const std::vector<std::pair<detail::entity_failure, std::string>> golden{
    {{errc::invalid_state, cause::conflict, call_outcome::unknown, "x"}, "x [write_conflict]"},
    {{errc::limit_reached, cause::store, call_outcome::unknown, "x"}, "x [store_unavailable]"},
    {{errc::entity_failed, cause::handler, call_outcome::rolled_back, "x"}, "x [entity_failed]"},
    {{errc::not_started, cause::handler, call_outcome::unknown, "x"}, "x [entity_failed]"},
    {{errc::invalid_state, cause::parked, call_outcome::not_run},
     "the entity is parked, because its host has crashed during its reactivation; see gossipctl "
     "doctor [entity_failed]"},
    {{errc::timeout, cause::expired, call_outcome::not_run, "x"},
     "x for longer than request_age_max"},
    {{errc::not_started, cause::receiver_exit, call_outcome::unknown},
     "the actor terminated before it responded; it may have received the request"},
    {{errc::invalid_argument, cause::key_mismatch, call_outcome::unknown},
     "the idempotency key was used for a different request; use one key per request"},
    {{errc::application_error, cause::application, call_outcome::committed, "x"}, "x"},
    {{errc::invalid_state, cause::none, call_outcome::refused, "x"}, "x"},
    {{errc::timeout, cause::none, call_outcome::unknown, "x"}, "x"}};

} // namespace

BOOST_AUTO_TEST_SUITE(failure_cause)

BOOST_AUTO_TEST_CASE(keeps_the_released_texts) {
  for (const auto& [failure, text] : golden) {
    BOOST_TEST(encode_failure(failure.code, failure.cause, failure.text).text == text);
    BOOST_TEST((decode_failure({failure.code, text}) == failure), text);
    BOOST_TEST((decode_failure({failure.code, text}, false).effect == call_outcome::not_run));
  }
  BOOST_TEST(detail::unknown_outcome(errc::timeout, "x [entity_failed]").text
             == "the outcome is unknown: x [entity_failed].");
}

BOOST_AUTO_TEST_CASE(a_quoted_text_sets_no_cause) {
  for (const auto& [failure, text] : golden) {
    const auto own = encode_failure(errc::application_error, cause::none, text);
    BOOST_TEST(own.text == text);
    BOOST_TEST((decode_failure(own).cause == cause::application), text);
    BOOST_TEST((decode_failure({errc::entity_failed, text}).cause == cause::handler), text);
    for (const auto code : {errc::invalid_argument, errc::invalid_state, errc::timeout})
      BOOST_TEST((decode_failure(encode_failure(code, cause::none, text)).cause == cause::none),
                 text);
  }
}

BOOST_AUTO_TEST_CASE(the_last_attempt_does_not_settle_an_unknown_outcome) {
  for (const auto& [failure, text] : golden)
    for (const auto code : {errc::timeout, errc::invalid_state})
      BOOST_TEST(
          (decode_failure(detail::unknown_outcome(code, text)).effect == call_outcome::unknown),
          text);
}

BOOST_AUTO_TEST_CASE(a_commit_is_in_doubt_only_in_the_forms_of_the_library) {
  const std::string labeled = "entity cart 7: x [write_conflict]";
  BOOST_TEST(decode_failure({errc::invalid_state, labeled}).is_commit_in_doubt);
  BOOST_TEST(decode_failure(detail::unknown_outcome(errc::timeout, "x")).is_commit_in_doubt);
  BOOST_TEST(!decode_failure({errc::invalid_state, labeled}, false).is_commit_in_doubt);
  BOOST_TEST(!decode_failure({errc::network_error, labeled}).is_commit_in_doubt);
  BOOST_TEST(!decode_failure({errc::invalid_state, "x [write_conflict]"}).is_commit_in_doubt);
}

BOOST_AUTO_TEST_CASE(finds_the_rollout_hint_before_the_cause) {
  const std::string text = "x; during a rollout, repeat the request later";
  BOOST_TEST(decode_failure({errc::wrong_interface, text}).has_rollout_hint);
  BOOST_TEST(decode_failure({errc::invalid_argument, text + " [unreadable]"}).has_rollout_hint);
  BOOST_TEST(!decode_failure({errc::wrong_interface, text + "."}).has_rollout_hint);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
