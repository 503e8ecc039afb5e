SELECT pg_is_in_recovery(), (
  SELECT pg_has_role(proowner, 'USAGE') FROM pg_proc JOIN pg_class t ON relnamespace = pronamespace
  WHERE t.oid = to_regclass('caf_gossip_states') AND proargmodes IS NULL
    AND pg_proc.oid = to_regprocedure('caf_gossip_read_feed(bigint, bigint, bigint)'))
