/// What the library's stores promise about inboxes beyond the conformance suite.
#pragma once

#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/receipt_hold.hpp"
#include "caf_gossip/entities/work_report.hpp"
#include "caf_gossip/store_conformance.hpp"

namespace caf_gossip::test {

/// `sql` runs a statement on the store's database.
template <class Sql>
void check_bounded_inbox_calls(const conformance::group_probe& probe, const Sql& sql) {
  const row_id receiver{probe.type, "a"};
  probe.send("sender", "a", std::vector<std::string>(2100, "parked"));
  sql("UPDATE caf_gossip_inbox SET mark = 3");
  for (const auto* key : {"a", "b", "c"})
    probe.send("sender", key, {"waiting"});
  inbox_query query{receiver};
  const auto page = probe.page(query);
  BOOST_TEST((page.messages.empty() && page.has_more && page.has_details));
  const auto waiting = probe.next_messages(query).at(0);
  BOOST_TEST(waiting.payload == "waiting");
  BOOST_TEST(probe.page({.receiver = receiver, .with_parked = true}).messages.at(255).payload
             == "");
  const auto count = probe.count_page({receiver, 0, 100});
  BOOST_TEST((count.size == inbox_size{0, 100} && count.resume_after && count.oldest_sent_at == 0));
  const auto foreign = probe.scan_page({probe.type, 2, {}, 2});
  BOOST_TEST((foreign.receivers.empty() && foreign.resume_after));
  for (const auto& found : probe.scan_page({probe.type, 1}).receivers)
    BOOST_TEST(found.is_first_parked == (found.key == "a"));
  const std::string text(message_failure::text_bytes_max - 1, 'x');
  probe.mark({{receiver, waiting.id, message_mark::none, message_failure{1, text + "\xc3\xa4"}}});
  BOOST_TEST(probe.next_messages(query).at(0).last_error == text);
  probe.mark({{receiver, waiting.id, message_mark::parked}, {receiver}});
  BOOST_TEST((probe.count("a") == inbox_size{2100, 1}));
}

/// Sends a traced and an untraced message in one commit.
inline void check_trace_context(const conformance::group_probe& probe, bool is_kept = true) {
  auto change = probe.change_with_effects("traced");
  change.sent.push_back({{probe.type, "traced"}, 0, "payload", "context"});
  probe.apply(change);
  const auto messages = probe.inbox("traced");
  BOOST_TEST(messages.at(0).context == "");
  BOOST_TEST(messages.at(1).context == (is_kept ? "context" : ""));
}

/// What the refusal of a withdrawn call needs.
inline void check_unmarked_and_parked(const conformance::group_probe& probe) {
  const row_id receiver{probe.type, "a"};
  probe.send("sender", "a", {"untouched", "parked", "evidence", "error"});
  const auto messages = probe.inbox("a");
  probe.mark({{receiver, messages.at(1).id, message_mark::parked},
              {receiver, messages.at(2).id, message_mark::none, message_failure{0, "", 1}, true},
              {receiver, messages.at(3).id, message_mark::none, message_failure{0, "down", 0}}});
  const auto parked =
      probe.page({.receiver = receiver, .with_parked_payloads = true}).messages.at(1);
  BOOST_TEST((parked.payload == "parked" && parked.mark == message_mark::parked));
  std::string results;
  for (const auto& message : messages) {
    auto change = probe.change("a");
    change.consumed = change.unmarked = {message.id};
    results += probe.commit({{change}});
  }
  BOOST_TEST(results == "dccc");
  probe.send("sender", "a", {"untouched"});
  auto change = probe.change("a");
  change.unmarked = {probe.inbox("a").back().id};
  change.consumed = {messages[1].id, messages[2].id, messages[3].id, *change.unmarked.begin()};
  probe.apply(change);
  BOOST_TEST((probe.count("a") == inbox_size{}));
}

inline void check_holds_and_reports(const conformance::group_probe& probe) {
  using hold = detail::receipt_hold;
  probe.send("a", "a", {"poison", detail::encode_work_report({})});
  const auto messages = probe.inbox("a");
  for (const auto& message : messages)
    probe.mark({{{probe.type, "a"}, message.id, message_mark::parked}});
  BOOST_TEST((probe.count_page({{probe.type, "a"}}).size == inbox_size{0, 2, 1}));
  const auto position = messages.at(0).id.position;
  const auto now = messages.at(0).sent_at;
  const auto later = hold::by_message(position + 9, now + 24 * hold::recheck_ms);
  auto change = probe.change("b");
  change.added_receipts = {{"held", {"", hold::by_message(position, now)}},
                           {"released", {"", hold::by_message(position + 9, now)}},
                           {"later", {"", later}}};
  probe.apply(change);
  for (const unsigned checked : {1U, 1U, 0U})
    BOOST_TEST(probe.transactional().delete_expired_receipts(1).value() == checked);
  const auto expiry = [&](const char* id) { return probe.receipt("b", id).value().expires_at; };
  BOOST_TEST((expiry("held") > hold::due_at(now)
              && (expiry("held") & hold::position_mask) == (position & hold::position_mask)));
  BOOST_TEST((expiry("released") >= now + hold::grace_ms && expiry("released") < hold::first));
  BOOST_TEST(expiry("later") == later);
}

} // namespace caf_gossip::test
