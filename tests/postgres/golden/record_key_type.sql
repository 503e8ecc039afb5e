INSERT INTO caf_gossip_key_types AS k (type, key_type) SELECT $2::bytea, $3::bytea
WHERE (SELECT pg_advisory_xact_lock($4::bigint) IS NOT NULL WHERE set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL)
ON CONFLICT (type) DO UPDATE SET key_type = k.key_type RETURNING k.key_type
