/// The checks, for both stores, of what a purge keeps and reports.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/stores/renamed_types.hpp"
#include "caf_gossip/entities/call_queue_key.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/request_format.hpp"
#include "caf_gossip/entities/stored_call.hpp"
#include "caf_gossip/entities/work_report.hpp"
#include "caf_gossip/erasure.hpp"
#include "tests/support/erasure_checks.hpp"
#include "tests/support/feed_probe.hpp"

namespace caf_gossip::test {

/// Returns what the last of these purges reports.
inline std::string remains(const conformance::group_probe& probe, int times = 1) {
  purge(probe, times - 1);
  const auto report = value_or_throw(purge_deleted(probe.transactional(), probe.type, {}));
  BOOST_TEST_REQUIRE(report.has_run);
  std::string text;
  for (const auto& remnant : report.remains)
    text += std::to_string(remnant.count) + ' ' + remnant.kind
            + (remnant.type == probe.type ? "" : " elsewhere") + ';';
  return text;
}

inline void delete_row(const conformance::group_probe& probe, const std::string& key) {
  probe.apply(probe.change(key, ""));
}

inline void consume_inbox(const conformance::group_probe& probe, const std::string& key) {
  auto turn = probe.change(key, probe.row(key).state);
  for (const auto& message : probe.inbox(key))
    turn.consumed.insert(message.id);
  probe.apply(turn);
}

inline std::string record_with_token(const row_id& caller, const std::string& state = "state") {
  record_header header;
  header.calls.add_token({.kind = detail::caller_kind::durable, .entity = caller}, 1);
  return encode_record(header, state);
}

inline void check_message_remnants(const conformance::group_probe& probe) {
  const auto others = probe.other_type();
  auto farewell = probe.change("sender", "");
  farewell.sent.push_back({{others.type, "receiver"}, 0, "value"});
  probe.apply(farewell);
  auto turn = others.change("other");
  turn.sent.push_back({{probe.type, "receiver"}, 0, "value"});
  turn.sent.push_back({{probe.type, "new"}, 0, "value"});
  turn.sent.push_back({{others.type, detail::call_queue_key()},
                       0,
                       detail::encode_stored_call({probe.type, "callee", "id", 0, ""})});
  others.apply(turn);
  for (const auto* key : {"receiver", "callee", "unnamed"})
    delete_row(probe, key);
  const std::string rows = "1 sent_message elsewhere;1 received_message;1 incoming_call elsewhere;";
  BOOST_TEST(remains(probe) == "4 tombstone;" + rows);
  BOOST_TEST(remains(probe, 3) == "3 tombstone;" + rows);
  consume_inbox(others, "receiver");
  consume_inbox(others, detail::call_queue_key());
  BOOST_TEST(remains(probe) == "1 tombstone;1 received_message;");
  consume_inbox(probe, "receiver");
  BOOST_TEST(remains(probe, 3) == "");
}

/// The holders lie on several pages, among records that end a page by their size.
inline void check_token_remnants(const conformance::group_probe& probe) {
  const auto desks = probe.other_type();
  const auto former = probe.type + "-0";
  auto& store = *probe.store;
  BOOST_REQUIRE(store.record_key_type(detail::original_name_row(probe.type), former));
  BOOST_REQUIRE(store.record_key_type(former, std::string{detail::renamed_prefix} + former + '1'));
  BOOST_REQUIRE(
      store.record_key_type(former + '1', std::string{detail::renamed_prefix} + probe.type));
  std::vector<store_write> writes;
  for (const auto& type : {probe.type, former, former + '1', desks.type})
    for (std::size_t index = 0; index < 600; ++index)
      writes.push_back(
          {std::to_string(writes.size()),
           record_with_token({type, type == desks.type ? "unnamed" : "caller"},
                             std::string(index % 300 == 0 ? 1U << 20U : index % 2, 's')),
           no_row, 10});
  record_header header;
  header.unfinished = detail::encode_work_mark(detail::work_mark::of(
      {{desks.type, "queue"}, 0, detail::encode_stored_call({probe.type, "callee", "id", 0, ""})}));
  writes.push_back({"marked", encode_record(header, "state"), no_row, 10, 0, wake_on_adoption});
  (void)desks.write(writes);
  for (const auto* key : {"caller", "callee", "unnamed"})
    delete_row(probe, key);
  BOOST_TEST(remains(probe, 4)
             == "2 tombstone;1800 reply_token elsewhere;1 incoming_call elsewhere;");
  BOOST_TEST(probe.transactional().purge_tombstones(probe.type, {}).value().kept_messages == 1801U);
  for (auto& write : writes)
    write = {write.key, "", 10, 11};
  (void)desks.write(writes);
  BOOST_TEST(remains(probe) == "");
}

inline void check_receipt_remnants(const conformance::group_probe& probe) {
  auto keyed = probe.change("a", "");
  keyed.added_receipts["request"] = {"response", conformance::no_expiry};
  probe.apply(keyed);
  for (const int purges : {3, 3})
    BOOST_TEST(remains(probe, purges) == "1 tombstone;1 receipt;");
}

inline void check_events_without_deletion(const conformance::group_probe& probe) {
  const feed_probe feed{probe.store};
  const auto add = [&](const std::string& key, const std::string& names) {
    auto turn = probe.change(key);
    turn.sent = feed.change({probe.type, "source"}, names).sent;
    probe.apply(turn);
    value_or_throw(feed.feed.number());
  };
  add("deleted", std::string(1100, 'a'));
  add("live", "l");
  add("deleted", "b");
  const auto head = feed.status().head.position;
  BOOST_REQUIRE(feed.followers.add({"lagging", probe.type, {probe.type, "follower"}}, head - 1));
  delete_row(probe, "deleted");
  delete_row(probe, "follower");
  BOOST_TEST(remains(probe) == "2 tombstone;1 follower;");
  // The other entities of the type have a state, but that proves no deletion.
  BOOST_TEST(remains(probe, 3) == "2 tombstone;1101 stateless_event;1 follower;");
  BOOST_TEST(feed.pages({probe.type, "deleted"}).size() == 1101U);
  add("deleted", "X");
  delete_row(probe, "deleted");
  BOOST_TEST(remains(probe, 3) == "2 tombstone;1 unread_deletion;1102 stateless_event;1 follower;");
  BOOST_REQUIRE(feed.followers.drop("lagging"));
  BOOST_TEST(remains(probe) == "1 tombstone;1 follower;");
  BOOST_CHECK(feed.pages({probe.type}) == std::string(1100, '-') + "l--");
}

/// An entity whose type has no state looks deleted all its life.
inline void check_events_without_state(const conformance::group_probe& probe) {
  const feed_probe feed{probe.store};
  auto turn = probe.change("emitter", "");
  turn.sent = feed.change({probe.type, "source"}, "e").sent;
  probe.apply(turn);
  BOOST_TEST(remains(probe, 4) == "1 tombstone;1 stateless_event;");
  const auto result = value_or_throw(probe.transactional().purge_tombstones(probe.type, {}));
  BOOST_TEST((result.erased_events == 0 && result.unread_deletions == 0));
}

/// The entity calls the service, and quits.
inline void add_open_call(const conformance::group_probe& probe, const std::string& service,
                          const std::string& key) {
  auto turn = probe.change(key, "");
  turn.sent.push_back({{service, detail::call_queue_key()}, 0, detail::encode_request({})});
  probe.apply(turn);
}

inline void check_call_of_successor(const conformance::group_probe& probe) {
  const auto inboxes = dynamic_cast<detail::batching_store&>(*probe.store).inboxes();
  auto service = probe;
  service.type.insert(0, detail::service_type_prefix);
  add_open_call(probe, service.type, "anna");
  BOOST_REQUIRE(inboxes->add_marker({probe.type, "anna"}));
  const auto deleted_at = inboxes->list_markers(probe.type, {}).value().at(0).deleted_at();
  for (auto store_time = deleted_at; store_time <= deleted_at;) {
    const auto earlier_call = inboxes->read({service.type}).value().rows.at(0);
    store_time = earlier_call.sent_at + earlier_call.age_ms.value();
  }
  add_open_call(probe, service.type, "anna");
  const auto later_call = service.inbox(detail::call_queue_key()).at(1).id;
  purge(probe, 3);
  BOOST_TEST(remains(probe) == "1 tombstone;1 receipt;1 open_call elsewhere;"); // the marker
  const auto calls = service.inbox(detail::call_queue_key());
  BOOST_TEST((calls.size() == 1 && calls[0].id == later_call));
}

inline void check_withdrawn_calls(const conformance::group_probe& probe) {
  const auto inboxes = dynamic_cast<detail::batching_store&>(*probe.store).inboxes();
  auto service = probe;
  service.type.insert(0, detail::service_type_prefix);
  for (const std::string key : {"deleted", "deleted", "recreated", "quit"})
    add_open_call(probe, service.type, key);
  for (const std::string key : {"deleted", "recreated"})
    BOOST_REQUIRE(inboxes->add_marker({probe.type, key}));
  BOOST_TEST(remains(probe) == "3 tombstone;4 open_call elsewhere;");
  probe.apply(probe.change("recreated"));
  const auto report = value_or_throw(purge_deleted(probe.transactional(), probe.type, {}));
  BOOST_TEST((report.withdrawn_calls == 2 && report.discarded_messages == 2));
  BOOST_TEST(remains(probe) == "1 tombstone;1 open_call elsewhere;");
  const auto calls = service.inbox(detail::call_queue_key());
  BOOST_TEST_REQUIRE(calls.size() == 2U);
  BOOST_TEST((calls[0].sender.key == "recreated" && calls[1].sender.key == "quit"));
}

/// No host runs the service, so nothing else consumes the withdrawals.
inline void check_withdrawal_rows(const conformance::group_probe& probe) {
  const auto inboxes = dynamic_cast<detail::batching_store&>(*probe.store).inboxes();
  auto service = probe;
  service.type.insert(0, detail::service_type_prefix);
  for (const std::string key : {"deleted", "recreated"}) {
    auto turn = probe.change(key, "");
    for (const auto& payload : {detail::encode_request({}), detail::encode_withdrawal(0)})
      turn.sent.push_back({{service.type, detail::call_queue_key()}, 0, payload});
    probe.apply(turn);
    BOOST_REQUIRE(inboxes->add_marker({probe.type, key}));
  }
  probe.apply(probe.change("recreated"));
  purge(probe, 1);
  const auto report = value_or_throw(purge_deleted(probe.transactional(), probe.type, {}));
  BOOST_TEST((report.withdrawn_calls == 1 && report.discarded_messages == 1));
  BOOST_TEST(remains(probe) == "");
  const auto rows = service.inbox(detail::call_queue_key());
  BOOST_TEST_REQUIRE(rows.size() == 2U);
  BOOST_TEST((rows[0].sender.key == "recreated" && rows[1].sender.key == "recreated"));
}

inline void check_remnants(conformance::group_probe probe) {
  BOOST_REQUIRE(probe.transactional().prepare_groups());
  for (const auto check : {check_message_remnants, check_token_remnants, check_receipt_remnants,
                           check_events_without_deletion, check_events_without_state,
                           check_withdrawn_calls, check_withdrawal_rows, check_call_of_successor}) {
    probe.type += 's';
    enable_erasure(probe);
    check(probe);
  }
}

inline void check_rows_without_tombstone(const conformance::group_probe& probe,
                                         const std::function<void()>& remove_tombstones) {
  const feed_probe feed{probe.store};
  feed.add({probe.type, "deleted"}, "a");
  feed.add({probe.type, "live"}, "l");
  probe.other_type().put("desk", record_with_token({probe.type, "deleted"}), no_row);
  enable_erasure(probe);
  delete_row(probe, "deleted");
  remove_tombstones();
  BOOST_TEST(remains(probe) == "1 reply_token elsewhere;1 stateless_event;");
  BOOST_TEST(feed.pages() == "al");
}

} // namespace caf_gossip::test
