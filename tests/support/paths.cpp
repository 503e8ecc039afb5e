#include "tests/support/paths.hpp"

namespace caf_gossip::test {

std::string source_path(const std::string& relative) {
  return CAF_GOSSIP_SOURCE_DIR "/" + relative;
}

std::string build_path(const std::string& relative) {
  return CAF_GOSSIP_BUILD_DIR "/" + relative;
}

} // namespace caf_gossip::test
