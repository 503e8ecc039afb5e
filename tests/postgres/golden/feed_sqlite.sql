-- slice
WITH unused AS (SELECT ?6)
SELECT start_position, start_stamp, head.position, head.stamp, ?6,
       (SELECT stamp FROM caf_gossip_events WHERE position = ?1),
       page.position, page.stamp, batch_end, time_ms, type, key, bytes,
       CASE WHEN ?5 = 1 THEN (SELECT payload FROM caf_gossip_events WHERE position = page.position) END
FROM caf_gossip_feed_meta
LEFT JOIN (SELECT position, stamp FROM caf_gossip_events ORDER BY position DESC LIMIT 1) head ON true
LEFT JOIN (
  SELECT *, sum(bytes) OVER (ROWS UNBOUNDED PRECEDING) AS total FROM (
    SELECT position, stamp, batch_end, time_ms, type, key, coalesce(length(payload), 0) AS bytes
    FROM caf_gossip_events WHERE position > ?1 AND position <= ?2 AND true
    ORDER BY position ASC LIMIT ?3) found) page ON total - bytes < ?4;
-- slice_of_type
WITH unused AS (SELECT ?7)
SELECT start_position, start_stamp, head.position, head.stamp, ?7,
       (SELECT stamp FROM caf_gossip_events WHERE position = ?1),
       page.position, page.stamp, batch_end, time_ms, type, key, bytes,
       CASE WHEN ?5 = 1 THEN (SELECT payload FROM caf_gossip_events WHERE position = page.position) END
FROM caf_gossip_feed_meta
LEFT JOIN (SELECT position, stamp FROM caf_gossip_events ORDER BY position DESC LIMIT 1) head ON true
LEFT JOIN (
  SELECT *, sum(bytes) OVER (ROWS UNBOUNDED PRECEDING) AS total FROM (
    SELECT position, stamp, batch_end, time_ms, type, key, coalesce(length(payload), 0) AS bytes
    FROM caf_gossip_events WHERE position > ?1 AND position <= ?2 AND type = ?6
    ORDER BY position ASC LIMIT ?3) found) page ON total - bytes < ?4;
-- slice_of_entity
WITH unused AS (SELECT ?8)
SELECT start_position, start_stamp, head.position, head.stamp, ?8,
       (SELECT stamp FROM caf_gossip_events WHERE position = ?1),
       page.position, page.stamp, batch_end, time_ms, type, key, bytes,
       CASE WHEN ?5 = 1 THEN (SELECT payload FROM caf_gossip_events WHERE position = page.position) END
FROM caf_gossip_feed_meta
LEFT JOIN (SELECT position, stamp FROM caf_gossip_events ORDER BY position DESC LIMIT 1) head ON true
LEFT JOIN (
  SELECT *, sum(bytes) OVER (ROWS UNBOUNDED PRECEDING) AS total FROM (
    SELECT position, stamp, batch_end, time_ms, type, key, coalesce(length(payload), 0) AS bytes
    FROM caf_gossip_events WHERE position > ?1 AND position <= ?2 AND type = ?6 AND key = (?7)
    ORDER BY position ASC LIMIT ?3) found) page ON total - bytes < ?4;
-- tail
WITH unused AS (SELECT ?6)
SELECT start_position, start_stamp, head.position, head.stamp, ?6,
       (SELECT stamp FROM caf_gossip_events WHERE position = ?1),
       page.position, page.stamp, batch_end, time_ms, type, key, bytes,
       CASE WHEN ?5 = 1 THEN (SELECT payload FROM caf_gossip_events WHERE position = page.position) END
FROM caf_gossip_feed_meta
LEFT JOIN (SELECT position, stamp FROM caf_gossip_events ORDER BY position DESC LIMIT 1) head ON true
LEFT JOIN (
  SELECT *, sum(bytes) OVER (ROWS UNBOUNDED PRECEDING) AS total FROM (
    SELECT position, stamp, batch_end, time_ms, type, key, coalesce(length(payload), 0) AS bytes
    FROM caf_gossip_events WHERE position > ?1 AND position <= ?2 AND true
    ORDER BY position DESC LIMIT ?3) found) page ON total - bytes < ?4;
