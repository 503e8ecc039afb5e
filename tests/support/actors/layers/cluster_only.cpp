#include "tests/support/actors/deterministic_actors.hpp"

namespace caf_gossip::test {

extension_factory linked_extensions(const deterministic_actors&) {
  return {};
}

} // namespace caf_gossip::test
