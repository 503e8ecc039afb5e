WITH changes AS MATERIALIZED (
  SELECT *, coalesce((SELECT s.tag FROM caf_gossip_states s
                      WHERE s.type = c.type AND s.key_hash = c.key_hash), 0) AS stored_tag
  FROM unnest($2::bytea[], $3::bytea[], $4::bigint[], $5::bigint[], $6::bigint[], $7::bigint[],
              $8::bytea[], $11::bytea[], $12::bigint[] )
    AS c(type, key, shard, tag, expected, wake_at, state, key_hash, group_number
         )),
effects AS MATERIALIZED (
  SELECT *
  FROM unnest($13::bigint[], $14::bytea[], $15::bytea[], $16::bytea[], $17::bytea[], $18::bytea[],
              $19::bigint[], $20::bigint[], $21::bytea[], $22::bytea[], $23::bytea[])
    AS e(group_number, kind, type, key, name, value, number, tag, sender_type, key_hash, name_hash)
  LEFT JOIN LATERAL (
    SELECT tableoid AS table_id, ctid AS row_id FROM caf_gossip_inbox i
    WHERE kind = 'consume'
      AND (i.type, i.key_hash, i.position, i.sender_tag) = (e.type, e.key_hash, e.number, e.tag)
    LIMIT 1) message ON true),