-- tail_of_type
WITH unused AS (SELECT ?7)
SELECT start_position, start_stamp, head.position, head.stamp, ?7,
       (SELECT stamp FROM caf_gossip_events WHERE position = ?1),
       page.position, page.stamp, batch_end, time_ms, type, key, bytes,
       CASE WHEN ?5 = 1 THEN (SELECT payload FROM caf_gossip_events WHERE position = page.position) END
FROM caf_gossip_feed_meta
LEFT JOIN (SELECT position, stamp FROM caf_gossip_events ORDER BY position DESC LIMIT 1) head ON true
LEFT JOIN (
  SELECT *, sum(bytes) OVER (ROWS UNBOUNDED PRECEDING) AS total FROM (
    SELECT position, stamp, batch_end, time_ms, type, key, coalesce(length(payload), 0) AS bytes
    FROM caf_gossip_events WHERE position > ?1 AND position <= ?2 AND type = ?6
    ORDER BY position DESC LIMIT ?3) found) page ON total - bytes < ?4;
-- tail_of_entity
WITH unused AS (SELECT ?8)
SELECT start_position, start_stamp, head.position, head.stamp, ?8,
       (SELECT stamp FROM caf_gossip_events WHERE position = ?1),
       page.position, page.stamp, batch_end, time_ms, type, key, bytes,
       CASE WHEN ?5 = 1 THEN (SELECT payload FROM caf_gossip_events WHERE position = page.position) END
FROM caf_gossip_feed_meta
LEFT JOIN (SELECT position, stamp FROM caf_gossip_events ORDER BY position DESC LIMIT 1) head ON true
LEFT JOIN (
  SELECT *, sum(bytes) OVER (ROWS UNBOUNDED PRECEDING) AS total FROM (
    SELECT position, stamp, batch_end, time_ms, type, key, coalesce(length(payload), 0) AS bytes
    FROM caf_gossip_events WHERE position > ?1 AND position <= ?2 AND type = ?6 AND key = (?7)
    ORDER BY position DESC LIMIT ?3) found) page ON total - bytes < ?4;
-- last_older_event
WITH unused AS (SELECT ?2)
SELECT position FROM caf_gossip_events WHERE ?2 - time_ms > ?1 ORDER BY position DESC LIMIT 1;
-- any_row_of_type
WITH unused AS (SELECT ?2) SELECT 1 FROM caf_gossip_tags WHERE type = ?1 LIMIT 1;
-- active_followers
WITH unused AS (SELECT ?1)
SELECT name, source_type, target_type, target_key, f.position, f.stamp, is_dropped,
  CASE WHEN f.position >= start_position AND (f.stamp < 0 OR f.stamp = coalesce(
         (SELECT stamp FROM caf_gossip_events WHERE position = f.position),
         CASE WHEN f.position = start_position THEN start_stamp END)) THEN 1 ELSE 0 END,
  ?1, (SELECT time_ms FROM caf_gossip_events WHERE position = first_unread),
  coalesce(first_unread - 1, (SELECT max(position) FROM caf_gossip_events), 0)
FROM caf_gossip_feed_meta, (
  SELECT *, CASE WHEN source_type IS NULL
    THEN (SELECT position FROM caf_gossip_events WHERE position > r.position ORDER BY position LIMIT 1)
    ELSE (SELECT position FROM caf_gossip_events WHERE type = r.source_type AND position > r.position
          ORDER BY position LIMIT 1) END AS first_unread
  FROM caf_gossip_followers r WHERE is_dropped = 0
  ORDER BY is_dropped, position LIMIT 1000) f;
-- matching_followers
WITH unused AS (SELECT ?5)
SELECT name, source_type, target_type, target_key, f.position, f.stamp, is_dropped,
  CASE WHEN f.position >= start_position AND (f.stamp < 0 OR f.stamp = coalesce(
         (SELECT stamp FROM caf_gossip_events WHERE position = f.position),
         CASE WHEN f.position = start_position THEN start_stamp END)) THEN 1 ELSE 0 END,
  ?5, (SELECT time_ms FROM caf_gossip_events WHERE position = first_unread),
  coalesce(first_unread - 1, (SELECT max(position) FROM caf_gossip_events), 0)
