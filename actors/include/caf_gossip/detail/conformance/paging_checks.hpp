/// The checks of the bounded inbox calls, which their defaults pass too. Internal to
/// store_conformance.hpp.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "caf_gossip/detail/conformance/group_probe.hpp"
#include "caf_gossip/detail/conformance/store_probe.hpp"
#include "caf_gossip/entities/commit_group.hpp"

namespace caf_gossip::conformance {

inline void check_inbox_pages(const group_probe& first, const group_probe& second) {
  first.send("skipped", "a", std::vector<std::string>(20, "x"));
  first.send("sender", "a", {"1", "22", "333"});
  inbox_query query{
      .receiver = {first.type, "a"}, .skipped_senders = {{first.type, "skipped"}}, .rows_max = 4};
  const auto found = second.next_messages(query);
  require(!found.empty() && found.front().payload == "1",
          "pages must continue behind the messages of a skipped sender");
  query.rows_max = 100;
  query.limits = {2, 100};
  auto page = second.page(query);
  require(page.messages.size() == 2 && page.has_more, "a page must keep its limit of messages");
  query.limits = {9, 0};
  page = second.page(query);
  require(page.messages.empty() && page.has_more && page.next_bytes == 1
              && page.next.position < found.front().id.position,
          "a query's own limit of bytes must hold for the first message too");
  query.limits.reset();
  query.after = {INT64_MAX, page.next.history + 1000};
  require(second.page(query).messages.size() == 3, "a cursor of another history must be ignored");
  query = {.receiver = query.receiver, .rows_max = 1, .from_position = found.front().id.position};
  require(second.page(query).messages == std::vector{found.front()},
          "a page must start exactly at from_position");
}

inline void check_message_details(const group_probe& first, const group_probe& second) {
  const row_id receiver{first.type, "a"};
  first.send("sender", "a", {"1", "2"});
  const auto sent = second.page({receiver});
  const auto id = sent.messages.at(0).id;
  first.mark({{receiver, id, message_mark::none, message_failure{1, "failed", 5}}});
  first.mark({{receiver, id, message_mark::none, message_failure{2, "", -7}}});
  first.mark({{receiver, id, message_mark::parked}});
  const auto shown = second.page({.receiver = receiver, .with_parked = true}).messages;
  require(shown.empty() || (shown.size() == 2 && shown[0].mark == message_mark::parked),
          "with_parked must not return a message without the parked message before it");
  if (!sent.has_details)
    return;
  require(!shown.empty() && shown[0].attempts == 2 && shown[0].evidence == -7
              && shown[0].last_error == "failed" && shown[1].attempts == 0,
          "a failure must stay with its message");
  require(shown[1].sent_at > 0 && second.count_page({receiver}).oldest_sent_at == shown[1].sent_at,
          "a count must have the send time of the oldest waiting message");
  first.mark({{receiver}});
  const auto resumed = second.page({receiver}).messages.at(0);
  require(resumed.id == id && resumed.attempts == 0 && resumed.evidence == 0,
          "resuming must reset the attempts");
}

inline void check_count_pages(const group_probe& first, const group_probe& second) {
  count_query query{{first.type, "a"}, 0, 3};
  first.send("sender", "a", std::vector<std::string>(9));
  first.mark({{query.receiver, first.inbox("a").at(4).id, message_mark::parked}});
  inbox_size sum;
  for (int pages = 0; pages < 9; ++pages) {
    const auto page = second.count_page(query);
    sum = {sum.waiting + page.size.waiting, sum.parked + page.size.parked};
    if (!page.resume_after)
      break;
    query.after = *page.resume_after;
  }
  require(sum == inbox_size{8, 1}, "the pages of a count must cover each message once");
}

inline void check_receiver_pages(const group_probe& first, const group_probe& second) {
  auto change = first.change("sender");
  for (std::uint16_t shard = 0; shard < 20; ++shard)
    change.sent.insert(change.sent.end(), 2, {{first.type, std::to_string(shard)}, shard, ""});
  first.apply(change);
  receiver_query query{first.type, 0b10101, std::nullopt, 2};
  std::string listed;
  for (int pages = 0; pages == 0 || (query.after_key && pages < 30); ++pages) {
    const auto page = second.scan_page(query);
    for (const auto& receiver : page.receivers) {
      require(!receiver.is_first_parked
                  && page.floor.position < first.inbox(receiver.key).at(0).id.position,
              "a page must not hide the first message of a receiver");
      listed += receiver.key;
    }
    query.after_key = page.resume_after;
  }
  std::ranges::sort(listed);
  require(listed == "024" && !query.after_key, "a scan must name each receiver of the shards once");
}

inline void check_concurrent_cursor(const group_probe& first, const group_probe& second) {
  constexpr std::size_t senders = 3;
  constexpr std::size_t commits = 15;
  std::atomic<std::size_t> committed = 0;
  std::set<inbox_id> seen;
  inbox_query query{.receiver = {first.type, "a"}, .rows_max = 2};
  const auto read = [&] {
    const auto page = second.page(query);
    for (const auto& message : page.messages)
      seen.insert(message.id);
    query.after = page.next;
  };
  in_parallel(senders + 1, [&](std::size_t task) {
    for (std::size_t round = 0; task < senders && round < commits; ++round, ++committed)
      first.send(std::to_string(task), "a", {"1", "2"});
    for (int round = 0; task == senders && round < 500 && committed < senders * commits; ++round)
      read();
    return 0;
  });
  query.rows_max = 1000;
  read();
  require(seen.size() == 2 * senders * commits,
          "a cursor must not pass a message that commits late");
}

} // namespace caf_gossip::conformance
