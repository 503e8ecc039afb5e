SELECT pg_is_in_recovery(), CASE WHEN s.tag IS NULL OR (s.previous_tag >> 32 = -536870911 AND NOT s.is_live) THEN coalesce((SELECT nullif(p.tag, -2305843009213693952) FROM caf_gossip_states p WHERE p.type = k.type AND p.key_hash = '' AND (s.tag IS NULL OR (s.previous_tag # 4294967296) <= p.tag)), s.tag) ELSE s.tag END,
       CASE WHEN $3::boolean THEN s.state END, s.xmin,
       (SELECT pg_snapshot_xmax(pg_current_snapshot())
        WHERE $3 AND current_setting('synchronous_standby_names') <> '')
FROM unnest($1::bytea[], $2::bytea[]) WITH ORDINALITY AS k(type, hash, position) LEFT JOIN LATERAL (
  SELECT tag, previous_tag, is_live, state, xmin FROM caf_gossip_states
  WHERE type = k.type AND key_hash = k.hash LIMIT 1) s ON true
ORDER BY k.position
