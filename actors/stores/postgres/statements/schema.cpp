#include "actors/stores/postgres/statements/schema.hpp"

#include <utility>

#include "actors/stores/postgres/statements/sql_builder.hpp"
#include "actors/stores/sql/follower_view.hpp"

namespace caf_gossip::postgres {

namespace {

// Concurrent CREATE TABLE IF NOT EXISTS statements fail, hence the lock; its key is "cafgossp".
// An index entry holds at most 2.7 kB, hence the hash of the key. The free space in each page lets
// updates skip the indexes. Rows without a wake time have no entry in its index, and
// tombstones none in that of listings. An index on `state` itself would change with each update.
// In a publication, a table without a primary key needs a replica identity for its update.
constexpr const char* upgrade_tables_sql = R"(DO $$
DECLARE table_lock_timeout text := current_setting('lock_timeout');
BEGIN
PERFORM set_config('synchronous_commit', 'on', true);
PERFORM set_config('lock_timeout', '0', true);
PERFORM pg_advisory_xact_lock(x'636166676f737370'::bigint);
PERFORM set_config('lock_timeout', table_lock_timeout, true);
CREATE TABLE IF NOT EXISTS caf_gossip_states (
  type bytea NOT NULL, key_hash bytea NOT NULL, key bytea NOT NULL, shard smallint NOT NULL,
  tag bigint NOT NULL, previous_tag bigint NOT NULL, state bytea NOT NULL,
  PRIMARY KEY (type, key_hash)) WITH (fillfactor = 80);
CREATE TABLE IF NOT EXISTS caf_gossip_leases (
  name bytea PRIMARY KEY, holder bytea NOT NULL, token bigint NOT NULL,
  expires timestamptz NOT NULL);
CREATE TABLE IF NOT EXISTS caf_gossip_meta AS SELECT 1 AS format, gen_random_uuid() AS id;
IF (SELECT format FROM caf_gossip_meta) = 1 THEN
  ALTER TABLE caf_gossip_states ADD COLUMN wake_at bigint,
    ADD COLUMN is_live boolean GENERATED ALWAYS AS (octet_length(state) > 0) STORED;
  CREATE INDEX caf_gossip_live_keys ON caf_gossip_states (type, key_hash) WHERE is_live;
  CREATE INDEX caf_gossip_wakeups ON caf_gossip_states (type, wake_at, key_hash) INCLUDE (shard)
    WHERE wake_at IS NOT NULL;
  CREATE TABLE caf_gossip_key_types (type bytea PRIMARY KEY, key_type bytea NOT NULL);
  ALTER TABLE caf_gossip_meta REPLICA IDENTITY FULL;
  UPDATE caf_gossip_meta SET format = 2;
END IF;
END $$)";

// The tables join the states in their schema, so that all roles find the same tables.
// The positions of one sender increase only with CACHE 1. The first commit of a group makes these
// tables durable, so this commit waits for neither the disk nor the standby.
// The first tables of format 1 had no marks.
constexpr sql_template create_group_tables_sql{R"(DO $$
BEGIN
PERFORM set_config('synchronous_commit', 'off', true);
PERFORM pg_advisory_xact_lock(x'636166676f737370'::bigint);
PERFORM set_config('search_path', relnamespace::regnamespace::text, true)
FROM pg_class WHERE oid = 'caf_gossip_states'::regclass;
CREATE TABLE IF NOT EXISTS caf_gossip_group_meta (format bigint PRIMARY KEY);
IF NOT EXISTS (TABLE caf_gossip_group_meta) THEN
  INSERT INTO caf_gossip_group_meta VALUES (1);
  CREATE TABLE caf_gossip_receipts (
    type bytea, key_hash bytea, id_hash bytea, expires_at bigint NOT NULL, value bytea NOT NULL,
    PRIMARY KEY (type, key_hash, id_hash));
  CREATE INDEX caf_gossip_receipts_by_expiry ON caf_gossip_receipts (expires_at);
  CREATE TABLE caf_gossip_inbox (
    type bytea, key_hash bytea, position bigint GENERATED ALWAYS AS IDENTITY (CACHE 1),
    key bytea NOT NULL, shard smallint NOT NULL, sender_type bytea NOT NULL,
    sender_key bytea NOT NULL, sender_tag bigint NOT NULL, payload bytea NOT NULL,
    mark smallint NOT NULL DEFAULT 0, PRIMARY KEY (type, key_hash, position));
  CREATE TABLE caf_gossip_items (
    type bytea, key_hash bytea, name_hash bytea, name bytea NOT NULL, value bytea NOT NULL,
    PRIMARY KEY (type, key_hash, name_hash)) WITH (fillfactor = 80);
  ${add_inbox_details};
ELSIF NOT EXISTS (SELECT FROM pg_attribute
                  WHERE attrelid = 'caf_gossip_inbox'::regclass AND attname = 'mark') THEN
  ALTER TABLE caf_gossip_inbox ADD COLUMN IF NOT EXISTS mark smallint NOT NULL DEFAULT 0;
END IF;
END $$)"};

// All users of the inbox queue behind the wait for its lock, which a backup holds for long.
constexpr sql_template add_inbox_details_sql{R"(DO $$
BEGIN
PERFORM set_config('synchronous_commit', 'off', true);
${displace_autovacuum:caf_gossip_inbox};
PERFORM set_config('lock_timeout', '250', true);
${add_inbox_details};
END $$)"};

constexpr const char* group_format_sql = R"(
SELECT pg_is_in_recovery(), (SELECT max(format) FROM caf_gossip_group_meta),
       bool_or(attname = 'mark'),
       count(*) FILTER (WHERE attname IN ('sent_at', 'attempts', 'evidence', 'last_error',
                                          'context')) = 5,
       (SELECT pg_has_role(relowner, 'USAGE') FROM pg_class
        WHERE oid = to_regclass('caf_gossip_inbox'))
FROM pg_attribute WHERE attrelid = to_regclass('caf_gossip_inbox'))";

