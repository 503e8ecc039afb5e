/// A finished span, as a sink receives it. Docs: guide/tracing.md.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <variant>

#include "caf_gossip/trace_context.hpp"

namespace caf_gossip {

/// The numbers are those of OTLP.
enum class span_kind { internal = 1, server, client, producer, consumer };

using span_value = std::variant<std::string, std::int64_t, double, bool>;
using span_attributes = std::map<std::string, span_value>;

struct span_record {
  std::string name{};
  span_kind kind = span_kind::internal;
  span_attributes attributes{};
  /// Set if the operation failed.
  std::optional<std::string> error{};
  /// The span of another trace that caused this span, if any.
  trace_context link{};
  /// Has the ids of the trace and of this span.
  trace_context context{};
  /// Empty for a root.
  std::string parent_span_id{};
  /// The id of the node that recorded the span.
  std::string node{};
  std::chrono::system_clock::time_point start{};
  std::chrono::system_clock::time_point end{};
};

using span_sink = std::function<void(const span_record&)>;

/// A span counts once for the collector, and once for the sink.
struct tracing_metrics {
  std::uint64_t spans_exported = 0;
  std::uint64_t spans_dropped = 0;
  std::uint64_t spans_truncated = 0;
  /// New traces that the default sampler has left out.
  std::uint64_t traces_rate_limited = 0;
  /// Spans whose incoming headers were invalid or too large.
  std::uint64_t headers_malformed = 0;
  /// Messages that lost their trace context to a size limit. Each attempt
  /// counts.
  std::uint64_t contexts_dropped = 0;
};

} // namespace caf_gossip
