/// Deaths as JSON: in the shared state, and in the file `deaths.json` of the state directory.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/membership/death_record.hpp"
#include "caf_gossip/state/message.hpp"

namespace caf_gossip {

/// A map from the id of each dead member to the result of `encode_death`.
inline constexpr std::string_view deaths_key = "caf.deaths";
inline constexpr std::string_view deaths_file_name = "deaths.json";

[[nodiscard]] byte_buffer encode_death(const death_record& entry);
/// Skips unknown fields. Returns nothing for an invalid value.
[[nodiscard]] std::optional<death_record> decode_death(const byte_buffer& value);

[[nodiscard]] std::string format_deaths_file(const std::vector<death_record>& deaths,
                                             const std::string& cluster_name);
/// Returns no deaths for an empty text, or for the file of another cluster. Errors:
/// invalid_argument.
[[nodiscard]] expected<std::vector<death_record>>
parse_deaths_file(const std::string& text, const std::string& cluster_name);

} // namespace caf_gossip
