/// The SQL that several statements share. `@` stands for a fragment's argument.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip::postgres {

struct sql_fragment {
  std::string_view name;
  std::string_view text;
};

static_assert(static_cast<std::int64_t>(detail::first_epoch_tag) == -2305843009213693952);

inline constexpr auto sql_fragments = std::to_array<sql_fragment>({
    // -- session limits ---------------------------------------------------------------------------

    // From version 14 on, a server can end a statement whose client has gone; the interval is in
    // ms. That never interrupts a commit. Not all platforms accept the setting.
    {"client_check",
     "CASE WHEN version() LIKE '%linux%' AND current_setting('client_connection_check_interval', "
     "true) = '0' THEN set_config('client_connection_check_interval', '250', @) END"},
    // Statistics cannot tell a long inbox or map from a short one, and a cached plan outlives them.
    // So the planner gets only ordered index scans. The penalties on other plans would trigger JIT
    // compilation.
    {"planner_settings",
     "set_config('jit', 'off', @), set_config('enable_seqscan', 'off', @), "
     "set_config('enable_bitmapscan', 'off', @), set_config('enable_sort', 'off', @)"},
    // PL/pgSQL that precedes an ALTER TABLE. Autovacuum yields only to a statement that has waited
    // for `deadlock_timeout`. The wait for this lock mode blocks neither reads nor writes.
    {"displace_autovacuum", R"(DECLARE usual_timeout text := current_setting('lock_timeout');
BEGIN
  PERFORM set_config('lock_timeout', least(setting::bigint + 2000, 60000)::text, true)
  FROM pg_settings WHERE name = 'deadlock_timeout';
  LOCK TABLE @ IN SHARE UPDATE EXCLUSIVE MODE;
  PERFORM set_config('lock_timeout', usual_timeout, true);
END)"},
    // Each write has this condition, which the server evaluates before it locks a row. The settings
    // last until the commit. Behind a pooler, session settings belong to other clients. A higher
    // `client_min_messages` would hide the warning of a cancelled commit.
    {"write_settings",
     "set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', "
     "${if_asynchronous:'off'}${unless_asynchronous:CASE current_setting('synchronous_commit') "
     "WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END}, true) IS NOT NULL AND "
     "set_config('client_min_messages', 'warning', true) IS NOT NULL"},
    // Takes a free one of the locks for entities, or waits for the first. In a preamble, the lock
    // would be held while the rest of the request is lost in a partition.
    {"row_settings",
     "${write_settings} AND coalesce((SELECT true FROM generate_series($9::bigint, $10::bigint) AS "
     "id WHERE pg_try_advisory_xact_lock(id) LIMIT 1), pg_advisory_xact_lock($9) IS NOT NULL)"},
    // Waits for the advisory lock $4.
    {"serial_settings",
     "(SELECT pg_advisory_xact_lock($4::bigint) IS NOT NULL WHERE ${write_settings})"},

    // -- batches ----------------------------------------------------------------------------------

    // Joins the table `@` with the rows of `w`. The planner cannot merge by ANY, so it has no
    // reason to scan a whole index that begins with the type. Whatever the statistics, it must then
    // look up the rows in the order of `w`, and that is the order in which it locks them.
    // PostgreSQL 13 does that for one partition after the other. The lock timeout ends such a wait.
    {"same_entity", "@.type = ANY (ARRAY[w.type]) AND @.key_hash = w.key_hash"},
    // Updates the rows of `update_parameters`, and needs a further condition on the tag. The
    // argument unnests the JSON arrays. In a select list, `unnest` does not copy its array.
    {"update_rows", R"(
  UPDATE caf_gossip_states s
  SET shard = w.shard, tag = w.tag, previous_tag = w.expected, state = w.state
      ${if_json:, (${json_columns}) = (${json_values:w.tag})},
      wake_at = nullif(w.wake_at, 9223372036854775807),
      key = CASE WHEN s.key = '' THEN w.key ELSE s.key END
  FROM (SELECT unnest($2::bytea[]), unnest($3::bytea[]), unnest($4::bigint[]), unnest($5::bigint[]),
               unnest($6::bigint[]), unnest($7::bigint[]), unnest($8::bytea[]),
               unnest($11::bytea[]), generate_series(1, cardinality($2)) ${if_json:, @})
    AS w(type, key, shard, tag, expected, wake_at, state, key_hash, position
         ${if_json:, ${json_inputs}})
  WHERE (SELECT ${knows_erasure} AND ${row_settings})
    AND ${same_entity:s})"},
    // These two apply one kind of the effects in the CTE `@`.
    {"add_receipts", R"(
  INSERT INTO caf_gossip_receipts (type, key_hash, id_hash, expires_at, value)
  SELECT type, key_hash, name_hash, number, value FROM @ WHERE kind = 'add')"},
    {"send_messages", R"(
  INSERT INTO caf_gossip_inbox AS m (type, key_hash, key, shard, sender_type, sender_key, sender_tag,
                                     payload${if_details:, context})
  SELECT type, key_hash, key, number, sender_type, name, tag, value${if_details:,
         nullif(name_hash, '')} FROM @ WHERE kind = 'send'
  RETURNING ${in_order})"},
    // For a receipt that has just been inserted: an equal one may have expired until then.
    {"is_unexpired", "expires_at > floor(date_part('epoch', clock_timestamp()) * 1000)::bigint"},

    // -- races ------------------------------------------------------------------------------------

    // It occurs as a value in the server's error message, so it is the same in all languages.
    {"lost_race", "caf_gossip repeats this statement; rows changed concurrently: "},
    {"abort_if_missing",
     "(CASE missing WHEN 0 THEN 'true' ELSE '${lost_race}' || missing@ END)::boolean"},

    // -- physical addresses -----------------------------------------------------------------------

    // A `ctid` is unique only within one partition, so an address includes the `tableoid`.
    {"row_address", "tableoid AS table_id, ctid AS row_id"},
    // Whether the current row's address is in a materialized CTE with an optional WHERE clause. The
    // first condition forces a TID scan. Only rows from several partitions need the lookup of
    // pairs. The planner takes their arrays to be small, so it hashes them whatever the statistics.
    {"address_in", "ctid = ANY (ARRAY(SELECT row_id FROM @)) AND coalesce(tableoid = (SELECT "
                   "min(table_id) FROM @ HAVING min(table_id) = max(table_id)), (tableoid, ctid) "
                   "IN (SELECT unnest(array_agg(table_id)), unnest(array_agg(row_id)) FROM @))"},

    // -- erasure ----------------------------------------------------------------------------------
    // See internals/decisions/0058-purges-advance-an-epoch.md.

    // A type with erasure has an *epoch row* in `caf_gossip_states`. Its `key_hash` is empty, its
    // `tag` is the epoch tag, and its `previous_tag` is the time of the last purge in milliseconds.
    // A tombstone's *stamp* is an epoch tag. It is stored in `previous_tag` with bit 32 set, so
    // each write removes it.
    {"epoch_0", "-2305843009213693952"},
    // The constraint that rejects statements without erasure, and the condition that passes it.
    {"erasure_guard", "erasure needs a caf_gossip newer than 0.4.0"},
    {"knows_erasure", "set_config('caf_gossip.knows_erasure', 'on', true) IS NOT NULL"},
    // These three are about the row `s`.
    {"is_stamped", "(s.previous_tag >> 32 = -536870911 AND NOT s.is_live)"},
    {"stamp", "(s.previous_tag # 4294967296)"},
    {"row_accepts",
     "(s.tag = @${if_erasure: OR ${is_stamped} AND @ >> 32 = -536870912 AND ${stamp} <= @})"},
    // The tag that a load returns for the row `s` of the type `k.type`. `s` may be NULL.
    {"loaded_tag", "CASE WHEN s.tag IS NULL OR ${is_stamped} THEN coalesce((SELECT nullif(p.tag, "
                   "${epoch_0}) FROM caf_gossip_states p WHERE p.type = k.type AND p.key_hash = '' "
                   "AND (s.tag IS NULL OR ${stamp} <= p.tag)), s.tag) ELSE s.tag END"},
    // These two are about the write `w`: whether it may insert a row, and the key that it stores.
    {"may_insert",
     "${unless_erasure:false}${if_erasure:coalesce((SELECT coalesce(nullif(w.expected, 0), "
     "${epoch_0}) IN (p.tag - 1, p.tag) FROM caf_gossip_states p WHERE p.type = w.type AND "
     "p.key_hash = ''), w.expected = 0)}"},
    {"stored_key", "${if_erasure:CASE WHEN w.state = '' AND w.wake_at = 9223372036854775807 AND "
                   "(SELECT true FROM caf_gossip_states p WHERE p.type = w.type AND p.key_hash = "
                   "'') THEN '' ELSE }w.key${if_erasure: END}"},
    // Does not write a long key again.
    {"set_key", "key = CASE WHEN s.key = '' OR excluded.key = '' THEN excluded.key ELSE s.key END"},

    // -- inboxes ----------------------------------------------------------------------------------

    {"statement_ms", "floor(date_part('epoch', statement_timestamp()) * 1000)::bigint"},
    {"sent_at", "${if_details:sent_at}${unless_details:0::bigint}"},
    {"attempts", "${if_details:attempts}${unless_details:0}"},
    {"evidence", "${if_details:evidence}${unless_details:0::bigint}"},
    {"last_error", "${if_details:last_error}${unless_details:''::bytea}"},
    // PL/pgSQL. No default is volatile, so it reads no row; existing messages get the present time.
    // The sequence tells no more than the table's statistics, which every role can read.
    {"add_inbox_details", R"(ALTER TABLE caf_gossip_inbox
  ADD COLUMN IF NOT EXISTS sent_at bigint NOT NULL DEFAULT ${statement_ms},
  ADD COLUMN IF NOT EXISTS attempts integer NOT NULL DEFAULT 0,
  ADD COLUMN IF NOT EXISTS evidence bigint NOT NULL DEFAULT 0,
  ADD COLUMN IF NOT EXISTS last_error bytea NOT NULL DEFAULT '',
  ADD COLUMN IF NOT EXISTS context bytea;
EXECUTE coalesce('GRANT SELECT ON SEQUENCE ' || ${inbox_sequence} || ' TO PUBLIC', ''))"},
    {"inbox_sequence", "pg_get_serial_sequence('caf_gossip_inbox', 'position')::regclass"},
    {"sequence_behind",
     "the sequence of caf_gossip_inbox is behind its messages; grant this role SELECT, UPDATE on "
     "it, or call setval with the highest position; it is at "},
    // Aborts if the new message `m` goes before a message of the snapshot.
    {"in_order", R"((
    SELECT ('${sequence_behind}' || m.position)::integer FROM caf_gossip_inbox i
    WHERE (i.type, i.key_hash) = (m.type, m.key_hash) AND i.position > m.position LIMIT 1))"},
    // Hashes the server, the tables and the argument. A restore rewrites the row of the format.
    {"origin_hash",
     R"(hashtextextended(concat_ws(' ', date_part('epoch', pg_postmaster_start_time()),
           pg_relation_filenode('caf_gossip_inbox'), @,
           (SELECT xmin FROM caf_gossip_group_meta LIMIT 1)), 0))"},
    // Each rename of a type changes it too.
    {"sweep_origin", "(SELECT ${origin_hash:sum(xmin::text::bigint)} FROM caf_gossip_key_types "
                     "WHERE key_type LIKE 'renamed to %')"},
    // The second and third `inbox_column`, from the sequence `id`.
    {"origin_columns", R"(${origin_hash:pg_relation_filenode(id)} AS hash,
         CASE WHEN has_sequence_privilege(id, 'SELECT, USAGE')
              THEN CASE WHEN (pg_sequence_parameters(id)).cache_size = 1
                        THEN coalesce(pg_sequence_last_value(id), 0) END END AS drawn)"},
    // The last CTE and the first three `inbox_column`s.
    {"inbox_origin", R"(origin AS MATERIALIZED (
  SELECT ${origin_columns}
  FROM (SELECT ${inbox_sequence} AS id OFFSET 0) s)
