WITH skipped AS MATERIALIZED (SELECT * FROM unnest($11::bigint[], $12::bytea[], $13::bytea[])),
origin AS MATERIALIZED (
  SELECT hashtextextended(concat_ws(' ', date_part('epoch', pg_postmaster_start_time()),
           pg_relation_filenode('caf_gossip_inbox'), pg_relation_filenode(id),
           (SELECT xmin FROM caf_gossip_group_meta LIMIT 1)), 0) AS hash,
         CASE WHEN has_sequence_privilege(id, 'SELECT, USAGE')
              THEN CASE WHEN (pg_sequence_parameters(id)).cache_size = 1
                        THEN coalesce(pg_sequence_last_value(id), 0) END END AS drawn
  FROM (SELECT pg_get_serial_sequence('caf_gossip_inbox', 'position')::regclass AS id OFFSET 0) s)
SELECT pg_is_in_recovery(), (SELECT hash FROM origin), (SELECT drawn FROM origin),
  greatest(position, CASE WHEN position > $14::bigint AND (examined = rows_max OR taken = taken_max)
    THEN (SELECT position FROM caf_gossip_inbox
          WHERE type = k.type AND key_hash = k.key_hash AND position > m.position
          ORDER BY position DESC LIMIT 1) END),
  ordinal - 1, position, first, previous, is_last AND examined < rows_max,
  bytes, sender_tag,
  sender_type, sender_key, mark, sent_at, attempts, last_error, evidence,
  CASE WHEN bytes > 0 AND (total <= bytes_max OR taken = 1 AND flags & 2 > 0) THEN payload END,
  CASE WHEN bytes > 0 THEN context END,
  CASE WHEN flags & 8 > 0 AND bytes IS NOT NULL THEN writer END,
  (SELECT pg_snapshot_xmax(pg_current_snapshot())
   WHERE current_setting('synchronous_standby_names') <> '')
FROM unnest($1::bytea[], $2::bytea[], $3::bigint[], $4::bigint[], $5::bigint[], $8::bigint[], $9::bigint[], $10::bigint[]) WITH ORDINALITY
  AS k(type, key_hash, rows_max, ranges_before, last_range, taken_max, bytes_max, flags, ordinal)
LEFT JOIN LATERAL (
  SELECT * FROM (
    SELECT *, row_number() OVER w AS examined, count(bytes) OVER w AS taken,
           sum(bytes) OVER w AS total, min(position) OVER w AS first,
           lag(position) OVER w AS previous, lead(position) OVER w IS NULL AS is_last
    FROM (
  SELECT part.* FROM generate_series(k.ranges_before + 1, k.last_range) AS r, LATERAL (
    SELECT position, sender_tag, sender_type, sender_key, mark, payload, xmin AS writer, sent_at, attempts, last_error, evidence, context,
      CASE WHEN (ordinal - 1, sender_type, sender_key) IN (TABLE skipped) THEN NULL
           WHEN mark <> 3 OR flags & 4 > 0 THEN octet_length(payload)
           WHEN flags & 1 > 0 OR substr(payload, 1, 2) IN ('fe', 'fd') THEN 0 END AS bytes FROM caf_gossip_inbox
    WHERE type = k.type AND key_hash = k.key_hash
      AND position > ($6::bigint[])[r] AND position <= ($7::bigint[])[r]
    ORDER BY position LIMIT k.rows_max) part
  LIMIT k.rows_max) i
    WINDOW w AS (ROWS UNBOUNDED PRECEDING)) numbered
  WHERE bytes IS NOT NULL OR is_last LIMIT greatest(taken_max, 1)) m ON true
