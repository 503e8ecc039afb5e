/// The calls that the checks of a `transactional_store` share. Internal to store_conformance.hpp.
#pragma once

#include <chrono>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/detail/conformance/store_probe.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/store_records.hpp"
#include "caf_gossip/transactional_store.hpp"

namespace caf_gossip::conformance {

inline constexpr std::int64_t no_expiry = std::numeric_limits<std::int64_t>::max();

struct group_probe : store_probe {
  [[nodiscard]] transactional_store& transactional() const {
    return dynamic_cast<transactional_store&>(*store);
  }

  /// The same store with a second entity type.
  [[nodiscard]] group_probe other_type() const { return {{store, type + "other", patience}}; }

  /// Returns the initials of the results: 'd' for done, 'c' for conflict, 'r' for refused.
  [[nodiscard]] std::string commit(const std::vector<commit_group>& groups) const {
    const auto call = [&](const auto& pending) { return transactional().commit(pending); };
    std::string initials;
    for (const auto& result : settle("commit", groups, call))
      initials += "dcr"[static_cast<int>(result.status)];
    return initials;
  }

  /// Commits a change whose conditions hold.
  void apply(const entity_change& valid) const {
    require(commit({{valid}}) == "d", "a group whose conditions hold must be done");
  }

  void mark(const std::vector<mark_change>& changes) const {
    complete("mark_messages", [&] { return transactional().mark_messages(changes); });
  }

  /// Returns a write that expects the row's present tag.
  [[nodiscard]] entity_change change(const std::string& key,
                                     const std::string& state = "state") const {
    return {type, {key, state, entity(key).row.tag, fresh_tag()}};
  }

  /// The same with a receipt, an item and a message to itself, all of which are named `state`.
  [[nodiscard]] entity_change change_with_effects(const std::string& key,
                                                  const std::string& state = "state") const {
    auto result = change(key, state);
    result.added_receipts[state] = {state, no_expiry};
    result.items[state] = state;
    result.sent.push_back({{type, key}, 0, state});
    return result;
  }

  void send(const std::string& sender, const std::string& receiver,
            const std::vector<std::string>& contents) const {
    auto sending = change(sender);
    for (const auto& payload : contents)
      sending.sent.push_back({{type, receiver}, 0, payload});
    apply(sending);
  }

  /// Whether the entity has exactly the results of one `change_with_effects`.
  [[nodiscard]] bool has_effects(const std::string& key, const std::string& state = "state") const {
    const auto loaded = entity(key);
    return loaded == stored_entity{{state, loaded.row.tag}, {{state, state}}}
           && receipt(key, state) == stored_receipt{state, no_expiry}
           && payloads(key) == state + ";";
  }

  [[nodiscard]] bool is_untouched(const std::string& key) const {
    return entity(key) == stored_entity{} && !receipt(key, "state") && inbox(key).empty();
  }

  // Each read asks for another key first, which checks the order of the results.

  [[nodiscard]] stored_entity entity(const std::string& key) const {
    const std::vector<row_id> ids{{type, "absent"}, {type, key}};
    auto loaded = retry("load_entities", [&] { return transactional().load_entities(ids); });
    if (!loaded.empty() && detail::is_epoch_tag(loaded.front().row.tag)) // After a purge.
      loaded.front().row.tag = no_row;
    return second_of(std::move(loaded));
  }

  [[nodiscard]] std::optional<stored_receipt> receipt(const std::string& key,
                                                      const std::string& id) const {
    const std::vector<receipt_key> keys{{{type, "absent"}, id}, {{type, key}, id}};
    return second_of(retry("load_receipts", [&] { return transactional().load_receipts(keys); }));
  }

  [[nodiscard]] std::vector<inbox_message> inbox(const std::string& key,
                                                 inbox_limits limits = {SIZE_MAX, SIZE_MAX},
                                                 const std::vector<row_id>& skipped = {}) const {
    const std::vector<inbox_query> queries{{{type, "absent"}, {{type, "sender"}}},
                                           {{type, key}, skipped}};
    return second_of(
        retry("load_inboxes", [&] { return transactional().load_inboxes(queries, limits); }));
  }

  [[nodiscard]] inbox_size count(const std::string& key) const {
    const std::vector<row_id> ids{{type, "absent"}, {type, key}};
    return second_of(retry("count_messages", [&] { return transactional().count_messages(ids); }));
  }

  [[nodiscard]] std::vector<std::string> receivers(const receiver_query& query) const {
    std::vector queries{query, query};
    queries.front().type += "absent";
    return second_of(
        retry("list_receivers", [&] { return transactional().list_receivers(queries); }));
  }

  [[nodiscard]] inbox_page page(const inbox_query& query) const {
    const std::vector<inbox_query> queries{{{type, "absent"}}, query};
    return retry("read_inboxes", [&] { return transactional().read_inboxes(queries, {}); }).at(1);
  }

  /// Moves the query's cursor over empty pages, and returns the first page with messages.
  [[nodiscard]] std::vector<inbox_message> next_messages(inbox_query& query) const {
    for (const auto end = std::chrono::steady_clock::now() + patience;;) {
      auto found = page(query);
      if (!found.messages.empty() || !found.has_more)
        return std::move(found.messages);
      require(found.next.position > query.after.position || std::chrono::steady_clock::now() < end,
              "a cursor must advance");
      query.after = found.next;
    }
  }

  [[nodiscard]] inbox_count count_page(const count_query& query) const {
    const std::vector<count_query> queries{{{type, "absent"}}, query};
    return retry("count_inboxes", [&] { return transactional().count_inboxes(queries); }).at(1);
  }

  [[nodiscard]] receiver_page scan_page(const receiver_query& query) const {
    const std::vector<receiver_query> queries{{type + "absent", query.shards}, query};
    return retry("scan_receivers", [&] { return transactional().scan_receivers(queries); }).at(1);
  }

  /// Each payload is followed by a semicolon.
  [[nodiscard]] std::string payloads(const std::string& key,
                                     inbox_limits limits = {SIZE_MAX, SIZE_MAX}) const {
    std::string joined;
    for (const auto& message : inbox(key, limits))
      joined += message.payload + ";";
    return joined;
  }

private:
  template <class Value>
  static Value second_of(std::vector<Value> values) {
    require(values.size() == 2 && values.front() == Value{},
            "a read must return one result for each key, and an empty result for an absent key");
    return std::move(values.back());
  }
};

} // namespace caf_gossip::conformance