// Its table lock waits for all running writes. NOT VALID reads no row, and makes a restore add the
// constraint after the data. The commit of the epoch row makes it durable.
// The guard fails by a cast, because the server logs the whole row if a check is false. Hosts of
// 0.5.0 look for the guard's name in the error, and hosts of 0.6.0 replace a guard without a cast.
// The workers of a logical subscriber have the role `replica`. An older guard still protects the
// rows, so its replacement gives up soon: all hosts queue behind the wait for the lock.
constexpr sql_template add_guard_sql{R"(DO $$
DECLARE guard text := (
  SELECT pg_get_constraintdef(oid) FROM pg_constraint
  WHERE conrelid = 'caf_gossip_states'::regclass AND conname = '${erasure_guard}');
BEGIN
PERFORM set_config('synchronous_commit', 'off', true);
IF guard IS NULL OR guard NOT LIKE '%session_replication_role%'
   AND (SELECT pg_has_role(relowner, 'USAGE') FROM pg_class
        WHERE oid = 'caf_gossip_states'::regclass) THEN
  ${displace_autovacuum:caf_gossip_states};
  PERFORM set_config('lock_timeout', '250', true) WHERE guard IS NOT NULL;
  ALTER TABLE caf_gossip_states DROP CONSTRAINT IF EXISTS "${erasure_guard}",
    ADD CONSTRAINT "${erasure_guard}"
    CHECK ((CASE WHEN current_setting('caf_gossip.knows_erasure', true) = 'on'
                   OR current_setting('session_replication_role') = 'replica' THEN 'true'
            ELSE '${erasure_guard}' END)::boolean) NOT VALID;
END IF;
EXCEPTION WHEN lock_not_available THEN
  IF guard IS NULL THEN RAISE; END IF;
END $$)"};

constexpr sql_template outdated_guard_sql{R"(
SELECT pg_is_in_recovery(), (
  SELECT pg_has_role(relowner, 'USAGE') FROM pg_constraint c JOIN pg_class t ON t.oid = conrelid
  WHERE conrelid = to_regclass('caf_gossip_states') AND conname = '${erasure_guard}'
    AND pg_get_constraintdef(c.oid) NOT LIKE '%session_replication_role%'))"};