SELECT pg_is_in_recovery(), (SELECT hash FROM origin), (SELECT drawn FROM origin))"},
    // The given columns of the first messages of the inbox `k`, within its part of the ranges in $6
    // and $7.
    {"inbox_rows", R"(
  SELECT part.* FROM generate_series(k.ranges_before + 1, k.last_range) AS r, LATERAL (
    SELECT @ FROM caf_gossip_inbox
    WHERE type = k.type AND key_hash = k.key_hash
      AND position > ($6::bigint[])[r] AND position <= ($7::bigint[])[r]
    ORDER BY position LIMIT k.rows_max) part
  LIMIT k.rows_max)"},
    // These are about a message, and the `flags` of its query. The size is NULL if the message is
    // not wanted, and 0 if only its payload is not.
    {"message_columns", "position, sender_tag, sender_type, sender_key, mark, payload, xmin AS "
                        "writer${if_details:, sent_at, attempts, last_error, evidence, context}"},
    {"wanted_bytes", R"(WHEN mark <> 3 OR flags & 4 > 0 THEN octet_length(payload)
           WHEN flags & 1 > 0 OR substr(payload, 1, 2) IN ('fe', 'fd') THEN 0)"},
    // The `page_column`s from `bytes` on. The argument says whether the payload is returned.
    {"page_columns", R"(bytes, sender_tag,
  sender_type, sender_key, mark, ${sent_at}, ${attempts}, ${last_error}, ${evidence},
  CASE WHEN bytes > 0 AND (@) THEN payload END,
  ${if_details:CASE WHEN bytes > 0 THEN context END}${unless_details:NULL::bytea},
  CASE WHEN flags & 8 > 0 AND bytes IS NOT NULL THEN writer END,
  (SELECT pg_snapshot_xmax(pg_current_snapshot())
   WHERE current_setting('synchronous_standby_names') <> ''))"},
    {"inbox_arrays", "$1::bytea[], $2::bytea[], $3::bigint[], $4::bigint[], $5::bigint[]"},
    {"inbox_inputs", "type, key_hash, rows_max, ranges_before, last_range"},

    // -- JSON -------------------------------------------------------------------------------------

    {"json_columns", "json_id, json_state, json_problem, json_format, json_tag"},
    // The names of the arrays of `append_json`, and their place in a write without groups.
    {"json_inputs", "new_id, new_json, new_problem, new_format"},
    {"json_arrays", "$11::bytea[], $12::bytea[], $13::bytea[], $14::bigint[]"},
    // The argument is the tag.
    {"json_values",
     "convert_from(nullif(new_id, ''), 'UTF8'), convert_from(nullif(new_json, ''), 'UTF8')::jsonb, "
     "convert_from(nullif(new_problem, ''), 'UTF8'), nullif(new_format, 0), @"},
    {"set_json", "(${json_columns}) = (excluded.json_id, excluded.json_state, "
                 "excluded.json_problem, excluded.json_format, excluded.json_tag)"},
    // For a single write.
    {"json_row", "${json_values:$5::bigint} FROM unnest(${json_arrays}) AS j(${json_inputs})"},
});

} // namespace caf_gossip::postgres
