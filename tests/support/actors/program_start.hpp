/// The working directory, environment and parser from which a program gets its settings.
#pragma once

#include <cstdlib>
#include <filesystem>
#include <string>
#include <vector>

#include <caf/actor_system_config.hpp>

#include "actors/cluster/module/options.hpp"
#include "actors/cluster/module/settings_audit.hpp"
#include "caf_gossip/cluster.hpp"
#include "tests/support/actors/command_line.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

/// Runs a test in an empty directory, and removes the variables that it has set.
class program_start {
public:
  program_start() { std::filesystem::current_path(directory_.file(".")); }
  ~program_start() {
    for (const auto& name : variables_)
      ::unsetenv(name.c_str());
    std::filesystem::current_path(previous_);
  }

  program_start(const program_start&) = delete;
  program_start& operator=(const program_start&) = delete;

  void set_variable(const std::string& name, const std::string& value) {
    ::setenv(variables_.emplace_back(name).c_str(), value.c_str(), 1);
  }

private:
  const std::filesystem::path previous_ = std::filesystem::current_path();
  const temporary_folder directory_;
  std::vector<std::string> variables_;
};

/// `caf_gossip::parse`, or `cfg.parse` as in `CAF_MAIN`.
enum class config_parser { library, caf };

/// Returns the settings that the module would start with.
inline audited_settings audit_with(config_parser chosen, std::vector<std::string> arguments = {}) {
  caf::actor_system_config cfg;
  add_options(cfg);
  command_line line{arguments};
  if (chosen == config_parser::library) {
    if (const auto parsed = parse(cfg, line.argc(), line.argv()); !parsed)
      return {tl::unexpected{parsed.error()}, {}};
  } else if (const auto failure = cfg.parse(line.argc(), line.argv())) {
    return {fail(errc::invalid_config, explain(failure)), {}};
  }
  arguments.emplace(arguments.begin(), line.argv()[0]);
  return audit_settings(cfg, arguments, true);
}

} // namespace caf_gossip::test
