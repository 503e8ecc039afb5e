#include "actors/stores/postgres/connection/login_errors.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <system_error>

namespace caf_gossip::postgres {

namespace {

/// pgbouncer has this SQLSTATE for all errors of its own. Older versions also give it to the
/// errors of the server, whose texts they pass on.
constexpr std::string_view pooler_state = " 08P01: ";

/// Parts of the texts with which pgbouncer rejects a role, password, database or option.
constexpr auto pooler_rejections = std::to_array<std::string_view>(
    {"authentication failed", "no authentication method", "login rejected", "wrong password type",
     "no such user", "no such database", "SSL required", "startup parameter",
     "bouncer config error",
     // From the server.
     "does not exist", "is not permitted to log in", "pg_hba.conf"});

} // namespace

std::optional<failure_kind> classify_login_error(std::string_view message) {
  const auto has = [&](std::string_view part) { return message.find(part) != message.npos; };
  const auto has_errno = [&](int code) { return has(std::generic_category().message(code)); };
  if (has(" 28P01: ") || has(" 28000: ") || has(" 3D000: "))
    return failure_kind::rejected;
  if (has(pooler_state))
    return std::ranges::any_of(pooler_rejections, has) ? failure_kind::rejected
                                                       : failure_kind::unavailable;
  if (has(" 57P03: ") || has("server closed the connection unexpectedly")
      || (has(".s.PGSQL.") && has_errno(ENOENT))
      || std::ranges::any_of(std::array{ECONNREFUSED, ECONNRESET, EHOSTUNREACH, ENETUNREACH},
                             has_errno))
    return failure_kind::unavailable;
  return std::nullopt;
}

} // namespace caf_gossip::postgres
