SELECT pg_is_in_recovery(), (
  SELECT pg_has_role(relowner, 'USAGE') AND has_schema_privilege(relnamespace, 'CREATE')
  FROM pg_class t WHERE oid = to_regclass('caf_gossip_followers') AND (
    to_regclass(relnamespace::regnamespace || '.caf_gossip_follower_status') IS NULL OR NOT EXISTS (
      SELECT FROM pg_trigger WHERE tgrelid = t.oid AND tgname = 'caf_gossip_guard_follower')))