// Each index has its own form of the position, so that a statement can select it. Otherwise the
// planner may search a whole type for one entity. The hash precedes the type, so that most
// comparisons end at the first column.
//
// The view and functions of 0.6.0 are replaced in place, which keeps their grants and dependents.
// Only its `caf_gossip_read_feed` has no OUT parameter. Hosts of 0.6.0 leave existing tables alone.
//
// PL/pgSQL resolves names by the caller's search path, and a schema's name in a function would be
// wrong after a rename. So each function looks up its own schema: `caf_gossip_read_feed` by the
// type of its result, and `caf_gossip_lock_feed` by a random id in its source. A body that is bound
// to the tables would keep `pg_restore --clean` of an older dump from dropping them.
//
// A volatile function takes a new snapshot, so the head is read after the lock. The lock's first
// key is "feed".
//
// The pattern in `caf_gossip_text` matches a run of ASCII, a character, or a byte. A payload's
// texts are valid UTF-8, so a database in UTF8 saves that call, which would triple a row's cost.
constexpr const char* create_feed_sql = R"sql(DO $$
DECLARE
  old_view record;
  definer regprocedure;
  definers regprocedure[];
  lock_path text;
BEGIN
PERFORM set_config('synchronous_commit', 'off', true);
PERFORM pg_advisory_xact_lock(x'636166676f737370'::bigint);
PERFORM set_config('search_path', relnamespace::regnamespace || ', pg_temp', true)
FROM pg_class WHERE oid = 'caf_gossip_states'::regclass;
CREATE TABLE IF NOT EXISTS caf_gossip_feed_meta (
  format bigint PRIMARY KEY, version bigint NOT NULL, start_position bigint NOT NULL,
  start_stamp bigint NOT NULL);
IF NOT EXISTS (TABLE caf_gossip_feed_meta) THEN
  INSERT INTO caf_gossip_feed_meta VALUES (1, 0, 0, 0);
  CREATE TABLE caf_gossip_events (
    position bigint PRIMARY KEY, stamp bigint NOT NULL, batch_end bigint NOT NULL,
    time_ms bigint NOT NULL, inbox_position bigint NOT NULL, is_deletion smallint NOT NULL,
    type bytea NOT NULL, key_hash bytea, key bytea, context bytea, payload bytea);
  CREATE INDEX caf_gossip_events_by_type ON caf_gossip_events (type, (position + 0));
  CREATE INDEX caf_gossip_events_by_entity ON caf_gossip_events (key_hash, type, (position - 0));
  CREATE INDEX caf_gossip_deletions ON caf_gossip_events (type, position) WHERE is_deletion = 1;
  CREATE TABLE caf_gossip_followers (
    name text PRIMARY KEY, position bigint NOT NULL DEFAULT 0, stamp bigint NOT NULL DEFAULT 0,
    source_type bytea, target_type bytea, target_key bytea, is_dropped smallint NOT NULL DEFAULT 0,
    credit bigint NOT NULL DEFAULT 0);
  CREATE UNIQUE INDEX caf_gossip_followers_by_target
  ON caf_gossip_followers (source_type, target_type, sha256(target_key)) WHERE is_dropped = 0;
ELSIF (SELECT proargmodes IS NOT NULL FROM pg_proc
       WHERE oid = to_regprocedure('caf_gossip_read_feed(bigint, bigint, bigint)')) THEN
  RETURN;
END IF;
-- All readers of the view queue behind the wait for its lock.
PERFORM set_config('lock_timeout', '1000', true);
SELECT relowner::regrole AS owner, array_to_string(reloptions, ', ') AS options INTO old_view
FROM pg_class WHERE oid = to_regclass('caf_gossip_feed');
definers := ARRAY(SELECT oid FROM pg_proc WHERE prosecdef AND oid IN (
  to_regprocedure('caf_gossip_lock_feed()'),
  to_regprocedure('caf_gossip_read_feed(bigint, bigint, bigint)')));
lock_path := (SELECT setting FROM pg_proc, unnest(proconfig) AS setting
              WHERE oid = to_regprocedure('caf_gossip_lock_feed()') AND setting ^@ 'search_path=');
CREATE OR REPLACE FUNCTION caf_gossip_text(utf8 bytea, backslashes integer) RETURNS text
LANGUAGE plpgsql STABLE STRICT AS $body$
BEGIN
  RETURN convert_from(utf8, 'UTF8');
