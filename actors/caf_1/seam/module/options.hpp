/// The options and the configuration file of CAF 1.x. The header for 0.17 has the comments.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include <caf/actor_system_config.hpp>
#include <caf/config_option.hpp>
#include <caf/config_option_set.hpp>
#include <caf/config_value.hpp>

namespace caf_gossip::compat {

inline constexpr bool reads_ini_files = false;
inline constexpr bool has_short_help = false;

inline constexpr const char* series_name = "CAF 1.x";
inline constexpr const char* default_file = "caf-application.conf";
inline constexpr const char* file_syntax = "group { name = value } blocks and # comments";

[[nodiscard]] inline std::string_view view(std::string_view text) {
  return text;
}

/// Quotes are optional, as with CAF 0.17.
[[nodiscard]] std::string parse_text(std::string_view text);

template <class T>
[[nodiscard]] std::optional<caf::config_value> parse_as(std::string_view text) {
  if constexpr (std::is_same_v<T, std::string>)
    return caf::config_value{parse_text(text)};
  else
    return std::nullopt;
}

template <class T>
[[nodiscard]] std::optional<T> value_as(const caf::config_value& value) {
  if constexpr (std::is_same_v<T, std::vector<std::string>>) {
    const auto* items = std::get_if<caf::config_value::list>(&value.get_data());
    T texts;
    for (const auto& item : items == nullptr ? caf::config_value::list{} : *items)
      if (auto text = value_as<std::string>(item))
        texts.push_back(std::move(*text));
    return items != nullptr && texts.size() == items->size() ? std::optional{texts} : std::nullopt;
  } else if constexpr (std::is_integral_v<T> && !std::is_same_v<T, bool>) {
    const auto* number = std::get_if<std::int64_t>(&value.get_data());
    return number != nullptr && std::in_range<T>(*number) ? std::optional{static_cast<T>(*number)}
                                                          : std::nullopt;
  } else {
    const auto* result = std::get_if<T>(&value.get_data());
    return result == nullptr ? std::nullopt : std::optional{*result};
  }
}

/// Returns `name` in the form that `caf::config_option` takes, which selects the variable in the
/// environment.
[[nodiscard]] std::string declared_name(std::string_view group, std::string_view name);

/// The command line and the environment bring every value as a string.
template <class T, auto Parse>
[[nodiscard]] caf::config_option lenient_option(std::string_view group, std::string_view name,
                                                const std::string& description) {
  static const caf::config_option::meta_state state{
      [](void*, caf::config_value& value) {
        if (const auto text = value_as<std::string>(value))
          value = Parse(*text);
        return caf::error{};
      },
      nullptr,
      std::is_same_v<T, bool> ? "true or false" : caf::config_value::mapped_type_name<T>()};
  return {group, declared_name(group, name), description, &state};
}

template <class T, auto Parse>
void add_with_parser(caf::config_option_set& options, caf::config_option& original) {
  static const caf::config_option::meta_state state{
      [](void* target, caf::config_value& value) {
        if (const auto text = value_as<std::string>(value))
          value = Parse(*text).value_or(value);
        return static_cast<caf::config_option*>(target)->sync(value);
      },
      nullptr, caf::config_value::mapped_type_name<T>()};
  std::string group = original.has_flat_cli_name() ? "?" : "";
  std::string names{original.long_name()};
  names.append(",").append(original.short_names()).append(",").append(original.env_var_name_cstr());
  options.add(
      {group.append(original.category()), names, original.description(), &state, &original});
}

[[nodiscard]] inline std::string variable_of(const caf::config_option& option) {
  return option.env_var_name_cstr();
}
[[nodiscard]] inline std::string without_variable(std::string_view name) {
  return std::string{name} + ",,";
}

template <class T>
[[nodiscard]] bool takes(const caf::config_option& option) {
  return option.type_name() == caf::config_value::mapped_type_name<T>();
}
/// CAF cannot check a value without storing it, and would convert between strings and numbers.
[[nodiscard]] inline bool accepts(const caf::config_option& option, caf::config_value value) {
  const bool is_string = caf::holds_alternative<std::string>(value);
  return !option.sync(value) && caf::holds_alternative<std::string>(value) == is_string;
}
inline void store(const caf::config_option& option, caf::config_value& value) {
  (void)option.sync(value);
}

[[nodiscard]] inline std::string config_file(const caf::actor_system_config& cfg) {
  return caf::get_or(cfg, "config-file", "");
}
inline void set_config_file(caf::actor_system_config& cfg, const std::string& path) {
  caf::put(cfg.content, "config-file", path);
}

[[nodiscard]] std::optional<std::string> file_of_environment();
[[nodiscard]] std::optional<std::string> select_file(caf::actor_system_config& cfg,
                                                     const std::optional<std::string>& named);
[[nodiscard]] bool is_truncated(const std::string& path);
[[nodiscard]] std::vector<std::string> skipped_files(caf::actor_system_config& cfg);
[[nodiscard]] std::string name_of_ini_setting(const std::string& name);
[[nodiscard]] caf::error parse_arguments(caf::actor_system_config& cfg, int argc, char** argv,
                                         bool has_read_file);
void set_polling_defaults(caf::actor_system_config& cfg);

[[nodiscard]] inline std::vector<std::string> remainder(const caf::actor_system_config& cfg) {
  return {cfg.remainder().begin(), cfg.remainder().end()};
}
[[nodiscard]] inline bool has_printed_help(const caf::actor_system_config& cfg) {
  return cfg.helptext_printed();
}

struct parse_position {
  std::optional<std::string> argument;
  std::optional<std::pair<std::int64_t, std::int64_t>> line_and_column;
};
[[nodiscard]] parse_position position_of(const caf::error& failure);

[[nodiscard]] std::optional<std::string>
ignored_input(const caf::actor_system_config& cfg, const std::vector<std::string>& command_line);

} // namespace caf_gossip::compat
