/// When work of several turns commits, runs again, or is reported.
#include "caf_gossip/entities/turn/work_table.hpp"

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/receipt_hold.hpp"
#include "caf_gossip/entities/request_format.hpp"
#include "tests/support/entities/working_entity.hpp"

namespace caf_gossip::test {

namespace {

using detail::call_end;
using detail::input_kind;
using script = turn_script;

} // namespace

BOOST_FIXTURE_TEST_SUITE(work_table, serving_entity)

BOOST_AUTO_TEST_CASE(committed_work_is_marked_until_its_last_turn) {
  BOOST_TEST(turn(change & request) == "");
  BOOST_TEST(durable(request & respond) == "");
  BOOST_TEST(machine.take_warning() == "");
  BOOST_TEST(continuation(change & request) == "consumed +mark");
  BOOST_TEST(machine.take_warning() != "");
  BOOST_TEST(continuation(request) == "+mark");
  BOOST_TEST(continuation(nothing) == "");
}

BOOST_AUTO_TEST_CASE(a_rollback_after_a_blocking_call_is_reported_unless_it_loses_nothing) {
  const auto block = [this](call_end ending, const char* call_key = "") -> script {
    return [=, this] {
      const auto blocking = std::make_shared<detail::blocking_call>("origin", call_key);
      BOOST_TEST(machine.note_blocking_call(blocking));
      (void)blocking->end(ending);
    };
  };
  const auto pay = block(call_end::responded, "derived");
  BOOST_TEST(turn(pay & change) == "");
  BOOST_TEST(turn(aborts) == "failed");
  BOOST_TEST(turn(pay & pay & aborts) == "failed report");
  BOOST_TEST(turn(block(call_end::rejected) & aborts) == "failed");
  BOOST_TEST(turn(block(call_end::shed) & block(call_end::unknown) & aborts) == "failed report");
  BOOST_TEST(keyed(pay & aborts) == "failed report");
  BOOST_TEST(turn(pay & request) == "");
  BOOST_TEST(continuation(aborts) == "failed report");
  BOOST_TEST(durable(pay & aborts) == "failed");
  BOOST_TEST(durable(block(call_end::responded, "chosen") & aborts) == "failed report");
}

BOOST_AUTO_TEST_CASE(a_kept_promise_is_marked_and_delays_a_passivation) {
  using step = passivation_state::step;
  BOOST_TEST(keyed(nothing) == "receipt +mark");
  BOOST_CHECK(machine.on_passivation(passivation_mode::drain, *this) == step::wait);
  BOOST_TEST(turn(respond) == "");
  BOOST_CHECK(machine.on_passivation(passivation_mode::drain, *this) == step::stop);
  keyed(nothing);
  BOOST_TEST(turn(respond & aborts) == "failed report");
}

BOOST_AUTO_TEST_CASE(a_kept_promise_delays_a_passivation_only_for_a_while) {
  using step = passivation_state::step;
  keyed(nothing);
  BOOST_CHECK(machine.on_passivation(passivation_mode::if_idle, *this) == step::stay_active);
  now = key->expires_at;
  BOOST_CHECK(machine.on_passivation(passivation_mode::if_idle, *this) == step::stop);
  message->payload = detail::encode_request({1, "context", "values"});
  durable(nothing);
  BOOST_CHECK(machine.on_passivation(passivation_mode::if_idle, *this) == step::stay_active);
  BOOST_TEST(!machine.begin_grace());
  BOOST_CHECK(machine.on_passivation(passivation_mode::drain, *this) == step::wait);
  BOOST_CHECK(machine.begin_grace().value() < settings.wait);
  machine.end_grace();
  BOOST_CHECK(machine.on_passivation(passivation_mode::drain, *this) == step::stop);
}

BOOST_AUTO_TEST_CASE(a_cancelled_request_ends_its_work) {
  BOOST_TEST(keyed(request & respond) == "receipt +mark");
  BOOST_TEST(turn([&] { continuations.clear(); }) == "");
}

BOOST_AUTO_TEST_CASE(work_is_reported_once) {
  durable(change & request & request & respond);
  BOOST_TEST(continuation(1, outcome::value, throws) == "failed report");
  BOOST_TEST(continuation(throws) == "failed");
}

BOOST_AUTO_TEST_CASE(a_deletion_reports_only_the_work_that_it_cuts_off) {
  keyed(change & request);
  keyed(read_key & request);
  keyed(change & request);
  BOOST_TEST(continuation(respond & send & quit) == "report queued");
}

BOOST_AUTO_TEST_CASE(a_stop_queues_calls_and_stores_no_tentative_receipt) {
  turn(change & call);
  keyed(call);
  machine.stop();
  machine.turn().begin(false);
  machine.turn().prepare(turn_end::stopped, [] { return serialized_state{}; });
  machine.take_result(work, {result_kind::dropped});
  result = machine.finish();
  BOOST_TEST(summary() == "report queued");
}

BOOST_AUTO_TEST_CASE(only_a_repeatable_keyed_handler_delays_its_receipt) {
  BOOST_TEST(keyed(read_key & request) == "");
  BOOST_TEST(continuation(change & respond) == "receipt");
  BOOST_TEST(keyed(request) == "receipt +mark");
  continuation(respond);
  BOOST_TEST(keyed(call) == "");
  (void)held->end(call_end::responded);
  BOOST_TEST(continuation(request) == "receipt +mark");
}

BOOST_FIXTURE_TEST_CASE(the_change_of_a_factory_is_not_that_of_the_handler, working_entity) {
  (change & send)();
  BOOST_TEST(keyed(read_key & request) == "+call");
}

BOOST_AUTO_TEST_CASE(a_late_receipt_is_not_expired) {
  keyed(read_key & request);
  now = 500'000;
  BOOST_REQUIRE(continuation(change & respond) == "receipt");
  BOOST_TEST(result.effects->change.added_receipts.at("key").expires_at > now);
}

BOOST_AUTO_TEST_CASE(a_response_between_turns_commits_the_receipt_once) {
  keyed(read_key & request);
  turn_output output{.payload = nullptr,
                     .receipt =
                         std::make_unique<receipt_completion>(receipt_completion{key, "done"})};
  result = machine.turn().add_output(std::move(output), 2).value();
  BOOST_TEST(summary() == "receipt");
  BOOST_TEST(continuation(request) == "");
  BOOST_TEST(continuation(respond) == "");
}

BOOST_AUTO_TEST_CASE(an_exception_repeats_a_keyed_handler_with_its_keys_and_an_abort_does_not) {
  keyed(call);
  const auto first = derived;
  continuation(call & call);
  const auto last = derived;
  BOOST_TEST(continuation(throws) == "failed");
  BOOST_TEST(continuations.empty());
  BOOST_TEST(key.use_count() == 1);
  keyed(call);
  continuation(call & call);
  BOOST_TEST((derived == last && last != first && !last.empty()));
  BOOST_TEST(continuation(aborts) == "failed receipt report");
}

BOOST_AUTO_TEST_CASE(concurrent_continuations_commit_a_keyed_request_before_they_call) {
  keyed(read_key & request & request);
  BOOST_TEST(continuation(1, outcome::value, call) == "receipt +mark +call");
  continuation(2, outcome::value, call);
  BOOST_TEST(derived == "");
}

BOOST_AUTO_TEST_CASE(endless_work_stops_deriving_keys) {
  durable(change & request);
  for (std::size_t turns = 1; turns < detail::work_table::numbered_turns_max; ++turns)
    continuation(request);
  continuation(call);
  BOOST_TEST(derived != "");
  continuation(call);
  BOOST_TEST(derived == "");
}

BOOST_AUTO_TEST_CASE(a_mismatch_of_a_derived_key_runs_no_continuation) {
  durable(call);
  BOOST_TEST(continuation(change, outcome::key_mismatch) == "failed");
  BOOST_TEST(continuations.empty());
}

BOOST_AUTO_TEST_CASE(calls_are_stored_with_the_first_change_of_their_work) {
  BOOST_TEST(turn(change & send & aborts) == "failed");
  stored.expires_at = detail::receipt_hold::by_message(1, 6'000'000);
  BOOST_TEST(durable(send & request & respond) == "");
  BOOST_REQUIRE(continuation(nothing) == "consumed +call");
  const auto payload = detail::decode_work_marks(machine.turn().header().unfinished)[0].message;
  stored.expires_at = 6'000'000 - detail::receipt_hold::grace_ms;
  BOOST_CHECK(detail::decode_stored_call(payload) == stored);
  BOOST_TEST(!detail::decode_stored_call(payload + ' '));
  BOOST_TEST(held->end(call_end::responded).needs_turn);
  BOOST_TEST(turn([&] { machine.end_call(held); }) == "");
}

BOOST_AUTO_TEST_CASE(a_stored_call_is_queued_unless_its_outcome_was_handled) {
  const auto after = [&](call_end ending, const script& handler) {
    BOOST_TEST(turn(change & call) == "+mark +call");
    const bool is_in_doubt = held->end(ending).is_in_doubt;
    return (is_in_doubt ? "doubt " : "") + continuation(handler);
  };
  BOOST_TEST(after(call_end::responded, nothing) == "");
  BOOST_TEST(after(call_end::responded, throws) == "failed report");
  BOOST_TEST(after(call_end::rejected, change) == "");
  BOOST_TEST(after(call_end::rejected, throws) == "failed queued report");
  BOOST_TEST(after(call_end::given_up, nothing) == "doubt queued");
  BOOST_TEST(after(call_end::unknown, change) == "doubt queued");
  turn(change & send);
  BOOST_TEST(held->end(call_end::rejected).is_in_doubt);
  BOOST_TEST(turn([&] { machine.end_call(held); }) == "queued");
  stored.id = detail::chosen_key_prefix;
  turn(send);
  BOOST_TEST(!held->end(call_end::unknown).is_repeated);
}

BOOST_AUTO_TEST_CASE(only_a_call_with_a_generated_key_fails_for_certain) {
  for (const auto code :
       {errc::limit_reached, errc::entity_failed, errc::invalid_argument, errc::wrong_interface})
    for (const auto& handler : {call, change & call}) {
      const auto ending = detail::classify_end({code, ""}, false);
      keyed(handler);
      BOOST_TEST(held->end(ending).is_in_doubt);
      durable(handler);
      BOOST_TEST(held->end(ending).is_in_doubt);
      turn(handler);
      BOOST_TEST(!held->end(ending).is_in_doubt);
    }
}

BOOST_AUTO_TEST_CASE(an_error_response_after_a_failed_call_fails_the_attempt) {
  const auto after = [&](errc code, const script& reaction) {
    (void)held->end(detail::classify_end({code, ""}, false));
    return continuation(reaction, outcome::unknown);
  };
  for (const auto& reaction : {refuse, pass_on}) {
    durable(call);
    BOOST_TEST(after(errc::entity_failed, reaction) == "failed");
    BOOST_CHECK(result.delay == detail::delay_reason::handler_failed);
    keyed(call);
    BOOST_TEST(after(errc::entity_failed, reaction) == "failed");
  }
  durable(call);
  BOOST_TEST(after(errc::wrong_interface, pass_on) == "failed");
  BOOST_CHECK(result.delay == detail::delay_reason::no_response);
  durable(call);
  BOOST_TEST(after(errc::entity_failed, change & respond) == "consumed");
  durable(change & call);
  BOOST_TEST(after(errc::entity_failed, refuse) == "queued report");
}

BOOST_AUTO_TEST_CASE(the_failure_of_a_blocking_call_does_not_return_a_durable_message) {
  const auto block = [this](call_end ending) -> script {
    return [=, this] {
      const auto blocking = std::make_shared<detail::blocking_call>("origin", "derived");
      BOOST_TEST(machine.note_blocking_call(blocking));
      BOOST_TEST(blocking->end(ending).is_in_doubt == (ending != call_end::responded));
    };
  };
  BOOST_TEST(durable(block(call_end::responded) & refuse) == "consumed sent");
  BOOST_TEST(durable(block(call_end::rejected) & refuse) == "failed");
  BOOST_CHECK(result.delay == detail::delay_reason::handler_failed);
  BOOST_TEST(durable(block(call_end::rejected) & block(call_end::responded) & refuse) == "failed");
  BOOST_TEST(durable(block(call_end::shed) & pass_on) == "failed");
  BOOST_CHECK(result.delay == detail::delay_reason::no_response);
}

BOOST_AUTO_TEST_CASE(the_report_of_a_blocking_call_names_its_trace) {
  trace = " trace_id=1";
  const auto blocking = std::make_shared<detail::blocking_call>("origin", "");
  const script block = [&] { BOOST_TEST(machine.note_blocking_call(blocking)); };
  turn(block & aborts);
  BOOST_TEST(result.effects->interrupted.at(0).work.origin == "origin trace_id=1");
}

BOOST_AUTO_TEST_CASE(a_one_way_call_that_has_failed_before_the_commit_is_queued) {
  durable(send & request & respond);
  (void)held->end(call_end::given_up);
  BOOST_TEST(continuation(request) == "");
  BOOST_TEST(continuation(change) == "consumed queued");
}

BOOST_AUTO_TEST_CASE(a_call_that_exceeds_the_record_is_queued_at_once) {
  stored.message.resize(detail::unfinished_work::fallback_bytes_max);
  BOOST_TEST(turn(change & send) == "sent");
  BOOST_TEST(held->end(call_end::rejected).is_in_doubt);
}

BOOST_AUTO_TEST_CASE(a_fan_out_is_limited_in_the_record_and_leaves_it_in_batches) {
  std::vector<detail::call_ref> calls(detail::unfinished_work::fallbacks_max + 1);
  turn(change & [&] {
    for (auto& added : calls)
      added = machine.hold_call(0, stored);
  });
  BOOST_TEST(result.effects->change.sent.size() == 1U);
  int writes = 0;
  for (const auto& ended : calls) {
    (void)ended->end(call_end::responded);
    run({input_kind::late_result}, [&] { machine.end_call(ended); });
    writes += result.needs_core ? 1 : 0;
  }
  BOOST_TEST(writes < 100);
  BOOST_TEST(summary() == "");
}

BOOST_AUTO_TEST_CASE(an_abort_is_reported_if_an_earlier_call_may_have_taken_effect) {
  BOOST_TEST(turn(call) == "");
  BOOST_TEST(continuation(aborts) == "failed report");
  turn(call);
  BOOST_TEST(continuation(aborts, outcome::refused) == "failed");
}

BOOST_AUTO_TEST_CASE(an_unknown_outcome_is_returned_only_if_the_handler_cannot_repeat) {
  const auto after = [&](const script& handler, const script& reaction) {
    durable(handler & request);
    return continuation(reaction, outcome::unknown);
  };
  BOOST_TEST(after(read_key, pass_on) == "failed");
  BOOST_CHECK(result.delay == detail::delay_reason::no_response);
  BOOST_TEST(after(read_key & change, pass_on) == "report");
  BOOST_TEST(after(nothing, pass_on) == "consumed sent report");
  BOOST_TEST(after(read_key, refuse) == "consumed sent report");
  BOOST_TEST(after(nothing, refuse) == "consumed sent");
  BOOST_TEST(durable(read_key & pass_on) == "consumed sent");
  message->payload = detail::encode_request({1, "context", "values"});
  BOOST_TEST(after(read_key, pass_on) == "failed");
  BOOST_TEST(after(nothing, pass_on) == "consumed report");
}

BOOST_AUTO_TEST_CASE(a_receipt_keeps_no_unknown_outcome_that_a_retry_can_resolve) {
  keyed(read_key & request);
  BOOST_TEST(continuation(pass_on, outcome::unknown) == "failed");
  BOOST_TEST(!machine.turn().add_output({}, 1).value().outputs.at(0).failure);
  keyed(read_key & change & request);
  BOOST_TEST(continuation(pass_on, outcome::unknown) == "report");
}

BOOST_AUTO_TEST_CASE(the_failure_of_other_work_does_not_fail_a_keyed_response) {
  keyed(read_key & request);
  turn(throws);
  continuation([&] { (void)machine.turn().add_output({}, 2); });
  BOOST_TEST(!result.outputs.at(0).failure);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