EXCEPTION WHEN untranslatable_character OR character_not_in_repertoire THEN
  DECLARE hex text; part text; parts text[] := '{}';
  BEGIN
    FOR hex IN SELECT (regexp_matches(encode(utf8, 'hex'),
        '(?:[0-7].)+|[cd].[89ab].|e.(?:[89ab].){2}|f.(?:[89ab].){3}|..', 'g'))[1] LOOP
      BEGIN
        part := convert_from(decode(hex, 'hex'), 'UTF8');
      EXCEPTION WHEN untranslatable_character OR character_not_in_repertoire THEN
        part := regexp_replace(hex, '..', repeat(E'\\\\', backslashes) || E'x\\&', 'g');
      END;
      parts[cardinality(parts) + 1] := part;
    END LOOP;
    RETURN array_to_string(parts, '');
  END;
END $body$;
GRANT EXECUTE ON FUNCTION caf_gossip_text TO PUBLIC;
CREATE OR REPLACE VIEW caf_gossip_feed AS
SELECT position, stamp, batch_end, to_timestamp(time_ms / 1000.0) AS time,
       caf_gossip_text(type, 1) COLLATE "C" AS type,
       CASE WHEN is_utf8 THEN convert_from(id, 'UTF8') ELSE caf_gossip_text(id, 1) END COLLATE "C" AS id,
       CASE WHEN is_utf8 THEN convert_from(name, 'UTF8') ELSE caf_gossip_text(name, 1) END COLLATE "C" AS name,
       nullif(CASE WHEN is_utf8 THEN convert_from(data, 'UTF8') ELSE caf_gossip_text(data, 2) END, '')::jsonb AS data,
       is_deletion = 1 AS is_deletion, payload IS NULL AS is_erased, inbox_position
FROM caf_gossip_events,
  LATERAL (SELECT position(decode('00', 'hex') IN payload) AS name_end) n,
  LATERAL (SELECT name_end + position(decode('00', 'hex') IN substr(payload, name_end + 1)) AS id_end) i,
  LATERAL (SELECT id_end + position(decode('00', 'hex') IN substr(payload, id_end + 1)) AS json_end) j,
  LATERAL (SELECT substr(payload, 3, name_end - 3) AS name,
                  substr(payload, name_end + 1, id_end - name_end - 1) AS id,
                  substr(payload, id_end + 1, json_end - id_end - 1) AS data,
                  getdatabaseencoding() = 'UTF8' AS is_utf8) parts;
EXECUTE format($function$
CREATE OR REPLACE FUNCTION caf_gossip_lock_feed() RETURNS bigint LANGUAGE plpgsql VOLATILE AS $body$
DECLARE
  head bigint;
  events text := (
    SELECT pronamespace::regnamespace || '.caf_gossip_events' FROM pg_catalog.pg_proc
    WHERE proname = 'caf_gossip_lock_feed' AND strpos(prosrc, %L) > 0
    ORDER BY pg_function_is_visible(oid) DESC LIMIT 1);
BEGIN
  IF NOT pg_try_advisory_xact_lock(x'66656564'::integer, events::regclass::integer) THEN
    RETURN NULL;
  END IF;
  EXECUTE 'SELECT coalesce(max(position), 0) FROM ' || events INTO head;
  RETURN head;
END $body$ $function$, gen_random_uuid());
CREATE OR REPLACE FUNCTION caf_gossip_read_feed(after_position bigint, after_stamp bigint,
                                                page_size bigint, OUT event caf_gossip_feed)
