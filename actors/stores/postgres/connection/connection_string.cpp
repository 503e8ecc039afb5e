#include "actors/stores/postgres/connection/connection_string.hpp"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <cstdlib>
#include <memory>
#include <string_view>
#include <utility>

#include <libpq-fe.h>

#include "actors/stores/postgres/connection/syntax_errors.hpp"
#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::postgres {

namespace {

using keyword_map = std::map<std::string, std::string>;

tl::unexpected<error> malformed(const std::string& reason) {
  return fail(errc::invalid_argument, "invalid PostgreSQL connection string: " + reason);
}

bool is_secret(std::string_view keyword) {
  return keyword.ends_with("password") || keyword.ends_with("secret");
}

/// Takes ownership of `options`.
keyword_map to_keyword_map(PQconninfoOption* options) {
  const std::unique_ptr<PQconninfoOption, decltype(&PQconninfoFree)> owner{options, PQconninfoFree};
  keyword_map values;
  for (const auto* option = options; option != nullptr && option->keyword != nullptr; ++option)
    if (option->val != nullptr)
      values[option->keyword] = option->val;
  return values;
}

bool is_uri(std::string_view text) {
  return text.starts_with("postgres://") || text.starts_with("postgresql://");
}

/// Removes what a file or a paste adds. libpq does that only between keywords.
std::string without_padding(std::string text) {
  if (constexpr std::string_view byte_order_mark = "\ufeff"; text.starts_with(byte_order_mark))
    text.erase(0, byte_order_mark.size());
  text.erase(0, text.find_first_not_of(" \t\r\n"));
  if (is_uri(text)) {
    const bool may_end_in_password = text.find("password=") != std::string::npos;
    text.erase(text.find_last_not_of(may_end_in_password ? "\r\n" : " \t\r\n") + 1);
  }
  return text;
}

/// libpq takes the pieces of a password with a raw '@' or '/' for the host, port or database.
bool has_ambiguous_user_info(std::string_view text) {
  if (!is_uri(text))
    return false;
  text.remove_prefix(text.find("//") + 2);
  const auto last = text.rfind('@');
  return last != std::string_view::npos && text.find_first_of("@/?") != last;
}

/// Finds "user=app;password=x", "user= password=x" and a URI in a value, which errors would quote.
bool has_misplaced_password(const keyword_map& values) {
  return std::ranges::any_of(values, [](const auto& entry) {
    auto value = entry.second;
    std::erase(value, ' ');
    for (auto& letter : value)
      letter = static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
    const auto contains = [&](const char* part) { return value.find(part) != std::string::npos; };
    return !is_secret(entry.first)
           && (contains("password=") || contains("pwd=")
               || (contains("://") && entry.first != "oauth_issuer"));
  });
}

/// Removes a keyword and returns its comma-separated values.
std::vector<std::string> extract_list(keyword_map& values, const std::string& keyword) {
  const auto entry = values.extract(keyword);
  if (!entry || entry.mapped().empty())
    return {};
  std::vector<std::string> items(1);
  for (const char letter : entry.mapped())
    if (letter == ',')
      items.emplace_back();
    else
      items.back() += letter;
  return items;
}

expected<std::vector<server>> extract_servers(keyword_map& values) {
  auto hosts = extract_list(values, "host");
  auto addresses = extract_list(values, "hostaddr");
  auto ports = extract_list(values, "port");
  const auto count = std::max({hosts.size(), addresses.size(), std::size_t{1}});
  if (ports.size() == 1)
    ports.resize(count, std::string{ports.front()});
  for (auto* list : {&hosts, &addresses, &ports}) {
    if (!list->empty() && list->size() != count)
      return malformed("host, hostaddr and port must list the same number of servers");
    list->resize(count);
  }
  std::vector<server> servers;
  for (std::size_t i = 0; i < count; ++i) {
    if (ports[i].size() > 5 || ports[i].find_first_not_of("0123456789") != std::string::npos)
      return malformed("a port must be a number of at most 5 digits");
    if (!hosts[i].starts_with('/') && hosts[i].find('@', 1) != std::string::npos)
      return malformed("a host name must not contain '@'");
    servers.push_back({hosts[i], addresses[i], ports[i]});
  }
  return servers;
}

/// Adds the values of the service file, the environment and libpq's defaults. libpq applies a
/// service only to a connection, so this starts one that fails before it opens a socket.
keyword_map with_libpq_defaults(keyword_map parameters) {
  parameters["target_session_attrs"] = "invalid";
  parameters["password"] = "unused"; // Skips the password file.
  std::vector<const char*> keywords;
  std::vector<const char*> values;
  for (const auto& [keyword, value] : parameters) {
    keywords.push_back(keyword.c_str());
    values.push_back(value.c_str());
  }
  keywords.push_back(nullptr);
  values.push_back(nullptr);
  const std::unique_ptr<PGconn, decltype(&PQfinish)> failed{
      PQconnectStartParams(keywords.data(), values.data(), 0), PQfinish};
  return to_keyword_map(PQconninfo(failed.get()));
}

bool is_local_server(const server& entry) {
  std::string_view host = entry.address.empty() ? entry.host : entry.address;
  if (constexpr std::string_view mapped = "::ffff:"; host.starts_with(mapped))
    host.remove_prefix(mapped.size());
  return host.empty() || host.starts_with('/') || host.starts_with('@') || is_loopback(host);
}

} // namespace

