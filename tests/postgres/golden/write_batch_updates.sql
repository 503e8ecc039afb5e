WITH done AS (
  UPDATE caf_gossip_states s
  SET shard = w.shard, tag = w.tag, previous_tag = w.expected, state = w.state
      ,
      wake_at = nullif(w.wake_at, 9223372036854775807),
      key = CASE WHEN s.key = '' THEN w.key ELSE s.key END
  FROM (SELECT unnest($2::bytea[]), unnest($3::bytea[]), unnest($4::bigint[]), unnest($5::bigint[]),
               unnest($6::bigint[]), unnest($7::bigint[]), unnest($8::bytea[]),
               unnest($11::bytea[]), generate_series(1, cardinality($2)) )
    AS w(type, key, shard, tag, expected, wake_at, state, key_hash, position
         )
  WHERE (SELECT set_config('caf_gossip.knows_erasure', 'on', true) IS NOT NULL AND set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL AND coalesce((SELECT true FROM generate_series($9::bigint, $10::bigint) AS id WHERE pg_try_advisory_xact_lock(id) LIMIT 1), pg_advisory_xact_lock($9) IS NOT NULL))
    AND s.type = ANY (ARRAY[w.type]) AND s.key_hash = w.key_hash AND s.tag IN (w.expected, w.tag)
  RETURNING w.position)
SELECT CASE WHEN count(*) = cardinality($2) THEN repeat('1', cardinality($2)) ELSE (
  SELECT string_agg(CASE WHEN position IN (TABLE done) THEN '1' ELSE '0' END, '' ORDER BY position)
  FROM generate_series(1, cardinality($2)) AS position) END
FROM done
