-- number_events
WITH batch AS MATERIALIZED (
  SELECT caf_gossip_lock_feed() AS head,
         hashtextextended(gen_random_uuid()::text, 0) & 4503599627370495 AS stamp,
         CASE hashtextextended(concat_ws(' ', date_part('epoch', pg_postmaster_start_time()),
           pg_relation_filenode('caf_gossip_inbox'), pg_relation_filenode(pg_get_serial_sequence('caf_gossip_inbox', 'position')::regclass),
           (SELECT xmin FROM caf_gossip_group_meta LIMIT 1)), 0) WHEN $3::bigint THEN $4::bigint
              ELSE 0 END AS floor
  WHERE set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL),
moved AS (
  DELETE FROM caf_gossip_inbox
  WHERE type = $2::bytea AND key_hash = sha256('')
    AND position > (SELECT floor FROM batch WHERE head IS NOT NULL)
  RETURNING position, sender_type, sender_key, payload, context),
numbered AS (
  INSERT INTO caf_gossip_events (position, stamp, batch_end, time_ms, inbox_position, is_deletion,
                                 type, key_hash, key, payload, context)
  SELECT head + row_number() OVER (ORDER BY position), stamp, head + (SELECT count(*) FROM moved),
         floor(date_part('epoch', statement_timestamp()) * 1000)::bigint, position, (substr(payload, 1, 2) = 'fd')::integer, sender_type,
         sha256(sender_key), sender_key, payload, context
  FROM batch, moved RETURNING 1)
SELECT (SELECT count(*) FROM moved), head IS NULL FROM batch, (
  SELECT (SELECT count(*) FROM moved) - count(*) AS missing FROM numbered) counted
WHERE (CASE missing WHEN 0 THEN 'true' ELSE 'caf_gossip repeats this statement; rows changed concurrently: ' || missing END)::boolean;
-- slice
WITH main AS (
SELECT start_position, start_stamp, head.position, head.stamp, floor(date_part('epoch', statement_timestamp()) * 1000)::bigint,
       (SELECT stamp FROM caf_gossip_events WHERE position = $1::bigint),
       page.position, page.stamp, batch_end, time_ms, type, key, bytes,
       CASE WHEN $5::bigint = 1 THEN (SELECT payload FROM caf_gossip_events WHERE position = page.position) END
FROM caf_gossip_feed_meta
LEFT JOIN (SELECT position, stamp FROM caf_gossip_events ORDER BY position DESC LIMIT 1) head ON true
LEFT JOIN (
  SELECT *, sum(bytes) OVER (ROWS UNBOUNDED PRECEDING) AS total FROM (
    SELECT position, stamp, batch_end, time_ms, type, key, coalesce(length(payload), 0) AS bytes
    FROM caf_gossip_events WHERE position > $1::bigint AND position <= $2::bigint AND true
    ORDER BY position ASC LIMIT $3::bigint) found) page ON total - bytes < $4::bigint)
SELECT pg_is_in_recovery(), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- slice_of_type
WITH main AS (
SELECT start_position, start_stamp, head.position, head.stamp, floor(date_part('epoch', statement_timestamp()) * 1000)::bigint,
       (SELECT stamp FROM caf_gossip_events WHERE position = $1::bigint),
       page.position, page.stamp, batch_end, time_ms, type, key, bytes,
       CASE WHEN $5::bigint = 1 THEN (SELECT payload FROM caf_gossip_events WHERE position = page.position) END
FROM caf_gossip_feed_meta
LEFT JOIN (SELECT position, stamp FROM caf_gossip_events ORDER BY position DESC LIMIT 1) head ON true
LEFT JOIN (
  SELECT *, sum(bytes) OVER (ROWS UNBOUNDED PRECEDING) AS total FROM (
    SELECT position, stamp, batch_end, time_ms, type, key, coalesce(length(payload), 0) AS bytes
    FROM caf_gossip_events WHERE position + 0 > $1::bigint AND position + 0 <= $2::bigint AND type = $6::bytea
    ORDER BY position + 0 ASC LIMIT $3::bigint) found) page ON total - bytes < $4::bigint)