FROM caf_gossip_feed_meta, (
  SELECT *, CASE WHEN source_type IS NULL
    THEN (SELECT position FROM caf_gossip_events WHERE position > r.position ORDER BY position LIMIT 1)
    ELSE (SELECT position FROM caf_gossip_events WHERE type = r.source_type AND position > r.position
          ORDER BY position LIMIT 1) END AS first_unread
  FROM caf_gossip_followers r WHERE name = CAST(?1 AS TEXT) OR source_type = ?2 AND target_type = ?3 AND target_key = ?4
  ORDER BY is_dropped, position LIMIT 1000) f;
-- followers_of_entity
WITH unused AS (SELECT ?3)
SELECT name, source_type, target_type, target_key, f.position, f.stamp, is_dropped,
  CASE WHEN f.position >= start_position AND (f.stamp < 0 OR f.stamp = coalesce(
         (SELECT stamp FROM caf_gossip_events WHERE position = f.position),
         CASE WHEN f.position = start_position THEN start_stamp END)) THEN 1 ELSE 0 END,
  ?3, (SELECT time_ms FROM caf_gossip_events WHERE position = first_unread),
  coalesce(first_unread - 1, (SELECT max(position) FROM caf_gossip_events), 0)
FROM caf_gossip_feed_meta, (
  SELECT *, CASE WHEN source_type IS NULL
    THEN (SELECT position FROM caf_gossip_events WHERE position > r.position ORDER BY position LIMIT 1)
    ELSE (SELECT position FROM caf_gossip_events WHERE type = r.source_type AND position > r.position
          ORDER BY position LIMIT 1) END AS first_unread
  FROM caf_gossip_followers r WHERE target_type = ?1 AND target_key = ?2
  ORDER BY is_dropped, position LIMIT 1000) f;
-- follower_entities
WITH unused AS (SELECT ?2) SELECT target_key FROM caf_gossip_followers WHERE target_type = ?1;
-- add_follower
WITH unused AS (SELECT ?8) UPDATE caf_gossip_feed_meta SET version = version + 1 WHERE start_position <= ?2;
WITH unused AS (SELECT ?8)
INSERT INTO caf_gossip_followers (name, position, stamp, source_type, target_type, target_key)
SELECT CAST(?1 AS TEXT), ?2, ?3, CASE WHEN length(?4) > 0 THEN ?4 END, ?5, ?6
WHERE true AND (SELECT count(*) FROM caf_gossip_followers WHERE is_dropped = 0) < ?7
ON CONFLICT DO NOTHING RETURNING 1;
-- place_follower
WITH unused AS (SELECT ?8) UPDATE caf_gossip_feed_meta SET version = version + 1 WHERE start_position <= ?2;
WITH unused AS (SELECT ?8)
DELETE FROM caf_gossip_followers AS n
WHERE true AND substr(name, 1, 2) = CAST(?6 AS TEXT) AND NOT EXISTS (
  SELECT 1 FROM caf_gossip_followers WHERE stamp < 0 AND n.name = CAST(?6 AS TEXT) || (0 - stamp));
WITH unused AS (SELECT ?8)
UPDATE caf_gossip_followers SET position = ?2, stamp = ?3, is_dropped = 0
WHERE name = CAST(?1 AS TEXT) AND is_dropped BETWEEN ?4 AND ?5 AND true
  AND (position <= ?2 OR position <= ?7)
  AND (is_dropped = 0 OR (SELECT count(*) FROM caf_gossip_followers WHERE is_dropped = 0) < 1000)
