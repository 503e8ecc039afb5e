WITH selected AS MATERIALIZED (
  SELECT m.*, c.ordinal
  FROM unnest($1::bytea[], $2::bytea[], $3::bigint[], $4::bigint[], $5::bigint[], $6::bigint[],
              $7::bigint[]) WITH ORDINALITY
    AS c(type, key_hash, first, last, has_id, sender_tag, mark, ordinal), LATERAL (
    SELECT tableoid AS table_id, ctid AS row_id FROM caf_gossip_inbox
    WHERE type = c.type AND key_hash = c.key_hash AND position BETWEEN c.first AND c.last
      AND CASE c.has_id WHEN 1 THEN sender_tag = c.sender_tag ELSE mark = 3 END
      AND (mark <> c.mark OR ($8::bigint[])[c.ordinal] = 1)
    FOR UPDATE SKIP LOCKED) m),
marked AS (
  UPDATE caf_gossip_inbox SET (mark , attempts, evidence, last_error) = (
    SELECT $7[n] ,
      CASE $8[n] WHEN 1 THEN least(($9::bigint[])[n], 2147483647) ELSE attempts END,
      CASE $8[n] WHEN 1 THEN ($10::bigint[])[n] ELSE evidence END,
      coalesce(nullif(($11::bytea[])[n], ''), last_error)
    FROM (SELECT ((SELECT jsonb_object_agg(concat(table_id, row_id), ordinal) FROM selected)
                  -> concat(tableoid, ctid))::integer AS n OFFSET 0) change)
  WHERE ctid = ANY (ARRAY(SELECT row_id FROM selected)) AND coalesce(tableoid = (SELECT min(table_id) FROM selected HAVING min(table_id) = max(table_id)), (tableoid, ctid) IN (SELECT unnest(array_agg(table_id)), unnest(array_agg(row_id)) FROM selected)))
SELECT set_config('synchronous_commit',
  CASE WHEN $12::bigint = 1 THEN 'on' ELSE 'off' END, true)
