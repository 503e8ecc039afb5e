/// Finds the nodes behind seeds such as "dns:gossip.example.org:7946".
#pragma once

#include <memory>
#include <vector>

#include <caf/event_based_actor.hpp>

#include "actors/cluster/membership/membership_coordinator_actor.hpp"
#include "actors/cluster/membership/shared_view.hpp"
#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/config/settings.hpp"
#include "caf_gossip/base/seed_function.hpp"
#include "caf_gossip/net/transport.hpp"

namespace caf_gossip {

/// The sources among the seeds of a configuration.
[[nodiscard]] std::vector<seed_source> seed_sources(const config& cfg);

/// Passes a start_membership on to the membership with what is known of the seeds by then, and
/// tells it whenever more is known. A file that cannot be read ends the start. Looks all up again
/// every two seconds while this node is alone, and then every half minute. It reads files, so spawn
/// it detached.
caf::behavior seed_finder(caf::event_based_actor* self, std::vector<seed_source> sources,
                          seed_function function, const membership_actor_handle& membership,
                          std::shared_ptr<const shared_view> view,
                          std::shared_ptr<net::transport> network);

} // namespace caf_gossip
