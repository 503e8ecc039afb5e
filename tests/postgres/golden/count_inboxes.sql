WITH origin AS MATERIALIZED (
  SELECT hashtextextended(concat_ws(' ', date_part('epoch', pg_postmaster_start_time()),
           pg_relation_filenode('caf_gossip_inbox'), pg_relation_filenode(id),
           (SELECT xmin FROM caf_gossip_group_meta LIMIT 1)), 0) AS hash,
         CASE WHEN has_sequence_privilege(id, 'SELECT, USAGE')
              THEN CASE WHEN (pg_sequence_parameters(id)).cache_size = 1
                        THEN coalesce(pg_sequence_last_value(id), 0) END END AS drawn
  FROM (SELECT pg_get_serial_sequence('caf_gossip_inbox', 'position')::regclass AS id OFFSET 0) s)
SELECT pg_is_in_recovery(), (SELECT hash FROM origin), (SELECT drawn FROM origin), last, ordinal - 1, first, waiting, parked, oldest, reports
FROM unnest($1::bytea[], $2::bytea[], $3::bigint[], $4::bigint[], $5::bigint[]) WITH ORDINALITY AS k(type, key_hash, rows_max, ranges_before, last_range, ordinal), LATERAL (
  SELECT min(position) AS first, max(position) AS last,
         count(*) FILTER (WHERE mark <> 3) AS waiting, count(*) FILTER (WHERE mark = 3) AS parked,
         min(sent_at) FILTER (WHERE mark <> 3 AND sent_at <> 0) AS oldest,
         count(*) FILTER (WHERE is_report) AS reports
  FROM (
  SELECT part.* FROM generate_series(k.ranges_before + 1, k.last_range) AS r, LATERAL (
    SELECT position, mark, sent_at AS sent_at,
          CASE WHEN mark = 3 AND length(payload) <= 2048 THEN substr(payload, 1, 1) = 'u' END
          AS is_report FROM caf_gossip_inbox
    WHERE type = k.type AND key_hash = k.key_hash
      AND position > ($6::bigint[])[r] AND position <= ($7::bigint[])[r]
    ORDER BY position LIMIT k.rows_max) part
  LIMIT k.rows_max) i) m
