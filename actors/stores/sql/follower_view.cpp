#include "actors/stores/sql/follower_view.hpp"

#include <utility>

namespace caf_gossip::detail {

namespace {

// It names the states as `follower_table` reads them, and needs only the privileges of a consumer.
constexpr const char* status_query_sql = R"(
SELECT f.name,
  CASE WHEN is_dropped = {active} THEN 'active'
       WHEN is_dropped = {dropped} AND f.stamp >= 0 THEN 'dropped'
       WHEN is_dropped = {deleted} THEN 'deleted'
       WHEN is_dropped = {retired} THEN 'retired' ELSE 'incomplete' END AS state,
  {text}f.source_type{end_text} AS source_type,
  nullif({text}f.target_type{end_text}, '') AS target_type, f.position,
  f.position >= start_position AND (f.stamp < 0 OR f.stamp = coalesce(
    (SELECT e.stamp FROM caf_gossip_feed e WHERE e.position = f.position),
    CASE WHEN f.position = start_position THEN start_stamp END, -1)) AS is_valid
FROM caf_gossip_followers f, caf_gossip_feed_meta WHERE substr(f.name, 1, 1) <> {note_prefix})";

// A consumer's INSERT ends with ON CONFLICT DO NOTHING, so it would go on with the existing row.
// The rows of hosts have a source type, or are notes, which are not active.
constexpr const char* takes_name_sql = R"(
NEW.source_type IS NULL AND NEW.is_dropped = {active} AND (
  substr(NEW.name, 1, 1) = {note_prefix} OR EXISTS (
    SELECT 1 FROM caf_gossip_followers f
    WHERE f.name = NEW.name AND (f.source_type IS NOT NULL OR f.is_dropped <> {active}))))";

// Only an expiry moves the cursor of an inactive follower, and only up to the start of the feed.
constexpr const char* moves_cursor_sql = R"(
NEW.source_type IS NOT NULL AND NEW.is_dropped <> {active} AND NEW.position > OLD.position
  AND NEW.position > (SELECT start_position FROM caf_gossip_feed_meta))";

constexpr const char* name_error_sql =
    "'this name belongs to a follower entity, even if that is dropped, or is reserved; choose a "
    "name that caf_gossip_follower_status does not list, without control characters'";

constexpr const char* cursor_error_sql =
    "'this cursor belongs to an inactive follower entity, so its consumer may have missed events; "
    "rebuild the consumer under another name'";

} // namespace

std::string fill_follower_view(std::string script, feed_dialect dialect) {
  const bool is_postgres = dialect == feed_dialect::postgres;
  return fill_follower_states(
      replace_in_sql(std::move(script), {{"{status_query}", status_query_sql},
                                         {"{takes_name}", takes_name_sql},
                                         {"{name_error}", name_error_sql},
                                         {"{moves_cursor}", moves_cursor_sql},
                                         {"{cursor_error}", cursor_error_sql},
                                         {"{note_prefix}", is_postgres ? "chr(1)" : "char(1)"},
                                         {"{text}", is_postgres ? "caf_gossip_text(" : "CAST("},
                                         {"{end_text}", is_postgres ? ", 1)" : " AS TEXT)"}}));
}

} // namespace caf_gossip::detail
