#include "actors/module/configuration_file.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>
#include <string_view>
#include <utility>
#include <vector>

#include <caf/actor_system_config.hpp>
#include <caf/config_option.hpp>
#include <caf/message.hpp>
#include <caf/pec.hpp>
#include <caf/sec.hpp>
#include <caf/settings.hpp>

#include "actors/module/options.hpp"
#include "caf_gossip/base/config/settings.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/net/text_file.hpp"

namespace caf_gossip {

namespace {

constexpr std::string_view global_group = "global";
constexpr std::string_view file_option = "--config-file=";

auto refuse(std::string why) {
  return fail(errc::invalid_config, std::move(why));
}

std::string name_in_text(const std::string& file) {
  return "the configuration file '" + printable(file) + "'";
}

/// The group and the name in it.
std::pair<std::string_view, std::string_view> split(std::string_view full) {
  const auto dot = full.rfind('.');
  return dot == std::string_view::npos ? std::pair{global_group, full}
                                       : std::pair{full.substr(0, dot), full.substr(dot + 1)};
}

bool is_ours(std::string_view full) {
  return full.size() > settings_group.size() && full.starts_with(settings_group)
         && full[settings_group.size()] == '.';
}

/// Would anybody call our group so? Other groups may belong to the program, which may read them
/// without declaring them.
bool is_meant_for_us(const caf::actor_system_config& cfg, std::string_view group) {
  constexpr std::string_view others[] = {"global", "cluster", "caf_gossip", "caf-gossip", "GOSSIP"};
  return std::find(std::begin(others), std::end(others), group) != std::end(others)
         || typing_errors(group, settings_group) <= 1 || is_declared_group(cfg, group);
}

std::string kind_of(const caf::config_option& option) {
  static const std::map<std::string, std::string> meanings{
      {"string", "a text in double quotes"},
      {"atom", "a word in single quotes"},
      {"timespan", "a time with its unit, such as 5s"},
      {"boolean", "true or false"},
      {"bool", "true or false"}};
  const auto type = option.type_name();
  const std::string name{type.begin(), type.end()};
  const auto known = meanings.find(name);
  return known == meanings.end() ? "a value of the type " + name : known->second;
}

/// CAF would take 010 for 8.
std::string as_decimal(std::string word) {
  const auto first = word.starts_with('-') ? 1U : 0U;
  while (word.size() > first + 1 && word[first] == '0' && word[first + 1] >= '0'
         && word[first + 1] <= '9')
    word.erase(first, 1);
  return word;
}

/// Times and truth values may be written as in our own group.
caf::expected<caf::config_value> value_for(const caf::config_option* option,
                                           const file_value& what) {
  const auto takes = [&](auto sample) {
    return option != nullptr && !option->check(caf::config_value{sample});
  };
  constexpr auto longest = std::chrono::floor<std::chrono::milliseconds>(caf::timespan::max());
  if (std::chrono::milliseconds time{};
      takes(caf::timespan{}) && read_value(what.text, time) && time.count() > 0 && time <= longest)
    return caf::config_value{caf::timespan{time}};
  if (bool truth = false; takes(true) && read_value(what.text, truth))
    return caf::config_value{truth};
  return caf::config_value::parse(as_decimal(what.source));
}

/// Returns what a line says, of a setting of ours, of CAF or of the program.
expected<caf::config_value> value_of_line(const caf::actor_system_config& cfg,
                                          const file_setting& what) {
  if (is_ours(what.name))
    return own_value(what.name.substr(settings_group.size() + 1), what.value);
  const auto [group, name] = split(what.name);
  const auto* option = find_option(cfg, group, name);
  if (option == nullptr && is_setting(name) && is_meant_for_us(cfg, group))
    return refuse("nobody reads " + what.name + "; it belongs below [gossip]");
  auto value = value_for(option, what.value);
  const bool has_no_quotes = value && what.value.is == file_value::kind::word
                             && caf::holds_alternative<std::string>(*value);
  if (!value || has_no_quotes || (option != nullptr && option->check(*value)))
    return refuse(
        what.name + " = " + printable(what.value.source) + "; allowed is "
        + (option == nullptr ? "a text in double quotes, a number or a time" : kind_of(*option)));
  return std::move(*value);
}

std::string in_line(const std::string& file, const file_setting& where, const std::string& why) {
  return name_in_text(file) + ", line " + std::to_string(where.line) + ": " + why;
}

/// A pipe cannot be read a second time.
std::string read_again(const caf::actor_system_config& cfg) {
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(cfg.config_file_path, ignored))
    return {};
  return net::read_text_file(cfg.config_file_path).value_or("");
}

expected<void> read_file(caf::actor_system_config& cfg, const std::string& path) {
  const auto text = net::read_text_file(path);
  if (!text)
    return refuse(name_in_text(path) + " " + text.error().text);
  const auto read = read_settings(*text);
  if (read.failure)
    return refuse(name_in_text(path) + ", " + read.failure->text);
  for (const auto& one : read.all) {
    auto value = value_of_line(cfg, one);
    if (!value)
      return refuse(in_line(path, one, value.error().text));
    const auto [group, name] = split(one.name);
    if (const auto* option = find_option(cfg, group, name))
      option->store(*value);
    caf::put(cfg.content, one.name, std::move(*value));
  }
  return {};
}

bool asks_for_help(const std::string& argument) {
  return argument == "-h" || argument == "-?" || argument == "--help" || argument == "--long-help";
}

} // namespace

// -- what is wrong --------------------------------------------------------------------------------

