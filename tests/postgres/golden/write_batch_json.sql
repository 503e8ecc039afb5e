WITH has_erasure AS (
  SELECT count((SELECT true FROM caf_gossip_states WHERE type = t.type AND key_hash = '')) > 0
  FROM (SELECT DISTINCT unnest($2::bytea[]) AS type) t),
done AS (
  INSERT INTO caf_gossip_states AS s (type, key_hash, key, shard, tag, previous_tag, state, wake_at
    , json_id, json_state, json_problem, json_format, json_tag)
  SELECT w.type, w.key_hash, CASE WHEN w.state = '' AND w.wake_at = 9223372036854775807 AND (SELECT true FROM caf_gossip_states p WHERE p.type = w.type AND p.key_hash = '') THEN '' ELSE w.key END, w.shard, w.tag, w.expected, w.state,
         nullif(w.wake_at, 9223372036854775807) , convert_from(nullif(new_id, ''), 'UTF8'), convert_from(nullif(new_json, ''), 'UTF8')::jsonb, convert_from(nullif(new_problem, ''), 'UTF8'), nullif(new_format, 0), w.tag
  FROM (SELECT *, sha256(key) AS key_hash
        FROM unnest($2::bytea[], $3::bytea[], $4::bigint[], $5::bigint[], $6::bigint[],
                    $7::bigint[], $8::bytea[] , $11::bytea[], $12::bytea[], $13::bytea[], $14::bigint[]) WITH ORDINALITY
          AS w(type, key, shard, tag, expected, wake_at, state
               , new_id, new_json, new_problem, new_format, position)
        ORDER BY position OFFSET 0) w
  WHERE (SELECT set_config('caf_gossip.knows_erasure', 'on', true) IS NOT NULL AND set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL AND coalesce((SELECT true FROM generate_series($9::bigint, $10::bigint) AS id WHERE pg_try_advisory_xact_lock(id) LIMIT 1), pg_advisory_xact_lock($9) IS NOT NULL))
    AND (w.expected = 0 AND NOT (TABLE has_erasure) OR coalesce(
    (SELECT NOT (s.previous_tag >> 32 = -536870911 AND NOT s.is_live) OR s.tag = w.tag
       OR (s.tag = w.expected OR (s.previous_tag >> 32 = -536870911 AND NOT s.is_live) AND w.expected >> 32 = -536870912 AND (s.previous_tag # 4294967296) <= w.expected)
     FROM caf_gossip_states s WHERE s.type = w.type AND s.key_hash = w.key_hash),
    coalesce((SELECT coalesce(nullif(w.expected, 0), -2305843009213693952) IN (p.tag - 1, p.tag) FROM caf_gossip_states p WHERE p.type = w.type AND p.key_hash = ''), w.expected = 0)))
  ORDER BY w.position
  ON CONFLICT (type, key_hash) DO UPDATE
  SET shard = excluded.shard, tag = excluded.tag, previous_tag = excluded.previous_tag
      , (json_id, json_state, json_problem, json_format, json_tag) = (excluded.json_id, excluded.json_state, excluded.json_problem, excluded.json_format, excluded.json_tag),
      state = excluded.state, wake_at = excluded.wake_at, key = CASE WHEN s.key = '' OR excluded.key = '' THEN excluded.key ELSE s.key END
  WHERE (s.tag = excluded.previous_tag OR (s.previous_tag >> 32 = -536870911 AND NOT s.is_live) AND excluded.previous_tag >> 32 = -536870912 AND (s.previous_tag # 4294967296) <= excluded.previous_tag) OR s.tag = excluded.tag
  RETURNING s.type, s.key_hash)
SELECT CASE WHEN count(*) = cardinality($3::bytea[]) THEN repeat('1', cardinality($3)) ELSE (
  SELECT string_agg(CASE WHEN (type, sha256(key)) IN (TABLE done) THEN '1' ELSE '0' END, ''
                    ORDER BY position)
  FROM unnest($2::bytea[], $3::bytea[]) WITH ORDINALITY AS k(type, key, position)) END
FROM done
