INSERT INTO caf_gossip_leases AS l (name, holder, token, expires)
SELECT $2::bytea, $3::bytea, (extract(epoch FROM clock_timestamp()) * 1000000)::bigint,
       clock_timestamp() + $5::bigint * interval '1 ms'
WHERE (SELECT pg_advisory_xact_lock($4::bigint) IS NOT NULL WHERE set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL)
ON CONFLICT (name) DO UPDATE
SET token = CASE WHEN l.holder = excluded.holder AND l.expires > clock_timestamp() THEN l.token
                 ELSE greatest(l.token + 1, excluded.token) END,
    holder = excluded.holder, expires = clock_timestamp() + $5::bigint * interval '1 ms'
WHERE l.holder = excluded.holder OR l.expires <= clock_timestamp()
RETURNING l.token
