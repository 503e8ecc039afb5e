/// Translates between the public queries and pages of the feed, and those of its store.
#pragma once

#include <optional>
#include <string>

#include "actors/stores/feed/feed_store.hpp"
#include "caf_gossip/feed.hpp"

namespace caf_gossip::detail {

/// Returns "POSITION-STAMP".
[[nodiscard]] std::string to_cursor_text(feed_cursor cursor);

/// Checks the query, and returns its cursor, if any. Errors: invalid_argument.
[[nodiscard]] expected<std::optional<feed_cursor>> parse_event_query(const event_query& query);

/// Blocks to load the key type. `store` must have a feed. Errors: those of `read_events`.
[[nodiscard]] expected<feed_filter> load_event_filter(entity_store& store,
                                                      const event_query& query);

[[nodiscard]] event_page to_event_page(const feed_page& page);

} // namespace caf_gossip::detail
