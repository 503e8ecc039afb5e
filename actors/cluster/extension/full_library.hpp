/// What a node of the cluster library alone says about remote actors and entities.
#pragma once

#include <string>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip::detail {

[[nodiscard]] inline error missing_full_library(const std::string& subject) {
  return {errc::disabled,
          subject
              + " needs remote actors or entities, which this program has not loaded; link "
                "caf_gossip::actors, and call caf_gossip::load instead of load_cluster"};
}

} // namespace caf_gossip::detail