bool needs_default_sslmode(keyword_map parameters) {
  const char* variable = std::getenv("PGSSLMODE");
  if (!parameters["sslmode"].empty() || (variable != nullptr && *variable != '\0'))
    return false;
  auto effective = with_libpq_defaults(std::move(parameters));
  // libpq does not tell its default from the same value in a service file.
  if (const auto& mode = effective["sslmode"]; !mode.empty() && mode != "prefer")
    return false;
  const auto servers = extract_servers(effective);
  return !servers || !std::ranges::all_of(*servers, is_local_server);
}

expected<connection_string> connection_string::parse(const std::string& text) {
  const auto trimmed = without_padding(text);
  if (const auto* reason = find_foreign_notation(trimmed))
    return malformed(reason);
  if (has_ambiguous_user_info(trimmed))
    return malformed("in a URI, write '@', '/' and '?' within a value as %40, %2F and %3F");
  char* message = nullptr;
  auto* options = PQconninfoParse(trimmed.c_str(), &message);
  const std::unique_ptr<char, decltype(&PQfreemem)> message_owner{message, PQfreemem};
  if (options == nullptr)
    return malformed(explain_syntax_error(trimmed, message != nullptr ? message : ""));
  auto values = to_keyword_map(options);
  if (has_misplaced_password(values))
    return malformed("a value contains a password or a URI; separate keywords by spaces");
  // PGHOST may list several servers too. A service file takes precedence over the environment.
  if (!values.contains("service"))
    for (const auto& [keyword, value] : to_keyword_map(PQconndefaults()))
      if (keyword == "host" || keyword == "hostaddr" || keyword == "port")
        values.try_emplace(keyword, value);
  // Behind a pooler, libpq would judge by outdated parameters, so the connector checks the role.
  // But only libpq knows the hosts of a service file.
  const bool has_service_hosts =
      values.contains("service") && !values.contains("host") && !values.contains("hostaddr");
  values["target_session_attrs"] = has_service_hosts ? "read-write" : "any";
  values.try_emplace("fallback_application_name", "caf_gossip");
  values.try_emplace("keepalives_idle", "30"); // Seconds; firewalls drop idle connections.
  return extract_servers(values).map([&](std::vector<server>&& list) {
    return connection_string{std::move(list), std::move(values)};
  });
}

std::string connection_string::description() const {
  std::string text = "PostgreSQL database";
  if (const auto name = parameters.find("dbname"); name != parameters.end())
    text += " " + name->second;
  const char* separator = " at ";
  for (const auto& entry : servers) {
    const auto& host = entry.host.empty() ? entry.address : entry.host;
    text += std::exchange(separator, ",") + (host.empty() ? "the default host" : host);
    if (!entry.port.empty())
      text += ":" + entry.port;
  }
  return without_controls(redact(std::move(text)));
}

std::string connection_string::redact(std::string message) const {
  constexpr std::string_view mask = "***";
  for (const auto& [keyword, value] : parameters)
    if (is_secret(keyword) && !value.empty())
      for (auto at = message.find(value); at != std::string::npos;
           at = message.find(value, at + mask.size()))
        message.replace(at, value.size(), mask);
  return message;
}

} // namespace caf_gossip::postgres
