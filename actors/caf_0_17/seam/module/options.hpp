/// The options and the configuration file of CAF 0.17.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <caf/actor_system_config.hpp>
#include <caf/config_option.hpp>
#include <caf/config_option_set.hpp>
#include <caf/config_value.hpp>
#include <caf/make_config_option.hpp>
#include <caf/pec.hpp>

namespace caf_gossip::compat {

/// Does CAF itself read INI files, and does `--help` show only the options without a group?
inline constexpr bool reads_ini_files = true;
inline constexpr bool has_short_help = true;

inline constexpr const char* series_name = "CAF 0.17";
inline constexpr const char* default_file = "caf-application.ini";
inline constexpr const char* file_syntax = "[group] lines, name=value lines and ; comments";

[[nodiscard]] inline caf::string_view view(std::string_view text) {
  return {text.data(), text.size()};
}

/// Parses like CAF on the command line.
template <class T>
[[nodiscard]] std::optional<caf::config_value> parse_as(std::string_view text) {
  auto value = caf::detail::parse_impl_delegate<T>(nullptr, view(text));
  return value ? std::optional{std::move(*value)} : std::nullopt;
}

/// Converts only between integers.
template <class T>
[[nodiscard]] std::optional<T> value_as(const caf::config_value& value) {
  const auto result = caf::get_if<T>(&value);
  return result ? std::optional<T>{*result} : std::nullopt;
}

/// Returns an option for a `T` that accepts every value. `Parse` turns any text into a value.
template <class T, auto Parse>
[[nodiscard]] caf::config_option lenient_option(std::string_view group, std::string_view name,
                                                const std::string& description) {
  static const auto state = [] {
    // CAF's own instance is a static that g++ and clang++ initialize differently. It has null
    // pointers if a program of clang++ exports it to a libcaf_core of g++.
    caf::config_option::meta_state result{};
    result.get = caf::detail::get_impl<T>;
    result.type_name = caf::select_config_value_access_t<T>::type_name();
    result.check = [](const caf::config_value&) { return caf::error{}; };
    result.store = [](void*, const caf::config_value&) {};
    result.parse = [](void*, caf::string_view text) -> caf::expected<caf::config_value> {
      return Parse({text.data(), text.size()});
    };
    // Under its own name for the type, CAF has flags that can only be switched on.
    if constexpr (std::is_same_v<T, bool>)
      result.type_name = "true or false";
    return result;
  }();
  return {view(group), view(name), description, &state};
}

/// The type name of a flag from `add_with_parser`. CAF's own flags take no value.
inline constexpr const char* flag_with_value = "flag";

/// Adds an option for a `T`, which is `bool` or `caf::timespan`, that refers to `original`. `Parse`
/// turns a text of the command line or the environment into a value, or returns nothing.
template <class T, auto Parse>
void add_with_parser(caf::config_option_set& options, caf::config_option& original) {
  constexpr bool is_flag = std::is_same_v<T, bool>;
  static const caf::config_option::meta_state state{
      [](const caf::config_value&) { return caf::error{}; },
      [](void* target, const caf::config_value& value) {
        static_cast<caf::config_option*>(target)->store(value);
      },
      nullptr,
      [](void*, caf::string_view text) -> caf::expected<caf::config_value> {
        if (auto value = Parse({text.data(), text.size()}))
          return std::move(*value);
        return caf::make_error(caf::pec::illegal_argument);
      },
      is_flag ? flag_with_value : "timespan"};
  std::string group = original.has_flat_cli_name() ? "?" : "";
  group.append(original.category().begin(), original.category().end());
  std::string names{original.long_name().begin(), original.long_name().end()};
  if (!is_flag && !original.short_names().empty())
    names.append(",").append(original.short_names().begin(), original.short_names().end());
  options.add({group, names, original.description(), &state, &original});
  options.add(original); // CAF uses the first match, so this only serves a flag's short names.
}

/// Returns the environment variable that sets the option, or "".
[[nodiscard]] inline std::string variable_of(const caf::config_option&) {
  return {};
}
/// Returns the name under which to declare an option that no environment variable sets.
[[nodiscard]] inline std::string without_variable(std::string_view name) {
  return std::string{name};
}

/// Is it an option for a `T`, which is `bool` or `caf::timespan`?
template <class T>
[[nodiscard]] bool takes(const caf::config_option& option) {
  return std::is_same_v<T, bool> ? option.is_flag() : option.type_name() == view("timespan");
}
[[nodiscard]] inline bool accepts(const caf::config_option& option,
                                  const caf::config_value& value) {
  return !option.check(value);
}
/// Writes an accepted value into the variable of the option.
inline void store(const caf::config_option& option, caf::config_value& value) {
  option.store(value);
}

/// The file that the configuration has been read from, or would be.
[[nodiscard]] inline std::string config_file(const caf::actor_system_config& cfg) {
  return cfg.config_file_path;
}
inline void set_config_file(caf::actor_system_config& cfg, const std::string& path) {
  cfg.config_file_path = path;
}

/// Returns the file that an environment variable selects.
[[nodiscard]] inline std::optional<std::string> file_of_environment() {
  return std::nullopt;
}

/// Returns the file that `parse` has to read, if any. `named` is the file on the command line.
[[nodiscard]] std::optional<std::string> select_file(caf::actor_system_config& cfg,
                                                     const std::optional<std::string>& named);

/// Tells whether this is CAF 1.x, and its parser silently drops the end of this regular file.
[[nodiscard]] inline bool is_truncated(const std::string&) {
  return false;
}

/// Returns the default files that were not read, although a user may expect it. They need not
/// exist.
[[nodiscard]] std::vector<std::string> skipped_files(caf::actor_system_config& cfg);

/// Returns the name that a setting in an INI file has for CAF.
[[nodiscard]] inline std::string name_of_ini_setting(const std::string& name) {
  return name;
}

/// Reads the command line. Unless `has_read_file`, CAF may read a file in its own syntax.
[[nodiscard]] caf::error parse_arguments(caf::actor_system_config& cfg, int argc, char** argv,
                                         bool has_read_file);

/// Makes the idle workers of CAF 1.x wake less often, unless a setting of `work-stealing` is given.
/// With CAF 0.17 the module's scheduler does that.
inline void set_polling_defaults(caf::actor_system_config&) {}

[[nodiscard]] inline std::vector<std::string> remainder(const caf::actor_system_config& cfg) {
  return cfg.remainder;
}
[[nodiscard]] inline bool has_printed_help(const caf::actor_system_config& cfg) {
  return cfg.cli_helptext_printed;
}

/// Where `parse` has stopped: at an argument, or at a line and a column of the file.
struct parse_position {
  std::optional<std::string> argument;
  std::optional<std::pair<std::int64_t, std::int64_t>> line_and_column;
};
[[nodiscard]] parse_position position_of(const caf::error& failure);

/// Says what CAF has ignored without an error, apart from the end of a file.
[[nodiscard]] inline std::optional<std::string>
ignored_input(const caf::actor_system_config&, const std::vector<std::string>& /*command_line*/) {
  return std::nullopt;
}

} // namespace caf_gossip::compat
