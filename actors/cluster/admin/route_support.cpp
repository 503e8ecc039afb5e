#include "actors/cluster/admin/route_support.hpp"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <sstream>

#include <nlohmann/json.hpp>

#include "actors/cluster/admin/lines/readable_value.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::route_support {

using net::http_response;
using nlohmann::json;

namespace {

unsigned status_of(errc code) {
  switch (code) {
    case errc::unknown_authority:
    case errc::state_not_found:
    case errc::actor_not_found:
      return 404;
    case errc::invalid_argument:
    case errc::invalid_config:
      return 400;
    case errc::limit_reached:
      return 413;
    case errc::timeout:
      return 504;
    case errc::not_started:
    case errc::already_stopped:
      return 503;
    default:
      return 409;
  }
}

http_response problem_with(json body, unsigned status, const std::string& detail) {
  body.update({{"type", "about:blank"}, {"status", status}, {"detail", detail}});
  return {status, "application/problem+json", lines::to_text(body) + "\n"};
}

} // namespace

http_response json_answer(const json& body) {
  return {200, "application/json", body.dump(2, ' ', false, json::error_handler_t::replace) + "\n"};
}

http_response problem(unsigned status, const std::string& detail) {
  return problem_with(json::object(), status, detail);
}

http_response error_response(const error& reason) {
  return problem_with({{"code", to_string(reason.code)}}, status_of(reason.code),
                      to_string(reason));
}

http_response done(const expected<void>& result) {
  return result ? http_response{204, "application/json", ""} : error_response(result.error());
}

std::string_view query_value(std::string_view target, std::string_view name) {
  for (auto at = target.find('?'); at != std::string_view::npos; at = target.find('&', at + 1)) {
    const auto one = target.substr(at + 1, target.find('&', at + 1) - at - 1);
    if (one.size() > name.size() && one.starts_with(name) && one[name.size()] == '=')
      return one.substr(name.size() + 1);
  }
  return {};
}

std::string query_or_body(const net::http_request& request, std::string_view name) {
  std::string value{query_value(request.target, name)};
  std::ranges::replace(value, '+', ' ');
  return value.empty() ? request.body : decode_url(value);
}

parameter_list decode_parameters(const net::http_request& request, bool reads_body) {
  auto text = request.target.substr(std::min(request.path().size() + 1, request.target.size()));
  if (reads_body)
    text.append("&").append(request.body);
  std::ranges::replace(text, '+', ' ');
  parameter_list parameters;
  std::istringstream pairs{text};
  for (std::string pair; std::getline(pairs, pair, '&');)
    if (const auto name = pair.substr(0, pair.find('=')); !pair.empty())
      parameters.emplace_back(name,
                              decode_url(pair.substr(std::min(name.size() + 1, pair.size()))));
  return parameters;
}

expected<parameter_map> check_parameters(const parameter_list& given,
                                         std::initializer_list<std::string_view> names) {
  parameter_map parameters;
  for (const auto& [name, value] : given) {
    if (std::ranges::find(names, name) == names.end()) {
      std::string allowed;
      for (const auto known : names)
        allowed.append(allowed.empty() ? "" : ", ").append(known);
      return fail(errc::invalid_argument,
                  "unknown parameter " + in_quotes(name) + "; expected "
                      + (allowed.empty() ? "no parameters" : "one of: " + allowed));
    }
    if (value.empty() && name != "after") // The first page has an empty cursor.
      return fail(errc::invalid_argument,
                  "parameter " + in_quotes(name) + " is empty; expected a value");
    if (!parameters.emplace(name, value).second)
      return fail(errc::invalid_argument,
                  "parameter " + in_quotes(name) + " is repeated; expected one value");
  }
  return parameters;
}

tl::unexpected<error> invalid_parameter(const parameter_map& parameters, const std::string& name,
                                        const std::string& allowed) {
  return fail(errc::invalid_argument,
              "invalid " + name + " " + in_quotes(parameters.at(name)) + "; expected " + allowed);
}

} // namespace caf_gossip::route_support