namespace {

/// CAF says where it stopped: in an argument, or at a line and a column of the file.
const caf::settings* place_of(const caf::error& what) {
  const auto& context = what.context();
  return context.size() > 0 && context.match_element<caf::settings>(0)
             ? &context.get_as<caf::settings>(0)
             : nullptr;
}

std::string explain_argument(const caf::error& what, const std::string& argument) {
  const auto name = argument.substr(0, argument.find('='));
  const auto dot = std::min(name.find('.'), name.size());
  const auto wrong = typing_errors(name.substr(0, dot), "--" + std::string{settings_group});
  if (what == caf::pec::not_an_option && dot < name.size() && wrong == 0)
    return unknown_setting(name.substr(dot + 1));
  if (what == caf::pec::not_an_option && dot < name.size() && wrong == 1)
    return name + " is no option; did you mean --gossip" + name.substr(dot) + "?";
  if (what == caf::pec::not_an_option)
    return name + " is no option; --long-help lists all";
  if (what == caf::pec::missing_argument)
    return name + " needs a value: " + name + "=...";
  return argument + ": " + caf::actor_system_config::render(what);
}

} // namespace

std::string explain(const caf::error& parse_error) {
  if (parse_error == caf::sec::cannot_open_file)
    return "the configuration file cannot be opened: " + caf::to_string(parse_error.context());
  const auto* place = place_of(parse_error);
  if (place == nullptr)
    return caf::actor_system_config::render(parse_error);
  if (const auto argument = caf::get_if<std::string>(place, "argument"))
    return explain_argument(parse_error, *argument);
  const auto line = caf::get_if<std::int64_t>(place, "line");
  const auto column = caf::get_if<std::int64_t>(place, "column");
  if (!line || !column)
    return caf::actor_system_config::render(parse_error);
  return "the configuration file cannot be read at line " + std::to_string(*line) + ", column "
         + std::to_string(*column) + "; texts stand in double quotes there: name=\"value\"";
}

// -- reading --------------------------------------------------------------------------------------

expected<void> parse(caf::actor_system_config& cfg, int argc, char** argv) {
  const std::vector<std::string> arguments(argv + std::min(argc, 1), argv + argc);
  const auto names_file = [](const auto& one) { return one.starts_with(file_option); };
  if (std::count_if(arguments.begin(), arguments.end(), names_file) > 1)
    return refuse("--config-file is given more than once; allowed is one file");
  const auto named = std::find_if(arguments.begin(), arguments.end(), names_file);
  if (named != arguments.end())
    cfg.config_file_path = named->substr(file_option.size());
  std::error_code ignored;
  const bool is_there =
      named != arguments.end() || std::filesystem::exists(cfg.config_file_path, ignored);
  if (is_there && std::none_of(arguments.begin(), arguments.end(), asks_for_help))
    if (auto read = read_file(cfg, cfg.config_file_path); !read)
      return read;
  std::istringstream nothing;
  if (const auto failure = cfg.parse(argc, argv, nothing))
    return refuse(explain(failure));
  const auto& rest = cfg.remainder;
  for (auto i = rest.begin(); i != rest.end(); ++i)
    if (i->starts_with("--" + std::string{settings_group} + "."))
      return refuse("options stand before '" + printable(rest.front())
                    + "', or nobody reads them: " + printable(*i));
  return {};
}

error with_line(const caf::actor_system_config& cfg, error why) {
  if (why.code != errc::invalid_config)
    return why;
  const auto lines = read_settings(read_again(cfg)).all;
  std::istringstream words{why.text};
  for (std::string name; words >> name;) {
    name.erase(name.find_last_not_of(",.:;") + 1);
    const auto line = std::ranges::find(lines, name, &file_setting::name);
    const auto* in_effect = line == lines.end() ? nullptr : caf::get_if(&cfg.content, name);
    if (in_effect == nullptr)
      continue;
    if (const auto written = value_of_line(cfg, *line); written && *written == *in_effect)
      return {why.code, in_line(cfg.config_file_path, *line, why.text)};
  }
  return why;
}

expected<void> check_nothing_lost(const caf::actor_system_config& cfg) {
  const auto text = read_again(cfg);
  if (text.empty())
    return {};
  // The program may not have read this file. What counts is what CAF drops without an error.
  std::ifstream again{cfg.config_file_path};
  const auto by_caf = caf::actor_system_config::parse_config(again);
  if (!by_caf)
    return {};
  const auto read = read_settings(text);
  const auto is_lost = [&](const file_setting& one) {
    return is_ours(one.name) && caf::get_if(&cfg.content, one.name) == nullptr
           && caf::get_if(&*by_caf, one.name) == nullptr;
  };
  const bool has_lost_all = read.failure && text.find("[gossip]") != std::string::npos
                            && cfg.content.find("gossip") == cfg.content.end();
  if (!has_lost_all && std::none_of(read.all.begin(), read.all.end(), is_lost))
    return {};
  const auto why = read.failure ? read.failure->text
                                : "line " + std::to_string(read.all.back().line) + ": "
                                      + read.all.back().name + " is not finished";
  return refuse(name_in_text(cfg.config_file_path) + " was not read to its end: " + why);
}

std::string unread_setting(const caf::actor_system_config& cfg) {
  for (const auto& [group, value] : cfg.content) {
    const auto* settings = caf::get_if<caf::settings>(&value);
    if (settings == nullptr && find_option(cfg, global_group, group) == nullptr)
      return group;
    if (settings != nullptr)
      for (const auto& [name, unused] : *settings)
        if (find_option(cfg, group, name) == nullptr)
          return std::string{group}.append(".").append(name);
  }
  return {};
}

} // namespace caf_gossip
