#include "actors/stores/postgres/connection/pooler_probe.hpp"

namespace caf_gossip::postgres {

namespace {

constexpr const char* remove_probe_sql = R"(
DO $$ BEGIN
  IF EXISTS (SELECT FROM pg_prepared_statements WHERE name = 'caf_gossip_probe') THEN
    DEALLOCATE caf_gossip_probe;
    PERFORM set_config('caf_gossip.probe', 'removed', true);
  END IF;
END $$)";

// A renamed probe alone proves nothing: it may date from before the pooler was reconfigured.
constexpr const char* is_probe_renamed_sql = R"(
SELECT current_setting('caf_gossip.probe', true) IS DISTINCT FROM 'removed'
   AND EXISTS (SELECT FROM pg_prepared_statements WHERE statement = $1::text))";

} // namespace

result<bool> pooler_keeps_statements(connection& database, deadline_clock::time_point& deadline) {
  if (!database.has_pipelines())
    return false;
  // A role that cannot remove the probe fails at the first step, before the probe exists.
  const auto rows = database.execute_pipeline(
      {{remove_probe_sql}, {probe_statement.sql, probe_statement.name, true}, {remove_probe_sql}},
      {is_probe_renamed_sql, {probe_statement.sql}}, nullptr, deadline);
  if (!rows && rows.error().kind == failure_kind::connection)
    return tl::unexpected<failure>{rows.error()};
  return rows && rows->size() == 1 && rows->number(0, 0) != 0;
}

} // namespace caf_gossip::postgres
