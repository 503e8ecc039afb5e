#include "caf_gossip/net/process_environment.hpp"

#include <unistd.h>

namespace caf_gossip::net {

std::vector<std::string> process_environment() {
  std::vector<std::string> variables;
  for (char** entry = ::environ; entry != nullptr && *entry != nullptr; ++entry)
    variables.emplace_back(*entry);
  return variables;
}

} // namespace caf_gossip::net
