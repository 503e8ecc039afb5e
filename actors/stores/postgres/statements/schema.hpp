/// Creates or migrates the tables of `postgres_store`, and reads the identity of the database.
#pragma once

#include <chrono>
#include <string>

#include "actors/stores/postgres/connection/connection.hpp"

namespace caf_gossip::postgres {

/// A statement with `displace_autovacuum` needs this much more time.
inline constexpr std::chrono::seconds autovacuum_wait_max{60};

/// Returns the random id of the database. Fails if the tables have another format; with
/// `failure_kind::outdated_schema` if `upgrade_tables` can help.
result<std::string> read_identity(connection& database, const std::string& preamble,
                                  deadline_clock::time_point& deadline);

/// Creates or migrates the tables. Safe when several nodes call it at once.
result<void> upgrade_tables(connection& database, deadline_clock::time_point& deadline);

/// Adds the constraint that rejects writes of releases without erasure. Replaces that of an older
/// release if the role may, and gets the table lock soon.
[[nodiscard]] statement erasure_guard_statement();

/// Returns `pg_is_in_recovery()`, and whether the role may replace the guard of an older release:
/// NULL if there is no such guard.
[[nodiscard]] statement outdated_guard_statement();

/// Returns `pg_is_in_recovery()`, and whether the role may read the format of the tables for
/// groups: NULL if they do not exist. Neither case is an error in the server's log.
[[nodiscard]] statement group_access_statement();

/// Returns `pg_is_in_recovery()`, the format of the tables for groups, whether the inbox has marks,
/// whether it has details, and whether the role may alter it. Fails with
/// `failure_kind::outdated_schema` if they do not exist.
[[nodiscard]] statement group_format_statement();

/// Also migrates them. Safe when several nodes run it at once.
[[nodiscard]] statement create_group_tables_statement();

/// Safe when several nodes run it at once.
[[nodiscard]] statement add_inbox_details_statement();

/// Creates the tables, view and functions of the event feed, or replaces the view and functions of
/// 0.6.0. Safe when several nodes run it at once.
[[nodiscard]] statement create_feed_statement();

/// Like `outdated_guard_statement`, for the view and functions of the feed.
[[nodiscard]] statement outdated_feed_statement();

/// Adds the view of the followers and the guard of their rows, which the feed of 0.7.0 lacks. Safe
/// when several nodes run it at once.
[[nodiscard]] statement create_follower_view_statement();

/// Like `outdated_guard_statement`: NULL if the view and the guard exist.
[[nodiscard]] statement missing_follower_view_statement();

} // namespace caf_gossip::postgres
