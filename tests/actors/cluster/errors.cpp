// Errors of this library inside caf::error and back.
#include <cstdint>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/exit_reason.hpp>
#include <caf/pec.hpp>
#include <caf/sec.hpp>

#include "actors/cluster/errors/error.hpp"
#include "seam/errors.hpp"
#include "tests/support/actors/deterministic_actors.hpp"

namespace caf_gossip::test {

namespace {

std::vector<errc> all_codes() {
  std::vector<errc> result;
  for (std::uint8_t code = 1; code < detail::protocol_errc_count; ++code)
    result.push_back(static_cast<errc>(code));
  return result;
}

} // namespace

BOOST_AUTO_TEST_SUITE(errors)

// S5.1.2
BOOST_AUTO_TEST_CASE(come_back_as_they_went) {
  for (const auto code : all_codes()) {
    const error with_text{code, "because of " + std::string{to_string(code)}};
    BOOST_TEST(from_caf(to_caf(with_text)) == with_text);
    const error without_text{code, ""};
    BOOST_TEST(from_caf(to_caf(without_text)) == without_text);
  }
}

BOOST_AUTO_TEST_CASE(keep_their_fields_in_caf_and_between_nodes) {
  for (const auto& failure :
       {error{errc::timeout, "x", failure_cause::store, call_outcome::unknown, true},
        error{errc::entity_failed, "x", failure_cause::handler, call_outcome::unknown},
        error{errc::invalid_state, "x", failure_cause::in_progress},
        error{errc::invalid_state, "the outcome is unknown: x (with failover) [write_conflict]"}})
    for (const bool is_undelivered : {false, true}) {
      const auto sent = is_undelivered ? as_not_delivered(to_caf(failure)) : to_caf(failure);
      const auto received = from_external(with_explicit_fields(sent));
      BOOST_TEST((from_caf(sent) == failure && from_caf(received) == failure), failure.text);
      BOOST_TEST(received.context().size() == sent.context().size());
      BOOST_TEST(not_delivered(received) == is_undelivered);
    }
}

BOOST_AUTO_TEST_CASE(have_the_context_of_the_release_when_tagged) {
  const auto rollback = to_caf(caf::sec::runtime_error, {errc::entity_failed, "x"});
  const auto tagged = to_tagged(rollback);
  BOOST_REQUIRE(tagged == caf::sec::runtime_error && tagged.context().size() == 1U);
  BOOST_TEST(text_of_context(tagged.context()) == "x [entity_failed]");
  BOOST_TEST(cause_of(tagged) == errc::application_error);
  BOOST_TEST((from_caf(from_external(tagged)) == from_caf(rollback)));

  const auto unhandled =
      with_rollout_hint(caf::make_error(caf::sec::unexpected_message, std::string{"x"}));
  BOOST_TEST(cause_of(from_external(to_tagged(unhandled))) == errc::wrong_interface);
  const auto own = caf::make_error(caf::sec::runtime_error, std::string{"x [entity_failed]"}, 7);
  BOOST_TEST(text_of_context(to_tagged(own).context()) == "x [entity_failed] ");
}

BOOST_AUTO_TEST_CASE(get_their_fields_from_the_tags_that_0_8_0_sends_through_a_relay) {
  const auto shed =
      from_external(caf::make_error(errc::limit_reached, std::string{"x [store_unavailable]"},
                                    static_cast<compat::wire_atom>(atom_number("not sent"))));
  BOOST_TEST(not_delivered(shed));
  BOOST_TEST((from_caf(shed) == error{errc::limit_reached, "x", failure_cause::store}));

  const std::string text = "x (with failover): y";
  BOOST_TEST((from_caf(from_external(caf::make_error(errc::timeout, text + " [store_unavailable]")))
              == error{errc::timeout, text, failure_cause::store, call_outcome::unknown, true}));
}

BOOST_AUTO_TEST_CASE(report_no_rollback_once_an_actor_passes_them_on) {
  const auto passed_on = [](const caf::error& failure) { return from_caf(as_passed_on(failure)); };
  error failure{errc::entity_failed, "x"};
  BOOST_TEST((passed_on(to_caf(failure)) == error{errc::application_error, "x"}));
  BOOST_TEST(
      (passed_on(to_caf(caf::sec::runtime_error, failure)).outcome == call_outcome::committed));
  failure.outcome = call_outcome::unknown;
  BOOST_TEST((passed_on(to_caf(failure)).outcome == call_outcome::unknown));
  BOOST_TEST((passed_on(to_caf({errc::timeout, "x", failure_cause::expired}))
              == error{errc::timeout, "x"}));
}

// S5.1.2: code 0 is no error in CAF.
BOOST_AUTO_TEST_CASE(keep_none_as_no_error) {
  BOOST_TEST(!to_caf({errc::none, ""}));
}

// S5.1.2: copyable and comparable; the text does not count.
BOOST_AUTO_TEST_CASE(compare_by_their_code) {
  const auto first = to_caf({errc::timeout, "one"});
  const auto copy = first;
  BOOST_TEST(copy == first);
  BOOST_TEST(first == errc::timeout);
  BOOST_TEST(first == to_caf({errc::timeout, "two"}));
  BOOST_TEST(first != to_caf({errc::network_error, "one"}));
  BOOST_TEST(first != caf::make_error(caf::sec::request_timeout));
  BOOST_TEST((error{errc::timeout, "one"}) != (error{errc::timeout, "two"}));
}

// S5.1.2: through messages between actors.
BOOST_AUTO_TEST_CASE(survive_a_request) {
  deterministic_actors world;
  auto& node = world.add("a");
  const auto refused = node.stop();
  BOOST_TEST(refused.code() == errc::not_started);
  BOOST_TEST(refused.text() == "the gossiper was not started");
}

BOOST_AUTO_TEST_CASE(stand_for_those_of_caf) {
  BOOST_TEST(from_caf(caf::make_error(caf::sec::request_timeout)).code == errc::timeout);
  BOOST_TEST(from_caf(caf::make_error(caf::sec::request_receiver_down)).code == errc::not_started);
  BOOST_TEST(from_caf(caf::make_error(caf::exit_reason::kill)).code == errc::not_started);
  const auto foreign = from_caf(caf::make_error(caf::pec::unexpected_eof));
  BOOST_TEST(foreign.code == errc::network_error);
  BOOST_TEST(!foreign.text.empty());
}

BOOST_AUTO_TEST_CASE(fit_a_table_of_errc_count_entries) {
  const auto unexpected = from_caf(caf::make_error(caf::sec::unexpected_message)).code;
  BOOST_TEST(unexpected == errc::application_error);
  for (unsigned number = 1; number < 256; ++number) {
    const auto code = cause_of(to_caf({static_cast<errc>(number), "text"}));
    BOOST_TEST(static_cast<std::uint8_t>(code) < errc_count);
    BOOST_CHECK(to_errc(static_cast<std::uint8_t>(code)) == code);
    BOOST_TEST(!to_string(code).starts_with("reserved"));
  }
}

// A newer peer may know codes that we do not.
BOOST_AUTO_TEST_CASE(take_unknown_codes_for_network_errors) {
  const auto newer = compat::error_of({200, gossip_category}, caf::make_message("new"));
  BOOST_TEST(from_caf(newer) == (error{errc::network_error, "new"}));
  const auto odd = compat::error_of({6, gossip_category}, caf::make_message(42));
  BOOST_TEST(from_caf(odd).code == errc::timeout);
  BOOST_TEST(from_caf(odd).text.find("42") != std::string::npos);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
