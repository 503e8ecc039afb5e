WITH written AS (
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
    AND s.type = ANY (ARRAY[w.type]) AND s.key_hash = w.key_hash AND s.tag = w.expected
  RETURNING true),
effects(kind, type, key, name, value, number, tag, sender_type, key_hash, name_hash) AS (
  SELECT unnest($13::bytea[]), unnest($14::bytea[]), unnest($15::bytea[]), unnest($16::bytea[]),
         unnest($17::bytea[]), unnest($18::bigint[]), unnest($19::bigint[]), unnest($20::bytea[]),
         unnest($21::bytea[]), unnest($22::bytea[])
  WHERE (SELECT count(*) FROM written) = cardinality($2)),
added AS (
  INSERT INTO caf_gossip_receipts (type, key_hash, id_hash, expires_at, value)
  SELECT type, key_hash, name_hash, number, value FROM effects WHERE kind = 'add' RETURNING expires_at > floor(date_part('epoch', clock_timestamp()) * 1000)::bigint)
SELECT repeat('1', $12::bigint::integer) AS group_results FROM (
  SELECT cardinality($2) + cardinality($13) - count(*) AS missing
  FROM (TABLE written UNION ALL TABLE added
        ) done(is_done)
  WHERE is_done) counted
WHERE (CASE missing WHEN 0 THEN 'true' ELSE 'caf_gossip repeats this statement; rows changed concurrently: ' || missing END)::boolean
