UPDATE caf_gossip_states
SET shard = $4::bigint, tag = $5::bigint, previous_tag = $6::bigint, state = $8::bytea
    , (json_id, json_state, json_problem, json_format, json_tag) = (SELECT convert_from(nullif(new_id, ''), 'UTF8'), convert_from(nullif(new_json, ''), 'UTF8')::jsonb, convert_from(nullif(new_problem, ''), 'UTF8'), nullif(new_format, 0), $5::bigint FROM unnest($11::bytea[], $12::bytea[], $13::bytea[], $14::bigint[]) AS j(new_id, new_json, new_problem, new_format)),
    wake_at = nullif($7::bigint, 9223372036854775807),
    key = CASE WHEN (SELECT true FROM caf_gossip_states
                     WHERE type = $2 AND key_hash = '') THEN '' WHEN key = '' THEN $3 ELSE key END
WHERE type = $2::bytea AND key_hash = sha256($3::bytea) AND (tag = $6 OR tag = $5)
  AND set_config('caf_gossip.knows_erasure', 'on', true) IS NOT NULL AND set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL AND coalesce((SELECT true FROM generate_series($9::bigint, $10::bigint) AS id WHERE pg_try_advisory_xact_lock(id) LIMIT 1), pg_advisory_xact_lock($9) IS NOT NULL) RETURNING '1'
