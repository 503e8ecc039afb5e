/// Configures the tracer of a node.
#pragma once

#include <memory>

#include <caf/fwd.hpp>

#include "actors/entities/tracing/tracer.hpp"
#include "caf_gossip/base/config/config.hpp"

namespace caf_gossip::detail {

/// Reads the OTEL_ variables and prints their warnings, except in virtual time.
[[nodiscard]] std::shared_ptr<tracer> make_node_tracer(caf::actor_system& sys, const config& cfg);

} // namespace caf_gossip::detail
