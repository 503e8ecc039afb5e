// Many reply tokens leave the record, and behave as those in it.
#include <chrono>
#include <cstdint>
#include <iterator>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/token_items.hpp"
#include "tests/actors/test_kit/failure_text.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/token_desk.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

constexpr int record_max = detail::record_tokens_max;
constexpr int many = record_max + 10;
constexpr int sum_of_many = many * (many + 1) / 2;

struct crowded_desk : token_desk {
  crowded_desk() : token_desk{nullptr, 2} {}

  [[nodiscard]] stored_entity stored() const {
    return database->load_entities(std::vector{desk_id}).value().at(0);
  }

  /// "IN RECORD+IN ITEMS".
  [[nodiscard]] std::string placement() const {
    const auto entity = stored();
    const auto calls = decode_record(entity.row.state).value().calls;
    BOOST_TEST(detail::has_all_tokens(calls, entity.items));
    return std::to_string(calls.tokens.size()) + "+" + std::to_string(calls.in_items.count);
  }

  std::vector<listed_message> reports() {
    nodes.advance(2s);
    return value_or_throw(nodes.node().list_messages({"desk"})).messages;
  }

  const byte_buffer key = to_bytes(1).value();
  const row_id desk_id{"desk", {key.begin(), key.end()}};
  std::shared_ptr<transactional_store> database =
      std::dynamic_pointer_cast<transactional_store>(nodes.store());
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(many_tokens, crowded_desk)

BOOST_AUTO_TEST_CASE(leave_the_record_above_the_limit_and_return_at_half_of_it) {
  open(record_max);
  BOOST_TEST(placement() == "100+0");
  open(10);
  BOOST_TEST(placement() == "0+110");
  BOOST_TEST(stored().row.state.size() < 200U);
  nodes.restart_all();
  reply(1, 59);
  BOOST_TEST(placement() == "0+51");
  reply(60, 60);
  BOOST_TEST(placement() == "50+0");
  nodes.restart_all();
  reply(61, many);
  BOOST_TEST((placement() == "0+0" && received() == sum_of_many && reports().empty()));
}

BOOST_AUTO_TEST_CASE(reply_once_and_stay_open_after_a_rollback) {
  open(many);
  check_contains(in_desk([](desk_actor* self, const ticket_map& tickets) {
                   (void)tickets.get(7).value().reply(self, 1000);
                   throw std::runtime_error{"too early"};
                 }),
                 "too early");
  BOOST_TEST(in_desk([](desk_actor* self, const ticket_map& tickets) {
               BOOST_CHECK(tickets.get(7).value().reply(self, 7));
               BOOST_CHECK(!tickets.get(7).value().reply(self, 1000));
             })
             == "");
  nodes.advance(2s);
  BOOST_TEST((placement() == "0+109" && received() == 7));
}

BOOST_AUTO_TEST_CASE(respond_to_keyed_and_ordinary_callers) {
  open(many);
  const auto desks = nodes.entities<int>("desk");
  const auto keyed = nodes.request<int>(once(desks, "key"), 1, many + 1);
  const auto ordinary = nodes.request<int>(desks, 1, many + 2);
  nodes.advance(1s);
  BOOST_TEST(placement() == "0+112");
  reply(many + 1, many + 2);
  BOOST_TEST((keyed.value() == many + 1 && ordinary.value() == many + 2));
}

BOOST_AUTO_TEST_CASE(are_refused_by_a_deletion_with_or_without_an_activation) {
  open(many);
  BOOST_TEST(in_desk([](desk_actor* self, const ticket_map&) { self->quit(); }) == "");
  nodes.advance(2s);
  BOOST_TEST((received() == many * refusal && stored().items.empty()));
  open(many);
  nodes.passivate(nodes.entities<int>("desk"), 1);
  BOOST_REQUIRE(nodes.node().delete_entity({select_entity<int>("desk", 1)}));
  nodes.advance(2s);
  BOOST_TEST((received() == 2 * many * refusal && stored().items.empty()));
}

BOOST_AUTO_TEST_CASE(are_reported_if_dropped_and_refused_by_the_operator) {
  open(many);
  in_desk([](desk_actor*, const ticket_map& tickets) {
    (void)tickets.set(-1, tickets.get(1).value());
    for (const int ticket : {1, 2})
      (void)tickets.erase(ticket);
  });
  change_note();
  BOOST_REQUIRE_EQUAL(reports().size(), 1U);
  BOOST_REQUIRE(nodes.node().discard_messages({"desk", "1"}));
  nodes.advance(10s);
  BOOST_TEST((received() == refusal && placement() == "0+109"));
}

BOOST_AUTO_TEST_CASE(follow_a_token_into_the_state_where_no_transaction_can_drop_it) {
  open(many);
  in_desk([](desk_actor* self, const ticket_map& tickets) {
    compat::state_of(self).held = tickets.get(1).value();
    (void)tickets.erase(1);
  });
  BOOST_TEST(placement() == "1+109");
  const auto note = once(nodes.transaction("note"));
  check_contains(nodes.request<void>(note, 1, true).error_text(), "must not drop");
  BOOST_TEST(nodes.request<void>(note, 1, false).error_text() == "");
  reply(2, 3); // The transaction has restarted the actor.
  BOOST_TEST((received() == 5 && placement() == "1+107" && reports().empty()));
}

BOOST_AUTO_TEST_CASE(include_the_promises_of_an_entity_without_a_map) {
  const auto make_desk = [](caf::stateful_actor<int>* self, int) {
    const auto promises = std::make_shared<std::vector<caf::response_promise>>();
    return caf::behavior{[=](int) {
                           ++compat::state_of(self);
                           return promises->emplace_back(self->make_response_promise());
                         },
                         [=](bool) {
                           for (auto& promise : std::exchange(*promises, {}))
                             promise.deliver(2);
                         }};
  };
  nodes.crash_all();
  nodes.restart("host-1", [&](cluster& node, const std::shared_ptr<entity_store>& store) {
    BOOST_REQUIRE(node.entities<int>("desk", make_desk, {.store = store}));
    host_orders(node, store);
  });
  open(many);
  BOOST_TEST(placement() == "0+110");
  BOOST_TEST(in_desk({}) == "");
  nodes.advance(2s);
  BOOST_TEST((received() == 2 * many && placement() == "0+0"));
  nodes.passivate(nodes.entities<int>("desk"), 1);
  BOOST_TEST(in_desk({}) == "");
}

BOOST_AUTO_TEST_CASE(stop_their_entity_while_a_row_is_missing) {
  open(many);
  nodes.passivate(nodes.entities<int>("desk"), 1);
  const auto whole = stored();
  const auto set_item = [&](std::optional<std::string> value) {
    const auto row = stored().row;
    entity_change change{"desk", {desk_id.key, row.state, row.tag, row.tag + 1}};
    change.items[std::next(whole.items.begin())->first] = std::move(value);
    nodes.crash_all();
    BOOST_REQUIRE(commit_once(*database, {change}).status == write_status::done);
    nodes.restart_all();
  };
  set_item(std::nullopt);
  check_contains(in_desk([](desk_actor*, const ticket_map&) {}), "rows of its reply tokens");
  set_item(std::next(whole.items.begin())->second);
  reply(1, many);
  BOOST_TEST(received() == sum_of_many);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