RETURNS SETOF caf_gossip_feed LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $body$
DECLARE meta record;
BEGIN
  PERFORM set_config('search_path', typnamespace::regnamespace || ', pg_temp', true)
  FROM pg_type WHERE oid = pg_typeof(event);
  SELECT start_position, start_stamp INTO meta FROM caf_gossip_feed_meta;
  IF (page_size >= 1) IS NOT TRUE THEN
    RAISE invalid_parameter_value USING MESSAGE = 'the page size must be 1 or more';
  ELSIF after_position IS NULL OR after_stamp IS NULL THEN
    RAISE null_value_not_allowed USING MESSAGE = 'the cursor is NULL; expected a position and a '
      'stamp. Check whether the follower was dropped, or was never registered';
  ELSIF after_position < meta.start_position THEN
    RAISE 'the cursor at position % has expired; the oldest event has position %',
      after_position, meta.start_position + 1;
  ELSIF (after_stamp = CASE after_position WHEN meta.start_position THEN meta.start_stamp
         ELSE (SELECT stamp FROM caf_gossip_feed WHERE position = after_position) END) IS NOT TRUE THEN
    IF after_position > (SELECT coalesce(max(position), 0) FROM caf_gossip_feed)
       AND (pg_is_in_recovery() OR EXISTS (
         SELECT FROM pg_subscription_rel WHERE srrelid = 'caf_gossip_events'::regclass)) THEN
      RETURN; -- This replica has not received the cursor's event yet.
    END IF;
    RAISE 'the cursor at position % is of another history of the feed, as after a restored backup',
      after_position;
  END IF;
  RETURN QUERY SELECT * FROM caf_gossip_feed WHERE position > after_position AND position <= (
    SELECT batch_end FROM caf_gossip_feed WHERE position <= after_position + page_size
    ORDER BY position DESC LIMIT 1) ORDER BY position;
END $body$;
-- A replacement resets these properties.
IF old_view.options IS NOT NULL THEN
  EXECUTE format('ALTER VIEW caf_gossip_feed SET (%s)', old_view.options);
END IF;
IF lock_path IS NOT NULL THEN
  EXECUTE 'ALTER FUNCTION caf_gossip_lock_feed() SET ' || replace(lock_path, '""', '''''');
END IF;
FOREACH definer IN ARRAY definers LOOP
  EXECUTE format('ALTER FUNCTION %s SECURITY DEFINER', definer);
END LOOP;
IF old_view.owner IS NOT NULL THEN
  EXECUTE format('ALTER FUNCTION caf_gossip_text OWNER TO %s', old_view.owner);
END IF;
END $$)sql";

constexpr const char* outdated_feed_sql = R"(
SELECT pg_is_in_recovery(), (
  SELECT pg_has_role(proowner, 'USAGE') FROM pg_proc JOIN pg_class t ON relnamespace = pronamespace
  WHERE t.oid = to_regclass('caf_gossip_states') AND proargmodes IS NULL
    AND pg_proc.oid = to_regprocedure('caf_gossip_read_feed(bigint, bigint, bigint)')))";

// The view reads through a function, because a view that is bound to the tables would keep
// `pg_restore --clean` of an older dump from dropping them. The function finds its schema by the
// argument, and has its caller's privileges, so the grants to PUBLIC reveal nothing.
// The trigger's condition spares the deliveries to follower entities.
constexpr const char* create_follower_view_sql = R"sql(DO $$
DECLARE table_owner regrole;
BEGIN
PERFORM set_config('synchronous_commit', 'off', true);
PERFORM pg_advisory_xact_lock(x'636166676f737370'::bigint);
SELECT relowner INTO table_owner FROM pg_class WHERE oid = 'caf_gossip_followers'::regclass;
PERFORM set_config('search_path', relnamespace::regnamespace || ', pg_temp', true)
FROM pg_class WHERE oid = 'caf_gossip_followers'::regclass;
-- All deliveries queue behind the wait for the table's lock.
PERFORM set_config('lock_timeout', '1000', true);
CREATE OR REPLACE FUNCTION caf_gossip_list_followers(own_function oid)
RETURNS TABLE (name text, state text, source_type text, target_type text, "position" bigint,
               is_valid boolean)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $body$
BEGIN
  PERFORM set_config('search_path', pronamespace::regnamespace || ', pg_temp', true)
  FROM pg_proc WHERE oid = own_function;
  RETURN QUERY {status_query};
END $body$;
CREATE OR REPLACE FUNCTION caf_gossip_guard_follower() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $body$
BEGIN
  PERFORM set_config('search_path', quote_ident(TG_TABLE_SCHEMA) || ', pg_temp', true);
  IF TG_OP = 'INSERT' THEN
    IF {takes_name} THEN RAISE {name_error}; END IF;
  ELSIF {moves_cursor} THEN RAISE {cursor_error};
  END IF;
  RETURN NEW;
END $body$;
IF to_regclass('caf_gossip_follower_status') IS NULL THEN
  CREATE VIEW caf_gossip_follower_status AS
  SELECT * FROM caf_gossip_list_followers('caf_gossip_list_followers'::regproc);
  GRANT SELECT ON caf_gossip_follower_status TO PUBLIC;
  GRANT EXECUTE ON FUNCTION caf_gossip_list_followers TO PUBLIC;
