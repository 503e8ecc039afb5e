#include <algorithm>
#include <filesystem>
#include <sstream>
#include <system_error>

#include "actors/cluster/module/option_names.hpp"
#include "caf_gossip/net/text_file.hpp"
#include "seam/module/options.hpp"

namespace caf_gossip::compat {

namespace {

/// Turns `--flag` into `--flag=true`, up to where CAF stops. The first argument is the program.
void complete_flags(const caf::config_option_set& options, std::vector<std::string>& arguments) {
  for (std::size_t index = 1; index < arguments.size(); ++index) {
    auto& argument = arguments[index];
    if (argument.size() < 2 || argument == "--" || !argument.starts_with('-'))
      return;
    if (argument.size() == 2) {
      const auto* option = options.cli_short_name_lookup(argument[1]);
      index += option != nullptr && !option->is_flag() ? 1U : 0U;
    } else if (argument.starts_with("--")) {
      const auto name = argument.substr(2, argument.size() - (argument.ends_with('=') ? 3 : 2));
      const auto* option = options.cli_long_name_lookup(name);
      if (option != nullptr && option->type_name() == view(flag_with_value))
        argument += argument.ends_with('=') ? "true" : "=true";
    }
  }
}

} // namespace

std::optional<std::string> select_file(caf::actor_system_config& cfg,
                                       const std::optional<std::string>& named) {
  std::error_code ignored;
  if (named || !std::filesystem::exists(cfg.config_file_path, ignored))
    return named;
  return cfg.config_file_path;
}

std::vector<std::string> skipped_files(caf::actor_system_config& cfg) {
  if (cfg.config_file_path != default_file)
    return {};
  std::vector<std::string> paths{"caf-application.conf"};
  if (!net::may_read_file(default_file))
    paths.emplace_back(default_file);
  return paths;
}

/// CAF takes the value of a long option only behind a `=`.
caf::error parse_arguments(caf::actor_system_config& cfg, int argc, char** argv, bool) {
  std::vector<std::string> arguments(argv, argv + argc);
  if (const auto option = std::ranges::find(arguments, "--config-file");
      arguments.end() - option > 1) {
    option->append("=").append(option[1]);
    arguments.erase(option + 1);
  }
  complete_flags(options_of(cfg), arguments);
  std::vector<char*> pointers;
  pointers.reserve(arguments.size());
  for (auto& argument : arguments)
    pointers.push_back(argument.data());
  std::istringstream nothing;
  return cfg.parse(static_cast<int>(pointers.size()), pointers.data(), nothing);
}

parse_position position_of(const caf::error& failure) {
  if (!failure || failure.context().empty() || !failure.context().match_element<caf::settings>(0))
    return {};
  const auto& place = failure.context().get_as<caf::settings>(0);
  if (const auto argument = caf::get_if<std::string>(&place, "argument"))
    return {*argument, std::nullopt};
  const auto line = caf::get_if<std::int64_t>(&place, "line");
  const auto column = caf::get_if<std::int64_t>(&place, "column");
  if (!line || !column)
    return {};
  return {std::nullopt, std::pair{*line, *column}};
}

} // namespace caf_gossip::compat
