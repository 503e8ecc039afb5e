// The calls of `json_store`.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "actors/stores/postgres/calls.hpp"
#include "actors/stores/postgres/connection/connection.hpp"
#include "actors/stores/postgres/pool.hpp"
#include "actors/stores/postgres/statements/binary_format.hpp"
#include "actors/stores/postgres/statements/sql_builder.hpp"
#include "actors/stores/postgres/statements/statements.hpp"
#include "caf_gossip/detail/json_store.hpp"
#include "caf_gossip/postgres_store.hpp"

namespace caf_gossip {

namespace {

constexpr const char* find_json_sql = R"(
SELECT pg_is_in_recovery(), current_setting('server_encoding'),
  to_regclass('caf_gossip_json') IS NOT NULL AND EXISTS (
    SELECT FROM pg_trigger
    WHERE tgrelid = 'caf_gossip_states'::regclass AND tgname = 'caf_gossip_drop_json'))";

// Adding these columns reads no row. A writer that keeps no JSON changes `tag` but not `json_tag`,
// so only its writes run the trigger's function. The view hides stale rows if triggers are off.
constexpr postgres::sql_template create_json_sql{R"(DO $$
BEGIN
PERFORM set_config('synchronous_commit', 'off', true);
${displace_autovacuum:caf_gossip_states};
PERFORM pg_advisory_xact_lock(x'636166676f737370'::bigint);
PERFORM set_config('search_path', relnamespace::regnamespace::text, true)
FROM pg_class WHERE oid = 'caf_gossip_states'::regclass;
ALTER TABLE caf_gossip_states
  ADD COLUMN IF NOT EXISTS json_tag bigint, ADD COLUMN IF NOT EXISTS json_format bigint,
  ADD COLUMN IF NOT EXISTS json_id text, ADD COLUMN IF NOT EXISTS json_problem text,
  ADD COLUMN IF NOT EXISTS json_state jsonb;
CREATE OR REPLACE FUNCTION caf_gossip_drop_json() RETURNS trigger LANGUAGE plpgsql AS $body$
BEGIN
  NEW.json_id := CASE WHEN octet_length(NEW.state) > 0 THEN NEW.json_id END;
  NEW.json_state := NULL;
  NEW.json_problem := NULL;
  NEW.json_format := NULL;
  NEW.json_tag := NULL;
  RETURN NEW;
END $body$;
DROP TRIGGER IF EXISTS caf_gossip_drop_json ON caf_gossip_states;
CREATE TRIGGER caf_gossip_drop_json BEFORE UPDATE OF tag, state ON caf_gossip_states FOR EACH ROW
WHEN (NEW.json_id IS NOT NULL AND (NEW.json_tag IS DISTINCT FROM NEW.tag
                                   OR NEW.tag = OLD.tag AND NEW.state <> OLD.state))
EXECUTE FUNCTION caf_gossip_drop_json();
CREATE OR REPLACE VIEW caf_gossip_json AS
SELECT type, json_id AS id, json_state AS state, json_problem AS problem, key
FROM caf_gossip_states WHERE is_live AND (json_id IS NULL OR (json_tag = tag) IS NOT FALSE);
END $$)"};

constexpr const char* list_json_sql = R"(
SELECT pg_is_in_recovery(), s.key, s.bytes, s.format FROM (SELECT) AS always LEFT JOIN (
  SELECT key, key_hash, octet_length(state)::bigint AS bytes,
         CASE WHEN json_tag = tag THEN json_format END AS format
  FROM caf_gossip_states
  WHERE type = $1::bytea AND key_hash > CASE WHEN $2::boolean THEN sha256($3::bytea) ELSE '' END
    AND is_live
  ORDER BY key_hash LIMIT $4::bigint) s ON true
ORDER BY s.key_hash)";

// It waits for no row, so it cannot deadlock, and for neither the disk nor the standby, so entities
// wait only briefly. The arrays force a lookup for each row, whatever the statistics.
constexpr postgres::sql_template update_json_sql{R"(
WITH locked AS MATERIALIZED (
  SELECT u.*, r.*
  FROM unnest($2::bytea[], $3::bigint[], $4::bytea[], $5::bytea[], $6::bytea[], $7::bigint[])
    AS u(key, tag, ${json_inputs}), LATERAL (
    SELECT ${row_address} FROM caf_gossip_states
    WHERE type = $1::bytea AND key_hash = sha256(u.key) AND tag = u.tag
      AND (json_tag = tag AND json_format >= new_format) IS NOT TRUE
    FOR NO KEY UPDATE SKIP LOCKED) r
  WHERE (SELECT ${knows_erasure}
     AND set_config('synchronous_commit', 'off', true) IS NOT NULL))
UPDATE caf_gossip_states s SET (${json_columns}) = (
  SELECT ${json_values:l.tag} FROM locked l
  WHERE l.row_id = s.ctid AND l.table_id = s.tableoid)
WHERE ${address_in:locked})"};

expected<bool> has_json_view(postgres::pool& connections) {
  return run_statement(connections, {find_json_sql}, postgres::access::poll)
      .and_then([&](const postgres::row_set& found) -> expected<bool> {
        if (const std::string encoding{found.bytes(0, 1)};
            encoding != "UTF8" && encoding != "SQL_ASCII")
          return fail(errc::invalid_argument, connections.description()
                                                  + ": JSON needs a database in UTF8, not "
                                                  + encoding);
        return found.number(0, 2) != 0;
      });
}

} // namespace

expected<void> postgres_store::prepare_json() {
  // Reading first takes no lock, and needs no privilege.
  if (const auto found = has_json_view(*pool_); found.value_or(true))
    return found.map([](bool) {});
  const auto created = run_alteration(*pool_, {build_sql(create_json_sql)});
  if (created || has_json_view(*pool_).value_or(false))
    return {};
  return fail(errc::invalid_state, "cannot create the view caf_gossip_json, which needs the role "
                                   "that owns the tables, and a brief table lock: "
                                       + created.error().text);
}

detail::json_renderers& postgres_store::renderers() {
  return pool_->renderers();
}

expected<std::vector<detail::json_status>>
postgres_store::list_json(const std::string& type, const std::optional<std::string>& after,
                          std::size_t limit) {
  return run_statement(*pool_,
                       {list_json_sql, postgres::keys_statement(type, after, limit).parameters},
                       postgres::access::poll)
      .map([](const postgres::row_set& rows) {
        std::vector<detail::json_status> page;
        for (std::size_t row = 0; row < rows.size() && !rows.is_null(row, 1); ++row)
          page.push_back({std::string{rows.bytes(row, 1)}, rows.number(row, 2),
                          static_cast<std::int64_t>(rows.number(row, 3))});
        return page;
      });
}

expected<void> postgres_store::update_json(const std::string& type,
                                           std::span<const detail::json_update> updates) {
  using detail::json_update;
  if (updates.empty())
    return {};
  std::vector<detail::json_row> rows(updates.size());
  std::ranges::transform(updates, rows.begin(), &json_update::row);
  const auto request =
      postgres::append_json({build_sql(update_json_sql),
                             {type, postgres::binary_array(updates, &json_update::key),
                              postgres::binary_array(updates, &json_update::tag)}},
                            rows);
  auto deadline = postgres::deadline_clock::now() + pool_->timeout();
  const auto done = pool_->execute(request, postgres::access::claim, deadline);
  if (done)
    return {};
  const bool is_rejected = done.error().kind == postgres::failure_kind::data;
  return fail(is_rejected ? errc::invalid_argument : errc::invalid_state,
              pool_->to_error(done.error()).text);
}

} // namespace caf_gossip
