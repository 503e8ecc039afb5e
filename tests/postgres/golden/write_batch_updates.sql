WITH
done AS (
  INSERT INTO caf_gossip_states AS s (type, key_hash, key, shard, tag, previous_tag, state, wake_at
    )
  SELECT w.type, w.key_hash, w.key, w.shard, w.tag, w.expected, w.state,
         nullif(w.wake_at, 9223372036854775807)
  FROM (SELECT *, sha256(key) AS key_hash
        FROM unnest($2::bytea[], $3::bytea[], $4::bigint[], $5::bigint[], $6::bigint[],
                    $7::bigint[], $8::bytea[] ) WITH ORDINALITY
          AS w(type, key, shard, tag, expected, wake_at, state
               , position)
        ORDER BY position OFFSET 0) w
  WHERE (SELECT set_config('caf_gossip.knows_erasure', 'on', true) IS NOT NULL AND set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL AND coalesce((SELECT true FROM generate_series($9::bigint, $10::bigint) AS id WHERE pg_try_advisory_xact_lock(id) LIMIT 1), pg_advisory_xact_lock($9) IS NOT NULL))
    AND (coalesce(
    (SELECT NOT (s.previous_tag >> 32 = -536870911 AND NOT s.is_live) OR s.tag = w.tag
       OR (s.tag = w.expected)
     FROM caf_gossip_states s WHERE s.type = w.type AND s.key_hash = w.key_hash),
    false))
  ORDER BY w.position
  ON CONFLICT (type, key_hash) DO UPDATE
  SET shard = excluded.shard, tag = excluded.tag, previous_tag = excluded.previous_tag
      ,
      state = excluded.state, wake_at = excluded.wake_at, key = CASE WHEN s.key = '' OR excluded.key = '' THEN excluded.key ELSE s.key END
  WHERE (s.tag = excluded.previous_tag) OR s.tag = excluded.tag
  RETURNING s.type, s.key_hash)
SELECT CASE WHEN count(*) = cardinality($3::bytea[]) THEN repeat('1', cardinality($3)) ELSE (
  SELECT string_agg(CASE WHEN (type, sha256(key)) IN (TABLE done) THEN '1' ELSE '0' END, ''
                    ORDER BY position)
  FROM unnest($2::bytea[], $3::bytea[]) WITH ORDINALITY AS k(type, key, position)) END
FROM done
