#include "actors/entities/inbox/open_contexts.hpp"

#include <cstdint>
#include <limits>
#include <set>

#include "actors/entities/ids/id_text.hpp"
#include "actors/stores/monitored_call.hpp"
#include "actors/stores/stored_tokens.hpp"
#include "caf_gossip/entities/byte_codec.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/request_format.hpp"

namespace caf_gossip::detail {

std::string context_cursor::encode() const {
  std::string bytes;
  append_text(bytes, type);
  append_number(bytes, is_in_tokens);
  if (after) {
    append_text(bytes, after->key);
    append_number(bytes, after->position);
  }
  return key_to_hex(bytes);
}

std::optional<context_cursor> context_cursor::decode(std::string_view text) {
  const auto bytes = key_from_hex(text).value_or("");
  byte_reader reader{bytes};
  context_cursor cursor{std::string{reader.text()}, reader.number<std::uint8_t>() != 0};
  if (!reader.is_complete())
    cursor.after = inbox_position{std::string{reader.text()}, reader.number<std::int64_t>()};
  return reader.is_complete() ? std::optional{std::move(cursor)} : std::nullopt;
}

expected<context_page> open_contexts::read(const context_cursor& cursor) && {
  const auto done = cursor.type.empty()   ? continue_after("")
                    : cursor.is_in_tokens ? read_tokens(cursor)
                                          : read_requests(cursor);
  return done.map([this] { return std::move(page_); });
}

expected<void> open_contexts::read_requests(const context_cursor& cursor) {
  return inboxes_.read({cursor.type, cursor.after}).map([&](const inbox_rows& found) {
    for (const auto& row : found.rows)
      if (const auto request = decode_request(row.payload);
          request && row.sender.type == caller_type_)
        page_.contexts.emplace_back(request->context);
    page_.next = context_cursor{cursor.type, !found.next, found.next};
  });
}

expected<void> open_contexts::read_tokens(const context_cursor& cursor) {
  const auto after = cursor.after ? std::optional{cursor.after->key} : std::nullopt;
  const auto keys = store_.list_keys(cursor.type, after, records_per_page);
  if (!keys || keys->empty())
    return keys.and_then([&](const auto&) { return continue_after(cursor.type); });
  const auto rows = with_count(store_.load_rows(cursor.type, *keys), keys->size());
  if (!rows)
    return tl::unexpected<error>{rows.error()};
  for (std::size_t index = 0; index < keys->size(); ++index) {
    const auto& key = (*keys)[index];
    page_.next = context_cursor{cursor.type, true, inbox_position{key}};
    const auto record = decode_record((*rows)[index].state);
    if (!record)
      ++page_.unreadable_records;
    else if (auto added = add_tokens({cursor.type, key}, record->calls);
             !added || record->calls.in_items.count > 0)
      return added;
  }
  return {};
}

expected<void> open_contexts::add_tokens(const row_id& receiver, const open_calls& calls) {
  auto tokens = load_tokens(store_, receiver, calls);
  if (!tokens)
    return tl::unexpected<error>{tokens.error()};
  for (auto& [token, caller] : *tokens) {
    if (caller.kind != caller_kind::durable && caller.kind != caller_kind::promised)
      continue;
    const auto type = renames_.present_name(store_, caller.entity.type);
    if (!type)
      return tl::unexpected<error>{type.error()};
    if (*type == caller_type_)
      page_.contexts.push_back(std::move(caller.context));
  }
  return {};
}

// Requests can wait for a type that has no key type yet.
expected<void> open_contexts::continue_after(const std::string& type) {
  std::set<std::string> types;
  const auto add = [&](const auto& listed) { types.insert(listed.begin(), listed.end()); };
  return inboxes_.list_entity_types()
      .map(add)
      .and_then([this] { return inboxes_.list_types({}, std::numeric_limits<int>::max()); })
      .map(add)
      .map([&] {
        if (const auto next = types.upper_bound(type); next != types.end())
          page_.next = context_cursor{*next};
      });
}

} // namespace caf_gossip::detail
