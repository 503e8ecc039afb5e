/// Configuration files for the parser of CAF 0.17.
#pragma once

#include <string>

namespace caf_gossip::test {

/// The first of the `name=value` lines becomes line 2.
inline std::string group_in_caf_syntax(const std::string& name, const std::string& lines) {
  return "[" + name + "]\n" + lines + "\n";
}

} // namespace caf_gossip::test
