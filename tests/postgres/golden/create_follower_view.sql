DO $$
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
  RETURN QUERY
SELECT f.name,
  CASE WHEN is_dropped = 0 THEN 'active'
       WHEN is_dropped = 1 AND f.stamp >= 0 THEN 'dropped'
       WHEN is_dropped = 3 THEN 'deleted'
       WHEN is_dropped = 4 THEN 'retired' ELSE 'incomplete' END AS state,
  caf_gossip_text(f.source_type, 1) AS source_type,
  nullif(caf_gossip_text(f.target_type, 1), '') AS target_type, f.position,
  f.position >= start_position AND (f.stamp < 0 OR f.stamp = coalesce(
    (SELECT e.stamp FROM caf_gossip_feed e WHERE e.position = f.position),
    CASE WHEN f.position = start_position THEN start_stamp END, -1)) AS is_valid
FROM caf_gossip_followers f, caf_gossip_feed_meta WHERE substr(f.name, 1, 1) <> chr(1);
END $body$;
CREATE OR REPLACE FUNCTION caf_gossip_guard_follower() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $body$
BEGIN
  PERFORM set_config('search_path', quote_ident(TG_TABLE_SCHEMA) || ', pg_temp', true);
  IF TG_OP = 'INSERT' THEN
    IF
NEW.source_type IS NULL AND NEW.is_dropped = 0 AND (
  substr(NEW.name, 1, 1) = chr(1) OR EXISTS (
    SELECT 1 FROM caf_gossip_followers f
    WHERE f.name = NEW.name AND (f.source_type IS NOT NULL OR f.is_dropped <> 0))) THEN RAISE 'this name belongs to a follower entity, even if that is dropped, or is reserved; choose a name that caf_gossip_follower_status does not list, without control characters'; END IF;
  ELSIF
NEW.source_type IS NOT NULL AND NEW.is_dropped <> 0 AND NEW.position > OLD.position
  AND NEW.position > (SELECT start_position FROM caf_gossip_feed_meta) THEN RAISE 'this cursor belongs to an inactive follower entity, so its consumer may have missed events; rebuild the consumer under another name';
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
  WHEN ((NEW.source_type IS NULL) = (NEW.is_dropped = 0))
  EXECUTE FUNCTION caf_gossip_guard_follower();
END IF;
EXECUTE format('ALTER VIEW caf_gossip_follower_status OWNER TO %1$s;'
               'ALTER FUNCTION caf_gossip_list_followers OWNER TO %1$s;'
               'ALTER FUNCTION caf_gossip_guard_follower OWNER TO %1$s', table_owner);
END $$
