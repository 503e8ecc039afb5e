/// How long receipts last, which requests they match, and the errors that they keep.
#include <algorithm>
#include <chrono>
#include <map>
#include <stdexcept>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/messages/call_messages.hpp"
#include "actors/entities/serialization/reminder_codec.hpp"
#include "actors/entities/serialization/request_hashes.hpp"
#include "caf_gossip/added_field.hpp"
#include "caf_gossip/erasure.hpp"
#include "caf_gossip/transactional_store.hpp"
#include "test_seam/types.hpp"
#include "tests/actors/entities/keyed/scripted_payers.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

struct basket {
  int buyer = 1;
  int seller = 2;
  std::vector<int> route{1, 2};
  std::unordered_map<std::string, int> counts{};
  std::unordered_map<int, std::unordered_set<int>> bundles{};
};
CAF_GOSSIP_TEST_FIELDS(basket, x.buyer, x.seller, x.route, x.counts, x.bundles)
CAF_GOSSIP_TEST_TYPE("receipts_basket", basket)

/// Writes its amount only if it has one, as a variant does.
struct rebate {
  int amount = 0;
};

template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, rebate& value) {
  bool is_set = value.amount != 0;
  (void)compat::fields(f, value, "is_set", is_set);
  return is_set ? compat::fields(f, value, "amount", value.amount)
                : compat::fields(f, value, not_stored(value.amount));
}

bool shipment_has_tip = false;

struct shipment {
  std::vector<int> outward{1, 2};
  std::vector<int> back{2, 1};
  std::unordered_map<int, int> swaps{{1, 2}, {2, 1}};
  std::unordered_map<int, rebate> rebates{};
  std::string note{};
  int tip = 0;
};

template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, shipment& value) {
  const auto with = [&](auto&&... added) {
    return compat::fields(f, value, "outward", value.outward, "back", value.back, "swaps",
                          value.swaps, "rebates", value.rebates, "note", value.note, added...);
  };
  return shipment_has_tip ? with(added_in<1>("tip", value.tip, 0)) : with(not_stored(value.tip));
}
CAF_GOSSIP_TEST_TYPE("receipts_shipment", shipment)

/// Each item is bundled with the others, or else with two numbers of its own.
basket basket_of(const std::vector<int>& items, bool is_symmetric = false) {
  basket result;
  for (const int item : items) {
    result.counts["item \"," + std::to_string(item)] = item;
    result.bundles[item] = is_symmetric ? std::unordered_set<int>{items.begin(), items.end()}
                                        : std::unordered_set{item + 10, item + 20};
    result.bundles[item].erase(item);
  }
  return result;
}

struct keyed_payers : scripted_payers {
  template <class T>
  keyed_request request_of(const T& value) {
    return {"key", 0, true,
            encode_reminder_message(nodes.system(), caf::make_message(7, value)).value()};
  }
  template <class T>
  detail::keyed_call call_of(const T& value) {
    const auto request = request_of(value);
    return with_equivalent_hashes(nodes.system(), request.call(), request.message);
  }
  int credited(int id) { return nodes.call<int>(payees, id, 0); }
  /// Hosts delete no receipts while the kit skips time.
  void age(caf::timespan span) {
    for (const auto part : {span, caf::timespan{15min}}) {
      nodes.advance(part);
      BOOST_CHECK(dynamic_cast<transactional_store&>(*nodes.store()).delete_expired_receipts(100));
    }
  }

