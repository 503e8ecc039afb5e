#include "actors/cluster/module/environment.hpp"

#include <cstdlib>

#include <caf/actor_system_config.hpp>
#include <caf/config_option_set.hpp>
#include <caf/settings.hpp>

#include "actors/cluster/module/option_names.hpp"
#include "caf_gossip/base/config/settings.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/net/process_environment.hpp"
#include "seam/module/options.hpp"

namespace caf_gossip {

namespace {

constexpr std::string_view variable_prefix = "GOSSIP_";

/// Kubernetes sets these for each service whose name is "gossip" or starts with "gossip-".
bool is_service_link(const std::string& variable) {
  const auto has = [&](const char* part) { return variable.find(part) != std::string::npos; };
  return has("_SERVICE_HOST=") || has("_SERVICE_PORT") || (has("_PORT=") && has("://"))
         || (has("_PORT_") && (has("_TCP") || has("_UDP") || has("_SCTP")));
}

/// Returns nothing if the variable is in use.
std::optional<std::string> variable_advice(const caf::actor_system_config& cfg,
                                           const std::string& variable) {
  for (const auto& option : options_of(cfg))
    if (compat::variable_of(option) == variable)
      return std::nullopt;
  const auto name = normalized_setting_name(variable.substr(variable_prefix.size()));
  const auto similar = full_setting_name(similar_setting(name));
  const auto* option = find_option(cfg, similar);
  if (option == nullptr)
    return "it names no setting, see --long-help";
  if (const auto correct = compat::variable_of(*option); !correct.empty())
    return "did you mean " + correct + "?";
  // A script or the program may have passed the value on.
  if (find_setting(name) != nullptr && caf::get_if(&cfg.content, similar) != nullptr)
    return std::nullopt;
  return "set " + similar + " in the configuration file or on the command line";
}

} // namespace

std::optional<std::string> environment_value(const caf::actor_system_config& cfg,
                                             std::string_view name) {
  const auto* option = find_option(cfg, name);
  const char* value =
      option == nullptr ? nullptr : std::getenv(compat::variable_of(*option).c_str());
  return value == nullptr ? std::nullopt : std::optional<std::string>{value};
}

std::vector<std::string> environment_warnings(const caf::actor_system_config& cfg) {
  std::vector<std::string> warnings;
  for (const auto& variable : net::process_environment()) {
    if (!variable.starts_with(variable_prefix) || is_service_link(variable))
      continue;
    const auto name = variable.substr(0, variable.find('='));
    if (const auto advice = variable_advice(cfg, name))
      warnings.push_back("the environment variable " + printable(name) + " is ignored; " + *advice);
  }
  return warnings;
}

} // namespace caf_gossip
