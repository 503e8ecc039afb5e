DO $$
BEGIN
PERFORM set_config('synchronous_commit', 'off', true);
PERFORM pg_advisory_xact_lock(x'636166676f737370'::bigint);
PERFORM set_config('search_path', relnamespace::regnamespace::text, true)
FROM pg_class WHERE oid = 'caf_gossip_states'::regclass;
CREATE TABLE IF NOT EXISTS caf_gossip_feed_meta (
  format bigint PRIMARY KEY, version bigint NOT NULL, start_position bigint NOT NULL,
  start_stamp bigint NOT NULL);
IF EXISTS (TABLE caf_gossip_feed_meta) THEN RETURN; END IF;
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
CREATE VIEW caf_gossip_feed AS
SELECT position, stamp, batch_end, to_timestamp(time_ms / 1000.0) AS time,
       convert_from(type, 'UTF8') AS type,
       convert_from(substr(payload, name_end + 1, id_end - name_end - 1), 'UTF8') AS id,
       convert_from(substr(payload, 3, name_end - 3), 'UTF8') AS name,
       nullif(convert_from(substr(payload, id_end + 1, json_end - id_end - 1), 'UTF8'), '')::jsonb AS data,
       is_deletion = 1 AS is_deletion, payload IS NULL AS is_erased, inbox_position
FROM caf_gossip_events,
  LATERAL (SELECT position(decode('00', 'hex') IN payload) AS name_end) n,
  LATERAL (SELECT name_end + position(decode('00', 'hex') IN substr(payload, name_end + 1)) AS id_end) i,
  LATERAL (SELECT id_end + position(decode('00', 'hex') IN substr(payload, id_end + 1)) AS json_end) j;
CREATE OR REPLACE FUNCTION caf_gossip_lock_feed() RETURNS bigint LANGUAGE plpgsql VOLATILE AS $body$
BEGIN
  IF NOT pg_try_advisory_xact_lock(x'66656564'::integer, 'caf_gossip_events'::regclass::integer) THEN
    RETURN NULL;
  END IF;
  RETURN (SELECT coalesce(max(position), 0) FROM caf_gossip_events);
END $body$;
CREATE FUNCTION caf_gossip_read_feed(after_position bigint, after_stamp bigint, page_size bigint)
RETURNS SETOF caf_gossip_feed LANGUAGE plpgsql STABLE AS $body$
DECLARE meta caf_gossip_feed_meta := (SELECT m FROM caf_gossip_feed_meta m);
BEGIN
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
    RAISE 'the cursor at position % is of another history of the feed, as after a restored backup',
      after_position;
  END IF;
  RETURN QUERY SELECT * FROM caf_gossip_feed WHERE position > after_position AND position <= (
    SELECT batch_end FROM caf_gossip_feed WHERE position <= after_position + page_size
    ORDER BY position DESC LIMIT 1) ORDER BY position;
END $body$;
END $$
