SELECT CASE WHEN NOT (has_sequence_privilege(id, 'UPDATE')
                      AND has_sequence_privilege(id, 'SELECT, USAGE')) THEN NULL
            WHEN pg_advisory_xact_lock(x'636166676f737371'::bigint) IS NULL THEN NULL
            WHEN coalesce(pg_sequence_last_value(id), 0) < highest
            THEN setval(id, greatest(highest, nextval(id)) + 4294967296) END,
       set_config('synchronous_commit', 'local', true)
FROM (SELECT pg_get_serial_sequence('caf_gossip_inbox', 'position')::regclass AS id, greatest($3::bigint, max((
        SELECT position FROM caf_gossip_inbox WHERE type = k.type AND key_hash = sha256(k.key)
        ORDER BY position DESC LIMIT 1))) AS highest
      FROM unnest($1::bytea[], $2::bytea[]) AS k(type, key)) found
