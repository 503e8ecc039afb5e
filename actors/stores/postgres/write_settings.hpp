/// The SQL conditions with which a write applies its `session_limits`. They are macros, because
/// statements must be literals.
#pragma once

// Each write has this condition, which the server evaluates before it locks a row. The settings
// last until the commit. Behind a pooler, session settings belong to other clients. A higher
// `client_min_messages` would hide the warning of a cancelled commit.
#define CAF_GOSSIP_WRITE_SETTINGS                                                                  \
  "set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', "   \
  "CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE "       \
  "'on' END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL"

// Takes a free one of the locks for entities, or waits for the first. In a preamble, the lock would
// be held while the rest of the request is lost in a partition.
#define CAF_GOSSIP_ROW_SETTINGS                                                                    \
  CAF_GOSSIP_WRITE_SETTINGS                                                                        \
  " AND coalesce((SELECT true FROM generate_series($9::bigint, $10::bigint) AS id WHERE "          \
  "pg_try_advisory_xact_lock(id) LIMIT 1), (SELECT pg_advisory_xact_lock($9) IS NOT NULL))"

// Waits for the advisory lock $4.
#define CAF_GOSSIP_SERIAL_SETTINGS                                                                 \
  "(SELECT pg_advisory_xact_lock($4::bigint) IS NOT NULL WHERE " CAF_GOSSIP_WRITE_SETTINGS ")"
