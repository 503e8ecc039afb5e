/// The checks of `detail::inbox_admin` that both stores pass.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/stores/inbox_admin.hpp"
#include "actors/stores/store_backend.hpp"
#include "caf_gossip/detail/batching_store.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/store_conformance.hpp"
#include "tests/support/conditional_stores.hpp"

namespace caf_gossip::test {

/// Returns the payloads of all pages. Those of one receiver are in their order.
inline std::string paged_payloads(detail::inbox_admin& inboxes, detail::inbox_range range,
                                  std::size_t page_max) {
  std::vector<detail::inbox_row> rows;
  do {
    const auto page = test::value_or_throw(inboxes.read(range));
    BOOST_TEST(page.rows.size() <= page_max);
    rows.insert(rows.end(), page.rows.begin(), page.rows.end());
    range.after = page.next;
  } while (range.after);
  std::ranges::stable_sort(rows, {}, &detail::inbox_row::key);
  std::string payloads;
  for (const auto& row : rows)
    payloads += row.payload;
  return payloads;
}

inline void check_inbox_pages(detail::inbox_admin& inboxes, const std::string& type) {
  BOOST_TEST(paged_payloads(inboxes, {type}, 7) == "0123456");
  BOOST_TEST(paged_payloads(inboxes, {.type = type, .limits = {2, 99}}, 2) == "0123456");
  BOOST_TEST(paged_payloads(inboxes, {.type = type, .limits = {99, 3}}, 3) == "0123456");
  BOOST_TEST(paged_payloads(inboxes, {.type = type, .examined_max = 2}, 2) == "0123456");
  BOOST_TEST(paged_payloads(inboxes, {.type = type, .selects_parked = false}, 6) == "012346");
  detail::inbox_range parked{.type = type, .selects_waiting = false, .examined_max = 2};
  BOOST_TEST(paged_payloads(inboxes, parked, 1) == "5");
  BOOST_TEST(inboxes.read(parked).value().rows.empty());
  BOOST_TEST(paged_payloads(inboxes, {type, {{"a"}}, true}, 5) == "12345");
  BOOST_TEST(inboxes.read({type}).value().rows.at(0).age_ms.has_value());
}

inline void check_entity_types(conditional_store& store, detail::inbox_admin& inboxes) {
  BOOST_TEST(test::value_or_throw(inboxes.list_entity_types()).empty());
  for (const std::string type : {"b", "a", "caf.original\tb"})
    BOOST_REQUIRE(store.record_key_type(type, "int"));
  BOOST_REQUIRE(store.record_key_type("former", "renamed to b"));
  BOOST_CHECK((inboxes.list_entity_types().value() == std::vector<std::string>{"a", "b"}));
}

/// The database must have no messages.
inline void check_inbox_admin(const conformance::group_probe& probe) {
  using action = detail::inbox_edit::action;
  const auto inboxes = store_traits::of(probe.store.get()).batching->inboxes();
  BOOST_TEST(test::value_or_throw(inboxes->read({probe.type})).rows.empty());
  const auto senders = probe.other_type();
  auto turn = senders.change("sender");
  for (const auto* key : {"", "a", "a", "a", "a", "a", "b"})
    turn.sent.push_back({{probe.type, key}, 0, std::to_string(turn.sent.size())});
  probe.apply(turn);
  probe.mark({{{probe.type, "a"},
               probe.inbox("a").back().id,
               message_mark::parked,
               message_failure{.attempts = 3, .text = "broken"}}});
  check_inbox_pages(*inboxes, probe.type);

  const detail::inbox_range of_a{probe.type, {{"a"}}, true};
  const auto rows = inboxes->read(of_a).value().rows;
  BOOST_TEST((rows.at(4).attempts == 3U && rows[4].last_error == "broken"));
  BOOST_CHECK((rows[4].sender == row_id{senders.type, "sender"}));
  auto stale = probe.change("a");
  stale.consumed.insert(rows[0].id);
  std::vector<detail::inbox_edit> edits{{rows[0], action::send_back},
                                        {rows[1], action::park_at_sender},
                                        {rows[2], action::send_back},
                                        {rows[3], action::discard, true},
                                        {rows[4], action::retry, true}};
  BOOST_CHECK((test::value_or_throw(inboxes->edit(probe.type, edits))
               == std::vector{true, true, true, false, true}));
  BOOST_TEST(probe.payloads("a") == "4;5;");
  edits[3].needs_parked = false;
  BOOST_CHECK(
      (inboxes->edit(probe.type, edits).value() == std::vector{false, false, false, true, false}));
  BOOST_TEST(probe.payloads("a") == "5;");
  BOOST_TEST(inboxes->read(of_a).value().rows.at(0).attempts == 0U);
  BOOST_TEST(probe.commit({{stale}}) == "c");
  BOOST_TEST(senders.payloads("sender") == "1;3;");
  const auto parked = inboxes->read({senders.type}).value().rows.at(1);
  BOOST_CHECK((parked.is_parked && parked.sender == row_id{probe.type, "a"}));
  BOOST_TEST(mentions(parked.last_error, "returned by a deletion"));
  std::vector<receiver_query> scan{{senders.type, {}}};
  scan[0].shards.set(shard_of("sender", shard_count));
  BOOST_TEST(probe.transactional().list_receivers(scan).value().at(0).size() == 1U);

  BOOST_CHECK(
      (test::value_or_throw(inboxes->list_types({}, 9)) == std::vector{probe.type, senders.type}));
  BOOST_CHECK(inboxes->list_types({}, 1).value() == std::vector{probe.type});
  BOOST_CHECK(inboxes->list_types({probe.type}, 9).value() == std::vector{senders.type});
  BOOST_CHECK(inboxes->list_types({senders.type}, 9).value() == std::vector{probe.type});
  check_entity_types(*probe.store, *inboxes);
}

} // namespace caf_gossip::test