SELECT pg_is_in_recovery(), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- slice_of_entity
WITH main AS (
SELECT start_position, start_stamp, head.position, head.stamp, floor(date_part('epoch', statement_timestamp()) * 1000)::bigint,
       (SELECT stamp FROM caf_gossip_events WHERE position = $1::bigint),
       page.position, page.stamp, batch_end, time_ms, type, key, bytes,
       CASE WHEN $5::bigint = 1 THEN (SELECT payload FROM caf_gossip_events WHERE position = page.position) END
FROM caf_gossip_feed_meta
LEFT JOIN (SELECT position, stamp FROM caf_gossip_events ORDER BY position DESC LIMIT 1) head ON true
LEFT JOIN (
  SELECT *, sum(bytes) OVER (ROWS UNBOUNDED PRECEDING) AS total FROM (
    SELECT position, stamp, batch_end, time_ms, type, key, coalesce(length(payload), 0) AS bytes
    FROM caf_gossip_events WHERE position - 0 > $1::bigint AND position - 0 <= $2::bigint AND type = $6::bytea AND key_hash = sha256($7::bytea)
    ORDER BY position - 0 ASC LIMIT $3::bigint) found) page ON total - bytes < $4::bigint)
SELECT pg_is_in_recovery(), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- tail
WITH main AS (
SELECT start_position, start_stamp, head.position, head.stamp, floor(date_part('epoch', statement_timestamp()) * 1000)::bigint,
       (SELECT stamp FROM caf_gossip_events WHERE position = $1::bigint),
       page.position, page.stamp, batch_end, time_ms, type, key, bytes,
       CASE WHEN $5::bigint = 1 THEN (SELECT payload FROM caf_gossip_events WHERE position = page.position) END
FROM caf_gossip_feed_meta
LEFT JOIN (SELECT position, stamp FROM caf_gossip_events ORDER BY position DESC LIMIT 1) head ON true
LEFT JOIN (
  SELECT *, sum(bytes) OVER (ROWS UNBOUNDED PRECEDING) AS total FROM (
    SELECT position, stamp, batch_end, time_ms, type, key, coalesce(length(payload), 0) AS bytes
    FROM caf_gossip_events WHERE position > $1::bigint AND position <= $2::bigint AND true
    ORDER BY position DESC LIMIT $3::bigint) found) page ON total - bytes < $4::bigint)
SELECT pg_is_in_recovery(), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- tail_of_type
WITH main AS (
SELECT start_position, start_stamp, head.position, head.stamp, floor(date_part('epoch', statement_timestamp()) * 1000)::bigint,
       (SELECT stamp FROM caf_gossip_events WHERE position = $1::bigint),
       page.position, page.stamp, batch_end, time_ms, type, key, bytes,
       CASE WHEN $5::bigint = 1 THEN (SELECT payload FROM caf_gossip_events WHERE position = page.position) END
FROM caf_gossip_feed_meta
LEFT JOIN (SELECT position, stamp FROM caf_gossip_events ORDER BY position DESC LIMIT 1) head ON true
LEFT JOIN (
  SELECT *, sum(bytes) OVER (ROWS UNBOUNDED PRECEDING) AS total FROM (
    SELECT position, stamp, batch_end, time_ms, type, key, coalesce(length(payload), 0) AS bytes
    FROM caf_gossip_events WHERE position + 0 > $1::bigint AND position + 0 <= $2::bigint AND type = $6::bytea
    ORDER BY position + 0 DESC LIMIT $3::bigint) found) page ON total - bytes < $4::bigint)
SELECT pg_is_in_recovery(), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- tail_of_entity
WITH main AS (
SELECT start_position, start_stamp, head.position, head.stamp, floor(date_part('epoch', statement_timestamp()) * 1000)::bigint,
       (SELECT stamp FROM caf_gossip_events WHERE position = $1::bigint),
       page.position, page.stamp, batch_end, time_ms, type, key, bytes,
       CASE WHEN $5::bigint = 1 THEN (SELECT payload FROM caf_gossip_events WHERE position = page.position) END
FROM caf_gossip_feed_meta
LEFT JOIN (SELECT position, stamp FROM caf_gossip_events ORDER BY position DESC LIMIT 1) head ON true
LEFT JOIN (
  SELECT *, sum(bytes) OVER (ROWS UNBOUNDED PRECEDING) AS total FROM (
    SELECT position, stamp, batch_end, time_ms, type, key, coalesce(length(payload), 0) AS bytes
    FROM caf_gossip_events WHERE position - 0 > $1::bigint AND position - 0 <= $2::bigint AND type = $6::bytea AND key_hash = sha256($7::bytea)
    ORDER BY position - 0 DESC LIMIT $3::bigint) found) page ON total - bytes < $4::bigint)
