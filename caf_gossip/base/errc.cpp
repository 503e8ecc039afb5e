#include "caf_gossip/base/errc.hpp"

#include <array>

namespace caf_gossip {

namespace {

constexpr std::array<std::string_view, detail::protocol_errc_count> errc_names{
    "none",
    "already_started",
    "not_started",
    "already_stopped",
    "invalid_config",
    "state_not_found",
    "timeout",
    "network_error",
    "invalid_state",
    "invalid_transition",
    "unknown_authority",
    "authority_conflict",
    "quarantined",
    "send_failed",
    "invalid_topology",
    "disabled",
    "wrong_cluster",
    "wrong_protocol",
    "stale_incarnation",
    "limit_reached",
    "blocked",
    "invalid_argument",
    "connection_refused",
    "unreachable",
    "actor_not_found",
    "wrong_interface",
    "not_authentic",
};

constexpr std::array<std::string_view, 6> cause_names{"withdrawn",      "outcome_unknown",
                                                      "write_conflict", "store_unavailable",
                                                      "entity_failed",  "application_error"};

constexpr auto reserved_errc_names = [] {
  constexpr auto pattern = std::to_array("reserved_00");
  std::array<std::array<char, pattern.size()>, errc_count> names{};
  for (int number = 0; auto& name : names) {
    name = pattern;
    name[name.size() - 3] = static_cast<char>('0' + number / 10);
    name[name.size() - 2] = static_cast<char>('0' + number % 10);
    ++number;
  }
  return names;
}();

} // namespace

std::string_view to_string(errc code) {
  const auto index = static_cast<std::size_t>(code);
  if (code >= errc::withdrawn && code <= errc::application_error)
    return cause_names[index - static_cast<std::size_t>(errc::withdrawn)];
  if (index < errc_names.size())
    return errc_names[index];
  return index < errc_count ? reserved_errc_names[index].data() : "unknown";
}

std::optional<errc> to_errc(std::uint8_t value) {
  if (value >= errc_count)
    return std::nullopt;
  return static_cast<errc>(value);
}

std::string to_string(const error& what) {
  std::string result{to_string(what.code)};
  if (!what.text.empty())
    result.append(": ").append(what.text);
  return result;
}

} // namespace caf_gossip
