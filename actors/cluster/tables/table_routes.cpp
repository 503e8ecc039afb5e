#include "actors/cluster/tables/table_routes.hpp"

#include <chrono>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <boost/algorithm/hex.hpp>
#include <nlohmann/json.hpp>

#include "actors/cluster/admin/route_support.hpp"
#include "actors/cluster/tables/table_diagnosis.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip {

namespace {

namespace table_answers {

using net::http_response;
using nlohmann::json;
using namespace route_support;

constexpr std::uint32_t default_timeout_seconds = 5;
/// A waiting request occupies one of the endpoint's threads.
constexpr std::uint32_t timeout_seconds_max = 60;
constexpr std::uint32_t page_rows_max = 5000;
/// The last millisecond of the year 9999, which every client can show.
constexpr std::uint64_t expiry_max = 253'402'300'799'999;

/// A request for one table, with checked parameters.
struct table_request {
  table_registry& registry;
  shared_table& table;
  parameter_map parameters;
  const std::string& body;

  [[nodiscard]] expected<std::string> key() const {
    const auto found = parameters.find("key");
    if (found == parameters.end())
      return fail(errc::invalid_argument, "the parameter 'key' is missing");
    return found->second;
  }

  [[nodiscard]] expected<std::optional<std::uint64_t>>
  number(const std::string& name, std::uint64_t min, std::uint64_t max) const {
    const auto found = parameters.find(name);
    if (found == parameters.end())
      return std::optional<std::uint64_t>{};
    std::uint64_t value = 0;
    if (!parse_whole(found->second, value) || value < min || value > max)
      return invalid_parameter(
          parameters, name, "a number from " + std::to_string(min) + " to " + std::to_string(max));
    return std::optional{value};
  }

