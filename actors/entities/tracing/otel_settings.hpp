/// OpenTelemetry's environment variables. Docs: guide/tracing.md.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "actors/entities/tracing/trace_sampler.hpp"
#include "actors/http/http_client.hpp"
#include "caf_gossip/span_record.hpp"

namespace caf_gossip::detail {

struct span_batching {
  /// Deviation: the SDKs' 2048 would not hold the spans of 200 concurrent requests.
  std::size_t queue_spans_max = 65536;
  std::size_t batch_spans_max = 512;
  /// Before an incomplete batch leaves. Deviation: the SDKs wait 5 s, and lose more in a crash.
  std::chrono::milliseconds delay{200};
};

struct otel_settings {
  /// Without a value, the export is off.
  std::optional<http_url> endpoint{};
  http_fields headers{};
  net::certificate_files certificates{};
  std::chrono::milliseconds timeout{10'000};
  span_attributes resource{};
  span_batching batching{};
  trace_sampler sampler{};
  /// One for each invalid or unsupported value. They quote no header or URL, which may be secret.
  std::vector<std::string> warnings{};
};

/// `environment` returns an empty string for an unset variable.
[[nodiscard]] otel_settings
read_otel_settings(const std::function<std::string(const std::string&)>& environment);

} // namespace caf_gossip::detail
