// `list_message_types` counts the context of each open durable request under the caller's type.
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <tuple>

#include <boost/test/unit_test.hpp>

#include "actors/entities/serialization/reminder_codec.hpp"
#include "actors/stores/renamed_types.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/service.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/token_desk.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

using type_counts = std::map<std::string, std::uint64_t>;

struct waiting_orders : token_desk {
  type_counts counts_of(const std::string& type) {
    type_counts counts;
    message_query query{type};
    pages = 0;
    do {
      const auto page = value_or_throw(nodes.node().list_message_types(query));
      for (const auto& count : page.types)
        counts[count.message_type] += count.waiting + count.parked;
      query.cursor = page.next;
      ++pages;
    } while (!query.cursor.empty());
    return counts;
  }

  template <class Context, class Value>
  void ask_desk(int desk, Context context, Value value) {
    in_order(2, [=](order_actor* self) {
      (void)request_durable(self, cluster::of(self->system()).entities<int>("desk").value(),
                            std::tuple{context}, desk, value);
    });
    nodes.advance(2s);
  }

  int pages = 0;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(open_contexts, waiting_orders)

BOOST_AUTO_TEST_CASE(are_found_in_the_record_and_the_items_of_their_receiver) {
  open(10);
  BOOST_CHECK((counts_of("order") == type_counts{{"float,(response)", 10}}));
  open(100);
  for (const int desk : {0, 2})
    ask_desk(desk, 0.5, 1);
  BOOST_CHECK(
      (counts_of("order") == type_counts{{"float,(response)", 110}, {"double,(response)", 2}}));
  BOOST_TEST(counts_of("desk").empty());
}

BOOST_AUTO_TEST_CASE(are_found_on_all_pages_of_callers_and_receivers) {
  constexpr int entities = 300;
  in_order(0, [](order_actor* self) {
    for (int id = 1; id <= entities; ++id) {
      (void)send_durable(self, entities_handle_of(self), id, 0.5F, 1);
      (void)request_durable(self, cluster::of(self->system()).entities<int>("desk").value(),
                            std::tuple{0.5F}, id, id);
    }
  });
  nodes.advance(10s);
  BOOST_CHECK((counts_of("order") == type_counts{{"float,(response)", entities}}));
}

BOOST_AUTO_TEST_CASE(are_found_in_a_stored_request_and_a_stored_response) {
  ask_desk(1, 0.5F, std::string{"no handler takes this request"});
  ask_desk(1, 0.5, 7); // Nor does one take this context.
  ask_desk(2, 0.5, 7);
  desk_script = [](desk_actor* self, const ticket_map& tickets) {
    (void)tickets.get(7).value().reply(self, 7);
  };
  nodes.call<void>(nodes.entities<int>("desk"), 2, true);
  nodes.advance(2s);
  BOOST_CHECK(
      (counts_of("order")
       == type_counts{{"float,(response)", 1}, {"double,(response)", 1}, {"double,@i32", 1}}));
}

BOOST_AUTO_TEST_CASE(are_found_in_the_open_calls_of_a_service) {
  using card_handle = service_handle<int, int>;
  nodes.restart("host-1", [this](cluster& node, const std::shared_ptr<entity_store>& store) {
    host(node, store);
    const auto charge = [](const std::string&, int) -> int { throw std::runtime_error{"down"}; };
    BOOST_REQUIRE(service<card_handle>(node, "card", charge, {.store = store}));
  });
  in_order(1, [](order_actor* self) {
    (void)request_durable(self, service<card_handle>(cluster::of(self->system()), "card").value(),
                          std::tuple{0.5F, 0.5}, 5);
  });
  BOOST_CHECK((counts_of("order") == type_counts{{"float,double,(response)", 1}}));
}

BOOST_AUTO_TEST_CASE(are_found_after_a_rename_and_in_a_type_without_a_host) {
  open(1);
  const auto database = std::dynamic_pointer_cast<conditional_store>(nodes.store());
  const auto context = encode_reminder_message(nodes.system(), caf::make_message(0.5)).value();
  record_header header;
  for (const auto* caller_type : {"cart", "desk"})
    header.calls.add_token({detail::caller_kind::promised, 0, {caller_type, "1"}, 1, context}, 1);
  BOOST_REQUIRE(database->record_key_type("cart", std::string{detail::renamed_prefix} + "order"));
  BOOST_REQUIRE(database->record_key_type("archive", "int"));
  write_row(*database, {"1", encode_record(header, ""), no_row, 77}, "archive");
  BOOST_CHECK(
      (counts_of("order") == type_counts{{"float,(response)", 1}, {"double,(response)", 1}}));
}

BOOST_AUTO_TEST_CASE(cost_no_search_for_a_type_without_open_requests) {
  open(1);
  reply(1, 1);
  BOOST_TEST((counts_of("order").empty() && pages == 3));
  for (const auto* cursor : {"c", "cx", "c00", "o"})
    BOOST_CHECK(nodes.node().list_message_types({.type = "order", .cursor = cursor}).error().code
                == errc::invalid_argument);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
