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
    // Each write has this condition, which the server evaluates before it locks a row. The settings
    // last until the commit. Behind a pooler, session settings belong to other clients. A higher
    // `client_min_messages` would hide the warning of a cancelled commit.
    {"write_settings",
     "set_config('lock_timeout', $1::text, true) IS NOT NULL AND set_config('synchronous_commit', "
     "CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' "
     "END, true) IS NOT NULL AND set_config('client_min_messages', 'warning', true) IS NOT NULL"},
    // Takes a free one of the locks for entities, or waits for the first. In a preamble, the lock
    // would be held while the rest of the request is lost in a partition.
    {"row_settings", "${write_settings} AND coalesce((SELECT true FROM generate_series($9::bigint, "
                     "$10::bigint) AS id WHERE pg_try_advisory_xact_lock(id) LIMIT 1), (SELECT "
                     "pg_advisory_xact_lock($9) IS NOT NULL))"},
    // Waits for the advisory lock $4.
    {"serial_settings",
     "(SELECT pg_advisory_xact_lock($4::bigint) IS NOT NULL WHERE ${write_settings})"},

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

    // -- erasure; see decisions/0058-purges-advance-an-epoch.md -----------------------------------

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
    {"row_accepts", "(s.tag = @ OR ${is_stamped} AND @ >> 32 = -536870912 AND ${stamp} <= @)"},
    // The tag that a load returns for the row `s` of the type `k.type`. `s` may be NULL.
    {"loaded_tag", "CASE WHEN s.tag IS NULL OR ${is_stamped} THEN coalesce((SELECT nullif(p.tag, "
                   "${epoch_0}) FROM caf_gossip_states p WHERE p.type = k.type AND p.key_hash = '' "
                   "AND (s.tag IS NULL OR ${stamp} <= p.tag)), s.tag) ELSE s.tag END"},
    // These two are about the write `w`: whether it may insert a row, and the key that it stores.
    {"may_insert",
     "coalesce((SELECT coalesce(nullif(w.expected, 0), ${epoch_0}) IN (p.tag - 1, p.tag) FROM "
     "caf_gossip_states p WHERE p.type = w.type AND p.key_hash = ''), w.expected = 0)"},
    {"stored_key",
     "CASE WHEN w.state = '' AND w.wake_at = 9223372036854775807 AND (SELECT true FROM "
     "caf_gossip_states p WHERE p.type = w.type AND p.key_hash = '') THEN '' ELSE w.key END"},
    // Does not write a long key again.
    {"set_key", "key = CASE WHEN s.key = '' OR excluded.key = '' THEN excluded.key ELSE s.key END"},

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
