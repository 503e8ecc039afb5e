/// What a turn commits, rolls back and deletes, and which result has an output.
#include "caf_gossip/entities/turn/entity_turn.hpp"

#include <memory>
#include <string>
#include <utility>
#include <variant>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

struct stored_turn {
  stored_turn() {
    turn.start(typed_bytes{{}, "old"});
    BOOST_TEST(change_in(run(turn_end::normal, "old")) == "unchanged");
  }

  static turn_output output() { return {std::make_unique<entity_payload>()}; }

  void prepare(turn_end end, const std::string& state) {
    turn.begin(false);
    BOOST_TEST(!turn.add_output(output(), turn.number()));
    turn.prepare(end, [&]() -> serialized_state { return typed_bytes{{}, state}; });
  }
  turn_result run(turn_end end, const std::string& state) {
    prepare(end, state);
    return turn.finish();
  }

  static std::string change_in(const turn_result& result) {
    if (const auto* replaced = std::get_if<record_change::replaced>(&result.record))
      return std::string{decode_record(replaced->bytes).value().state};
    return std::holds_alternative<record_change::deleted>(result.record) ? "deleted" : "unchanged";
  }

  entity_config settings{.store = store_kind::conditional};
  caf_gossip::entity_turn turn{settings, "old"};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(entity_turn, stored_turn)

BOOST_AUTO_TEST_CASE(a_failed_turn_changes_neither_state_nor_header) {
  turn.set_subscribed("news", true);
  turn.fail({errc::entity_failed, "declined"});
  const auto result = run(turn_end::normal, "new");
  BOOST_TEST(change_in(result) == "unchanged");
  BOOST_TEST(result.outputs.at(0).failure.has_value());
  BOOST_TEST((result.next == after_turn::restore));
  BOOST_TEST(turn.header().topics.empty());
  BOOST_TEST(change_in(run(turn_end::normal, "newer")) == "newer");
}

BOOST_AUTO_TEST_CASE(a_deletion_is_final_and_its_outputs_are_barriers) {
  BOOST_TEST(change_in(run(turn_end::quit, "new")) == "deleted");
  const auto later = run(turn_end::normal, "newer");
  BOOST_TEST(change_in(later) == "unchanged");
  BOOST_TEST(later.outputs.at(0).is_barrier);
}

BOOST_AUTO_TEST_CASE(a_stopped_activation_neither_deletes_nor_acknowledges) {
  BOOST_TEST(change_in(run(turn_end::stopped, "new")) == "new");
  const auto later = run(turn_end::quit, "newer");
  BOOST_TEST(change_in(later) == "unchanged");
  BOOST_TEST(later.outputs.at(0).failure.has_value());
}

BOOST_AUTO_TEST_CASE(an_output_after_the_end_shares_the_outcome_of_the_last_record) {
  BOOST_TEST(turn.close({}, output().payload).needs_core);
  BOOST_TEST(!turn.add_output(output(), 1));
  const auto settled = turn.settle(error{errc::timeout, "no commit"});
  BOOST_TEST(!settled.needs_core);
  BOOST_TEST(settled.outputs.at(0).failure.has_value());
  BOOST_TEST(
      turn.add_output(output(), 1).value_or(turn_result{}).outputs.at(0).failure.has_value());
}

BOOST_AUTO_TEST_CASE(a_state_in_memory_reaches_the_core_at_the_end_and_an_oversized_one_never) {
  settings = {.shard_bytes_max = 2560};
  BOOST_TEST(!run(turn_end::normal, "small").needs_core);
  prepare(turn_end::normal, std::string(3000, 'x'));
  BOOST_TEST(turn.size_to_check().value_or(0) == 3000U);
  turn.fail_for_size();
  BOOST_TEST(turn.finish().failure.has_value());
  BOOST_TEST(change_in(turn.close({}, nullptr)) == "small");
}

BOOST_AUTO_TEST_CASE(a_read_only_turn_serializes_nothing_but_commits_its_receipt) {
  turn.note_read_only();
  BOOST_TEST(change_in(run(turn_end::normal, "new")) == "unchanged");
  BOOST_TEST(turn.is_current());
  turn.note_read_only();
  turn.add_receipt(std::make_shared<detail::keyed_call>());
  const auto keyed = run(turn_end::normal, "new");
  BOOST_TEST((change_in(keyed) == "old" && keyed.effects));
}

BOOST_AUTO_TEST_CASE(a_periodic_reminder_alone_defers_a_large_record) {
  const auto fire = [this](const std::string& state) {
    auto& due = turn.edit_header().reminders.at(0).due;
    turn.note_wakeup({due, {}, due, detail::reminder_id{"r", due}});
    due += 10;
    return run(turn_end::normal, state);
  };
  const std::string large(5000, 'x');
  turn.edit_header().reminders = {{"r", 1000, 10}};
  (void)run(turn_end::normal, "small");
  BOOST_TEST(change_in(fire("small")) == "small");
  BOOST_TEST(change_in(fire(large)) == large);
  const auto deferred = fire(large);
  BOOST_TEST(change_in(deferred) == "unchanged");
  BOOST_TEST(deferred.wakeup->deferred.value().reminder == 1030);
  BOOST_TEST(change_in(run(turn_end::normal, large)) == "unchanged");
  BOOST_TEST(change_in(turn.close({}, nullptr)) == large);
}

BOOST_AUTO_TEST_CASE(items_change_the_format_of_the_record_and_roll_back_with_their_turn) {
  BOOST_TEST((turn.items() && turn.set_item("a", "1") && !detail::has_items(turn.committed())));
  BOOST_TEST(run(turn_end::normal, "old").effects->change.clears_items);
  const auto record = decode_record(turn.committed()).value();
  BOOST_TEST((detail::has_items(turn.committed()) && record.state == "old"));
  BOOST_TEST(record.items_version == turn.header().items_version);
  BOOST_TEST(plain_header_size(turn.committed()) == 0U);
  BOOST_TEST(!turn.set_item("a", std::string(detail::item_table::bytes_max, 'x')));
  BOOST_TEST(!turn.send({{}, 0, std::string(detail::turn_effects::bytes_max, 'x')}));
  turn.fail({errc::limit_reached, "too large"});
  BOOST_TEST(!run(turn_end::normal, "old").effects);
  BOOST_TEST(*turn.items()->find("a") == "1");
}

BOOST_AUTO_TEST_CASE(erasing_most_items_clears_all_and_writes_the_rest) {
  const auto change = [this](int first, int end, const std::optional<std::string>& value) {
    for (int name = first; name < end; ++name)
      BOOST_REQUIRE(turn.items() && turn.set_item(std::to_string(name), value));
    return run(turn_end::normal, "old").effects->change;
  };
  BOOST_TEST(change(0, 1000, "v").items.size() == 1000U);
  BOOST_TEST(!change(0, 300, std::nullopt).clears_items);
  const auto cleared = change(300, 999, std::nullopt);
  BOOST_TEST((cleared.clears_items && cleared.cleared_items == 700U));
  BOOST_TEST((cleared.items == decltype(cleared.items){{"999", "v"}}));
}

BOOST_AUTO_TEST_CASE(an_activation_that_stops_during_a_loan_commits_nothing) {
  (void)turn.begin_loan();
  auto promised = output();
  promised.receipt = std::make_unique<receipt_completion>();
  promised.receipt->call = std::make_shared<detail::keyed_call>();
  BOOST_TEST(!turn.add_output(std::move(promised), 1));
  const auto result = run(turn_end::stopped, "stale");
  BOOST_TEST((change_in(result) == "unchanged" && !result.effects && result.outputs.at(0).failure));
}

BOOST_AUTO_TEST_CASE(a_durable_message_fails_if_its_actor_terminates_during_the_turn) {
  turn.begin(false);
  turn.consume({});
  const auto result = turn.close({errc::entity_failed, "killed"}, nullptr);
  BOOST_TEST(
      (result.needs_core && result.has_durable_message && result.failure && !result.effects));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
