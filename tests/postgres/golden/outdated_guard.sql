SELECT pg_is_in_recovery(), (
  SELECT pg_has_role(relowner, 'USAGE') FROM pg_constraint c JOIN pg_class t ON t.oid = conrelid
  WHERE conrelid = to_regclass('caf_gossip_states') AND conname = 'erasure needs a caf_gossip newer than 0.4.0'
    AND pg_get_constraintdef(c.oid) NOT LIKE '%session_replication_role%')
