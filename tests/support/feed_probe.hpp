/// Writes and reads the event feed of a store, as hosts would.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "actors/entities/feed/follower_delivery.hpp"
#include "actors/stores/feed/feed_store.hpp"
#include "actors/stores/feed/follower_table.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"
#include "tests/support/conditional_stores.hpp"

namespace caf_gossip::test {

/// Each event is named by one letter. 'X' is a deletion, and '-' stands for an erased event.
struct feed_probe {
  std::shared_ptr<conditional_store> store;
  /// Returns the first value of the result.
  std::function<std::string(const std::string&)> sql{};
  detail::feed_store feed = value_or_throw(detail::feed_store::of(store.get()));
  detail::follower_table followers{feed};

  [[nodiscard]] transactional_store& transactional() const {
    return dynamic_cast<transactional_store&>(*store);
  }

  [[nodiscard]] entity_change change(const row_id& source, const std::string& names,
                                     std::size_t value_bytes = 3) const {
    const auto tag = load_row(*store, source.key, source.type).tag;
    entity_change result{source.type,
                         {source.key, "state", tag, tag % (1U << 20U) + first_write_tag + 1}};
    for (const char& name : names) {
      result.sent.push_back(detail::encode_event(
          {name == 'X', {&name, 1}, source.key, "[1]", std::string(value_bytes, '\0')}));
      result.sent.back().context = "trace";
    }
    return result;
  }

  void commit(const commit_group& group) const {
    if (const auto result = commit_once(*store, group); result.status != write_status::done)
      throw std::runtime_error{"not committed: " + result.reason};
  }

  /// Commits and numbers one batch.
  void add(const row_id& source, const std::string& names, std::size_t value_bytes = 3) const {
    commit({change(source, names, value_bytes)});
    value_or_throw(feed.number());
  }

  /// Returns the number of copies.
  std::size_t deliver(const detail::feed_follower& follower,
                      std::size_t inbox_max = 100'000) const {
    return value_or_throw(deliver_events(feed, follower, inbox_max)).events;
  }

  template <class Rows>
  [[nodiscard]] static std::string names_of(const Rows& rows) {
    std::string names;
    for (const auto& row : rows)
      names += row.payload.empty() ? "-" : detail::decode_event(row.payload).value().name;
    return names;
  }

  /// Reads to the head, and puts a space between the pages that have events.
  [[nodiscard]] std::string pages(const detail::feed_filter& filter = {},
                                  std::size_t limit = 99'999,
                                  std::optional<detail::feed_cursor> after = {}) const {
    for (std::string names;;) {
      const auto page = value_or_throw(feed.read(after, filter, limit));
      names += (names.empty() || page.events.empty() ? "" : " ") + names_of(page.events);
      if (!page.has_more)
        return names;
      after = page.next;
    }
  }

  [[nodiscard]] detail::feed_status status() const { return value_or_throw(feed.status()); }

  [[nodiscard]] std::vector<inbox_message> inbox(const row_id& receiver) const {
    const inbox_query query{.receiver = receiver, .rows_max = 99'999};
    return value_or_throw(transactional().read_inboxes({&query, 1}, {99'999, 1U << 30U}))
        .at(0)
        .messages;
  }
};

} // namespace caf_gossip::test
