WITH changes AS MATERIALIZED (
  SELECT *, coalesce((SELECT s.tag FROM caf_gossip_states s
                      WHERE s.type = c.type AND s.key_hash = c.key_hash), 0) AS stored_tag
  FROM unnest($2::bytea[], $3::bytea[], $4::bigint[], $5::bigint[], $6::bigint[], $7::bigint[],
              $8::bytea[], $11::bytea[], $12::bigint[] , $20::bytea[], $21::bytea[], $22::bytea[], $23::bigint[])
    AS c(type, key, shard, tag, expected, wake_at, state, key_hash, group_number
         , new_id, new_json, new_problem, new_format)),
verdicts AS MATERIALIZED (
  SELECT array_agg(verdict ORDER BY group_number) AS by_group FROM (
    SELECT group_number, max(verdict) AS verdict FROM (
      SELECT group_number, CASE WHEN stored_tag = tag THEN 2 WHEN CASE stored_tag
        WHEN 0 THEN false WHEN expected THEN true
         END THEN 0 ELSE 1 END AS verdict
      FROM changes w) checks
    GROUP BY group_number) grouped),
settings AS MATERIALIZED (
  SELECT set_config('caf_gossip.knows_erasure', 'on', true) IS NOT NULL AND set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL AND coalesce((SELECT true FROM generate_series($9::bigint, $10::bigint) AS id WHERE pg_try_advisory_xact_lock(id) LIMIT 1), pg_advisory_xact_lock($9) IS NOT NULL)),
repeated AS MATERIALIZED (
  SELECT count(*) FROM changes c, LATERAL (
    SELECT FROM caf_gossip_states s WHERE s.type = c.type AND s.key_hash = c.key_hash
    FOR KEY SHARE) locked
  WHERE (TABLE settings) AND stored_tag = tag),
written AS (
  INSERT INTO caf_gossip_states AS s (type, key_hash, key, shard, tag, previous_tag, state, wake_at
    , json_id, json_state, json_problem, json_format, json_tag)
  SELECT type, key_hash, w.key,
         CASE stored_tag WHEN 0 THEN shard ELSE ~shard END, tag, stored_tag, state,
         nullif(wake_at, 9223372036854775807) , convert_from(nullif(new_id, ''), 'UTF8'), convert_from(nullif(new_json, ''), 'UTF8')::jsonb, convert_from(nullif(new_problem, ''), 'UTF8'), nullif(new_format, 0), w.tag
  FROM changes w
  WHERE (TABLE settings) AND (SELECT by_group FROM verdicts)[group_number] = 0
  ON CONFLICT (type, key_hash) DO UPDATE
  SET shard = greatest(excluded.shard, ~excluded.shard), tag = excluded.tag,
      previous_tag = excluded.previous_tag
      , (json_id, json_state, json_problem, json_format, json_tag) = (excluded.json_id, excluded.json_state, excluded.json_problem, excluded.json_format, excluded.json_tag),
      state = excluded.state, wake_at = excluded.wake_at, key = CASE WHEN s.key = '' OR excluded.key = '' THEN excluded.key ELSE s.key END
  WHERE s.tag = excluded.previous_tag
  RETURNING s.shard >= 0 AS is_applied),
verified AS MATERIALIZED (
  SELECT (CASE missing WHEN 0 THEN 'true' ELSE 'caf_gossip repeats this statement; rows changed concurrently: ' || missing END)::boolean
  FROM (SELECT count(*) - (SELECT count(*) FROM written WHERE is_applied) AS missing FROM changes
        WHERE (SELECT by_group FROM verdicts)[group_number] = 0) counted),
sent AS (
  INSERT INTO caf_gossip_inbox (type, key_hash, key, shard, sender_type, sender_key, sender_tag,
                                payload)
  SELECT $19::bytea, sha256(''), '', 0, type, key, tag, payload
  FROM (SELECT unnest($13::bigint[]), unnest($14::bytea[]), unnest($15::bytea[]),
               unnest($16::bigint[]), unnest($17::bytea[]), unnest($18::bytea[]))
    AS e(group_number, type, key, tag, payload, context)
  WHERE (TABLE verified) AND (SELECT by_group FROM verdicts)[group_number] = 0
  RETURNING position),
effects_verified AS MATERIALIZED (
  SELECT (CASE missing WHEN 0 THEN 'true' ELSE 'caf_gossip repeats this statement; rows changed concurrently: ' || missing END)::boolean AND (
    SELECT ('the sequence of caf_gossip_inbox is behind its messages; grant this role SELECT, UPDATE on it, or call setval with the highest position; it is at ' || m.position)::integer FROM caf_gossip_inbox i
    WHERE (i.type, i.key_hash) = (m.type, m.key_hash) AND i.position > m.position LIMIT 1) IS NULL FROM (
    SELECT $19::bytea AS type, sha256('') AS key_hash, min(position) AS position,
           (SELECT count(*) FROM unnest($13::bigint[]) AS group_number
            WHERE (SELECT by_group FROM verdicts)[group_number] = 0) - count(*) AS missing
    FROM sent) m)
SELECT translate(array_to_string(by_group, ''), '012', '101') AS group_results
FROM verdicts WHERE (TABLE verified) AND (TABLE effects_verified) AND (TABLE repeated) >= 0
