#include "actors/stores/postgres/connection/syntax_errors.hpp"

#include <algorithm>
#include <cctype>
#include <utility>

namespace caf_gossip::postgres {

namespace {

/// Keywords of other drivers, and what to do instead.
constexpr std::pair<std::string_view, const char*> foreign_keywords[] = {
    {"database", "use dbname"},
    {"username", "use user"},
    {"server", "use host"},
    {"hostname", "use host"},
    {"ssl", "use sslmode"},
    {"schema", "set the search_path of the role"},
    {"currentSchema", "set the search_path of the role"},
    {"search_path", "set the search_path of the role"},
    {"pgbouncer", "remove it, because the store detects a pooler"},
    {"connection_limit", "use postgres_options::connections_max"}};

/// A password with an unquoted space or an unencoded '&' continues into the next keyword.
bool may_be_in_password(std::string_view text, const std::string& keyword) {
  const auto position = text.rfind(keyword + "=");
  const auto before = text.substr(0, position);
  const auto is_letter = [](unsigned char byte) { return std::isalpha(byte) != 0 || byte == '_'; };
  return position == std::string_view::npos || !std::ranges::all_of(keyword, is_letter)
         || text.ends_with('=') // The padding of Base64.
         || before.find("password") != std::string_view::npos
         || before.find("secret") != std::string_view::npos;
}

std::string explain_unknown_keyword(std::string_view text, const std::string& keyword) {
  for (const auto& [name, advice] : foreign_keywords)
    if (name == keyword)
      return "unknown keyword '" + keyword + "'; " + advice;
  if (may_be_in_password(text, keyword))
    return "a keyword is unknown, and not shown because it may be part of a password; quote or "
           "percent-encode the password, and put it last";
  return "unknown keyword '" + keyword
         + "'; expected one of libpq's, such as host, port, dbname, user, password or sslmode";
}

} // namespace

const char* find_foreign_notation(std::string_view text) {
  if (text.find('\0') != std::string_view::npos)
    return "it contains a NUL byte; expected UTF-8 text";
  if (text.starts_with('"') || text.starts_with('\''))
    return "it is quoted; remove the surrounding quotes";
  if (text.starts_with("jdbc:"))
    return "it is a JDBC URL; remove the prefix jdbc:";
  if (text.starts_with('$'))
    return "it starts with '$'; a variable was not expanded";
  const auto scheme = text.substr(0, text.find_first_of(":= "));
  if (text.substr(scheme.size()).starts_with("://") && scheme != "postgres"
      && scheme != "postgresql")
    return "the scheme must be postgresql:// or postgres://, without the name of a driver";
  return nullptr;
}

std::string explain_syntax_error(std::string_view text, std::string_view libpq_message) {
  for (const std::string_view prefix :
       {"invalid connection option \"", "invalid URI query parameter: \""})
    if (libpq_message.starts_with(prefix)) {
      const auto rest = libpq_message.substr(prefix.size());
      return explain_unknown_keyword(text, std::string{rest.substr(0, rest.rfind('"'))});
    }
  if (libpq_message.starts_with("unterminated quoted"))
    return "a quoted value lacks its closing quote";
  if (libpq_message.starts_with("invalid percent-encoded"))
    return "in a URI, write '%' within a value as %25";
  if (libpq_message.starts_with("extra key/value separator"))
    return "in a URI, separate parameters by '&', and write '=' within a value as %3D";
  return "expected libpq keywords such as \"host=db dbname=shop user=app\", with values that "
         "contain spaces in single quotes, or a percent-encoded URI such as "
         "\"postgresql://app@db/shop\"";
}

} // namespace caf_gossip::postgres
