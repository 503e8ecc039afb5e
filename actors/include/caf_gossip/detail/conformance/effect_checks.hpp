/// Checks receipts, inboxes and items. Internal to store_conformance.hpp.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "caf_gossip/detail/conformance/group_probe.hpp"
#include "caf_gossip/detail/conformance/store_probe.hpp"
#include "caf_gossip/entities/commit_group.hpp"

namespace caf_gossip::conformance {

inline void check_receipts(const group_probe& first, const group_probe& second) {
  first.apply(first.change_with_effects("a"));
  require(second.commit({{second.change_with_effects("a")}}) == "c" && first.has_effects("a"),
          "adding a receipt that exists must conflict");
  require(!second.receipt("b", "state") && !second.other_type().receipt("a", "state"),
          "a receipt must belong to one entity");
  auto update = first.change("a");
  update.updated_receipts = {{"state", "response"}, {"unknown", "response"}};
  first.apply(update);
  const stored_receipt updated{"response", no_expiry};
  require(second.receipt("a", "state") == updated && !second.receipt("a", "unknown"),
          "an update must change the value of an existing receipt, and nothing else");
  first.apply(first.change("a", ""));
  require(second.receipt("a", "state") == updated, "a receipt must outlive its entity");
}

inline void check_receipt_expiry(const group_probe& first, const group_probe& second) {
  using std::chrono::milliseconds;
  entity_change change;
  // The commit may be slow, and the database's clock may be ahead.
  for (milliseconds term{200};; term *= 2) {
    change = first.change_with_effects(std::to_string(term.count()));
    const auto expiry = std::chrono::system_clock::now().time_since_epoch() + term;
    for (const auto* id : {"x", "y"})
      change.added_receipts[id] = {"response", std::chrono::floor<milliseconds>(expiry).count()};
    if (first.commit({{change}}) == "d")
      break;
    require(term < first.patience, "a receipt that has not expired must be accepted");
  }
  const auto deadline = store_probe::clock::now() + 2 * first.patience;
  const auto& key = change.row.key;
  while (first.receipt(key, "x") || first.receipt(key, "y")) {
    require(store_probe::clock::now() < deadline, "an expired receipt must be deleted");
    const auto deleted = second.retry("delete_expired_receipts", [&] {
      return second.transactional().delete_expired_receipts(1);
    });
    require(deleted <= 1, "delete_expired_receipts must keep its limit");
    std::this_thread::sleep_for(milliseconds{deleted == 0 ? 20 : 0});
  }
  require(first.has_effects(key), "a receipt that has not expired must stay");
  auto duplicate = first.change(key);
  duplicate.added_receipts["x"] = change.added_receipts["x"];
  require(first.commit({{duplicate}}) == "c", "adding an expired receipt must conflict");
}

inline void check_inbox_order(const group_probe& first, const group_probe& second) {
  std::string sent;
  for (int round = 0, number = 99; round < 4; ++round) {
    const auto sender = (round % 2 == 0 ? first : second).other_type();
    auto change = sender.change("sender", round == 3 ? "" : "state");
    for (int count = 0; count < 20; ++count) {
      change.sent.push_back({{first.type, "a"}, 0, std::to_string(number--)});
      sent += change.sent.back().payload + ";";
    }
    sender.apply(change);
    require(second.payloads("a") == sent,
            "an inbox must keep the order of a sender, also of a deleted sender");
    const auto last = second.inbox("a").back();
    require(last.sender == row_id{sender.type, "sender"} && last.id.sender_tag == change.row.tag,
            "a message must name its sender and the sender's write");
  }
  require(second.other_type().inbox("a").empty() && second.entity("a") == stored_entity{},
          "a message must change only its receiver's inbox");
  require(second.payloads("a", {2, 100}) == "99;98;" && second.payloads("a", {9, 6}) == "99;98;97;"
              && second.payloads("a", {9, 5}) == "99;98;" && second.payloads("a", {0, 9}).empty(),
          "load_inboxes must keep its limits");
  require(second.payloads("a", {9, 1}) == "99;", "the first message must be loaded at any size");
}

inline void check_consumption(const group_probe& first, const group_probe& second) {
  auto sending = first.change("sender");
  for (const auto* payload : {"1", "2", "3"})
    sending.sent.push_back({{first.type, "a"}, 0, payload});
  first.apply(sending);
  require(second.payloads("a") == "1;2;3;", "sent messages must be in the inbox");
  const auto id = second.inbox("a")[1].id;
  const auto consume = [&](const std::string& key, inbox_id message) {
    auto change = second.change(key, "");
    change.consumed.insert(message);
    return second.commit({{change}});
  };
  require(consume("b", id) == "c", "consuming another entity's message must conflict");
  require(consume("a", {id.position, fresh_tag()}) == "c",
          "consuming a message with another sender's tag must conflict");
  require(consume("a", id) == "d" && first.payloads("a") == "1;3;",
          "only the consumed message must leave the inbox, also if the receiver is deleted");
  require(consume("a", id) == "c", "consuming a message again must conflict");
}

inline void check_skipped_senders(const group_probe& first, const group_probe& second) {
  std::vector<row_id> senders;
  for (auto change : {first.change("x"), first.other_type().change("x"), first.change("y")}) {
    change.sent.assign(2, {{first.type, "a"}, 0, "1"});
    first.apply(change);
    senders.push_back({change.type, change.row.key});
  }
  const auto inbox = second.inbox("a", {3, 3}, {senders[0]});
  require(inbox.size() == 3 && inbox[0].sender == senders[1] && inbox[2].sender == senders[2]
              && second.inbox("a", {}, senders).empty(),
          "exactly the skipped senders must be left out, and must not count for the limits");
}

inline void check_marks(const group_probe& first, const group_probe& second) {
  const row_id receiver{first.type, "a"};
  auto sending = first.change("sender");
  sending.sent = {{receiver, 0, "1"}, {receiver, 0, "2"}, {receiver, 0, "3"}};
  first.apply(sending);
  auto sent = second.inbox("a");
  require(sent.size() == 3 && sent[0].mark == message_mark::none,
          "a new message must have no mark");
  first.mark({{{first.type, "b"}, sent[0].id, message_mark::parked},
              {receiver, inbox_id{sent[1].id.position, fresh_tag()}, message_mark::parked}});
  require(second.inbox("a") == sent, "a mark must match the receiver and the sender's tag");
  sent[1].mark = message_mark::suspected;
  sent[2].mark = message_mark::isolated;
  first.mark({{receiver, sent[0].id, message_mark::parked},
              {receiver, sent[1].id, sent[1].mark},
              {receiver, sent[2].id, sent[2].mark}});
  require(second.inbox("a", {2, 2}) == std::vector{sent[1], sent[2]},
          "load_inboxes must return the marks, and no parked message");
  require(second.count("a") == inbox_size{2, 1}, "parked messages must be counted apart");
  first.mark({{receiver, std::nullopt, message_mark::none}});
  require(second.inbox("a") == sent, "a change without an id must select the parked messages");
  for (const auto& message : sent)
    first.mark({{receiver, message.id, message_mark::parked}});
  require(second.receivers({first.type, 1}).size() == 1,
          "a receiver with only parked messages must be listed");
}

inline void check_concurrent_marks(const group_probe& first, const group_probe& second) {
  for (int round = 0; round < 20; ++round) {
    const row_id receiver{first.type, std::to_string(round)};
    first.apply(first.change_with_effects(receiver.key));
    const auto id = first.inbox(receiver.key).at(0).id;
    auto change = first.change(receiver.key);
    change.consumed.insert(id);
    const auto results = in_parallel(2, [&](std::size_t task) {
      if (task == 0)
        return first.commit({{change}});
      for (const auto mark :
           {message_mark::suspected, message_mark::isolated, message_mark::parked})
        second.mark({{receiver, id, mark}});
      return std::string{};
    });
    require(results[0] == "d" && second.count(receiver.key) == inbox_size{},
            "a mark must neither prevent nor undo the consumption of its message");
  }
}

inline void check_receiver_listing(const group_probe& first, const group_probe& second) {
  auto change = first.change("sender");
  receiver_query query{first.type, {}, std::nullopt, 3};
  std::vector<std::string> selected;
  for (std::size_t index = 0; index < 16; ++index) {
    const std::string key(index, 'k');
    const auto shard = static_cast<std::uint16_t>(4095 - index * 273);
    change.sent.insert(change.sent.end(), 2, {{first.type, key}, shard, ""});
    query.shards[shard] = index % 3 != 1;
    if (query.shards[shard])
      selected.push_back(key);
  }
  first.apply(change);
  std::vector<std::string> listed;
  for (std::vector<std::string> page; listed.size() <= selected.size();
       query.after_key = page.back()) {
    page = second.receivers(query);
    require(page.size() <= query.limit, "list_receivers must keep its limit");
    listed.insert(listed.end(), page.begin(), page.end());
    if (page.size() < query.limit)
      break;
  }
  std::sort(listed.begin(), listed.end());
  require(listed == selected, "the pages must name each receiver of the shards once");
  auto consuming = first.change("k");
  for (const auto& message : first.inbox("k"))
    consuming.consumed.insert(message.id);
  first.apply(consuming);
  require(second.receivers({first.type, query.shards.set(), std::nullopt, SIZE_MAX}).size() == 15,
          "an entity with an empty inbox must not be listed");
}

inline void check_items(const group_probe& first, const group_probe& second) {
  using item_map = std::map<std::string, std::string>;
  first.apply(first.change_with_effects("b"));
  first.apply(first.other_type().change_with_effects("a"));
  const auto items_after = [&](const decltype(entity_change::items)& items, bool clears) {
    auto change = first.change("a");
    change.items = items;
    change.clears_items = clears;
    first.apply(change);
    return second.entity("a").items;
  };
  require(items_after({{"x", "1"}, {"y", "2"}, {"z", "3"}}, false).size() == 3
              && items_after({{"w", std::nullopt}, {"x", std::nullopt}, {"y", ""}}, false)
                     == item_map{{"y", ""}, {"z", "3"}},
          "a write must set and erase the named items, and keep the others");
  require(items_after({{"x", "4"}, {"z", "5"}}, true) == item_map{{"x", "4"}, {"z", "5"}},
          "clearing must erase the earlier items, and keep those of its own write");
  first.apply(first.change("a", ""));
  require(items_after({}, false).empty(), "deleting an entity must erase its items");
  require(second.has_effects("b") && second.other_type().has_effects("a"),
          "an item must belong to one entity");
}

inline void check_item_snapshots(const group_probe& first, const group_probe& second) {
  in_parallel(2, [&](std::size_t role) {
    for (int round = 0; round < (role == 0 ? 40 : 120); ++round)
      if (role == 0) {
        auto change = first.change("a", std::to_string(round));
        change.items["copy"] = change.row.state;
        first.apply(change);
      } else {
        auto loaded = second.entity("a");
        require(loaded.items["copy"] == loaded.row.state,
                "a row and its items must come from one snapshot");
      }
    return true;
  });
}

inline void check_binary_effects(const group_probe& first, const group_probe& second) {
  std::string incompressible;
  for (auto bits = fresh_tag(); incompressible.size() < 10'000;
       bits = bits * 6364136223846793005U + 1)
    incompressible += static_cast<char>(bits >> 56U);
  const std::vector<std::string> names{"", std::string(1, '\0'), "'\\\xff", incompressible + "a",
                                       incompressible + "b"};
  for (const auto& key : names) {
    auto change = first.change(key);
    stored_entity written{{change.row.state, change.row.tag}};
    std::string sent;
    for (const auto& name : names) {
      change.added_receipts[name] = {name, no_expiry};
      change.items[name] = written.items[name] = name;
      change.sent.push_back({{first.type, key}, 0, name});
      sent += name + ";";
    }
    first.apply(change);
    require(second.entity(key) == written && second.payloads(key) == sent
                && second.inbox(key).front().sender.key == key,
            "items and messages must keep all bytes");
    for (const auto& name : names)
      require(second.receipt(key, name) == change.added_receipts[name],
              "receipts must keep all bytes");
  }
}

} // namespace caf_gossip::conformance