SELECT pg_is_in_recovery(), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- last_older_event
WITH main AS (
SELECT position FROM caf_gossip_events WHERE floor(date_part('epoch', statement_timestamp()) * 1000)::bigint - time_ms > $1::bigint ORDER BY position DESC LIMIT 1)
SELECT pg_is_in_recovery(), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- any_row_of_type
WITH main AS (SELECT 1 FROM caf_gossip_states WHERE type = $1::bytea ORDER BY key_hash LIMIT 1)
SELECT pg_is_in_recovery(), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- active_followers
WITH main AS (
SELECT convert_to(name, 'UTF8'), source_type, target_type, target_key, f.position, f.stamp, is_dropped,
  CASE WHEN f.position >= start_position AND (f.stamp < 0 OR f.stamp = coalesce(
         (SELECT stamp FROM caf_gossip_events WHERE position = f.position),
         CASE WHEN f.position = start_position THEN start_stamp END)) THEN 1 ELSE 0 END,
  floor(date_part('epoch', statement_timestamp()) * 1000)::bigint, (SELECT time_ms FROM caf_gossip_events WHERE position = first_unread),
  coalesce(first_unread - 1, (SELECT max(position) FROM caf_gossip_events), 0)
FROM caf_gossip_feed_meta, (
  SELECT *, CASE WHEN source_type IS NULL
    THEN (SELECT position FROM caf_gossip_events WHERE position > r.position ORDER BY position LIMIT 1)
    ELSE (SELECT position FROM caf_gossip_events WHERE type = r.source_type AND position + 0 > r.position
          ORDER BY position + 0 LIMIT 1) END AS first_unread
  FROM caf_gossip_followers r WHERE is_dropped = 0
  ORDER BY is_dropped, position LIMIT 1000) f)
SELECT pg_is_in_recovery(), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- matching_followers
WITH main AS (
SELECT convert_to(name, 'UTF8'), source_type, target_type, target_key, f.position, f.stamp, is_dropped,
  CASE WHEN f.position >= start_position AND (f.stamp < 0 OR f.stamp = coalesce(
         (SELECT stamp FROM caf_gossip_events WHERE position = f.position),
         CASE WHEN f.position = start_position THEN start_stamp END)) THEN 1 ELSE 0 END,
  floor(date_part('epoch', statement_timestamp()) * 1000)::bigint, (SELECT time_ms FROM caf_gossip_events WHERE position = first_unread),
  coalesce(first_unread - 1, (SELECT max(position) FROM caf_gossip_events), 0)
FROM caf_gossip_feed_meta, (
  SELECT *, CASE WHEN source_type IS NULL
    THEN (SELECT position FROM caf_gossip_events WHERE position > r.position ORDER BY position LIMIT 1)
    ELSE (SELECT position FROM caf_gossip_events WHERE type = r.source_type AND position + 0 > r.position
          ORDER BY position + 0 LIMIT 1) END AS first_unread
  FROM caf_gossip_followers r WHERE name = convert_from($1::bytea, 'UTF8') OR source_type = $2::bytea AND target_type = $3::bytea AND target_key = $4::bytea
  ORDER BY is_dropped, position LIMIT 1000) f)
SELECT pg_is_in_recovery(), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- followers_of_entity
WITH main AS (
SELECT convert_to(name, 'UTF8'), source_type, target_type, target_key, f.position, f.stamp, is_dropped,
  CASE WHEN f.position >= start_position AND (f.stamp < 0 OR f.stamp = coalesce(
         (SELECT stamp FROM caf_gossip_events WHERE position = f.position),
         CASE WHEN f.position = start_position THEN start_stamp END)) THEN 1 ELSE 0 END,
  floor(date_part('epoch', statement_timestamp()) * 1000)::bigint, (SELECT time_ms FROM caf_gossip_events WHERE position = first_unread),
  coalesce(first_unread - 1, (SELECT max(position) FROM caf_gossip_events), 0)
FROM caf_gossip_feed_meta, (
  SELECT *, CASE WHEN source_type IS NULL
    THEN (SELECT position FROM caf_gossip_events WHERE position > r.position ORDER BY position LIMIT 1)
    ELSE (SELECT position FROM caf_gossip_events WHERE type = r.source_type AND position + 0 > r.position
          ORDER BY position + 0 LIMIT 1) END AS first_unread
  FROM caf_gossip_followers r WHERE target_type = $1::bytea AND target_key = $2::bytea
  ORDER BY is_dropped, position LIMIT 1000) f)
