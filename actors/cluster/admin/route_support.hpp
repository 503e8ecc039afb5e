/// Reads the parameters of admin requests, and builds their responses.
#pragma once

#include <charconv>
#include <initializer_list>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "actors/cluster/extension/admin_route.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/text/percent_encoding.hpp"
#include "caf_gossip/net/http_server.hpp"

namespace caf_gossip {

namespace route_support {

using detail::decode_url;

/// Returns what follows "NAME=" in the query of a URL; empty if it is not there.
[[nodiscard]] std::string_view query_value(std::string_view target, std::string_view name);
/// Returns a decoded value of the query. A value that is too long for a URL comes as the body.
[[nodiscard]] std::string query_or_body(const net::http_request& request, std::string_view name);

using parameter_map = std::map<std::string, std::string>;
using parameter_list = std::vector<std::pair<std::string, std::string>>;

/// Decodes the query, and with `reads_body` a body in the same form.
[[nodiscard]] parameter_list decode_parameters(const net::http_request& request,
                                               bool reads_body = true);
/// A misspelled or empty filter is an error, because it would widen a discard.
[[nodiscard]] expected<parameter_map>
check_parameters(const parameter_list& given, std::initializer_list<std::string_view> names);
[[nodiscard]] tl::unexpected<error> invalid_parameter(const parameter_map& parameters,
                                                      const std::string& name,
                                                      const std::string& allowed);

template <class Number>
bool parse_whole(std::string_view text, Number& number) {
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), number);
  return parsed.ec == std::errc{} && parsed.ptr == text.data() + text.size();
}

[[nodiscard]] net::http_response json_answer(const nlohmann::json& body);
/// A problem of RFC 9457.
[[nodiscard]] net::http_response problem(unsigned status, const std::string& detail);
[[nodiscard]] net::http_response error_response(const error& reason);
[[nodiscard]] net::http_response done(const expected<void>& result);

} // namespace route_support

} // namespace caf_gossip
