#include "actors/tracing/otlp_exporter.hpp"

#include <algorithm>
#include <charconv>

#include <nlohmann/json.hpp>

#include "actors/tracing/otlp_json.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/net/http_client.hpp"

namespace caf_gossip::detail {

namespace {

std::uint32_t count_or_zero(const std::string& text) {
  std::uint32_t count = 0;
  return std::from_chars(text.data(), text.data() + text.size(), count).ec == std::errc{} ? count
                                                                                          : 0;
}

/// A successful response may report a partial success, with the count as a string or a number.
std::size_t rejected_spans(const std::string& body) {
  const auto response = nlohmann::json::parse(body, nullptr, false);
  if (!response.contains("partialSuccess") || !response["partialSuccess"].contains("rejectedSpans"))
    return 0;
  const auto& count = response["partialSuccess"]["rejectedSpans"];
  if (count.is_number_unsigned())
    return count.get<std::size_t>();
  return count.is_string() ? count_or_zero(count.get<std::string>()) : 0;
}

export_result export_result_of(const net::http_reply& reply, std::size_t spans) {
  export_result result{spans,
                       "status " + std::to_string(reply.status) + " " + printable(reply.body)};
  if (reply.status / 100 == 2)
    result.rejected = std::min(spans, rejected_spans(reply.body));
  else if (reply.status == 429 || (reply.status >= 502 && reply.status <= 504))
    result.retry_after = std::chrono::seconds{count_or_zero(reply.retry_after)};
  return result;
}

/// After a timeout the collector probably has the spans, and a retry would add to its load.
export_result export_result_of(const net::http_failure& failure, std::size_t spans) {
  using cause = net::http_failure::cause;
  export_result result{spans, failure.text};
  if (failure.reason == cause::unreachable || failure.reason == cause::disconnected)
    result.retry_after = duration::zero();
  if (failure.reason == cause::malformed || failure.reason == cause::disconnected)
    result.reason += "; expected an OTLP/HTTP port such as 4318, without gRPC or TLS";
  return result;
}

} // namespace

span_exporter make_otlp_exporter(otel_settings settings) {
  const auto client = std::make_shared<net::http_client>(settings.address, settings.timeout);
  settings.headers.emplace_back("Content-Type", "application/json");
  auto send = [client, settings = std::move(settings)](std::span<const span_record> spans) {
    const auto reply = client->send(
        {"POST", settings.target, encode_otlp_json(settings.resource, spans), settings.headers});
    auto result = reply ? export_result_of(*reply, spans.size())
                        : export_result_of(reply.error(), spans.size());
    result.reason = "OTLP collector at " + settings.address + ": " + result.reason;
    return result;
  };
  return {std::move(send), [client] { client->cancel(); }};
}

} // namespace caf_gossip::detail
