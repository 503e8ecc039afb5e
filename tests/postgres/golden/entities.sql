SELECT pg_is_in_recovery(), part.tag, part.state, part.xmin,
       (SELECT pg_snapshot_xmax(pg_current_snapshot())
        WHERE current_setting('synchronous_standby_names') <> ''),
       k.ordinal - 1, part.name
FROM unnest($1::bytea[], $2::bytea[]) WITH ORDINALITY AS k(type, key, ordinal) LEFT JOIN LATERAL (
  SELECT CASE WHEN s.tag IS NULL OR (s.previous_tag >> 32 = -536870911 AND NOT s.is_live) THEN coalesce((SELECT nullif(p.tag, -2305843009213693952) FROM caf_gossip_states p WHERE p.type = k.type AND p.key_hash = '' AND (s.tag IS NULL OR (s.previous_tag # 4294967296) <= p.tag)), s.tag) ELSE s.tag END AS tag, s.state, s.xmin, NULL AS name
  FROM (SELECT) AS always
  LEFT JOIN caf_gossip_states s ON s.type = k.type AND s.key_hash = sha256(k.key)
  UNION ALL
  SELECT NULL, value, NULL, name FROM caf_gossip_items
  WHERE type = k.type AND key_hash = sha256(k.key) OFFSET 0) part ON true
