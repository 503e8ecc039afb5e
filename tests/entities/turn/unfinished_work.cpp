/// Which commits set, remove and report the marks of unfinished work.
#include "caf_gossip/entities/turn/unfinished_work.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <variant>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/turn/entity_turn.hpp"

namespace caf_gossip::test {

namespace {

using detail::work_mark;

struct marked_turns {
  marked_turns() { activate(); }

  std::string activate() {
    turn.emplace(settings, record);
    turn->start(typed_bytes{{}, "state"});
    return run();
  }

  /// Returns what the turn reports or sends.
  std::string run(turn_end end = turn_end::normal) {
    turn->begin(false);
    turn->prepare(end, []() -> serialized_state { return typed_bytes{{}, "state"}; });
    const auto result = turn->finish();
    open_work = result.open_work.value_or(open_work);
    if (const auto* replaced = std::get_if<record_change::replaced>(&result.record))
      record = replaced->bytes;
    else if (std::holds_alternative<record_change::deleted>(result.record))
      record.clear();
    std::string text;
    if (result.effects)
      for (const auto& report : result.effects->interrupted)
        text += report.work.origin + report.work.message + ';';
    return text;
  }

  static work_mark fallback(const std::string& payload) {
    return work_mark::of(outbox_message{{"type", "key"}, 0, payload});
  }

  entity_config settings{.store = store_kind::conditional, .has_groups = true};
  std::string record = "state";
  std::size_t open_work = 0;
  std::optional<caf_gossip::entity_turn> turn;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(unfinished_work, marked_turns)

BOOST_AUTO_TEST_CASE(leaves_no_trace_when_it_ends) {
  for (const std::string initial : {"state", ""}) {
    record = initial;
    activate();
    turn->work().begin(1, work_mark::of("a"));
    BOOST_TEST((run().empty() && record != initial));
    turn->work().end(1);
    BOOST_TEST((run().empty() && record == initial));
  }
}

BOOST_AUTO_TEST_CASE(wakes_the_next_activation_which_reports_it_once) {
  turn->edit_header().reminders.push_back({"alarm", first_reminder_time + 9});
  turn->work().begin(1, work_mark::of("a"));
  turn->work().begin(2, fallback("call"));
  BOOST_TEST(run(turn_end::stopped) == "");
  const auto times = wake_times_of(record);
  BOOST_TEST((times.on_adoption() && times.is_remembered));
  BOOST_TEST(times.reminder == first_reminder_time + 9);
  BOOST_TEST(decode_record(record).value().reminders.size() == 1U);
  BOOST_TEST(activate() == "a;call;");
  BOOST_TEST((activate().empty() && !wake_times_of(record).on_adoption()));
}

BOOST_AUTO_TEST_CASE(is_reported_by_a_rollback_of_its_last_turn_and_by_a_deletion) {
  turn->work().begin(1, work_mark::of("ended"));
  turn->work().begin(2, work_mark::of("open"));
  turn->work().begin(3, fallback("answered"));
  run();
  turn->work().end(1);
  turn->work().end(3);
  turn->work().begin(4, fallback("undone"));
  turn->work().interrupt(4, "too");
  turn->fail({errc::entity_failed, "declined"});
  BOOST_TEST(run() == "ended;");
  BOOST_TEST(run(turn_end::quit) == "open;");
  BOOST_TEST(record.empty());
}

BOOST_AUTO_TEST_CASE(counts_as_cut_off_unless_the_last_turn_ends_it) {
  for (const bool is_ended : {true, false}) {
    activate();
    turn->work().begin(1, work_mark::of("promise"));
    turn->work().begin(2, fallback("call"));
    run();
    if (is_ended)
      turn->work().end(1);
    turn->work().interrupt_all("stopped");
    run(turn_end::stopped);
    BOOST_TEST(open_work == (is_ended ? 0U : 1U));
  }
}

BOOST_AUTO_TEST_CASE(is_counted_beyond_the_limit) {
  const std::string message(work_mark::message_bytes_max, 'x');
  for (unsigned id = 0; id < 100; ++id)
    BOOST_TEST(turn->work().begin(id, work_mark::of(detail::keyed_call{"g"}, message)));
  BOOST_TEST(!turn->work().begin(
      100, fallback(std::string(detail::unfinished_work::fallback_bytes_max, 'x'))));
  run();
  BOOST_TEST(record.size() < detail::unfinished_work::bytes_max);
  BOOST_TEST(activate().find(";the work of 38 further messages") != std::string::npos);
  const detail::keyed_call call{'k' + message};
  BOOST_TEST(work_mark::of(call, message + 'x').message.empty());
  BOOST_TEST(detail::encode_work_report({work_mark::of(call, message), message}).size()
             <= detail::work_report::bytes_max);
}

BOOST_AUTO_TEST_CASE(keeps_its_stored_form) {
  const std::string stored{"u\1\1\0\0\0o\1\0\0\0m\1\0\0\0r", 17};
  BOOST_TEST(detail::encode_work_report({{"o", "m", true}, "r"}) == stored);
  BOOST_TEST(detail::decode_work_report(stored).value().reason == "r");
  BOOST_TEST(detail::decode_work_marks("\7x").at(0).origin.ends_with("cannot read"));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
