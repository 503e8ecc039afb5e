WITH declared AS (
  SELECT $11::bytea, $12::bytea, $13::bigint, $14::bytea, $15::bigint, $16::bigint, $17::bytea,
         $18::bytea, $19::bytea, $20::bigint, $21::bytea, $22::bytea),
written AS (
  UPDATE caf_gossip_states
  SET shard = $4::bigint, tag = $5::bigint, previous_tag = $6::bigint, state = $8::bytea
      ,
      wake_at = nullif($7::bigint, 9223372036854775807),
      key = CASE WHEN (SELECT true FROM caf_gossip_states
                       WHERE type = $2 AND key_hash = '') THEN ''
            WHEN key = '' THEN $3::bytea ELSE key END
  WHERE (type, key_hash, tag) = ($2::bytea, $11, $6::bigint)
    AND NOT EXISTS (SELECT FROM caf_gossip_items WHERE (type, key_hash) = ($2, $11))
    AND set_config('caf_gossip.knows_erasure', 'on', true) IS NOT NULL AND set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', 'off', true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL AND coalesce((SELECT true FROM generate_series($9::bigint, $10::bigint) AS id WHERE pg_try_advisory_xact_lock(id) LIMIT 1), pg_advisory_xact_lock($9) IS NOT NULL)
  RETURNING 1),
consumed AS (
  DELETE FROM caf_gossip_inbox
  WHERE (type, key_hash, position, sender_tag) = ($2, $11, $15, $16) AND EXISTS (TABLE written)
  RETURNING 1),
sent AS (
  INSERT INTO caf_gossip_inbox AS m (type, key_hash, key, shard, sender_type, sender_key, sender_tag,
                                     payload)
  SELECT $17, $18, $19, $20, $2, $3, $5, $21 FROM written
  RETURNING (
    SELECT ('the sequence of caf_gossip_inbox is behind its messages; grant this role SELECT, UPDATE on it, or call setval with the highest position; it is at ' || m.position)::integer FROM caf_gossip_inbox i
    WHERE (i.type, i.key_hash) = (m.type, m.key_hash) AND i.position > m.position LIMIT 1))
SELECT (CASE WHEN true AND EXISTS (TABLE consumed) AND EXISTS (TABLE sent)
        THEN '1' ELSE 'caf_gossip repeats this statement; rows changed concurrently: 1' END)::integer::text AS group_results
FROM written
