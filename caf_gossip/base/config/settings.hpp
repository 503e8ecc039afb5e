/// The one list of all settings: name, meaning and bounds, each with its field of `config`.
///
/// Validation, the options of the actor system and the table in the documentation all walk through
/// it, so a setting that is added here is checked, offered and documented.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "caf_gossip/base/config/config.hpp"

namespace caf_gossip {

/// The option group of the settings: their full names are "gossip." and the name.
inline constexpr std::string_view settings_group = "gossip";

/// Text that switches an optional setting off.
inline constexpr std::string_view disabled_text = "disabled";

template <class... Types>
struct types_of_settings {
  using value = std::variant<Types...>;
  using field = std::variant<Types config::*...>;
};

using setting_types =
    types_of_settings<bool, std::uint16_t, std::uint32_t, double, milliseconds,
                      std::optional<milliseconds>, std::string, std::vector<std::string>>;
using setting_value = setting_types::value;

/// Which values a setting takes.
struct setting_rule {
  /// Bounds, both allowed: of a number, of a time in milliseconds, or of the count of a list.
  double min = 0;
  double max = 0;
  /// Texts, and every element of a list: the predicate and its description.
  bool (*accepts)(std::string_view) = nullptr;
  std::string_view allowed = {};
};

/// Where `--help` and the manual list a setting, in this order.
enum class setting_section : std::uint8_t {
  everyday,
  security,
  behavior,
  limits,
  timing, ///< the durations; `profile` sets them
  tuning
};

inline constexpr std::array<std::string_view, 6> section_titles{"Everyday", "Security", "Behavior",
                                                                "Limits",   "Timing",   "Tuning"};

/// The description of one setting.
struct setting {
  /// Lower-case words joined by '-'.
  std::string_view name;
  setting_types::field field;
  /// One sentence for people, without a full stop.
  std::string_view meaning;
  setting_rule rule = {};
  setting_section section = setting_section::tuning;
};

// -- values as texts ---------------------------------------------------------------------------

/// Returns the value as people write it: 500ms, 10s, 3, true, disabled, texts in quotes, lists in
/// brackets. In a configuration file `disabled` needs quotes too.
[[nodiscard]] std::string show(const setting_value& value);

/// Each reads a value where the text has only one meaning, and returns false otherwise. Case is
/// ignored, numbers are decimal unless they start with 0x or 0b, and a duration needs a unit:
/// 250ms, 0.5 s, 2min, 1h.
[[nodiscard]] bool read_value(std::string_view text, bool& to);
[[nodiscard]] bool read_value(std::string_view text, std::uint16_t& to);
[[nodiscard]] bool read_value(std::string_view text, std::uint32_t& to);
[[nodiscard]] bool read_value(std::string_view text, double& to);
[[nodiscard]] bool read_value(std::string_view text, milliseconds& to);
[[nodiscard]] bool read_value(std::string_view text, std::optional<milliseconds>& to);

/// Returns why `read_value` rejects `text` as a duration, or "" if it is not even a number.
[[nodiscard]] std::string duration_problem(std::string_view text);

/// Tells whether the value is within the bounds of its setting.
[[nodiscard]] bool accepts(const setting& what, const setting_value& value);

/// Says what is allowed for a setting, as "1ms to 1h". Of the value only its type matters.
[[nodiscard]] std::string allowed(const setting& what, const setting_value& value);

/// Returns the text of an invalid_config: "gossip.interval = 0ms; expected 1ms to 1h". Long
/// values are cut, control characters replaced.
[[nodiscard]] std::string refusal_text(std::string_view name, const std::string& value,
                                       const std::string& allowed_text);

// -- the list -------------------------------------------------------------------------------------

/// Ordered by section.
[[nodiscard]] std::span<const setting> all_settings();

/// Returns the setting that has this name, nullptr when there is none.
[[nodiscard]] const setting* find_setting(std::string_view name);

/// Calls `f(field)`. `Config` is `config` or `const config`; `f` takes every type of field.
template <class Config, class F>
auto with_field(const setting& what, Config& cfg, F&& f) {
  return std::visit([&](auto field) { return f(cfg.*field); }, what.field);
}

/// Calls `f(what, field)` for every setting.
template <class Config, class F>
void for_each_setting(Config& cfg, F&& f) {
  for (const auto& what : all_settings())
    with_field(what, cfg, [&](auto& field) { f(what, field); });
}

[[nodiscard]] std::string_view all_detector_names();

/// The settings that can change while the node runs. All others are read once.
inline constexpr std::array<std::string_view, 8> live_settings{
    "suspicion-timeout",  "suspicion-timeout-min", "isolation-timeout",  "quarantine-ttl",
    "quarantine-ttl-max", "leaving-timeout",       "reconnect-interval", "ready-when-cut-off"};

/// Returns all values by the names of their settings, as they are written in a configuration file.
[[nodiscard]] std::map<std::string, std::string> show_all(const config& cfg);

/// Checks that `wanted` is valid and differs from `now` in live settings only. Errors:
/// invalid_config; invalid_state for another setting.
[[nodiscard]] expected<void> allow_change(const config& now, const config& wanted);

// -- seeds ----------------------------------------------------------------------------------------

/// An entry of `gossip.seeds` that stands for the addresses of several nodes.
struct seed_source {
  enum class kind : std::uint8_t { dns, srv, file };

  kind from = kind::dns;
  /// A host, a service such as "_gossip._tcp.example.org", or a path.
  std::string name;
  /// Of all addresses of a host.
  std::uint16_t port = 0;

  friend bool operator==(const seed_source&, const seed_source&) = default;
};

/// Reads "dns:HOST:PORT", "srv:NAME" or "file:PATH". Returns nothing for other texts.
[[nodiscard]] std::optional<seed_source> parse_seed_source(std::string_view text);

} // namespace caf_gossip
