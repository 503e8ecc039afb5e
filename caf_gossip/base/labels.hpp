/// Keys and values that describe a member. Docs: guide/membership.md.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

using label_map = std::map<std::string, std::string>;

inline constexpr std::size_t label_key_bytes_max = 63;
/// For all labels of a member. A label takes the size of its key and its value, plus two bytes.
inline constexpr std::size_t labels_bytes_max = 1024;

namespace detail {

inline constexpr std::string_view label_syntax =
    "KEY=VALUE, with a key of 1 to 63 letters, digits, '-', '_', '.' and '/', and a value of UTF-8 "
    "without control characters";

/// Does the text have the form of `label_syntax`?
[[nodiscard]] bool is_label(std::string_view text);

/// Skips the texts that are no labels. The last value of a key counts.
[[nodiscard]] label_map parse_labels(const std::vector<std::string>& texts);

/// Returns "KEY=VALUE" for each label. Errors: invalid_argument; limit_reached above
/// `labels_bytes_max`.
[[nodiscard]] expected<std::vector<std::string>> format_labels(const label_map& labels);

} // namespace detail

} // namespace caf_gossip
