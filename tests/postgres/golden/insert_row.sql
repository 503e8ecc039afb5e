INSERT INTO caf_gossip_states AS s (type, key_hash, key, shard, tag, previous_tag, state, wake_at
    )
SELECT $2::bytea, sha256($3::bytea), $3, $4::bigint, $5::bigint, $6::bigint, $8::bytea,
       nullif($7::bigint, 9223372036854775807)
WHERE set_config('caf_gossip.knows_erasure', 'on', true) IS NOT NULL AND set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL AND coalesce((SELECT true FROM generate_series($9::bigint, $10::bigint) AS id WHERE pg_try_advisory_xact_lock(id) LIMIT 1), pg_advisory_xact_lock($9) IS NOT NULL)
  AND ((SELECT tag > -2305843009213693952 + 1 FROM caf_gossip_states
        WHERE type = $2 AND key_hash = '') IS NOT TRUE
       OR (SELECT tag = $5 FROM caf_gossip_states WHERE type = $2 AND key_hash = sha256($3)))
ON CONFLICT (type, key_hash) DO UPDATE SET tag = s.tag WHERE s.tag = $5 RETURNING '1'
