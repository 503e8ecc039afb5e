#include "actors/entities/tracing/header_lists.hpp"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "caf_gossip/base/text/lines.hpp"
#include "caf_gossip/base/text/percent_encoding.hpp"

namespace caf_gossip::detail {

namespace {

bool is_visible_ascii_except(std::string_view text, std::string_view excluded) {
  return text.find_first_of(excluded) == std::string_view::npos
         && std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; });
}

bool is_tracestate_entry(const list_entry& entry) {
  constexpr std::size_t part_bytes_max = 256;
  // A blank before the '=' is invalid, and a blank after it belongs to the value.
  const auto key = entry.text.substr(0, entry.text.find('='));
  if (!entry.value || key.empty() || key.size() > part_bytes_max || key.find_first_of("_-*/@") == 0
      || key.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-*/@") != key.npos)
    return false;
  const auto value = entry.text.substr(key.size() + 1);
  return !value.empty() && value.size() <= part_bytes_max && is_visible_ascii_except(value, "=");
}

/// Returns "key=value;property;property=value", or an empty string if the entry is invalid.
std::string normal_baggage_entry(const list_entry& entry) {
  if (!entry.value || !is_http_token(entry.key))
    return {};
  std::string result;
  for (const auto& part : split_entries(entry.text, ';')) {
    if (!is_http_token(part.key) || !is_visible_ascii_except(part.value.value_or(""), " \"\\"))
      return {};
    result.append(result.empty() ? "" : ";").append(part.key);
    if (part.value)
      result.append("=").append(*part.value);
  }
  return result;
}

} // namespace

std::vector<list_entry> split_entries(std::string_view list, char separator) {
  std::vector<list_entry> entries;
  for (std::size_t begin = 0; begin < list.size();) {
    const auto end = std::min(list.find(separator, begin), list.size());
    const auto text = trimmed(list.substr(begin, end - begin));
    begin = end + 1;
    if (const auto equals = text.find('='); equals != std::string_view::npos)
      entries.push_back({text, trimmed(text.substr(0, equals)), trimmed(text.substr(equals + 1))});
    else if (!text.empty())
      entries.push_back({text, text, std::nullopt});
  }
  return entries;
}

bool is_http_token(std::string_view text) {
  return !text.empty() && is_visible_ascii_except(text, " \"(),/:;<=>?@[\\]{}");
}

valid_list parse_tracestate(std::string_view header) {
  const auto received = split_entries(header);
  if (received.size() > tracestate_entries_max
      || !std::ranges::all_of(received, is_tracestate_entry))
    return {.has_dropped = true};
  std::vector<list_entry> entries;
  std::size_t bytes_with_commas = 0;
  for (const auto& entry : received)
    if (std::ranges::count(entries, entry.key, &list_entry::key) == 0) {
      entries.push_back(entry);
      bytes_with_commas += entry.text.size() + 1;
    }
  valid_list result{.has_dropped = entries.size() < received.size()};
  for (const std::size_t kept_bytes_max : {128U, 0U})
    for (auto i = entries.size(); i-- > 0 && bytes_with_commas > tracestate_bytes_max + 1;)
      if (entries[i].text.size() > kept_bytes_max) {
        bytes_with_commas -= entries[i].text.size() + 1;
        entries.erase(entries.begin() + static_cast<std::ptrdiff_t>(i));
        result.has_dropped = true;
      }
  for (const auto& entry : entries)
    result.text.append(result.text.empty() ? "" : ",").append(entry.text);
  return result;
}

valid_list parse_baggage(std::string_view header) {
  valid_list result;
  std::size_t count = 0;
  for (const auto& entry : split_entries(header)) {
    const auto text = normal_baggage_entry(entry);
    const std::string_view comma = count == 0 ? "" : ",";
    if (text.empty() || count == baggage_entries_max
        || result.text.size() + comma.size() + text.size() > baggage_bytes_max) {
      result.has_dropped = true;
    } else {
      result.text.append(comma).append(text);
      ++count;
    }
  }
  return result;
}

std::string decode_baggage_value(std::string_view value) {
  // The serializer replaces each "maximal subpart", as Unicode recommends (3.9).
  using nlohmann::json;
  const auto quoted = json(decode_url(value)).dump(-1, ' ', false, json::error_handler_t::replace);
  return json::parse(quoted).get<std::string>();
}

} // namespace caf_gossip::detail