  /// From `ttl` in seconds, or from `expires` in milliseconds since 1970.
  [[nodiscard]] expected<std::optional<unix_time>> expiry() const {
    const auto ttl = number("ttl", 1, UINT32_MAX);
    const auto expires = number("expires", 1, expiry_max);
    if (!ttl || !expires)
      return tl::unexpected{ttl ? expires.error() : ttl.error()};
    if (*ttl && *expires)
      return fail(errc::invalid_argument, "expected only one of 'ttl' and 'expires'");
    if (*ttl)
      return std::optional{registry.host().clock.now().wall + std::chrono::seconds(**ttl)};
    return *expires ? std::optional{unix_time{std::chrono::milliseconds(**expires)}} : std::nullopt;
  }
};

/// Sets `name` to UTF-8 text, or else `name_hex` to the bytes.
void set_bytes(json& object, const std::string& name, const std::string& bytes) {
  if (is_utf8(bytes))
    object[name] = bytes;
  else
    object[name + "_hex"] = boost::algorithm::hex_lower(bytes);
}

json describe_row(const shared_table& table, const table_row& row) {
  json result;
  set_bytes(result, "key", row.key);
  switch (table.options().kind) {
    case data::table_kind::map:
      if (const auto text = table.format().print(row.value)) {
        set_bytes(result, "value", *text);
      } else {
        result["value_hex"] = boost::algorithm::hex_lower(row.value.bytes);
        result["error"] = text.error().text;
      }
      break;
    case data::table_kind::expiring_set:
      result["expires"] = row.expiry.time_since_epoch().count();
      break;
    case data::table_kind::counters:
      result["total"] = row.total;
      break;
  }
  return result;
}

json describe_table(shared_table& table) {
  const auto [counted, is_loaded] = table.with([](data::replica& replica, data::moment) {
    return std::pair{replica.statistics(), replica.is_loaded()};
  });
  json problems = json::array();
  for (const auto& found : findings_of(table))
    problems.push_back({{"what", found.what}, {"advice", found.advice}});
  return {{"name", table.options().name},
          {"kind", to_string(table.options().kind)},
          {"durable", table.options().is_durable},
          {"loaded", is_loaded},
          {"ready", !table.obstacle()},
          {"rows", counted.rows},
          {"bytes", counted.bytes},
          {"replicas", counted.replicas},
          {"lag", counted.lag},
          {"problems", std::move(problems)}};
}

expected<http_response> get_one(const table_request& request, const std::string& key) {
  auto& table = request.table;
  return table.find(key).and_then([&](const auto& row) -> expected<http_response> {
    if (!row)
      return fail(errc::state_not_found,
                  "the table " + in_quotes(table.options().name) + " has no key " + in_quotes(key));
    const auto result = describe_row(table, *row);
    if (result.contains("error")) // `doctor` itself decodes only a part of a large table.
      (void)table.refused(
          {errc::invalid_argument, "key " + in_quotes(key) + ": " + result.value("error", "")});
    return json_answer(result);
  });
}

expected<http_response> get_page(const table_request& request) {
  const auto& parameters = request.parameters;
  const auto limit = request.number("limit", 1, page_rows_max);
  if (!limit)
    return tl::unexpected{limit.error()};
  data::scan_cursor cursor = 0;
  if (const auto after = parameters.find("after");
      after != parameters.end() && !after->second.empty()
      && (!parse_whole(after->second, cursor) || cursor >= data::scan_end))
    return invalid_parameter(parameters, "after", "the 'next' of the previous page");
  const auto prefix = parameters.contains("prefix") ? parameters.at("prefix") : "";
  const std::size_t rows_max = limit->value_or(page_rows_max);
  json rows = json::array();
  // The table's lock is free between its pages, so a search for a rare prefix holds up no call.
  for (std::size_t bytes = 0;
       cursor < data::scan_end && rows.size() < rows_max && bytes < data::entry_page_bytes;) {
    const auto page = request.table.list(cursor, {prefix, rows_max - rows.size()});
    if (!page)
      return tl::unexpected{page.error()};
    for (const auto& row : page->rows) {
      rows.push_back(describe_row(request.table, row));
      bytes += row.key.size() + row.value.bytes.size();
    }
    cursor = page->next;
  }
  return json_answer({{"rows", std::move(rows)},
                      {"next", cursor < data::scan_end ? json(std::to_string(cursor)) : json{}}});
}

expected<http_response> get(const table_request& request) {
  if (!request.parameters.contains("key"))
    return get_page(request);
  if (request.parameters.size() > 1)
    return fail(errc::invalid_argument, "'key' selects one row; expected no other parameter");
  return get_one(request, request.parameters.at("key"));
}

/// A mistaken request is no finding, so it does not reach the table.
tl::unexpected<error> refuse(const table_request& request, const std::string& reason) {
  return tl::unexpected{request.table.named({errc::invalid_argument, reason})};
}

tl::unexpected<error> refuse_for_kind(const table_request& request) {
  switch (request.table.options().kind) {
    case data::table_kind::map:
      return refuse(request, "it is a map; expected a value to put, without an expiry, or a key "
                             "to erase");
    case data::table_kind::expiring_set:
      return refuse(request, "it is an expiring set, whose keys only time removes; expected a key "
                             "to insert, with an expiry and without a value");
    case data::table_kind::counters:
      break;
  }
  return refuse(request, "it has counters, which only time lowers; expected an amount to add");
}

expected<http_response> no_content(const expected<void>& result) {
  return result.map([] { return done({}); });
}

expected<http_response> put(const table_request& request, const std::string& key) {
  auto& table = request.table;
  const auto kind = table.options().kind;
  const auto expiry = request.expiry();
  if (!expiry)
    return tl::unexpected{expiry.error()};
  if (kind == data::table_kind::expiring_set && *expiry && request.body.empty())
    return no_content(table.insert(key, **expiry));
  if (kind != data::table_kind::map || *expiry)
    return refuse_for_kind(request);
  const auto value = table.format().parse(request.body);
  if (!value)
    return refuse(request, "invalid value " + in_quotes(request.body) + "; " + value.error().text);
  return no_content(table.put(key, *value));
}

expected<http_response> add(const table_request& request, const std::string& key) {
  if (request.table.options().kind != data::table_kind::counters)
    return refuse_for_kind(request);
  // An amount in the body would otherwise count as 1.
  if (!request.body.empty())
    return refuse(request, "expected the amount in the parameter 'amount', and no body");
  return request.number("amount", 1, UINT64_MAX).and_then([&](const auto& amount) {
    return request.expiry().and_then([&](const auto& expiry) {
      return request.table.add(key, amount.value_or(1), expiry).map([&](std::uint64_t total) {
        return json_answer(describe_row(request.table, {.key = key, .total = total}));
      });
    });
  });
}

expected<http_response> erase(const table_request& request, const std::string& key) {
  if (request.table.options().kind != data::table_kind::map)
    return refuse_for_kind(request);
  return no_content(request.table.erase(key));
}

/// Checks all parameters before it writes, and then waits until the write is stored.
template <expected<http_response> (&Write)(const table_request&, const std::string&)>
expected<http_response> write_and_wait(const table_request& request) {
  const auto members = request.number("members", 0, UINT32_MAX);
  const auto timeout = request.number("timeout", 1, timeout_seconds_max);
  if (!members || !timeout)
    return tl::unexpected{members ? timeout.error() : members.error()};
  auto response = request.key().and_then([&](const auto& key) { return Write(request, key); });
  if (!response || *members == 0U)
    return response;
  const auto stored = request.registry.wait(
      await_stored{request.table.options().name, static_cast<std::uint32_t>(members->value_or(0)),
                   std::chrono::seconds(timeout->value_or(default_timeout_seconds))});
  if (stored)
    return response;
  // The other errors can mean that the write is lost.
  if (stored.error().code != errc::timeout)
    return fail(stored.error().code,
                "the write was applied, but not confirmed: " + stored.error().text);
  return fail(errc::timeout,
              stored.error().text
                  + "; the write has taken effect on this node, and keeps spreading");
}

expected<http_response> force_load(const table_request& request) {
  return no_content(request.table.force_load());
}

http_response on_table(table_registry& registry, const admin_request& request,
                       std::initializer_list<std::string_view> names,
                       expected<http_response> (&answer)(const table_request&)) {
  auto response = registry.find(request.name).and_then([&](const auto& table) {
    return check_parameters(decode_parameters(request.request, false), names)
        .and_then([&](parameter_map&& parameters) {
          return answer({registry, *table, std::move(parameters), request.request.body});
        });
  });
  return response ? std::move(*response) : error_response(response.error());
}

http_response list(const table_registry& registry) {
  json tables = json::array();
  for (const auto& table : registry.tables())
    tables.push_back(describe_table(*table));
  return json_answer(tables);
}

} // namespace table_answers

} // namespace

