#include "actors/entities/feed/event_pages.hpp"

#include <charconv>
#include <utility>

#include "actors/entities/ids/id_text.hpp"
#include "actors/entities/serialization/reminder_codec.hpp"
#include "actors/stores/renamed_types.hpp"
#include "actors/stores/store_backend.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"

namespace caf_gossip {

std::string detail::to_cursor_text(feed_cursor cursor) {
  return std::to_string(cursor.position) + '-' + std::to_string(cursor.stamp);
}

expected<std::optional<detail::feed_cursor>> detail::parse_event_query(const event_query& query) {
  if (query.page_size < 1 || query.page_size > event_query::page_size_max)
    return fail(errc::invalid_argument,
                "the page size must be 1 to " + std::to_string(event_query::page_size_max));
  if (query.id.text && query.type.empty())
    return fail(errc::invalid_argument, "a query for one entity's events also needs its type");
  if (query.after.empty())
    return std::nullopt;
  feed_cursor cursor;
  const auto* const end = query.after.data() + query.after.size();
  if (const auto* dash = std::from_chars(query.after.data(), end, cursor.position).ptr; dash != end)
    std::from_chars(dash + 1, end, cursor.stamp);
  if (cursor.position < 0 || cursor.stamp < 0 || to_cursor_text(cursor) != query.after)
    return fail(errc::invalid_argument,
                "invalid cursor " + in_quotes(query.after)
                    + "; expected the `cursor` of an event, the `next` of a page, or an empty one");
  return cursor;
}

expected<detail::feed_filter> detail::load_event_filter(entity_store& store,
                                                        const event_query& query) {
  if (query.type.empty())
    return feed_filter{};
  const auto loaded = store_traits::of(&store).conditional->load_key_type(query.type);
  return loaded.and_then([&](const std::optional<std::string>& key_type) -> expected<feed_filter> {
    if (!key_type)
      return fail(errc::actor_not_found, "the database has no entity type " + in_quotes(query.type)
                                             + "; check the name, or start one of its hosts");
    if (key_type->starts_with(renamed_prefix))
      return fail(errc::invalid_argument,
                  "the entity type " + in_quotes(query.type) + " was " + printable(*key_type));
    if (!query.id.text)
      return feed_filter{query.type};
    return parse_entity_id(*key_type, *query.id.text).map([&](std::string key) {
      return feed_filter{query.type, std::move(key)};
    });
  });
}

event_page detail::to_event_page(const feed_page& page) {
  event_page result{{}, to_cursor_text(page.next), page.has_more};
  result.events.reserve(page.events.size());
  for (const auto& row : page.events) {
    const auto fields = decode_event(row.payload).value_or(event_payload{});
    result.events.push_back({row.cursor.position, to_cursor_text(row.cursor), row.time_ms,
                             row.source.type, std::string{fields.id}, std::string{fields.name},
                             std::string{fields.json}, std::string{fields.values},
                             fields.is_deletion, row.payload.empty()});
  }
  return result;
}

expected<event_page> read_events(const std::shared_ptr<entity_store>& store,
                                 const event_query& query) {
  const auto feed = detail::feed_store::of(store.get());
  const auto after = feed.and_then([&](const auto&) { return detail::parse_event_query(query); });
  return after.and_then([&](const auto&) { return detail::load_event_filter(*store, query); })
      .and_then([&](const auto& filter) { return feed->read(*after, filter, query.page_size); })
      .map(detail::to_event_page);
}

expected<std::string> feed_head(const std::shared_ptr<entity_store>& store) {
  return detail::feed_store::of(store.get())
      .and_then([](const detail::feed_store& feed) { return feed.tail({}, 0); })
      .map([](const detail::feed_page& page) { return detail::to_cursor_text(page.next); });
}

expected<caf::message> event_values(caf::actor_system& sys, const feed_event& event) {
  const auto values = event.is_erased ? fail(errc::invalid_argument, "a purge has erased it")
                                      : load_stored_values(sys, event.bytes, 0);
  return values.map_error([&](const error& failure) {
    return error{failure.code,
                 "cannot read event " + std::to_string(event.position) + ": " + failure.text};
  });
}

} // namespace caf_gossip
