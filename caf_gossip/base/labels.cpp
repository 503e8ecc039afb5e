#include "caf_gossip/base/labels.hpp"

#include <algorithm>

#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::detail {

namespace {

bool is_label_key(std::string_view key) {
  constexpr std::string_view allowed =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./";
  return !key.empty() && key.size() <= label_key_bytes_max
         && key.find_first_not_of(allowed) == std::string_view::npos;
}

} // namespace

bool is_label(std::string_view text) {
  const auto separator = text.find('=');
  return separator != std::string_view::npos && is_label_key(text.substr(0, separator))
         && is_utf8(text) && without_controls(text) == text;
}

label_map parse_labels(const std::vector<std::string>& texts) {
  label_map labels;
  for (const auto& text : texts)
    if (const auto separator = text.find('='); is_label(text))
      labels.insert_or_assign(text.substr(0, separator), text.substr(separator + 1));
  return labels;
}

expected<std::vector<std::string>> format_labels(const label_map& labels) {
  std::vector<std::string> texts;
  std::size_t bytes = 0;
  for (const auto& [key, value] : labels) {
    const auto& text = texts.emplace_back(std::string{key}.append("=").append(value));
    if (!is_label_key(key) || !is_label(text))
      return fail(errc::invalid_argument, "the key " + in_quotes(key) + " and the value "
                                              + in_quotes(value) + " are no label; expected "
                                              + std::string{label_syntax});
    bytes += text.size() + 1;
  }
  if (bytes > labels_bytes_max)
    return fail(errc::limit_reached, "the labels would take " + std::to_string(bytes)
                                         + " bytes; the limit is "
                                         + std::to_string(labels_bytes_max));
  return texts;
}

} // namespace caf_gossip::detail