RETURNING 1;
-- rename_follower
WITH unused AS (SELECT ?4)
UPDATE caf_gossip_followers SET name = CAST(?2 AS TEXT)
WHERE name = CAST(?1 AS TEXT) AND NOT EXISTS (SELECT 1 FROM caf_gossip_followers WHERE name = CAST(?2 AS TEXT));
WITH unused AS (SELECT ?4)
INSERT INTO caf_gossip_followers (name, is_dropped) SELECT CAST(?3 AS TEXT), 1 WHERE true
ON CONFLICT (name) DO UPDATE SET is_dropped = 1 RETURNING 1;
-- drop_follower
WITH unused AS (SELECT ?2)
UPDATE caf_gossip_followers
SET is_dropped = CASE is_dropped WHEN 0 THEN 1 ELSE 4 END, credit = 0
WHERE name = CAST(?1 AS TEXT) AND is_dropped IN (0, 3) RETURNING 1;
-- remove_row
WITH unused AS (SELECT ?2) DELETE FROM caf_gossip_followers WHERE name = CAST(?1 AS TEXT) AND source_type IS NULL RETURNING 1;
-- discard_copies
WITH unused AS (SELECT ?7)
UPDATE caf_gossip_followers SET is_dropped = 2
WHERE name = CAST(?1 AS TEXT) AND is_dropped > 0 AND EXISTS (
    SELECT 1 FROM caf_gossip_inbox
    WHERE type = ?2 AND key = (?3) AND sender_type = ?4 AND substr(payload, 1, 1) = ?5)
  AND NOT EXISTS (SELECT 1 FROM caf_gossip_followers WHERE is_dropped = 0
                  AND target_type = ?2 AND target_key = ?3 AND source_type = ?4);
WITH unused AS (SELECT ?7)
DELETE FROM caf_gossip_inbox WHERE position IN (
  SELECT position FROM caf_gossip_inbox
  WHERE type = ?2 AND key = ?3 AND sender_type = ?4 AND substr(payload, 1, 1) = ?5
  ORDER BY position DESC LIMIT ?6)
RETURNING 1;
-- mark_followers
WITH unused AS (SELECT ?7)
UPDATE caf_gossip_followers SET is_dropped = ?6
WHERE target_type = ?1 AND target_key = ?2 AND source_type = ?3 AND is_dropped BETWEEN ?4 AND ?5
RETURNING 1;
-- count_copies
WITH unused AS (SELECT ?5)
SELECT sender_key, count(*) FROM (
  SELECT sender_type, sender_key FROM caf_gossip_inbox WHERE type = ?1 AND key = (?2)
  ORDER BY position LIMIT ?4) copies
WHERE sender_type = ?3 GROUP BY sender_key;
-- copy_events
WITH unused AS (SELECT ?16)
UPDATE caf_gossip_followers SET position = ?11, stamp = ?12, credit = 0
WHERE name = CAST(?1 AS TEXT) AND target_type = ?2 AND target_key = ?3 AND source_type = ?5
  AND position = ?9 AND stamp = ?10 AND is_dropped = 0
  AND ?8 = (SELECT stamp FROM caf_gossip_events WHERE position = ?7);
WITH unused AS (SELECT ?16)
DELETE FROM caf_gossip_followers WHERE true AND ?10 < 0 AND name = CAST(?14 AS TEXT) || (0 - ?10);
WITH unused AS (SELECT ?16)
INSERT INTO caf_gossip_followers (name, target_key, is_dropped)
SELECT CAST(?14 AS TEXT) || (0 - ?12), ?15, 1 WHERE true AND ?12 < 0 ON CONFLICT DO NOTHING;
WITH unused AS (SELECT ?16)
INSERT INTO caf_gossip_inbox
  (type, key, shard, sender_type, sender_key, sender_tag, mark, payload, sent_at, context)
SELECT ?2, ?3, ?4, type, key, stamp, 0,
       CAST(substr(payload, 1, 2) || char(1) || position || char(1) || substr(payload, 3) AS BLOB),
       ?16, context
FROM caf_gossip_events
WHERE type = ?5 AND position > ?6 AND position <= ?7 AND payload IS NOT NULL
  AND instr(CAST(?13 AS TEXT), ',' || position || ',') = 0
