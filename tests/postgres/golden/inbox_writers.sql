SELECT pg_is_in_recovery(), virtualtransaction FROM (SELECT) AS always LEFT JOIN (
  SELECT virtualtransaction FROM pg_locks, (SELECT pg_get_serial_sequence('caf_gossip_inbox', 'position')::regclass AS id OFFSET 0) s
  WHERE mode = 'RowExclusiveLock'
    AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
  GROUP BY virtualtransaction
  HAVING bool_or(relation = 'caf_gossip_inbox'::regclass) AND bool_or(s.id IS NULL OR relation = s.id)
) writers ON true