std::vector<admin_route> table_routes(table_registry& registry) {
  namespace answers = table_answers;
  using answers::on_table, answers::write_and_wait;
  return {
      {"GET", "/v1/data", "", [&registry](const admin_request&) { return answers::list(registry); },
       "list this node's replicated tables"},
      {"GET", "/v1/data/", "table",
       [&registry](const admin_request& request) {
         return on_table(registry, request, {"key", "prefix", "after", "limit"}, answers::get);
       },
       "get the row `?key=`, or a page of rows by `?prefix=` and `?after=`", route_kind::slow_read},
      {"PUT", "/v1/data/", "table",
       [&registry](const admin_request& request) {
         return on_table(registry, request, {"key", "ttl", "expires", "members", "timeout"},
                         write_and_wait<answers::put>);
       },
       "set `?key=` in a map, or insert it into an expiring set", route_kind::slow_read},
      {"POST", "/v1/data/", "table",
       [&registry](const admin_request& request) {
         return on_table(registry, request,
                         {"key", "amount", "ttl", "expires", "members", "timeout"},
                         write_and_wait<answers::add>);
       },
       "add `?amount=` to the counter `?key=`", route_kind::slow_read},
      {"DELETE", "/v1/data/", "table",
       [&registry](const admin_request& request) {
         return on_table(registry, request, {"key", "members", "timeout"},
                         write_and_wait<answers::erase>);
       },
       "erase `?key=` from a map", route_kind::slow_read},
      {"POST", "/v1/force-load/", "table",
       [&registry](const admin_request& request) {
         return on_table(registry, request, {}, answers::force_load);
       },
       "load a table although members with its rows are missing"},
  };
}

} // namespace caf_gossip
