#!/usr/bin/python3
"""Keeps the table order_report equal to the shop's orders, from the event feed on PostgreSQL.

usage: order_report.py CONNECTION_STRING

Any number of copies may run, and may be killed at any time. To rebuild the table, drop it and start again.
"""

import sys
import time
from typing import Any

import psycopg

# Orders can be older than the feed, so the table starts from their states. One statement reads the states and the
# cursor in one snapshot. With CAF 0.17.6, the fields of states and events have positions instead of names.
CREATE = """
CREATE TABLE order_report (id text PRIMARY KEY, status text NOT NULL, total bigint NOT NULL, events bigint NOT NULL);
DELETE FROM caf_gossip_followers WHERE name = 'order_report' AND source_type IS NULL;
WITH head AS (
  INSERT INTO caf_gossip_followers (name, position, stamp)
  (SELECT 'order_report', position, stamp FROM caf_gossip_feed ORDER BY position DESC LIMIT 1)
  UNION SELECT 'order_report', start_position, start_stamp FROM caf_gossip_feed_meta ORDER BY position DESC LIMIT 1)
INSERT INTO order_report
SELECT id, status, coalesce(state->>'total', state->>3)::bigint, 0
FROM caf_gossip_json, coalesce(state->>'status', state->>0) AS status
WHERE type = 'order' AND status IS DISTINCT FROM ''"""

UPSERT = """
INSERT INTO order_report VALUES (%s, %s, %s, 1)
ON CONFLICT (id) DO UPDATE SET status = excluded.status, total = excluded.total, events = order_report.events + 1"""


def apply_page(database: psycopg.Connection[Any]) -> bool:
    """Each event takes effect once, because the cursor commits with the rows. Returns False at the end of the feed."""
    cursor = database.execute("SELECT position, stamp FROM caf_gossip_followers "
                              "WHERE name = 'order_report' AND source_type IS NULL FOR UPDATE").fetchone()
    if cursor is None:
        sys.exit("the follower order_report was dropped; drop the table order_report to rebuild it")
    # The function reads the view caf_gossip_feed, and fails if the cursor would skip events.
    events = database.execute("SELECT position, stamp, type, id, name, data->0, is_deletion "
                              "FROM caf_gossip_read_feed(%s, %s, 500)", cursor).fetchall()
    for _, _, entity_type, order_id, name, value, is_deletion in events:
        if entity_type == "order" and is_deletion:
            database.execute("DELETE FROM order_report WHERE id = %s", [order_id])
        elif name == "shop::status_changed":
            status, total = value[:2] if isinstance(value, list) else (value["status"], value["total"])
            database.execute(UPSERT, [order_id, status, total])
    if events:
        database.execute("UPDATE caf_gossip_followers SET position = %s, stamp = %s WHERE name = 'order_report'",
                         events[-1][:2])
    database.commit()
    return bool(events)


def follow(database: psycopg.Connection[Any]) -> None:
    database.execute("SELECT pg_advisory_xact_lock(hashtext('order_report'))")  # One copy creates the table.
    if database.execute("SELECT to_regclass('order_report')").fetchone() == (None,):
        database.execute(CREATE)
    database.commit()
    print("following the feed", flush=True)
    while True:
        if not apply_page(database):
            time.sleep(0.2)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    while True:
        try:
            # Without prepared statements, the connection may pass through pgbouncer.
            with psycopg.connect(sys.argv[1], client_encoding="utf8", prepare_threshold=None) as connection:
                follow(connection)
        except psycopg.OperationalError as outage:
            print(f"reconnecting after: {outage}", file=sys.stderr)
            time.sleep(1)
        except psycopg.errors.RaiseException as refusal:
            sys.exit(f"{refusal.diag.message_primary}; drop the table order_report to rebuild it")
