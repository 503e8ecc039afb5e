#include "actors/entities/tracing/otel_settings.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <string_view>
#include <utility>

#include "actors/entities/tracing/header_lists.hpp"
#include "caf_gossip/base/text/lines.hpp"
#include "caf_gossip/base/text/percent_encoding.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::detail {

namespace {

class otel_reader {
public:
  explicit otel_reader(const std::function<std::string(const std::string&)>& environment)
      : environment_(environment) {}

  otel_settings read() {
    read_sampler();
    if (wants_export())
      read_endpoint();
    if (settings_.endpoint)
      read_certificates();
    if (settings_.endpoint)
      read_export_options();
    return std::move(settings_);
  }

private:
  static std::string lowercase(std::string text) {
    for (char& c : text)
      if (c >= 'A' && c <= 'Z')
        c = static_cast<char>(c - 'A' + 'a');
    return text;
  }

  std::string get(const std::string& name) const {
    return std::string{trimmed(environment_(name))};
  }

  /// The variable for traces overrides the general variable.
  std::string exporter_variable(const std::string& option) const {
    const auto specific = "OTEL_EXPORTER_OTLP_TRACES_" + option;
    return get(specific).empty() ? "OTEL_EXPORTER_OTLP_" + option : specific;
  }

  void unsupported(const std::string& name, const std::string& advice) {
    settings_.warnings.push_back(name + "=" + printable(get(name)) + " is not supported; "
                                 + advice);
  }

  template <class Number>
  Number number(const std::string& name, Number fallback, int least, int most = INT32_MAX) {
    const auto text = get(name);
    Number value{};
    const auto [end, code] = std::from_chars(text.data(), text.data() + text.size(), value);
    if (code == std::errc{} && *end == '\0' && value >= static_cast<Number>(least)
        && value <= static_cast<Number>(most))
      return value;
    if (!text.empty())
      unsupported(name, "expected a number from " + std::to_string(least) + " to "
                            + std::to_string(most) + "; using the default");
    return fallback;
  }

  std::vector<std::pair<std::string, std::string>> pairs(const std::string& name, bool is_http) {
    std::vector<std::pair<std::string, std::string>> result;
    for (const auto list = get(name); const auto& entry : split_entries(list)) {
      auto key = decode_url(entry.key);
      auto value = decode_url(entry.value.value_or(""));
      if (entry.value && (is_http ? is_http_token(key) : !key.empty())
          && std::ranges::none_of(value, is_control))
        result.emplace_back(std::move(key), std::move(value));
      else
        settings_.warnings.push_back("ignoring an entry of " + name
                                     + "; expected key=value, without control characters");
    }
    return result;
  }

  void read_sampler() {
    constexpr std::string_view prefix = "parentbased_";
    const auto name = lowercase(get("OTEL_TRACES_SAMPLER"));
    const bool is_parent_based = name.starts_with(prefix);
    const auto root = name.substr(is_parent_based ? prefix.size() : 0);
    if (root == "traceidratio")
      settings_.sampler = {number("OTEL_TRACES_SAMPLER_ARG", 1.0, 0, 1), is_parent_based, {}};
    else if (root == "always_on" || root == "always_off")
      settings_.sampler = {root == "always_on" ? 1.0 : 0.0, is_parent_based, {}};
    else if (!name.empty())
      unsupported("OTEL_TRACES_SAMPLER", "expected always_on, always_off or traceidratio, with or "
                                         "without the prefix parentbased_; using the default");
  }

  bool wants_export() {
    const auto exporters = lowercase(get("OTEL_TRACES_EXPORTER"));
    if (lowercase(get("OTEL_SDK_DISABLED")) == "true" || exporters == "none")
      return false;
    if (exporters.empty())
      return !get(exporter_variable("ENDPOINT")).empty();
    if (exporters != "otlp")
      unsupported("OTEL_TRACES_EXPORTER", "expected otlp or none; other exporters get no spans");
    return std::ranges::count(split_entries(exporters), "otlp", &list_entry::text) > 0;
  }

