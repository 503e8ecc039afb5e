#include <algorithm>
#include <filesystem>
#include <sstream>
#include <system_error>

#include "caf_gossip/net/text_file.hpp"
#include "seam/module/options.hpp"

namespace caf_gossip::compat {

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
  std::vector<char*> arguments(argv, argv + argc);
  std::string joined;
  const auto option =
      std::find(arguments.begin(), arguments.end(), std::string_view{"--config-file"});
  if (arguments.end() - option > 1) {
    joined = std::string{"--config-file="} + option[1];
    *option = joined.data();
    arguments.erase(option + 1);
  }
  std::istringstream nothing;
  return cfg.parse(static_cast<int>(arguments.size()), arguments.data(), nothing);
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
