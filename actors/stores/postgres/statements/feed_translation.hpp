/// The feed's statements as PostgreSQL gets them.
#pragma once

#include <chrono>

#include "actors/stores/postgres/connection/connection.hpp"
#include "actors/stores/sql/feed_tables.hpp"

namespace caf_gossip::postgres {

/// The result has two further columns, of which the second is NULL if there is no row.
[[nodiscard]] statement feed_statement_for(const detail::feed_statement& request,
                                           std::chrono::milliseconds lock_timeout,
                                           bool has_inbox_details);

/// Parameters: the lock timeout, the feed's reserved type, and the origin and position of a floor.
[[nodiscard]] const char* number_events_text(bool has_inbox_details);

} // namespace caf_gossip::postgres
