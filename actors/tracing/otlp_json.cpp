#include "actors/tracing/otlp_json.hpp"

#include <cmath>

#include <nlohmann/json.hpp>

#include "actors/tracing/trace_data.hpp"

namespace caf_gossip::detail {

namespace {

/// Protobuf's JSON has strings for 64-bit integers and for numbers that are not finite.
struct otlp_value_writer {
  void operator()(const std::string& text) const { value["stringValue"] = text; }
  void operator()(std::int64_t number) const { value["intValue"] = std::to_string(number); }
  void operator()(bool flag) const { value["boolValue"] = flag; }
  void operator()(double number) const {
    if (std::isfinite(number))
      value["doubleValue"] = number;
    else
      value["doubleValue"] = std::isnan(number) ? "NaN" : (number > 0 ? "Infinity" : "-Infinity");
  }

  nlohmann::json& value;
};

void write_otlp_attributes(nlohmann::json& owner, const span_attributes& attributes) {
  auto& list = owner["attributes"] = nlohmann::json::array();
  for (const auto& [key, value] : attributes) {
    auto& entry = list.emplace_back();
    entry["key"] = key;
    std::visit(otlp_value_writer{entry["value"]}, value);
  }
}

void write_otlp_context(nlohmann::json& owner, const trace_context& context) {
  owner["traceId"] = context.trace_id();
  owner["spanId"] = context.span_id();
  if (auto state = context.tracestate(); !state.empty())
    owner["traceState"] = std::move(state);
}

void write_otlp_span(nlohmann::json& entry, const span_record& span) {
  constexpr int status_code_error = 2;
  constexpr std::chrono::nanoseconds unit{1};
  write_otlp_context(entry, span.context);
  if (!span.parent_span_id.empty())
    entry["parentSpanId"] = span.parent_span_id;
  entry["name"] = span.name;
  entry["kind"] = static_cast<int>(span.kind);
  entry["startTimeUnixNano"] = std::to_string(span.start.time_since_epoch() / unit);
  entry["endTimeUnixNano"] = std::to_string(span.end.time_since_epoch() / unit);
  write_otlp_attributes(entry, span.attributes);
  if (trace_data::of(span.link).span_id != 0)
    write_otlp_context(entry["links"].emplace_back(), span.link);
  if (span.error) {
    entry["status"]["code"] = status_code_error;
    entry["status"]["message"] = *span.error;
  }
}

} // namespace

std::string encode_otlp_json(const span_attributes& resource, std::span<const span_record> spans) {
  nlohmann::json request;
  auto& source = request["resourceSpans"].emplace_back();
  write_otlp_attributes(source["resource"], resource);
  auto& scope = source["scopeSpans"].emplace_back();
  scope["scope"]["name"] = "caf_gossip";
  for (const auto& span : spans)
    write_otlp_span(scope["spans"].emplace_back(), span);
  return request.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

} // namespace caf_gossip::detail
