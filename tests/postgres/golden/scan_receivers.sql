WITH origin AS MATERIALIZED (
  SELECT hashtextextended(concat_ws(' ', date_part('epoch', pg_postmaster_start_time()),
           pg_relation_filenode('caf_gossip_inbox'), pg_relation_filenode(id),
           (SELECT xmin FROM caf_gossip_group_meta LIMIT 1)), 0) AS hash,
         CASE WHEN has_sequence_privilege(id, 'SELECT, USAGE')
              THEN CASE WHEN (pg_sequence_parameters(id)).cache_size = 1
                        THEN coalesce(pg_sequence_last_value(id), 0) END END AS drawn
  FROM (SELECT pg_get_serial_sequence('caf_gossip_inbox', 'position')::regclass AS id OFFSET 0) s)
SELECT pg_is_in_recovery(), (SELECT hash FROM origin), (SELECT drawn FROM origin), position, ordinal - 1, position, key, shard, mark = 3
FROM unnest($1::bytea[], $2::bytea[], $3::bigint[], $4::bigint[]) WITH ORDINALITY
  AS q(type, after_hash, floor, rows_max, ordinal)
LEFT JOIN LATERAL (
  WITH RECURSIVE receivers(key_hash, position, key, shard, mark) AS (
    SELECT q.after_hash, NULL::bigint, NULL::bytea, NULL::smallint, NULL::smallint
    UNION ALL
    SELECT successor.* FROM receivers r, LATERAL (
      SELECT key_hash, position, key, shard, mark FROM caf_gossip_inbox
      WHERE type = q.type AND key_hash > r.key_hash AND position > q.floor
      ORDER BY key_hash, position LIMIT 1) successor)
  SELECT * FROM receivers OFFSET 1 LIMIT q.rows_max) page ON true
