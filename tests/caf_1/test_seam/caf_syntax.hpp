/// Configuration files for the parser of CAF 1.x.
#pragma once

#include <string>

namespace caf_gossip::test {

/// The first of the `name=value` lines becomes line 2.
inline std::string group_in_caf_syntax(const std::string& name, const std::string& lines) {
  return name + " {\n" + lines + "\n}\n";
}

} // namespace caf_gossip::test
