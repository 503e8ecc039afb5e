#include "actors/entities/tracing/otlp_exporter.hpp"

#include <algorithm>
#include <cassert>
#include <charconv>
#include <cmath>
#include <utility>

#include <nlohmann/json.hpp>

#include "actors/entities/tracing/export_pause.hpp"
#include "actors/entities/tracing/trace_data.hpp"
#include "actors/http/http_client.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/version.hpp"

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

/// Returns an `ExportTraceServiceRequest`. Invalid UTF-8 becomes U+FFFD, because a collector may
/// otherwise reject the whole batch.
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

std::uint32_t count_or_zero(const std::string& text) {
  std::uint32_t count = 0;
  return std::from_chars(text.data(), text.data() + text.size(), count).ec == std::errc{} ? count
                                                                                          : 0;
}

/// A partial success has its count as a string or a number. Without a count it is a warning.
void read_partial_success(const std::string& body, export_result& result) {
  const auto response = nlohmann::json::parse(body, nullptr, false);
  const auto spans = std::exchange(result.rejected, 0);
  const auto partial = response.find("partialSuccess");
  if (partial == response.end())
    return;
  if (const auto count = partial->find("rejectedSpans"); count != partial->end()) {
    if (count->is_number_unsigned())
      result.rejected = std::min(spans, count->get<std::size_t>());
    else if (count->is_string())
      result.rejected = std::min<std::size_t>(spans, count_or_zero(count->get<std::string>()));
  }
  if (const auto message = partial->find("errorMessage");
      result.rejected == 0 && message != partial->end() && message->is_string())
    result.warning = printable(message->get<std::string>());
}

export_result export_result_of(const http_reply& reply, const http_origin& origin,
                               std::size_t spans) {
  export_result result{spans,
                       "status " + std::to_string(reply.status) + " " + printable(reply.body)};
  if (reply.redirected_to && reply.redirected_to != origin)
    result.reason += " (after a redirect to " + origin_text(*reply.redirected_to)
                     + ", which gets neither the configured headers nor the client certificate)";
  const bool is_login_page = reply.redirected_to && reply.content_type.starts_with("text/html");
  if (reply.status / 100 == 2 && is_login_page)
    result.reason = "a redirect leads to a web page; expected an OTLP response";
  else if (reply.status / 100 == 2)
    read_partial_success(reply.body, result);
  else if (reply.status == 429 || (reply.status >= 502 && reply.status <= 504))
    result.retry_after =
        parse_retry_after(reply.retry_after, reply.date, std::chrono::system_clock::now());
  return result;
}

/// After a request's timeout the collector probably has the spans, and a retry would add to its
/// load.
export_result export_result_of(const http_failure& failure, const http_origin& origin,
                               std::size_t spans) {
  using cause = http_failure::cause;
  export_result result{spans, failure.text};
  if (failure.reason == cause::unreachable || failure.reason == cause::disconnected)
    result.retry_after = duration::zero();
  // With TLS 1.3, a server rejects a client's certificate after the client has begun to send.
  if (failure.reason == cause::disconnected && origin.is_https)
    result.reason += "; if the collector requires a client certificate, check "
                     "OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE";
  else if (failure.reason == cause::malformed || failure.reason == cause::disconnected)
    result.reason += "; expected an OTLP/HTTP port such as 4318, without gRPC, and https for TLS";
  return result;
}

} // namespace

span_exporter make_otlp_exporter(otel_settings settings) {
  constexpr unsigned redirects_max = 5;
  assert(settings.endpoint);
  const auto url = settings.endpoint.value_or(http_url{});
  const auto client = std::make_shared<http_client>(
      url.origin, settings.timeout,
      http_options{settings.certificates, settings.headers, redirects_max});
  auto send = [client, url,
               resource = std::move(settings.resource)](std::span<const span_record> spans) {
    const auto reply =
        client->send({"POST",
                      url.target,
                      encode_otlp_json(resource, spans),
                      {{"Content-Type", "application/json"},
                       {"User-Agent", "caf_gossip-OTLP-Exporter-Cpp/" CAF_GOSSIP_VERSION_STRING}}});
    auto result = reply ? export_result_of(*reply, url.origin, spans.size())
                        : export_result_of(reply.error(), url.origin, spans.size());
    const auto prefix = "OTLP collector at " + url.origin.address + ": ";
    result.reason.insert(0, prefix);
    if (!result.warning.empty())
      result.warning.insert(0, prefix);
    return result;
  };
  return {std::move(send), [client] { client->cancel(); }};
}

} // namespace caf_gossip::detail