verdicts AS MATERIALIZED (
  SELECT array_agg(verdict ORDER BY group_number) AS by_group FROM (
    SELECT group_number, max(verdict) AS verdict FROM (
      SELECT group_number, CASE WHEN stored_tag = tag THEN 2 WHEN CASE stored_tag
        WHEN 0 THEN coalesce((SELECT coalesce(nullif(w.expected, 0), -2305843009213693952) IN (p.tag - 1, p.tag) FROM caf_gossip_states p WHERE p.type = w.type AND p.key_hash = ''), w.expected = 0) WHEN expected THEN true
        ELSE (SELECT (s.tag = w.expected OR (s.previous_tag >> 32 = -536870911 AND NOT s.is_live) AND w.expected >> 32 = -536870912 AND (s.previous_tag # 4294967296) <= w.expected) FROM caf_gossip_states s
              WHERE s.type = w.type AND s.key_hash = w.key_hash) END THEN 0 ELSE 1 END AS verdict
      FROM changes w
      UNION ALL
      SELECT group_number, 1 FROM effects e WHERE CASE kind
        WHEN 'add' THEN number <= (SELECT floor(extract(epoch FROM clock_timestamp()) * 1000)::bigint)
          OR (SELECT true FROM caf_gossip_receipts r
              WHERE (r.type, r.key_hash, r.id_hash) = (e.type, e.key_hash, e.name_hash))
        WHEN 'consume' THEN row_id IS NULL END) checks
    GROUP BY group_number) grouped),
settings AS MATERIALIZED (
  SELECT set_config('caf_gossip.knows_erasure', 'on', true) IS NOT NULL AND set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL AND coalesce((SELECT true FROM generate_series($9::bigint, $10::bigint) AS id WHERE pg_try_advisory_xact_lock(id) LIMIT 1), pg_advisory_xact_lock($9) IS NOT NULL)),
repeated AS MATERIALIZED (
  SELECT count(*) FROM changes c, LATERAL (
    SELECT FROM caf_gossip_states s WHERE s.type = c.type AND s.key_hash = c.key_hash
    FOR KEY SHARE) locked
  WHERE (TABLE settings) AND stored_tag = tag),
written AS (
  INSERT INTO caf_gossip_states AS s (type, key_hash, key, shard, tag, previous_tag, state, wake_at
    )
  SELECT type, key_hash, CASE WHEN w.state = '' AND w.wake_at = 9223372036854775807 AND (SELECT true FROM caf_gossip_states p WHERE p.type = w.type AND p.key_hash = '') THEN '' ELSE w.key END,
         CASE stored_tag WHEN 0 THEN shard ELSE ~shard END, tag, stored_tag, state,
         nullif(wake_at, 9223372036854775807)
  FROM changes w
  WHERE (TABLE settings) AND (SELECT by_group FROM verdicts)[group_number] = 0
  ON CONFLICT (type, key_hash) DO UPDATE
  SET shard = greatest(excluded.shard, ~excluded.shard), tag = excluded.tag,
      previous_tag = excluded.previous_tag
      ,
      state = excluded.state, wake_at = excluded.wake_at, key = CASE WHEN s.key = '' OR excluded.key = '' THEN excluded.key ELSE s.key END
  WHERE s.tag = excluded.previous_tag
  RETURNING s.shard >= 0 AS is_applied),
verified AS MATERIALIZED (
  SELECT (CASE missing WHEN 0 THEN 'true' ELSE 'caf_gossip repeats this statement; rows changed concurrently: ' || missing END)::boolean
  FROM (SELECT count(*) - (SELECT count(*) FROM written WHERE is_applied) AS missing FROM changes
        WHERE (SELECT by_group FROM verdicts)[group_number] = 0) counted),
applied AS MATERIALIZED (
  SELECT * FROM effects
  WHERE (TABLE verified) AND (SELECT by_group FROM verdicts)[group_number] = 0),
added AS (
  INSERT INTO caf_gossip_receipts (type, key_hash, id_hash, expires_at, value)
  SELECT type, key_hash, name_hash, number, value FROM applied WHERE kind = 'add' RETURNING 1),
updated AS (
  INSERT INTO caf_gossip_receipts (type, key_hash, id_hash, expires_at, value)
  SELECT type, key_hash, name_hash, coalesce(nullif(number, 0), expires_at), value
  FROM applied e, LATERAL (
    SELECT expires_at FROM caf_gossip_receipts r
    WHERE (r.type, r.key_hash, r.id_hash) = (e.type, e.key_hash, e.name_hash) FOR UPDATE) present
  WHERE kind = 'update'
  ON CONFLICT (type, key_hash, id_hash) DO UPDATE
  SET value = excluded.value, expires_at = excluded.expires_at),
consumed AS (
  DELETE FROM caf_gossip_inbox
  WHERE ctid = ANY (ARRAY(SELECT row_id FROM applied WHERE kind = 'consume')) AND coalesce(tableoid = (SELECT min(table_id) FROM applied WHERE kind = 'consume' HAVING min(table_id) = max(table_id)), (tableoid, ctid) IN (SELECT unnest(array_agg(table_id)), unnest(array_agg(row_id)) FROM applied WHERE kind = 'consume'))
  RETURNING 1),
sent AS (
  INSERT INTO caf_gossip_inbox AS m (type, key_hash, key, shard, sender_type, sender_key, sender_tag,
                                     payload)
  SELECT type, key_hash, key, number, sender_type, name, tag, value FROM applied WHERE kind = 'send'
  RETURNING (
    SELECT ('the sequence of caf_gossip_inbox is behind its messages; grant this role SELECT, UPDATE on it, or call setval with the highest position; it is at ' || m.position)::integer FROM caf_gossip_inbox i
    WHERE (i.type, i.key_hash) = (m.type, m.key_hash) AND i.position > m.position LIMIT 1)),
obsolete AS MATERIALIZED (
  SELECT item.* FROM applied e, LATERAL (
    SELECT tableoid AS table_id, ctid AS row_id FROM caf_gossip_items i
    WHERE (i.type, i.key_hash, i.name_hash) = (e.type, e.key_hash, e.name_hash) OFFSET 0) item
  WHERE kind = 'erase'
  UNION ALL
  SELECT item.* FROM applied e, LATERAL (
    SELECT tableoid AS table_id, ctid AS row_id FROM caf_gossip_items i
    WHERE (i.type, i.key_hash) = (e.type, e.key_hash) OFFSET 0) item
  WHERE kind = 'clear'),
erased AS (
  DELETE FROM caf_gossip_items WHERE ctid = ANY (ARRAY(SELECT row_id FROM obsolete)) AND coalesce(tableoid = (SELECT min(table_id) FROM obsolete HAVING min(table_id) = max(table_id)), (tableoid, ctid) IN (SELECT unnest(array_agg(table_id)), unnest(array_agg(row_id)) FROM obsolete)) RETURNING 1),
put AS (
  INSERT INTO caf_gossip_items (type, key_hash, name_hash, name, value)
  SELECT type, key_hash, name_hash, name, value FROM applied
  WHERE kind = 'put' AND (SELECT count(*) FROM erased) >= 0
  ON CONFLICT (type, key_hash, name_hash) DO UPDATE SET value = excluded.value RETURNING 1),
marked AS MATERIALIZED (
  SELECT CASE count(*) WHEN 0 THEN '' ELSE ' (mark_messages)' END FROM applied e
  WHERE kind = 'consume' AND row_id
     <> (SELECT i.ctid FROM caf_gossip_inbox i
         WHERE (i.type, i.key_hash, i.position) = (e.type, e.key_hash, e.number) FOR UPDATE)),
effects_verified AS MATERIALIZED (
  SELECT (CASE missing WHEN 0 THEN 'true' ELSE 'caf_gossip repeats this statement; rows changed concurrently: ' || missing || (TABLE marked) END)::boolean FROM (
    SELECT count(*) - (SELECT count(*) FROM (TABLE added UNION ALL
      TABLE consumed UNION ALL TABLE sent UNION ALL TABLE put) done) AS missing
    FROM applied WHERE kind IN ('add', 'consume', 'send', 'put')) counted)
SELECT translate(array_to_string(by_group, ''), '012', '101') AS group_results
FROM verdicts WHERE (TABLE verified) AND (TABLE effects_verified) AND (TABLE repeated) >= 0
