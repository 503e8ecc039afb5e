/// The test kit's actor system, for tests that need no cluster.
#pragma once

#include "seam/test_kit/virtual_system.hpp"

namespace caf_gossip::test {

using caf_gossip::detail::virtual_scheduler;
using caf_gossip::detail::virtual_system;

} // namespace caf_gossip::test
