SELECT pg_snapshot_xmin(pg_current_snapshot()) FROM caf_gossip_states
WHERE type = $2::bytea AND key_hash IN (sha256($3::bytea), '')
  AND (SELECT pg_advisory_xact_lock($4::bigint) IS NOT NULL WHERE set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL)
LIMIT 1 FOR KEY SHARE
