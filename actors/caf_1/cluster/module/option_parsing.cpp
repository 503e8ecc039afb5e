#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <iterator>
#include <sstream>
#include <system_error>

#include <caf/config_option_set.hpp>
#include <caf/pec.hpp>

#include "caf_gossip/net/text_file.hpp"
#include "seam/module/options.hpp"
#include "seam/runtime.hpp"

namespace caf_gossip::compat {

namespace {

constexpr const char* default_ini_file = "caf-application.ini";

/// Skips white space and the comments of CAF's syntax.
std::string_view from_first_token(std::string_view text) {
  for (;;) {
    text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
    if (!text.starts_with('#'))
      return text;
    text.remove_prefix(std::min(text.find('\n'), text.size()));
  }
}

/// Returns the options without the variables that CAF would write to.
caf::config_option_set detached_options(const caf::actor_system_config& cfg) {
  static const caf::config_option::meta_state flag{
      [](void*, caf::config_value&) { return caf::error{}; }, nullptr, "bool"};
  static const caf::config_option::meta_state other{flag.sync, nullptr, "value"};
  caf::config_option_set options;
  for (const auto& option : const_cast<caf::actor_system_config&>(cfg).custom_options())
    options.add({(option.has_flat_cli_name() ? "?" : "") + std::string{option.category()},
                 std::string{option.long_name()}.append(",").append(option.short_names()), "",
                 option.is_flag() ? &flag : &other});
  return options;
}

/// CAF ignores the last argument if it is an option that lacks its value. Before the last one, it
/// takes the next option for the value, which only the program's own options may want.
std::optional<std::string> option_without_value(const caf::actor_system_config& cfg,
                                                const std::vector<std::string>& arguments) {
  const auto options = detached_options(cfg);
  for (auto argument = arguments.begin(); argument != arguments.end(); ++argument) {
    const auto next = std::next(argument);
    if (next != arguments.end() && !(argument->starts_with("--gossip.") && next->starts_with("--")))
      continue;
    caf::settings unused;
    const auto [code, position] = options.parse(unused, arguments.begin(), next);
    if (code == caf::pec::missing_argument && position == next)
      return *argument;
  }
  return std::nullopt;
}

/// Turns --scheduler.max-threads=2 of CAF 0.17 into --caf.scheduler.max-threads=2, unless the
/// program has an option of that name. Returns all other arguments unchanged.
std::string with_present_name(caf::actor_system_config& cfg, const std::string& argument) {
  if (!argument.starts_with("--"))
    return argument;
  const auto name = argument.substr(2, argument.find('=') - 2);
  const auto& options = cfg.custom_options();
  const bool is_renamed = options.cli_long_name_lookup(name) == nullptr
                          && options.cli_long_name_lookup(name_of_ini_setting(name)) != nullptr;
  return is_renamed ? "--" + name_of_ini_setting(argument.substr(2)) : argument;
}

std::vector<std::string> candidate_files(caf::actor_system_config& cfg) {
  const auto paths = cfg.config_file_paths();
  if (paths.empty())
    return {default_file, default_ini_file};
  return {paths.begin(), paths.end()};
}

/// As CAF does when it opens the file itself, so that the option is not in the remainder.
void erase_file_option(std::vector<std::string>& arguments) {
  std::erase_if(arguments, [](const auto& each) { return each.starts_with("--config-file="); });
  if (const auto option = std::ranges::find(arguments, "--config-file");
      arguments.end() - option > 1)
    arguments.erase(option, option + 2);
}

} // namespace

std::string parse_text(std::string_view text) {
  if (text.size() >= 2 && text.starts_with('"') && text.ends_with('"'))
    if (const auto value = caf::config_value::parse(text))
      return value_as<std::string>(*value).value_or(std::string{text});
  return std::string{text};
}

/// For a service named "gossip", Kubernetes sets GOSSIP_PORT to a URL such as tcp://10.0.0.1:7946,
/// and for "gossip-actors" it sets GOSSIP_ACTORS_PORT.
std::string declared_name(std::string_view group, std::string_view name) {
  const caf::config_option by_default{group, name, "", nullptr};
  const char* const value = std::getenv(by_default.env_var_name_cstr());
  const bool is_url = name.ends_with("port") && value != nullptr
                      && std::string_view{value}.find("://") != std::string::npos;
  return is_url ? without_variable(name) : std::string{name};
}

std::optional<std::string> file_of_environment() {
  const char* const path = std::getenv("CONFIG_FILE");
  return path == nullptr || *path == '\0' ? std::nullopt : std::optional<std::string>{path};
}

std::optional<std::string> select_file(caf::actor_system_config& cfg,
                                       const std::optional<std::string>& named) {
  if (named)
    return named;
  if (auto path = file_of_environment())
    return path;
  for (const auto& path : candidate_files(cfg))
    if (std::error_code ignored; std::filesystem::exists(path, ignored))
      return path;
  return std::nullopt;
}

/// CAF takes the end of the file inside of a string or a group for success, and drops the group.
bool is_truncated(const std::string& path) {
  const auto raw = net::read_raw_file(path).value_or("");
  if (std::istringstream as_is{raw}; !caf::actor_system_config::parse_config(as_is))
    return false; // CAF reports that itself, unless our parser has read the file.
  const std::string text{from_first_token(raw)};
  // Nothing may follow the braces around a whole file, so they become those of a group.
  std::istringstream longer{(text.starts_with('{') ? "file = " : "") + text
                            + "\nend-of-file = true\n"};
  const auto whole = caf::actor_system_config::parse_config(longer);
  return !whole || !whole->contains("end-of-file");
}

std::vector<std::string> skipped_files(caf::actor_system_config& cfg) {
  const auto used = config_file(cfg);
  if (cfg.program_name().empty() || (!used.empty() && used != default_file))
    return {};
  std::vector<std::string> paths{default_ini_file};
  for (const auto& path : candidate_files(cfg))
    if (used.empty() && !net::may_read_file(path))
      paths.push_back(path);
  return paths;
}

std::string name_of_ini_setting(const std::string& name) {
  for (const auto* group : {"scheduler.", "work-stealing.", "middleman."})
    if (name.starts_with(group))
      return option_name(name);
  return name;
}

caf::error parse_arguments(caf::actor_system_config& cfg, int argc, char** argv,
                           bool has_read_file) {
  std::vector<std::string> arguments(argv + std::min(argc, 1), argv + argc);
  if (has_read_file)
    erase_file_option(arguments);
  std::vector<char*> pointers(argv, argv + std::min(argc, 1));
  for (auto& argument : arguments) {
    argument = with_present_name(cfg, argument);
    pointers.push_back(argument.data());
  }
  if (const auto option = option_without_value(cfg, arguments))
    return caf::make_error(caf::pec::missing_argument, *option);
  const auto count = static_cast<int>(pointers.size());
  std::istringstream nothing;
  return has_read_file ? cfg.parse(count, pointers.data(), nothing)
                       : cfg.parse(count, pointers.data());
}

/// Each aggressive poll is a timed wait in the kernel. CAF then waits 500 times for 50 µs, which
/// the kernel's timer slack doubles, and steals after every fifth wait. These values steal as often
/// and for as long. A new job ends a wait at once.
void set_polling_defaults(caf::actor_system_config& cfg) {
  const auto* group = caf::get_if<caf::settings>(&cfg.content, "caf.work-stealing");
  if (group != nullptr && !group->empty())
    return;
  cfg.set("caf.work-stealing.aggressive-poll-attempts", 0);
  cfg.set("caf.work-stealing.moderate-poll-attempts", 100);
  cfg.set("caf.work-stealing.moderate-sleep-duration",
          caf::timespan{std::chrono::microseconds{450}});
  cfg.set("caf.work-stealing.moderate-steal-interval", 1);
}

parse_position position_of(const caf::error& failure) {
  const auto text = failure.what();
  if (text.starts_with('-'))
    return {std::string{text}, std::nullopt};
  constexpr std::string_view before_line = "invalid syntax in line ";
  const auto found = text.find(before_line);
  if (found == std::string_view::npos)
    return {};
  std::istringstream rest{std::string{text.substr(found + before_line.size())}};
  std::pair<std::int64_t, std::int64_t> place;
  std::string word;
  rest >> place.first >> word >> place.second;
  return {std::nullopt, place};
}

std::optional<std::string> ignored_input(const caf::actor_system_config& cfg,
                                         const std::vector<std::string>& command_line) {
  if (caf::get_if(&cfg.content, "caf.gossip") != nullptr)
    return "the group gossip is nested in the group caf; move it to the top level";
  if (command_line.empty() || command_line.front() != cfg.program_name())
    return std::nullopt; // The configuration was not parsed from this command line.
  if (const auto last = option_without_value(cfg, {command_line.begin() + 1, command_line.end()}))
    return *last + " needs a value: " + *last + "=...";
  return std::nullopt;
}

} // namespace caf_gossip::compat