END IF;
IF NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = 'caf_gossip_followers'::regclass
                                        AND tgname = 'caf_gossip_guard_follower') THEN
  CREATE TRIGGER caf_gossip_guard_follower
  BEFORE INSERT OR UPDATE OF position ON caf_gossip_followers FOR EACH ROW
  WHEN ((NEW.source_type IS NULL) = (NEW.is_dropped = {active}))
  EXECUTE FUNCTION caf_gossip_guard_follower();
END IF;
EXECUTE format('ALTER VIEW caf_gossip_follower_status OWNER TO %1$s;'
               'ALTER FUNCTION caf_gossip_list_followers OWNER TO %1$s;'
               'ALTER FUNCTION caf_gossip_guard_follower OWNER TO %1$s', table_owner);
END $$)sql";

constexpr const char* missing_follower_view_sql = R"(
SELECT pg_is_in_recovery(), (
  SELECT pg_has_role(relowner, 'USAGE') AND has_schema_privilege(relnamespace, 'CREATE')
  FROM pg_class t WHERE oid = to_regclass('caf_gossip_followers') AND (
    to_regclass(relnamespace::regnamespace || '.caf_gossip_follower_status') IS NULL OR NOT EXISTS (
      SELECT FROM pg_trigger WHERE tgrelid = t.oid AND tgname = 'caf_gossip_guard_follower'))))";

} // namespace

result<std::string> read_identity(connection& database, const std::string& preamble,
                                  deadline_clock::time_point& deadline) {
  return database
      .execute({"SELECT format::text, id::text FROM caf_gossip_meta"}, deadline, preamble.c_str())
      .and_then([](const row_set& meta) -> result<std::string> {
        const auto reject = [](std::string reason) {
          return tl::unexpected<failure>{failure{failure_kind::rejected, std::move(reason)}};
        };
        if (meta.size() != 1)
          return reject("caf_gossip_meta has " + std::to_string(meta.size()) + " rows, expected 1");
        if (meta.bytes(0, 0) == "1")
          return tl::unexpected<failure>{
              failure{failure_kind::outdated_schema, "the tables have format 1, expected 2"}};
        if (meta.bytes(0, 0).starts_with('-'))
          return reject("a copy into this database is unfinished; wait for `gossip_store copy`, or "
                        "run it again");
        if (meta.bytes(0, 0) != "2")
          return reject("the tables have format " + std::string{meta.bytes(0, 0)}
                        + ", expected 2; upgrade caf_gossip on this node");
        return "postgres:" + std::string{meta.bytes(0, 1)};
      });
}

result<void> upgrade_tables(connection& database, deadline_clock::time_point& deadline) {
  return database.execute({upgrade_tables_sql}, deadline)
      .map([](const row_set&) {})
      .map_error([](failure&& cause) {
        cause.message =
            "cannot create or migrate the tables, which needs their owner's role: " + cause.message;
        return std::move(cause);
      });
}

statement erasure_guard_statement() {
  return {build_sql(add_guard_sql)};
}

statement outdated_guard_statement() {
  return {build_sql(outdated_guard_sql)};
}

statement group_access_statement() {
  return {"SELECT pg_is_in_recovery(), "
          "has_table_privilege(to_regclass('caf_gossip_group_meta')::oid, 'SELECT')"};
}

statement group_format_statement() {
  return {group_format_sql};
}

statement create_group_tables_statement() {
  return {build_sql(create_group_tables_sql)};
}

statement add_inbox_details_statement() {
  return {build_sql(add_inbox_details_sql)};
}

statement create_feed_statement() {
  return {create_feed_sql};
}

statement outdated_feed_statement() {
  return {outdated_feed_sql};
}

statement create_follower_view_statement() {
  // Never destroyed, because a store's threads can outlive `main`.
  static const auto& sql = *new auto(
      detail::fill_follower_view(create_follower_view_sql, detail::feed_dialect::postgres));
  return {sql.c_str()};
}

statement missing_follower_view_statement() {
  return {missing_follower_view_sql};
}

} // namespace caf_gossip::postgres
