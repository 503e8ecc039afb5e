#include "caf_gossip/program_end.hpp"

#include "actors/cluster/module/module.hpp"

namespace caf_gossip {

// NOLINTNEXTLINE(bugprone-exception-escape): `shared_from_this` finds an owner of each link
leave_on_return::~leave_on_return() {
  if (node_.owner() != nullptr)
    node_.owner()->finish();
}

} // namespace caf_gossip
