SELECT pg_is_in_recovery(), hash, drawn, position, 0::bigint, position,
  NULL::bigint, NULL::bigint, NULL::boolean, bytes, sender_tag,
  sender_type, sender_key, mark, 0::bigint, 0, ''::bytea, 0::bigint,
  CASE WHEN bytes > 0 AND (bytes <= $6::bigint) THEN payload END,
  NULL::bytea,
  CASE WHEN flags & 8 > 0 AND bytes IS NOT NULL THEN writer END,
  (SELECT pg_snapshot_xmax(pg_current_snapshot())
   WHERE current_setting('synchronous_standby_names') <> '')
FROM (SELECT hashtextextended(concat_ws(' ', date_part('epoch', pg_postmaster_start_time()),
           pg_relation_filenode('caf_gossip_inbox'), pg_relation_filenode(id),
           (SELECT xmin FROM caf_gossip_group_meta LIMIT 1)), 0) AS hash,
         CASE WHEN has_sequence_privilege(id, 'SELECT, USAGE')
              THEN CASE WHEN (pg_sequence_parameters(id)).cache_size = 1
                        THEN coalesce(pg_sequence_last_value(id), 0) END END AS drawn
      FROM (SELECT pg_get_serial_sequence('caf_gossip_inbox', 'position')::regclass AS id OFFSET 0) s OFFSET 0) origin
LEFT JOIN (
  SELECT position, sender_tag, sender_type, sender_key, mark, payload, xmin AS writer, flags, CASE WHEN mark <> 3 OR flags & 4 > 0 THEN octet_length(payload)
           WHEN flags & 1 > 0 OR substr(payload, 1, 2) IN ('fe', 'fd') THEN 0 END AS bytes
  FROM caf_gossip_inbox, (SELECT $5::bigint AS flags) query
  WHERE type = $1::bytea AND key_hash = $2::bytea AND position > $3::bigint
  ORDER BY position LIMIT $4::bigint) m ON true
