// The OTEL_ variables, and the samplers that they select.
#include <chrono>
#include <map>
#include <string>

#include <boost/test/unit_test.hpp>

#include "actors/entities/tracing/otel_settings.hpp"

namespace caf_gossip::test {

namespace {

using decision = detail::trace_sampler::decision;

const std::string endpoint = "OTEL_EXPORTER_OTLP_ENDPOINT";

detail::otel_settings settings_of(std::map<std::string, std::string> variables) {
  variables.emplace(endpoint, "http://c:4318");
  return detail::read_otel_settings([&](const std::string& name) { return variables[name]; });
}

std::string url_with(const std::string& name, const std::string& value) {
  const auto settings = settings_of({{name, value}});
  BOOST_TEST(settings.warnings.empty(), value);
  const auto& url = settings.endpoint;
  return url ? detail::origin_text(url->origin) + url->target : "";
}

void check_warning(const std::string& name, const std::string& value, bool exports) {
  const auto settings = settings_of({{name, value}});
  BOOST_TEST_REQUIRE(settings.warnings.size() == 1U, value);
  BOOST_TEST(settings.warnings[0].find(name) != std::string::npos);
  BOOST_TEST(settings.warnings[0].find("secret") == std::string::npos);
  BOOST_TEST(settings.endpoint.has_value() == exports, value);
}

} // namespace

BOOST_AUTO_TEST_SUITE(otel_variables)

BOOST_AUTO_TEST_CASE(only_the_general_endpoint_gets_a_path) {
  BOOST_TEST(url_with(endpoint, "http://c") == "http://c:80/v1/traces");
  BOOST_TEST(url_with(endpoint, "https://C?a") == "https://c:443/v1/traces?a");
  BOOST_TEST(url_with(endpoint, "http://[::1]/") == "http://[::1]:80/v1/traces");
  BOOST_TEST(url_with(endpoint, "http://[fe80::1%lo]") == "http://[fe80::1%lo]:80/v1/traces");
  BOOST_TEST(url_with(endpoint, "HTTP://c:1/otel?a=b") == "http://c:1/otel/v1/traces?a=b");
  BOOST_TEST(url_with("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "http://d:2/x") == "http://d:2/x");
  BOOST_TEST(url_with("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "http://d:2") == "http://d:2/");
}

BOOST_AUTO_TEST_CASE(asking_for_otlp_selects_the_default_endpoint) {
  for (const char* exporters : {"otlp", " OTLP ", "console,otlp"}) {
    const auto url = settings_of({{endpoint, ""}, {"OTEL_TRACES_EXPORTER", exporters}})
                         .endpoint.value_or(detail::http_url{});
    BOOST_TEST(detail::origin_text(url.origin) + url.target == "http://localhost:4318/v1/traces");
  }
}

BOOST_AUTO_TEST_CASE(a_client_certificate_needs_its_key) {
  for (const char* name :
       {"OTEL_EXPORTER_OTLP_CLIENT_KEY", "OTEL_EXPORTER_OTLP_TRACES_CLIENT_CERTIFICATE"}) {
    const auto settings = settings_of({{endpoint, "https://c"}, {name, "file.pem"}});
    BOOST_TEST(!settings.endpoint.has_value());
    BOOST_TEST(settings.warnings.at(0).find(name) != std::string::npos);
  }
}

BOOST_AUTO_TEST_CASE(a_timeout_of_zero_is_no_limit) {
  const auto settings = settings_of({{"OTEL_EXPORTER_OTLP_TIMEOUT", "0"}});
  BOOST_TEST(settings.warnings.empty());
  BOOST_TEST((settings.timeout > std::chrono::hours{24}));
}

BOOST_AUTO_TEST_CASE(the_export_can_be_off) {
  BOOST_TEST(url_with(endpoint, "").empty());
  BOOST_TEST(url_with("OTEL_SDK_DISABLED", "True").empty());
  BOOST_TEST(url_with("OTEL_TRACES_EXPORTER", "none").empty());
}

BOOST_AUTO_TEST_CASE(a_warning_names_what_is_unsupported) {
  for (const char* url :
       {"grpc://c", "https://", "file:///c", "ftp://c", "http://c/#a", "c:4318", "http://",
        "http://c:0", "http://c:65536", "http://u:secret@c", "http://c/a b", "http://c/\r\nX"})
    check_warning(endpoint, url, false);
  check_warning("OTEL_EXPORTER_OTLP_PROTOCOL", "grpc", false);
  check_warning("OTEL_TRACES_EXPORTER", "zipkin", false);
  check_warning("OTEL_TRACES_EXPORTER", "console,otlp", true);
  check_warning("OTEL_EXPORTER_OTLP_TRACES_PROTOCOL", "http/protobuf", true);
  check_warning("OTEL_EXPORTER_OTLP_COMPRESSION", "gzip", true);
  check_warning("OTEL_EXPORTER_OTLP_HEADERS", "a=secret%0D%0Ab", true);
  check_warning("OTEL_EXPORTER_OTLP_HEADERS", "a: secret", true);
  check_warning("OTEL_EXPORTER_OTLP_HEADERS", "Content-Length=1", true);
  check_warning("OTEL_EXPORTER_OTLP_HEADERS", "transfer-encoding=chunked", true);
  check_warning("OTEL_EXPORTER_OTLP_CERTIFICATE", "ca.pem", true);
  check_warning("OTEL_EXPORTER_OTLP_TIMEOUT", "5s", true);
  check_warning("OTEL_BSP_MAX_EXPORT_BATCH_SIZE", "0", true);
  check_warning("OTEL_TRACES_SAMPLER", "xray", true);
  check_warning("OTEL_PROPAGATORS", "tracecontext,b3", true);
  for (const char* ratio : {"nan", "-1", "1.5", "0,5"})
    BOOST_TEST(
        settings_of({{"OTEL_TRACES_SAMPLER", "traceidratio"}, {"OTEL_TRACES_SAMPLER_ARG", ratio}})
            .warnings.size()
        == 1U);
}

BOOST_AUTO_TEST_CASE(a_sampler_takes_its_share) {
  const auto sampled = [](const char* name, std::optional<bool> incoming) {
    auto sampler =
        settings_of({{"OTEL_TRACES_SAMPLER", name}, {"OTEL_TRACES_SAMPLER_ARG", "0.25"}}).sampler;
    int count = 0;
    for (std::uint64_t i = 0; i < 8192; ++i)
      count += sampler.decide(i << 43U, incoming, {}) == decision::sampled ? 1 : 0;
    return count;
  };
  BOOST_TEST(sampled("parentbased_traceidratio", {}) == 2048);
  BOOST_TEST(sampled("traceidratio", true) == 2048);
  BOOST_TEST(sampled("parentbased_always_off", true) == 8192);
  BOOST_TEST(sampled("always_off", true) == 0);
  BOOST_TEST(sampled("always_on", false) == 8192);
  BOOST_TEST(sampled("", false) == 0);
  BOOST_TEST(sampled("", true) == 8192);
  BOOST_TEST(sampled("", {}) == 5000);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