ORDER BY position RETURNING 1;
-- read_note
WITH unused AS (SELECT ?2) SELECT position, stamp, target_key FROM caf_gossip_followers WHERE name = CAST(?1 AS TEXT);
-- write_timeline
WITH unused AS (SELECT ?5)
INSERT INTO caf_gossip_followers AS n (name, position, stamp, target_key, is_dropped)
VALUES (CAST(?1 AS TEXT), ?2, ?5, ?3, 1)
ON CONFLICT (name) DO UPDATE SET position = ?2, stamp = ?5, target_key = ?3 WHERE n.position = ?4
RETURNING 1;
-- expiry_bounds
WITH unused AS (SELECT ?1)
SELECT version, start_position, (SELECT coalesce(max(position), 0) - 1 FROM caf_gossip_events),
  (SELECT min(CASE WHEN source_type IS NULL OR stamp < 0 THEN position ELSE (
     SELECT position - 1 FROM caf_gossip_events WHERE type = f.source_type AND position > f.position
     ORDER BY position LIMIT 1) END)
   FROM caf_gossip_followers f WHERE is_dropped = 0)
FROM caf_gossip_feed_meta;
-- expire_events
WITH unused AS (SELECT ?4)
UPDATE caf_gossip_feed_meta
SET start_position = ?3, start_stamp = (SELECT stamp FROM caf_gossip_events WHERE position = ?3)
WHERE version = ?1 AND start_position = ?2;
WITH unused AS (SELECT ?4)
UPDATE caf_gossip_followers AS f
SET position = ?3, stamp = (SELECT stamp FROM caf_gossip_events WHERE position = ?3)
WHERE true AND source_type IS NOT NULL AND is_dropped < 2 AND stamp >= 0
  AND position >= ?2 AND position < ?3
  AND stamp = coalesce((SELECT stamp FROM caf_gossip_events WHERE position = f.position), stamp)
  AND coalesce((SELECT position FROM caf_gossip_events
                WHERE type = f.source_type AND position > f.position
                ORDER BY position LIMIT 1), ?3 + 1) > ?3;
WITH unused AS (SELECT ?4)
DELETE FROM caf_gossip_events WHERE position > ?2 AND position <= ?3 AND true RETURNING 1;
-- erasure_bound
WITH unused AS (SELECT ?5)
SELECT version, (SELECT max(position) FROM (
  SELECT position FROM caf_gossip_events
  WHERE is_deletion = 1 AND type = ?1 AND ?5 - time_ms >= ?2 AND position > ?3 AND position <= (
    SELECT coalesce(min(position), 9223372036854775807) FROM caf_gossip_followers
    WHERE is_dropped = 0 AND coalesce(source_type, ?1) = ?1)
  ORDER BY position LIMIT ?4) due)
FROM caf_gossip_feed_meta;
-- erase_events
WITH unused AS (SELECT ?7) UPDATE caf_gossip_feed_meta SET version = version WHERE version = ?5;
WITH unused AS (SELECT ?7)
UPDATE caf_gossip_followers SET is_dropped = 2
WHERE true AND is_dropped = 1 AND source_type = ?1 AND position < ?3;
WITH unused AS (SELECT ?7)
UPDATE caf_gossip_events SET key = NULL, payload = NULL, context = NULL, is_deletion = 0
WHERE position IN (
  SELECT e.position FROM caf_gossip_events d CROSS JOIN caf_gossip_events e
    ON e.type = ?1 AND e.key = d.key AND e.is_deletion = ?6
      AND e.position BETWEEN ?6 * d.position AND d.position
  WHERE d.is_deletion = 1 AND d.type = ?1 AND d.position > ?2 AND d.position <= ?3 LIMIT ?4)
RETURNING 1;
-- event_sources
WITH unused AS (SELECT ?4)
SELECT position, key FROM caf_gossip_events WHERE type = ?1 AND position > ?2
ORDER BY position LIMIT ?3;
-- unread_deletions
WITH unused AS (SELECT ?4)
SELECT count(*) FROM caf_gossip_events WHERE is_deletion = 1 AND type = ?1 AND ?4 - time_ms >= ?2
UNION ALL
SELECT (SELECT count(*) FROM caf_gossip_inbox
        WHERE type = target_type AND key = (target_key) AND sender_type = ?1
          AND substr(payload, 1, 2) = ?3)
FROM caf_gossip_followers WHERE source_type = ?1;