SELECT pg_is_in_recovery(), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- follower_entities
WITH main AS (SELECT target_key FROM caf_gossip_followers WHERE target_type = $1::bytea)
SELECT pg_is_in_recovery(), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- add_follower
WITH guard AS (UPDATE caf_gossip_feed_meta SET version = version + 1 WHERE start_position <= $3::bigint RETURNING 1),
main AS (
INSERT INTO caf_gossip_followers (name, position, stamp, source_type, target_type, target_key)
SELECT convert_from($2::bytea, 'UTF8'), $3::bigint, $4::bigint, CASE WHEN length($5::bytea) > 0 THEN $5::bytea END, $6::bytea, $7::bytea
WHERE EXISTS (TABLE guard) AND (SELECT count(*) FROM caf_gossip_followers WHERE is_dropped = 0) < $8::bigint
ON CONFLICT DO NOTHING RETURNING 1)
SELECT (SELECT set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- place_follower
WITH guard AS (UPDATE caf_gossip_feed_meta SET version = version + 1 WHERE start_position <= $3::bigint RETURNING 1),
side_1 AS (
DELETE FROM caf_gossip_followers AS n
WHERE EXISTS (TABLE guard) AND substr(name, 1, 2) = convert_from($7::bytea, 'UTF8') AND NOT EXISTS (
  SELECT 1 FROM caf_gossip_followers WHERE stamp < 0 AND n.name = convert_from($7::bytea, 'UTF8') || (0 - stamp))),
main AS (
UPDATE caf_gossip_followers SET position = $3::bigint, stamp = $4::bigint, is_dropped = 0
WHERE name = convert_from($2::bytea, 'UTF8') AND is_dropped BETWEEN $5::bigint AND $6::bigint AND EXISTS (TABLE guard)
  AND (position <= $3::bigint OR position <= $8::bigint)
  AND (is_dropped = 0 OR (SELECT count(*) FROM caf_gossip_followers WHERE is_dropped = 0) < 1000)
RETURNING 1)
SELECT (SELECT set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- rename_follower
WITH guard AS (
UPDATE caf_gossip_followers SET name = convert_from($3::bytea, 'UTF8')
WHERE name = convert_from($2::bytea, 'UTF8') AND NOT EXISTS (SELECT 1 FROM caf_gossip_followers WHERE name = convert_from($3::bytea, 'UTF8')) RETURNING 1),
main AS (
INSERT INTO caf_gossip_followers (name, is_dropped) SELECT convert_from($4::bytea, 'UTF8'), 1 WHERE EXISTS (TABLE guard)
ON CONFLICT (name) DO UPDATE SET is_dropped = 1 RETURNING 1)
SELECT (SELECT set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- drop_follower
WITH main AS (
UPDATE caf_gossip_followers
SET is_dropped = CASE is_dropped WHEN 0 THEN 1 ELSE 4 END, credit = 0
WHERE name = convert_from($2::bytea, 'UTF8') AND is_dropped IN (0, 3) RETURNING 1)
SELECT (SELECT set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- remove_row
WITH main AS (DELETE FROM caf_gossip_followers WHERE name = convert_from($2::bytea, 'UTF8') AND source_type IS NULL RETURNING 1)
SELECT (SELECT set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- discard_copies
WITH guard AS (
UPDATE caf_gossip_followers SET is_dropped = 2
WHERE name = convert_from($2::bytea, 'UTF8') AND is_dropped > 0 AND EXISTS (
    SELECT 1 FROM caf_gossip_inbox
    WHERE type = $3::bytea AND key_hash = sha256($4::bytea) AND sender_type = $5::bytea AND substr(payload, 1, 1) = $6::bytea)
  AND NOT EXISTS (SELECT 1 FROM caf_gossip_followers WHERE is_dropped = 0
                  AND target_type = $3::bytea AND target_key = $4::bytea AND source_type = $5::bytea) RETURNING 1),
main AS (
DELETE FROM caf_gossip_inbox
WHERE type = $3::bytea AND key_hash = sha256($4::bytea) AND EXISTS (TABLE guard) AND position = ANY (ARRAY(
  SELECT position FROM caf_gossip_inbox
  WHERE type = $3::bytea AND key_hash = sha256($4::bytea) AND sender_type = $5::bytea AND substr(payload, 1, 1) = $6::bytea
  ORDER BY position DESC LIMIT $7::bigint))
RETURNING 1)
SELECT (SELECT set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- mark_followers
WITH main AS (
UPDATE caf_gossip_followers SET is_dropped = $7::bigint
WHERE target_type = $2::bytea AND target_key = $3::bytea AND source_type = $4::bytea AND is_dropped BETWEEN $5::bigint AND $6::bigint
RETURNING 1)
SELECT (SELECT set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- count_copies
WITH main AS (
SELECT sender_key, count(*) FROM (
  SELECT sender_type, sender_key FROM caf_gossip_inbox WHERE type = $1::bytea AND key_hash = sha256($2::bytea)
  ORDER BY position LIMIT $4::bigint) copies
WHERE sender_type = $3::bytea GROUP BY sender_key)
SELECT pg_is_in_recovery(), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- copy_events
WITH guard AS (
UPDATE caf_gossip_followers SET position = $12::bigint, stamp = $13::bigint, credit = 0
WHERE name = convert_from($2::bytea, 'UTF8') AND target_type = $3::bytea AND target_key = $4::bytea AND source_type = $6::bytea
  AND position = $10::bigint AND stamp = $11::bigint AND is_dropped = 0
  AND $9::bigint = (SELECT stamp FROM caf_gossip_events WHERE position = $8::bigint) RETURNING 1),
side_1 AS (
DELETE FROM caf_gossip_followers WHERE EXISTS (TABLE guard) AND $11::bigint < 0 AND name = convert_from($15::bytea, 'UTF8') || (0 - $11::bigint)),
side_2 AS (
INSERT INTO caf_gossip_followers (name, target_key, is_dropped)
SELECT convert_from($15::bytea, 'UTF8') || (0 - $13::bigint), $16::bytea, 1 WHERE EXISTS (TABLE guard) AND $13::bigint < 0 ON CONFLICT DO NOTHING),
main AS (
INSERT INTO caf_gossip_inbox AS m (type, key, key_hash, shard, sender_type, sender_key, sender_tag,
                                   mark, payload, context)
SELECT $3::bytea, $4::bytea, (SELECT sha256($4::bytea)), $5::bigint, type, key, stamp, 0,
       overlay(payload PLACING convert_to(chr(1) || position || chr(1), 'UTF8') FROM 3 FOR 0)
       , context
FROM caf_gossip_events
WHERE type = $6::bytea AND position + 0 > $7::bigint AND position + 0 <= $8::bigint AND payload IS NOT NULL AND EXISTS (TABLE guard)
  AND strpos((SELECT convert_from($14::bytea, 'UTF8')), ',' || position || ',') = 0
ORDER BY position + 0 RETURNING (
    SELECT ('the sequence of caf_gossip_inbox is behind its messages; grant this role SELECT, UPDATE on it, or call setval with the highest position; it is at ' || m.position)::integer FROM caf_gossip_inbox i
    WHERE (i.type, i.key_hash) = (m.type, m.key_hash) AND i.position > m.position LIMIT 1))
SELECT (SELECT set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- read_note
WITH main AS (SELECT position, stamp, target_key FROM caf_gossip_followers WHERE name = convert_from($1::bytea, 'UTF8'))
SELECT pg_is_in_recovery(), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- write_timeline
WITH main AS (
INSERT INTO caf_gossip_followers AS n (name, position, stamp, target_key, is_dropped)
VALUES (convert_from($2::bytea, 'UTF8'), $3::bigint, floor(date_part('epoch', statement_timestamp()) * 1000)::bigint, $4::bytea, 1)
ON CONFLICT (name) DO UPDATE SET position = $3::bigint, stamp = floor(date_part('epoch', statement_timestamp()) * 1000)::bigint, target_key = $4::bytea WHERE n.position = $5::bigint
RETURNING 1)
SELECT (SELECT set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- expiry_bounds
WITH main AS (
SELECT version, start_position, (SELECT coalesce(max(position), 0) - 1 FROM caf_gossip_events),
  (SELECT min(CASE WHEN source_type IS NULL OR stamp < 0 THEN position ELSE (
     SELECT position - 1 FROM caf_gossip_events WHERE type = f.source_type AND position + 0 > f.position
     ORDER BY position + 0 LIMIT 1) END)
   FROM caf_gossip_followers f WHERE is_dropped = 0)
FROM caf_gossip_feed_meta)
SELECT pg_is_in_recovery(), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- expire_events
WITH guard AS (
UPDATE caf_gossip_feed_meta
SET start_position = $4::bigint, start_stamp = (SELECT stamp FROM caf_gossip_events WHERE position = $4::bigint)
WHERE version = $2::bigint AND start_position = $3::bigint RETURNING 1),
side_1 AS (
UPDATE caf_gossip_followers AS f
SET position = $4::bigint, stamp = (SELECT stamp FROM caf_gossip_events WHERE position = $4::bigint)
WHERE EXISTS (TABLE guard) AND source_type IS NOT NULL AND is_dropped < 2 AND stamp >= 0
  AND position >= $3::bigint AND position < $4::bigint
  AND stamp = coalesce((SELECT stamp FROM caf_gossip_events WHERE position = f.position), stamp)
  AND coalesce((SELECT position FROM caf_gossip_events
                WHERE type = f.source_type AND position + 0 > f.position
                ORDER BY position + 0 LIMIT 1), $4::bigint + 1) > $4::bigint),
main AS (
DELETE FROM caf_gossip_events WHERE position > $3::bigint AND position <= $4::bigint AND EXISTS (TABLE guard) RETURNING 1)
SELECT (SELECT set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- erasure_bound
WITH main AS (
SELECT version, (SELECT max(position) FROM (
  SELECT position FROM caf_gossip_events
  WHERE is_deletion = 1 AND type = $1::bytea AND floor(date_part('epoch', statement_timestamp()) * 1000)::bigint - time_ms >= $2::bigint AND position > $3::bigint AND position <= (
    SELECT coalesce(min(position), 9223372036854775807) FROM caf_gossip_followers
    WHERE is_dropped = 0 AND coalesce(source_type, $1::bytea) = $1::bytea)
  ORDER BY position LIMIT $4::bigint) due)
FROM caf_gossip_feed_meta)
SELECT pg_is_in_recovery(), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- erase_events
WITH guard AS (UPDATE caf_gossip_feed_meta SET version = version WHERE version = $6::bigint RETURNING 1),
side_1 AS (
UPDATE caf_gossip_followers SET is_dropped = 2
WHERE EXISTS (TABLE guard) AND is_dropped = 1 AND source_type = $2::bytea AND position < $4::bigint),
main AS (
UPDATE caf_gossip_events
SET key = NULL, key_hash = NULL, payload = NULL, context = NULL, is_deletion = 0
WHERE EXISTS (TABLE guard) AND position = ANY (ARRAY(
  SELECT e.position FROM caf_gossip_events d, LATERAL (
    SELECT position FROM caf_gossip_events e
    WHERE e.type = $2::bytea AND e.key_hash = d.key_hash AND e.is_deletion = $7::bigint
      AND e.position - 0 BETWEEN $7::bigint * d.position AND d.position ORDER BY position - 0) e
  WHERE d.is_deletion = 1 AND d.type = $2::bytea AND d.position > $3::bigint AND d.position <= $4::bigint LIMIT $5::bigint))
RETURNING 1)
SELECT (SELECT set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- event_sources
WITH main AS (
SELECT position, key FROM caf_gossip_events WHERE type = $1::bytea AND position + 0 > $2::bigint
ORDER BY position + 0 LIMIT $3::bigint)
SELECT pg_is_in_recovery(), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
-- unread_deletions
WITH main AS (
SELECT count(*) FROM caf_gossip_events WHERE is_deletion = 1 AND type = $1::bytea AND floor(date_part('epoch', statement_timestamp()) * 1000)::bigint - time_ms >= $2::bigint
UNION ALL
SELECT (SELECT count(*) FROM caf_gossip_inbox
        WHERE type = target_type AND key_hash = sha256(target_key) AND sender_type = $1::bytea
          AND substr(payload, 1, 2) = $3::bytea)
FROM caf_gossip_followers WHERE source_type = $1::bytea)
SELECT pg_is_in_recovery(), r.*
FROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true;
