/// The operator's command that gives up the states of lost shards.
#pragma once

#include <cstddef>
#include <string>

#include <caf/fwd.hpp>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip::detail {

/// Asks the hosts of `type` in turn, and returns the number of shards that now start. Errors:
/// invalid_argument; those of a survey; that of the first host that has not responded.
[[nodiscard]] expected<std::size_t> accept_loss_on_hosts(caf::actor_system& sys,
                                                         const std::string& type);

} // namespace caf_gossip::detail