  void read_endpoint() {
    const auto protocol_name = exporter_variable("PROTOCOL");
    if (const auto protocol = lowercase(get(protocol_name)); protocol == "http/protobuf")
      unsupported(protocol_name, "sending http/json, which collectors accept on the same port");
    else if (!protocol.empty() && protocol != "http/json")
      return unsupported(protocol_name,
                         "expected http/json, usually on port 4318; no spans are exported");
    const auto name = exporter_variable("ENDPOINT");
    const auto url = get(name);
    settings_.endpoint = parse_http_url(url.empty() ? "http://localhost:4318" : url);
    if (!settings_.endpoint)
      return settings_.warnings.push_back(
          name + " must have the form http://HOST[:PORT][/PATH], or the same with https"
          + "; no spans are exported");
    if (name != "OTEL_EXPORTER_OTLP_ENDPOINT")
      return;
    auto& target = settings_.endpoint->target;
    const auto path_end = std::min(target.find('?'), target.size());
    target.insert(path_end, target[path_end - 1] == '/' ? "v1/traces" : "/v1/traces");
  }

  void read_certificates() {
    const auto authorities = exporter_variable("CERTIFICATE");
    const auto own = exporter_variable("CLIENT_CERTIFICATE");
    const auto key = exporter_variable("CLIENT_KEY");
    auto& files = settings_.certificates;
    files.authorities = get(authorities);
    files.own = get(own);
    files.key = get(key);
    if (!settings_.endpoint->origin.is_https) {
      for (const auto& name : {authorities, own, key})
        if (!get(name).empty())
          settings_.warnings.push_back(name + " requires an https endpoint; sending without TLS");
    } else if (files.own.empty() != files.key.empty()) {
      settings_.warnings.push_back(own + " and " + key
                                   + " must be set together; no spans are exported");
      settings_.endpoint.reset();
    }
  }

  void read_headers() {
    static constexpr std::array reserved{"connection", "content-encoding", "content-length",
                                         "content-type", "transfer-encoding"};
    const auto name = exporter_variable("HEADERS");
    for (auto& field : pairs(name, true))
      if (std::ranges::count(reserved, lowercase(field.first)) == 0)
        settings_.headers.push_back(std::move(field));
      else
        settings_.warnings.push_back("ignoring " + field.first + " in " + name
                                     + "; the exporter controls this header");
  }

  void read_export_options() {
    using std::chrono::milliseconds;
    read_headers();
    // The specification's 0 means no limit.
    const auto timeout = number(exporter_variable("TIMEOUT"), settings_.timeout.count(), 0);
    settings_.timeout = milliseconds{timeout == 0 ? INT32_MAX : timeout};
    auto& [queue_max, batch_max, delay] = settings_.batching;
    queue_max = number("OTEL_BSP_MAX_QUEUE_SIZE", queue_max, 1);
    batch_max = std::min(queue_max, number("OTEL_BSP_MAX_EXPORT_BATCH_SIZE", batch_max, 1));
    delay = milliseconds{number("OTEL_BSP_SCHEDULE_DELAY", delay.count(), 0)};
    for (const auto& [key, value] : pairs("OTEL_RESOURCE_ATTRIBUTES", false))
      settings_.resource[key] = value;
    if (const auto service = get("OTEL_SERVICE_NAME"); !service.empty())
      settings_.resource["service.name"] = service;
    if (const auto name = exporter_variable("COMPRESSION");
        !get(name).empty() && lowercase(get(name)) != "none")
      unsupported(name, "expected none; sending uncompressed spans");
    const auto propagators = lowercase(get("OTEL_PROPAGATORS"));
    if (std::ranges::any_of(split_entries(propagators), [](const list_entry& entry) {
          return entry.text != "tracecontext" && entry.text != "baggage";
        }))
      unsupported("OTEL_PROPAGATORS", "using tracecontext and baggage");
    for (const char* name : {"OTEL_BSP_EXPORT_TIMEOUT", "OTEL_ATTRIBUTE_COUNT_LIMIT",
                             "OTEL_ATTRIBUTE_VALUE_LENGTH_LIMIT", "OTEL_SPAN_ATTRIBUTE_COUNT_LIMIT",
                             "OTEL_SPAN_ATTRIBUTE_VALUE_LENGTH_LIMIT", "OTEL_CONFIG_FILE"})
      if (!get(name).empty())
        unsupported(name, "the variable is ignored");
  }

  const std::function<std::string(const std::string&)>& environment_;
  otel_settings settings_;
};

} // namespace

otel_settings
read_otel_settings(const std::function<std::string(const std::string&)>& environment) {
  return otel_reader{environment}.read();
}

} // namespace caf_gossip::detail
