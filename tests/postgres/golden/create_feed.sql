DO $$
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
END $$
