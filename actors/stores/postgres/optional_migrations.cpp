#include "actors/stores/postgres/optional_migrations.hpp"

#include <string>

#include "actors/stores/postgres/calls.hpp"
#include "actors/stores/postgres/statements/schema.hpp"

namespace caf_gossip::postgres {

namespace {

using warning_topic = schema_warnings::topic;

/// `check` has the columns of `outdated_guard_statement`.
void migrate_or_warn(pool& connections, warning_topic topic, const statement& check,
                     const statement& change, const std::string& defect) {
  if (connections.warnings().has_warned(topic))
    return;
  const auto outdated = run_statement(connections, check, access::poll);
  if (!outdated || outdated->is_null(0, 1))
    return;
  std::string remedy = "start one host with the role that owns the tables";
  if (outdated->number(0, 1) != 0) {
    const auto changed = run_alteration(connections, change);
    // Another host may have been first.
    if (const auto left = run_statement(connections, check, access::poll);
        left ? left->is_null(0, 1) : changed.has_value())
      return;
    remedy = "restart one host later, because this attempt has failed: "
             + (changed ? "another session holds a lock" : changed.error().text);
  }
  connections.warnings().add(topic,
                             connections.description() + ": " + defect + "; to migrate, " + remedy);
}

} // namespace

void migrate_erasure_guard(pool& connections) {
  migrate_or_warn(connections, warning_topic::outdated_guard, outdated_guard_statement(),
                  erasure_guard_statement(),
                  "the erasure guard of an older release stops logical subscribers");
}

void add_follower_view(pool& connections) {
  migrate_or_warn(connections, warning_topic::follower_view, missing_follower_view_statement(),
                  create_follower_view_statement(),
                  "caf_gossip_follower_status and its guard are missing, so an SQL consumer with "
                  "the name of a follower entity would miss events");
}

void migrate_feed_objects(pool& connections) {
  migrate_or_warn(connections, warning_topic::outdated_feed, outdated_feed_statement(),
                  create_feed_statement(),
                  "caf_gossip_feed and caf_gossip_read_feed are those of 0.6.0, which can fail or "
                  "mislead SQL readers");
  if (!connections.warnings().has_warned(warning_topic::outdated_feed)) // It needs those objects.
    add_follower_view(connections);
  const auto server =
      run_statement(connections, {"SELECT pg_is_in_recovery(), current_setting('server_encoding')"},
                    access::poll);
  if (const std::string encoding{server ? server->bytes(0, 1) : "UTF8"};
      encoding != "UTF8" && encoding != "SQL_ASCII")
    connections.warnings().add(
        warning_topic::feed_encoding,
        connections.description() + ": caf_gossip_feed shows characters that " + encoding
            + " lacks as \\xNN; SQL readers need a database in UTF8 for them");
}

} // namespace caf_gossip::postgres
