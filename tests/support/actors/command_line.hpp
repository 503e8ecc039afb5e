/// The arguments of `main`, for tests of the configuration.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include <caf/fwd.hpp>

#include "caf_gossip/cluster.hpp"

namespace caf_gossip::test {

class command_line {
public:
  /// `arguments` are those behind the name of the program.
  explicit command_line(std::vector<std::string> arguments) : arguments_(std::move(arguments)) {
    arguments_.insert(arguments_.begin(), "program");
    for (auto& argument : arguments_)
      pointers_.push_back(argument.data());
  }

  command_line(const command_line&) = delete;
  command_line& operator=(const command_line&) = delete;

  [[nodiscard]] int argc() const { return static_cast<int>(pointers_.size()); }
  [[nodiscard]] char** argv() { return pointers_.data(); }

private:
  std::vector<std::string> arguments_;
  std::vector<char*> pointers_;
};

inline expected<void> parse_command_line(caf::actor_system_config& cfg,
                                         std::vector<std::string> arguments) {
  command_line line{std::move(arguments)};
  return parse(cfg, line.argc(), line.argv());
}

} // namespace caf_gossip::test
