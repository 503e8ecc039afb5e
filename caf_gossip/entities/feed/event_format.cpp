#include "caf_gossip/entities/feed/event_format.hpp"

#include <cassert>
#include <charconv>
#include <utility>

namespace caf_gossip::detail {

outbox_message encode_event(const event_payload& fields) {
  std::string payload{payload_prefix::event, fields.is_deletion ? 'd' : 'e'};
  for (const auto text : {fields.name, fields.id, fields.json}) {
    assert(text.find('\0') == std::string_view::npos);
    payload.append(text).push_back('\0');
  }
  payload += fields.values;
  return {feed_receiver(), 0, std::move(payload)};
}

std::optional<event_payload> decode_event(std::string_view payload) {
  if (!is_event(payload) || payload.size() < 2 || (payload[1] != 'd' && payload[1] != 'e'))
    return std::nullopt;
  event_payload fields{.is_deletion = payload[1] == 'd'};
  payload.remove_prefix(2);
  for (auto* text : {&fields.name, &fields.id, &fields.json}) {
    const auto end = payload.find('\0');
    if (end == std::string_view::npos)
      return std::nullopt;
    *text = payload.substr(0, end);
    payload.remove_prefix(end + 1);
  }
  fields.values = payload;
  const auto name_start = fields.name.find(event_position_delimiter, 1);
  if (fields.name.starts_with(event_position_delimiter) && name_start != std::string_view::npos) {
    std::from_chars(&fields.name[1], &fields.name[name_start], fields.position);
    fields.name.remove_prefix(name_start + 1);
  }
  return fields;
}

} // namespace caf_gossip::detail
