/// Tells a login that can never succeed from a server that is not ready.
#pragma once

#include <optional>
#include <string_view>

#include "actors/stores/postgres/connection/connection.hpp"

namespace caf_gossip::postgres {

/// libpq reports a failed login only as text, which has the SQLSTATE if it is verbose. Returns
/// `rejected` or `unavailable`, or nothing for any other failure.
[[nodiscard]] std::optional<failure_kind> classify_login_error(std::string_view message);

} // namespace caf_gossip::postgres
