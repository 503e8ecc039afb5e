/// The checks of erasure and purges that both stores pass.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/stores/deletion_markers.hpp"
#include "caf_gossip/detail/batching_store.hpp"
#include "caf_gossip/entities/receipt_hold.hpp"
#include "caf_gossip/store_conformance.hpp"
#include "tests/support/conditional_stores.hpp"

namespace caf_gossip::test {

inline void enable_erasure(const conformance::group_probe& probe) {
  BOOST_TEST_REQUIRE(error_text(probe.transactional().enable_erasure(probe.type)) == "");
}

/// Returns the number of deleted tombstones.
inline std::size_t purge(const conformance::group_probe& probe, int times = 1) {
  std::size_t deleted = 0;
  for (int run = 0; run < times; ++run) {
    const auto result = value_or_throw(probe.transactional().purge_tombstones(probe.type, {}));
    BOOST_TEST_REQUIRE(result.has_run);
    deleted += result.deleted;
  }
  return deleted;
}

/// Writes alone ('s'), in a batch ('b') or in a group ('g'), and returns the result's initial.
inline char write_as(char form, const conformance::group_probe& probe, const store_write& write) {
  if (form == 'g')
    return probe.commit({{{probe.type, write}}})[0];
  std::vector writes{write};
  if (form == 'b')
    writes.push_back({"conflicting", "1", 10, 11});
  return initials(probe.write(writes))[0];
}

/// `is_stored` tells whether any table contains these bytes.
inline void check_erased_ids(const conformance::group_probe& probe,
                             const std::function<bool(const std::string&)>& is_stored) {
  probe.put("earlier-id", "", probe.put("earlier-id", "1", no_row));
  BOOST_TEST(mentions(error_text(probe.transactional().purge_tombstones(probe.type, {})),
                      "call enable_erasure"));
  enable_erasure(probe);
  for (const char form : {'s', 'b', 'g'})
    for (const std::string state : {"", "1", ""}) {
      const auto key = std::string{"private-id-"} + form;
      auto write = probe.change(key, state).row;
      write.wake_at = state.empty() ? no_wake : wake_on_adoption;
      BOOST_TEST(write_as(form, probe, write) == 'd');
      BOOST_TEST(write_as(form, probe, write) == 'd');
      BOOST_CHECK((probe.row(key) == stored_state{state, write.tag}));
      BOOST_TEST(is_stored(key) == !state.empty());
      BOOST_CHECK(probe.store->list_keys(probe.type, std::nullopt, 9).value()
                  == std::vector(state.size(), key));
      BOOST_CHECK(probe.store->load_wakeups(probe.type, {.shards = 1, .limit = 9}).value()
                  == std::vector(state.size(), wakeup{wake_on_adoption, key}));
    }
  auto keyed = probe.change("keyed-id", "");
  keyed.added_receipts["request"] = {"response", conformance::no_expiry};
  probe.apply(keyed);
  probe.other_type().put("other-id", "", no_row);
  BOOST_TEST((is_stored("earlier-id") && !is_stored("keyed-id")));
  BOOST_TEST(purge(probe) == 0U);
  BOOST_TEST((!is_stored("earlier-id") && is_stored("other-id")));
  BOOST_TEST(purge(probe, 2) == 4U);
  keyed.row = probe.change("keyed-id").row;
  BOOST_TEST(probe.commit({{keyed}}) == "c"); // The receipt stays, and so did its tombstone.
  BOOST_CHECK(probe.store->save(probe.type, "keyed-id", "imported"));
  BOOST_TEST(probe.row("keyed-id").state == "imported");
  BOOST_CHECK(probe.other_type().row("absent") == stored_state{});
}

/// No tag from before a deletion works in any stage of a purge, also in the entity's later lives.
inline void check_stale_writers(const conformance::group_probe& probe) {
  enable_erasure(probe);
  std::vector<write_tag> stale;
  for (const int purges : {4, 1, 2, 3}) {
    stale.push_back(probe.row("a").tag);
    stale.push_back(probe.put("a", "1", stale.back()));
    probe.put("a", "", stale.back());
    for (int stage = 0; stage <= purges; ++stage) {
      BOOST_TEST(purge(probe, stage == 0 ? 0 : 1) == (stage == 3 ? 1U : 0U));
      for (const auto tag : stale)
        for (const char form : {'s', 'b', 'g'})
          BOOST_TEST_REQUIRE(write_as(form, probe, {"a", "late", tag, 10}) == 'c');
    }
  }
}

/// One purge between a load and its write causes no conflict, in any stage.
inline void check_current_writers(const conformance::group_probe& probe) {
  enable_erasure(probe);
  for (int stage = 0; stage < 4; ++stage) {
    std::vector<store_write> writes;
    for (const char form : {'s', 'b', 'g'})
      for (const auto* kind : {"absent", "deleted"})
        writes.push_back({form + std::to_string(stage) + kind, "1", no_row, 10});
    for (const auto& write : writes)
      if (write.key.ends_with("deleted"))
        probe.put(write.key, "", probe.row(write.key).tag, 11);
    purge(probe, stage);
    for (auto& write : writes) {
      write.expected_tag = probe.row(write.key).tag;
      BOOST_TEST(probe.entity(write.key).row.tag == write.expected_tag);
      // A host needs the tombstone's own tag to settle a deletion with an unknown outcome.
      BOOST_TEST((write.expected_tag == 11) == (stage < 2 && write.key.ends_with("deleted")));
    }
    purge(probe);
    for (const auto& write : writes)
      BOOST_TEST(write_as(write.key[0], probe, write) == 'd', write.key);
    BOOST_TEST(purge(probe, 3) == 0U);
  }
}

inline void check_purge_pages_and_grace(const conformance::group_probe& probe) {
  std::vector<store_write> writes;
  while (writes.size() < 2200)
    writes.push_back(
        {std::to_string(writes.size()), writes.size() % 2 == 0 ? "" : "1", no_row, 10});
  (void)probe.write(writes);
  enable_erasure(probe);
  for (const bool is_due : {true, false, false})
    BOOST_TEST(
        probe.transactional().purge_tombstones(probe.type, std::chrono::hours{1}).value().has_run
        == is_due);
  enable_erasure(probe);
  BOOST_TEST(purge(probe) == 0U);
  BOOST_TEST(purge(probe) == 1100U);
  BOOST_TEST(probe.store->list_keys(probe.type, std::nullopt, 2200).value().size() == 1100U);
}

inline void check_cancelled_purge(const conformance::group_probe& probe) {
  probe.put("a", "", no_row);
  enable_erasure(probe);
  BOOST_TEST(purge(probe, 2) == 0U);
  auto& store = dynamic_cast<detail::batching_store&>(*probe.store);
  const std::atomic<bool> is_cancelled{true};
  BOOST_TEST(store.purge_until_cancelled(probe.type, {}, is_cancelled).value().deleted == 0U);
  BOOST_TEST(purge(probe) == 1U);
}

inline void check_purged_effects(const conformance::group_probe& probe) {
  enable_erasure(probe);
  for (const std::string key : {"deleted", "live", "recreated"}) {
    auto turn = probe.change_with_effects(key);
    for (int item = 0; key == "deleted" && item < 1100; ++item)
      turn.items[std::to_string(item)] = "private";
    turn.sent.push_back({{probe.type, key}, 0, "waiting"});
    probe.apply(turn);
    probe.mark({{{probe.type, key}, probe.inbox(key).front().id, message_mark::parked}});
    if (key != "live")
      probe.put(key, "", turn.row.tag);
  }
  purge(probe, 2);
  BOOST_TEST(probe.receipt("deleted", "state").value().value == "state");
  probe.apply(probe.change("recreated"));
  const auto result = value_or_throw(probe.transactional().purge_tombstones(probe.type, {}));
  BOOST_TEST(result.kept_messages == 2U);
  BOOST_TEST(result.kept_receipts == 1U);
  for (const std::string key : {"deleted", "live", "recreated"}) {
    probe.mark({{{probe.type, key}}});
    BOOST_TEST(probe.payloads(key) == "state;waiting;");
    BOOST_TEST(probe.entity(key).items.empty() == (key == "deleted"));
    BOOST_TEST(probe.receipt(key, "state").value().value == (key == "deleted" ? "" : "state"));
  }
}

inline void check_lasting_receipts(const conformance::group_probe& probe) {
  constexpr std::int64_t far_future = std::int64_t{1} << 50U;
  enable_erasure(probe);
  for (const std::string key : {"deleted", "live", "named", "recent"}) {
    auto turn = probe.change(key);
    const auto expiry = detail::kept_until_purge + (key == "recent" ? far_future : 1);
    for (int id = 0; id < (key == "deleted" ? 1100 : 1); ++id)
      turn.added_receipts[std::to_string(id)] = {"response", expiry};
    turn.added_receipts["emptied"] = {"", detail::kept_until_purge};
    if (key == "named")
      turn.sent.push_back({{probe.type, "live"}, 0, "waiting"});
    probe.apply(turn);
    if (key != "live")
      probe.put(key, "", turn.row.tag);
  }
  BOOST_TEST(purge(probe, 2) == 0U);
  BOOST_CHECK(probe.transactional().delete_expired_receipts(2000));
  BOOST_TEST(probe.receipt("deleted", "1099").value().value == "response");
  const auto result = value_or_throw(probe.transactional().purge_tombstones(probe.type, {}));
  BOOST_TEST(result.deleted == 1U);
  BOOST_TEST(result.kept_receipts == 3U);
  for (const auto* id : {"0", "1099", "emptied"})
    BOOST_CHECK(!probe.receipt("deleted", id));
  BOOST_TEST(probe.receipt("live", "0").value().value == "response");
  for (const auto* key : {"named", "recent"})
    BOOST_TEST(probe.receipt(key, "0").value().value == "");
}

inline void check_purged_returns(const conformance::group_probe& probe) {
  auto& store = probe.transactional();
  const auto inboxes = dynamic_cast<detail::batching_store&>(store).inboxes();
  const auto payees = probe.other_type();
  enable_erasure(probe);
  std::vector<inbox_query> senders;
  auto refusal = payees.change("payee");
  for (const std::string key : {"deleted", "recreated", "stateless"}) {
    auto turn = probe.change(key);
    turn.sent.push_back({{payees.type, "payee"}, 0, "value"});
    probe.apply(turn);
    probe.put(key, "", turn.row.tag);
    if (key != "stateless")
      BOOST_TEST(error_text(inboxes->add_marker({probe.type, key})) == "");
    senders.push_back({{probe.type, key}});
    refusal.consumed.insert(payees.inbox("payee").back().id);
    refusal.sent.push_back({{probe.type, key}, 0, "returned"});
  }
  BOOST_TEST(purge(probe, 3) == 0U);
  BOOST_TEST(store.purge_tombstones(probe.type, {}).value().kept_messages == 3U);
  probe.apply(probe.change("recreated"));
  refusal.sent.push_back({{probe.type, "deleted"}, 0, "value"});
  payees.apply(refusal);
  purge(probe); // It keeps waiting returns, and their markers.
  auto pages = value_or_throw(store.read_inboxes(senders, {}));
  BOOST_TEST(error_text(detail::park_after_deletions(store, senders, pages)) == "");
  BOOST_TEST(pages[0].messages.at(0).payload == "value");
  for (const auto index : {1U, 2U})
    probe.mark({{senders[index].receiver, pages[index].messages.at(0).id, message_mark::parked}});
  BOOST_TEST(store.purge_tombstones(probe.type, {}).value().discarded_messages == 1U);
  BOOST_TEST(inboxes->read({probe.type}).value().rows.size() == 3U);
  BOOST_TEST(probe.payloads("deleted") == "value;");
  BOOST_TEST(!probe.receipt("deleted", std::string{detail::deletion_marker::receipt_id}));
}

inline void check_marker_limits(const conformance::group_probe& probe) {
  const auto inboxes = dynamic_cast<detail::batching_store&>(*probe.store).inboxes();
  const auto add_marker = [&] {
    BOOST_TEST(error_text(inboxes->add_marker({probe.type, "silent"})) == "");
    return test::value_or_throw(inboxes->list_markers(probe.type, {}));
  };
  BOOST_TEST(add_marker().empty());
  auto backlog = probe.change("busy");
  backlog.sent.assign(detail::deletion_marker::examined_max, {{probe.type, "busy"}, 0, "value"});
  probe.apply(backlog);
  const auto outdated = add_marker();
  add_marker();
  BOOST_TEST(error_text(inboxes->remove_markers(probe.type, outdated)) == "");
  BOOST_TEST(inboxes->list_markers(probe.type, {}).value().size() == 1U);
  enable_erasure(probe);
  purge(probe);
  BOOST_TEST(inboxes->list_markers(probe.type, {}).value().empty());
  // Later checks share the database.
  auto drain = probe.change("busy");
  const auto page =
      test::value_or_throw(inboxes->read({.type = probe.type, .limits = {backlog.sent.size()}}));
  for (const auto& row : page.rows)
    drain.consumed.insert(row.id);
  probe.apply(drain);
}

inline void check_purges(conformance::group_probe probe) {
  for (const auto check : {check_stale_writers, check_current_writers, check_purge_pages_and_grace,
                           check_cancelled_purge, check_purged_effects, check_lasting_receipts,
                           check_purged_returns, check_marker_limits}) {
    probe.type += std::string{"\0\xff", 2};
    check(probe);
  }
}

} // namespace caf_gossip::test
