WITH declared AS (
  SELECT $11::bytea, $12::bytea, $13::bigint, $14::bytea, $15::bigint, $16::bigint, $17::bytea,
         $18::bytea, $19::bytea, $20::bigint, $21::bytea, $22::bytea),
written AS (
  INSERT INTO caf_gossip_states (type, key_hash, key, shard, tag, previous_tag, state, wake_at
    , json_id, json_state, json_problem, json_format, json_tag)
  SELECT type, $11, CASE WHEN w.state = '' AND w.wake_at = 9223372036854775807 AND (SELECT true FROM caf_gossip_states p WHERE p.type = w.type AND p.key_hash = '') THEN '' ELSE w.key END, $4::bigint, $5::bigint, 0, state,
         nullif(wake_at, 9223372036854775807) , convert_from(nullif(new_id, ''), 'UTF8'), convert_from(nullif(new_json, ''), 'UTF8')::jsonb, convert_from(nullif(new_problem, ''), 'UTF8'), nullif(new_format, 0), $5::bigint
  FROM (SELECT $2::bytea, $3::bytea, $6::bigint, $7::bigint, $8::bytea)
    AS w(type, key, expected, wake_at, state)
    , unnest($23::bytea[], $24::bytea[], $25::bytea[], $26::bigint[]) AS j(new_id, new_json, new_problem, new_format)
  WHERE NOT EXISTS (SELECT FROM caf_gossip_states WHERE (type, key_hash) = ($2::bytea, $11))
    AND coalesce((SELECT coalesce(nullif(w.expected, 0), -2305843009213693952) IN (p.tag - 1, p.tag) FROM caf_gossip_states p WHERE p.type = w.type AND p.key_hash = ''), w.expected = 0)
    AND set_config('caf_gossip.knows_erasure', 'on', true) IS NOT NULL AND set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL AND coalesce((SELECT true FROM generate_series($9::bigint, $10::bigint) AS id WHERE pg_try_advisory_xact_lock(id) LIMIT 1), pg_advisory_xact_lock($9) IS NOT NULL)
  RETURNING 1),
added AS (
  INSERT INTO caf_gossip_receipts (type, key_hash, id_hash, expires_at, value)
  SELECT $2, $11, $12, $13, $14 FROM written
  RETURNING expires_at > floor(date_part('epoch', clock_timestamp()) * 1000)::bigint),
sent AS (
  INSERT INTO caf_gossip_inbox AS m (type, key_hash, key, shard, sender_type, sender_key, sender_tag,
                                     payload, context)
  SELECT $17, $18, $19, $20, $2, $3, $5, $21, $22 FROM written
  RETURNING (
    SELECT ('the sequence of caf_gossip_inbox is behind its messages; grant this role SELECT, UPDATE on it, or call setval with the highest position; it is at ' || m.position)::integer FROM caf_gossip_inbox i
    WHERE (i.type, i.key_hash) = (m.type, m.key_hash) AND i.position > m.position LIMIT 1))
SELECT (CASE WHEN true AND (TABLE added) AND EXISTS (TABLE sent)
        THEN '1' ELSE 'caf_gossip repeats this statement; rows changed concurrently: 1' END)::integer::text AS group_results
FROM written
