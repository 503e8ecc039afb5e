/// Keeps an eye on what protects this node: its keys, and the addresses that it listens on.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include <caf/event_based_actor.hpp>

#include "actors/cluster/events/event_stream_actor.hpp"
#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

/// Returns what strangers on the network can get at, a sentence each.
[[nodiscard]] std::vector<std::string> risks_of(const config& cfg);

/// Publishes the risks as security_warning, at once and then every minute. As often it reads the
/// keys again; when it cannot, it warns too, and those of before stay in use.
caf::behavior security_watch(caf::event_based_actor* self, std::vector<std::string> risks,
                             std::function<expected<void>()> reload_keys,
                             event_stream_actor_handle events);

} // namespace caf_gossip
