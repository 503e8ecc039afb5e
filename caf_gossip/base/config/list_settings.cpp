#include "caf_gossip/base/config/list_settings.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <variant>

#include "caf_gossip/base/text/lines.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::detail {

namespace {

bool is_field(const setting& entry, std::vector<std::string> config::*field) {
  return entry.field == setting_types::field{field};
}

/// May `character` follow `before`? The setting's own rule decides, on the shortest entry that has
/// the character in such a place.
bool may_follow(const setting& entry, std::string_view before, const std::string& character) {
  const auto accepts = entry.rule.accepts;
  if (is_field(entry, &config::labels))
    return accepts((before.find('=') == std::string_view::npos ? "k" : "k=") + character + "=");
  if (!is_field(entry, &config::seeds))
    return accepts(character);
  if (before.starts_with("file:"))
    return accepts("file:" + character);
  return character.find_first_of(":[]%") == 0 || accepts("h" + character + "h:1");
}

std::string name_of_character(char32_t code, const std::string& character) {
  if (code == ' ')
    return "a space";
  if (code < 0x80 && !is_control_character(code))
    return "the character " + in_quotes(character);
  std::array<char, 8> buffer{};
  auto* const end =
      std::to_chars(buffer.data(), buffer.data() + buffer.size(), std::uint32_t{code}, 16).ptr;
  std::string number{buffer.data(), end};
  std::ranges::transform(number, number.begin(), [](char digit) {
    return digit >= 'a' ? static_cast<char>(digit - 'a' + 'A') : digit;
  });
  number.insert(0, 4 - std::min<std::size_t>(number.size(), 4), '0');
  if (is_control_character(code))
    return "the control character U+" + number;
  return "the non-ASCII character " + in_quotes(character) + " (U+" + number + ")";
}

std::string problem_of_item(const setting& entry, std::string_view item) {
  for (auto rest = item; !rest.empty();) {
    const auto before = item.substr(0, item.size() - rest.size());
    const auto code = take_character(rest);
    if (!code)
      return "is not UTF-8";
    const std::string character{
        item.substr(before.size(), item.size() - rest.size() - before.size())};
    if (!may_follow(entry, before, character))
      return "contains " + name_of_character(*code, character);
  }
  return item.empty() ? "is empty" : "does not have that form";
}

/// Returns the position of the first comma outside double quotes, or the size of `text`.
std::size_t end_of_item(std::string_view text) {
  bool is_quoted = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '"')
      is_quoted = !is_quoted;
    else if (is_quoted && text[i] == '\\')
      ++i;
    else if (!is_quoted && text[i] == ',')
      return i;
  }
  return text.size();
}

} // namespace

std::vector<std::string_view> split_list(std::string_view text) {
  text = trimmed(text);
  if (text.starts_with('[') && text.ends_with(']'))
    text = text.substr(1, text.size() - 2);
  std::vector<std::string_view> items;
  while (!text.empty()) {
    const auto end = end_of_item(text);
    if (const auto item = trimmed(text.substr(0, end)); !item.empty())
      items.push_back(item);
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return items;
}

std::string invalid_entry_hint(const setting& entry, const setting_value& value) {
  const auto* const items = std::get_if<std::vector<std::string>>(&value);
  if (items == nullptr)
    return {};
  const auto invalid = std::find_if_not(items->begin(), items->end(), entry.rule.accepts);
  if (invalid == items->end())
    return {};
  return "; entry " + std::to_string(invalid - items->begin() + 1) + ", "
         + in_quotes(escape_invalid_utf8(*invalid)) + ", " + problem_of_item(entry, *invalid);
}

std::string list_form_hint(const setting& entry) {
  if (!std::holds_alternative<std::vector<std::string> config::*>(entry.field))
    return {};
  const char* const example = is_field(entry, &config::labels)  ? R"(["gpu=a100", "rack=r1"])"
                              : is_field(entry, &config::seeds) ? R"(["a:4711", "[::1]:4711"])"
                                                                : R"(["a", "b"])";
  return "; write a list of strings, such as " + std::string{entry.name} + " = " + example;
}

} // namespace caf_gossip::detail
