/// The settings whose values are lists: their form without quotes, and what is wrong with an entry.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/base/config/settings.hpp"

namespace caf_gossip::detail {

/// Reads `a,b` or `[a, b]`. An entry may have any character, such as the brackets of `[::1]:4711`.
/// Commas between double quotes separate nothing. The entries keep their quotes and escapes.
[[nodiscard]] std::vector<std::string_view> split_list(std::string_view text);

/// Returns a clause such as "; entry 2, 'a b', contains a space" for the first invalid entry of a
/// list. Returns "" if there is none, and for other values.
[[nodiscard]] std::string invalid_entry_hint(const setting& entry, const setting_value& value);

/// Returns a clause that shows how to write the list, or "" for another setting.
[[nodiscard]] std::string list_form_hint(const setting& entry);

} // namespace caf_gossip::detail