  test_cluster nodes{setup(), {.hosts = 1, .configure = add_type<basket, shipment>}};
  caf::actor payers = nodes.entities<int>("payer");
  caf::actor payees = nodes.entities<int>("payee");
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(receipts, keyed_payers)

BOOST_AUTO_TEST_CASE(outlive_their_waiting_message_and_then_expire) {
  bool is_broken = true;
  script = [&](payer_actor* self, int id, const std::string& command) {
    const auto handle = payees_of(self);
    if (command == "place")
      return (void)send_durable(self, entities_handle_of(self), id, "pay"), 0;
    const std::vector receivers{once(handle), credit_of(self),
                                once(handle, *idempotency_key(self) + "-fee"),
                                once(handle, "order", {.key_lifetime = 1min})};
    ask(self, receivers[static_cast<unsigned>(id)], id, [&is_broken, self] {
      if (is_broken)
        throw std::runtime_error{"broken"};
      ++compat::state_of(self);
    });
    return 0;
  };
  for (int id = 0; id < 4; ++id)
    nodes.call<int>(payers, id, std::string{"place"});
  nodes.advance(4min);
  nodes.crash_all();
  age(25h);
  age(400 * 24h);
  is_broken = false;
  nodes.restart_all();
  BOOST_TEST(nodes.node().retry_messages({"payer"}).value().retried == 4U);
  nodes.advance(10s);
  for (int id = 0; id < 4; ++id)
    BOOST_TEST((credited(id) == 1 && nodes.call<int>(payers, id, 0) == 1), id);
  age(2h);
  BOOST_TEST(nodes.query("SELECT 1 FROM caf_gossip_receipts").empty());
}

BOOST_AUTO_TEST_CASE(of_chosen_keys_last_until_their_entity_is_purged) {
  script = [](payer_actor* self, int, const std::string&) {
    ask(self, once(payees_of(self), "from an entity"), 1, [] {});
    return 0;
  };
  const auto credit_after = [&](caf::timespan span) {
    age(span);
    nodes.call<int>(once(payees, "salary"), 1, 1);
    nodes.call<int>(once(nodes.transaction("credit"), "bonus"), 1, 1);
    nodes.call<int>(payers, 1, std::string{"pay"});
    nodes.advance(1s);
    return credited(1);
  };
  nodes.call<int>(once(payees), 2, 1);
  for (const auto span : {0h, 25h, 3 * 365 * 24h})
    BOOST_TEST(credit_after(span) == 3);
  BOOST_TEST(nodes.query("SELECT 1 FROM caf_gossip_receipts").size() == 3U);
  BOOST_REQUIRE(nodes.node().delete_entity<int>("payee", 1));
  BOOST_TEST(credit_after(25h) == 0, "a deletion keeps them");
  auto& store = dynamic_cast<transactional_store&>(*nodes.store());
  BOOST_REQUIRE(store.enable_erasure("payee"));
  for (int purge = 1; purge <= 3; ++purge)
    BOOST_TEST(purge_deleted(store, "payee", 0s).value().remains.empty() == (purge == 3));
  BOOST_TEST(nodes.query("SELECT 1 FROM caf_gossip_receipts").empty());
  BOOST_TEST(credit_after(1h) == 3);
}

BOOST_AUTO_TEST_CASE(keep_their_lifetime_through_a_second_once) {
  const once_options monthly{.key_lifetime = 40 * 24h};
  const std::vector handles{once(once(payees, monthly), "a"),
                            once(once(payees, "b", monthly), once_options{.retry_for = 5s}),
                            once(once(nodes.transaction("credit"), monthly), "c")};
  const auto credit_after = [&](caf::timespan span) {
    age(span);
    for (const auto& handle : handles)
      nodes.call<int>(handle, 1, 1);
    return credited(1);
  };
  BOOST_TEST(credit_after(0s) == 3);
  BOOST_TEST(credit_after(39 * 24h) == 3);
  BOOST_TEST(credit_after(48h) == 6);
  nodes.crash_all();
  const auto start = nodes.now();
  BOOST_CHECK(nodes.request(once(once(payees, once_options{.retry_for = 2s}), "d"), 1, 1).error());
  BOOST_CHECK(nodes.now() - start < 3s);
  const auto patient = once(payees, once_options{.retry_for = 50s});
  const auto time_to_fail = [&](const once_options& options) {
    const auto sent = nodes.now();
    BOOST_CHECK(nodes.request(once(patient, options), 1, 1).error());
    return nodes.now() - sent;
  };
  once_options shortened;
  shortened.retry_for -= 20s;
  BOOST_CHECK(time_to_fail(shortened) < 11s);
  BOOST_CHECK(time_to_fail({.retry_for = 30s}) < 31s);
  BOOST_CHECK(time_to_fail(monthly) > 45s);
}

BOOST_AUTO_TEST_CASE(match_equal_hash_tables_in_any_order) {
  for (const bool is_symmetric : {false, true})
    for (std::vector items : {std::vector{1, 2}, std::vector{1, 2, 14, 27}}) {
      const auto first = basket_of(items, is_symmetric);
      while (std::ranges::next_permutation(items).found)
        BOOST_CHECK(read_receipt(call_of(basket_of(items, is_symmetric)),
                                 encode_receipt(call_of(first), "done")));
    }
}

BOOST_AUTO_TEST_CASE(of_another_release_match_a_reloaded_table_but_no_different_one) {
  const auto first = basket_of({1, 2, 14, 27});
  const auto reloaded = decode_reminder_message(nodes.system(), request_of(first).message).value();
  auto legacy = call_of(first);
  legacy.request_hash = request_of(first).call().request_hash; // As 0.5.0 has stored it.
  BOOST_CHECK(read_receipt(request_of(first).call(), encode_receipt(legacy, "done")));
  BOOST_TEST(encode_receipt(legacy, "done").substr(8) == "=done");
  auto other_caf = call_of(first);
  other_caf.request_hash ^= 1ULL << 40U;
  for (const auto& stored : {legacy, other_caf}) {
    for (const auto& equal : {first, reloaded.get_as<basket>(1)})
      BOOST_CHECK(read_receipt(call_of(equal), encode_receipt(stored, "done")));
    const auto different = call_of(basket_of({1, 2, 14, 28}));
    BOOST_CHECK(!read_receipt(different, encode_receipt(stored, "done")));
    BOOST_CHECK(!is_pending(different, encode_receipt(stored, std::nullopt)));
  }
}

BOOST_AUTO_TEST_CASE(compare_a_large_table_exactly_after_a_field_was_added) {
  shipment first;
  shipment second;
  for (int item = 3; item < 100; ++item) {
    first.swaps[item] = 102 - item;
    second.swaps[102 - item] = item;
  }
  const auto receipt = encode_receipt(call_of(first), "");
  shipment_has_tip = true;
  BOOST_CHECK(read_receipt(call_of(second), receipt));
  second.tip = 1;
  BOOST_CHECK(!read_receipt(call_of(second), receipt));
  shipment_has_tip = false;
}

BOOST_AUTO_TEST_CASE(tell_rearranged_values_apart) {
  // JSON has six bytes for each of these.
  const std::string too_long(800'000, '\1');
  const std::vector<std::pair<shipment, shipment>> pairs{
      {{}, {.outward = {2, 1}, .back = {1, 2}}},
      {{}, {.back = {1, 2}}},
      {{.rebates = {{5, {10}}, {6, {20}}, {7, {}}}}, {.rebates = {{5, {20}}, {6, {10}}, {7, {}}}}},
      {{.note = too_long + "ab"}, {.note = too_long + "ba"}}};
  for (auto [first, second] : pairs) {
    const auto receipt = encode_receipt(call_of(first), "");
    BOOST_CHECK(!read_receipt(call_of(second), receipt));
    first.swaps = {{2, 1}, {1, 2}};
    BOOST_CHECK(read_receipt(call_of(first), receipt));
  }
}

BOOST_AUTO_TEST_CASE(still_tell_different_hash_tables_apart) {
  std::vector<basket> baskets(5, basket_of({1, 2, 3}));
  baskets[1].route = {2, 1};
  std::swap(baskets[2].counts.at("item \",1"), baskets[2].counts.at("item \",2"));
  std::swap(baskets[3].bundles[1], baskets[3].bundles[2]);
  std::swap(baskets[4].buyer, baskets[4].seller);
  baskets.insert(baskets.end(), {basket_of({1, 2}), basket_of({1}), basket{}});
  for (const auto& first : baskets)
    for (const auto& second : baskets)
      BOOST_TEST(read_receipt(call_of(second), encode_receipt(call_of(first), "")).has_value()
                 == (&first == &second));
}

BOOST_AUTO_TEST_CASE(of_another_request_park_the_message_instead_of_refusing_it) {
  int attempts = 0;
  script = [&](payer_actor* self, int id, const std::string& command) {
    if (command == "place")
      (void)send_durable(self, entities_handle_of(self), id, "pay");
    else
      compat::request(self, id == 1 ? once(payees_of(self)) : credit_of(self), 1min, id,
                      int{++attempts})
          .then([](int) { throw std::runtime_error{"broken"}; },
                [self](const caf::error&) { compat::state_of(self) = -1; });
    return 0;
  };
  for (const int id : {1, 2})
    nodes.call<int>(payers, id, std::string{"place"});
  nodes.advance(4min);
  const auto parked = nodes.node().list_messages({"payer"}).value().messages;
  BOOST_TEST(parked.size() == 2U);
  for (const auto& message : parked) {
    BOOST_TEST(message.last_error.find("different request") != std::string::npos,
               message.last_error);
    BOOST_TEST(nodes.call<int>(payers, std::stoi(message.id), 0) == 0);
  }
}

BOOST_AUTO_TEST_CASE(keep_the_cause_of_an_error_that_quotes_a_customer) {
  caf::error refusal;
  script = [&](payer_actor* self, int, const std::string& command) -> caf::result<int> {
    if (command == "now")
      return refusal;
    auto promise = self->make_response_promise<int>();
    ask(self, slow_actor(self, 1ms), 0,
        [&refusal, promise]() mutable { promise.deliver(refusal); });
    return caf::delegated<int>{};
  };
  for (const std::string text : {"x [store_unavailable]", "x [write_conflict]", "x [entity_failed]",
                                 "x [store_unavailable] [entity_failed]"})
    for (const std::string command : {"now", "later"})
      for (const auto& handle : {payers, once(payers)}) {
        const auto response_to = [&](const caf::error& chosen) {
          refusal = chosen;
          return nodes.request(handle, 1, command).error();
        };
        const auto own = response_to(to_caf({errc::application_error, text}));
        BOOST_TEST((cause_of(own) == errc::application_error && from_caf(own).text == text), text);
        BOOST_TEST(cause_of(response_to(to_caf({errc::invalid_argument, text})))
                   == errc::invalid_argument);
        BOOST_TEST(cause_of(response_to(caf::make_error(caf::sec::runtime_error, text)))
                   == errc::application_error);
      }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
