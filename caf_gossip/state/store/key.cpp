#include "caf_gossip/state/store/key.hpp"

#include <algorithm>
#include <array>

#include "caf_gossip/state/message.hpp"

namespace caf_gossip {

namespace {

/// The separator is a control character, so it is refused as well.
bool is_name(std::string_view text) {
  return !text.empty() && std::none_of(text.begin(), text.end(), is_control);
}

auto refuse(std::string_view text, const std::string& why) {
  return fail(errc::invalid_argument, in_quotes(text) + why);
}

auto refuse_reserved(std::string_view key) {
  return refuse(key, " is a reserved key; expected any key except heartbeat, gracefully_left and "
                     "those with the prefix \"caf.\"");
}

} // namespace

bool is_reserved_key(std::string_view key) {
  return key == heartbeat_key || key == gracefully_left_key;
}

expected<void> check_key(std::string_view key) {
  if (!is_name(key) || key.size() > key_bytes_max)
    return refuse(key, " is not a valid key; expected 1 to 255 bytes without control characters");
  if (is_reserved_key(key) || key == actors_key)
    return refuse_reserved(key);
  return {};
}

expected<void> check_map_key(std::string_view key, std::string_view map_key) {
  if (auto checked = check_key(key); !checked)
    return checked;
  if (!is_name(map_key))
    return refuse(map_key, " is not a valid map key; expected at least 1 byte, at most 254 "
                           "together with the map's name, and no control characters");
  if (key.size() + map_key.size() >= key_bytes_max)
    return refuse(map_key, " is too long for a key in the map " + in_quotes(key)
                               + "; expected at most 254 bytes for both together");
  return {};
}

bool is_wire_key(std::string_view key) {
  const auto [name, map_key] = split(key);
  return key.size() <= key_bytes_max && is_name(name)
         && (!map_key || (is_name(*map_key) && !is_reserved_key(name)));
}

std::string map_entry_key(std::string_view key, std::string_view map_key) {
  return std::string{key}.append(1, map_separator).append(map_key);
}

std::string stored_key_of(const gossip_update& what) {
  return what.map_key ? map_entry_key(what.key, *what.map_key) : what.key;
}

expected<std::string> to_stored_key(std::string_view key) {
  return check_key(key).map([&] { return std::string{key}; });
}

expected<std::string> to_stored_key(std::string_view key, std::string_view map_key) {
  return check_map_key(key, map_key).map([&] { return map_entry_key(key, map_key); });
}

expected<std::string> require_user_key(std::string stored) {
  if (stored.starts_with(library_key_prefix))
    return refuse_reserved(split(stored).key);
  return stored;
}

bool is_entry_of(std::string_view stored, std::string_view key) {
  return stored.size() > key.size() && stored[key.size()] == map_separator
         && stored.substr(0, key.size()) == key;
}

split_key split(std::string_view stored) {
  const auto at = stored.find(map_separator);
  if (at == std::string_view::npos)
    return {stored, std::nullopt};
  return {stored.substr(0, at), stored.substr(at + 1)};
}

bool detail::is_host_entry(std::string_view stored_key) {
  // Part of the protocol: owners and receivers must agree on them.
  constexpr std::array<std::string_view, 7> maps{"caf.hosts",  "caf.pending", "caf.behind",
                                                 "caf.census", "caf.health",  "caf.faults",
                                                 "caf.reports"};
  const auto [key, map_key] = split(stored_key);
  return map_key
         && (key == actors_key ? map_key->starts_with(region_key_mark)
                               : std::ranges::count(maps, key) > 0);
}

} // namespace caf_gossip
