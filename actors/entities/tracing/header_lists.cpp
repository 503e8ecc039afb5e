#include "actors/entities/tracing/header_lists.hpp"

#include <algorithm>
#include <array>

#include <nlohmann/json.hpp>

#include "caf_gossip/base/text/lines.hpp"
#include "caf_gossip/base/text/percent_encoding.hpp"

namespace caf_gossip::detail {

namespace {

/// A lookup table, because each hop of a traced request checks each byte of the headers.
class visible_ascii_except {
public:
  explicit constexpr visible_ascii_except(std::string_view excluded) {
    for (char c = ' '; c <= '~'; ++c)
      is_allowed_[static_cast<unsigned char>(c)] = excluded.find(c) == std::string_view::npos;
  }

  [[nodiscard]] bool covers(std::string_view text) const {
    return std::ranges::all_of(
        text, [this](char c) { return is_allowed_[static_cast<unsigned char>(c)]; });
  }

private:
  std::array<bool, 256> is_allowed_{};
};

constexpr visible_ascii_except http_token_bytes{" \"(),/:;<=>?@[\\]{}"};
constexpr visible_ascii_except tracestate_value_bytes{"="};
constexpr visible_ascii_except baggage_value_bytes{" \"\\"};

/// Removes the next entry from `list`, and skips empty entries.
std::optional<list_entry> take_entry(std::string_view& list, char separator) {
  while (!list.empty()) {
    const auto end = list.find(separator);
    const auto text = trimmed(list.substr(0, end));
    list.remove_prefix(end == std::string_view::npos ? list.size() : end + 1);
    if (const auto equals = text.find('='); equals != std::string_view::npos)
      return list_entry{text, trimmed(text.substr(0, equals)), trimmed(text.substr(equals + 1))};
    if (!text.empty())
      return list_entry{text, text, std::nullopt};
  }
  return std::nullopt;
}

bool is_tracestate_entry(const list_entry& entry) {
  constexpr std::size_t part_bytes_max = 256;
  // A blank before the '=' is invalid, and a blank after it belongs to the value.
  const auto key = entry.text.substr(0, entry.text.find('='));
  if (!entry.value || key.empty() || key.size() > part_bytes_max || key.find_first_of("_-*/@") == 0
      || key.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-*/@") != key.npos)
    return false;
  const auto value = entry.text.substr(key.size() + 1);
  return !value.empty() && value.size() <= part_bytes_max && tracestate_value_bytes.covers(value);
}

/// Appends "key=value;property;property=value". Returns false if the entry is invalid.
bool append_baggage_entry(std::string& result, const list_entry& entry) {
  if (!entry.value || !is_http_token(entry.key))
    return false;
  auto rest = entry.text;
  for (bool is_first = true; const auto part = take_entry(rest, ';'); is_first = false) {
    if (!is_http_token(part->key) || !baggage_value_bytes.covers(part->value.value_or("")))
      return false;
    if (!is_first)
      result += ';';
    result += part->key;
    if (part->value)
      (result += '=') += *part->value;
  }
  return true;
}

} // namespace

std::vector<list_entry> split_entries(std::string_view list) {
  std::vector<list_entry> entries;
  while (const auto entry = take_entry(list, ','))
    entries.push_back(*entry);
  return entries;
}

bool is_http_token(std::string_view text) {
  return !text.empty() && http_token_bytes.covers(text);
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
  result.text.reserve(std::min(header.size(), baggage_bytes_max));
  std::size_t count = 0;
  while (const auto entry = take_entry(header, ',')) {
    const auto kept_bytes = result.text.size();
    if (count > 0)
      result.text += ',';
    if (count < baggage_entries_max && append_baggage_entry(result.text, *entry)
        && result.text.size() <= baggage_bytes_max) {
      ++count;
    } else {
      result.text.resize(kept_bytes);
      result.has_dropped = true;
    }
  }
  // A context keeps the text, and an oversized entry may have grown its buffer.
  if (result.has_dropped)
    result.text.shrink_to_fit();
  return result;
}

std::string decode_baggage_value(std::string_view value) {
  // The serializer replaces each "maximal subpart", as Unicode recommends (3.9).
  using nlohmann::json;
  const auto quoted = json(decode_url(value)).dump(-1, ' ', false, json::error_handler_t::replace);
  return json::parse(quoted).get<std::string>();
}

} // namespace caf_gossip::detail
