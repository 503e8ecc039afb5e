#include "actors/cluster/module/options.hpp"

#include <algorithm>
#include <chrono>
#include <iostream>
#include <iterator>
#include <optional>
#include <sstream>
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
#include <caf/deep_to_string.hpp>
#include <caf/make_config_option.hpp>
#include <caf/message.hpp>
#include <caf/pec.hpp>
#include <caf/sec.hpp>
#include <caf/settings.hpp>

#include "actors/cluster/module/config_file.hpp"
#include "actors/cluster/module/option_names.hpp"
#include "actors/cluster/module/program_options.hpp"
#include "actors/cluster/module/syntax_hint.hpp"
#include "caf_gossip/base/config/list_settings.hpp"
#include "caf_gossip/base/config/settings.hpp"
#include "caf_gossip/base/config/settings_file.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/member_access.hpp"
#include "caf_gossip/net/text_file.hpp"
#include "seam/errors.hpp"
#include "seam/module/options.hpp"

namespace caf_gossip {

namespace {

using compat::view;

auto refuse(std::string why) {
  return fail(errc::invalid_config, std::move(why));
}

// -- declaring ----------------------------------------------------------------------------------

template <class Field>
concept time_field =
    std::is_same_v<Field, milliseconds> || std::is_same_v<Field, std::optional<milliseconds>>;

/// The type that CAF parses on the command line for a field of ours.
template <class Field>
using cli_type = std::conditional_t<time_field<Field>, caf::timespan, Field>;

template <class Field>
caf::config_value to_caf_value(const Field& value) {
  return caf::config_value{cli_type<Field>{value}};
}

caf::config_value to_caf_value(const std::optional<milliseconds>& value) {
  return value ? to_caf_value(*value) : to_caf_value(std::string{disabled_text});
}

/// Fields whose values stand without quotes: numbers, times, true and false.
template <class Field>
concept word = requires(Field& to) {
  read_value(std::string_view{}, to);
};

/// Parses like CAF on the command line. What is no value of the type is taken as a file would take
/// it, or as a text.
template <class Field>
caf::config_value parse_anything(std::string_view text) {
  if constexpr (word<Field>)
    if (Field value{}; read_value(text, value))
      return to_caf_value(value);
  if (auto value = compat::parse_as<cli_type<Field>>(text))
    return std::move(*value);
  if (auto value = caf::config_value::parse(view(text)))
    return std::move(*value);
  return caf::config_value{std::string{text}};
}

/// CAF only unquotes the entries, because it would end the others at its own punctuation, such as
/// '=' and '['.
template <>
caf::config_value parse_anything<std::vector<std::string>>(std::string_view text) {
  caf::config_value::list entries;
  for (const auto entry : detail::split_list(text))
    entries.push_back(entry.starts_with('"') ? parse_anything<std::string>(entry)
                                             : caf::config_value{std::string{entry}});
  return caf::config_value{std::move(entries)};
}

/// Lets every value through, because CAF's own errors do not say what is allowed: `read_config`
/// does.
template <class Field>
caf::config_option lenient(std::string_view group, std::string_view name,
                           const std::string& description) {
  return compat::lenient_option<cli_type<Field>, parse_anything<Field>>(group, name, description);
}

// -- reading ------------------------------------------------------------------------------------

/// Takes a value of the configuration into a field. Returns whether its type fits.
template <class Field>
bool take(const caf::config_value& from, Field& to) {
  const auto value = compat::value_as<Field>(from);
  if (value)
    to = *value;
  return static_cast<bool>(value);
}

/// A string means what it does on the command line.
bool take(const caf::config_value& from, std::vector<std::string>& to) {
  using list = std::vector<std::string>;
  const auto* text = caf::get_if<std::string>(&from);
  return take<list>(text != nullptr ? parse_anything<list>(*text) : from, to);
}

bool take(const caf::config_value& from, double& to) {
  if (const auto* real = caf::get_if<double>(&from)) {
    to = *real;
    return true;
  }
  const auto* whole = caf::get_if<std::int64_t>(&from);
  if (whole != nullptr)
    to = static_cast<double>(*whole);
  return whole != nullptr;
}

bool take(const caf::config_value& from, milliseconds& to) {
  const auto* value = caf::get_if<caf::timespan>(&from);
  if (value == nullptr || *value % milliseconds{1} != caf::timespan{0})
    return false;
  to = std::chrono::duration_cast<milliseconds>(*value);
  return true;
}

bool take(const caf::config_value& from, std::optional<milliseconds>& to) {
  const auto* text = caf::get_if<std::string>(&from);
  if (text != nullptr && *text == disabled_text) {
    to.reset();
    return true;
  }
  milliseconds value{};
  if (!take(from, value))
    return false;
  to = value;
  return true;
}

/// The same for a value of a file.
template <word Field>
bool take(const file_value& from, Field& to) {
  const bool is_one = from.is == file_value::kind::word || from.is == file_value::kind::text;
  return is_one && read_value(from.text, to);
}

bool take(const file_value& from, std::string& to) {
  to = from.text;
  return from.is == file_value::kind::text;
}

bool take(const file_value& from, std::vector<std::string>& to) {
  to = from.items;
  return from.is == file_value::kind::texts;
}

/// For a value of another type. Says what people forget most often.
template <class Field>
auto wrong_type(const setting& what, const Field& field, const std::string& written) {
  auto text = refusal_text(what.name, written, allowed(what, field));
  const auto problem =
      duration_problem(written.substr(written.starts_with('"') ? 1 : 0, written.rfind('"') - 1));
  if (time_field<Field> && !problem.empty())
    text += "; " + problem;
  else if (
      std::is_integral_v<
          Field> && !std::is_same_v<Field, bool> && written.find_first_of(".,") != std::string::npos)
    text += "; write an integer without '.' or ','";
  else if (!word<Field> && written.find('"') == std::string::npos)
    text += "; strings need double quotes";
  return refuse(text + detail::list_form_hint(what));
}

expected<void> set_field(config& to, const setting& what, const caf::config_value& value) {
  return with_field(what, to, [&](auto& field) -> expected<void> {
    if (take(value, field))
      return {};
    const auto* text = caf::get_if<std::string>(&value); // CAF 1.x would print it without quotes.
    return wrong_type(what, field, text ? caf::deep_to_string(*text) : caf::to_string(value));
  });
}

expected<void> read_group(const caf::config_value& from, config& to) {
  const auto* group = caf::get_if<caf::settings>(&from);
  if (group == nullptr)
    return refuse("gossip = " + caf::to_string(from) + "; expected a group of settings");
  // First, because all other settings override it. A value of another type is reported below.
  if (const auto profile = caf::get_if<std::string>(group, "profile"))
    if (auto applied = use_profile(to, *profile); !applied)
      return applied;
  for (const auto& [name, value] : *group) {
    const auto* what = find_setting(name);
    if (what == nullptr)
      return refuse(unknown_setting(name));
    if (auto taken = set_field(to, *what, value); !taken)
      return taken;
  }
  return {};
}

/// A group that no option belongs to is usually the name of ours, typed wrong.
expected<void> no_misspelt_group(const caf::actor_system_config& cfg) {
  for (const auto& entry : cfg.content) {
    const std::string name = entry.first;
    if (!is_declared_group(cfg, name) && typing_errors(name, settings_group) == 1
        && caf::get_if<caf::config_value::dictionary>(&entry.second) != nullptr)
      return fail(errc::invalid_config, "unknown group [" + name + "]; did you mean [gossip]?");
  }
  return {};
}

// -- help ---------------------------------------------------------------------------------------

/// CAF prints a description as it is, without a default.
std::string description(const setting& what, const auto& value) {
  return std::string{what.meaning} + " (default: " + show(value)
         + "; allowed: " + allowed(what, value) + ")";
}

/// `--help` shows the options of the group "global" only, where a name with a dot is never looked
/// up. So what stands there as "gossip.port" is text, and the option is the one in our group.
void add_to_short_help(caf::config_option_set& options, const config& defaults) {
  for_each_setting(defaults, [&]<class Field>(const setting& what, const Field& value) {
    if (what.section == setting_section::everyday)
      options.add(lenient<Field>("global", full_setting_name(what.name), description(what, value)));
  });
  options.add(lenient<std::string>("global", "gossip.*", "See --long-help for all settings"));
}

} // namespace

std::string settings_help(bool is_long, const config& defaults) {
  std::string text;
  std::optional<setting_section> section;
  for_each_setting(defaults, [&](const setting& entry, const auto& value) {
    if (!is_long && entry.section != setting_section::everyday)
      return;
    if (std::exchange(section, entry.section) != entry.section)
      text.append(text.empty() ? "" : "\n")
          .append(section_titles.at(static_cast<std::size_t>(entry.section)))
          .append(" settings:\n");
    text.append("  --").append(full_setting_name(entry.name)).append("=").append(show(value));
    text.append("\n        ").append(entry.meaning);
    text.append("\n        Values: ").append(allowed(entry, value)).append("\n");
  });
  return text + "\nThe values after '=' are the defaults."
         + (is_long ? " Timing defaults depend on gossip.profile.\n\n"
                    : " See --long-help for all settings.\n\n");
}

void add_options(caf::actor_system_config& cfg) {
  auto& options = options_of(cfg);
  if (options.qualified_name_lookup("gossip.node-id") != nullptr)
    return;
  const config defaults;
  for_each_setting(defaults, [&]<class Field>(const setting& what, const Field& value) {
    options.add(lenient<Field>(settings_group, what.name, description(what, value)));
  });
  if (compat::has_short_help)
    add_to_short_help(options, defaults);
}

expected<config> read_config(const caf::actor_system_config& cfg) {
  config result;
  const auto group = cfg.content.find(view(settings_group));
  return no_misspelt_group(cfg)
      .and_then([&] {
        return group == cfg.content.end() ? expected<void>{} : read_group(group->second, result);
      })
      .and_then([&] { return validate(result); })
      .map([&] { return result; });
}

expected<config> with_setting(config cfg, std::string_view name, std::string_view value) {
  const auto* what = find_setting(name);
  if (what == nullptr)
    return refuse(unknown_setting(name));
  return with_field(*what, cfg, [&]<class Field>(Field& field) -> expected<config> {
    if (!take(parse_anything<Field>(value), field))
      return wrong_type(*what, field, std::string{value});
    return cfg;
  });
}

expected<config> with_live_setting(config cfg, std::string_view name, std::string_view value) {
  if (is_gossip_setting(name))
    name.remove_prefix(settings_group.size() + 1);
  // Whatever the value is: `cfg` does not reflect what these commands have changed.
  constexpr std::pair<std::string_view, const char*> commands[] = {
      {"host-weight", "`gossipctl weight`, or call cluster::set_host_weight"},
      {"wakeups-paused", "`gossipctl wakeups pause` or `gossipctl wakeups resume`"}};
  for (const auto& [setting_name, command] : commands)
    if (name == setting_name)
      return fail(
          errc::invalid_state,
          full_setting_name(name).append(" only sets the initial value; run ").append(command));
  return with_setting(std::move(cfg), name, value);
}

expected<caf::config_value> gossip_value(std::string_view name, const file_value& value) {
  const auto* what = find_setting(name);
  if (what == nullptr)
    return refuse(unknown_setting(name));
  config read;
  return with_field(*what, read, [&]<class Field>(Field& field) -> expected<caf::config_value> {
    // A string for another type means what it does on the command line.
    const bool is_like_argument =
        value.is == file_value::kind::text && !std::is_same_v<Field, std::string>;
    if (!(is_like_argument ? take(parse_anything<Field>(value.text), field) : take(value, field)))
      return wrong_type(*what, field, value.source);
    if (!accepts(*what, field))
      return refuse(refusal_text(name, value.source,
                                 allowed(*what, field) + detail::invalid_entry_hint(*what, field)));
    return to_caf_value(field);
  });
}

// -- the command line -----------------------------------------------------------------------------

namespace {

/// `group` is the full name of `settings`, and empty for all settings.
// NOLINTNEXTLINE(misc-no-recursion): as deep as the groups that CAF's parser has read
std::string unread_setting_in(const caf::actor_system_config& cfg, const std::string& group,
                              const caf::settings& settings) {
  for (const auto& [name, value] : settings) {
    auto full_name = std::string{group}.append(group.empty() ? "" : ".").append(name);
    if (find_option(cfg, full_name) != nullptr)
      continue;
    const auto* inner = caf::get_if<caf::settings>(&value);
    if (inner == nullptr || (!group.empty() && !has_options_below(cfg, full_name)))
      return full_name;
    if (auto unread = unread_setting_in(cfg, full_name, *inner); !unread.empty())
      return unread;
  }
  return {};
}

/// Returns the arguments that CAF reads as options, with `--name value` joined to `--name=value`
/// for our settings.
std::vector<std::string> leading_options(const std::vector<std::string>& arguments) {
  std::vector<std::string> result;
  for (const auto& argument : arguments) {
    const bool is_option = argument.starts_with('-');
    const bool may_be_value = !result.empty() && result.back().find('=') == std::string::npos;
    if (argument == "--" || (!is_option && !may_be_value))
      break;
    if (is_option)
      result.push_back(argument);
    else
      result.back().append("=").append(argument);
  }
  return result;
}

/// Returns "--help" or "--long-help" if the arguments ask for it.
std::optional<std::string> help_option(const std::vector<std::string>& arguments) {
  std::optional<std::string> result;
  for (const auto& option : leading_options(arguments)) {
    auto name = option.substr(0, option.find('='));
    if (name == "--long-help")
      return name;
    if (name == "-h" || name == "-?" || name == "--help")
      result = "--help";
  }
  return result;
}

/// Prints our settings by section, and lets CAF print all other options.
void print_help(caf::actor_system_config& cfg, std::string program, std::string option) {
  auto& options = options_of(cfg);
  caf::config_option_set others;
  for (const auto& each : options) {
    const auto name = each.long_name();
    if (each.category() != view(settings_group) && !is_gossip_setting({name.data(), name.size()}))
      others.add(each);
  }
  if (others.size() != options.size())
    std::cout << settings_help(option == "--long-help", read_config(cfg).value_or(config{}))
              << std::flush;
  const auto all = std::exchange(options, std::move(others));
  char* arguments[] = {program.data(), option.data()};
  (void)compat::parse_arguments(cfg, 2, arguments, true);
  options = all;
}

} // namespace

// -- what is wrong --------------------------------------------------------------------------------

namespace {

std::string explain_argument(const caf::error& what, const std::string& argument) {
  const auto name = argument.substr(0, argument.find('='));
  const auto dot = std::min(name.find('.'), name.size());
  const auto wrong = typing_errors(name.substr(0, dot), "--" + std::string{settings_group});
  if (what == caf::pec::not_an_option && dot < name.size() && wrong == 0)
    return unknown_setting(name.substr(dot + 1));
  if (what == caf::pec::not_an_option && dot < name.size() && wrong == 1)
    return "unknown option " + name + "; did you mean --gossip" + name.substr(dot) + "?";
  if (what == caf::pec::not_an_option)
    return "unknown option " + name + "; see --long-help";
  if (what == caf::pec::missing_argument)
    return name + " needs a value: " + name + "=...";
  return argument + ": " + compat::render(what);
}

/// Like `explain`, and names the expected type if an option's value is invalid.
std::string explain_with_options(const caf::actor_system_config& cfg, const caf::error& failure) {
  const auto argument = compat::position_of(failure).argument.value_or("");
  if (!argument.starts_with("--") || failure == caf::pec::missing_argument)
    return explain(failure);
  const auto name = argument.substr(2, argument.find('=') - 2);
  const auto* option = options_of(cfg).cli_long_name_lookup(name);
  return option == nullptr ? explain(failure)
                           : printable(argument) + "; expected " + expected_value(*option)
                                 + lookalike_hint(argument);
}

} // namespace

std::string explain(const caf::error& parse_error) {
  if (parse_error == caf::sec::cannot_open_file)
    return "the configuration file cannot be opened: " + caf::to_string(parse_error.context());
  const auto [argument, place] = compat::position_of(parse_error);
  if (argument)
    return explain_argument(parse_error, *argument);
  if (!place)
    return compat::render(parse_error);
  return "the configuration file cannot be read at line " + std::to_string(place->first)
         + ", column " + std::to_string(place->second)
         + "; strings need double quotes: name=\"value\"; caf_gossip::parse accepts more forms, "
           "such as 0.5s and a byte order mark";
}

// -- parsing --------------------------------------------------------------------------------------

std::vector<std::string> process_command_line() {
  std::istringstream text{net::read_raw_file("/proc/self/cmdline").value_or("")};
  std::vector<std::string> result;
  for (std::string argument; std::getline(text, argument, '\0');)
    result.push_back(argument);
  return result;
}

void merge_repeated_lists(caf::actor_system_config& cfg,
                          const std::vector<std::string>& command_line) {
  using list = std::vector<std::string>;
  const auto options = leading_options(
      {std::next(command_line.begin(), command_line.empty() ? 0 : 1), command_line.end()});
  for (const auto& entry : all_settings()) {
    const auto* current = caf::get_if(&cfg.content, full_setting_name(entry.name));
    if (!std::holds_alternative<list config::*>(entry.field) || current == nullptr)
      continue;
    const auto prefix = "--" + full_setting_name(entry.name) + "=";
    list merged;
    std::optional<caf::config_value> last;
    for (const auto& option : options) {
      if (!option.starts_with(prefix))
        continue;
      const auto text = option.substr(prefix.size());
      last = parse_anything<list>(text);
      // A malformed value is kept as an element, so that validation reports it.
      const auto items = compat::value_as<list>(*last).value_or(list{text});
      if (items.empty())
        merged.clear();
      std::ranges::copy_if(items, std::back_inserter(merged), [&merged](const auto& item) {
        return std::ranges::find(merged, item) == merged.end();
      });
    }
    // Otherwise the value did not come from this command line, or has only one source.
    const auto is_this_option = [&prefix](const auto& each) { return each.starts_with(prefix); };
    if (last && *last == *current && std::ranges::count_if(options, is_this_option) > 1)
      caf::put(cfg.content, full_setting_name(entry.name), to_caf_value(merged));
  }
}

std::vector<ignored_option> ignored_options(const caf::actor_system_config& cfg) {
  auto rest = compat::remainder(cfg);
  const std::string end = rest.empty() || rest.front().starts_with('-') ? "--" : rest.front();
  // If CAF stops at "--", the remainder also has options that it has read.
  if (const auto dashes = std::ranges::find(rest, end); dashes != rest.end())
    rest.erase(rest.begin(), dashes);
  std::vector<ignored_option> result;
  for (const auto& argument : rest)
    if (argument.starts_with("--") && is_gossip_setting(argument.substr(2)))
      result.push_back({argument.substr(2, argument.find('=') - 2),
                        "options must come before " + in_quotes(end)
                            + "; this one has no effect: " + printable(argument)});
  return result;
}

expected<void> parse(caf::actor_system_config& cfg, int argc, char** argv) {
  cancel_syntax_hint();
  const std::vector<std::string> arguments(argv + std::min(argc, 1), argv + argc);
  if (auto help = help_option(arguments)) {
    print_help(cfg, argv[0], std::move(*help));
    return {};
  }
  const auto named = config_files_in(arguments);
  if (named.size() > 1)
    return refuse("--config-file is given more than once; expected one file");
  const auto file =
      compat::select_file(cfg, named.empty() ? std::nullopt : std::optional{named[0]});
  if (file) {
    if (auto read = read_config_file(cfg, *file, arguments); !read)
      return read;
  }
  auto declared = options_of(cfg);
  options_of(cfg) = detail::with_common_forms(declared);
  const auto failure = compat::parse_arguments(cfg, argc, argv, file.has_value());
  options_of(cfg) = std::move(declared);
  if (failure)
    return refuse(explain_with_options(cfg, failure));
  if (file)
    compat::set_config_file(cfg, *file);
  merge_repeated_lists(cfg, {argv, argv + argc});
  if (const auto ignored = ignored_options(cfg); !ignored.empty())
    return refuse(ignored.front().reason);
  compat::set_polling_defaults(cfg);
  return {};
}

std::string unread_setting(const caf::actor_system_config& cfg) {
  return unread_setting_in(cfg, {}, cfg.content);
}

} // namespace caf_gossip
