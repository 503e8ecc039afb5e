#include "tools/gossip_sim/settings.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <type_traits>

#include "caf_gossip/base/config/settings.hpp"

namespace caf_gossip::tools {

namespace {

template <class Field>
bool read(std::string_view text, Field& to) {
  if constexpr (requires { read_value(text, to); }) {
    return read_value(text, to);
  } else if constexpr (std::is_same_v<Field, std::string>) {
    to = text;
    return true;
  } else {
    return false; // lists are of no use for a simulated node
  }
}

} // namespace

expected<void> apply_setting(std::string_view text, config& to) {
  const auto equals = text.find('=');
  const auto name = text.substr(0, equals);
  const auto value =
      equals == std::string_view::npos ? std::string_view{} : text.substr(equals + 1);
  const auto* what = find_setting(name);
  if (what == nullptr)
    return fail(errc::invalid_config,
                "'" + std::string{name} + "' is not a setting; --help lists the settings");
  if (what->name == "profile")
    return use_profile(to, value);
  if (what->name == "seeds" || what->name == "roles") // These lists are not simulated.
    return {};
  return with_field(*what, to, [&](auto& field) -> expected<void> {
    if (read(value, field) && accepts(*what, field))
      return {};
    return fail(errc::invalid_config,
                refusal_text(what->name, std::string{value}, allowed(*what, field)));
  });
}

bool is_simulated(std::string_view name) {
  // The simulator assigns ids and addresses, and has no sockets, files or actor system.
  constexpr std::string_view unused[] = {"node-id",
                                         "seeds",
                                         "roles",
                                         "bind-address",
                                         "port",
                                         "advertise",
                                         "state-dir",
                                         "log-file",
                                         "log-format",
                                         "autostart",
                                         "clients-max",
                                         "network-bytes-max",
                                         "wakeups-paused",
                                         "actor-name",
                                         "security-insecure",
                                         "security-keyring-file",
                                         "security-certificate-key-file",
                                         "security-authorities-file",
                                         "security-nodes-file"};
  return std::ranges::count(unused, name) == 0 && !name.starts_with("admin-")
         && !name.starts_with("actors-");
}

std::string list_of_settings() {
  const config defaults;
  std::string result;
  for_each_setting(defaults, [&](const setting& what, const auto& field) {
    if (is_simulated(what.name))
      result.append("  ").append(what.name).append("=").append(show(field)).append("\n");
  });
  return result;
}

// -- profiles -------------------------------------------------------------------------------------

namespace {

constexpr milliseconds memberlist_probe_interval{1000};
/// SuspicionMult and SuspicionMaxTimeoutMult of DefaultLANConfig.
constexpr int memberlist_suspicion = 4;
constexpr int memberlist_suspicion_max = 6;

/// memberlist, util.go, suspicionTimeout: probe intervals times the magnitude of the cluster, which
/// is cut off after three decimals.
milliseconds memberlist_suspicion_min(std::uint32_t nodes) {
  const auto magnitude = std::max(1.0, std::log10(std::max(1.0, static_cast<double>(nodes))));
  const auto thousandths = static_cast<int>(magnitude * 1000);
  return memberlist_suspicion * thousandths * memberlist_probe_interval / 1000;
}

/// HashiCorp memberlist's DefaultLANConfig, as far as these cores can follow it: probes of all
/// members in turn every second, 500 ms until helpers are asked, 3 helpers; updates every 200 ms to
/// 3 members; suspicion that shrinks with 2 confirmations; the dead are tried every 30 s.
std::vector<std::string> memberlist(std::uint32_t nodes) {
  const auto min = memberlist_suspicion_min(nodes);
  const auto text = [](milliseconds span) { return std::to_string(span.count()) + "ms"; };
  return {
      "detector=swim",
      "probe-interval=" + text(memberlist_probe_interval),
      "probe-timeout=500ms",
      "probe-helpers=3",
      "interval=200ms",
      "fan-out=3",
      "dissemination-batch=200ms",
      "suspicion-timeout-min=" + text(min),
      "suspicion-timeout=" + text(min * memberlist_suspicion_max),
      "suspicion-confirmations=2",
      "reconnect-interval=30s",
  };
}

struct profile {
  std::string_view name;
  std::string_view meaning;
  std::vector<std::string> (*settings)(std::uint32_t nodes);
};

constexpr profile profiles[] = {
    {"memberlist", "like HashiCorp memberlist in a local network", memberlist},
};

} // namespace

expected<std::vector<std::string>> settings_of_profile(std::string_view name, std::uint32_t nodes) {
  for (const auto& each : profiles)
    if (each.name == name)
      return each.settings(nodes);
  return fail(errc::invalid_argument,
              "--profile " + std::string{name} + ": --help lists the profiles");
}

std::string list_of_profiles() {
  std::string result;
  for (const auto& each : profiles)
    result.append("  ").append(each.name).append(": ").append(each.meaning).append("\n");
  return result;
}

} // namespace caf_gossip::tools
