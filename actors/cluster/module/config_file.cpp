#include "actors/cluster/module/config_file.hpp"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <optional>
#include <sstream>
#include <system_error>
#include <utility>
#include <variant>

#include <caf/actor_system_config.hpp>
#include <caf/config_option.hpp>
#include <caf/config_value.hpp>
#include <caf/settings.hpp>

#include "actors/cluster/module/environment.hpp"
#include "actors/cluster/module/option_names.hpp"
#include "actors/cluster/module/options.hpp"
#include "actors/cluster/module/program_options.hpp"
#include "caf_gossip/base/config/settings.hpp"
#include "caf_gossip/base/text/literals.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/net/text_file.hpp"
#include "seam/module/options.hpp"

namespace caf_gossip {

namespace {

constexpr std::string_view file_option = "--config-file=";

/// Reads a map entry by entry if CAF rejects it, because CAF 0.17 has no quoted keys.
caf::expected<caf::config_value> untyped_value(const std::string& source) {
  auto value = caf::config_value::parse(detail::literals_for_caf(source));
  if (value || !source.starts_with('{'))
    return value;
  const auto entries = read_settings(source);
  caf::settings map;
  for (const auto& entry : entries.all) {
    auto item = untyped_value(entry.value.source);
    if (!item
        || (entry.value.is == file_value::kind::word && caf::holds_alternative<std::string>(*item)))
      return value;
    map[entry.name] = std::move(*item);
  }
  if (entries.failure)
    return value;
  return caf::config_value{std::move(map)};
}

/// Times and truth values may be written as in our own group.
caf::expected<caf::config_value> value_for(const caf::config_option* option,
                                           const file_value& written) {
  std::optional<caf::config_value> value;
  if (option != nullptr && compat::takes<caf::timespan>(*option))
    value = detail::parse_duration_option(written.text);
  else if (option != nullptr && compat::takes<bool>(*option))
    value = detail::parse_flag_option(written.text);
  if (value)
    return std::move(*value);
  return untyped_value(written.source);
}

std::string name_for_caf(const caf::actor_system_config& cfg, const std::string& name) {
  return find_option(cfg, name) != nullptr ? name : compat::name_of_ini_setting(name);
}

/// Returns what a line says, of a setting of ours, of CAF or of the program.
expected<caf::config_value> value_of_line(const caf::actor_system_config& cfg,
                                          const file_setting& entry) {
  if (is_gossip_setting(entry.name))
    return gossip_value(entry.name.substr(settings_group.size() + 1), entry.value);
  const auto full_name = name_for_caf(cfg, entry.name);
  const auto* option = find_option(cfg, full_name);
  if (option == nullptr && find_setting(option_leaf(full_name)) != nullptr
      && is_meant_for_us(cfg, option_group(full_name)))
    return fail(errc::invalid_config,
                "unknown setting " + entry.name + "; move it to the group [gossip]");
  auto value = value_for(option, entry.value);
  const bool has_no_quotes = value && entry.value.is == file_value::kind::word
                             && caf::holds_alternative<std::string>(*value);
  if (!value || has_no_quotes || (option != nullptr && !compat::accepts(*option, *value)))
    return fail(errc::invalid_config,
                printable(entry.name) + " = " + printable(entry.value.source) + "; expected "
                    + (option == nullptr ? "a string in double quotes, a number or a duration"
                                         : expected_value(*option)));
  return std::move(*value);
}

void merge_settings(const caf::settings& from, caf::settings& to) {
  for (const auto& [name, value] : from) {
    const auto* group = caf::get_if<caf::settings>(&value);
    if (group != nullptr && caf::holds_alternative<caf::settings>(to[name]))
      merge_settings(*group, to[name].as_dictionary());
    else
      to[name] = value;
  }
}

bool is_gossip_list(const std::string& name) {
  const auto* known = is_gossip_setting(name) ? find_setting(option_leaf(name)) : nullptr;
  return known != nullptr
         && std::holds_alternative<std::vector<std::string> config::*>(known->field);
}

/// A later line overrides an earlier one, of which `audit_settings` warns.
expected<void> apply_file_setting(caf::actor_system_config& cfg, const file_setting& entry) {
  if (entry.previous_line != 0 && is_gossip_list(entry.name)) // It is meant as an addition.
    return fail(errc::invalid_config, detail::repetition_text(entry));
  auto value = value_of_line(cfg, entry);
  if (!value)
    return tl::unexpected{value.error()};
  const auto name = name_for_caf(cfg, entry.name);
  const auto* option = find_option(cfg, name);
  if (option != nullptr)
    compat::store(*option, *value);
  // The block of an undeclared group adds to that group, like the block of a declared group.
  if (const auto* earlier = caf::get_if(&cfg.content, name);
      option == nullptr && earlier != nullptr && caf::holds_alternative<caf::settings>(*earlier)
      && caf::holds_alternative<caf::settings>(*value)) {
    auto merged = *earlier;
    merge_settings(value->as_dictionary(), merged.as_dictionary());
    *value = std::move(merged);
  }
  caf::put(cfg.content, name, std::move(*value));
  return {};
}

} // namespace

bool is_meant_for_us(const caf::actor_system_config& cfg, std::string_view group) {
  constexpr std::string_view others[] = {"global", "cluster", "caf_gossip", "caf-gossip", "GOSSIP"};
  return std::find(std::begin(others), std::end(others), group) != std::end(others)
         || typing_errors(group, settings_group) <= 1 || is_declared_group(cfg, group);
}

std::vector<std::string> config_files_in(const std::vector<std::string>& arguments) {
  std::vector<std::string> paths;
  for (std::size_t index = 0; index < arguments.size(); ++index) {
    if (arguments[index].starts_with(file_option))
      paths.push_back(arguments[index].substr(file_option.size()));
    else if (arguments[index] + '=' == file_option && index + 1 < arguments.size())
      paths.push_back(arguments[++index]);
  }
  return paths;
}

bool is_overridden(const caf::actor_system_config& cfg, const std::string& name,
                   const std::vector<std::string>& arguments) {
  return environment_value(cfg, name) || std::ranges::any_of(arguments, [&](const auto& argument) {
           return argument.substr(0, argument.find('=')) == "--" + name;
         });
}

expected<void> read_config_file(caf::actor_system_config& cfg, const std::string& path,
                                const std::vector<std::string>& arguments) {
  const auto text = net::read_text_file(path);
  if (!text)
    return fail(errc::invalid_config, describe_config_file(path) + " " + text.error().text);
  const auto read = settings_in(cfg, *text);
  if (read.failure)
    return fail(errc::invalid_config, describe_config_file(path) + ", " + read.failure->text);
  // A value that the environment or the command line overrides may be a placeholder.
  const auto is_placeholder = [&](const file_setting& entry) {
    return is_gossip_setting(entry.name) && is_overridden(cfg, entry.name, arguments);
  };
  for (const auto& entry : read.all)
    if (const auto applied = apply_file_setting(cfg, entry); !applied && !is_placeholder(entry))
      return fail(errc::invalid_config, at_config_line(path, entry, applied.error().text));
  return {};
}

std::string reread_config_file(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::is_regular_file(path, ignored) ? net::read_text_file(path).value_or("")
                                                         : "";
}

file_settings settings_in(const caf::actor_system_config& cfg, std::string_view text) {
  // A block such as `gossip { ... }` is read setting by setting, so it merges with the defaults.
  return read_settings(text, [&cfg](const std::string& name) {
    auto group = compat::name_of_ini_setting(name + '.');
    group.pop_back();
    return has_options_below(cfg, group) || (is_meant_for_us(cfg, name) && name != "cluster");
  });
}

std::string describe_config_file(const std::string& file) {
  return "the configuration file '" + printable(file) + "'";
}

std::string at_config_line(const std::string& file, const file_setting& entry,
                           const std::string& reason) {
  return describe_config_file(file) + ", line " + std::to_string(entry.line) + ": " + reason;
}

error with_line(const caf::actor_system_config& cfg, error why) {
  if (why.code != errc::invalid_config)
    return why;
  const auto path = compat::config_file(cfg);
  auto lines = settings_in(cfg, reread_config_file(path)).all;
  std::ranges::reverse(lines); // The last value of a repeated setting is in effect.
  std::istringstream words{why.text};
  for (std::string name; words >> name;) {
    name.erase(name.find_last_not_of(",.:;") + 1);
    const auto line = std::ranges::find(lines, name, &file_setting::name);
    const auto* in_effect = line == lines.end() ? nullptr : caf::get_if(&cfg.content, name);
    if (in_effect == nullptr)
      continue;
    const auto written = value_of_line(cfg, *line);
    const auto by_caf = caf::config_value::parse(line->value.source);
    if ((written && *written == *in_effect) || (by_caf && *by_caf == *in_effect))
      return {why.code, at_config_line(path, *line, why.text)};
  }
  return why;
}

} // namespace caf_gossip
