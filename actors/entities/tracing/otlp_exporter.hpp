/// Sends spans to a collector over OTLP/HTTP.
#pragma once

#include "actors/entities/tracing/otel_settings.hpp"
#include "actors/entities/tracing/span_queue.hpp"

namespace caf_gossip::detail {

/// `settings` must have an endpoint.
[[nodiscard]] span_exporter make_otlp_exporter(otel_settings settings);

} // namespace caf_gossip::detail
