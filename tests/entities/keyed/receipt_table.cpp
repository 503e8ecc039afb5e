/// Which keyed requests run, wait, or get a stored response.
#include "caf_gossip/entities/keyed/receipt_table.hpp"

#include <cstddef>
#include <memory>
#include <optional>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/activation/failed_calls.hpp"
#include "caf_gossip/entities/keyed/retry_schedule.hpp"

namespace caf_gossip::test {

using step = detail::receipt_table::step;

BOOST_AUTO_TEST_SUITE(receipt_table)

BOOST_AUTO_TEST_CASE(a_duplicate_is_rejected_while_its_original_runs_and_is_looked_up_afterwards) {
  const entity_config settings;
  detail::receipt_table table{settings};
  auto original = std::make_shared<detail::keyed_call>();
  const auto duplicate = std::make_shared<detail::keyed_call>();
  BOOST_TEST((table.admit("a", original).next == step::run));
  BOOST_TEST((table.admit("a", duplicate).next == step::reject));
  original.reset();
  BOOST_TEST((table.admit("a", duplicate).next == step::wait));
  duplicate->needs_lookup = true;
  for (std::size_t key = 0; key < detail::receipt_table::batch_max; ++key)
    (void)table.admit(std::to_string(key), duplicate);
  detail::effect_query query;
  table.fill(query);
  BOOST_TEST((query.receipts.size() == detail::receipt_table::batch_max && table.has_lookups()));
  detail::effect_rows rows;
  rows.receipts.resize(query.receipts.size());
  rows.receipts.front() = {encode_receipt(*duplicate, "done")};
  (void)table.finish(rows);
  BOOST_TEST(table.admit("a", duplicate).response.value() == "done");
  BOOST_TEST((table.admit("0", duplicate).next == step::run));
}

BOOST_AUTO_TEST_CASE(a_full_table_forgets_only_the_calls_that_have_ended) {
  const entity_config settings;
  detail::receipt_table table{settings};
  const auto running = std::make_shared<detail::keyed_call>();
  (void)table.admit("a", running);
  for (std::size_t key = 1; key < detail::receipt_table::batch_max; ++key)
    (void)table.admit(std::to_string(key), std::make_shared<detail::keyed_call>());
  const auto duplicate = std::make_shared<detail::keyed_call>();
  BOOST_TEST((table.admit("1", duplicate).next == step::run));
  BOOST_TEST((table.admit("a", duplicate).next == step::reject));
}

BOOST_AUTO_TEST_CASE(a_failed_call_whose_second_lookup_hangs_is_retried_after_wait) {
  entity_config settings;
  settings.store = store_kind::conditional;
  entity_actions actions;
  caf_gossip::output_gate gate{settings, actions};
  detail::receipt_table table{settings};
  detail::failed_calls failed;
  turn_output output{std::make_unique<entity_payload>(), false, error{errc::entity_failed, "no"}};
  const auto call = std::make_shared<detail::keyed_call>();
  output.payload->call = call;
  BOOST_TEST_REQUIRE(!failed.try_hold(gate, table, 0, "a", output, {}));
  call->needs_lookup = true;
  BOOST_TEST_REQUIRE(failed.try_hold(gate, table, 0, "a", output, {}));
  const auto deadline = failed.release(gate, table, 0, {});
  BOOST_TEST((deadline == time_point{} + settings.wait && gate.holds(0)));
  BOOST_TEST((failed.release(gate, table, 0, deadline) == never && !gate.holds(0)));
  const auto failure = std::get<entity_action::respond>(actions.at(0)).failure.value();
  BOOST_TEST((detail::classify_failure(failure) == detail::attempt_failure::transient));
}

BOOST_AUTO_TEST_CASE(another_request_a_broken_promise_and_an_expired_key_are_errors) {
  const detail::keyed_call call{"k", 1, 100};
  BOOST_TEST(read_receipt(call, encode_receipt(call, "")).value().empty());
  BOOST_TEST(!read_receipt(call, detail::encode_receipt({"k", 2}, "done")));
  BOOST_TEST(!read_receipt(call, encode_receipt(call, std::nullopt)));
  BOOST_TEST((check_expiry(call, 99) && !check_expiry(call, 100)));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
