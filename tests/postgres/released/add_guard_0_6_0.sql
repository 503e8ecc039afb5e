DO $$
DECLARE guard text := (
  SELECT pg_get_constraintdef(oid) FROM pg_constraint
  WHERE conrelid = 'caf_gossip_states'::regclass AND conname = 'erasure needs a caf_gossip newer than 0.4.0');
BEGIN
PERFORM set_config('synchronous_commit', 'off', true);
IF guard IS NULL OR guard NOT LIKE '%::boolean%'
   AND (SELECT pg_has_role(relowner, 'USAGE') FROM pg_class
        WHERE oid = 'caf_gossip_states'::regclass) THEN
  DECLARE usual_timeout text := current_setting('lock_timeout');
BEGIN
  PERFORM set_config('lock_timeout', least(setting::bigint + 2000, 60000)::text, true)
  FROM pg_settings WHERE name = 'deadlock_timeout';
  LOCK TABLE caf_gossip_states IN SHARE UPDATE EXCLUSIVE MODE;
  PERFORM set_config('lock_timeout', usual_timeout, true);
END;
  ALTER TABLE caf_gossip_states DROP CONSTRAINT IF EXISTS "erasure needs a caf_gossip newer than 0.4.0",
    ADD CONSTRAINT "erasure needs a caf_gossip newer than 0.4.0"
    CHECK ((CASE current_setting('caf_gossip.knows_erasure', true) WHEN 'on' THEN 'true'
            ELSE 'erasure needs a caf_gossip newer than 0.4.0' END)::boolean) NOT VALID;
END IF;
END $$
